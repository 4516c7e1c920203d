#include "campaign/grade/seed_result.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <ranges>
#include <string_view>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/strings.hpp"
#include "experiment/findings.hpp"
#include "experiment/stuck_locks.hpp"
#include "harness/client.hpp"
#include "harness/node/message.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/run/service.hpp"
#include "nemesis/waits.hpp"
#include "reports/story/story.hpp"

namespace faultrig {
namespace {

// A crash has its own finding, `node_ended`, and costs only the items that need running nodes.
std::string first_anomaly(const JudgedRun& run) {
  std::vector<Finding> findings = findings_of(run);
  std::erase_if(findings, [](const Finding& one) { return one.check == checks::crashes; });
  return findings.front().name();
}

// A Lua workload's limits apply to all of an item's seeds together.
bool is_about_one_run(const Verdict& verdict) {
  return verdict.checker != checks::crashes && verdict.checker != limits_verdict;
}

// A run in which a node stayed down has shown nothing about safety.
Validity validity_without_crashes(const JudgedRun& run) {
  const auto is_down = [](const NodeRecord& node) { return !node.down_at_end.empty(); };
  Validity validity =
      std::ranges::any_of(run.record.nodes, is_down) ? Validity::unknown : Validity::valid;
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (is_about_one_run(verdict)) validity = worst(validity, verdict.validity);
  }
  return validity;
}

std::string first_doubt(const JudgedRun& run) {
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.validity == Validity::unknown && is_about_one_run(verdict) &&
        !verdict.reasons.empty()) {
      return verdict.reasons.front();
    }
  }
  return "";
}

bool has_error(const Operation& operation, ErrorCode code) {
  return error_prefix(operation.error.value_or("")) == error_name(static_cast<std::int64_t>(code));
}

// A `cas` may be declined and a transaction aborted, but other requests have no reason to be. Only
// the lab knows which errors the requests of a Lua workload may get.
bool avoids_work(const Operation& operation, const std::string& workload) {
  constexpr std::string_view unconditional[] = {"counter", "set", "unique_ids", "word_count",
                                                "echo"};
  if (operation.outcome == Outcome::ok) return false;
  if (strings::is_among(workload, unconditional) || has_error(operation, ErrorCode::timeout))
    return true;
  if (workload == "register" && operation.f == "write") return true;
  return (workload == "register" || workload == "lock" || workload == "kafka") &&
         (has_error(operation, ErrorCode::abort) || has_error(operation, ErrorCode::txn_conflict));
}

// Returns why no submission could have served the run's requests, or "".
std::string why_lab_prevents_service(const JudgedRun& run, const LabItem& item) {
  constexpr int min_requests = 3;
  const auto& faults = run.record.faults;
  int before_faults = 0, unsent = 0;
  bool has_success = false;
  for (const Operation& one : run.history.operations()) {
    const std::string error = one.error.value_or("");
    // This is how the kits decline a request without a handler.
    // A register's `cas` has that name in every lab, so there any text will do.
    if (has_error(one, ErrorCode::not_supported) &&
        (error.ends_with(" no " + one.f + " here") ||
         (one.f == "cas" && run.record.plan.workload == "register")) &&
        !item.requests.empty() && !strings::is_among(one.f, item.requests)) {
      return fmt::format("the workload `{}` sends `{}`, which is not among `lab.requests`",
                         run.record.plan.workload, printable(one.f));
    }
    has_success = has_success || one.outcome == Outcome::ok;
    if (!faults.empty() && one.complete_time.value_or(Time::max()) >= faults.front().started)
      continue;
    ++before_faults;
    if (strings::contains(error, "not connected in time")) ++unsent;
  }
  if (!run.record.simulation || has_success || unsent < min_requests || 2 * unsent < before_faults)
    return "";
  return "clients could not connect within the lab's `timeout_ms`; raise it above the latency";
}

bool is_malformed(const Operation& operation) {
  return operation.error && error_prefix(*operation.error) == "malformed reply";
}

void count_responses(const JudgedRun& run, SeedResult& result) {
  for (const Operation& operation : run.history.operations()) {
    RequestCounts& counts = result.answers[operation.f];
    ++counts.asked;
    if (operation.outcome == Outcome::ok) ++counts.done;
    if (!is_answered(operation)) continue;
    const bool is_rejected =
        is_malformed(operation) || avoids_work(operation, run.record.plan.workload);
    ++(is_rejected ? counts.rejected : counts.answered);
    if (is_malformed(operation) && result.malformed_response.empty())
      result.malformed_response = fmt::format("`{}` got a {}", operation.f, *operation.error);
  }
}

