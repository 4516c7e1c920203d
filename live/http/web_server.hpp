// A web server for a local browser. It listens only on 127.0.0.1 and accepts only GET.
//
// It checks the Host header to prevent DNS rebinding. Responses forbid framing, caching and content
// sniffing, and carry a Content-Security-Policy. One thread builds the responses one at a time, but
// a slow or idle connection does not block the others.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace faultrig::live {

// The decoded parts of a target such as "/compare?a=1&b=x%20y". A repeated parameter keeps its
// first value.
struct UrlTarget {
  std::string path;
  std::map<std::string, std::string> query;
};
UrlTarget read_url_target(std::string_view target);

struct WebResponse {
  int status = 200;  // 200, 204, 303, 404 ...
  std::string body = {};
  std::string type = "text/html; charset=utf-8";
  // The Content-Security-Policy.
  std::string policy = "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'";
  std::string location = {};  // the target of a 303 redirect
};

class WebServer {
 public:
  using Answerer = std::function<WebResponse(const UrlTarget&)>;

  // Listens at once; port 0 takes any that is free. Throws EnvironmentError.
  WebServer(std::uint16_t port, Answerer answer);
  ~WebServer();
  WebServer(const WebServer&) = delete;
  WebServer& operator=(const WebServer&) = delete;

  std::string address() const;  // "http://127.0.0.1:8321/"
  std::uint16_t port() const;
  // Serves requests until `should_stop`, which is polled ten times a second, returns true. If the
  // handler throws, the browser gets the error and the server continues.
  void serve(const std::function<bool()>& should_stop);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace faultrig::live
