// Converts the events of another tool to a History. All readers of such files share these rules:
//
// - foreign/order.hpp decides the order of events. Times are optional, and -1 means no time.
// - A process is a number or a name. `nemesis`, and any named process that never invokes anything,
//   is not a client, and its events are kept separately.
// - Without processes, invocations and completions are paired by call id, by node, or by an `id`
//   that no other operation has.
// - A process that continues after an unknown outcome becomes a new process with the same name. An
//   operation without a completion has an unknown outcome.
// - Keys (foreign/keys.hpp) and operation names (foreign/operation_names.hpp) are then normalized.
// - foreign/vocabulary.hpp decides which fields are used. An unused field that varies is named in a
//   warning, and makes the verdict unknown only if it could change it (foreign/ambiguities.hpp).
//
// Cost: linear, apart from sorting.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/foreign/ambiguities.hpp"
#include "checkers/history/foreign/event.hpp"
#include "checkers/history/foreign/fields.hpp"
#include "checkers/history/foreign/keys.hpp"
#include "checkers/history/foreign/times.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/imports/skipped_input.hpp"

namespace faultrig {

// Returns the offset to subtract from a file's times: `first` if it exceeds a year, so that the
// clock cannot have started with the run, and otherwise 0.
Time zero_of_clock(Time first);

// Returns the event that these fields describe, without its process, index and time.
Event event_of(const ToldFields& told);
// Returns whether the field's name is `final?`, `final` or Kafka's `seek-to-beginning?`.
bool marks_final_operation(std::string_view field);
// Returns whether the field is a Kafka consumer's nonempty `:rebalance-log`.
bool records_rebalance(std::string_view field, const Value& value);

// Collects the events of another tool's file, and builds a History from them.
class ForeignEvents {
 public:
  explicit ForeignEvents(std::string source) : source_(std::move(source)) {}

  // The file's metadata for an event, from which Event::process and Event::time are set.
  struct Told {
    Value process;  // a number or a name; nil if the file has only one process
    std::optional<Time> time = {};
    std::int64_t index = -1;  // -1 if the file gives none
    int lane = 0;             // distinguishes concurrent operations of one process
  };
  // Adds an event and returns its number among all events. Throws HistoryError with the line.
  std::int64_t add(Event event, std::int64_t line, const Told& told);
  // Adds an event that was parsed from a map with :type, :f and :process, or their synonyms.
  void add_told(const ToldFields& told, std::int64_t line);
  // Records an unused field of an event. `is_known` means that the field is known not to matter.
  void leave(std::int64_t event, const std::string& name, const Value& value, bool is_known) {
    open_.add(event, name, value, is_known);
  }
  // Records whether a completion's outcome was not recognized (`is_odd`), and whether it has a
  // result.
  void doubt(std::int64_t event, bool is_odd, bool has_answer);
  // Records that an event has an outcome such as "aborted", which claims that it had no effect.
  void doubt_refusal(std::int64_t event, const std::string& word);
  // Records that an invocation has no argument field.
  void doubt_argument(std::int64_t event);
  // Declares that some keys are composite, so that finish() simplifies them.
  void expect_key_parts() { has_key_parts_ = true; }
  // Records another possible order of the events: the position of each by its number, and a
  // description.
  void may_be_ordered(std::vector<std::int64_t> places, std::string why);
  // Declares that the check uses only the order within each process, so invocations may be missing.
  void ignore_real_time() { needs_real_time_ = false; }
  void warn(std::string warning) { warnings_.push_back(std::move(warning)); }
  bool is_empty() const { return events_.empty(); }
  // Builds the history. With `mends`, missing events of transactions are filled in
  // (foreign/incomplete.hpp). Throws HistoryError if the events are not a well-formed history.
  History finish(Keyed keyed, bool mends = true);

  const std::vector<std::string>& warnings() const { return warnings_; }
  // Returns the events of the nemesis and other non-clients, in order. Call it after finish().
  const std::vector<NemesisEvent>& nemesis() const { return nemesis_; }
  SkippedInput& skipped() { return skipped_; }
  const SkippedInput& skipped() const { return skipped_; }
  // Returns the indices of the invocations of final reads. Call it after finish().
  const std::vector<std::int64_t>& final_reads() const { return final_reads_; }
  bool time_goes_back() const { return doubts_.order.time_goes_back; }

 private:
  // Throws HistoryError.
  [[noreturn]] void refuse(std::int64_t line, std::string rule) const;
  // Returns the process's own number, or a provisional negative one for a name or a nonzero lane.
  ProcessId number_of(const Value& process, int lane);
  // Allocates a process number that the file does not use, and records `name` for messages.
  ProcessId new_process(std::string name);
  std::string name_of(ProcessId process) const;
  // Orders the events and normalizes their times. Without timestamps, positions serve as times.
  FoundOrder settle_order_and_times();
  // Uses the events' ids as their processes, if each id belongs to exactly one operation.
  void join_by_ids();
  // Moves the events of non-clients to `nemesis_`, and gives named clients their final numbers.
  void set_nemesis_apart();
  // Links invocations with completions, and renumbers a process that continues after an info.
  void pair_events();
  // Simplifies composite keys, and splits [key value] pairs if they are requested or detected.
  void settle_keys(Keyed keyed);
  // Fills `final_reads_`, and renames a Kafka assign that rewinds to "assign-from-beginning".
  void settle_final_operations();
  // Appends "-with-rebalance" to the `f` of each poll or transaction that saw a rebalance.
  void name_rebalanced_operations();
  // Records unused version and condition fields in `skipped_`, if the history has register writes.
  void skip_versions();

  std::string source_;
  std::vector<ForeignEvent> events_;
  std::vector<NemesisEvent> nemesis_;
  std::vector<std::string> warnings_;
  std::shared_ptr<Origin> origin_ = std::make_shared<Origin>();

  // Until processes get their final numbers, the n-th name is process -n - 1.
  std::vector<std::string> names_;
  std::unordered_map<std::string, ProcessId> number_of_name_;
  std::unordered_set<ProcessId> numbers_;  // the process numbers in use
  ProcessId next_number_ = 0;

  bool is_log_ = true;  // no event came from a map
  bool has_key_parts_ = false;
  bool needs_real_time_ = true;
  // The ids of events that name no process, in order, as long as every such event has one.
  std::vector<Value> ids_;
  bool is_doubtful_ = false;  // some event is ambiguous
  TimeScale scale_;
  OpenFields open_;
  ForeignDoubts doubts_;
  SkippedInput skipped_;
  std::vector<std::int64_t> final_reads_;
};

}  // namespace faultrig
