// Lets a run last for hours in bounded memory and disk space. Every `keep_last`, a thread checks
// and prunes the history so far (experiment/sifting.hpp) while the clients continue. The result
// replaces history.jsonl, which is a well-formed history at all times. A certain anomaly ends the
// main phase, and at least `keep_last` of the history before it is kept.
#pragma once

#include <filesystem>
#include <future>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"
#include "experiment/sifting.hpp"
#include "harness/run/run_observer.hpp"
#include "runner/long_run/hour_book.hpp"
#include "runner/long_run/trace_cutter.hpp"

namespace faultrig {

class LongRun final : public RunObserver {
 public:
  // The arguments must outlive this. Requires `plan.keep_last` and `workload.sieve`.
  LongRun(const RunPlan& plan, const Workload& workload, const RunFolder& folder, bool is_quiet);
  ~LongRun() override;
  LongRun(const LongRun&) = delete;
  LongRun& operator=(const LongRun&) = delete;

  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  void on_progress(const RunProgress& progress) override;
  // Starts or applies a background check and pruning of the history, if one is due. Returns the
  // anomaly that such a check has found, if any, which ends the main phase.
  Stop has_seen_enough() override;
  // Closes the hourly report, and records how much history was pruned and any doubts about that
  // part.
  void note_in(RunRecord& record) override;
  // Compacts the traces, after the nodes have stopped. A write error becomes a warning.
  void close_logs(RunRecord& record) const;

 private:
  // Appends a renumbered line to history.jsonl, and keeps a copy while a pruning is under way.
  void store(const std::string& line);
  // Starts a pruning if one is due, or applies one that has finished. It never waits for the
  // thread.
  void look(Time now);
  void begin_pruning(Time now);
  // Replaces history.jsonl with the pruned history and the lines written meanwhile, unless the
  // check found an anomaly or dropped nothing.
  void apply_pruning(PruneResult sifted);
  std::string state() const;  // describes how far checking has got, for hours.html

  const RunPlan& plan_;
  const Workload& workload_;
  Driver* driver_ = nullptr;
  std::filesystem::path history_, sifted_;
  std::optional<LineFile> file_;
  LineNumbers numbers_;
  HourlyReport hours_;
  TraceTrimmer traces_;
  std::optional<Time> begun_;           // the start of the last pruning, or of the main phase
  std::vector<std::string> meanwhile_;  // lines written since the pruning thread started
  DroppedRecord dropped_;
  Time checked_until_{};
  std::string anomaly_;
  std::optional<EnvironmentError> failure_;  // is thrown when the next line is stored
  std::future<PruneResult> sifting_;
};

}  // namespace faultrig
