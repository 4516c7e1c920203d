// Reads a text in pieces, so that it is never in memory as a whole, and scans several at a time.
//
// A piece ends where an event probably does. Each is scanned on its own, and the results are merged
// in order. If a scan stops early, because the guess was wrong, its rest is scanned again together
// with the next piece. The pieces do not depend on the number of threads, so the result does not.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string_view>

namespace faultrig {

// Random access to a text in a file or in memory.
struct TextSource {
  // Fills the buffer with the bytes from `offset` on and returns their number, which is short only
  // at the end of the text. Returns nullopt after an error.
  std::function<std::optional<std::size_t>(std::size_t offset, std::span<char> room)> read;
  std::size_t size = 0;  // the length of the text; used only for estimates
  // Runs `task(0)` to `task(count - 1)` on several threads. If it is empty, there is one thread.
  std::function<void(std::size_t count, const std::function<void(std::size_t)>& task)> in_parallel =
      {};
  std::size_t piece_bytes = std::size_t{1} << 17;
};

// Returns a source that reads from `text`, which must outlive it.
TextSource source_of_text(std::string_view text);

// The number of NUL bytes after each piece, which spare a scanner its bounds checks.
inline constexpr std::size_t piece_padding = 32;

// The parser of one format, as `read_in_pieces` drives it.
class PieceReader {
 public:
  // The number of pieces that can be in progress at once. Each has a slot for its results.
  static constexpr std::size_t slots = 24;

  virtual ~PieceReader() = default;
  // Returns the length of a prefix of `text` that probably ends at an event boundary, or 0.
  virtual std::size_t likely_end(std::string_view text) const = 0;
  // Parses a piece into a slot and returns the number of bytes consumed. It is called concurrently
  // for different slots.
  virtual std::size_t scan(std::string_view piece, std::size_t slot) = 0;
  // Appends a slot's results to the history, or returns false to give up. It is called for one
  // piece at a time, in order.
  virtual bool merge(std::size_t slot) = 0;
  // Lets the reader reserve memory. It is called once for a long text, which is about `factor`
  // times as long as the part merged so far.
  virtual void reserve_for(double factor) = 0;
};

// Returns the length of `text` up to and including its last newline.
std::size_t end_of_last_line(std::string_view text);

// Feeds the text to `reader`, and returns whether all of it was parsed and merged. Throws
// ReadingTooLong.
bool read_in_pieces(const TextSource& source, PieceReader& reader);

}  // namespace faultrig
