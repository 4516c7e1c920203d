// Recognizes the final reads of a run, and records when they began.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "checkers/history/event.hpp"
#include "checkers/history/value.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// The wait before the final reads, unless `workload.quiet_ms` gives another.
inline constexpr int default_quiet_ms = 2'000;

// Watches the operations after healing, and records when the final reads began and for how long the
// nodes' responses had been unchanged by then.
//
// Cost: each node's last response to each read is kept and compared with the next one.
class LastWord {
 public:
  // Tracks when the nodes' responses last changed. At the invocation of the first final read it
  // fills in `record`, and ignores all later events.
  void see(const Event& event);
  // Returns when the final reads began and how long responses had been stable by then, or nothing
  // before the first final read.
  const std::optional<FinalReadsRecord>& record() const { return record_; }

 private:
  using Question = std::tuple<std::string, std::string, std::optional<Value>, Value>;

  std::map<ProcessId, Question> asked_;
  std::map<Question, Value> answers_;
  std::optional<Time> news_;  // when a node's response last changed
  std::optional<FinalReadsRecord> record_;
};

// Returns whether a read's input marks it as final: it is "final", or has a field of that name. The
// result of such a read counts as the final state of its node.
inline bool has_final_mark(const Value& input) {
  return (input.is_string() && input.as_string() == "final") ||
         (input.is_map() && input.find("final") != nullptr);
}

// Returns the input of the equivalent ordinary read. "final" becomes nil, and a map loses that
// field. A map with one field left becomes the value of that field.
inline Value without_final_mark(const Value& input) {
  if (!has_final_mark(input) || !input.is_map()) return has_final_mark(input) ? Value() : input;
  Value::Map rest;
  for (const auto& [name, value] : input.as_map()) {
    if (name != "final") rest.emplace_back(name, value);
  }
  return rest.size() == 1 ? rest.front().second : Value(std::move(rest));
}

}  // namespace faultrig
