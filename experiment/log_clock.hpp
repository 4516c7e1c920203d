// Records the sizes of the nodes' logs and traces during a run. Each line can then be given a time
// on the run's own clock, whatever the nodes write and whatever their clocks show.
//
// Cost: a system call for each file, ten times a second.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "harness/run/run_observer.hpp"
#include "harness/store.hpp"

namespace faultrig {

class LogClock final : public RunObserver {
 public:
  LogClock(const RunFolder& folder, const std::vector<NodeName>& nodes);
  // Relates the run's clock to the wall clock, which captured packets use. Call it right after the
  // constructor, since it takes the wall time from the file that the constructor has created.
  void note_wall_clock(Time now);
  RunHooks attach(RunParts& parts) override;
  // Records the sizes of the logs if that is due. It never stops the run.
  Stop on_tick() override;
  // Records the current sizes. If the disk is full, the recording stops and the run continues.
  void record_sizes(Time now);

 private:
  // Appends a line of JSON to the file of log sizes. After a write error it silently does nothing.
  void write(const Value& line);
  struct Log {
    NodeName node;
    const char* name;
    std::filesystem::path file;
    std::uintmax_t bytes = 0;
  };
  std::filesystem::path file_;
  std::vector<Log> logs_;
  LineFile lines_;
  bool is_broken_ = false;
  Time next_look_{};  // on the clock of the run
  Driver* driver_ = nullptr;
};

}  // namespace faultrig
