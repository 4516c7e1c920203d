#include "checkers/history/text/decoded_text.hpp"

#include <fmt/format.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "checkers/history/history.hpp"
#include "checkers/history/imports/session_histories.hpp"
#include "checkers/history/pasted/no_history.hpp"

namespace faultrig {
namespace {

using namespace std::string_view_literals;

struct Packed {
  std::string_view magic;
  std::string_view what;
};

constexpr std::array<Packed, 6> packed_kinds = {{
    {"PK\x03\x04"sv, "a zip archive; unpack it first: unzip"},
    {"BZh"sv, "compressed with bzip2; unpack it first: bunzip2"},
    {"\xFD"
     "7zXZ\0"sv,
     "compressed with xz; unpack it first: unxz"},
    {"\x28\xB5\x2F\xFD"sv, "compressed with zstd; unpack it first: unzstd"},
    {"7z\xBC\xAF\x27\x1C"sv, "a 7z archive; unpack it first: 7z x"},
    {"JEPSEN"sv, "Jepsen's binary file; use history.edn or history.txt from the same folder"},
}};

void refuse_packed(std::string_view content, const std::string& source) {
  for (const auto& [magic, what] : packed_kinds) {
    if (content.starts_with(magic)) throw HistoryError(source, 1, fmt::format("this is {}", what));
  }
  if (const std::string_view name = name_of_binary(content); !name.empty()) {
    throw HistoryError(source, 1, fmt::format("this is {}, not a history", name));
  }
  if (content.size() > 512 && content.substr(257, 5) == "ustar") {
    throw HistoryError(source, 1, "this is a tar archive; unpack it first: tar xf");
  }
}

void refuse_size(const std::string& source, std::size_t most_bytes) {
  throw HistoryTooLarge(
      fmt::format("{}: the text exceeds the limit of {} MiB", source, most_bytes >> 20));
}

// One stream of zlib, ended whatever happens.
class Inflater {
 public:
  Inflater() {
    constexpr int gzip_only = 16;
    is_open_ = inflateInit2(&stream, MAX_WBITS + gzip_only) == Z_OK;
    if (!is_open_) throw std::bad_alloc();
  }
  ~Inflater() { inflateEnd(&stream); }
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;

  z_stream stream{};

