// Recognizes the leader as the node that acknowledges writes, for targets that name no other way.
//
// A node leads once it has acknowledged three writes in a row. If nodes take turns before the first
// fault, they all accept writes, and none is ever called the leader. The result is reported like a
// leader's log line, without a term.
//
// Cost: constant for each operation.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

// Whether the built-in clients look for the primary, so that every write is served there.
bool follows_primary(const TargetManifest& manifest, const RunPlan& plan);

class AcknowledgedLeader final : public RunObserver {
 public:
  // With `needs_refusals`, another node must also be seen to fail a write, and none to serve one.
  // That is for systems whose followers may forward writes.
  explicit AcknowledgedLeader(bool needs_refusals) : needs_refusals_(needs_refusals) {}

  RunHooks attach(RunParts& parts) override;
  // Tracks the outcomes of writes, and emits a leader event to the observers when they show a new
  // leader.
  void on_event(const Event& event) override;
  // Records the outcome of a write. Returns true if `node` has just become the leader.
  bool note_write(const NodeName& node, bool is_acknowledged, bool has_had_faults);

 private:
  bool needs_refusals_;
  std::set<ProcessId> writing_;
  std::map<NodeName, bool> last_outcomes_;  // whether a node acknowledged its last write
  NodeName writer_, previous_writer_, leader_;
  int streak_ = 0;  // how many writes in a row `writer_` has acknowledged
  bool has_many_writers_ = false;
  std::int64_t changes_ = 0;
  const RunParts* parts_ = nullptr;
};

}  // namespace faultrig
