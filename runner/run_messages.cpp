#include "runner/run_messages.hpp"

#include <algorithm>
#include <cstring>

#include "checkers/history/json.hpp"
#include "experiment/simulated_run.hpp"
#include "experiment/targets.hpp"
#include "harness/errors.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/store.hpp"
#include "live/stepped/program_pool.hpp"
#include "reports/page/story_card.hpp"
#include "runner/bundled.hpp"
#include "runner/captured_messages.hpp"
#include "runner/read_logs.hpp"
#include "runner/transcript_writer.hpp"

namespace faultrig {
namespace {

std::optional<MessageLog> messages_of(const Report& report, const std::filesystem::path& folder) {
  const std::optional<Time> until = messages_wanted_until(report);
  if (!until || report.record == nullptr) return std::nullopt;
  const RunPlan& plan = report.record->plan;
  try {
    if (!report.record->simulation) {
      std::optional<MessageLog> log;
      if (plan.capture && !folder.empty())
        log = captured_messages(folder, *until, report.operations);
      const SimulatedTarget* target =
          log ? find_simulated_target(find_target(plan.target)) : nullptr;
      if (target != nullptr) log->topics = target->topics;
      return log;
    }
    const ReadySimulation simulation = read_simulation(plan, find_target(plan.target));
    if (auto log = messages_again(simulation, *report.record, *until)) return log;
    if (behind_stdio(simulation.manifest.command).empty()) return std::nullopt;
    const live::NewProcessScope new_processes;  // slower, but global variables do not carry over
    return messages_again(simulation, *report.record, *until);
  } catch (const UsageError&) {
    return std::nullopt;  // of a target that is gone, or of a release that knew other options
  }
}

}  // namespace

PageExtras::PageExtras(const Report& report, const std::filesystem::path& folder)
    : messages_(messages_of(report, folder)) {
  if (folder.empty()) return;
  if (report.validity == Validity::invalid) transcript_ = read_transcript(folder);
  std::optional<TargetManifest> manifest;
  try {
    if (report.record != nullptr) manifest = find_target(report.record->plan.target);
  } catch (const UsageError&) {
    // Then nobody knows who led.
  }
  logs_ = read_node_logs(folder, manifest ? &*manifest : nullptr);
}

void PageExtras::lend_to(Report& report) const {
  report.messages = messages_ ? &*messages_ : nullptr;
  report.logs = &logs_;
  report.transcript = transcript_ ? &*transcript_ : nullptr;
}

}  // namespace faultrig
