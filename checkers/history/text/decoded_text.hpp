// The text of a file, however it was saved: gzip is unpacked, UTF-16 and UTF-32 become UTF-8, a
// byte-order mark is taken off, and lines that end in a carriage return alone get a line feed.
// Whatever is read passes here first, before anybody looks for a format. Packed files of other
// kinds are named, with what unpacks them. DBCop's binary sessions become JSON. Cost: linear; a
// text that is as it should be is not copied.
#pragma once

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

// A history needs more memory than it may take.
struct HistoryTooLarge : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// `content` as UTF-8: a part of it where it is that already, else what is put into `storage`, and
// the result lives as long as both. `source` names the file in messages. Throws HistoryError when
// the content is damaged or of a kind that is not read, HistoryTooLarge when the text would take
// more than `most_bytes`.
std::string_view decoded_text(std::string_view content, std::string& storage,
                              const std::string& source, std::size_t most_bytes,
                              std::vector<std::string>& warnings);

void append_utf8(std::uint32_t code, std::string& text);

}  // namespace faultrig
