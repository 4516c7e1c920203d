// Warns of services that talk to each other although no link fault is aimed between them. A compose
// file need not say which services call which, so the switch's counters have the last word.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "harness/cluster.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

class UntestedLinks final : public RunObserver {
 public:
  // Does nothing unless the plan has link faults for a compose file. The manifest must outlive it.
  UntestedLinks(const TargetManifest& manifest, const RunPlan& plan);

  RunHooks attach(RunParts& parts) override;
  void on_progress(const RunProgress& progress) override;
  void note_in(RunRecord& record) override;

 private:
  // Adds `sign` times the packets so far to `packets_`.
  void count(int sign);

  const TargetManifest& manifest_;
  bool is_active_;
  Cluster* cluster_ = nullptr;
  bool is_counting_ = false;
  // The packets of the main phase, which has no connectivity probes, by an ordered pair of
  // services.
  std::map<std::pair<std::string, std::string>, std::int64_t> packets_;
};

}  // namespace faultrig
