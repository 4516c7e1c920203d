#include "experiment/promises.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "checkers/invariants/durability.hpp"
#include "checkers/promises.hpp"
#include "checkers/strings.hpp"
#include "checkers/transactions/isolation.hpp"
#include "experiment/targets.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

// Elections that hardly last longer than messages travel and disks write take many attempts.
constexpr std::chrono::milliseconds shortest_progress{6'000};

// In [[guarantees]], it makes [progress] depend on the options.
constexpr const char* progress_guarantee = "progress";

constexpr int max_clients_to_order = 20;
constexpr std::chrono::seconds min_convergence{2};  // the default wait before the final reads

std::chrono::milliseconds length_of(const TimePromise& promise,
                                    const std::map<std::string, Value>& options) {
  if (promise.unit.empty()) return promise.fixed;
  const Value& unit = options.at(promise.unit);
  return std::chrono::milliseconds(unit.is_integer() ? unit.as_integer() * promise.within : 0);
}

// A misspelt promise would be one that nothing is held against. Words of the system's own, which
// are like none of ours, are left to those who read the manifest.
void refuse_misspelt_promises(const TargetManifest& manifest) {
  std::vector<std::string> known = consistency_names();
  known.insert(known.end(), {durable_writes_guarantee, "redelivery", progress_guarantee});
  for (const WorkloadDescription& workload : workload_catalog()) {
    known.insert(known.end(), workload.promises.begin(), workload.promises.end());
  }
  std::ranges::sort(known);
  known.erase(std::ranges::unique(known).begin(), known.end());
  for (const std::string& promise : manifest.promises) {
    if (std::ranges::binary_search(known, promise) || nearest_word(promise, known).empty())
      continue;
    throw UsageError(fmt::format("`consistency` names an unknown consistency model `{}`", promise),
                     did_you_mean(promise, known), manifest.file);
  }
  for (const ConditionalGuarantee& guarantee : manifest.guarantees) {
    for (const std::string& model : guarantee.models) {
      if (std::ranges::binary_search(known, model)) continue;
      throw guarantee.place.error(fmt::format("unknown consistency model `{}`", model),
                                  did_you_mean(model, known));
    }
  }
}

// What the manifest declares for the options of this plan. A system whose guarantees all depend on
// other options declares nothing, which is not the same as having no `consistency` at all.
std::vector<std::string> declared_models(const RunPlan& plan, const TargetManifest& manifest) {
  std::vector<std::string> models = manifest.promises;
  if (manifest.guarantees.empty()) return models;
  const std::map<std::string, Value> options = target_options(plan, manifest);
  for (const ConditionalGuarantee& guarantee : manifest.guarantees) {
    const bool holds = std::ranges::all_of(guarantee.when, [&](const auto& condition) {
      return std::ranges::count(condition.second, options.at(condition.first)) > 0;
    });
    if (holds) models.insert(models.end(), guarantee.models.begin(), guarantee.models.end());
  }
  if (models.empty()) models.emplace_back("none");
  return models;
}

void require_durable_writes(RunPlan& plan, const std::vector<std::string>& models) {
  Options& options = plan.workload_options;
  const bool has_final_reads = (plan.workload == "delete" || plan.workload == "causal_register") &&
                               options.boolean("final_reads", true);
  if (has_final_reads && plan.promise.empty() && !options.has(durable_writes_option) &&
      std::ranges::count(models, durable_writes_guarantee) > 0) {
    options.set(durable_writes_option, true);
  }
}

// The strongest of these words that the history of a single object can be held against, and of
// several that say different things the first; "none" where there is none.
std::string order_promised(const std::vector<std::string>& promises) {
  std::string strongest = "none";
  for (const std::string& promise : promises) {
    if (!is_promise(promise)) continue;
    if (strongest == "none" || promise_implies(promise, strongest)) strongest = promise;
  }
  return strongest;
}

// The same of transactions. What is said of single objects counts where no level of isolation is
// named. Nothing: the strongest, to which they are held anyway.
std::string isolation_promised(const std::vector<std::string>& promises) {
  for (const bool is_of_objects : {false, true}) {
    std::optional<IsolationLevel> strongest;
    for (const std::string& promise : promises) {
      const auto level = isolation_from(promise);
      const bool speaks_of_objects = promise == "linearizable" || promise == "sequential";
      if (!level || speaks_of_objects != is_of_objects) continue;
      if (!strongest || implies(*level, *strongest)) strongest = level;
    }
    if (strongest == IsolationLevel::strict_serializable) return "";
    if (strongest) return std::string(to_string(*strongest));
  }
  return "none";
}

// A broker that delivers again has to notice first that a consumer is gone. That is part of its
// convergence, and until then its queue only looks empty.
void allow_redelivery(RunPlan& plan, const TargetManifest& manifest,
                      const std::vector<std::string>& models) {
  if (plan.workload != "queue" || std::ranges::count(models, "redelivery") == 0) return;
  Options& options = plan.workload_options;
  if (!options.has("at_least_once")) options.set("at_least_once", true);
  const auto quiet = length_of(manifest.convergence, target_options(plan, manifest));
  if (!options.has("quiet_ms") && quiet.count() > 0) options.set("quiet_ms", quiet.count());
}

// A strictly serializable bank is one linearizable object. A simulation has its invariants instead,
// and with many clients the search for an order may not end.
bool checks_order_of_transfers(const RunPlan& plan, const std::vector<std::string>& models) {
  return plan.workload == "bank" && std::ranges::count(models, "strict-serializable") > 0 &&
         plan.clients <= max_clients_to_order && !traits_of(plan.backend).is_simulated;
}

// Why the order of a queue's operations is not checked; empty if it is.
std::string obstacle_to_ordered_queue(const RunPlan& plan) {
  if (plan.workload_options.boolean("at_least_once", false))
    return "the queue may deliver an element twice";
  if (plan.keep_last.count() > 0) return "a long run does not keep the whole history";
  return plan.clients <= max_clients_to_order
             ? ""
             : fmt::format("that may not end with more than {} clients", max_clients_to_order);
}

bool has_linearizable_queue(const RunPlan& plan, const std::vector<std::string>& models) {
  return plan.workload == "queue" && plan.has_own_system() &&
         !traits_of(plan.backend).is_simulated && order_promised(models) == "linearizable" &&
         std::ranges::count(models, "redelivery") == 0;
}

// A guarantee that the workload can test, but not in this live run; empty if there is none.
std::string skipped_guarantee(const RunPlan& plan, const std::vector<std::string>& models) {
  if (traits_of(plan.backend).is_simulated) return "";
  const auto declares = [&](const char* model) { return std::ranges::count(models, model) > 0; };
  if (plan.workload == "bank" && declares("strict-serializable") &&
      plan.promise != "linearizable" && plan.clients > max_clients_to_order) {
    return fmt::format(
        "`strict-serializable` was not checked, since that may not end with more than {} clients; "
        "add --consistency linearizable to try it",
        max_clients_to_order);
  }
  if (has_linearizable_queue(plan, models) && plan.promise.empty()) {
    return "`linearizable` was not checked, since " + obstacle_to_ordered_queue(plan);
  }
  if (plan.workload != "causal_register" && plan.workload != "session") return "";
  return declares("convergent") && plan.convergence.count() == 0
             ? "`convergent` was not checked: it needs [convergence] in the manifest"
             : "";
}

bool is_of_application(const std::string& workload) {
  return workload == "exactly_once" || workload == "delivery" || workload == "cache";
}

// What kind of a workload it is does not depend on its options.
Workload usual_workload(const std::string& name) {
  RunPlan plan;
  plan.workload = name;
  return make_workload(plan);
}

}  // namespace

