// Pages for a browser on this very machine: 127.0.0.1 and nothing else, GET and nothing else.
//
// A page of the web that has its own name point here (DNS rebinding) is refused by the Host header;
// no answer may be framed, kept or read as another type than it is, and its policy says what may
// run in it. One thread: answers are made one after the other, slow or silent browsers hold up
// nobody.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace faultrig::live {

// "/compare?a=1&b=x%20y" in parts, decoded. A name that comes twice counts once, the first time.
struct UrlTarget {
  std::string path;
  std::map<std::string, std::string> query;
};
UrlTarget read_url_target(std::string_view target);

struct WebAnswer {
  int status = 200;  // 200, 204, 303, 404 ...
  std::string body = {};
  std::string type = "text/html; charset=utf-8";
  std::string policy = "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'";
  std::string location = {};  // of 303
};

class WebServer {
 public:
  using Answerer = std::function<WebAnswer(const UrlTarget&)>;

  // Listens at once; port 0 takes any that is free. Throws EnvironmentError.
  WebServer(std::uint16_t port, Answerer answer);
  ~WebServer();
  WebServer(const WebServer&) = delete;
  WebServer& operator=(const WebServer&) = delete;

  std::string address() const;  // "http://127.0.0.1:8321/"
  std::uint16_t port() const;
  // Answers until `should_stop`, which is asked ten times a second. An exception of the answerer is
  // told to the browser, and the next question is answered.
  void serve(const std::function<bool()>& should_stop);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace faultrig::live
