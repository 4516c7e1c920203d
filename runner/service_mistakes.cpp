#include "runner/service_mistakes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/compose_name.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_services.hpp"
#include "runner/service_startup.hpp"
#include "runner/unset_variable.hpp"

namespace faultrig {
namespace {

bool precedes_first_fault(Time at, const RunRecord& record) {
  return record.faults.empty() || at < record.faults.front().started;
}

bool is_worker_node(const NodeName& node, const TargetManifest& manifest) {
  return std::ranges::any_of(manifest.services, [&](const Service& service) {
    return !replicas_among({node}, service.name).empty() && is_background_worker(manifest, service);
  });
}

// Work that has stalled only follows from that.
bool fails_only_to_run(const JudgedRun& run) {
  return std::ranges::all_of(run.judgement.verdicts, [](const Verdict& verdict) {
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    const auto is_delay = [](const auto& one) {
      return one.property == "stalled" || one.property == "late";
    };
    if (broken != nullptr && !broken->findings.empty() &&
        std::ranges::all_of(broken->findings, is_delay))
      return true;
    return verdict.validity != Validity::invalid || verdict.checker == checks::crashes ||
           verdict.checker == checks::recovery;
  });
}

// A job that resets or seeds the data under load explains early losses and foreign rows.
std::string explain_by_late_job(const JudgedRun& run, const TargetManifest&) {
  const auto warning = std::ranges::find_if(run.record.warnings, is_about_job_under_load);
  if (warning == run.record.warnings.end()) return "";
  const auto is_explained = [&](const Verdict& verdict) {
    if (verdict.validity != Validity::invalid) return true;
    const auto is_early = [&](const Operation& one) {
      return precedes_first_fault(one.invoke_time, run.record);
    };
    if (const auto* const found = std::get_if<NotLinearizable>(&verdict.evidence))
      return std::ranges::any_of(found->core, is_early);
    if (const auto* const found = std::get_if<NotCausal>(&verdict.evidence))
      return std::ranges::any_of(found->operations, is_early);
    if (const auto* const found = std::get_if<BrokenBank>(&verdict.evidence))
      return is_early(found->first.read);
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    if (broken == nullptr || broken->findings.empty()) return false;
    const auto& first = broken->findings.front();
    // Work that has stalled gets a closer look in campaign/missing_work.cpp.
    return !strings::contains_any(first.property, {"duplicate", "stalled"}) &&
           (first.property == "unexpected" || std::ranges::any_of(first.operations, is_early));
  };
  if (!std::ranges::all_of(run.judgement.verdicts, is_explained)) return "";
  return "the load began before a job had finished: " + *warning;
}

std::string about_unstarted_services(const TargetManifest& manifest) {
  return fmt::format(
      "the compose file does not start {}, which may have to do this work; start it, or list it in "
      "`x-faultrig.leave_out`",
      fmt::join(manifest.unstarted_services, " or "));
}

// Work that never arrives, even before any fault, may be that of a worker which is turned off.
std::string explain_by_unstarted_service(const JudgedRun& run, const TargetManifest& manifest) {
  if (manifest.unstarted_services.empty()) return "";
  const auto is_explained = [&](const Verdict& verdict) {
    if (verdict.validity != Validity::invalid) return true;
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    if (broken == nullptr || broken->findings.empty()) return false;
    return std::ranges::all_of(broken->findings,
                               [&](const auto& one) {
                                 return (one.property == "lost" || one.property == "stalled") &&
                                        !one.operations.empty();
                               }) &&
           precedes_first_fault(broken->findings.front().operations.front().invoke_time,
                                run.record);
  };
  const bool is_likely = std::ranges::all_of(run.judgement.verdicts, is_explained);
  return is_likely ? about_unstarted_services(manifest) : "";
}

// Returns how many acknowledged elements the last read lacks, if no read ever showed them, they
// precede the first fault, and all that were accepted earlier are among them. Otherwise 0.
std::size_t count_lost_first_requests(const JudgedRun& run) {
  // `last_ended` leaves out the copies of a request that had already been shown.
  std::map<Value, Time> last_accepted, last_ended, first_shown;
  const Operation* last_read = nullptr;
  for (const Operation& one : run.history.operations()) {
    const Time ended =
        one.outcome == Outcome::info ? Time::max() : one.complete_time.value_or(Time::max());
    if (one.f == "add") {
      const auto shown = first_shown.find(one.input);
      if (shown != first_shown.end() && shown->second < one.invoke_time) continue;
      last_ended[one.input] = std::max(last_ended[one.input], ended);
      if (one.outcome == Outcome::ok) last_accepted[one.input] = one.invoke_time;
    } else if (one.f == "read" && one.outcome == Outcome::ok && one.output.is_list()) {
      for (const Value& element : one.output.as_list()) first_shown.try_emplace(element, ended);
      last_read = &one;
    }
  }
  if (last_read == nullptr) return 0;
  const std::set<Value> kept(last_read->output.as_list().begin(),
                             last_read->output.as_list().end());
  std::size_t lost = 0;
  Time last_loss{};
  for (const auto& [element, accepted] : last_accepted) {
    if (kept.contains(element)) continue;
    if (first_shown.contains(element)) return 0;
    ++lost;
    last_loss = std::max(last_loss, accepted);
  }
  const auto has_arrived_earlier = [&](const auto& sent) {
    return kept.contains(sent.first) && sent.second < last_loss;
  };
  const bool is_start = precedes_first_fault(last_loss, run.record) &&
                        std::ranges::none_of(last_ended, has_arrived_earlier);
  return is_start && lost < last_accepted.size() ? lost : 0;
}

// A broker may drop what is published before the first subscription.
std::string explain_by_slow_worker(const JudgedRun& run, const TargetManifest& manifest) {
  const auto worker = std::ranges::find_if(manifest.services, [&](const Service& service) {
    return is_background_worker(manifest, service);
  });
  const auto has_only_losses = [](const Verdict& verdict) {
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    const auto is_loss = [](const auto& one) { return one.property == "lost"; };
    return verdict.validity != Validity::invalid ||
           (broken != nullptr && std::ranges::all_of(broken->findings, is_loss));
  };
  if (worker == manifest.services.end() ||
      !std::ranges::all_of(run.judgement.verdicts, has_only_losses)) {
    return "";
  }
  const std::size_t lost = count_lost_first_requests(run);
  if (lost == 0) return "";
  return fmt::format(
      "only the first requests ({}) never arrived, so {} may not have been ready for them; give it "
      "a {} that waits until it takes work",
      lost, worker->name,
      names_compose_file(run.record.plan.target) ? "health check" : "`ready.log`");
}

std::string explain_by_missing_setting(const JudgedRun& run, const TargetManifest& manifest) {
  constexpr std::size_t min_deaths = 3;
  const auto lacks_setting = [&](const Crash& crash) {
    const std::string report = crash.message + (crash.stack.empty() ? "" : crash.stack.front());
    const std::string text = strings::lower_case(report);
    const auto node = std::ranges::find(run.record.nodes, crash.node, &NodeRecord::name);
    // No fault removes a variable or a module, so it does not matter when that first shows.
    const bool is_incomplete = names_missing_variable_or_module(report);
    const bool has_wrong_address =
        precedes_first_fault(crash.at, run.record) &&
        strings::contains_any(text, {"connection refused", "econnrefused", " enotfound",
                                     "no such host", "name resolution", "service not known"});
    return node != run.record.nodes.end() && node->deaths.size() >= min_deaths &&
           is_worker_node(crash.node, manifest) && (is_incomplete || has_wrong_address);
  };
  if (!run.record.crashes) return "";
  const std::vector<Crash>& crashes = run.record.crashes->distinct;
  if (crashes.empty() || !std::ranges::all_of(crashes, lacks_setting) || !fails_only_to_run(run))
    return "";
  return fmt::format("service {} kept dying, so check its `environment` and its packages: {}",
                     crashes.front().node, printable(crashes.front().message));
}

std::string explain_by_unset_variable(const JudgedRun& run, const TargetManifest& manifest) {
  if (!run.record.crashes || !fails_only_to_run(run)) return "";
  std::string explanation;
  for (const Crash& crash : run.record.crashes->distinct) {
    const Service* const service = service_of_node(manifest, crash.node);
    if (service == nullptr) return "";
    const std::optional<std::string> variable = unset_variable_behind(crash, *service);
    if (!variable) return "";
    explanation =
        fmt::format("{} crashed in a line that uses {}, which its `environment` lacks: {}",
                    crash.node, *variable, printable(crash.message));
  }
  return explanation;
}

// A worker may exit at a limit of its own, or because another replica is the active one.
std::string explain_by_intended_exits(const JudgedRun& run, const TargetManifest& manifest) {
  if (!run.record.recovery || run.record.recovery->failed_starts.empty()) return "";
  const std::vector<FailedStart>& failed = run.record.recovery->failed_starts;
  const auto is_fine = [&](const Verdict& verdict) {
    if (verdict.checker == checks::recovery) return verdict.reasons.size() == failed.size();
    return verdict.validity == Validity::valid || verdict.checker == checks::faults;
  };
  const auto is_worker = [&](const FailedStart& one) { return is_worker_node(one.node, manifest); };
  if (!std::ranges::all_of(failed, is_worker) ||
      !std::ranges::all_of(run.judgement.verdicts, is_fine))
    return "";
  return fmt::format(
      "service {} kept ending with {} after healing, but no work is missing; if it exits on "
      "purpose, allow "
      "that with `crashes.allow_status`",
      failed.front().node, failed.front().exit);
}

std::vector<std::string> fatal_errors_of(const RunRecord& record) {
  std::vector<std::string> errors;
  if (record.crashes) {
    for (const Crash& crash : record.crashes->distinct) errors.push_back(crash.message);
  }
  if (record.recovery) {
    for (const FailedStart& failed : record.recovery->failed_starts)
      errors.push_back(fmt::to_string(fmt::join(failed.log, " ")));
  }
  return errors;
}

// A service runs in its data folder, unless it has a `directory`.
std::string explain_by_working_directory(const JudgedRun& run, const TargetManifest& manifest) {
  const auto folder = std::filesystem::path(run.record.plan.target).parent_path();
  const auto misses_file_of_project = [&](const std::string& error) {
    const auto is_beside_manifest = [&](std::string_view word) {
      std::error_code ignored;
      return !word.starts_with('/') && std::filesystem::is_regular_file(folder / word, ignored);
    };
    return strings::contains(strings::lower_case(error), "no such file") &&
           std::ranges::any_of(strings::words(error, " '\":"), is_beside_manifest);
  };
  const std::vector<std::string> errors = fatal_errors_of(run.record);
  if (manifest.services.empty() || !run.record.plan.has_own_manifest() || errors.empty() ||
      !std::ranges::all_of(errors, misses_file_of_project) || !fails_only_to_run(run))
    return "";
  return fmt::format(
      "a service missed a file that lies beside the manifest, so give it `directory = "
      "\"{{manifest}}\"`: {}",
      printable(errors.front()));
}

std::string explain_by_emptied_folder(const JudgedRun& run, const TargetManifest& manifest) {
  const std::vector<std::string> errors = fatal_errors_of(run.record);
  const auto misses_temporary_path = [](const std::string& error) {
    const auto is_temporary = [](std::string_view path) {
      return !strings::contains(path, "/nodes/") &&
             (path.starts_with("/run/") || path.starts_with("/var/run/") ||
              path.starts_with("/tmp/") || path.starts_with("/dev/shm/"));
    };
    return strings::contains(strings::lower_case(error), "no such file") &&
           std::ranges::any_of(strings::words(error, " '\":"), is_temporary);
  };
  const bool has_setup =
      !manifest.setup.empty() || std::ranges::any_of(manifest.services, [](const Service& one) {
        return one.recipe.empty() && !one.node.setup.empty();
      });
  if (!has_setup || errors.empty() || !std::ranges::all_of(errors, misses_temporary_path) ||
      !fails_only_to_run(run))
    return "";
  return fmt::format(
      "`setup.command` runs once, but temporary folders are emptied at every start, so use "
      "{{data}}: {}",
      printable(errors.front()));
}

}  // namespace

bool names_missing_variable_or_module(const std::string& report) {
  // Ruby's ENV.fetch fails like a Hash's, but a variable's name is in capitals.
  static const LogExpression ruby_variable(R"(key not found: "[A-Z][A-Z0-9]*(_[A-Z0-9]+)+")");
  const std::string text = strings::lower_case(report);
  return strings::contains_any(
             text, {"environment variable", "no module named", "cannot find module",
                    "cannot find package", "cannot load such file", " in @inc",
                    "classnotfoundexception", "failed opening required",
                    "could not load file or assembly", "cannot open shared object file"}) ||
         (strings::contains(text, "noclassdeffounderror") &&
          !strings::contains(text, "could not initialize")) ||
         (text.starts_with("keyerror") && strings::contains_any(text, {"<frozen os>", "/os.py"})) ||
         ruby_variable.matches_line(report);
}

void warn_of_unstarted_services(JudgedRun& run, const TargetManifest& manifest) {
  const auto saw_no_update = [](const Verdict& verdict) {
    return verdict.why.cause == UnknownCause::nothing_shown;
  };
  if (manifest.unstarted_services.empty() ||
      std::ranges::none_of(run.judgement.verdicts, saw_no_update))
    return;
  run.record.warnings.push_back(about_unstarted_services(manifest));
}

void warn_of_missing_dependencies(JudgedRun& run, const TargetManifest& manifest) {
  const std::vector<std::string> links = service_links(manifest);
  for (const Service& user : manifest.services) {
    if (!user.recipe.empty() || !user.node.failures.restarts) continue;
    std::string texts = fmt::to_string(fmt::join(user.node.command, " "));
    for (const auto& [name, value] : user.node.environment) texts += " " + value;
    for (const Service& used : manifest.services) {
      if (used.recipe.empty() || !strings::contains(texts, "{" + used.name + ".") ||
          std::ranges::count(links, user.name + " -> " + used.name) > 0) {
        continue;
      }
      run.record.warnings.push_back(fmt::format(
          "{0} uses the address of {1}, but does not list it in `depends_on`, so no link "
          "fault is aimed between them",
          user.name, used.name));
    }
  }
}

void doubt_service_mistakes(JudgedRun& run, const TargetManifest& manifest) {
  if (run.judgement.validity != Validity::invalid) return;
  for (const auto explain :
       {explain_by_late_job, explain_by_unstarted_service, explain_by_slow_worker,
        explain_by_missing_setting, explain_by_unset_variable, explain_by_working_directory,
        explain_by_intended_exits, explain_by_emptied_folder}) {
    const std::string explanation = explain(run, manifest);
    if (!explanation.empty())
      return downgrade_anomalies(explanation, run.judgement, UnknownCause::undecided);
  }
}

}  // namespace faultrig
