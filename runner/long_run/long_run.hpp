// A run of hours in bounded memory and disk. Every `keep_last` a thread checks the history so far
// and writes what has to stay of it (experiment/sifting.hpp), while the clients go on. That then
// takes the place of history.jsonl, which is a whole history at every moment. A certain anomaly
// ends the main phase, with at least `keep_last` before it.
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

// Counts what happens in each hour of a long run's main phase, and tells it: a line on standard
// error and in hours.jsonl when the hour is over, and all hours so far in hours.html.

class HourBook final : public RunObserver {
 public:
  HourBook(const RunFolder& folder, std::string title, bool is_quiet);

  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  void on_progress(const RunProgress& progress) override;
  // `state`: how far the checking has come. Throws EnvironmentError.
  void write_page(const std::string& state);
  // Tells the hour that has begun. What the disk refuses becomes a warning of the record.
  void close(const std::string& state, RunRecord& record);
  // Hours in which clients were served too seldom to show anything, in clauses.
  std::vector<std::string> doubts() const;

 private:
  void pass_time(Time now);
  void measure();
  void report_hour();

  std::filesystem::path folder_;
  std::string title_;
  bool is_quiet_;
  const FaultInjector* injector_ = nullptr;  // while the run goes on
  std::optional<Time> begun_;                // the main phase
  bool has_ended_ = false;
  std::vector<Hour> hours_ = {Hour()};  // the last one goes on
  std::int64_t served_second_ = -1;     // the last one that was counted
  std::size_t earlier_faults_ = 0;      // of the hours that are over
  std::string lines_;                   // of hours.jsonl
};

// Frees the disk of the old lines in the traces of a long run's nodes.
//
// Nodes go on appending meanwhile, so the beginning of a file becomes a hole, and every line keeps
// its place. When nobody writes any more the hole is taken out, and log-times.jsonl is put right.
// On a file system without holes the room is freed only then.

class TraceCutter {
 public:
  explicit TraceCutter(std::filesystem::path run) : run_(std::move(run)) {}

  // Notes how long the traces are now.
  void mark();
  // Frees what they had at the mark before the last one.
  void cut();
  // Times of logs before `until` are kept to ten seconds only. Throws EnvironmentError.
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
  // All are borrowed. Requires plan.keep_last and workload.sieve.
  LongRun(const RunPlan& plan, const Workload& workload, const RunFolder& folder, bool is_quiet);
  ~LongRun() override;
  LongRun(const LongRun&) = delete;
  LongRun& operator=(const LongRun&) = delete;

  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  void on_progress(const RunProgress& progress) override;
  Stop has_seen_enough() override;
  void note_in(RunRecord& record) override;
  // To be called when nobody writes traces any more. What the disk refuses becomes a warning.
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
  std::optional<Time> begun_;           // the last sifting, or the main phase
  std::vector<std::string> meanwhile_;  // lines that came since the thread began
  DroppedRecord dropped_;
  Time checked_until_{};  // up to here
  std::string anomaly_;
  std::optional<EnvironmentError> failure_;  // ends the run with the next line
  std::future<Sifted> sifting_;
};

}  // namespace faultrig
