// Lets a run last for hours in bounded memory and disk space. Every `keep_last`, a thread checks
// and prunes the history so far (experiment/sifting.hpp) while the clients continue. The result
// replaces history.jsonl, which is a well-formed history at all times. A certain anomaly ends the
// main phase, and at least `keep_last` of the history before it is kept.
#pragma once

#include <cstdint>
#include <filesystem>
#include <future>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "experiment/sifting.hpp"
#include "harness/run/run.hpp"
#include "harness/run/run_observer.hpp"
#include "reports/hours.hpp"

namespace faultrig {

// Reports statistics for each hour of a long run's main phase. A finished hour gets a line on
// standard error and in hours.jsonl, and hours.html shows all hours so far.

class HourBook final : public RunObserver {
 public:
  HourBook(const RunFolder& folder, std::string title, bool is_quiet);

  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  void on_progress(const RunProgress& progress) override;
  // Writes hours.html. `state` says how far checking has got. Throws EnvironmentError.
  void write_page(const std::string& state);
  // Reports the last, partial hour. A write error becomes a warning in the record.
  void close(const std::string& state, RunRecord& record);
  // Returns a reason for each hour in which clients were served too rarely to prove anything.
  std::vector<std::string> doubts() const;

 private:
  void pass_time(Time now);
  void measure();
  void report_hour();

  std::filesystem::path folder_;
  std::string title_;
  bool is_quiet_;
  const FaultInjector* injector_ = nullptr;  // valid during the run
  std::optional<Time> begun_;                // when the main phase began
  bool has_ended_ = false;
  std::vector<Hour> hours_ = {Hour()};  // the last one is the current hour
  std::int64_t served_second_ = -1;     // the last second that was counted as served
  std::size_t earlier_faults_ = 0;      // the number of faults in the finished hours
  std::string lines_;                   // the contents of hours.jsonl
};

// Frees the disk space of old lines in the nodes' traces during a long run.
//
// The nodes keep appending, so it punches a hole at the start of each file, and every line keeps
// its offset. After the run, the hole is removed and log-times.jsonl is adjusted. On a file system
// without holes, the space is freed only then.

class TraceCutter {
 public:
  explicit TraceCutter(std::filesystem::path run) : run_(std::move(run)) {}

  // Records the current size of each trace.
  void mark();
  // Frees everything that was written before the second-to-last `mark`.
  void cut();
  // Removes the holes, and thins the log times before `until` to one every ten seconds. Throws
  // EnvironmentError.
  void close(Time until) const;

 private:
  struct Trace {
    std::uint64_t marked = 0, marked_before = 0, cut = 0;  // bytes
  };
  std::filesystem::path file_of(const std::string& node) const;

  std::filesystem::path run_;
  std::map<std::string, Trace> traces_;  // by node
};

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
  Stop has_seen_enough() override;
  void note_in(RunRecord& record) override;
  // Compacts the traces, after the nodes have stopped. A write error becomes a warning.
  void close_logs(RunRecord& record) const;

 private:
  void store(const std::string& line);
  void look(Time now);
  void begin_sifting(Time now);
  void take_over(Sifted sifted);
  std::string state() const;

  const RunPlan& plan_;
  const Workload& workload_;
  Driver* driver_ = nullptr;
  std::filesystem::path history_, sifted_;
  std::optional<LineFile> file_;
  LineNumbers numbers_;
  HourBook hours_;
  TraceCutter traces_;
  std::optional<Time> begun_;           // the start of the last pruning, or of the main phase
  std::vector<std::string> meanwhile_;  // lines written since the pruning thread started
  DroppedRecord dropped_;
  Time checked_until_{};
  std::string anomaly_;
  std::optional<EnvironmentError> failure_;  // is thrown when the next line is stored
  std::future<Sifted> sifting_;
};

}  // namespace faultrig
