// The workloads there are: one plain table.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/capped_list.hpp"
#include "checkers/invariants/durability.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/promises.hpp"
#include "checkers/transactions/isolation.hpp"
#include "harness/backend_traits.hpp"
#include "workloads/applications.hpp"
#include "workloads/bank.hpp"
#include "workloads/causal.hpp"
#include "workloads/counter.hpp"
#include "workloads/echo.hpp"
#include "workloads/eventual.hpp"
#include "workloads/kafka.hpp"
#include "workloads/large_values.hpp"
#include "workloads/locks.hpp"
#include "workloads/long_fork.hpp"
#include "workloads/lua/scripted_workload.hpp"
#include "workloads/queue.hpp"
#include "workloads/register.hpp"
#include "workloads/set.hpp"
#include "workloads/transactions.hpp"
#include "workloads/unique_ids.hpp"
#include "workloads/watch.hpp"
#include "workloads/word_count.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

struct Entry {
  WorkloadDescription description;
  WorkloadMaker (*read)(const RunPlan& plan);  // once for all runs of a plan
};

const std::vector<Entry>& table() {
  static const std::vector<Entry> entries = {
      {{"register",
        register_summary,
        {"partition", "kill", "pause"},
        "each key is a linearizable register",
        {"linearizable"}},
       read_register_workload},
      {{"causal_register",
        causal_register_summary,
        {"partition", "kill", "pause", "packet"},
        "causal convergence, for clients that stay with one node",
        {"causal-convergence"}},
       read_causal_register_workload},
      {{"session",
        session_summary,
        {"partition", "kill", "pause", "packet"},
        "the four session guarantees, for clients that stay with one node",
        {"read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"}},
       read_session_workload},
      {{"bank",
        bank_summary,
        {"partition", "kill", "pause"},
        "transfers and reads of all accounts are transactions; snapshot isolation or stronger",
        {"snapshot-isolation"}},
       read_bank_workload},
      {{"cart",
        cart_summary,
        {"partition", "kill", "pause", "packet"},
        "additions on both sides of a partition are merged, and all nodes eventually agree",
        {"convergent"}},
       read_cart_workload},
      {{"delete",
        delete_summary,
        {"partition", "kill", "pause", "packet"},
        "a deletion removes what its client wrote before, and is never undone",
        {"convergent", "deleted-stays-deleted"}},
       read_delete_workload},
      {{"set",
        set_summary,
        {"partition", "kill", "pause", "packet"},
        "an element that one node acknowledged reaches all nodes without further adds",
        {"convergent"}},
       read_set_workload},
      {{"queue",
        queue_summary,
        {"partition", "kill", "pause"},
        "a dequeue returns null only if the queue is empty",
        {"linearizable"}},
       read_queue_workload},
      {{"counter",
        counter_summary,
        {"partition", "kill", "pause", "packet"},
        "each add is counted once, and eventually on all nodes",
        {"convergent"}},
       read_counter_workload},
      {{"unique_ids",
        unique_ids_summary,
        {"kill", "pause", "clock"},
        "no id is issued twice, whatever happens to its node",
        {"unique-ids"}},
       read_unique_ids_workload},
      {{"echo",
        echo_summary,
        {"partition", "kill", "pause"},
        "only that requests are answered",
        {}},
       read_echo_workload},
      {{"long_fork",
        long_fork_summary,
        {"partition", "kill", "pause"},
        "snapshot isolation or stronger, for read-only transactions",
        {"snapshot-isolation"}},
       read_long_fork_workload},
      {{"append",
        append_summary,
        {"partition", "kill", "pause"},
        "transactions on lists; strict serializability, or the model given by --consistency",
        {"snapshot-isolation"}},
       read_append_workload},
      {{"txn",
        txn_summary,
        {"partition", "kill", "pause"},
        "transactions on registers; strict serializability, or the model given by --consistency",
        {"snapshot-isolation"}},
       read_txn_workload},
      {{"predicate",
        predicate_summary,
        {"partition", "kill", "pause"},
        "transactions with predicates; strict serializability, or the model given by --consistency",
        {"snapshot-isolation"}},
       read_predicate_workload},
      {{"kafka",
        kafka_summary,
        {"partition", "kill", "pause"},
        "logs are append-only, and keep every acknowledged message",
        {"linearizable"}},
       read_kafka_workload},
      {{"fencing",
        fencing_summary,
        {"partition", "kill", "pause"},
        "a lock's tokens increase, and the resource it guards rejects old tokens",
        {"fencing"}},
       read_fencing_workload},
      {{"word_count",
        word_count_summary,
        {"partition", "kill", "pause"},
        "a job returns the same counts as a single process would",
        {"deterministic"}},
       read_word_count_workload},
      {{"lock",
        lock_summary,
        {"partition", "kill", "pause"},
        "a lock has one holder at a time, and its tokens increase",
        {"linearizable"}},
       read_lock_workload},
      {{"watch",
        watch_summary,
        {"partition", "kill", "pause"},
        "requests are ordered by one revision, and watches deliver every change in that order",
        {"strict-serializable"}},
       read_watch_workload},
      {{"exactly_once",
        exactly_once_summary,
        {"partition", "kill", "pause"},
        "an accepted request takes effect once, however often it is sent",
        {}},
       read_exactly_once_workload},
      {{"delivery",
        delivery_summary,
        {"partition", "kill", "pause"},
        "every accepted request arrives, at least once",
        {}},
       read_delivery_workload},
      {{"cache",
        cache_summary,
        {"partition", "kill", "pause"},
        "a replaced value is read for no longer than max_stale_ms",
        {}},
       read_cache_workload},
  };
  return entries;
}

