// Detects a simulation that makes no progress. Nodes that answer every message with two, or a timer
// that fires at once and is set again, make events without end, and virtual time hardly moves: such
// a run would take all memory and never be over.
//
// Counted in events and virtual time, so it does not depend on the machine, and is the same for the
// same seed. What is allowed is some hundred times what systems need (docs/limits.md): so many
// events at once, as after a long pause, and so many in a second for good. Cost: nothing until all
// of that is spent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "checkers/history/event.hpp"

namespace faultrig::sim {

class Runaway {
 public:
  Runaway(std::size_t nodes, std::size_t clients);

  // The number of events from which on `gets_on` wants to be asked before each.
  std::uint64_t next_look() const { return next_look_; }
  // False when too many events have come in too little time.
  bool gets_on(std::uint64_t events, Time now);

  // Then told of some events, one by one, until they are enough to tell what they are.
  static constexpr std::uint64_t enough = 1'000;
  void note(const std::string& event) {
    ++kinds_[event];
    ++noted_;
  }
  bool is_noting() const { return noted_ > 0; }
  bool has_noted_enough() const { return noted_ == enough; }
  // "...: 155000 events came in 0.900 ms ...; of 1000 there were 512 `have` from n3 to n2, ...".
  std::string words(Time now) const;

 private:
  std::uint64_t at_once_;
  std::uint64_t a_second_;
  std::uint64_t next_look_;
  Time looked_at_{};
  std::uint64_t events_ = 0;  // when last looked
  std::uint64_t spent_ = 0;   // by events that came too fast ...
  Duration spent_in_{};       // ... in this time
  std::map<std::string, std::uint64_t> kinds_;
  std::uint64_t noted_ = 0;
};

}  // namespace faultrig::sim
