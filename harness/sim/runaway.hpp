// Detects a simulation that makes no progress. If nodes answer every message with two, or keep
// setting a timer that fires at once, events multiply while virtual time hardly moves. Such a run
// would exhaust memory and never end.
//
// The limit is in events and virtual time, so it is deterministic. It allows a burst, as after a
// long pause, and a sustained rate, both a few hundred times what systems need (docs/limits.md).
// Cost: nothing until that budget is spent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "checkers/history/event.hpp"

namespace faultrig::sim {

class RunawayDetector {
 public:
  RunawayDetector(std::size_t nodes, std::size_t clients);

  // Returns the event count from which `check_progress` must be called before each event.
  std::uint64_t next_look() const { return next_look_; }
  // Returns false if too many events have occurred in too little virtual time. Otherwise renews the
  // budget.
  bool check_progress(std::uint64_t events, Time now);

  // Once a runaway is detected, this many events are sampled with `note`, to show what they are.
  static constexpr std::uint64_t sample_size = 1'000;
  // Adds an event, given by its description, to the sample that the error message summarizes.
  void note(const std::string& event) {
    ++kinds_[event];
    ++noted_;
  }
  bool is_sampling() const { return noted_ > 0; }
  bool is_sample_complete() const { return noted_ == sample_size; }
  // Returns the error message, with the rate of events and the most frequent ones in the sample.
  std::string describe(Time now) const;

 private:
  std::uint64_t max_burst_;       // the largest burst of events allowed
  std::uint64_t max_per_second_;  // the events allowed per second of virtual time
  std::uint64_t next_look_;
  Time looked_at_{};
  std::uint64_t events_ = 0;  // the event count at the last check
  std::uint64_t spent_ = 0;   // the events between the last two checks
  Duration spent_in_{};       // the virtual time between them
  std::map<std::string, std::uint64_t> kinds_;
  std::uint64_t noted_ = 0;
};

}  // namespace faultrig::sim
