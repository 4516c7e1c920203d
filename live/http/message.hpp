// HTTP/1.1 as text: requests, responses and URLs.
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

// HTTP/1.1 as bytes: what a request looks like, and reading an answer piece by piece. Who carries
// the bytes, and until when, is the caller's business. Its .cpp is the one file that includes
// Boost.Beast, of which the parser alone is used: its connections cost a minute of compiling.

// With the length of the body; `headers` are name and value, without line ends.
std::string http_request_text(std::string_view method, std::string_view target,
                              const std::vector<std::pair<std::string_view, std::string>>& headers,
                              std::string_view body);

// Something came that is no HTTP, or longer than allowed.
struct HttpError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct HttpRequestHead {
  std::string method, target;
  std::string host;  // with its port; empty if none or several are named
};
// Nothing while the request line and the header fields are incomplete. Throws HttpError, also if
// they are longer than `max_bytes`.
std::optional<HttpRequestHead> read_request_head(std::string_view bytes, std::uint32_t max_bytes);

// Interim answers (1xx) are passed over, but for the one that changes the protocol.
class HttpAnswerReader {
 public:
  struct Limits {
    std::uint32_t header = 8 << 10;  // bytes
    std::uint64_t body = 64 << 20;
  };

  // `has_body`: false for the answer to HEAD.
  explicit HttpAnswerReader(Limits limits, bool has_body = true);
  ~HttpAnswerReader();
  HttpAnswerReader(HttpAnswerReader&&) noexcept;
  HttpAnswerReader& operator=(HttpAnswerReader&&) noexcept;

  // What has come next. Throws HttpError.
  void feed(std::string_view bytes);
  // The same, but nothing is read beyond the header: what follows is left in rest().
  void feed_header(std::string_view bytes);
  // The other side has hung up, which ends the answers that do not say how long they are. Returns
  // whether the answer is whole. Throws HttpError.
  bool end();

  bool has_header() const;
  bool is_whole() const;
  int status() const;
  // Empty when there is none.
  std::string header(std::string_view name) const;
  // All fields of that name, joined with commas (RFC 9110, 5.3).
  std::string list_header(std::string_view name) const;
  bool keeps_connection() const;
  const std::string& body() const;
  // What came and was not read.
  const std::string& rest() const { return waiting_; }

 private:
  struct Parser;
  void begin();
  void read(bool only_header);

  Limits limits_;
  bool has_body_;
  std::unique_ptr<Parser> parser_;
  std::string waiting_;
};

// Text in the address of an HTTP request.

// `text` as part of a path or a query: letters, digits and -._~ stay as they are.
std::string url_encoded(std::string_view text);

}  // namespace faultrig::live
