#include "runner/cache_misses.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "checkers/guarded_check.hpp"
#include "checkers/invariants/applications.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/manifest_services.hpp"
#include "workloads/applications.hpp"

namespace faultrig {
namespace {

// A cache that only keeps the absence of a value for too long has never shown that value.
bool has_lost_values(std::span<const Operation> operations) {
  std::map<std::pair<std::string, std::optional<Value>>, std::int64_t> first_values;
  for (const Operation& read : operations) {
    if (read.f != "read" || read.outcome != Outcome::ok) continue;
    const std::pair node_and_key(read.node, read.key);
    if (!read.output.is_nil()) {
      first_values.try_emplace(node_and_key, read.completed_at);
    } else if (first_values.contains(node_and_key) &&
               first_values.at(node_and_key) < read.invoked_at) {
      return true;
    }
  }
  return false;
}

// As in "cache: GET price:{key}", where `cache` is a bundled server.
bool reads_from_recipe(const TargetManifest& manifest, const Options& client) {
  return std::ranges::any_of(manifest.services, [&](const Service& service) {
    return !service.recipe.empty() && client.text("read", "").starts_with(service.name + ":");
  });
}

}  // namespace

void doubt_cache_misses(JudgedRun& run, const TargetManifest& manifest, const Options& client) {
  const RunPlan& plan = run.record.plan;
  if (plan.workload != "cache" || plan.workload_options.has("misses") ||
      (is_application(manifest) && !reads_from_recipe(manifest, client)) ||
      !has_anomalies_only_in(run.judgement, {freshness_check}) ||
      !has_lost_values(run.history.operations())) {
    return;
  }
  const auto checker = make_freshness_checker(max_staleness_of(plan), CacheMisses::allowed);
  if (guarded_check(*checker, run.history, budget_of(plan)).validity == Validity::invalid) return;
  downgrade_anomalies(
      "no read returned an old value, but some found none; set `workload.misses` to true if the "
      "cache may evict or lose values, and to false if it may not",
      run.judgement, UnknownCause::undecided);
}

}  // namespace faultrig
