#include "live/clients/nats_reader.hpp"

#include <fmt/format.h>

#include <charconv>
#include <vector>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/client.hpp"
#include "live/clients/conversation.hpp"

namespace faultrig::live {
namespace {

constexpr std::size_t longest_line = 65'536;
constexpr std::size_t longest_message = std::size_t{64} << 20;

std::size_t nats_size(std::string_view digits) {
  const auto size = whole<std::size_t>(digits);
  if (!size || *size > longest_message) {
    throw StrangeAnswer(
        fmt::format("expected the size of a NATS message, got {}", printable(digits)));
  }
  return *size;
}

// "NATS/1.0 503 ...": the status of a message that the server made itself.
int status_in(std::string_view header) {
  constexpr std::string_view version = "NATS/1.0 ";
  int status = 0;
  if (!header.starts_with(version)) return status;
  header.remove_prefix(version.size());
  std::from_chars(header.data(), header.data() + header.size(), status);
  return status;
}

}  // namespace

std::optional<NatsMessage> NatsReader::next() {
  const std::string_view rest = std::string_view(received_).substr(at_);
  const std::size_t end = rest.find("\r\n");
  if (end == std::string_view::npos || end > longest_line) {
    if (rest.size() > longest_line) throw StrangeAnswer("a NATS protocol line does not end");
    received_.erase(0, at_);
    at_ = 0;
    return std::nullopt;
  }
  const std::string_view line = rest.substr(0, end);
  const std::vector<std::string_view> words = strings::words(line, " \t");
  if (words.empty()) throw StrangeAnswer("a NATS protocol line is empty");
  NatsMessage message{std::string(words[0]), "", 0, ""};
  const bool has_header = message.kind == "HMSG";
  if (message.kind != "MSG" && !has_header) {
    message.subject = line.substr(std::min(line.size(), words[0].size() + 1));
    at_ += end + 2;
    return message;
  }
  if (words.size() < (has_header ? 5U : 4U)) {
    throw StrangeAnswer(fmt::format("expected a NATS message, got {}", printable(line)));
  }
  const std::size_t size = nats_size(words.back());
  const std::size_t header = has_header ? nats_size(words[words.size() - 2]) : 0;
  if (header > size) throw StrangeAnswer("a NATS header is longer than its message");
  if (rest.size() < end + 2 + size + 2) return std::nullopt;
  message.subject = words[1];
  message.status = status_in(rest.substr(end + 2, header));
  message.data = rest.substr(end + 2 + header, size - header);
  at_ += end + 2 + size + 2;
  return message;
}

}  // namespace faultrig::live
