// Texts as people, Windows and log rotation leave them.
#include "checkers/history/text/decoded_text.hpp"

#include <gtest/gtest.h>
#include <zlib.h>

#include "checkers/history/any_history.hpp"

namespace faultrig {
namespace {

using namespace std::string_literals;

std::string gzipped(std::string_view text) {
  z_stream stream{};
  deflateInit2(&stream, Z_BEST_COMPRESSION, Z_DEFLATED, MAX_WBITS + 16, 9, Z_DEFAULT_STRATEGY);
  std::string packed(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  deflate(&stream, Z_FINISH);
  packed.resize(stream.total_out);
  deflateEnd(&stream);
  return packed;
}

// The text must have no characters beyond U+00FF.
std::string in_units(std::string_view text, std::size_t bytes, bool is_big_endian) {
  std::string wide;
  for (const char c : text) {
    std::string unit(bytes, '\0');
    unit[is_big_endian ? bytes - 1 : 0] = c;
    wide += unit;
  }
  return wide;
}

constexpr std::size_t plenty = 1 << 20;

struct Decoded {
  std::string text;
  std::vector<std::string> warnings;
};

Decoded decoded(std::string_view content, std::size_t most_bytes = plenty) {
  Decoded result;
  std::string storage;
  result.text = decoded_text(content, storage, "h", most_bytes, result.warnings);
  return result;
}

std::string refusal(std::string_view content) {
  try {
    decoded(content);
  } catch (const HistoryError& error) {
    return error.what();
  }
  return "";
}

TEST(DecodedText, knows_marks_and_does_without_them) {
  const std::string text = "{:f :read}\n";
  EXPECT_EQ(decoded(text).text, text);
  EXPECT_EQ(decoded("\xEF\xBB\xBF" + text).text, text);
  for (const std::size_t bytes : {2U, 4U}) {
    for (const bool is_big_endian : {false, true}) {
      const std::string mark = bytes == 2 ? (is_big_endian ? "\xFE\xFF"s : "\xFF\xFE"s)
                                          : (is_big_endian ? "\0\0\xFE\xFF"s : "\xFF\xFE\0\0"s);
      const std::string wide = in_units(text, bytes, is_big_endian);
      EXPECT_EQ(decoded(mark + wide).text, text) << bytes << is_big_endian;
      EXPECT_EQ(decoded(wide).text, text) << bytes << is_big_endian;
    }
  }
  // é, a character of two units, and half of one.
  EXPECT_EQ(decoded("\xFF\xFE\xE9\0\x3D\xD8\x00\xDE\x3D\xD8"s).text,
            "\xC3\xA9\xF0\x9F\x98\x80\xEF\xBF\xBD");
  EXPECT_EQ(decoded("").text, "");
  EXPECT_EQ(decoded("a\rb\r").text, "a\nb\n");
  EXPECT_EQ(decoded("a\r\nb").text, "a\r\nb");
}

TEST(DecodedText, unpacks_gzip_within_bounds) {
  const std::string text = "{:f :read}\n";
  EXPECT_EQ(decoded(gzipped(text)).text, text);
  EXPECT_EQ(decoded(gzipped(text) + gzipped(text)).text, text + text)
      << "as cat puts them together";
  EXPECT_EQ(decoded(gzipped("\xFF\xFE" + in_units(text, 2, false))).text, text);
  std::string noise;
  for (std::uint32_t i = 0, x = 1; i < 50'000; ++i) noise += static_cast<char>((x *= 69069) >> 24);
  const std::string packed = gzipped(noise);
  const Decoded torn = decoded(packed.substr(0, packed.size() / 2));
  EXPECT_TRUE(noise.starts_with(torn.text) && !torn.text.empty());
  EXPECT_EQ(torn.warnings.size(), 1U);
  std::string damaged = packed;
  damaged[damaged.size() / 2] ^= 0x55;
  damaged[damaged.size() - 5] ^= 0x55;
  EXPECT_NE(refusal(damaged).find("damaged"), std::string::npos);
  const std::string bomb = gzipped(std::string(64 << 20, ' '));
  EXPECT_LT(bomb.size(), std::size_t{1} << 17);
  EXPECT_THROW(decoded(bomb), HistoryTooLarge);
  EXPECT_THROW(decoded(std::string(100, 'x'), 99), HistoryTooLarge);
}

TEST(DecodedText, names_what_unpacks_other_files) {
  EXPECT_NE(refusal("PK\x03\x04...").find("unzip"), std::string::npos);
  EXPECT_NE(refusal("BZh91AY").find("bunzip2"), std::string::npos);
  EXPECT_NE(refusal("JEPSEN\0\0\0\1"s).find("history.edn"), std::string::npos);
  std::string archive(1024, '\0');
  archive.replace(0, 4, "runs");
  archive.replace(257, 5, "ustar");
  EXPECT_NE(refusal(gzipped(archive)).find("tar xf"), std::string::npos);
}

TEST(DecodedText, stands_before_every_format) {
  const std::string drawing = "check linearizable model=register\np0 |--write 1--|\n";
  const std::string saved = gzipped("\xFE\xFF" + in_units(drawing, 2, true));
  const AnyHistory read = read_any_history(saved, "h");
  EXPECT_EQ(read.format, HistoryFormat::drawing);
  EXPECT_EQ(read.history.operations().size(), 1U);
}

}  // namespace
}  // namespace faultrig
