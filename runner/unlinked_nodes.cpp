#include "runner/unlinked_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/possible_anomaly.hpp"
#include "checkers/strings.hpp"
#include "harness/run/setup_check.hpp"
#include "reports/story/manifest_hints.hpp"

namespace faultrig {
namespace {

// Whether the manifest is written for several nodes. To generate distinct IDs, they need not know
// each other, but only their own names.
bool describes_cluster(const TargetManifest& manifest, std::string_view workload) {
  std::vector<std::string> texts = manifest.command;
  const auto add = [&](const std::vector<std::string>& words) {
    texts.insert(texts.end(), words.begin(), words.end());
  };
  add(manifest.setup);
  for (const NodeCommand& process : manifest.processes) add(process.command);
  for (const auto& [name, value] : manifest.environment) texts.push_back(value);
  for (const NodeFile& file : manifest.files) texts.push_back(file.text);
  return !manifest.bootstrap.empty() || std::ranges::any_of(texts, [&](const std::string& text) {
    return strings::contains_any(text, {"{nodes", "{peers", "{others", "{address:"}) ||
           (workload == "unique_ids" && strings::contains_any(text, {"{node}", "{id}"}));
  });
}

// Returns why the nodes seem to be copies of a single server, or an empty string.
std::string why_unlinked(const JudgedRun& run, const TargetManifest& manifest) {
  const RunPlan& plan = run.record.plan;
  // A plan that faultrig wrote states the default too, as for the runs of a search.
  const bool has_chosen_size = plan.is_given(&RunPlan::nodes) && plan.nodes != RunPlan().nodes;
  if (has_chosen_size || !may_be_single_server(plan, manifest) ||
      !shows_separate_nodes(run.history.operations(), plan.workload)) {
    return "";
  }
  return fmt::format(
      "the {} nodes seem to be separate servers: none showed the effect of a request to another, "
      "and the manifest does not tell them about each other. For a single server, set `nodes = 1` "
      "in the manifest; for a cluster, state its size there",
      plan.nodes);
}

}  // namespace

bool may_be_single_server(const RunPlan& plan, const TargetManifest& manifest) {
  const TargetManifest any_size;
  return has_user_setup(plan, manifest) && manifest.services.empty() &&
         manifest.fewest_nodes == any_size.fewest_nodes &&
         manifest.most_nodes == any_size.most_nodes && !describes_cluster(manifest, plan.workload);
}

void doubt_unlinked_nodes(JudgedRun& run, const TargetManifest& manifest) {
  const auto is_crash = [](const Verdict& verdict) {
    return verdict.checker == checks::crashes && verdict.validity == Validity::invalid;
  };
  if (run.judgement.validity != Validity::invalid ||
      std::ranges::any_of(run.judgement.verdicts, is_crash)) {
    return;
  }
  const std::string why = why_unlinked(run, manifest);
  if (!why.empty()) downgrade_anomalies(why, run.judgement, UnknownCause::undecided);
}

void warn_of_unlinked_nodes(JudgedRun& run, const TargetManifest& manifest) {
  if (run.judgement.validity != Validity::valid) return;
  std::string why = why_unlinked(run, manifest);
  if (!why.empty()) run.record.warnings.push_back(std::move(why));
}

}  // namespace faultrig
