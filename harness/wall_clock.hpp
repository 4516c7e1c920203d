// Computes the reading of a faulty wall clock in whole nanoseconds. The clock may be offset, drift,
// jump back and forth (strobe), or be frozen.
//
// The simulator shares this file with the image through which live programs read their clocks
// (live/clock), so that a setting means the same in both. It uses only integers, because that image
// has no standard library.
#pragma once

#include <cstdint>

namespace faultrig {

// Returns `length` as measured by a clock that runs `drift_ppm` too fast, or too slow if that is
// negative, rounded towards zero. It multiplies in two parts to avoid overflow.
constexpr std::int64_t stretched(std::int64_t length, std::int64_t drift_ppm) {
  if (drift_ppm == 0) return length;
  constexpr std::int64_t million = 1'000'000;
  const std::int64_t rate = million + drift_ppm;
  return length / million * rate + length % million * rate / million;
}

// A mapping from the true time to the time that a faulty clock shows.
struct WallClock {
  std::int64_t set_at = 0;  // the true time at which this setting was applied
  std::int64_t offset = 0;  // the offset from the true time at `set_at`
  std::int64_t drift_ppm = 0;
  std::int64_t strobe = 0;         // added in the first, third ... period
  std::int64_t strobe_period = 0;  // 0: no strobe
  std::int64_t frozen = 0;         // nonzero if the clock is stopped

  // Returns whether the clock shows the true time.
  constexpr bool is_true() const {
    return offset == 0 && drift_ppm == 0 && strobe_period == 0 && frozen == 0;
  }

  // Returns the clock's reading at `true_time`. All magnitudes must be less than a century.
  constexpr std::int64_t at(std::int64_t true_time) const {
    const std::int64_t passed = true_time - set_at;
    std::int64_t shown = set_at + offset;
    if (frozen == 0) shown += stretched(passed, drift_ppm);
    if (strobe_period > 0 && passed / strobe_period % 2 == 0) shown += strobe;
    return shown;
  }

  // Returns the true time at which to check again when waiting for the clock to reach `time`. That
  // is no later than `longest` from now, the next jump of a strobe, or one tick after it reaches
  // `time`, so a caller that loops misses nothing. Requires at(now) < time and now >= set_at.
  constexpr std::int64_t look_again(std::int64_t time, std::int64_t now,
                                    std::int64_t longest) const {
    constexpr std::int64_t million = 1'000'000;
    std::int64_t wait = longest;
    if (strobe_period > 0) wait = least(wait, strobe_period - (now - set_at) % strobe_period);
    const std::int64_t rate = million + drift_ppm;
    const std::int64_t missing = time - at(now);
    if (frozen == 0 && rate > 0 && missing / rate <= wait / million)
      wait = least(wait, missing / rate * million + (missing % rate * million + rate - 1) / rate);
    return now + wait;
  }

  // Estimates the true time at which the clock shows `time`, for a timer that is set only once. It
  // ignores a strobe, and treats a frozen clock as if it resumed now. The distance from now is
  // limited to ten years, and the speed to at least a tenth.
  constexpr std::int64_t when(std::int64_t time, std::int64_t now) const {
    constexpr std::int64_t million = 1'000'000, ten_years = 315'360'000'000'000'000;
    if (frozen != 0) return now + between(-ten_years, time - set_at - offset, ten_years);
    const std::int64_t rate = drift_ppm < -900'000 ? 100'000 : million + drift_ppm;
    const std::int64_t passed = now - set_at;  // decades, if the clock has never been set
    const std::int64_t length =
        between(passed - ten_years, time - set_at - offset, passed + ten_years);
    return set_at + length / rate * million + length % rate * million / rate;
  }

 private:
  static constexpr std::int64_t least(std::int64_t a, std::int64_t b) { return a < b ? a : b; }
  // Clamps `value` to the range from `low` to `high`.
  static constexpr std::int64_t between(std::int64_t low, std::int64_t value, std::int64_t high) {
    return value < low ? low : least(value, high);
  }
};

}  // namespace faultrig