void promise_progress(RunPlan& plan, const TargetManifest& manifest) {
  if (plan.progress.count() > 0) return;
  const bool is_conditional = std::ranges::any_of(manifest.guarantees, [](const auto& guarantee) {
    return std::ranges::count(guarantee.models, progress_guarantee) > 0;
  });
  if (is_conditional &&
      std::ranges::count(declared_models(plan, manifest), progress_guarantee) == 0)
    return;
  const auto promised = length_of(manifest.progress, target_options(plan, manifest));
  if (promised.count() > 0) plan.progress = std::max(promised, shortest_progress);
}

void promise_convergence(RunPlan& plan, const TargetManifest& manifest) {
  if (plan.convergence.count() > 0) return;
  plan.convergence = length_of(manifest.convergence, target_options(plan, manifest));
}

void promise_consistency(RunPlan& plan, const TargetManifest& manifest) {
  const std::vector<std::string> models = declared_models(plan, manifest);
  allow_redelivery(plan, manifest, models);
  if (skipped_deadlines(plan, manifest).empty()) require_durable_writes(plan, models);
  if (!plan.promise.empty() || models.empty()) return;
  refuse_misspelt_promises(manifest);
  const WorkloadDescription* workload = find_workload(plan.workload);
  if (workload == nullptr) return;  // and is refused
  const Workload made = usual_workload(plan.workload);
  if (made.is_held_to_promise) {
    plan.promise = isolation_promised(models);
    return;
  }
  // Each operation of a set or a counter is a transaction on one object.
  const bool is_strict_object = plan.has_own_system() &&
                                (plan.workload == "set" || plan.workload == "counter") &&
                                std::ranges::count(models, "strict-serializable") > 0;
  const std::string promise = checks_order_of_transfers(plan, models) || is_strict_object
                                  ? "linearizable"
                                  : order_promised(models);
  if (plan.workload == "fencing" && plan.has_own_system() && promise == "linearizable" &&
      !plan.workload_options.has("consistency")) {
    plan.workload_options.set("consistency", promise);
  }
  const bool judges_order = std::ranges::any_of(workload->promises, is_promise);
  const bool judges_pieces = judges_order && workload->promises.size() > 1;
  const bool is_usual_promised = unpromised(workload->promises, models).empty();
  if (judges_order && is_usual_promised && (judges_pieces || promise == "none")) return;
  if (made.has_promise_option && promise == "linearizable" &&
      !plan.workload_options.has("promise")) {
    plan.workload_options.set("promise", promise);
  }
  if (has_linearizable_queue(plan, models) && obstacle_to_ordered_queue(plan).empty()) {
    plan.promise = promise;
  }
  // A long run cannot keep what an order of all transfers would need.
  if (made.is_hard_to_order || (plan.keep_last.count() > 0 && made.model == "bank")) return;
  if (promise == "none" || promise_fits(promise, made.model)) plan.promise = promise;
}

