#include "live/clients/http_exchange.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/system/system_error.hpp>
#include <cctype>
#include <memory>
#include <utility>
#include <vector>

#include "checkers/strings.hpp"
#include "live/clients/conversation.hpp"
#include "live/http/message.hpp"

namespace faultrig::live {
namespace {

std::string text_of(const HttpRequest& request, const ClientConnection& wire) {
  const TlsContext* const tls = wire.settings().tls.get();
  const bool has_name = tls != nullptr && !tls->server_name().empty();
  HttpRequest all;
  all.set_header("Host", fmt::format("{}:{}", has_name ? tls->server_name() : wire.peer().ip,
                                     wire.peer().port));
  if (!request.body.empty()) all.set_header("Content-Type", "application/json");
  for (const auto& [name, value] : request.headers) all.set_header(name, value);
  return http_request_text(request.method, request.target, {all.headers.begin(), all.headers.end()},
                           request.body);
}

// What the servers of Go, nginx, Apache and Tomcat respond to plain text on a TLS port.
bool asks_for_https(const HttpResponse& answer) {
  constexpr int bad_request = 400;
  constexpr std::string_view texts[] = {"HTTP request to an HTTPS server", "sent to HTTPS port",
                                        "plain HTTP to an SSL-enabled", "port requires TLS"};
  return answer.status == bad_request && std::ranges::any_of(texts, [&](std::string_view text) {
           return answer.body.find(text) != std::string::npos;
         });
}

}  // namespace

void HttpRequest::set_header(const std::string& name, const std::string& value) {
  const auto known = std::ranges::find_if(headers, [&](const auto& header) {
    return strings::lower_case(header.first) == strings::lower_case(name);
  });
  if (known == headers.end()) {
    headers.emplace_back(name, value);
  } else {
    known->second = value;
  }
}

boost::asio::awaitable<HttpResponse> exchange(ClientConnection& wire, const HttpRequest& request) {
  const std::string text = text_of(request, wire);
  ClientRun& run = *wire.settings().run;
  const bool had_response = run.has_response;
  if (run.on_http) run.on_http(true, text);
  co_await wire.write(text);
  HttpAnswerReader answer({}, request.method != "HEAD");
  bool has_no_length = false;
  try {
    while (!answer.is_whole()) {
      const std::string_view bytes = co_await wire.read();
      if (run.on_http) run.on_http(false, bytes);
      answer.feed(bytes);
    }
  } catch (const HttpError& error) {
    throw ProtocolError(fmt::format("expected an HTTP response: {}", error.what()));
  } catch (const boost::system::system_error& error) {
    if (error.code() != boost::asio::error::eof || !answer.end()) throw;
    has_no_length = true;
  }
  HttpResponse told{answer.status(), answer.body(), answer.header("Location"),
                    answer.header("ETag"), has_no_length};
  told.link = answer.list_header("Link");
  if (wire.tls() == nullptr && asks_for_https(told)) {
    run.has_response = had_response;  // this one does not count
    wire.refuse_missing_tls();
  }
  if (!answer.keeps_connection()) wire.close();
  co_return told;
}

boost::asio::awaitable<HttpResponse> exchange_streamed(ClientConnection& wire,
                                                       const HttpRequest& request,
                                                       std::chrono::milliseconds duration) {
  const std::string text = text_of(request, wire);
  co_await wire.write(text);
  HttpAnswerReader answer({}, true);
  boost::asio::steady_timer timer(wire.socket().get_executor());
  // The timer may have fired, and its handler run, after this coroutine has ended.
  const auto open_wire = std::make_shared<ClientConnection*>(&wire);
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
    throw ProtocolError(fmt::format("expected an HTTP response: {}", error.what()));
  } catch (const boost::system::system_error&) {
    if (!answer.has_header()) throw;
  }
  wire.close();
  HttpResponse told{answer.status(), answer.body(), ""};
  co_return told;
}

}  // namespace faultrig::live