// What contains what among the words that only manifests use, directly.
struct Containment {
  std::string_view stronger;
  std::string_view weaker;
};
constexpr Containment containments[] = {
    {"strict-serializable", "linearizable"},
    {"linearizable", "convergent"},
    {"linearizable", "deleted-stays-deleted"},
    {"linearizable", "unique-ids"},
    {"linearizable", "fencing"},
};

// By the levels' own names: "linearizable" is one of theirs, too, and says nothing of transactions
// here.
bool isolation_implies(const std::string& stronger, const std::string& weaker) {
  const auto above = isolation_from(stronger), below = isolation_from(weaker);
  return above && below && to_string(*above) == stronger && to_string(*below) == weaker &&
         implies(*above, *below);
}

void refuse_promise(const RunPlan& plan, const Workload& usual) {
  if (plan.promise.empty() || plan.promise == "none" || usual.is_held_to_promise) return;
  const SourcePlace place = place_of(plan, "check.promise");
  if (plan.promise == durable_writes_guarantee) {
    throw place.error("`durable-writes` is checked beside a consistency model, not in its place",
                      "list it under `consistency` in the manifest");
  }
  if (!plan.challenge.empty() && !is_promise(plan.promise)) {
    throw place.error(
        fmt::format("workload `{}` cannot check `{}`", plan.workload, plan.promise),
        fmt::format("challenge {} has its own workload and consistency model", plan.challenge));
  }
  if (!is_promise(plan.promise)) {
    std::vector<std::string> known = promise_names();
    known.emplace_back("none");
    throw place.error(fmt::format("unknown consistency model `{}`", plan.promise),
                      did_you_mean(plan.promise, known));
  }
  if (!usual.model.empty()) return;
  throw place.error(fmt::format("workload `{}` cannot be checked against a consistency model: the "
                                "order of its operations does not matter",
                                plan.workload),
                    "omit --consistency");
}

// Instead of the promise that the workload is usually held to. What else it is judged by (lost
// elements, the total of a bank) stays.
void hold_to(const std::string& promise, Workload& workload) {
  if (promise.empty() || workload.is_held_to_promise) return;
  std::erase_if(workload.checkers, [](const auto& checker) { return is_promise(checker->name()); });
  if (promise != "linearizable") workload.online.reset();
  if (promise == "none") return;
  std::unique_ptr<Checker> checker = make_promise_checker(promise, workload.model);
  if (workload.may_have_pages) checker = allowing_for_pages(std::move(checker));
  workload.checkers.insert(workload.checkers.begin(), std::move(checker));
  // An order of a bank's operations needs every transfer since the start.
  if (workload.model == "bank") workload.sieve = nullptr;
}

// Without the gap a run would be valid of which nobody knows what clients were told. A simulation
// sees for itself whether nodes agree that promise to (`sees_agreement`).
void expect_judgement(const Entry& entry, bool sees_agreement, Workload& workload) {
  workload.judges_answers =
      sees_agreement || std::ranges::any_of(workload.checkers, [](const auto& checker) {
        return checker->name() != ActivityChecker::verdict_name;
      });
  if (workload.judges_answers) return;
  const std::string gap = fmt::format(
      "no response was checked, because the target declares no guarantee that workload {} tests; "
      "use --consistency {} to check it anyway",
      entry.description.name, entry.description.promises.front());
  for (auto& checker : workload.checkers) checker = with_gap(std::move(checker), gap);
}

// The promise that the history is held against gives way to what the target promises or the plan
// says, so nobody needs it. A level of isolation is the exception: it is needed in full.
std::vector<std::string> needs_of(const Entry& entry, const RunPlan& plan, const Workload& usual) {
  std::vector<std::string> needs = entry.description.promises;
  if (usual.is_held_to_promise) {
    needs.clear();
    for (const auto& checker : usual.checkers) {
      if (isolation_from(checker->name())) needs.push_back(checker->name());
    }
    return needs;
  }
  const Options& options = plan.workload_options;
  if (options.text("consistency", options.text("promise", "")) == "linearizable")
    needs.emplace_back("linearizable");
  std::erase_if(needs, [&](const std::string& promise) {
    return std::any_of(usual.checkers.begin(), usual.checkers.end(),
                       [&](const auto& checker) { return checker->name() == promise; });
  });
  return needs;
}

