// A binary encoding of Values, for the disk: a tag, then the content. Numbers are little-endian
// base-128 varints. Equal values have equal bytes, except for numbers of different kinds (2 and
// 2.0). Decoding is safe for any input. Cost: linear; a log entry is written in a tenth of the time
// that its JSON takes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

// Appends the number as a base-128 varint.
void append_number(std::string& out, std::uint64_t number);
// Appends the text's length as a varint, and then its bytes.
void append_text(std::string& out, std::string_view text);
// Appends the value in binary form: a type tag, and then the content.
void append_value(std::string& out, const Value& value);

// Returns whether the value is nested more than `depth` levels. Decoders allow 64, so code that
// wraps an external value must leave room.
bool is_deeper_than(const Value& value, int depth);

// Reads what the append functions wrote, in order. After the first error, good() stays false.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  // Reads the next varint. If it is cut off or too long, good() becomes false.
  std::uint64_t number();
  // Reads a length-prefixed string as a view of the input. If it is cut off, good() becomes false.
  std::string_view text();
  // Reads the next tagged value. If it is malformed, good() becomes false.
  Value value() { return value(deepest); }

  bool good() const { return good_; }
  // Returns whether all bytes were read without an error.
  bool is_done() const { return good_ && rest_.empty(); }
  std::string_view rest() const { return rest_; }  // the unread bytes

 private:
  static constexpr int deepest = 64;  // the same nesting limit as for JSON
  // Reads the next tagged value, which may be nested at most `depth` levels.
  Value value(int depth);
  // Reads a list's length and its items, which may be nested at most `depth` levels.
  Value list(int depth);
  // Reads a map's size and its entries, whose values may be nested at most `depth` levels.
  Value map(int depth);
  // Reads an exact number that is stored as text.
  Value digits();
  // Reads one byte. At the end of the input it returns 0, and good() becomes false.
  unsigned char byte();

  std::string_view rest_;
  bool good_ = true;
};

}  // namespace faultrig
