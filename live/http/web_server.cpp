#include "live/http/web_server.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/asio/error.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <cctype>
#include <chrono>
#include <optional>
#include <utility>

#include "harness/errors.hpp"
#include "live/http/message.hpp"

namespace faultrig::live {
namespace {

using boost::asio::ip::tcp;
using ErrorCode = boost::system::error_code;

constexpr auto browser_timeout = std::chrono::seconds(20);
constexpr auto between_calls = std::chrono::milliseconds(100);
constexpr std::size_t max_connections = 64;

constexpr std::uint32_t max_request_size = 8 << 10;

int hex_digit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  const char lower = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

// A per cent sign that stands before anything else than two digits stays as it is.
std::string url_decoded(std::string_view text, bool is_query) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_code = text[i] == '%' && i + 2 < text.size() && hex_digit(text[i + 1]) >= 0 &&
                         hex_digit(text[i + 2]) >= 0;
    if (is_code) {
      decoded += static_cast<char>(hex_digit(text[i + 1]) * 16 + hex_digit(text[i + 2]));
      i += 2;
    } else {
      decoded += is_query && text[i] == '+' ? ' ' : text[i];
    }
  }
  return decoded;
}

std::string_view reason_of(int status) {
  switch (status) {
    case 200:
      return "OK";
    case 204:
      return "No Content";
    case 303:
      return "See Other";
    case 400:
      return "Bad Request";
    case 403:
      return "Forbidden";
    case 404:
      return "Not Found";
    case 405:
      return "Method Not Allowed";
    default:
      return "Internal Server Error";
  }
}

std::string text_of_answer(const WebResponse& answer, bool has_body) {
  std::string text = fmt::format(
      "HTTP/1.1 {} {}\r\nConnection: close\r\nContent-Type: {}\r\nContent-Length: {}\r\n"
      "Content-Security-Policy: {}; frame-ancestors 'none'; base-uri 'none'\r\n"
      "X-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n"
      "Cross-Origin-Resource-Policy: same-origin\r\nCache-Control: no-store\r\n",
      answer.status, reason_of(answer.status), answer.type, answer.body.size(), answer.policy);
  if (!answer.location.empty()) text += fmt::format("Location: {}\r\n", answer.location);
  text += "\r\n";
  return has_body ? text + answer.body : text;
}

WebResponse refusal(int status, std::string words) {
  WebResponse answer;
  answer.status = status;
  answer.body = std::move(words) + "\n";
  answer.type = "text/plain; charset=utf-8";
  return answer;
}

// From the first byte of a question to the last of its answer.
class WebExchange : public std::enable_shared_from_this<WebExchange> {
 public:
  WebExchange(tcp::socket socket, const WebServer::Answerer& answer, std::uint16_t port,
              std::size_t& open)
      : socket_(std::move(socket)),
        limit_(socket_.get_executor()),
        answer_(answer),
        port_(port),
        open_(open) {
    ++open_;
  }
  ~WebExchange() { --open_; }
  WebExchange(const WebExchange&) = delete;
  WebExchange& operator=(const WebExchange&) = delete;

  void begin() {
    be_patient();
    read();
  }

 private:
  // From now on, for what comes next.
  void be_patient() {
    limit_.expires_after(browser_timeout);
    limit_.async_wait([self = weak_from_this()](ErrorCode error) {
      const auto exchange = self.lock();
      ErrorCode ignored;
      if (!error && exchange != nullptr) static_cast<void>(exchange->socket_.close(ignored));
    });
  }

  void read() {
    socket_.async_read_some(boost::asio::buffer(piece_),
                            [self = shared_from_this()](ErrorCode error, std::size_t size) {
                              if (!error) self->take(size);
                            });
  }

  void take(std::size_t size) {
    asked_.append(piece_.data(), size);
    std::optional<HttpRequestHead> question;
    try {
      question = read_request_head(asked_, max_request_size);
      if (!question) return read();
    } catch (const HttpError&) {
      // Refused below.
    }
    if (!question || !question->target.starts_with('/')) {
      return write(text_of_answer(refusal(400, "This is not a valid HTTP request."), true));
    }
    write(text_of_answer(answer_to(*question), question->method != "HEAD"));
  }

