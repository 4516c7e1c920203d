#include "campaign/search/variation.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "campaign/branches.hpp"
#include "checkers/models/catalog.hpp"
#include "experiment/promises.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/secret.hpp"
#include "harness/random.hpp"
#include "harness/run/setup_check.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/long_faults.hpp"
#include "runner/backend.hpp"
#include "runner/unlinked_nodes.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// The speed of the clocks is chosen for this many requests a second, and is lower for more.
constexpr int light_rate = 50;
// Small clusters cost less, and one fault takes them closer to losing their quorum.
constexpr int light_nodes = 3;

// Within their families these would be drawn too seldom, and no other kind has their effect.
std::string group_name_of(const FaultDescription& fault) {
  if (fault.name == "disk-full") return "disk-error";
  const bool is_apart = fault.use == FaultUse::named || fault.name == "packet-loss";
  return is_apart ? fault.name : fault.family_name();
}

void set_rate(RunPlan& plan, int rate) {
  plan.rate = rate;
  plan.given.emplace_back(&RunPlan::rate);
}

Options& family_options(RunPlan& plan, const std::string& family) {
  const std::string table = "nemesis." + family;
  const auto found = std::ranges::find(plan.fault_options, table, &Options::table);
  return found != plan.fault_options.end() ? *found : plan.fault_options.emplace_back("", table);
}

void set_unless_given(Options& options, const std::string& name, Value value) {
  if (!options.has(name)) options.set(name, std::move(value));
}

// Adds a fault that lasts until the end of the run. A user's setup first gets some time without it,
// since many mistakes are recognized by what happens before the first fault.
Options& add_probe_fault(RunPlan& plan, const char* kind) {
  Options& step = plan.fault_script.emplace_back("", "nemesis.script");
  step.set("fault", kind);
  step.set("for_ms", plan.duration.count());
  if (plan.has_own_system()) {
    const milliseconds delay = plan.duration / 4;
    step.set("at_ms", delay.count());
    plan.duration += delay;
  }
  return step;
}

}  // namespace

PlanVariation::PlanVariation(RunPlan asked, PlanSource source, Experiment resolved,
                             milliseconds max_duration)
    : asked_(std::move(asked)),
      source_(source),
      max_duration_(max_duration),
      default_(std::move(resolved)),
      varies_faults_(!asked_.has_given_faults && asked_.faults.empty() && !is_scripted(asked_)) {
  if (varies_faults_) find_groups();
  if (is_unspecified(&RunPlan::workload) && asked_.workload.empty()) find_workloads();
}

// A system may serve a workload without promising what its checker looks for.
void PlanVariation::find_workloads() {
  for (const std::string& name : default_.manifest.workloads) {
    RunPlan plan = seeded(1);
    set_workload(plan, name);
    try {
      const Experiment tried = resolve_variant(std::move(plan), source_, default_);
      const bool is_promised =
          promise_warnings(tried.plan, tried.workload(), tried.manifest).empty();
      if (is_promised || name == default_.plan.workload) workloads_.push_back(name);
    } catch (const UsageError&) {
      continue;  // it does not fit the rest of the plan
    }
  }
}

bool PlanVariation::checks_responses() const {
  // A script without a checker may be there to provoke crashes or to break rules.
  return workloads_.size() > 1 || is_script_name(default_.plan.workload) ||
         default_.workload().judges_answers;
}

void PlanVariation::set_workload(RunPlan& plan, const std::string& name) const {
  plan.workload = name;
  plan.places["run.workload"] = {default_.manifest.file};  // a script lies beside the manifest
}

