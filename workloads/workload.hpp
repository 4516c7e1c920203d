// A workload defines what clients do and how that is checked: a codec, generators for the main
// phase and the final reads, and checkers. A plan's options are parsed once, and each run gets a
// fresh Workload.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "checkers/checker.hpp"
#include "checkers/online_checker.hpp"
#include "harness/client.hpp"
#include "harness/generators/generator.hpp"
#include "harness/plan/plan.hpp"
#include "workloads/sieves.hpp"

namespace faultrig {

struct Workload {
  std::string model;  // the linearizability model, for `faultrig check`; may be empty
  // True if a search for a total order of the operations would rarely finish, or does not apply. By
  // default, only the workload's own checkers then verify the target's consistency model.
  bool is_hard_to_order = false;
  bool may_have_pages = false;      // a read may return only a part of the list
  bool has_promise_option = false;  // it accepts `promise` in [workload]; see workloads/parts.hpp
  // True if `checkers` already cover the plan's consistency model, such as an isolation level.
  bool is_held_to_promise = false;
  std::unique_ptr<ClientCodec> codec;
  GeneratorPtr main;   // clients only
  GeneratorPtr final;  // clients only, after healing; ends by itself
  // Client operations that show progress while some nodes are still cut off. If null, `final` is
  // used. A workload needs its own probe if its final reads wait, or are marked as final.
  GeneratorPtr probe;
  std::vector<std::unique_ptr<Checker>> checkers;
  // The checker for runs that stop at the first certain violation; null if there is none.
  std::unique_ptr<OnlineChecker> online;
  Sieve sieve;  // prunes the history of long runs; null if nothing can be discarded
  // Whether some checker examines the content of responses, rather than just counting them. If none
  // does, the run cannot be valid. Set by the catalog.
  bool judges_answers = true;
  // The guarantees that the checkers assume, as manifests name them, apart from the consistency
  // model for the whole history. Set by the catalog.
  std::vector<std::string> needs;
  // How long `final` may wait for background work, beyond the time for the system to settle.
  Duration final_wait{};
};

// Creates a fresh Workload from options that have already been parsed and validated.
using WorkloadMaker = std::function<Workload()>;

// A workload's entry in the catalog.
struct WorkloadDescription {
  std::string name;
  std::string summary;
  // The default fault families for live runs, chosen to provoke the anomalies that it detects.
  std::vector<std::string> faults;
  std::string needs;  // a sentence on what the target must guarantee for a meaningful verdict
  // The same guarantees as manifests name them; see checkers/promises.hpp and
  // `manifest_promise_implies`. The target must claim each one, or something stronger.
  std::vector<std::string> promises;
};

const std::vector<WorkloadDescription>& workload_catalog();
// Returns nullptr for an unknown name.
const WorkloadDescription* find_workload(const std::string& name);
// Returns whether the guarantee `stronger` implies `weaker`. This covers `promise_implies`, the
// hierarchy of isolation levels, and, as far as the workloads can observe:
//   strict-serializable => linearizable => convergent, deleted-stays-deleted, unique-ids, fencing
bool manifest_promise_implies(const std::string& stronger, const std::string& weaker);
// Returns the `needed` guarantees that `promises` does not imply. Returns none if `promises` is
// empty, because such a manifest makes no statement either way.
std::vector<std::string> unpromised(const std::vector<std::string>& needed,
                                    const std::vector<std::string>& promises);
// Parses the plan's workload. Throws UsageError, with the location, for an unknown name or option,
// or a consistency model that the workload cannot check.
WorkloadMaker read_workload(const RunPlan& plan);
// Parses the plan's workload and creates one instance of it.
Workload make_workload(const RunPlan& plan);

}  // namespace faultrig