  WebResponse answer_to(const HttpRequestHead& question) const {
    const bool is_ours = question.host == fmt::format("127.0.0.1:{}", port_) ||
                         question.host == fmt::format("localhost:{}", port_);
    if (!is_ours)
      return refusal(403, "This server accepts requests only for 127.0.0.1 and localhost.");
    if (question.method != "GET" && question.method != "HEAD") {
      return refusal(405, "This server is read-only.");
    }
    try {
      return answer_(read_url_target(question.target));
    } catch (const std::exception& error) {
      return refusal(500, error.what());
    }
  }

  void write(std::string text) {
    told_ = std::move(text);
    be_patient();
    boost::asio::async_write(
        socket_, boost::asio::buffer(told_), [self = shared_from_this()](ErrorCode, std::size_t) {
          ErrorCode ignored;
          static_cast<void>(self->socket_.shutdown(tcp::socket::shutdown_send, ignored));
          self->limit_.cancel();
        });
  }

  tcp::socket socket_;
  boost::asio::steady_timer limit_;
  const WebServer::Answerer& answer_;
  std::uint16_t port_;
  std::size_t& open_;
  std::array<char, 4096> piece_{};
  std::string asked_, told_;
};

}  // namespace

UrlTarget read_url_target(std::string_view target) {
  const std::size_t mark = std::min(target.find('?'), target.size());
  UrlTarget read{url_decoded(target.substr(0, mark), false), {}};
  target.remove_prefix(std::min(mark + 1, target.size()));
  while (!target.empty()) {
    const std::string_view part = target.substr(0, target.find('&'));
    const std::size_t sign = std::min(part.find('='), part.size());
    read.query.emplace(url_decoded(part.substr(0, sign), true),
                       url_decoded(part.substr(std::min(sign + 1, part.size())), true));
    target.remove_prefix(std::min(part.size() + 1, target.size()));
  }
  return read;
}

struct WebServer::Parts {
  explicit Parts(Answerer made) : answer(std::move(made)), acceptor(context) {}

  void accept() {
    acceptor.async_accept([this](ErrorCode error, tcp::socket socket) {
      if (error == boost::asio::error::operation_aborted) return;
      if (!error && open < max_connections) {
        std::make_shared<WebExchange>(std::move(socket), answer, port, open)->begin();
      }
      accept();
    });
  }

  std::size_t open = 0;  // outlives the exchanges, which the context may hold to its end
  Answerer answer;
  boost::asio::io_context context{1};
  tcp::acceptor acceptor;
  std::uint16_t port = 0;
};

WebServer::WebServer(std::uint16_t port, Answerer answer)
    : parts_(std::make_unique<Parts>(std::move(answer))) {
  const tcp::endpoint here(boost::asio::ip::address_v4::loopback(), port);
  ErrorCode error;
  static_cast<void>(parts_->acceptor.open(here.protocol(), error));
  if (!error)
    static_cast<void>(parts_->acceptor.set_option(tcp::acceptor::reuse_address(true), error));
  if (!error) static_cast<void>(parts_->acceptor.bind(here, error));
  if (!error)
    static_cast<void>(parts_->acceptor.listen(tcp::acceptor::max_listen_connections, error));
  if (error) {
    throw EnvironmentError("cannot serve pages at", fmt::format("127.0.0.1:{}", port),
                           error.value(),
                           "another program may be using this port; --port 0 picks a free one");
  }
  parts_->port = parts_->acceptor.local_endpoint().port();
}

WebServer::~WebServer() = default;

std::string WebServer::address() const { return fmt::format("http://127.0.0.1:{}/", port()); }
std::uint16_t WebServer::port() const { return parts_->port; }

void WebServer::serve(const std::function<bool()>& should_stop) {
  parts_->accept();
  while (!should_stop()) {
    parts_->context.restart();
    parts_->context.run_for(between_calls);
  }
  ErrorCode ignored;
  static_cast<void>(parts_->acceptor.close(ignored));
}

}  // namespace faultrig::live
