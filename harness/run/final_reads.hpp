// Marks the final reads of a run, and records when they came and how long the nodes had been quiet.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "checkers/history/event.hpp"
#include "checkers/history/value.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// When the reads came that count as the last word of the nodes, and how long the nodes had been
// saying the same by then: taken from what clients ask and are told after healing.
//
// Cost: the last answer of each node to each read is kept, and compared with the next one.

class LastWord {
 public:
  void see(const Event& event);
  const std::optional<FinalReadsRecord>& record() const { return record_; }

 private:
  using Question = std::tuple<std::string, std::string, std::optional<Value>, Value>;

  std::map<ProcessId, Question> asked_;
  std::map<Question, Value> answers_;
  std::optional<Time> news_;  // when a node said something new
  std::optional<FinalReadsRecord> record_;
};

// The mark of a read by which its node has the last word: its input is "final", or has a field of
// that name. Such a read counts as what the node says for good.

inline bool has_final_mark(const Value& input) {
  return (input.is_string() && input.as_string() == "final") ||
         (input.is_map() && input.find("final") != nullptr);
}

// The same read as anybody makes it at any time: nil, or what else a single field says.
inline Value without_final_mark(const Value& input) {
  if (!has_final_mark(input) || !input.is_map()) return has_final_mark(input) ? Value() : input;
  Value::Map rest;
  for (const auto& [name, value] : input.as_map()) {
    if (name != "final") rest.emplace_back(name, value);
  }
  return rest.size() == 1 ? rest.front().second : Value(std::move(rest));
}

}  // namespace faultrig
