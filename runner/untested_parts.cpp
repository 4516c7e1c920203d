#include "runner/untested_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/strings.hpp"
#include "experiment/unclear_effects.hpp"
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

void note_unkilled_services(RunRecord& record, const TargetManifest& manifest) {
  std::vector<NodeName> killed;
  for (const FaultRecord& fault : record.faults) {
    if (fault.took_effect && fault.kills_nodes())
      killed.insert(killed.end(), fault.targets.begin(), fault.targets.end());
  }
  if (killed.empty() || is_scripted(record.plan)) return;
  std::vector<std::string> names;
  for (const Service& service : manifest.services) {
    const bool keeps_running =
        !service.recipe.empty() || service.gets_clients || is_background_worker(manifest, service);
    if (keeps_running && !service.is_spared && replicas_among(killed, service.name).empty())
      names.push_back(service.name);
  }
  if (names.empty()) return;
  record.hints.push_back(fmt::format(
      "no kill hit {}, so no restart was tested there; try a longer --duration", listed(names)));
}

void warn_of_unfinished_rows(RunRecord& record, std::size_t rows) {
  if (rows == 0) return;
  record.warnings.push_back(fmt::format(
      "{} counted as done despite a status such as \"pending\"; to check that their work gets "
      "finished, have `client.read` return only finished rows",
      counted(rows, "row")));
}

// An idempotency key that was claimed before a crash may never be released. It may also expire
// later, and no acknowledged request is lost, so this is no anomaly.
void warn_of_stuck_requests(JudgedRun& run) {
  struct Attempts {
    const Operation *first = nullptr, *last = nullptr;
  };
  std::map<Value, Attempts> requests;
  const Operation* last_read = nullptr;
  for (const Operation& one : run.history.operations()) {
    if (one.f == "read" && one.output.is_list()) last_read = &one;
    if (one.f != "add") continue;
    requests.try_emplace(one.input, Attempts{&one}).first->second.last = &one;
  }
  if (last_read == nullptr || !run.record.healed) return;
  for (const Value& row : last_read->output.as_list()) requests.erase(row);
  std::erase_if(requests, [&](const auto& request) {
    const auto& [first, last] = request.second;
    return first->invoke_time >= run.record.healed || last->invoke_time < run.record.healed ||
           !is_declined_as_in_progress(*last);
  });
  if (requests.empty()) return;
  const auto& [element, attempts] = *requests.begin();
  run.record.warnings.push_back(fmt::format(
      "{} never took effect, and retries after healing were declined as still in progress, for "
      "request {} after {}; check that the keys of interrupted requests expire",
      counted(requests.size(), "request"), element.to_string(),
      seconds(attempts.last->invoke_time - attempts.first->invoke_time)));
}

}  // namespace

void note_untested_parts(JudgedRun& run, const TargetManifest& manifest,
                         const live::ClientRun& clients) {
  if (run.judgement.validity != Validity::valid) return;
  warn_of_unfinished_rows(run.record, clients.row_counts.unfinished);
  if (run.record.plan.workload == "exactly_once") warn_of_stuck_requests(run);
  if (!is_application(manifest)) return;
  note_watch_for_duplicates(run.record);
  note_unkilled_services(run.record, manifest);
}

}  // namespace faultrig
