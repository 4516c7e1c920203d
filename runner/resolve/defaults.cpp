#include "runner/resolve/phases.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <optional>
#include <utility>

#include "checkers/models/catalog.hpp"
#include "checkers/strings.hpp"
#include "experiment/promises.hpp"
#include "experiment/targets.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/final_reads.hpp"
#include "harness/run/remaining_rows.hpp"
#include "harness/run/setup_check.hpp"
#include "live/clients/catalog.hpp"
#include "live/clients/http_template.hpp"
#include "live/host/programs.hpp"
#include "live/ssh/hosts.hpp"
#include "nemesis/targets.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"
#include "workloads/large_values.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

// Where the backend's machines are given, and nobody says how many nodes, each has one.
void fit_to_machines(RunPlan& plan, std::optional<int> machines, bool count_is_given) {
  if (!machines) return;
  if (!count_is_given) plan.nodes = *machines;
  if (plan.nodes <= *machines) return;
  throw place_of(plan, "run.nodes")
      .error(fmt::format("{} nodes, but backend `{}` has {} hosts", plan.nodes, plan.backend,
                         *machines),
             fmt::format("name more hosts, or use --nodes {}", *machines));
}

// An emulated processor pays for every request and every node, so it is given fewer.
void fit_to_emulator(RunPlan& plan) {
  if (!plan.is_given(&RunPlan::nodes)) plan.nodes = 3;
  if (!plan.is_given(&RunPlan::rate)) plan.rate = 100;
  if (!plan.is_given(&RunPlan::duration)) plan.duration = std::chrono::seconds(10);
}

bool can_do_all_of(const std::string& family, const std::string& backend) {
  const auto& catalog = fault_catalog();
  return std::all_of(catalog.begin(), catalog.end(), [&](const FaultDescription& fault) {
    const bool is_drawn = fault.family_name() == family && fault.use != FaultUse::scripted;
    return !is_drawn || obstacle(fault, backend).empty();
  });
}

// What the workload is after, as far as the backend can do it. A simulation is not tied to what one
// machine can do, nor to one adversary for all seeds.
std::vector<std::string> default_faults(const RunPlan& plan, const TargetManifest& manifest) {
  if (is_application(manifest)) return {"link", "kill-one", "pause-one"};
  if (traits_of(plan.backend).is_simulated) return {"swarm"};
  const WorkloadDescription* workload = find_workload(plan.workload);
  const bool is_in_file = is_script_name(plan.workload);
  if (workload == nullptr && !is_in_file) return {};  // and is refused
  std::vector<std::string> faults =
      is_in_file ? std::vector<std::string>{"partition", "kill", "pause"} : workload->faults;
  std::erase_if(faults,
                [&](const std::string& family) { return !can_do_all_of(family, plan.backend); });
  return faults;
}

// A family that can do nothing with so few nodes would leave the run unknown.
void leave_out_idle(const TargetManifest& manifest, RunPlan& plan) {
  const auto nodes = static_cast<std::size_t>(std::max(1, plan.nodes - manifest.idle_nodes));
  std::erase_if(plan.faults, [&](const std::string& family) {
    return fault_family_from(family) && useful_kinds(family, nodes).empty();
  });
  if (manifest.idle_nodes > 0 && nodes == 1)
    std::ranges::replace(plan.faults, std::string("partition"), std::string("partition-clients"));
}

