#include "campaign/ending.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <span>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "harness/store.hpp"
#include "reports/junit.hpp"
#include "reports/page/frame.hpp"
#include "reports/words.hpp"
#include "runner/output.hpp"
#include "workloads/lua/scripted_checker.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_listed = 8;

void print_row(std::string_view title, const std::string& text) {
  fmt::print("  {:<10} {}\n", title, text);
}

void print_counts(const char* title, const std::map<std::string, std::uint64_t>& counts) {
  std::size_t printed = 0;
  for (const auto& [name, count] : counts) {
    if (printed++ == max_listed) {
      return print_row("", fmt::format("... and {} other kinds", counts.size() - max_listed));
    }
    print_row(std::exchange(title, ""), fmt::format("{:>6} x {}", count, shown(name)));
  }
}

template <typename Item>
std::string first_few(const std::vector<Item>& items) {
  const std::span listed(items.data(), std::min(items.size(), max_listed));
  return fmt::format("{}{}", fmt::join(listed, ", "), listed.size() < items.size() ? ", ..." : "");
}

std::string describe_weak_seeds(const Tally& tally) {
  const std::uint64_t weak = tally.weak_seeds.size(), samples = tally.runs() - tally.variants;
  const bool is_tolerated = are_weak_runs_tolerable(weak, samples);
  return fmt::format("{} of {} gave too little evidence (seed {}); {} {} % {}", weak,
                     counted(samples, "seed"), first_few(tally.weak_seeds),
                     is_tolerated ? "up to" : "more than", max_weak_percent,
                     is_tolerated ? "do not affect the verdict" : "make the verdict unknown");
}

// Checks the metrics of all runs against a Lua workload's limits. Returns nothing without limits.
std::optional<Verdict> check_figures(const Runner& runner, const Tally& tally) {
  // The report of a single stored run already includes its metrics.
  if (tally.stored_codes.size() == 1) return std::nullopt;
  const Workload workload = runner.experiment().workload();
  const ScriptedJudge* const judge = scripted_judge_of(workload.checkers);
  if (judge == nullptr || judge->limits().empty()) return std::nullopt;
  return judge_limits(tally.figures, judge->limits(), !tally.rules.is_random_sample);
}

void print_figures(const Tally& tally, const std::optional<Verdict>& limits) {
  if (tally.stored_codes.size() == 1) return;
  const char* title = "figures";
  for (const auto& [name, text] : format_script_metrics(tally.figures)) {
    print_row(std::exchange(title, ""), fmt::format("{}: {}", shown(name), text));
  }
  if (!limits) return;
  print_row("limits", std::string(to_string(limits->validity)));
  for (const std::string& reason : limits->reasons) print_row("", shown(reason));
}

// Returns a message if the plan expects a verdict that no run had.
std::optional<std::string> missed_expectation(const RunPlan& plan, const Tally& tally) {
  const bool was_cut_short =
      tally.was_cancelled || std::ranges::any_of(tally.stored_codes, [](ExitCode code) {
        return code != ExitCode::valid && code != ExitCode::unknown;
      });
  if (tally.met_expectation || plan.expected_verdict.empty() || was_cut_short) return std::nullopt;
  return fmt::format("the plan expected {}{}{}, but {}", plan.expected_verdict,
                     plan.expected_checker.empty() ? "" : " from checker ", plan.expected_checker,
                     tally.stored_codes.empty() ? "no seed showed it" : "the run did not show it");
}

// Returns the verdict on the campaign as a whole, which is listed after those of the checkers.
Verdict check_runs(const RunPlan& plan, const Tally& tally) {
  Verdict verdict;
  verdict.checker = "runs";
  verdict.procedure = fmt::format("{}: {} valid, {} unknown", counted(tally.runs(), "run"),
                                  tally.valid, tally.unknown);
  verdict.validity = Validity::valid;
  if (tally.was_cancelled) add_doubt(verdict, {UnknownCause::cut_short}, "it was interrupted");
  if (validity_of(tally) == Validity::unknown) {
    if (tally.doubt) add_doubt(verdict, {}, tally.doubt->message);
    for (const UnconfirmedFinding& finding : tally.unconfirmed) {
      add_doubt(verdict, {}, fmt::format("`{}` is unconfirmed: {}", finding.name, finding.reason));
    }
    add_doubt(verdict, {}, verdict.procedure);
  }
  if (!tally.weak_seeds.empty()) verdict.procedure += "; " + describe_weak_seeds(tally);
  if (const auto missed = missed_expectation(plan, tally)) add_doubt(verdict, {}, *missed);
  return verdict;
}

std::vector<Verdict> campaign_verdicts(const RunPlan& plan, const Tally& tally,
                                       const std::optional<Verdict>& limits) {
  std::vector<Verdict> verdicts = tally.checks;
  if (limits) {
    std::erase_if(verdicts, [](const Verdict& one) { return one.checker == limits_verdict; });
    verdicts.push_back(*limits);
  }
  verdicts.push_back(check_runs(plan, tally));
  return verdicts;
}

