// What clients do, and which checkers apply: a codec, the operations of the main phase and of the
// final reads, and the checkers. What a plan says of it is read once; a fresh one is made for every
// run.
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
  std::string model;  // of the linearizability checker, for `faultrig check`; may be empty
  // A search for an order of all operations would seldom end, or there is none to look for: by
  // default the workload is held to its target's promise by its own checkers alone.
  bool is_hard_to_order = false;
  bool may_have_pages = false;      // a read may return only a part of the list
  bool has_promise_option = false;  // `promise` of [workload], as in workloads/parts.hpp
  // Its checkers are those of the plan's promise already: a level of isolation, say.
  bool is_held_to_promise = false;
  std::unique_ptr<ClientCodec> codec;
  GeneratorPtr main;   // clients only
  GeneratorPtr final;  // clients only, after healing; ends by itself
  // Clients only, while some nodes are still cut off: shows that somebody is served. nullptr: as
  // `final`. A workload whose final reads wait, or say that they are final, needs one of its own.
  GeneratorPtr probe;
  std::vector<std::unique_ptr<Checker>> checkers;
  // For runs that end at the first certain violation; nullptr where no such checker exists.
  std::unique_ptr<OnlineChecker> online;
  Sieve sieve;  // for long runs; empty where nothing of a history can be dropped
  // Whether anybody looks at what clients were told, and not only at how many got an answer. Where
  // nobody does, no run is valid. Filled in by the catalogue.
  bool judges_answers = true;
  // What a target must promise for these verdicts to mean anything, but for what the history is
  // checked against as a whole; in words that manifests use. Filled in by the catalogue.
  std::vector<std::string> needs;
  // How long `final` may wait for background work, beyond the time for the system to settle.
  Duration final_wait{};
};

// Holds what a plan says of its workload, every word of it understood.
using WorkloadMaker = std::function<Workload()>;

struct WorkloadDescription {
  std::string name;
  std::string summary;
  // Default families of faults for live runs: those that bring out what the workload looks for.
  std::vector<std::string> faults;
  std::string needs;  // what a target must promise for the verdict to mean anything, in a sentence
  // The same in words that manifests use: those of checkers/promises.hpp and of unpromised() below.
  // Each must be promised, or something that contains it.
  std::vector<std::string> promises;
};

const std::vector<WorkloadDescription>& workload_catalog();
// nullptr for a name that there is not.
const WorkloadDescription* find_workload(const std::string& name);
// Whether whoever promises `stronger` promises `weaker`: what promise_implies says, what the levels
// of isolation contain, and
//   strict-serializable => linearizable => convergent, deleted-stays-deleted, unique-ids, fencing
// as far as the workloads look.
bool manifest_promise_implies(const std::string& stronger, const std::string& weaker);
// What is needed and not promised; nothing where there are no promises at all, since such a
// manifest is silent about it.
std::vector<std::string> unpromised(const std::vector<std::string>& needed,
                                    const std::vector<std::string>& promises);
// Throws UsageError, with its place, for an unknown name or option and for a promise that the
// workload cannot be held to.
WorkloadMaker read_workload(const RunPlan& plan);
// For whoever needs a single one.
Workload make_workload(const RunPlan& plan);

}  // namespace faultrig