// A manifest counts its promises in rounds of the system's own timers. Where a plan makes the
// simulated network slow, each round takes a question and an answer more.
std::chrono::milliseconds delay_of(const TimePromise& promise, const RunPlan& plan) {
  const auto sim = plan.backend_options.find("sim");
  if (!traits_of(plan.backend).is_simulated) {
    return std::min<std::chrono::milliseconds>(2 * plan.latency * promise.within,
                                               std::chrono::hours(1));
  }
  if (sim == plan.backend_options.end()) return {};
  const std::int64_t latency_us =  // what is out of bounds is refused elsewhere
      std::clamp<std::int64_t>(sim->second.integer("latency_max_us", 0, INT64_MIN, INT64_MAX), 0,
                               day_in_ms);
  return std::chrono::milliseconds(2 * latency_us / 1'000 * promise.within);
}

bool is_understood(const RunPlan& plan) {
  try {
    read_workload(plan);
    return true;
  } catch (const UsageError&) {
    return false;
  }
}

// Clients do not ask for what the system does not know, where the workload can do without.
void leave_out_missing(const std::vector<std::string>& missing, RunPlan& plan) {
  for (const std::string& operation : missing) {
    const std::string weight = operation + "_weight";
    if (plan.workload_options.has(weight)) continue;
    RunPlan without = plan;
    without.workload_options.set(weight, 0);
    if (is_understood(without)) plan.workload_options = std::move(without.workload_options);
  }
}

// In SQL the first write of a key is an insert, which takes other code paths than an update. With
// the workloads' own default only one write in 32 would be one.
void retire_rows_early(const TargetManifest& manifest, RunPlan& plan) {
  constexpr int writes_per_row = 4;
  const std::string protocol =
      plan.client_options.text("protocol", manifest.client.text("protocol", ""));
  if ((protocol == "postgres" || protocol == "mysql") &&
      (plan.workload == "append" || plan.workload == "txn") &&
      !plan.workload_options.has("writes_per_key")) {
    plan.workload_options.set("writes_per_key", writes_per_row);
  }
}

// Empty if the operation has none.
std::string request_template(const TargetManifest& manifest, const RunPlan& plan,
                             const std::string& operation) {
  const Options& client =
      plan.client_options.has(operation) ? plan.client_options : manifest.client;
  const auto found = client.entries().find(operation);
  const bool is_text = found != client.entries().end() && found->second.value.is_string();
  return is_text ? found->second.value.as_string() : "";
}

// Whether the template is an SQL or Redis statement, and not a request to an API.
bool is_statement(const TargetManifest& manifest, const std::string& request) {
  const auto service =
      std::ranges::find(manifest.services, live::service_of_template(request), &Service::name);
  return service != manifest.services.end() && protocol_of(*service) != "http";
}

// Copies test an API's idempotency. A database that runs a statement twice does as it was told.
void decide_on_copies(const TargetManifest& manifest, RunPlan& plan) {
  if (plan.workload != "exactly_once" || plan.workload_options.has("copies")) return;
  plan.workload_options.set("copies",
                            !is_statement(manifest, request_template(manifest, plan, "add")));
}

bool reads_list(const RunPlan& plan) {
  return plan.workload == "set" || plan.workload == "exactly_once" || plan.workload == "delivery";
}

// An API may return one page of a list unasked. A statement does so only if it says so.
void decide_on_pages(const TargetManifest& manifest, RunPlan& plan) {
  const std::string read = reads_list(plan) ? request_template(manifest, plan, "read") : "";
  if (read.empty() || plan.workload_options.has("whole_reads")) return;
  const std::string text = strings::lower_case(read);
  const auto has = [&](const char* word) { return text.find(word) != text.npos; };
  const bool has_bound =
      has("limit") || has("fetch") || has("scan ") || (has("range ") && !has(" 0 -1"));
  plan.workload_options.set("whole_reads", is_statement(manifest, read) && !has_bound);
}

// Whether the SQL returns each value of its first column once, however many rows have it.
bool merges_equal_rows(const std::string& statement) {
  static const LogExpression first_column(R"(^\S+: +select\s+(?<column>[\w."`]+)[\s,])");
  static const LogExpression grouping(
      R"(\bgroup\s+by\s+(?<column>[\w."`]+)\s*(?:order\b(?:[^()]|\([^()]*\))*|;)?$)");
  const std::string sql = strings::lower_case(strings::trim(statement));
  const auto column_of = [&](const LogExpression& expression) {
    return expression.fields_in(sql).value_or(Value()).field_or_nil("column");
  };
  const bool is_union = !strings::contains_any(sql, {"(", ",", "union all"}) &&
                        strings::contains_any(sql, {" union "});
  if (is_union) return true;
  const Value first = column_of(first_column), group = column_of(grouping);
  if (first == Value("distinct")) return !strings::contains_any(sql, {"distinct on", ","});
  return !group.is_nil() && (group == Value(1) || group == first);
}

