// Clients append messages to logs and poll them from some offset: Maelstrom's workload kafka.
//
// Requests: {"type":"send","key":"1","msg":5}, {"type":"poll","offsets":{"1":7,"2":0,"3":4}},
// {"type":"commit_offsets","offsets":{"2":0}} and {"type":"list_committed_offsets","keys":["2"]}.
// Each operation concerns one log. With `several_logs`, polls, commits and lists also name the
// previous and the next log, as Maelstrom's clients do. For those, a poll asks for the next offset,
// a commit repeats the committed one, and the results are ignored.
//
// In a history, a send has its message as input and [offset, message] as output. A poll has its
// offset as input, or {"from":0,"final":true} if it is final, and [offset, message] pairs as
// output. A commit has its offset, and a list returns the committed offset or nil.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "workloads/workload.hpp"

namespace faultrig {

inline constexpr const char* kafka_summary = "append messages to logs, poll them by offset";

// What the clients have learned about each log from the replies, by the log's name.
struct KafkaLogs {
  std::map<std::string, std::int64_t> ends;       // the highest offset that a send was given
  std::map<std::string, std::int64_t> committed;  // the highest that was committed
  std::map<std::string, std::vector<std::int64_t>> offsets;  // of acknowledged sends
  std::size_t max_batch = 1;  // the most messages of one log that a poll returned
};

class KafkaCodec final : public ClientCodec {
 public:
  // `logs` is kept up to date by reply().
  explicit KafkaCodec(std::shared_ptr<KafkaLogs> logs = std::make_shared<KafkaLogs>(),
                      bool names_several = false)
      : logs_(std::move(logs)), names_several_(names_several) {}
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override {
    return invocation.f == "poll" || invocation.f == "list_committed_offsets";
  }

 private:
  // Returns {log: number}. With `names_several_`, adds the log's two neighbors in `known`, each
  // with its offset plus `behind`.
  Value::Map with_neighbours(const std::string& log, const Value& number,
                             const std::map<std::string, std::int64_t>& known,
                             std::int64_t behind) const;

  std::shared_ptr<KafkaLogs> logs_;
  bool names_several_;
};

// Parses the plan's options for the workload `kafka`, and returns its factory.
WorkloadMaker read_kafka_workload(const RunPlan& plan);

}  // namespace faultrig