std::string unchecked_consistency(const RunPlan& plan, const TargetManifest& manifest) {
  const std::vector<std::string> models = declared_models(plan, manifest);
  const std::vector<std::string> known = consistency_names();
  const auto model = std::ranges::find_first_of(known, models);
  if (model == known.end() || !plan.has_own_system()) return "";
  const bool suits_any_object =
      promise_implies(plan.promise, *model) || unpromised({"linearizable"}, models).empty();
  const auto cannot_test_it = [&](const std::string& workload) {
    constexpr std::string_view without_order[] = {"unique_ids", "echo", "word_count", "cart",
                                                  "kafka"};
    constexpr std::string_view only_linearizable[] = {"set", "counter", "delete"};
    if (workload == "session" || workload == "long_fork")
      return !unpromised({*model}, find_workload(workload)->promises).empty();
    return is_of_application(workload) || strings::is_among(workload, without_order) ||
           (!suits_any_object && strings::is_among(workload, only_linearizable));
  };
  // A compose file accepts every workload, so its list says nothing about what will be run.
  if (!plan.has_own_manifest()) {
    if (!cannot_test_it(plan.workload)) return "";
    return fmt::format("`consistency` was not checked: workload {} does not test {}", plan.workload,
                       *model);
  }
  if (!std::ranges::all_of(manifest.workloads, cannot_test_it)) return "";
  return fmt::format("`consistency` was not checked: no workload of this manifest tests {}",
                     *model);
}

