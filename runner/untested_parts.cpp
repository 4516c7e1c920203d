#include "runner/untested_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/plan/manifest_services.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// `exactly_once` has this figure in its verdict.
void note_watch_for_duplicates(RunRecord& record) {
  constexpr std::string_view workloads[] = {"set", "counter", "bank"};
  if (!strings::is_among(record.plan.workload, workloads) || record.faults.empty() ||
      !record.healed || !record.final_reads) {
    return;
  }
  record.hints.push_back(fmt::format("watched for late duplicates for {} after healing",
                                     seconds(record.final_reads->begun - *record.healed)));
}

void note_unkilled_databases(RunRecord& record, const TargetManifest& manifest) {
  std::vector<NodeName> killed;
  for (const FaultRecord& fault : record.faults) {
    if (fault.took_effect && (fault.family == "kill" || fault.family == "power"))
      killed.insert(killed.end(), fault.targets.begin(), fault.targets.end());
  }
  if (killed.empty() || is_scripted(record.plan)) return;
  std::vector<std::string> names;
  for (const Service& service : manifest.services) {
    if (!service.recipe.empty() && !service.is_spared &&
        replicas_among(killed, service.name).empty())
      names.push_back(service.name);
  }
  if (names.empty()) return;
  record.hints.push_back(fmt::format(
      "no kill hit {}, so no restart was tested there; try a longer --duration", listed(names)));
}

void warn_of_unfinished_rows(RunRecord& record, const TargetManifest& manifest, std::size_t rows) {
  const auto is_worker = [&](const Service& one) { return is_background_worker(manifest, one); };
  if (rows == 0 || std::ranges::none_of(manifest.services, is_worker)) return;
  record.warnings.push_back(fmt::format(
      "{} counted as done despite a status such as \"pending\"; to check that the worker finishes "
      "them, have `client.read` return only finished rows",
      counted(rows, "row")));
}

}  // namespace

void note_untested_parts(JudgedRun& run, const TargetManifest& manifest,
                         const live::ClientRun& clients) {
  if (run.judgement.validity != Validity::valid || !is_application(manifest)) return;
  note_watch_for_duplicates(run.record);
  note_unkilled_databases(run.record, manifest);
  warn_of_unfinished_rows(run.record, manifest, clients.unfinished_rows);
}

}  // namespace faultrig
