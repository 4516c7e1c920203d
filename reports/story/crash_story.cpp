#include "reports/story/crash_story.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/crash/crash_scanner.hpp"
#include "harness/plan/compose_name.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// A process often dies just after a fault has ended, for example while it restarts.
constexpr Duration fault_aftermath = std::chrono::seconds(1);
constexpr std::size_t max_warning_length = 140;  // of the message; verdict.json has all of it
constexpr std::size_t max_listed_assertions = 50;

std::string what_happened(const Crash& crash) {
  return crash.node + (crash.exit.empty() ? " failed an assertion" : " crashed");
}

std::string occurrences(const Crash& crash) {
  return fmt::format("{} times, on {}", crash.count, listed(crash.nodes));
}

std::vector<std::string> excerpt_of(const Crash& crash) {
  std::vector<std::string> lines;
  for (const std::string& frame : crash.stack) lines.push_back("at " + frame);
  if (!crash.log.empty() && !crash.exit.empty()) lines.emplace_back("From the end of its log:");
  lines.insert(lines.end(), crash.log.begin(), crash.log.end());
  return lines;
}

constexpr std::size_t groups_in_excerpt = 4, frames_in_excerpt = 3, max_frame_length = 200;

std::vector<std::string> thread_lines(std::span<const ThreadGroup> groups, std::size_t max_frames) {
  std::vector<std::string> lines;
  for (const ThreadGroup& group : groups) {
    lines.push_back(
        shown(fmt::format("{}{}{}{}", counted(static_cast<std::uint64_t>(group.count), "thread"),
                          group.name.empty() ? "" : fmt::format(" ({})", group.name),
                          group.state.empty() ? "" : ": ", group.state),
              max_frame_length));
    for (std::size_t i = 0; i < std::min(max_frames, group.frames.size()); ++i) {
      lines.push_back("  at " + shown(group.frames[i], max_frame_length));
    }
  }
  return lines;
}

bool has_blocked_thread(const NodeRecord& node) {
  return !node.threads.empty() && node.threads.front().is_blocked;
}

}  // namespace

std::string crash_summary(const Crash& crash) {
  return fmt::format("{} at {}: {}{}", what_happened(crash), seconds(crash.at), crash.message,
                     crash.count > 1 ? " (" + occurrences(crash) + ")" : "");
}

const CrashList* failures_of(std::string_view checker, const RunRecord& record) {
  const CrashList* failures = nullptr;
  if (checker == checks::crashes && record.crashes) failures = &*record.crashes;
  if (checker == checks::assertions && record.assertions) failures = &record.assertions->failed;
  return failures == nullptr || failures->distinct.empty() ? nullptr : failures;
}

bool has_crashed(const RunRecord& record, const NodeName& node) {
  return record.crashes && std::ranges::any_of(record.crashes->distinct, [&](const Crash& crash) {
           return std::ranges::count(crash.nodes, node) > 0;
         });
}

void explain_crashes(const CrashList& failures, const RunRecord& record, Chapter& chapter) {
  const Crash& first = failures.distinct.front();
  const bool has_exited = !first.exit.empty();
  chapter.headline = fmt::format("{}: {}", what_happened(first), first.message);
  chapter.when = "at " + seconds(first.at);
  chapter.excerpt = excerpt_of(first);
  chapter.steps = {
      has_exited ? fmt::format("The process ended with {} at {}. Its log is nodes/{}/log.txt.",
                               first.exit, seconds(first.at), first.node)
                 : fmt::format("The node reported it at {}.", seconds(first.at))};
  if (first.count > 1) chapter.steps.emplace_back("It happened " + occurrences(first) + ".");
  const auto last_fault =
      std::find_if(record.faults.rbegin(), record.faults.rend(), [&](const FaultRecord& fault) {
        return fault.took_effect && fault.started <= first.at &&
               std::ranges::count(fault.targets, first.node) > 0;
      });
  // A more recent one is listed among the active faults.
  if (last_fault != record.faults.rend() &&
      last_fault->ended.value_or(Time::max()) < first.at - fault_aftermath) {
    chapter.steps.emplace_back(fmt::format("The last earlier fault on {} was #{} {}.", first.node,
                                           last_fault->id, fault_clause(*last_fault)));
  }
  // It may have damaged the data, whatever came after it.
  const auto last_stop = std::find_if(last_fault, record.faults.rend(), [&](const auto& fault) {
    return fault.took_effect && fault.kills_nodes() &&
           std::ranges::count(fault.targets, first.node) > 0;
  });
  if (last_stop != record.faults.rend() && last_stop != last_fault) {
    chapter.steps.emplace_back(fmt::format("The last fault that stopped {} was #{} {}.", first.node,
                                           last_stop->id, fault_clause(*last_stop)));
  }
  for (const NodeRecord& node : record.nodes) {
    if (!has_exited || node.down_at_end.empty()) continue;
    chapter.steps.emplace_back(node.name + " was still down at the end of the run.");
  }
  for (const Crash& other : std::span(failures.distinct).subspan(1)) {
    chapter.steps.emplace_back("Also, " + crash_summary(other));
    const std::vector<std::string> lines = excerpt_of(other);
    if (lines.empty()) continue;
    chapter.details.push_back(
        {crash_summary(other), {}, {}, {}, fmt::format("    {}\n", fmt::join(lines, "\n    "))});
  }
  Operation moment;
  moment.invoke_time = first.at - fault_aftermath;
  moment.complete_time = first.at;
  moment.node = first.node;
  chapter.faults = active_faults(record, std::span(&moment, 1));
  const auto had_ended = [&](const ActiveFault& fault) {
    return fault.record->ended.value_or(Time::max()) < first.at;
  };
  chapter.are_faults_earlier =
      !chapter.faults->empty() && std::ranges::all_of(*chapter.faults, had_ended);
  const bool is_service = std::ranges::any_of(record.nodes, [&](const NodeRecord& node) {
    return node.name == first.node && !node.service.empty();
  });
  if (has_exited && is_service && !suggests_programming_error(first.message) &&
      suggests_outage(first.message)) {
    chapter.suggestions.emplace_back(
        "If this service is meant to exit when a dependency fails, add the message to "
        "`crashes.allow_patterns`.");
  }
  chapter.false_alarms = {
      has_exited
          ? FalseAlarm{"A deliberate exit",
                       "if the system is meant to stop this way, allow it with "
                       "`crashes.allow_patterns` or `crashes.allow_status` in its manifest."}
          : FalseAlarm{"The assertion", "only if it asserts more than the system guarantees."}};
}

