// Summarizes what happened in one run, and what many runs have and have not covered.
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

// What was said in a run, in order: events that nodes log, messages and refusals by their types,
// processes that begin and end. What a search learns from is made of this (behaviour.hpp).
//
// Cost: some 10 ns a message. What is said all the time is counted and not kept, so notes take a
// few kilobytes however long a run is.

struct RunNote {
  static constexpr std::size_t max_numbers = 2;
  static constexpr std::size_t compared_names = 16;
  Time at{};               // on the run's clock
  std::uint32_t name = 0;  // its place in RunNotes::names
  std::uint16_t node = 0;  // from 0
  std::uint16_t count = 0;
  std::array<std::int64_t, max_numbers>
      numbers{};  // the first of its fields that are whole: a term
  // How each number stands to what the node said last in a field of that name, by the name of what
  // it said then: two bits each, see comparison().
  std::uint64_t comparisons = 0;

  enum class Comparison : std::uint8_t { none, lower, same, higher };
  Comparison comparison(std::size_t number, std::size_t name_before) const {
    return static_cast<Comparison>(comparisons >> place_of(number, name_before) & 3);
  }
  static constexpr std::size_t place_of(std::size_t number, std::size_t name_before) {
    return 2 * (name_before * max_numbers + number);
  }
};

struct RunNotes {
  std::vector<std::string> names;    // "raft.become_leader", "message request_vote", "error 11"
  std::vector<std::uint64_t> times;  // how often each was said
  std::vector<RunNote> notes;        // ascending in time; the first `max_per_name` of each

  static constexpr std::string_view of_messages = "message ";  // begins their names
  static constexpr std::string_view node_starts = "a node starts", node_ends = "a node ends";
  static constexpr std::uint64_t max_per_name = 400;
  // Whether every time is noted.
  bool is_whole(std::size_t name) const { return times[name] <= max_per_name; }
};

// The same on every machine.
std::uint64_t hash_of_word(std::string_view word);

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
    std::string_view literal;  // where it was seen last: most names are literals
    std::string word;
    Kind kind;
  };
  struct NamedNumber {
    std::uint64_t field = 0;  // by its name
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

  std::vector<Known> known_;                // as notes_.names
  std::vector<std::vector<Numbers>> last_;  // by node and name
  RunNotes notes_;
};

// What many runs have shown of a system, and what they never did, in words: which of its events
// came while a node was down, while clients waited ...
//
// "Did it happen?" is what a valid verdict leaves open (Stateright's *sometimes* properties ask
// it). Nobody has to say what to look for: every event that was seen, and every circumstance that
// was there, should have met. Cost: a few comparisons a note.

// Something that might have happened and did not, and what makes it likelier.
struct NeverSeen {
  std::string what;        // "a leader change while a node stood still"
  std::string reached_by;  // "--faults pause"
  friend bool operator==(const NeverSeen&, const NeverSeen&) = default;
};

// When clients waited long for an answer, ascending.
std::vector<std::pair<Time, Time>> long_waits(std::span<const Operation> operations);

class Sightings {
 public:
  // `leader_event` and `expected` are events that the system is known to log; may be empty.
  Sightings(std::string leader_event, std::vector<std::string> expected)
      : leader_event_(std::move(leader_event)), expected_(std::move(expected)) {}

  void add(const RunNotes& notes, const std::vector<FaultRecord>& faults,
           const std::vector<std::pair<Time, Time>>& waits);

  // First what never came at all, then what never met though both came often. At most so many.
  std::vector<NeverSeen> never(std::size_t most) const;

  // The same as far as the manifest names the event: of all others, one run leaves most apart.
  std::vector<NeverSeen> never_of_named(std::size_t most) const;

  // In how many runs, for each family of faults and for clients that wait.
  static constexpr std::size_t circumstance_count = 9;
  using Counts = std::array<std::uint64_t, circumstance_count>;

 private:
  struct Event {
    std::uint64_t runs = 0;
    Counts under{};
    bool is_whole = true;      // every time was looked at
    bool takes_a_kill = true;  // it came only when its node started or ended
  };
  static std::string name_of(const std::string& event);

  std::string leader_event_;
  std::vector<std::string> expected_;
  std::uint64_t runs_ = 0;
  std::map<std::string, Event> events_;
  Counts circumstances_{};
};

}  // namespace faultrig
