// Tracks coverage over many runs: which of a system's events have occurred under which
// circumstances, such as while a node was down or while clients were waiting.
//
// A valid verdict leaves open whether anything interesting happened, which Stateright checks with
// its "sometimes" properties. Here nobody has to list those: every event that was seen should have
// coincided with every circumstance that was seen. Cost: a few comparisons for each note.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/sim/run_listener.hpp"
#include "runner/hints/run_notes.hpp"

namespace faultrig {

// A situation that no run has covered, and the flags that make it more likely.
struct CoverageGap {
  std::string what;        // "a leader change while a node was paused"
  std::string reached_by;  // "--faults pause"
  friend bool operator==(const CoverageGap&, const CoverageGap&) = default;
};

// Returns the periods in which clients waited long for a response, in ascending order.
std::vector<std::pair<Time, Time>> long_waits(std::span<const Operation> operations);

// Counts the runs in which each event coincided with each circumstance.
class EventCoverage {
 public:
  // `leader_event` and `expected` are events that the system is known to log; may be empty.
  EventCoverage(std::string leader_event, std::vector<std::string> expected)
      : leader_event_(std::move(leader_event)), expected_(std::move(expected)) {}

  // Adds one run. `waits` comes from `long_waits`.
  void add(const RunNotes& notes, const std::vector<FaultRecord>& faults,
           const std::vector<std::pair<Time, Time>>& waits);

  // Returns up to `most` gaps in coverage: first what never occurred, then pairs of an event and a
  // circumstance that were both frequent but never coincided.
  std::vector<CoverageGap> coverage_gaps(std::size_t most) const;

  // Like `coverage_gaps`, but only for the events that the manifest names. This suits a single run,
  // which leaves most other pairs uncovered.
  std::vector<CoverageGap> gaps_of_named_events(std::size_t most) const;

  // The circumstances are the families of faults, and waiting clients. Counts has a number of runs
  // for each.
  static constexpr std::size_t circumstance_count = 9;
  using Counts = std::array<std::uint64_t, circumstance_count>;

 private:
  struct Event {
    std::uint64_t runs = 0;
    Counts under{};
    bool is_whole = true;      // every occurrence was examined
    bool takes_a_kill = true;  // it occurred only when its node started or exited
  };
  // Returns the phrase for an event in reports, such as "a message `request_vote`".
  static std::string name_of(const std::string& event);

  std::string leader_event_;
  std::vector<std::string> expected_;
  std::uint64_t runs_ = 0;
  std::map<std::string, Event> events_;
  Counts circumstances_{};
};

}  // namespace faultrig