// A filter on single rows cannot, unless it reads a count or a view that is named for duplicates.
bool may_find_duplicates(const SqlInvariant& invariant) {
  static const LogExpression signs(
      R"(\b(count|sum|join|group|exists|over|from\b.*\bselect|from \w+( \w+)?,)\b|)"
      R"((>|<>|!=) ?1\b|>= ?2\b|dup|twice|once|double)");
  const std::string text = strings::lower_case(invariant.name + " " + invariant.sql);
  return signs.matches_line(fmt::format("{}", fmt::join(strings::words(text, " \t\r\n"), " ")));
}

// If the read hides duplicates, their check cannot fail. An invariant may look for them instead.
void decide_on_merged_reads(const TargetManifest& manifest, RunPlan& plan) {
  const std::string read = request_template(manifest, plan, "read");
  if (plan.workload != "exactly_once" ||
      std::ranges::any_of(manifest.invariants, may_find_duplicates) ||
      !is_statement(manifest, read) || plan.workload_options.has("merged_reads")) {
    return;
  }
  const bool merges = merges_equal_rows(read);
  const std::initializer_list<std::string_view> signs = {"distinct", "group by", "union select",
                                                         "smembers", "zrange",   "hkeys"};
  if (!merges && !strings::contains_any(strings::lower_case(read), signs)) return;
  plan.workload_options.set("merged_reads", merges);
  fmt::print(stderr,
             "warning: `client.read` {} equal rows, and then cannot show a request that took "
             "effect twice; it should return one row for each effect\n",
             merges ? "merges" : "may merge");
}

bool uses_http(const TargetManifest& manifest, const RunPlan& plan) {
  return live::merged_client_options(manifest.client, plan.client_options).text("protocol", "") ==
         "http";
}

// An HTTP API commonly answers with success if the lock already is as its caller wants it.
void decide_on_idempotent_locks(const TargetManifest& manifest, RunPlan& plan) {
  Options& options = plan.workload_options;
  if (plan.workload == "lock" && !options.has("idempotent") && uses_http(manifest, plan)) {
    options.set("idempotent", true);
  }
}

// Linearizability covers each transfer already. A long run does not keep them all.
void decide_on_transfers(const TargetManifest& manifest, RunPlan& plan) {
  Options& options = plan.workload_options;
  if (plan.workload != "bank" || options.has("check_transfers")) return;
  const bool has_opted_out = (plan.promise == "none" && plan.is_given(&RunPlan::promise)) ||
                             manifest.promises == std::vector<std::string>{"none"};
  if (plan.has_own_system() && has_user_setup(plan, manifest) && !has_opted_out &&
      plan.promise != "linearizable" && !traits_of(plan.backend).is_simulated &&
      plan.workload_script.empty() && plan.keep_last.count() == 0 &&
      options.boolean("final_reads", true)) {
    options.set("check_transfers", true);
  }
}