std::string unchecked_convergence(const RunPlan& plan, const TargetManifest& manifest) {
  if (plan.convergence.count() == 0 || !plan.has_own_system()) return "";
  if ((plan.workload == "kafka" || plan.workload == "set") &&
      !plan.workload_options.boolean("final_reads", true))
    return "[convergence] was not checked: that needs final reads";
  constexpr std::string_view wait_for_quiet[] = {"set", "counter", "delete"};
  if (plan.convergence < min_convergence && !plan.workload_options.has("quiet_ms") &&
      strings::is_among(plan.workload, wait_for_quiet) && !traits_of(plan.backend).is_simulated) {
    return fmt::format("`convergence.within` was checked as {} s, which is the minimum",
                       min_convergence.count());
  }
  const Options& options = plan.workload_options;
  const auto quiet = options.milliseconds("quiet_ms", {}, {}, std::chrono::hours(24));
  if (plan.workload != "queue" && quiet > plan.convergence) {
    return fmt::format(
        "`convergence.within` was checked as {} ms, since `workload.quiet_ms` is that long",
        quiet / std::chrono::milliseconds(1));
  }
  if ((plan.workload == "set" || plan.workload == "counter") && options.has("within_ms"))
    return "`workload.within_ms` was not used, since the final reads wait for `convergence.within`";
  const auto lacks_final_state = [](const std::string& workload) {
    constexpr std::string_view names[] = {"unique_ids", "echo",      "word_count", "lock",
                                          "fencing",    "long_fork", "append",     "txn",
                                          "predicate",  "watch"};
    return is_of_application(workload) || strings::is_among(workload, names);
  };
  if (!std::ranges::all_of(manifest.workloads, lacks_final_state)) return "";
  if (!is_of_application(plan.workload))
    return "[convergence] was not checked: no workload of this manifest waits for nodes to agree";
  return fmt::format("[convergence] was not checked: the deadline of workload {} is `workload.{}`",
                     plan.workload, plan.workload == "cache" ? "max_stale_ms" : "within_ms");
}

std::vector<std::string> promise_warnings(const RunPlan& plan, const Workload& workload,
                                          const TargetManifest& manifest) {
  const WorkloadDescription* const known = find_workload(plan.workload);
  if (known == nullptr) return {};  // in a file, which says itself what it judges
  const std::vector<std::string> models = declared_models(plan, manifest);
  const std::vector<std::string> usual = unpromised(known->promises, models);
  if (!workload.judges_answers && plan.workload == "causal_register" &&
      std::ranges::count(models, durable_writes_guarantee) > 0) {
    return {"no response was checked: `durable-writes` needs final reads"};
  }
  if (!usual.empty() && !workload.judges_answers) {
    return {fmt::format(
        "no response was checked: workload {} is checked against {}, but the manifest declares {}; "
        "use --consistency {} to check it anyway",
        plan.workload, fmt::join(usual, ", "), fmt::join(models, ", "), usual.front())};
  }
  if (std::string gap = skipped_guarantee(plan, models); !gap.empty()) return {std::move(gap)};
  const std::vector<std::string> missing = unpromised(workload.needs, models);
  const bool has_no_model = models == std::vector<std::string>{"redelivery"};
  if (missing.empty() || has_no_model) return {};
  return {fmt::format(
      "workload {} checks more than {} guarantees: it needs {} ({}), but the manifest declares {}",
      plan.workload, manifest.name, fmt::join(missing, ", "), known->needs,
      fmt::join(models, ", "))};
}

}  // namespace faultrig
