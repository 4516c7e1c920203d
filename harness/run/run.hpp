// Runs one test from setup to teardown, on any driver and cluster:
//
// 1. Start the nodes and wait until they are ready.
// 2. Run the main phase: client load and faults.
// 3. If the plan checks progress, heal a majority, isolate the other nodes and wait for a success.
// 4. Heal all faults and measure connectivity.
// 5. If the plan checks convergence, wait until the nodes agree.
// 6. Make the final reads. Their first success gives the recovery time.
// 7. If none succeeded, wait until the system serves a request, and read again.
// 8. Let the nodes rest if an observer asks for that (run_observer.hpp), and stop them.
//
// With the user's own nodes, the load also resumes until updates work again; see LoadResumes.
//
// Faults are healed however the run ends, also after an interruption or an error. An
// EnvironmentError ends the run early, but is only recorded, so the history so far is still
// checked.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/run/driver.hpp"
#include "harness/run/run_record.hpp"
#include "harness/store.hpp"

namespace faultrig {

class RunObservers;
class SetupCheck;
class Supervisor;

// A node that is not ready yet.
struct AwaitedNode {
  NodeName node;
  std::string what;               // what is missing: "did not log \"ready\""
  std::string last_failure = {};  // the last error and output of its readiness or bootstrap command
};

// When the load resumes after healing, to show that updates work again.
enum class LoadResumes {
  before_final_reads,
  // In a replicated store, an update may repair the divergence that those reads look for.
  after_final_reads,
  // The checkers take the final reads for the final state, so the history must end with them.
  after_history
};

// The components and settings of a run. Everything that they refer to must outlive the run.
struct RunParts {
  Cluster& cluster;
  Driver& driver;
  FaultInjector& injector;
  const ClientCodec& codec;
  GeneratorPtr main;   // the clients' and the nemesis's operations; the run adds the time limit
  GeneratorPtr final;  // the final reads, after healing; may be null
  const RunFolder* folder;  // null if nothing is stored, as when thousands of runs are simulated
  const RunObservers& observers;
  // The requests of the progress check, while a minority is isolated. If null, `final` is used.
  GeneratorPtr probe = nullptr;
  // Nodes that get no client requests: Byzantine nodes, and an application's backing services.
  std::set<NodeName> liars = {};
  DrawLog* chance = nullptr;  // sees the generators' random draws and may replace them; may be null
  // If set, receives each line of the history, without its newline, and the run does not write
  // history.jsonl itself. May throw EnvironmentError.
  std::function<void(const std::string&)> store_history = {};
  // The same object as `cluster`, or nullptr. Without it no node is restarted, and the run does not
  // wait for a recovery.
  Supervisor* supervisor = nullptr;
  bool is_simulated = false;
  bool follows_leader = false;  // clients may leave a node that refuses them (leader_routing.hpp)
  SetupCheck* setup = nullptr;  // null unless the user has written the setup
  Duration final_wait{};        // how much longer `final` may take once the system serves
  // Continues the clients' load after healing, until updates work again; may be nullptr.
  GeneratorPtr resumed_load = nullptr;
  LoadResumes load_resumes = LoadResumes::before_final_reads;
  // The resumed load leaves each client on its node, since a move would break its session.
  bool has_sticky_clients = false;
  bool has_client_program = false;  // which is restarted when its client moves to another node
};

// The steps at the top of this file. `progress` is step 3, and `recovery` is any wait for the
// system to serve requests again.
enum class RunPhase {
  starting,
  main,
  progress,
  healing,
  convergence,
  final_reads,
  recovery,
  stopping
};
std::string_view to_string(RunPhase phase);

// The current state of a run, with the number of operations that have had each outcome so far.
struct RunProgress {
  RunPhase phase = RunPhase::starting;
  Time now{};
  Time phase_ends{};  // 0 when not known
  std::int64_t ok = 0;
  std::int64_t fail = 0;
  std::int64_t info = 0;
  std::vector<std::string> faults;  // the kinds of the active faults
};

// Runs the plan, which must have a seed, and returns its record. The caller fills in `version`,
// `repeat_with` and `target_summary`. An EnvironmentError is stored in the record, not thrown.
RunRecord run_experiment(const RunPlan& plan, RunParts parts);

}  // namespace faultrig
