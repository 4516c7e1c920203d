// The only source of randomness. A run has one seed, and each component forks its own named stream,
// so that draws in one component never affect another. A seed gives the same values on every host,
// because the code uses its own distributions (the standard ones differ between libraries), and
// integer ratios instead of doubles.
//
// Generator: xoshiro256** by Blackman and Vigna (2018), seeded with SplitMix64; a fork hashes the
// parent's seed with the name and draws nothing from the parent.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <vector>

namespace faultrig {

// An exact probability, as a fraction. The denominator must be positive.
struct Ratio {
  std::uint32_t numerator = 0;
  std::uint32_t denominator = 1;
  bool is_zero() const { return numerator == 0; }
  friend bool operator==(const Ratio&, const Ratio&) = default;
};

// Observes every random draw, to find where two runs with the same seed diverge, and may replace
// the values. A stream is identified by its seed, and `on_fork` gives its name.
class DrawLog {
 public:
  virtual ~DrawLog() = default;
  // Returns the value that the stream yields instead of `value`. `on_draw` then receives that
  // value.
  virtual std::uint64_t turned(std::uint64_t /*stream*/, std::uint64_t value) const {
    return value;
  }
  virtual void on_fork(std::uint64_t parent, std::string_view name, std::uint64_t child) = 0;
  virtual void on_draw(std::uint64_t stream, std::uint64_t value) = 0;
};

class Random {
 public:
  // `log`, unless it is null, must outlive this stream and all its copies and forks.
  explicit Random(std::uint64_t seed, DrawLog* log = nullptr);
  // Returns an independent stream, which depends only on this stream's seed and the name.
  Random fork(std::string_view name) const;
  Random fork(std::uint64_t number) const;

  std::uint64_t next();
  // Uniform in [0, bound); bound > 0. Unbiased.
  std::uint64_t below(std::uint64_t bound);
  // Uniform in [low, high], both included; low <= high.
  std::int64_t between(std::int64_t low, std::int64_t high);
  std::chrono::nanoseconds between(std::chrono::nanoseconds low, std::chrono::nanoseconds high);
  // Returns true with the given probability.
  bool chance(Ratio ratio);
  // Picks from anything with size() and []. It must not be empty.
  template <typename List>
  decltype(auto) pick(const List& items) {
    return items[below(items.size())];
  }
  template <typename T>
  void shuffle(std::vector<T>& items) {
    for (std::size_t i = items.size(); i > 1; --i) std::swap(items[i - 1], items[below(i)]);
  }

 private:
  std::uint64_t seed_;
  DrawLog* log_;
  std::array<std::uint64_t, 4> state_;
};

// SplitMix64's finalizer: a good hash of 64 bits, for randomness that is a function of (seed,
// link, packet number) rather than of a stream.
std::uint64_t mix64(std::uint64_t value);

// Draws an integer in [min, max] so that all orders of magnitude are about equally likely. It uses
// no floating point, so a seed gives the same value on every host. Requires 0 <= min <= max.
inline std::int64_t log_uniform(std::int64_t min, std::int64_t max, Random& rng) {
  const auto width = [](std::int64_t value) {
    return static_cast<std::int64_t>(std::bit_width(static_cast<std::uint64_t>(value)));
  };
  // A power of two is picked first. A value outside the range is drawn again, so that a range which
  // ends at 8192 does not give that one value the weight of all from 8192 to 16383.
  const bool is_narrow = width(max) - width(min) < 2;
  while (!is_narrow) {
    const std::int64_t bits = rng.between(width(min), width(max));
    const std::int64_t low = bits == 0 ? 0 : std::int64_t{1} << (bits - 1);
    const std::int64_t value = rng.between(low, std::max(low, low + (low - 1)));
    if (value >= min && value <= max) return value;
  }
  return rng.between(min, max);
}

}  // namespace faultrig