// An application may apply an update in the background. The wait ends once none is missing.
void allow_for_background_work(const TargetManifest& manifest, RunPlan& plan) {
  constexpr std::int64_t max_wait_ms = 600'000;
  Options& options = plan.workload_options;
  const bool is_stated = options.has("within_ms") || options.has("quiet_ms");
  const bool is_queue =
      plan.workload == "queue" && plan.promise.empty() && plan.workload_script.empty();
  const bool may_lag = is_queue || plan.workload == "set" || plan.workload == "counter" ||
                       (plan.workload == "bank" && options.boolean("check_transfers", false));
  if (!may_lag) return;
  const bool is_immediate =
      plan.promise == "linearizable" ||
      options.text("consistency", options.text("promise", "")) == "linearizable";
  const bool is_users_system = plan.has_own_system() && has_user_setup(plan, manifest) &&
                               !traits_of(plan.backend).is_simulated && !is_immediate &&
                               plan.workload_script.empty();
  // The time to converge is granted whatever else is stated. A set and a bank wait for it anyway.
  const auto raise_to_convergence = [&](const char* key, std::int64_t fallback) {
    const std::int64_t time = std::min<std::int64_t>(plan.convergence.count(), max_wait_ms);
    if (options.integer(key, fallback, 0, max_wait_ms) < time) options.set(key, time);
  };
  if (is_users_system && plan.workload == "counter")
    raise_to_convergence("quiet_ms", default_quiet_ms);
  if (is_users_system && is_queue && is_stated) raise_to_convergence("within_ms", 0);
  if (is_stated || (plan.convergence.count() > 0 && !is_queue && plan.workload != "bank")) return;
  // Any queue may delay its items. What lies behind HTTP or a client program may have a cache or a
  // worker of its own.
  const bool has_program = manifest.client.has("command") || plan.client_options.has("command");
  const bool may_defer = is_users_system && plan.convergence.count() == 0 &&
                         (is_queue || has_program || uses_http(manifest, plan)) &&
                         (plan.nodes == 1 || plan.workload != "bank");
  // The final reads of the other workloads wait until nothing has changed for 10 s anyway.
  constexpr Duration default_wait = std::chrono::seconds(10),
                     max_wait = std::chrono::milliseconds(max_wait_ms);
  Duration within{};
  if (is_application(manifest) || may_defer) {
    // A --settle below its default shortens the wait, and no other does.
    const bool is_shortened = plan.is_given(&RunPlan::settle) && plan.settle < RunPlan().settle;
    within = is_shortened ? plan.settle : std::max<Duration>(plan.settle, default_idle_time);
  }
  if (is_users_system && is_queue) within = std::max<Duration>(within, plan.convergence);
  if (within <= (is_queue ? Duration{} : default_wait)) return;
  options.set("within_ms", std::min(within, max_wait) / std::chrono::milliseconds(1));
}

// Whether the request or its headers have the placeholder. True if there is no such request.
bool uses_field(const TargetManifest& manifest, const RunPlan& plan, const std::string& operation,
                const std::string& field) {
  if (request_template(manifest, plan, operation).empty()) return true;
  const Options client = live::merged_client_options(manifest.client, plan.client_options);
  const std::string names[] = {operation, operation + "_headers", "headers"};
  return std::ranges::any_of(names, [&](const std::string& name) {
    const auto found = client.entries().find(name);
    return found != client.entries().end() &&
           found->second.value.to_string().find("{" + field + "}") != std::string::npos;
  });
}

// A template that was copied and not edited would look like a system that ignores updates.
void refuse_copied_template(const TargetManifest& manifest, const RunPlan& plan) {
  const std::string copy = plan.workload == "delete"    ? "delete"
                           : plan.workload == "counter" ? "add"
                           : plan.workload == "lock"    ? "release"
                                                        : "";
  const std::string original = copy == "release" ? "acquire" : "read";
  const std::string text = request_template(manifest, plan, copy);
  if (text.empty() || text != request_template(manifest, plan, original)) return;
  const Options client = live::merged_client_options(manifest.client, plan.client_options);
  if (client.has(copy + "_headers") || client.has(original + "_headers")) return;
  throw client.error(copy,
                     fmt::format("`client.{}` is the same request as `client.{}`", copy, original),
                     "check its method and its path");
}

