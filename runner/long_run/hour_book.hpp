// Reports statistics for each hour of a long run's main phase. A finished hour gets a line on
// standard error and in hours.jsonl, and hours.html shows all hours so far.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/run_observer.hpp"
#include "reports/hours.hpp"

namespace faultrig {

class HourlyReport final : public RunObserver {
 public:
  HourlyReport(const RunFolder& folder, std::string title, bool is_quiet);

  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  void on_progress(const RunProgress& progress) override;
  // Writes hours.html and hours.jsonl. `state` says how far checking has got. Throws
  // EnvironmentError.
  void write_page(const std::string& state);
  // Reports the last, partial hour. A write error becomes a warning in the record.
  void close(const std::string& state, RunRecord& record);
  // Returns a reason for each hour in which clients were served too rarely to prove anything.
  std::vector<std::string> doubts() const;

 private:
  // Updates the current hour's length and fault count, and reports each hour that has ended.
  void pass_time(Time now);
  void measure();  // records the peak memory and the disk use for the current hour
  // Measures memory and disk use, adds the current hour to the text for hours.jsonl, and prints it
  // to standard error unless the run is quiet.
  void report_hour();

  std::filesystem::path folder_;
  std::string title_;
  bool is_quiet_;
  const FaultInjector* injector_ = nullptr;  // valid during the run
  std::optional<Time> begun_;                // when the main phase began
  bool has_ended_ = false;
  std::vector<HourStatistics> hours_ = {HourStatistics()};  // the last one is the current hour
  std::int64_t served_second_ = -1;  // the last second that was counted as served
  std::size_t earlier_faults_ = 0;   // the number of faults in the finished hours
  std::string lines_;                // the contents of hours.jsonl
};

}  // namespace faultrig
