// One experiment from set-up to tear-down, on whatever driver and cluster it is given:
// start the nodes and wait until they are ready -> main phase with faults -> (where the plan wants
// it) heal a majority only, cut off the rest, and wait for progress -> heal -> measure connectivity
// -> (where the plan wants it) wait until the nodes agree -> final reads, the first success of
// which is the recovery time -> (if there was none) wait for one, and read again -> stop.
//
// Healing happens on every way out: the end, an interruption, an error. An EnvironmentError in the
// middle ends the run but not the record: it is noted, and what history exists is kept and checked.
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

// A node that the run waits for, and what it lacks: "n2", "did not log \"ready\"".
struct AwaitedNode {
  NodeName node;
  std::string what;
  std::string last_failure = {};  // of the command that was to say so, with its output
};

// What the run acts with; all borrowed for the duration of the call.
struct RunParts {
  Cluster& cluster;
  Driver& driver;
  FaultInjector& injector;
  const ClientCodec& codec;
  GeneratorPtr main;   // clients and nemesis, unbounded or bounded; the run adds the time limit
  GeneratorPtr final;  // clients, after healing; may be nullptr
  const RunFolder* folder;  // nullptr: nothing is stored, as when thousands of runs are simulated
  const RunObservers& observers;
  // Clients, while some nodes are cut off, for the proof of progress; nullptr: `final`.
  GeneratorPtr probe = nullptr;
  std::set<NodeName> liars = {};  // whom no client asks
  DrawLog* chance = nullptr;      // told of what clients draw; may be nullptr
  // Takes the lines of history.jsonl, without their ends, in place of that file; may be empty.
  // Throws EnvironmentError.
  std::function<void(const std::string&)> store_history = {};
  // The same object as `cluster`, or nullptr. Without it no node is restarted, and the run does not
  // wait for a recovery.
  Supervisor* supervisor = nullptr;
  bool is_simulated = false;
  bool follows_leader = false;  // clients may leave a node that refuses them (leader_routing.hpp)
  SetupCheck* setup = nullptr;  // nullptr if the setup is not the user's to get wrong
  Duration final_wait{};        // how much longer `final` may take once the system serves
  // Continues the clients' load after healing, until updates work again; may be nullptr.
  GeneratorPtr resumed_load = nullptr;
  // For a replicated store, in which an update may repair what the final reads look for.
  bool resumes_after_final_reads = false;
  // The resumed load leaves each client on its node, since a move would break its session.
  bool has_sticky_clients = false;
};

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

// What a progress display may show; called a few times a second and at every change of phase.
struct RunProgress {
  RunPhase phase = RunPhase::starting;
  Time now{};
  Time phase_ends{};  // 0 when not known
  std::int64_t ok = 0;
  std::int64_t fail = 0;
  std::int64_t info = 0;
  std::vector<std::string> faults;  // in force just now
};

// The caller fills in the record's version, repeat_with and target_summary. Never throws
// EnvironmentError once the folder exists.
RunRecord run_experiment(const RunPlan& plan, RunParts parts);

}  // namespace faultrig
