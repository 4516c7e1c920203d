#include "nemesis/long_faults.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "harness/backend_traits.hpp"
#include "harness/plan/manifest_services.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using ServiceSet = std::set<std::string>;

// A shorter run has no time for long faults. One of `full_run` has time for all of them.
constexpr milliseconds min_run_with_outage{24'000}, full_run{120'000};
constexpr milliseconds brief_outage{8'000}, full_outage{15'000};
constexpr milliseconds lease_pause{35'000};  // leases and visibility timeouts are often 30 s
constexpr milliseconds long_fault_gap{2'000};
constexpr milliseconds outage_offset{2'000};

bool is_left_to_chance(const RunPlan& plan, const std::vector<FaultStreamOptions>& streams,
                       const std::string& family) {
  const auto steers = [](const Options& options) {
    return options.has("first_ms") || options.has("interval_ms") || options.has("duration_ms") ||
           options.has("targets") || options.has("trigger");
  };
  const auto own = std::ranges::find(plan.fault_options, "nemesis." + family, &Options::table);
  const auto is_family = [&](const FaultStreamOptions& stream) {
    return stream.family == family && stream.slot.empty();
  };
  return std::ranges::any_of(streams, is_family) && !steers(plan.nemesis_options) &&
         (own == plan.fault_options.end() || !steers(*own));
}

// One replica of each service, since a replicated database may need an operator after losing all.
void add_long_fault(const char* kind, const ServiceSet& services, milliseconds length,
                    const FaultScene& scene, std::vector<ScriptedFault>& script) {
  FaultOrder order;
  order.kind = kind;
  for (const std::string& service : services) {
    const std::vector<std::string> replicas = replicas_among(scene.nodes, service);
    if (replicas.empty() || scene.spared.contains(replicas.front())) continue;
    order.targets.push_back(replicas.size() == 1
                                ? replicas.front()
                                : std::string("random").append(within_service).append(service));
  }
  if (!order.targets.empty()) script.push_back({std::move(order), {}, length});
}

}  // namespace

std::vector<ScriptedFault> plan_long_faults(const RunPlan& plan, const FaultScene& scene,
                                            const std::vector<FaultStreamOptions>& streams) {
  // Limits on errors and latency are stated for the usual faults.
  const bool has_limits = !plan.limits.empty() || !plan.availability.empty();
  if (!scene.is_application || has_limits || plan.duration < min_run_with_outage) return {};
  ServiceSet dependencies, others;
  for (const std::string& text : scene.service_links.value_or(std::vector<std::string>())) {
    const std::optional<Link> link = link_from(text);
    if (!link || link->from == all_clients) continue;
    dependencies.insert(link->to);
    others.insert(link->from);
  }
  std::erase_if(others, [&](const std::string& service) { return dependencies.contains(service); });

  std::vector<ScriptedFault> script;
  bool do_outages_overlap = false;
  const bool is_full = plan.duration >= full_run;
  if (is_full && is_left_to_chance(plan, streams, "pause")) {
    add_long_fault("pause-one", others, lease_pause, scene, script);
    add_long_fault("pause-one", dependencies, lease_pause, scene, script);
  }
  if (is_left_to_chance(plan, streams, "kill")) {
    const milliseconds in_turn = std::ssize(script) * (lease_pause + long_fault_gap) +
                                 std::ssize(dependencies) * (full_outage + long_fault_gap);
    if (is_full && in_turn <= plan.duration * 4 / 5) {
      for (const std::string& service : dependencies) {
        add_long_fault("kill-one", {service}, full_outage, scene, script);
      }
    } else {
      // Some bugs need one dependency to work while another is down, as a cache's invalidation.
      std::array<ServiceSet, 2> groups;
      std::size_t count = 0;
      for (const std::string& service : dependencies) groups[count++ % 2].insert(service);
      const std::size_t pauses = script.size();
      for (const ServiceSet& group : groups)
        add_long_fault("kill-one", group, is_full ? full_outage : brief_outage, scene, script);
      do_outages_overlap = script.size() == pauses + 2;
    }
  }
  milliseconds end = plan.duration;
  for (auto fault = script.rbegin(); fault != script.rend(); ++fault) {
    fault->at = end - fault->length;
    end =
        std::exchange(do_outages_overlap, false) ? end - outage_offset : fault->at - long_fault_gap;
  }
  return script;
}

// Earlier faults must end first, and every node must fail a request after the deadline.
milliseconds time_to_test_failover(milliseconds deadline, milliseconds request_timeout) {
  constexpr milliseconds min_deadline{6'000}, overlap{3'000};
  return std::max(deadline, min_deadline) + 3 * request_timeout + overlap;
}

std::vector<ScriptedFault> plan_long_partition(const RunPlan& plan, const FaultScene& scene,
                                               const std::vector<FaultStreamOptions>& streams) {
  constexpr milliseconds time_to_reconnect{5'000};
  const milliseconds length = time_to_test_failover(scene.progress_deadline, plan.timeout);
  if (scene.progress_deadline.count() == 0 || scene.is_application || scene.nodes.size() < 3 ||
      !plan.has_own_manifest() || traits_of(plan.backend).is_simulated || !plan.limits.empty() ||
      !plan.availability.empty() || plan.duration < 2 * length ||
      std::ranges::count(plan.faults, "partition") == 0 ||
      !is_left_to_chance(plan, streams, "partition")) {
    return {};
  }
  FaultOrder order;
  order.kind = scene.knows_leader ? "partition-leader" : "partition-one";
  return {{std::move(order), plan.duration - length - time_to_reconnect, length}};
}

QuietPeriod quiet_period_for(const std::vector<ScriptedFault>& long_faults) {
  if (long_faults.empty()) return {};
  // An outage tests no reconnect of a caller that is still starting, and a pause no lease.
  const bool is_partition = long_faults.front().order.kind.starts_with("partition");
  const milliseconds restart_time{is_partition ? 0 : 3'000};
  // A run may last a moment longer than its plan says.
  return {long_faults.front().at - long_fault_gap,
          long_faults.back().at + long_faults.back().length + long_fault_gap, restart_time};
}

}  // namespace faultrig
