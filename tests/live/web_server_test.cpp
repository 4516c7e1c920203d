#include "live/http/web_server.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <thread>

#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

using boost::asio::ip::tcp;

class Served {
 public:
  Served()
      : server_(0,
                [](const UrlTarget& target) {
                  if (target.path == "/broken") throw std::runtime_error("no such run");
                  WebResponse answer;
                  answer.body = target.path;
                  for (const auto& [name, value] : target.query)
                    answer.body.append("|").append(name).append(value);
                  return answer;
                }),
        thread_([this] { server_.serve([this] { return stops_.load(); }); }) {}
  ~Served() {
    stops_ = true;
    thread_.join();
  }

  std::uint16_t port() const { return server_.port(); }
  std::string ask(const std::string& bytes) const {
    boost::asio::io_context context;
    tcp::socket socket(context);
    socket.connect({boost::asio::ip::address_v4::loopback(), port()});
    boost::asio::write(socket, boost::asio::buffer(bytes));
    std::string answer;
    boost::system::error_code end;
    boost::asio::read(socket, boost::asio::dynamic_buffer(answer), end);
    return answer;
  }
  std::string get(const std::string& target, std::string host = "") const {
    if (host.empty()) host = "127.0.0.1:" + std::to_string(port());
    return ask("GET " + target + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
  }

 private:
  WebServer server_;
  std::atomic<bool> stops_{false};
  std::thread thread_;
};

TEST(WebServer, AnswersWithAPolicy) {
  const Served served;
  const std::string answer = served.get("/a%20b?x=1+2&y=%2F&x=9");
  EXPECT_TRUE(answer.starts_with("HTTP/1.1 200 OK\r\n")) << answer;
  EXPECT_TRUE(answer.ends_with("\r\n\r\n/a b|x1 2|y/")) << answer;
  EXPECT_NE(answer.find("Content-Security-Policy: default-src 'none'"), std::string::npos);
  EXPECT_NE(answer.find("X-Content-Type-Options: nosniff"), std::string::npos);
}

TEST(WebServer, RefusesOtherNamesAndWrongQuestions) {
  const Served served;
  const std::string port = ":" + std::to_string(served.port());
  EXPECT_TRUE(served.get("/", "localhost" + port).starts_with("HTTP/1.1 200"));
  for (const std::string& host :
       {"evil.example" + port, std::string("127.0.0.1"), std::string("x")}) {
    EXPECT_TRUE(served.get("/", host).starts_with("HTTP/1.1 403")) << host;
  }
  EXPECT_TRUE(served.ask("POST / HTTP/1.1\r\nHost: 127.0.0.1" + port + "\r\n\r\n")
                  .starts_with("HTTP/1.1 405"));
  EXPECT_TRUE(served.ask("hello\r\n\r\n").starts_with("HTTP/1.1 400"));
  EXPECT_TRUE(served.ask("GET /" + std::string(20'000, 'a') + " HTTP/1.1\r\n\r\n")
                  .starts_with("HTTP/1.1 400"));
  EXPECT_TRUE(served.get("/broken").ends_with("no such run\n"));
}

TEST(WebServer, ASilentBrowserHoldsUpNobody) {
  const Served served;
  boost::asio::io_context context;
  tcp::socket silent(context);
  silent.connect({boost::asio::ip::address_v4::loopback(), served.port()});
  EXPECT_TRUE(served.get("/").starts_with("HTTP/1.1 200"));
}

TEST(WebServer, SaysThatAPortIsTaken) {
  const Served served;
  EXPECT_THROW(WebServer(served.port(), [](const UrlTarget&) { return WebResponse(); }),
               EnvironmentError);
}

}  // namespace
}  // namespace faultrig::live
