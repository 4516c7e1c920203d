// A history: the operations of one run, validated when it is built.
//
// A history is well formed if its indices are dense and in order, time never goes back, each
// process has at most one operation in flight, every completion has an invocation with the same
// process, f and key, and a process never acts again after an info. Anything else is rejected with
// the offending line. An invocation without a completion, as in a truncated run, counts as info.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/operation.hpp"
#include "checkers/history/other_reading.hpp"

namespace faultrig {

// What is wrong with a history and where: "history.jsonl:17: process 3 invoked write while its
// read of line 12 is still in flight".
struct HistoryError : std::runtime_error {
  HistoryError(std::string source_name, std::int64_t line_number, std::string rule_text);
  std::string source;  // file name, or "history" for one built in memory
  std::int64_t line;   // counts from 1
  std::string rule;    // the message, without the source and line
};

// Thrown if a file may be a history, but the order of its events cannot be determined.
struct HistoryUnclear : HistoryError {
  using HistoryError::HistoryError;
};

class History {
 public:
  History() = default;
  // Returns the operations in order of invocation.
  std::span<const Operation> operations() const { return operations_; }
  bool empty() const { return operations_.empty(); }
  // Returns the alternative interpretations of an ambiguous file; empty for faultrig's own
  // histories.
  const std::vector<OtherReading>& other_readings() const { return other_readings_; }
  void add_reading(OtherReading reading) { other_readings_.push_back(std::move(reading)); }
  // Changes each operation's `f` according to `names`, which maps old names to new ones. Other
  // operations are unchanged.
  void rename_operations(const std::map<std::string, std::string>& names);
  // Gives the failed operations `f` with one of these inputs an unknown outcome.
  void treat_failures_as_unknown(const std::string& f, const std::set<Value>& inputs);
  // Removes the input of the operations with these `invoked_at`, such as the mark of a final read.
  void clear_inputs(const std::set<std::int64_t>& invocations);

 private:
  friend class HistoryBuilder;
  friend History history_of(std::span<const Operation> operations);
  std::vector<Operation> operations_;
  std::vector<OtherReading> other_readings_;
};

// Builds a History event by event, and checks that it is well formed. Readers and runs both use it.
class HistoryBuilder {
 public:
  // `origin` describes the file of an imported history, and is nullptr for faultrig's own runs.
  explicit HistoryBuilder(std::string source = "history",
                          std::shared_ptr<const Origin> origin = nullptr);
  // Appends an event. `line` is named in errors; pass event.index + 1 for histories built in
  // memory. `in_file` is the event's position in the file, in the origin's unit, or -1 to use
  // event.index. Throws HistoryError, and then leaves the builder unchanged.
  void add(const Event& event, std::int64_t line, std::int64_t in_file = -1);
  // Returns the history and resets the builder. Operations still in flight have the outcome info.
  History finish();
  // Reserves memory for this many operations.
  void expect(std::size_t operations) { operations_.reserve(operations); }

 private:
  // Throws HistoryError.
  [[noreturn]] void refuse(std::int64_t line, std::string rule) const;
  // Throws HistoryError for an index or time out of order, a negative process or an empty `f`.
  void check_order(const Event& event, std::int64_t line) const;
  // Starts an operation. Throws HistoryError if its process has one in flight or has ended in info.
  void add_invocation(const Event& event, std::int64_t line, std::int64_t in_file);
  // Completes the process's operation in flight, and retires the process after an info. Throws
  // HistoryError if there is no such operation, or its `f` or key differs.
  void add_completion(const Event& event, std::int64_t line, std::int64_t in_file);
  std::string name_of(ProcessId process) const;

  struct Process {
    static constexpr std::size_t idle = std::numeric_limits<std::size_t>::max();
    std::size_t operation = idle;  // the index of its operation in flight
    std::int64_t line = 0;         // the line of that invocation, or of the info that retired it
    bool is_retired = false;
  };
  std::string source_;
  std::shared_ptr<const Origin> origin_;
  std::int64_t next_index_ = 0;
  Time last_time_{};
  std::vector<Operation> operations_;
  std::unordered_map<ProcessId, Process> processes_;
  std::int64_t last_line_ = 0;
};

// Builds a history from events. Throws HistoryError if it is not well formed.
History history_from(std::span<const Event> events, std::string source = "history");

// Returns the events of these operations in their original order, renumbered without gaps.
// Operations with an unknown outcome get no completion.
std::vector<Event> events_of(std::span<const Operation> operations);
// Builds a subhistory of these operations, which keep their positions in the original file for
// messages. Throws HistoryError if they cannot be parts of one history.
History history_of(std::span<const Operation> operations);

}  // namespace faultrig