void PlanVariation::find_groups() {
  for (const FaultDescription& fault : fault_catalog()) {
    if (fault.use == FaultUse::scripted) continue;
    if (fault.use == FaultUse::unpromised) {
      left_out_[fault.name] =
          "few systems are designed to survive this; name it in --faults to try it";
      unsupported_.insert(fault.name);
      continue;
    }
    if (fault.seeks_leader && default_.manifest.leader_event.empty()) {
      left_out_[fault.name] = "the manifest does not say how to identify the leader ([roles])";
      continue;
    }
    RunPlan plan = seeded(1);
    plan.faults = {fault.name};
    plan.has_given_faults = true;
    try {
      resolved(std::move(plan));
    } catch (const UsageError& error) {
      // The message begins with the kind, and kinds with one reason are listed together.
      const std::string prefix = "fault `" + fault.name + "` ";
      left_out_[fault.name] =
          error.message.substr(error.message.starts_with(prefix) ? prefix.size() : 0);
      unsupported_.insert(fault.name);
      continue;
    }
    const std::string name = group_name_of(fault);
    auto group = std::ranges::find(groups_, name, &FaultGroup::name);
    if (group == groups_.end()) group = groups_.insert(group, {name, {}});
    group->kinds.push_back(fault.name);
  }
  std::ranges::stable_partition(groups_,
                                [](const FaultGroup& group) { return group.name == "link"; });
}

std::vector<std::string> PlanVariation::isolation_workloads() const {
  const std::string protocol = default_.manifest.client.text("protocol", "");
  if (protocol != "postgres" && protocol != "mysql") return {};
  std::vector<std::string> names;
  for (const char* name : {"append", "predicate"}) {
    if (std::ranges::count(workloads_, name) > 0 || default_.plan.workload == name) {
      names.emplace_back(name);
    }
  }
  return names;
}

bool PlanVariation::has_group(std::string_view name) const {
  return std::ranges::count(groups_, name, &FaultGroup::name) > 0;
}

std::optional<int> PlanVariation::fixed_speed() const {
  const RunPlan& plan = default_.plan;
  // Limits and challenges are about latencies, which include CPU time.
  const bool measures_time = !plan.limits.empty() || !plan.availability.empty() ||
                             !plan.challenge.empty() || may_have_deadlines(plan, default_.manifest);
  const bool can_be_fast = traits_of(plan.backend).runs_in_namespaces &&
                           backend_cannot(plan.backend, Capability::stall).empty();
  if (can_be_fast && !measures_time && !backend_options(plan, plan.backend).has("speed")) {
    return std::nullopt;
  }
  return clock_speed(plan);
}

void PlanVariation::leave_out(Capability need, const std::string& reason) {
  for (FaultGroup& group : groups_) {
    std::erase_if(group.kinds, [&](const std::string& kind) {
      // Like a power failure, a slow sync only tests a system that syncs.
      const bool is_alike = need == Capability::power && kind == "disk-slow";
      if (!is_alike && std::ranges::count(find_fault(kind)->needs, need) == 0) return false;
      left_out_[kind] = reason;
      return true;
    });
  }
  std::erase_if(groups_, [](const FaultGroup& group) { return group.kinds.empty(); });
}

RunPlan PlanVariation::resolved(RunPlan plan) const {
  return resolve_variant(std::move(plan), source_, default_).plan;
}

void PlanVariation::trap_waits() {
  set_unless_given(own_backend_options(asked_), "trap_waits", true);
}

RunPlan PlanVariation::seeded(std::uint64_t seed) const {
  RunPlan plan = asked_;
  plan.seed = seed;
  plan.clear_expectation();  // it is that of the whole campaign
  if (!is_scripted(asked_) && has_user_setup(default_.plan, default_.manifest)) {
    plan.nemesis_options.set("generated", true);  // for the probes and shrunk plans made from it
  }
  return plan;
}

void PlanVariation::try_change(RunPlan& plan, const std::function<void(RunPlan&)>& change) const {
  RunPlan changed = plan;
  change(changed);
  try {
    resolved(changed);
  } catch (const UsageError&) {
    return;
  }
  plan = std::move(changed);
}

