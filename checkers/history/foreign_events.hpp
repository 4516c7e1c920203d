// Histories of other tools as events of ours: what their readers share.
//
// Rules, the same for all: which order counts says checkers/history/foreign/order.hpp. A file
// without times has none, and -1 is no time. A process is called by a number or a name; `nemesis`,
// and whoever has a name and never invokes anything, is no client: what they say is kept apart.
// Where no process is named, the two events of an operation are known by the id of the call, or by
// who was asked, or by an `id` that no other operation has. A process that goes on after an unknown
// outcome goes on as a new one of the same name; operations without a completion are unknown. Then
// keys (checkers/history/foreign/keys.hpp) and words (checkers/history/foreign/operation_names.hpp)
// are settled.
//
// Which fields count says checkers/history/foreign/vocabulary.hpp; those that differ from event to
// event and were not used are named in a warning, and stop a verdict only where it could be another
// one (checkers/history/foreign/ambiguities.hpp). Cost: linear, but for sorting.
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

// The first time of a clock that cannot have been started with the run; else 0.
Time zero_of_clock(Time first);

// The event that these fields describe, without its process, index and time.
Event event_of(const ToldFields& told);
bool marks_final_operation(std::string_view field);
bool records_rebalance(std::string_view field, const Value& value);

class ForeignEvents {
 public:
  explicit ForeignEvents(std::string source) : source_(std::move(source)) {}

  // What a file says of an event beside the event itself; `process` and `time` of that are set
  // here.
  struct Told {
    Value process;  // a number or a name; nil: the file knows of one process only
    std::optional<Time> time = {};
    std::int64_t index = -1;  // -1: none
    int lane = 0;             // of a process that does several things at a time
  };
  // Returns its number among all events. Throws HistoryError with the line.
  std::int64_t add(Event event, std::int64_t line, const Told& told);
  // An event that is a map with :type, :f, :process and the like, or other names for them.
  void add_told(const ToldFields& told, std::int64_t line);
  // A field of that event which was not used.
  void leave(std::int64_t event, const std::string& name, const Value& value, bool is_known) {
    open_.add(event, name, value, is_known);
  }
  // The completion of that number has an outcome that nobody here knows the word for, or does not
  // say what came back.
  void doubt(std::int64_t event, bool is_odd, bool has_answer);
  // A word beside that event says that nothing was done: "aborted".
  void doubt_refusal(std::int64_t event, const std::string& word);
  // That invocation does not say what was asked for.
  void doubt_argument(std::int64_t event);
  // Some keys are maps of their parts.
  void expect_key_parts() { has_key_parts_ = true; }
  // The events may also have happened in another order: places by number, and why.
  void may_be_ordered(std::vector<std::int64_t> places, std::string why);
  // The check uses only the order within each process, so it needs no invocations.
  void ignore_real_time() { needs_real_time_ = false; }
  void warn(std::string warning) { warnings_.push_back(std::move(warning)); }
  bool is_empty() const { return events_.empty(); }
  // Throws HistoryError when the events break the contract of a history. `mends`: missing events of
  // transactions are put in (checkers/history/foreign/incomplete.hpp).
  History finish(Keyed keyed, bool mends = true);

  const std::vector<std::string>& warnings() const { return warnings_; }
  // After finish(): what was no client's, in order.
  const std::vector<NemesisEvent>& nemesis() const { return nemesis_; }
  SkippedInput& skipped() { return skipped_; }
  const SkippedInput& skipped() const { return skipped_; }
  // After finish(): the indices of the invocations of final reads.
  const std::vector<std::int64_t>& final_reads() const { return final_reads_; }
  bool time_goes_back() const { return doubts_.order.time_goes_back; }

 private:
  [[noreturn]] void refuse(std::int64_t line, std::string rule) const;
  ProcessId number_of(const Value& process, int lane);
  ProcessId new_process(std::string name);
  std::string name_of(ProcessId process) const;
  FoundOrder settle_order_and_times();
  void join_by_ids();
  void set_nemesis_apart();
  void pair_events();
  void settle_keys(Keyed keyed);
  void settle_final_operations();
  void name_rebalanced_operations();
  void skip_versions();

  std::string source_;
  std::vector<ForeignEvent> events_;
  std::vector<NemesisEvent> nemesis_;
  std::vector<std::string> warnings_;
  std::shared_ptr<Origin> origin_ = std::make_shared<Origin>();

  // Until the processes are settled, the n-th name is process -n - 1.
  std::vector<std::string> names_;
  std::unordered_map<std::string, ProcessId> number_of_name_;
  std::unordered_set<ProcessId> numbers_;  // taken
  ProcessId next_number_ = 0;

  bool is_log_ = true;  // no event came from a map
  bool has_key_parts_ = false;
  bool needs_real_time_ = true;
  // The ids of events that name no process, in order, as long as every such event has one.
  std::vector<Value> ids_;
  bool is_doubtful_ = false;  // something was told that may mean two things
  TimeScale scale_;
  OpenFields open_;
  ForeignDoubts doubts_;
  SkippedInput skipped_;
  std::vector<std::int64_t> final_reads_;
};

}  // namespace faultrig
