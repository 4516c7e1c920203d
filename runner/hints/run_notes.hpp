// A compact log of what happened in a run: the nodes' trace events, the types of their messages and
// errors, and the starts and exits of their processes. A search derives its coverage from this.
//
// Cost: about 10 ns for each message. Frequent events are only counted, so the log takes a few
// kilobytes however long the run is.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/sim/run_listener.hpp"

namespace faultrig {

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
  // Returns how `numbers[number]` compares with the same field in the node's previous note whose
  // name has the index `name_before`.
  Comparison comparison(std::size_t number, std::size_t name_before) const {
    return static_cast<Comparison>(comparisons >> bit_offset(number, name_before) & 3);
  }
  // Returns the bit offset of a result in `comparisons`.
  static constexpr std::size_t bit_offset(std::size_t number, std::size_t name_before) {
    return 2 * (name_before * max_numbers + number);
  }
};

struct RunNotes {
  std::vector<std::string> names;    // "raft.become_leader", "message request_vote", "error 11"
  std::vector<std::uint64_t> times;  // how often each name occurred
  std::vector<RunNote> notes;        // ascending in time; the first `max_per_name` of each

  // The prefix of the names of messages.
  static constexpr std::string_view message_prefix = "message ";
  static constexpr std::string_view node_starts = "a node starts", node_ends = "a node ends";
  static constexpr std::uint64_t max_per_name = 400;
  // Returns whether `notes` has every occurrence of this name.
  bool is_complete(std::size_t name) const { return times[name] <= max_per_name; }
};

// Returns a hash that is the same on every host.
std::uint64_t stable_name_hash(std::string_view word);

// Listens to a run and collects its RunNotes.
class CoverageRecorder final : public sim::RunListener {
 public:
  void on_message(Time now, std::size_t from, std::size_t node, const Value& body) override;
  void on_answer(Time now, std::size_t node, const Value& body) override;
  void on_trace(Time now, std::size_t node, const TraceEffect& said) override;
  void on_trace(Time now, std::size_t node, const NumbersEffect& said) override;
  // Records that the node's process has started, if `begins`, or else ended.
  void on_life(Time now, std::size_t node, bool begins) override;

  // Moves out the notes collected so far. Call it once, after the run.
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
  // Returns the name's index in `notes_.names`, adding it if new. Once there are 200 names, further
  // ones share the last index.
  std::uint32_t place_of(Kind kind, std::string_view word);
  // Returns the first `max_numbers` integer fields, skipping `msg_id` and `in_reply_to`.
  static Numbers numbers_in(const Value& fields);
  // Counts an occurrence of the event with index `name`. Its first `max_per_name` occurrences are
  // also stored, with their numbers.
  void add(Time now, std::size_t node, std::uint32_t name, const Numbers& numbers);
  // Fills in `note.comparisons`. `before` has the node's previous numbers for each name.
  void compare(const Numbers& numbers, const std::vector<Numbers>& before, RunNote& note) const;

  std::vector<Known> known_;                // parallel to `notes_.names`
  std::vector<std::vector<Numbers>> last_;  // by node and name
  RunNotes notes_;
};

}  // namespace faultrig
