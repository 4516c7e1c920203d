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
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/sim/run_listener.hpp"

namespace faultrig {

// A compact log of what happened in a run: the nodes' trace events, the types of their messages and
// errors, and the starts and exits of their processes. A search derives its coverage from this.
//
// Cost: about 10 ns for each message. Frequent events are only counted, so the log takes a few
// kilobytes however long the run is.

// One occurrence of an event, a message or an error on a node.
struct RunNote {
  static constexpr std::size_t max_numbers = 2;
  static constexpr std::size_t compared_names = 16;
  Time at{};                // on the run's clock
  std::uint32_t name = 0;   // an index into RunNotes::names
  std::uint16_t node = 0;   // the node's index, from 0
  std::uint16_t count = 0;  // how many of `numbers` are used
  // The values of its first integer fields, such as a term.
  std::array<std::int64_t, max_numbers> numbers{};
  // How each number compares with the field of the same name in the node's previous note of each
  // name. Each result takes two bits; see `comparison`.
  std::uint64_t comparisons = 0;

  enum class Comparison : std::uint8_t { none, lower, same, higher };
  Comparison comparison(std::size_t number, std::size_t name_before) const {
    return static_cast<Comparison>(comparisons >> place_of(number, name_before) & 3);
  }
  // Returns the bit offset of a result in `comparisons`.
  static constexpr std::size_t place_of(std::size_t number, std::size_t name_before) {
    return 2 * (name_before * max_numbers + number);
  }
};

struct RunNotes {
  std::vector<std::string> names;    // "raft.become_leader", "message request_vote", "error 11"
  std::vector<std::uint64_t> times;  // how often each name occurred
  std::vector<RunNote> notes;        // ascending in time; the first `max_per_name` of each

  // the prefix of the names of messages
  static constexpr std::string_view of_messages = "message ";
  static constexpr std::string_view node_starts = "a node starts", node_ends = "a node ends";
  static constexpr std::uint64_t max_per_name = 400;
  // Returns whether `notes` has every occurrence of this name.
  bool is_whole(std::size_t name) const { return times[name] <= max_per_name; }
};

// Returns a hash that is the same on every host.
std::uint64_t hash_of_word(std::string_view word);

// Listens to a run and collects its RunNotes.
class NoteTaker final : public sim::RunListener {
 public:
  void on_message(Time now, std::size_t from, std::size_t node, const Value& body) override;
  void on_answer(Time now, std::size_t node, const Value& body) override;
  void on_trace(Time now, std::size_t node, const TraceEffect& said) override;
  void on_trace(Time now, std::size_t node, const NumbersEffect& said) override;
  void on_life(Time now, std::size_t node, bool begins) override;

  RunNotes take() { return std::move(notes_); }

 private:
  enum class Kind : std::uint8_t { event, message, refusal };
  struct Known {
    std::string_view literal;  // its last address, for a fast comparison: most names are literals
    std::string word;
    Kind kind;
  };
  struct NamedNumber {
    std::uint64_t field = 0;  // a hash of the field's name
    std::int64_t number = 0;
  };
  struct Numbers {
    std::array<NamedNumber, RunNote::max_numbers> all{};
    std::size_t count = 0;
  };
  std::uint32_t place_of(Kind kind, std::string_view word);
  static Numbers numbers_in(const Value& fields);
  void add(Time now, std::size_t node, std::uint32_t name, const Numbers& numbers);
  void compare(const Numbers& numbers, const std::vector<Numbers>& before, RunNote& note) const;

  std::vector<Known> known_;                // parallel to `notes_.names`
  std::vector<std::vector<Numbers>> last_;  // by node and name
  RunNotes notes_;
};

// A situation that no run has covered, and the flags that make it more likely.
struct NeverSeen {
  std::string what;        // "a leader change while a node stood still"
  std::string reached_by;  // "--faults pause"
  friend bool operator==(const NeverSeen&, const NeverSeen&) = default;
};

// Returns the periods in which clients waited long for a response, in ascending order.
std::vector<std::pair<Time, Time>> long_waits(std::span<const Operation> operations);

// Counts the runs in which each event coincided with each circumstance.
class Sightings {
 public:
  // `leader_event` and `expected` are events that the system is known to log; may be empty.
  Sightings(std::string leader_event, std::vector<std::string> expected)
      : leader_event_(std::move(leader_event)), expected_(std::move(expected)) {}

  // Adds one run. `waits` comes from `long_waits`.
  void add(const RunNotes& notes, const std::vector<FaultRecord>& faults,
           const std::vector<std::pair<Time, Time>>& waits);

  // Returns up to `most` gaps in coverage: first what never occurred, then pairs of an event and a
  // circumstance that were both frequent but never coincided.
  std::vector<NeverSeen> never(std::size_t most) const;

  // Like `never`, but only for the events that the manifest names. This suits a single run, which
  // leaves most other pairs uncovered.
  std::vector<NeverSeen> never_of_named(std::size_t most) const;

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
  static std::string name_of(const std::string& event);

  std::string leader_event_;
  std::vector<std::string> expected_;
  std::uint64_t runs_ = 0;
  std::map<std::string, Event> events_;
  Counts circumstances_{};
};

}  // namespace faultrig
