// Records how much CPU the main phase of a sandboxed run used and waited for. A search chooses the
// speed of its clocks from that.
//
// Cost: two passes over the run's threads in /proc.
#pragma once

#include <optional>

#include "harness/run/run_observer.hpp"
#include "live/spawn/cpu_usage.hpp"

namespace faultrig {

class MainPhaseCpu final : public RunObserver {
 public:
  RunHooks attach(RunParts&) override { return {.on_progress = true}; }
  // Samples the CPU use when the main phase begins and when it ends.
  void on_progress(const RunProgress& progress) override {
    const bool is_main = progress.phase == RunPhase::main;
    if (is_main == was_main_) return;
    const CpuUse cpu = threads_.since_last_call();
    if (was_main_) cpu_ = cpu;
    was_main_ = is_main;
  }
  // Stores the main phase's CPU use in the record.
  void note_in(RunRecord& record) override { record.cpu = cpu_; }

 private:
  live::CpuWaits threads_;
  bool was_main_ = false;
  std::optional<CpuUse> cpu_;
};

}  // namespace faultrig