bool sends_cas(const TargetManifest& manifest, const RunPlan& plan) {
  return plan.workload == "register" && std::ranges::count(manifest.lacks, "cas") == 0 &&
         plan.workload_options.integer("cas_weight", 1, 0, INT64_MAX) > 0;
}

// A server ignores a condition that it does not get, and would seem to accept every `cas`.
void refuse_unconditional_cas(const TargetManifest& manifest, const RunPlan& plan) {
  const Options client = live::merged_client_options(manifest.client, plan.client_options);
  if (!uses_field(manifest, plan, "cas", "from") && !uses_field(manifest, plan, "cas", "etag")) {
    throw client.error("cas", "`client.cas` uses neither {from} nor {etag}",
                       "the server must know what to compare");
  }
  const auto headers = client.entries().find("cas_headers");
  if (headers == client.entries().end() || !headers->second.value.is_map()) return;
  for (const auto& [name, value] : headers->second.value.as_map()) {
    const std::string header = strings::lower_case(name);
    if (strings::contains(value.to_string(), "{etag}") &&
        (header == "if-none-match" || edit_distance(header, "if-match") == 1)) {
      throw client.error("cas_headers", fmt::format("the header `{}` has the {{etag}}", name),
                         "did you mean `If-Match`?");
    }
  }
}

// Without its key or value, a request would make a correct system look wrong.
void fit_to_templates(const TargetManifest& manifest, RunPlan& plan) {
  if (!plan.workload_script.empty()) return;
  refuse_copied_template(manifest, plan);
  const auto expect = [&](const std::string& operation, const std::string& field) {
    if (uses_field(manifest, plan, operation, field)) return;
    throw live::merged_client_options(manifest.client, plan.client_options)
        .error(operation, fmt::format("`client.{}` does not use {{{}}}", operation, field),
               "the checks rely on the keys and values that the workload chooses");
  };
  if (reads_list(plan)) return expect("add", "element");
  if (plan.workload == "counter" && !uses_field(manifest, plan, "add", "delta")) {
    Options& deltas = plan.workload_options;
    if (deltas.integer(deltas.has("max") ? "max" : "most", 1, 1, INT64_MAX) > 1 ||
        deltas.boolean("negative", false)) {
      expect("add", "delta");
    }
    if (!deltas.has("max") && !deltas.has("most")) deltas.set("max", 1);  // the request adds one
  }
  if (plan.workload == "queue") return expect("enqueue", "value");
  if (plan.workload == "lock") return expect("acquire", "key");
  if (plan.workload != "register" && plan.workload != "cache") return;
  expect("write", "value");
  if (sends_cas(manifest, plan)) {
    expect("cas", "to");
    refuse_unconditional_cas(manifest, plan);
  }
  Options& options = plan.workload_options;
  if (options.has("keys") || options.has("hot_key")) return;
  if (uses_field(manifest, plan, "read", "key") || uses_field(manifest, plan, "write", "key")) {
    for (const char* operation : {"read", "write"}) expect(operation, "key");
    if (sends_cas(manifest, plan)) expect("cas", "key");
    return;
  }
  options.set("keys", 1);  // the system has a single value
  if (plan.workload == "register" && !options.has("operations_per_key")) {
    options.set("operations_per_key", 1'000'000);
  }
}

// The name of a system with - for what a run folder may not be called.
std::string run_name_of(const TargetManifest& manifest) {
  std::string name = manifest.name.substr(0, 64);
  for (char& c : name) c = is_run_name({&c, 1}) ? c : '-';
  return name;
}

// A value that a flag has set has an entry without a file.
bool is_set_by_flag(const RunPlan& plan, std::string_view path) {
  const auto found = plan.places.find(path);
  return found != plan.places.end() && found->second.file.empty();
}

}  // namespace