// The workloads for which `hot_key` and `value_bytes` make sense.
struct LoadSupport {
  std::string_view workload;
  const char* key_count;  // the option that `hot_key` sets to 1; "": it has one key anyway
  bool has_large_values;
};
constexpr LoadSupport load_support[] = {
    {"register", "keys", true},   {"causal_register", "keys", true},
    {"session", "pairs", true},   {"delete", "keys", true},
    {"append", "keys", true},     {"txn", "keys", true},
    {"kafka", "logs", true},      {"queue", "", true},
    {"long_fork", nullptr, true}, {"cart", "carts", false},
    {"lock", "locks", false},     {"fencing", "locks", false},
    {"watch", "keys", false},     {"set", "", false},
    {"counter", "", false},       {"cache", "keys", false},
};

// Returns the plan with `hot_key` spelled out in the workload's own options.
RunPlan with_load_shape(RunPlan plan) {
  Options& options = plan.workload_options;
  const auto* const found = std::ranges::find(load_support, plan.workload, &LoadSupport::workload);
  const LoadSupport support = found == std::end(load_support) ? LoadSupport{} : *found;
  const auto unsupported = [&](const char* name) {
    return options.error(name,
                         fmt::format("workload `{}` does not support `{}`", plan.workload, name),
                         "omit it, or use the workload `register`");
  };
  if (read_value_bytes(plan) > 0 && !support.has_large_values) throw unsupported("value_bytes");
  if (!options.boolean("hot_key", false)) return plan;
  if (support.key_count == nullptr) throw unsupported("hot_key");
  if (*support.key_count != '\0') options.set(support.key_count, 1);
  return plan;
}

const Entry& entry_of(const RunPlan& plan) {
  std::vector<std::string> known;
  for (const Entry& entry : table()) {
    if (entry.description.name == plan.workload) return entry;
    known.push_back(entry.description.name);
  }
  throw place_of(plan, "run.workload")
      .error(fmt::format("unknown workload `{}`", plan.workload),
             did_you_mean(plan.workload, known, fmt::format("known: {}", fmt::join(known, ", "))));
}

}  // namespace

const std::vector<WorkloadDescription>& workload_catalog() {
  static const std::vector<WorkloadDescription> catalog = [] {
    std::vector<WorkloadDescription> all;
    for (const Entry& entry : table()) all.push_back(entry.description);
    return all;
  }();
  return catalog;
}

const WorkloadDescription* find_workload(const std::string& name) {
  for (const WorkloadDescription& workload : workload_catalog()) {
    if (workload.name == name) return &workload;
  }
  return nullptr;
}

bool manifest_promise_implies(const std::string& stronger, const std::string& weaker) {
  if (stronger == weaker || promise_implies(stronger, weaker)) return true;
  if (isolation_implies(stronger, weaker)) return true;
  return std::any_of(std::begin(containments), std::end(containments),
                     [&](const Containment& containment) {
                       return containment.stronger == stronger &&
                              manifest_promise_implies(std::string(containment.weaker), weaker);
                     });
}

std::vector<std::string> unpromised(const std::vector<std::string>& needed,
                                    const std::vector<std::string>& promises) {
  std::vector<std::string> missing;
  for (const std::string& word : needed) {
    const bool is_promised =
        promises.empty() ||
        std::any_of(promises.begin(), promises.end(), [&](const std::string& promise) {
          return manifest_promise_implies(promise, word);
        });
    if (!is_promised) missing.push_back(word);
  }
  return missing;
}

WorkloadMaker read_workload(const RunPlan& plan) {
  if (is_script_name(plan.workload)) return read_scripted_workload(plan);
  const Entry& entry = entry_of(plan);
  const WorkloadMaker make = entry.read(with_load_shape(plan));
  const Workload usual = make();
  refuse_promise(plan, usual);
  const bool sees_agreement = traits_of(plan.backend).is_simulated && plan.convergence.count() > 0;
  WorkloadMaker made = [make, &entry, sees_agreement, promise = plan.promise,
                        value_bytes = read_value_bytes(plan),
                        needs = needs_of(entry, plan, usual)] {
    Workload workload = make();
    workload.needs = needs;
    workload.codec = with_large_values(std::move(workload.codec), value_bytes);
    hold_to(promise, workload);
    expect_judgement(entry, sees_agreement, workload);
    return workload;
  };
  if (!plan.stop_on_anomaly || made().online) return made;
  throw place_of(plan, "check.stop_on_anomaly")
      .error(
          fmt::format("workload `{}` cannot be checked {}while it runs, so it cannot stop at the "
                      "first anomaly",
                      plan.workload,
                      plan.workload == "register" ? "for this consistency model " : ""),
          "omit --stop-on-anomaly; only the linearizability of registers is checked during a run");
}

Workload make_workload(const RunPlan& plan) { return read_workload(plan)(); }

}  // namespace faultrig
