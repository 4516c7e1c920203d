// One HTTP/1.1 request and its response, over a persistent connection. Redirects are returned to
// the caller, never followed.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "live/clients/wire.hpp"

namespace faultrig::live {

struct HttpRequest {
  std::string method = "POST";
  std::string target;  // path and query
  std::string body;
  // Host, and Content-Type: application/json for a body, are added unless they are among them.
  std::vector<std::pair<std::string, std::string>> headers;

  void set_header(const std::string& name, const std::string& value);  // replaces an earlier one
};

struct HttpResponse {
  int status = 0;
  std::string body;
  std::string location;  // the target of a redirect
  std::string etag = {};
  // The body ended when the connection closed, so it may be incomplete (RFC 9112, section 6.3).
  bool has_no_length = false;
  std::string link = {};  // the values of all Link headers, separated by commas
};

// Sends the request over an open connection and returns the response. Throws
// boost::system::system_error, or `ProtocolError` for invalid HTTP or a body above 64 MiB.
boost::asio::awaitable<HttpResponse> exchange(ClientConnection& wire, const HttpRequest& request);

// Sends a request whose response does not end, and returns what has arrived of the body `duration`
// after the header. It closes the connection, so the body may end anywhere.
boost::asio::awaitable<HttpResponse> exchange_streamed(ClientConnection& wire,
                                                       const HttpRequest& request,
                                                       std::chrono::milliseconds duration);

}  // namespace faultrig::live