RunPlan PlanVariation::smoke_test(std::uint64_t seed) const {
  constexpr milliseconds length{2'000};
  RunPlan plan = seeded(seed);
  plan.faults.clear();
  plan.fault_script.clear();
  plan.has_given_faults = true;
  plan.duration = std::min(plan.duration, length);
  set_nodes(plan, light_nodes);
  if (!has_own_load() && is_unspecified(&RunPlan::rate)) set_rate(plan, 100);
  const TargetManifest& manifest = default_.manifest;
  for (const VariedOption& option : manifest.varied) {
    const Value& value = manifest.options.entries().at(option.name).value;
    if (secrets_in(option.name, value).empty())
      set_unless_given(plan.target_options, option.name, value);
  }
  return resolved(std::move(plan));
}

std::optional<RunPlan> PlanVariation::sync_test(std::uint64_t seed) const {
  if (!has_group("power")) return std::nullopt;
  RunPlan plan = smoke_test(seed);
  plan.duration *= 2;  // some systems sync only once a second
  Options& step = add_probe_fault(plan, "disk-slow");
  step.set("targets", Value(Value::List{Value("all")}));
  step.set("sync_delay_ms", 1);
  if (!has_group("kill") || is_application(default_.manifest)) return plan;
  Options& kill = plan.fault_script.emplace_back("", "nemesis.script");
  kill.set("fault", "kill-one");
  kill.set("at_ms", plan.duration.count() * 19 / 20);
  kill.set("for_ms", plan.duration.count());  // so healing starts the node
  return plan;
}

std::optional<RunPlan> PlanVariation::membership_test(std::uint64_t seed) const {
  if (!has_group("membership") || left_out_.contains("leave")) return std::nullopt;
  const Random random = Random(seed).fork("variation");
  RunPlan plan = seeded(seed);
  vary_size(plan, true, random.fork("size"));
  vary_load(plan, true, random.fork("load"));
  set_clock_speed(plan);
  plan.has_given_faults = true;
  try_change(plan, [](RunPlan& changed) { changed.faults = {"leave"}; });
  return resolved(std::move(plan));
}

bool PlanVariation::is_slow_to_start() const {
  return start_time_ > std::max<Duration>(std::chrono::seconds(5), max_duration_ / 5);
}

RunPlan PlanVariation::speed_test(std::uint64_t seed, int speed, bool has_stalls) const {
  RunPlan plan = smoke_test(seed);
  plan.duration *= std::min(speed, 4);
  if (speed > 1 && !has_own_load() && is_unspecified(&RunPlan::rate)) set_rate(plan, light_rate);
  if (speed > 1) own_backend_options(plan).set("speed", speed);
  if (!has_stalls) return plan;
  Options& step = add_probe_fault(plan, "stall");
  step.set("percent", 10);
  step.set("max_ms", 1);
  return plan;
}

RunPlan PlanVariation::with_other_faults(std::uint64_t seed) {
  const Random random = Random(seed).fork("variation");
  RunPlan plan = seeded(seed);
  vary_faults(plan, random.fork("faults"));
  vary_timing(plan, random.fork("timing"));
  return resolved(std::move(plan));
}

// Now and then an application gets a run that is long enough for nemesis/long_faults.hpp.
std::optional<RunPlan> PlanVariation::with_long_faults(std::uint64_t seed) {
  constexpr milliseconds full_run{120'000}, short_run{24'000};
  if (!is_application(default_.manifest) || !is_unspecified(&RunPlan::duration) ||
      is_scripted(asked_) || max_duration_ * 2 < short_run || application_plans_++ % 16 != 1) {
    return std::nullopt;
  }
  RunPlan plan = seeded(seed);
  plan.duration = max_duration_ * 2 >= full_run ? full_run : short_run;
  if (varies_faults_) plan.faults = {"link", "kill-one", "pause-one"};
  plan.has_given_faults = true;
  return resolved(std::move(plan));
}

// Only a fault that outlasts the deadline for progress can show that it is missed.
std::optional<RunPlan> PlanVariation::with_long_partition(std::uint64_t seed) {
  const milliseconds deadline = default_.manifest.progress.fixed;
  if (deadline.count() == 0 || !default_.plan.has_own_manifest() || !has_group("partition") ||
      is_application(default_.manifest) || !is_unspecified(&RunPlan::duration) ||
      asked_.nemesis_options.has("duration_ms") || progress_plans_++ % 16 != 3) {
    return std::nullopt;
  }
  const Random random = Random(seed).fork("variation");
  RunPlan plan = seeded(seed);
  set_nodes(plan, light_nodes);
  vary_load(plan, true, random.fork("load"));
  const milliseconds length = time_to_test_failover(deadline, default_.plan.timeout);
  plan.duration = length + milliseconds(6'000);
  // The clocks stay normal, since a wait on fast ones must be repeated and would outlast the fault.
  if (plan.duration > 2 * max_duration_) return std::nullopt;
  Options& step = plan.fault_script.emplace_back("", "nemesis.script");
  step.set("fault", left_out_.contains("partition-leader") ? "partition-one" : "partition-leader");
  step.set("at_ms", 3'000);
  step.set("for_ms", length.count());
  plan.has_given_faults = true;
  try {
    return resolved(std::move(plan));
  } catch (const UsageError&) {
    return std::nullopt;  // there are too few nodes
  }
}

RunPlan PlanVariation::with_everything_varied(std::uint64_t seed) {
  if (std::optional<RunPlan> plan = with_long_faults(seed)) return *std::move(plan);
  if (std::optional<RunPlan> plan = with_long_partition(seed)) return *std::move(plan);
  const Random random = Random(seed).fork("variation");
  RunPlan plan = seeded(seed);
  // Isolation bugs need many concurrent transactions, and faults only get in their way.
  const std::vector<std::string> isolation = isolation_workloads();
  const bool tests_isolation = varies_faults_ && !isolation.empty() && plans_++ % 3 == 0;
  // An application's bugs need a request in flight when a fault comes, and so a steady load.
  const bool is_light = !tests_isolation && !is_application(default_.manifest) &&
                        random.fork("weight").chance({3, 4});
  vary_size(plan, is_light || is_slow_to_start(), random.fork("size"));
  vary_load(plan, is_light, random.fork("load"));
  set_unless_given(plan.nemesis_options, "require_all", false);  // the next run can try that kind
  if (tests_isolation) {
    const std::string& name = plans_ % 9 == 7 ? isolation.back() : isolation.front();
    try_change(plan, [&](RunPlan& changed) { set_workload(changed, name); });
    if (!has_own_load() && is_unspecified(&RunPlan::rate)) set_rate(plan, 300);
    plan.has_given_faults = true;
    return resolved(std::move(plan));
  }
  set_clock_speed(plan);
  if (is_light) {
    choose_pair(plan, random.fork("faults"));
  } else {
    vary_faults(plan, random.fork("faults"));
  }
  if (trusts_membership_) set_unless_given(plan.nemesis_options, "membership_works", true);
  vary_timing(plan, random.fork("timing"));
  return resolved(std::move(plan));
}

// Whether timing is checked depends on the workload, so it is decided for each plan.
void PlanVariation::set_clock_speed(RunPlan& plan) const {
  if (speed_ == 1 || backend_options(plan, plan.backend).has("speed")) return;
  if (may_have_deadlines(resolved(plan), default_.manifest)) {
    if (is_unspecified(&RunPlan::duration) && asked_.fault_script.empty()) {
      plan.duration = std::min(plan.duration, max_duration_);
    }
    return;
  }
  const bool is_loaded = is_unspecified(&RunPlan::rate) && plan.rate > light_rate;
  const int speed = is_loaded ? speed_ * light_rate / plan.rate : speed_;
  if (speed > 1) own_backend_options(plan).set("speed", speed);
}

void PlanVariation::set_nodes(RunPlan& plan, int nodes) const {
  // A scripted step may name a node, and given hosts or services fix their number.
  if (!is_unspecified(&RunPlan::nodes) || default_.machines.machines ||
      !asked_.fault_script.empty())
    return;
  // A size that the search chose would pass for the user's claim that this is a cluster.
  if (may_be_single_server(default_.plan, default_.manifest)) return;
  try_change(plan, [&](RunPlan& changed) {
    changed.nodes = nodes;
    changed.given.emplace_back(&RunPlan::nodes);
  });
}

void PlanVariation::vary_size(RunPlan& plan, bool is_light, Random random) const {
  using std::chrono::seconds;
  set_nodes(plan, is_light ? light_nodes : random.pick(std::vector{3, 3, 4, 5, 5}));
  if (!is_unspecified(&RunPlan::duration) || !asked_.fault_script.empty()) return;
  const seconds length(
      random.pick(is_light ? std::vector{8, 10, 12} : std::vector{10, 15, 20, 20}));
  // A slow system gets time for a few restarts, and a run that is worth its start.
  const auto min_length = std::chrono::ceil<seconds>(std::max(start_time_, 6 * restart_time_));
  plan.duration =
      std::min<milliseconds>(std::clamp(min_length, length, seconds(60)), max_duration_ * speed_);
}

// A limit on the rate or the latency is meant for the load that the plan has.
bool PlanVariation::has_own_load() const {
  return !asked_.workload_script.empty() || !asked_.challenge.empty() || !asked_.limits.empty();
}

void PlanVariation::vary_load(RunPlan& plan, bool is_light, Random random) const {
  if (!workloads_.empty()) {
    const std::string& workload = random.pick(workloads_);
    try_change(plan, [&](RunPlan& changed) { set_workload(changed, workload); });
  }
  if (has_own_load()) return;
  // Requests take most of the CPU, but snapshots and full queues need many of them.
  if (is_unspecified(&RunPlan::rate)) {
    set_rate(plan, random.pick(is_light ? std::vector{15, 20, 30}
                                        : std::vector{30, 50, 50, 100, 100, 250}));
  }
  if (is_unspecified(&RunPlan::clients)) {
    const int clients = is_light ? std::max(light_nodes, resolved(plan).nodes)
                                 : random.pick(std::vector{6, 10, 10, 20});
    try_change(plan, [&](RunPlan& changed) { changed.clients = clients; });
  }
  const auto try_option = [&](Ratio odds, const char* name, const Value& value) {
    if (!random.chance(odds) || default_.plan.workload_options.has(name)) return;
    try_change(plan,
               [&](RunPlan& changed) { set_unless_given(changed.workload_options, name, value); });
  };
  try_option({is_light ? 2U : 1U, 4}, "hot_key", true);
  if (is_light) {
    // Few requests must still meet on a key, and the only client of a node must also write.
    if (resolved(plan).workload != "register") return;
    if (!plan.workload_options.has("hot_key")) try_option({1, 1}, "keys", 2);
    return try_option({1, 1}, "readers", 0);
  }
  try_option({1, 2}, "load", "bursts");
  // A few hundred such values are megabytes of state, so that a snapshot takes many messages.
  try_option({1, 3}, "value_bytes", log_uniform(4'096, 32'768, random));
  try_option({1, 6}, "value_bytes", 1'024);
}

// The second group is the one that has met the first least often. Most bugs need a lagging node, a
// change of leader or a restart, so some groups count less.
void PlanVariation::choose_pair(RunPlan& plan, Random random) {
  if (groups_.empty()) return;
  const FaultGroup& first = groups_[turn_++ % groups_.size()];
  const auto must_be_alone = [&](const FaultGroup& group) {
    return !trusts_membership_ &&
           find_fault(group.kinds.front())->family == FaultFamily::membership;
  };
  std::vector<const FaultGroup*> others;
  for (const FaultGroup& group : groups_) {
    if (&group != &first && !must_be_alone(group)) others.push_back(&group);
  }
  random.shuffle(others);
  plan.has_given_faults = true;
  add_group(plan, first, random);
  if (others.empty() || must_be_alone(first)) return;
  const FaultGroup* const second = std::ranges::min(others, {}, [&](const FaultGroup* group) {
    const bool is_basic =
        group->name == "partition" || group->name == "kill" || group->name == "membership";
    return (2 * pairs_[{first.name, group->name}] + 1) * (is_basic ? 1 : 3);
  });
  ++pairs_[{first.name, second->name}];
  add_group(plan, *second, random);
}

void PlanVariation::vary_faults(RunPlan& plan, Random random) {
  if (groups_.empty()) return;
  std::vector<const FaultGroup*> chosen = {&groups_[turn_++ % groups_.size()]};
  const auto choose = [&](const FaultGroup& group) {
    if (std::ranges::count(chosen, &group) == 0) chosen.push_back(&group);
  };
  const auto maybe_add = [&](const char* name, Ratio odds) {
    const auto group = std::ranges::find(groups_, name, &FaultGroup::name);
    if (random.chance(odds) && group != groups_.end()) choose(*group);
  };
  // Most bugs need a lagging node, a change of leader or a restart as well. Stalls do little alone.
  maybe_add(has_group("link") ? "link" : "partition",
            {chosen.front()->name == "stall" ? 4U : 2U, 4});
  maybe_add("kill", {1, 3});
  if (chosen.size() < 3 && random.chance({1, 2})) choose(random.pick(groups_));
  maybe_add("stall", {1, 4});
  plan.has_given_faults = true;
  for (const FaultGroup* group : chosen) add_group(plan, *group, random);
}

void PlanVariation::add_group(RunPlan& plan, const FaultGroup& group, Random& random) const {
  const std::size_t before = plan.faults.size();
  const auto add = [&](const std::string& word) {
    try_change(plan, [&](RunPlan& changed) { changed.faults.push_back(word); });
  };
  if (group.kinds.size() > 1 && random.chance({1, 2})) {
    // The name of a family leaves a majority running, and the names of kinds do not.
    if (fault_family_from(group.name) && random.chance({2, 3})) add(group.name);
    if (plan.faults.size() == before) std::ranges::for_each(group.kinds, add);
    return;
  }
  const FaultDescription& fault = *find_fault(random.pick(group.kinds));
  add(fault.name);
  if (plan.faults.size() == before) return;
  for (const FaultParameter& parameter : fault.parameters) {
    if (parameter.usual_high == 0 || parameter.always_drawn) continue;
    const std::int64_t amount = draw_amount(parameter, random);
    try_change(plan, [&](RunPlan& changed) {
      set_unless_given(family_options(changed, fault.family_name()), parameter.name, amount);
    });
  }
}

void PlanVariation::vary_timing(RunPlan& plan, Random random) const {
  if (is_scripted(plan)) return;
  // Otherwise a slow system may never serve a client, and the run would show nothing.
  if (!plan.faults.empty() && !plan.nemesis_options.has("interval_ms")) {
    set_unless_given(plan.nemesis_options, "keep_service", true);
  }
  // By default a fault waits until clients are served again, which suits slow systems.
  if (random.chance({1, 3})) return;
  std::set<std::string> families;
  for (const std::string& word : plan.faults) {
    if (word == "stall") continue;  // it stays active, so that it meets the other faults
    const FaultDescription* const kind = find_fault(word);
    families.insert(kind != nullptr ? kind->family_name() : word);
  }
  for (const std::string& family : families) {
    // A node needs time to serve between two restarts, and to stop after a SIGTERM.
    const bool restarts = family == "kill" || family == "power" || family == "maintenance";
    const std::int64_t restart_ms =
        restarts ? restart_time_ * clock_speed(plan) / milliseconds(1) : 0;
    const std::pair<const char*, std::int64_t> times[] = {
        {"interval_ms", restart_ms + log_uniform(150, 2'500, random)},
        {"duration_ms", log_uniform(150, family == "maintenance" ? 10'000 : 4'000, random)}};
    for (const auto& [name, length] : times) {
      if (plan.nemesis_options.has(name)) continue;
      set_unless_given(family_options(plan, family), name, length);
    }
  }
  if (families.empty()) return;
  if (!random.chance({1, 3})) return;
  try_change(plan, [](RunPlan& changed) {
    set_unless_given(changed.nemesis_options, "trigger", "leader");
  });
}

}  // namespace faultrig
