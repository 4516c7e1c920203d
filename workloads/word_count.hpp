// Clients ask the system to count the words in a text, as in the classic MapReduce example.
// {"type":"count","text":"a b a"} -> {"type":"count_ok","counts":{"a":2,"b":1}}
#pragma once

#include "workloads/workload.hpp"

namespace faultrig {

inline constexpr const char* word_count_summary = "count the words in texts (MapReduce)";

class WordCountCodec final : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation&) const override { return true; }
};

// Parses the plan's options for the workload `word_count`, and returns its factory.
WorkloadMaker read_word_count_workload(const RunPlan& plan);

}  // namespace faultrig
