// Records the load that shows whether updates work again, where that load must not be part of the
// history. An item that is enqueued after the final drain would look lost, and an update after the
// final reads would leave no final state to compare. Only the check `recovery` sees these requests.
//
// They form a history of their own, in the format of history.jsonl. Cost: that of any history.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/history/history.hpp"
#include "harness/run/history_recorder.hpp"

namespace faultrig {

inline constexpr const char* recovery_history_file = "recovery.jsonl";

class RecoveryHistory {
 public:
  // `folder` may be null. Throws EnvironmentError if the file cannot be created.
  explicit RecoveryHistory(const RunFolder* folder)
      : recorder_(folder != nullptr ? HistoryRecorder::file_at(folder->file(recovery_history_file))
                                    : nullptr,
                  nullptr) {}

  // Appends the event under the next index of this history.
  void write(Event event) {
    event.index = next_index_++;
    recorder_.write(event);
    builder_.add(event, next_index_);
  }
  const HistoryRecorder& recorder() const { return recorder_; }
  // Ends the history, and returns its operations.
  std::vector<Operation> finish() {
    const History history = builder_.finish();
    return {history.operations().begin(), history.operations().end()};
  }

 private:
  HistoryRecorder recorder_;
  HistoryBuilder builder_;
  std::int64_t next_index_ = 0;
};

}  // namespace faultrig
