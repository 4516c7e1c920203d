#include "live/clients/http_exchange.hpp"

#include <fmt/format.h>

#include <boost/asio/error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/system/system_error.hpp>
#include <memory>
#include <utility>
#include <vector>

#include "live/clients/conversation.hpp"
#include "live/http_message.hpp"

namespace faultrig::live {
namespace {

std::string text_of(const HttpRequest& request, const Wire& wire) {
  std::vector<std::pair<std::string_view, std::string>> headers = {{"Host", wire.peer()}};
  if (!request.authorization.empty()) headers.emplace_back("Authorization", request.authorization);
  if (!request.body.empty()) headers.emplace_back("Content-Type", request.content_type);
  return http_request_text(request.method, request.target, headers, request.body);
}

}  // namespace

boost::asio::awaitable<HttpAnswer> exchange(Wire& wire, const HttpRequest& request) {
  const std::string text = text_of(request, wire);
  co_await wire.write(text);
  HttpAnswerReader answer({}, request.method != "HEAD");
  try {
    while (!answer.is_whole()) {
      const std::string_view bytes = co_await wire.read();
      answer.feed(bytes);
    }
  } catch (const HttpError& error) {
    throw StrangeAnswer(fmt::format("expected an HTTP answer: {}", error.what()));
  } catch (const boost::system::system_error& error) {
    if (error.code() != boost::asio::error::eof || !answer.end()) throw;
  }
  HttpAnswer told{answer.status(), answer.body(), answer.header("Location")};
  if (!answer.keeps_connection()) wire.close();
  co_return told;
}

boost::asio::awaitable<HttpAnswer> exchange_streamed(Wire& wire, const HttpRequest& request,
                                                     std::chrono::milliseconds duration) {
  const std::string text = text_of(request, wire);
  co_await wire.write(text);
  HttpAnswerReader answer({}, true);
  boost::asio::steady_timer timer(wire.socket().get_executor());
  // The timer may have fired, and its handler run, after this coroutine has ended.
  const auto open_wire = std::make_shared<Wire*>(&wire);
  try {
    while (!answer.is_whole()) {
      const bool had_header = answer.has_header();
      const std::string_view bytes = co_await wire.read();
      answer.feed(bytes);
      if (had_header || !answer.has_header()) continue;
      timer.expires_after(duration);
      timer.async_wait([weak = std::weak_ptr(open_wire)](boost::system::error_code error) {
        const auto open = weak.lock();
        if (!error && open) (*open)->close();
      });
    }
  } catch (const HttpError& error) {
    throw StrangeAnswer(fmt::format("expected an HTTP answer: {}", error.what()));
  } catch (const boost::system::system_error&) {
    if (!answer.has_header()) throw;
  }
  wire.close();
  HttpAnswer told{answer.status(), answer.body(), ""};
  co_return told;
}

}  // namespace faultrig::live