 private:
  bool is_open_ = false;
};

// A file may be several packed ones, one after the other.
std::string unpacked(std::string_view content, const std::string& source, std::size_t most_bytes,
                     std::vector<std::string>& warnings) {
  std::string text;
  std::array<char, 1 << 16> buffer{};
  Inflater inflater;
  z_stream& stream = inflater.stream;
  int state = Z_OK;
  while (true) {
    if (stream.avail_in == 0) {  // which counts in 32 bits
      const std::size_t part = std::min<std::size_t>(content.size(), 1U << 30);
      stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(content.data()));
      stream.avail_in = static_cast<uInt>(part);
      content.remove_prefix(part);
    }
    if (state == Z_STREAM_END) {
      if (stream.avail_in == 0) return text;
      inflateReset(&stream);
    }
    stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream.avail_out = static_cast<uInt>(buffer.size());
    state = inflate(&stream, Z_NO_FLUSH);
    const std::size_t got = buffer.size() - stream.avail_out;
    if (text.size() + got > most_bytes) refuse_size(source, most_bytes);
    text.append(buffer.data(), got);
    if (state == Z_OK || state == Z_STREAM_END) continue;
    if (state == Z_BUF_ERROR && stream.avail_in == 0 && content.empty()) {
      warnings.push_back(
          fmt::format("{}: the compressed data is truncated; the available part was read", source));
      return text;
    }
    throw HistoryError(source, 1 + std::count(text.begin(), text.end(), '\n'),
                       fmt::format("the gzip data is damaged here: {}",
                                   stream.msg != nullptr ? stream.msg : "no gzip data follows"));
  }
}

struct Encoding {
  std::size_t unit = 1;  // bytes
  bool is_big_endian = false;
  std::size_t mark = 0;  // bytes of the byte-order mark
};

// Without a mark the first character tells, since that of every history is ASCII.
Encoding encoding_of(std::string_view content) {
  if (content.starts_with("\xEF\xBB\xBF"sv)) return {1, false, 3};
  if (content.starts_with("\xFF\xFE\0\0"sv)) return {4, false, 4};
  if (content.starts_with("\0\0\xFE\xFF"sv)) return {4, true, 4};
  if (content.starts_with("\xFF\xFE"sv)) return {2, false, 2};
  if (content.starts_with("\xFE\xFF"sv)) return {2, true, 2};
  if (content.size() < 4) return {};
  const auto is_zero = [&](std::size_t at) { return content[at] == '\0'; };
  if (is_zero(0) && is_zero(1) && is_zero(2) && !is_zero(3)) return {4, true, 0};
  if (!is_zero(0) && is_zero(1) && is_zero(2) && is_zero(3)) return {4, false, 0};
  if (is_zero(0) && !is_zero(1) && is_zero(2) && !is_zero(3)) return {2, true, 0};
  if (!is_zero(0) && is_zero(1) && !is_zero(2) && is_zero(3)) return {2, false, 0};
  return {};
}

std::string as_utf8(std::string_view content, const Encoding& encoding) {
  constexpr std::uint32_t no_character = 0xFFFD;
  const auto unit_at = [&](std::size_t at) {
    std::uint32_t unit = 0;
    for (std::size_t i = 0; i < encoding.unit; ++i) {
      const std::size_t byte = encoding.is_big_endian ? i : encoding.unit - 1 - i;
      unit = unit << 8 | static_cast<unsigned char>(content[at + byte]);
    }
    return unit;
  };
  std::string text;
  text.reserve(content.size() / encoding.unit);
  for (std::size_t at = 0; at + encoding.unit <= content.size(); at += encoding.unit) {
    std::uint32_t code = unit_at(at);
    const bool leads = encoding.unit == 2 && code >= 0xD800 && code < 0xDC00;
    if (leads && at + 4 <= content.size()) {
      const std::uint32_t low = unit_at(at + 2);
      if (low >= 0xDC00 && low < 0xE000) {
        code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
        at += 2;
      }
    }
    const bool is_character = code < 0xD800 || (code >= 0xE000 && code < 0x110000);
    append_utf8(is_character ? code : no_character, text);
  }
  return text;
}

}  // namespace

void append_utf8(std::uint32_t code, std::string& text) {
  const auto tail = [&](int shift) { text += static_cast<char>(0x80 | ((code >> shift) & 0x3F)); };
  if (code < 0x80) {
    text += static_cast<char>(code);
  } else if (code < 0x800) {
    text += static_cast<char>(0xC0 | (code >> 6));
    tail(0);
  } else if (code < 0x10000) {
    text += static_cast<char>(0xE0 | (code >> 12));
    tail(6);
    tail(0);
  } else {
    text += static_cast<char>(0xF0 | (code >> 18));
    tail(12);
    tail(6);
    tail(0);
  }
}

std::string_view decoded_text(std::string_view content, std::string& storage,
                              const std::string& source, std::size_t most_bytes,
                              std::vector<std::string>& warnings) {
  if (content.size() > most_bytes) refuse_size(source, most_bytes);
  if (content.starts_with("\x1F\x8B")) {
    storage = unpacked(content, source, most_bytes, warnings);
    content = storage;
  }
  refuse_packed(content, source);
  if (std::optional<std::string> sessions = json_of_bincode(content)) {
    if (sessions->size() > most_bytes) refuse_size(source, most_bytes);
    storage = std::move(*sessions);
    return storage;
  }
  const Encoding encoding = encoding_of(content);
  content.remove_prefix(encoding.mark);
  if (encoding.unit > 1) {
    std::string text = as_utf8(content, encoding);
    storage = std::move(text);
    content = storage;
  }
  // Lines that end in a carriage return alone, as old editors leave them.
  if (content.find('\n') == content.npos && content.find('\r') != content.npos) {
    std::string text(content);
    std::replace(text.begin(), text.end(), '\r', '\n');
    storage = std::move(text);
    content = storage;
  }
  return content;
}

}  // namespace faultrig
