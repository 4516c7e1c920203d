// Decodes a file to UTF-8 text, before its format is detected. It unpacks gzip, converts UTF-16 and
// UTF-32, removes a byte-order mark, and ends lines with a line feed where they have only a
// carriage return. DBCop's binary sessions become JSON. For other archives, the error names the
// tool that unpacks them. Cost: linear; a text that needs no decoding is not copied.
#pragma once

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

// Thrown if a history exceeds the memory limit.
struct HistoryTooLarge : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Returns `content` as UTF-8. The result is a view of `content` or of `storage`. `source` names the
// file in messages. Throws HistoryError if the content is damaged or unsupported, and
// HistoryTooLarge if the text would exceed `most_bytes`.
std::string_view decoded_text(std::string_view content, std::string& storage,
                              const std::string& source, std::size_t most_bytes,
                              std::vector<std::string>& warnings);

void append_utf8(std::uint32_t code, std::string& text);

}  // namespace faultrig
