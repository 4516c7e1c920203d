#include "runner/unlinked_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/possible_anomaly.hpp"
#include "checkers/strings.hpp"
#include "reports/story/manifest_hints.hpp"

namespace faultrig {
namespace {

bool links_its_nodes(const TargetManifest& manifest) {
  std::vector<std::string> texts = manifest.command;
  const auto add = [&](const std::vector<std::string>& words) {
    texts.insert(texts.end(), words.begin(), words.end());
  };
  add(manifest.setup);
  for (const NodeCommand& process : manifest.processes) add(process.command);
  for (const auto& [name, value] : manifest.environment) texts.push_back(value);
  for (const NodeFile& file : manifest.files) texts.push_back(file.text);
  return !manifest.bootstrap.empty() || std::ranges::any_of(texts, [](const std::string& text) {
    return strings::contains_any(text, {"{nodes", "{peers", "{others", "{address:"});
  });
}

}  // namespace

void doubt_unlinked_nodes(JudgedRun& run, const TargetManifest& manifest) {
  const RunPlan& plan = run.record.plan;
  const auto is_crash = [](const Verdict& verdict) {
    return verdict.checker == checks::crashes && verdict.validity == Validity::invalid;
  };
  if (run.judgement.validity != Validity::invalid || plan.is_given(&RunPlan::nodes) ||
      manifest.fewest_nodes > 1 || !manifest.services.empty() || links_its_nodes(manifest) ||
      std::ranges::any_of(run.judgement.verdicts, is_crash) ||
      !shows_separate_nodes(run.history.operations(), plan.workload)) {
    return;
  }
  downgrade_anomalies(
      fmt::format(
          "the {} nodes seem to be separate servers: none returned what was written through "
          "another, and the manifest does not tell them about each other. For a single "
          "server, set `nodes = 1` in the manifest; for a cluster, state its size",
          plan.nodes),
      run.judgement, UnknownCause::undecided);
}

}  // namespace faultrig