std::vector<std::string> crash_warnings(const RunRecord& record) {
  std::vector<std::string> warnings;
  std::vector<Crash> tracebacks = record.tracebacks.distinct;
  // Rare errors come first, except that a system which never recovers keeps logging why.
  const bool is_down = record.recovery && record.recovery->unserved_since;
  std::ranges::stable_sort(tracebacks, {}, [&](const Crash& traceback) {
    return std::pair(!suggests_programming_error(traceback.message),
                     is_down ? -traceback.count : traceback.count);
  });
  for (const Crash& traceback : tracebacks) {
    // A compose file's services may have been restarted unseen until then.
    const bool is_from_start = traceback.exit.empty() && names_compose_file(record.plan.target) &&
                               traceback.at - std::chrono::seconds(1) <= record.ready;
    warnings.push_back(
        fmt::format("{} logged {} and {}, first at {}: {}", listed(traceback.nodes),
                    counted(static_cast<std::uint64_t>(traceback.count), "traceback"),
                    is_from_start                ? "kept running or was restarted"
                    : traceback.exit.empty()     ? "kept running"
                    : traceback.nodes.size() > 1 ? "at least one exited soon after"
                                                 : "exited soon after",
                    seconds(traceback.at), shortened(traceback.message, max_warning_length)));
  }
  if (record.assertions && !record.assertions->not_covered.empty()) {
    const std::vector<std::string>& all = record.assertions->not_covered;
    const std::span listed_ones(all.data(), std::min(all.size(), max_listed_assertions));
    warnings.push_back(fmt::format("{} not covered: {}{}", counted(all.size(), "assertion"),
                                   fmt::join(listed_ones, "; "),
                                   listed_ones.size() < all.size() ? "; see verdict.json" : ""));
  }
  return warnings;
}

void explain_threads(const RunRecord& record, const NodeName& subject, Chapter& chapter) {
  const auto interest = [&](const NodeRecord& node) {
    if (node.threads.empty()) return 0;
    return 1 + (has_blocked_thread(node) ? 2 : 0) + (node.name == subject ? 1 : 0);
  };
  const auto first = std::ranges::max_element(record.nodes, {}, interest);
  if (first == record.nodes.end() || first->threads.empty()) return;
  std::vector<ThreadGroup> groups = first->threads;
  if (has_blocked_thread(*first)) {
    std::erase_if(groups, [](const ThreadGroup& group) { return !group.is_blocked; });
  }
  groups.resize(std::min(groups.size(), groups_in_excerpt));
  std::vector<std::string> lines = thread_lines(groups, frames_in_excerpt);
  lines.insert(
      lines.begin(),
      fmt::format("{0} of {1} at the end (all are in nodes/{1}/threads.txt):",
                  has_blocked_thread(*first) ? "Blocked threads" : "Threads", first->name));
  // The idle threads of a database say nothing about the application in front of it.
  const bool is_bystander =
      interest(*first) == 1 && std::ranges::count(record.unasked_services, first->service) > 0;
  if (!is_bystander) chapter.excerpt.insert(chapter.excerpt.begin(), lines.begin(), lines.end());
  for (const NodeRecord& node : record.nodes) {
    if (node.threads.empty()) continue;
    chapter.details.push_back(
        {"Threads of " + node.name,
         {},
         {},
         {},
         fmt::format("    {}\n", fmt::join(thread_lines(node.threads, SIZE_MAX), "\n    "))});
  }
}

std::string crash_site_summary(const std::vector<CrashSite>& sites) {
  constexpr std::size_t max_named = 2;
  std::vector<std::string> missed;
  for (const CrashSite& site : sites) {
    if (site.hits == 0) missed.push_back(site.name);
  }
  const std::size_t count = missed.size();
  std::string text = fmt::format("{} of {} hit", sites.size() - count, sites.size());
  if (count == 0) return text;
  if (count > max_named) {
    missed.resize(max_named);
    missed.push_back(fmt::format("{} more", count - max_named));
  }
  return text + "; not hit: " + listed(missed);
}

std::vector<std::string> crash_site_lines(const std::vector<CrashSite>& sites) {
  std::vector<std::string> lines;
  lines.reserve(sites.size());
  for (const CrashSite& site : sites) {
    lines.push_back(fmt::format("{}: seen {}, hit {}", site.name, site.seen, site.hits));
  }
  return lines;
}

}  // namespace faultrig