// Whether a node crashed after a fault had restarted it, and then stayed down.
bool has_failed_to_restart(const JudgedRun& run) {
  const RunRecord& record = run.record;
  const auto is_crash = [](const Verdict& verdict) {
    return verdict.checker == checks::crashes && verdict.validity == Validity::invalid;
  };
  if (!record.crashes || std::ranges::none_of(run.judgement.verdicts, is_crash)) return false;
  return std::ranges::any_of(record.crashes->distinct, [&](const Crash& crash) {
    const auto node = std::ranges::find(record.nodes, crash.node, &NodeRecord::name);
    const auto has_restarted_it = [&](const FaultRecord& fault) {
      return fault.kills_nodes() && fault.started <= crash.at &&
             strings::is_among(crash.node, fault.targets);
    };
    return node != record.nodes.end() && !node->down_at_end.empty() && node->end_causes.empty() &&
           std::ranges::any_of(record.faults, has_restarted_it);
  });
}

// An anomaly costs the items about safety, and what does not get on again the one about recovery:
// no defect is paid for twice. Such an item has no rules but its own, which are about recovery.
std::string failure_for(const JudgedRun& run, const LabItem& item, const UnexpectedExits& ends) {
  const RunRecord& record = run.record;
  // Its data is out of reach, which also explains any loss that the clients saw.
  if (item.guarantee == Guarantee::durable && has_failed_to_restart(run)) return node_ended;
  if (item.guarantee != Guarantee::recovers) {
    const bool is_unsafe = std::any_of(
        run.judgement.verdicts.begin(), run.judgement.verdicts.end(), [](const Verdict& verdict) {
          return verdict.validity == Validity::invalid && verdict.checker != checks::crashes &&
                 !checks::is_about_liveness(verdict.checker);
        });
    if (is_unsafe) return first_anomaly(run);
  }
  if (ends.causes.contains(EndCause::endless_forks)) return forks_endlessly;
  if (record.interrupted.cause == StopCause::flood) return floods;
  if (record.interrupted || ends.causes.contains(EndCause::too_slow)) return too_slow;
  const bool asks_for_life = item.crashes_fail || item.guarantee == Guarantee::works ||
                             item.guarantee == Guarantee::recovers;
  if (!record.ready || (asks_for_life && ends.any)) return node_ended;
  if (item.guarantee != Guarantee::recovers) {
    for (const Verdict& verdict : run.judgement.verdicts) {
      if (verdict.validity == Validity::invalid && item.liveness_checks.contains(verdict.checker))
        return verdict.checker;
    }
    return "";
  }
  const bool has_own_rules = !record.plan.rules.empty() || has_waits(record.plan);
  if (has_own_rules && !record.broken_invariants.empty()) return first_anomaly(run);
  for (const Verdict& verdict : run.judgement.verdicts) {
    const bool is_about_service = checks::is_about_liveness(verdict.checker) ||
                                  verdict.checker == checks::service_limits ||
                                  verdict.checker == checks::availability;
    if (verdict.validity == Validity::invalid && is_about_service) return verdict.checker;
  }
  return record.reads_at_end && !record.recovered ? "no recovery" : "";
}

void add_end(const std::string& text, UnexpectedExits& ends) {
  if (text.empty()) return;
  ends.any = true;
  if (ends.refusal.empty()) {
    const std::string refusal = sandbox_error_in(text);
    ends.refusal = refusal.substr(0, refusal.find('\n'));
  }
}

std::string_view last_words_in(std::string_view death) {
  constexpr std::string_view marker = "; its last words: ";
  const std::size_t at = death.find(marker);
  return at == std::string_view::npos ? "" : death.substr(at + marker.size());
}

// A student cannot open the logs of the grader's runs.
std::string last_log_line(const NodeRecord& node) {
  constexpr std::size_t max_size = 400;
  for (const std::string& line : std::views::reverse(node.log_tail)) {
    if (!line.starts_with("faultrig: ")) return "; its log ends with: " + printable(line, max_size);
  }
  return "";
}

// By the messages of Go's runtime and of the kit for goroutines.
std::string kind_of_end(std::string_view last_words) {
  for (const char* kind : {"panic", "deadlock", "busy loop"}) {
    if (last_words.starts_with(fmt::format("{}: ", kind))) return kind;
  }
  const auto has = [&](const char* text) { return last_words.find(text) != last_words.npos; };
  if (has("log.Fatal or os.Exit(")) return "log.Fatal";
  if (!last_words.starts_with("fatal error: ")) return "";
  if (has("out of memory") || has("cannot allocate memory")) return "out of memory";
  return has("deadlock") ? "deadlock" : "panic";
}

}  // namespace

