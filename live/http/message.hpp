// Formats and parses HTTP/1.1 messages. I/O and timeouts are left to the caller.
//
// message.cpp is the only file that includes Boost.Beast. It uses just the parser, because Beast's
// streams take a minute to compile.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace faultrig::live {

// Serializes a request, and adds Content-Length for POST, PUT or a body. `headers` are names and
// values without line ends.
std::string http_request_text(std::string_view method, std::string_view target,
                              const std::vector<std::pair<std::string_view, std::string>>& headers,
                              std::string_view body);

// Thrown if the input is not valid HTTP or exceeds a size limit.
struct HttpError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct HttpRequestHead {
  std::string method, target;
  std::string host;  // with its port; empty if none or several are named
};
// Parses the request line and the header fields, or returns nothing while they are incomplete.
// Throws HttpError if they are malformed or longer than `max_bytes`.
std::optional<HttpRequestHead> read_request_head(std::string_view bytes, std::uint32_t max_bytes);

// Parses a response incrementally. It skips interim (1xx) responses, except for 101 Switching
// Protocols.
class HttpAnswerReader {
 public:
  struct Limits {
    std::uint32_t header = 8 << 10;  // bytes
    std::uint64_t body = 64 << 20;
  };

  // `has_body` is false for the response to HEAD.
  explicit HttpAnswerReader(Limits limits, bool has_body = true);
  ~HttpAnswerReader();
  HttpAnswerReader(HttpAnswerReader&&) noexcept;
  HttpAnswerReader& operator=(HttpAnswerReader&&) noexcept;

  // Parses the next received bytes. Throws HttpError.
  void feed(std::string_view bytes);
  // Parses received bytes only up to the end of the header, and leaves what follows in rest().
  void feed_header(std::string_view bytes);
  // Signals that the peer has closed the connection, which ends a response without a length.
  // Returns whether the response is complete. Throws HttpError.
  bool end();

  // Returns whether the response's header has been parsed completely.
  bool has_header() const;
  bool is_whole() const;
  int status() const;
  // Returns the value of a header field, or an empty string if it is absent.
  std::string header(std::string_view name) const;
  // All fields of that name, joined with commas (RFC 9110, 5.3).
  std::string list_header(std::string_view name) const;
  // Returns whether the response allows the connection to be reused (keep-alive).
  bool keeps_connection() const;
  const std::string& body() const;
  // Returns the bytes that were fed but not parsed.
  const std::string& rest() const { return waiting_; }

 private:
  struct Parser;
  void begin();                 // replaces the parser with a new one, for the next response
  void read(bool only_header);  // parses as much of `waiting_` as it can

  Limits limits_;
  bool has_body_;
  std::unique_ptr<Parser> parser_;
  std::string waiting_;
};

// Percent-encodes `text` for a path or a query. Letters, digits and -._~ are kept.
std::string url_encoded(std::string_view text);

}  // namespace faultrig::live
