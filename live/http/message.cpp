#include "live/http/message.hpp"

#include <fmt/format.h>

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cctype>

namespace faultrig::live {

namespace beast_http = boost::beast::http;

struct HttpAnswerReader::Parser : beast_http::response_parser<beast_http::string_body> {};

std::string http_request_text(std::string_view method, std::string_view target,
                              const std::vector<std::pair<std::string_view, std::string>>& headers,
                              std::string_view body) {
  std::string text = fmt::format("{} {} HTTP/1.1\r\n", method, target);
  for (const auto& [name, value] : headers) text += fmt::format("{}: {}\r\n", name, value);
  const bool says_length = !body.empty() || method == "POST" || method == "PUT";
  if (says_length) text += fmt::format("Content-Length: {}\r\n", body.size());
  text += "\r\n";
  return text.append(body);
}

std::optional<HttpRequestHead> read_request_head(std::string_view bytes, std::uint32_t max_bytes) {
  beast_http::request_parser<beast_http::string_body> parser;
  parser.header_limit(max_bytes);
  boost::system::error_code error;
  parser.put(boost::asio::buffer(bytes.data(), bytes.size()), error);
  if (error == beast_http::error::need_more) return std::nullopt;
  if (error) throw HttpError(error.message());
  const auto& request = parser.get();
  const auto host = beast_http::field::host;
  return HttpRequestHead{request.method_string(), request.target(),
                         request.count(host) == 1 ? request[host] : ""};
}

HttpAnswerReader::HttpAnswerReader(Limits limits, bool has_body)
    : limits_(limits), has_body_(has_body) {
  begin();
}
HttpAnswerReader::~HttpAnswerReader() = default;
HttpAnswerReader::HttpAnswerReader(HttpAnswerReader&&) noexcept = default;
HttpAnswerReader& HttpAnswerReader::operator=(HttpAnswerReader&&) noexcept = default;

void HttpAnswerReader::begin() {
  parser_ = std::make_unique<Parser>();
  parser_->header_limit(limits_.header);
  parser_->body_limit(limits_.body);
  parser_->skip(!has_body_);
}

void HttpAnswerReader::feed(std::string_view bytes) {
  waiting_ += bytes;
  read(false);
}

void HttpAnswerReader::feed_header(std::string_view bytes) {
  waiting_ += bytes;
  read(true);
}

void HttpAnswerReader::read(bool only_header) {
  std::size_t used = 0;
  while (!is_whole() && !(only_header && has_header()) && used < waiting_.size()) {
    boost::system::error_code error;
    const std::size_t taken =
        parser_->put(boost::asio::buffer(waiting_.data() + used, waiting_.size() - used), error);
    used += taken;
    if (error == beast_http::error::need_more) break;
    if (error) throw HttpError(error.message());
    const bool is_interim = is_whole() && status() / 100 == 1 && status() != 101;
    if (is_interim) begin();
  }
  waiting_.erase(0, used);
}

bool HttpAnswerReader::end() {
  if (is_whole()) return true;
  if (!parser_->got_some()) return false;
  boost::system::error_code error;
  parser_->put_eof(error);
  if (error == beast_http::error::partial_message) return false;
  if (error) throw HttpError(error.message());
  return is_whole();
}

bool HttpAnswerReader::has_header() const { return parser_->is_header_done(); }
bool HttpAnswerReader::is_whole() const { return parser_->is_done(); }
int HttpAnswerReader::status() const { return static_cast<int>(parser_->get().result_int()); }
std::string HttpAnswerReader::header(std::string_view name) const {
  const auto value = parser_->get()[{name.data(), name.size()}];
  return {value.data(), value.size()};
}
std::string HttpAnswerReader::list_header(std::string_view name) const {
  std::string values;
  for (auto [at, end] = parser_->get().equal_range({name.data(), name.size()}); at != end; ++at) {
    values.append(values.empty() ? "" : ", ").append(at->value().data(), at->value().size());
  }
  return values;
}
bool HttpAnswerReader::keeps_connection() const { return parser_->get().keep_alive(); }
const std::string& HttpAnswerReader::body() const { return parser_->get().body(); }

std::string url_encoded(std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || std::string_view("-._~").find(c) != std::string_view::npos) {
      encoded += c;
    } else {
      encoded += fmt::format("%{:02X}", byte);
    }
  }
  return encoded;
}

}  // namespace faultrig::live