Validity worst_of(const std::vector<Verdict>& verdicts) {
  return std::ranges::max(verdicts, {}, &Verdict::validity).validity;
}

// Returns the HTML page of a campaign. Requires that the last verdict is that of check_runs.
std::string summary_page(const Report& report) {
  std::string body = "<table><tr><th>check</th><th>verdict</th><th>why</th></tr>\n";
  for (const Verdict& verdict : report.verdicts) {
    body += fmt::format("<tr><td>{}</td><td class='word {}'>{}</td><td>{}</td></tr>\n",
                        escape_markup(verdict.checker), to_string(verdict.validity),
                        verdict_word(verdict.validity),
                        escape_markup(fmt::format("{}", fmt::join(verdict.reasons, "; "))));
  }
  return page_head(report.source, "", "default-src 'none'; style-src 'unsafe-inline'") +
         page_banner(to_string(report.validity), verdict_word(report.validity),
                     report.verdicts.back().procedure, report.source) +
         body + "</table></main></body></html>\n";
}

}  // namespace

void print_tally(const Tally& tally) {
  print_counts("anomalies", tally.anomalies);
  for (const UnconfirmedFinding& finding : tally.unconfirmed) {
    print_row("unconfirmed", fmt::format("{}: {}; see {}", shown(finding.name), finding.reason,
                                         visible_line(finding.folder.string())));
  }
  print_counts("unknown", tally.unknowns.counts());
  if (!tally.weak_seeds.empty()) print_row("", describe_weak_seeds(tally));
  if (!tally.unknown_folders.empty()) print_row("", "see " + first_few(tally.unknown_folders));
  if (tally.unknown_variants == tally.suspicious_variants) return;
  print_row(tally.unknowns.empty() ? "unknown" : "",
            fmt::format("{:>6} x a varied run had no verdict{}",
                        tally.unknown_variants - tally.suspicious_variants,
                        tally.unconfirmed.empty() ? ", which does not affect the result" : ""));
}

Validity final_validity(const Runner& runner, const Tally& tally) {
  if (tally.invalid > 0) return Validity::invalid;
  return worst_of(campaign_verdicts(runner.experiment().plan, tally, check_figures(runner, tally)));
}

ExitCode end_campaign(Runner& runner, const Tally& tally, const std::string& failure_title) {
  const std::vector<ExitCode>& stored = tally.stored_codes;
  ExitCode code = tally.was_cancelled ? ExitCode::interrupted : ExitCode::valid;
  for (const ExitCode one : stored) code = worse(code, one);
  const std::optional<Verdict> limits = check_figures(runner, tally);
  print_figures(tally, limits);
  if (tally.error) report_errors([&] { std::rethrow_exception(tally.error); });

  if (tally.first_failure) {
    const RunRequest& request = tally.first_failure->request;
    const bool is_reported = request.is_stored && request.control_of.empty();
    if (is_reported) return ExitCode::anomaly;
    fmt::print("\n{}:\n\n", failure_title);
    std::fflush(stdout);
    // A nondeterministic program may pass when the run is repeated to write its folder. Nothing
    // else retracts the anomaly, not even a failure to write the folder.
    code = ExitCode::anomaly;
    report_errors([&] {
      const RunResult kept = runner.present(*tally.first_failure).result;
      if (kept.environment_error.empty()) code = worse(kept.exit_code, ExitCode::unknown);
    });
    // The run wrote its report before its control runs.
    for (const std::string& hint : tally.first_failure->run.record.hints) {
      if (hint.starts_with(confirmed_by_controls)) fmt::print("\n{}\n", hint);
    }
    return code;
  }

  const RunPlan& plan = runner.experiment().plan;
  const std::vector<Verdict> verdicts = campaign_verdicts(plan, tally, limits);
  if (const auto missed = missed_expectation(plan, tally)) {
    fmt::print("{}\n", *missed);
  }
  std::fflush(stdout);
  const Validity validity = worst_of(verdicts);
  code = worse(code, exit_code_of(validity));
  // The last stored run wrote the report files. Keep them if they match the campaign's result.
  const bool has_current_reports = !stored.empty() && tally.last_stored_code == code;
  if (has_current_reports && (tally.met_expectation || plan.expected_verdict.empty())) return code;
  const OutputOptions& output = runner.output();
  if (!output.junit && !output.html) return code;
  const std::string title = fmt::format("{} {}", portable_target_name(plan), plan.workload);
  const Report report{nullptr, {}, verdicts, validity, static_cast<int>(code), title};
  const ExitCode write_code = report_errors([&] {
    if (output.junit) write_file(*output.junit, junit_xml(report));
    if (output.html && !has_current_reports) write_file(*output.html, summary_page(report));
  });
  return worse(code, write_code);
}

}  // namespace faultrig