void fill_in(Experiment& experiment, PlanSource source, std::uint64_t fresh_seed) {
  RunPlan& plan = experiment.plan;
  const TargetManifest& manifest = experiment.manifest;
  // The stored plan repeats the run from anywhere.
  if (plan.has_own_manifest())
    plan.target = std::filesystem::absolute(plan.target).lexically_normal();
  if (plan.name.empty()) plan.name = run_name_of(manifest);
  if (plan.workload.empty() && !manifest.workloads.empty()) {
    plan.workload = manifest.workloads.front();
    plan.places["run.workload"] = {manifest.file};
  }
  // A flag may name a file that lies beside the manifest, by the name that it has there.
  const bool is_listed = std::ranges::count(manifest.workloads, plan.workload) > 0;
  if (is_listed && is_script_name(plan.workload) && is_set_by_flag(plan, "run.workload") &&
      !std::filesystem::exists(plan.workload)) {
    plan.places["run.workload"] = {manifest.file};
  }
  if (!manifest.workloads.empty() && plan.workload == manifest.workloads.front()) {
    Options options = manifest.workload_options;
    options.take(plan.workload_options);
    if (!manifest.workload_options.entries().empty()) plan.workload_options = std::move(options);
  }
  // Each request costs an application several more, all on this host.
  if (is_application(manifest) && !plan.is_given(&RunPlan::rate)) plan.rate = 100;
  leave_out_missing(manifest.lacks, plan);
  leave_out_missing(live::operations_without_template(manifest, plan), plan);
  retire_rows_early(manifest, plan);
  decide_on_copies(manifest, plan);
  decide_on_pages(manifest, plan);
  fit_to_templates(manifest, plan);
  decide_on_merged_reads(manifest, plan);
  decide_on_idempotent_locks(manifest, plan);
  if (!plan.seed) plan.seed = fresh_seed;
  refuse_unknown_backend(plan.backend, place_of(plan, "run.backend"));  // it has defaults, too
  check_backend_options(plan);
  if (traits_of(plan.backend).runs_in_vm && source == PlanSource::flags) fit_to_emulator(plan);
  const bool has_default_faults = source == PlanSource::flags && !plan.has_given_faults;
  if (has_default_faults) plan.faults = default_faults(plan, manifest);
  const live::Backend* const live = live::find_backend(plan.backend);
  if (live != nullptr && !experiment.machines.make) experiment.machines = live->read(plan);
  const bool counts_nodes = plan.is_given(&RunPlan::nodes);
  if (!counts_nodes) {
    plan.nodes = std::clamp(plan.nodes, manifest.fewest_nodes, manifest.most_nodes);
  }
  if (manifest.ready_within.count() > 0 && !plan.is_given(&RunPlan::ready)) {
    plan.ready = manifest.ready_within;
  }
  fit_to_machines(plan, experiment.machines.machines, counts_nodes);
  // A node without a client would never be read.
  if (plan.has_own_nodes() && !plan.is_given(&RunPlan::clients) && manifest.services.empty() &&
      plan.workload_script.empty() && !traits_of(plan.backend).is_deterministic) {
    plan.clients = std::max(plan.clients, plan.nodes);
  }
  if (has_default_faults) leave_out_idle(manifest, plan);
  promise_consistency(plan, manifest);
  decide_on_transfers(manifest, plan);
  const bool is_given = plan.convergence.count() > 0;
  // What a search has found says `progress_ms = 0`, and repeats only so. A live plan says it too.
  const bool settles_progress =
      plan.is_given(&RunPlan::progress) && !is_set_by_flag(plan, "run.backend");
  if (traits_of(plan.backend).is_simulated && !settles_progress) promise_progress(plan, manifest);
  if (skipped_deadlines(plan, manifest).empty()) promise_convergence(plan, manifest);
  if (!is_given && plan.convergence.count() > 0) {
    plan.convergence += delay_of(manifest.convergence, plan) + convergence_delay(plan, manifest);
  }
  allow_for_background_work(manifest, plan);
}

}  // namespace faultrig