SeedResult seed_result_of(const JudgedRun& run, const LabItem& item) {
  SeedResult look;
  look.seed = run.record.plan.seed.value_or(0);
  look.ends = unexpected_exits_of(run.record);
  if (!look.ends.refusal.empty()) return look;
  look.failure = failure_for(run, item, look.ends);
  look.may_be_host_load = run.record.interrupted || look.ends.causes.contains(EndCause::too_slow) ||
                          look.ends.causes.contains(EndCause::killed);
  look.is_unknown = look.failure.empty() && validity_without_crashes(run) == Validity::unknown;
  if (look.is_unknown) look.why_unknown = first_doubt(run);
  count_responses(run, look);
  if (!look.ends.any) look.lab_mistake = why_lab_prevents_service(run, item);
  if (item.guarantee == Guarantee::works)
    look.stuck_lock = describe_stuck_lock(run.history.operations(), run.record);
  look.has_used_services = run.record.messages && run.record.messages->services > 0;
  look.metrics = run.figures;
  look.limits = run.limits;
  if (run.record.rules && !run.record.rules->lacking_events.empty()) {
    look.untried_rule = run.record.rules->lacking_events.back();
  }
  if (run.record.simulation) {
    look.digest = run.record.simulation->digest;
  }
  return look;
}

std::string explain_item_failure(const JudgedRun& run, std::string& headline) {
  std::vector<Verdict> told;
  const Validity worst_seen = run.judgement.validity;
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.validity == worst_seen) told.push_back(verdict);
  }
  const Report report{&run.record, run.history.operations(), told, worst_seen, 0};
  const bool is_flood =
      run.record.interrupted.cause == StopCause::flood && worst_seen != Validity::invalid;
  headline = is_flood ? run.record.interrupted.why : lead(report);
  return story(report);
}

std::uint64_t max_disk_usage_in(const std::filesystem::path& run, const RunRecord& record) {
  std::uint64_t most = 0;
  for (const NodeRecord& node : record.nodes) {
    const std::filesystem::path data = run / "nodes" / node.name / "data";
    if (!std::filesystem::is_directory(std::filesystem::symlink_status(data))) continue;
    std::uint64_t bytes = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(data)) {
      if (!entry.is_symlink() && entry.is_regular_file()) bytes += entry.file_size();
    }
    most = std::max(most, bytes);
  }
  return most;
}

UnexpectedExits unexpected_exits_of(const RunRecord& record) {
  UnexpectedExits ends;
  if (record.environment_error) add_end(record.environment_error->message, ends);
  for (const NodeRecord& node : record.nodes) {
    ends.causes.insert(node.end_causes.begin(), node.end_causes.end());
    for (const std::string& death : node.deaths) add_end(death, ends);
    add_end(node.down_at_end, ends);
    const std::string& first = node.deaths.empty() ? node.down_at_end : node.deaths.front();
    if (!ends.first.empty() || first.empty()) continue;
    const std::string_view last_words = last_words_in(first);
    ends.kind = kind_of_end(last_words);
    ends.first = fmt::format("{} exited unexpectedly: {}", node.name,
                             ends.kind.empty() ? std::string_view(first) : last_words);
    if (!record.simulation && last_words.empty()) ends.first += last_log_line(node);
  }
  return ends;
}

// By the messages of Go, Python, Node.js and Ruby.
bool lacks_module(const std::string& output) {
  // A path names a file of the submission, unless it is that of the kit.
  if (strings::contains_any(
          output, {"Cannot find module './", "Cannot find module '../", "Cannot find module '/"})) {
    return strings::contains(output, "Cannot find module './faultrig");
  }
  return std::ranges::any_of(
      std::initializer_list<const char*>{
          "no required module provides package", "cannot find module providing package",
          "missing go.sum entry", "module lookup disabled", "go: downloading ",
          "ModuleNotFoundError: ", "Error: Cannot find module ", "]: Cannot find package ",
          "cannot load such file -- "},
      [&](const char* message) { return output.find(message) != output.npos; });
}

std::string sandbox_error_in(const std::string& output) {
  const std::size_t at = output.find(confinement_error_prefix());
  return at == output.npos ? "" : output.substr(at);
}

}  // namespace faultrig
