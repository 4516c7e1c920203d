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

struct TextSource {
  // Copies the bytes from an offset on, and returns their number, which is less than there is room
  // for only at the end of the text. Returns nothing after an error.
  std::function<std::optional<std::size_t>(std::size_t offset, std::span<char> room)> read;
  std::size_t size = 0;  // only for estimates
  // Runs `task(0)` to `task(count - 1)` on several threads. If it is empty, there is one thread.
  std::function<void(std::size_t count, const std::function<void(std::size_t)>& task)> in_parallel =
      {};
  std::size_t piece_bytes = std::size_t{1} << 17;
};

// The text must outlive the result.
TextSource source_of_text(std::string_view text);

// So many NUL bytes follow each piece, so that a scanner need not look out for its end.
inline constexpr std::size_t piece_padding = 32;

class PieceReader {
 public:
  // The number of pieces that can be on their way at one time. Each has a slot for its results.
  static constexpr std::size_t slots = 24;

  virtual ~PieceReader() = default;
  // The length of the part of `text` that probably ends with an event, or 0.
  virtual std::size_t likely_end(std::string_view text) const = 0;
  // Returns how many bytes it understood. It is called for several slots at a time.
  virtual std::size_t scan(std::string_view piece, std::size_t slot) = 0;
  // Returns false to give up. It is called for one piece after the other.
  virtual bool merge(std::size_t slot) = 0;
  // It is called once in a long text, which is about `factor` times as long as what was merged.
  virtual void expect(double factor) = 0;
};

// The length of the part of `text` that consists of whole lines.
std::size_t end_of_last_line(std::string_view text);

// Returns whether the whole text was understood and merged. Throws ReadingTooLong.
bool read_in_pieces(const TextSource& source, PieceReader& reader);

}  // namespace faultrig
