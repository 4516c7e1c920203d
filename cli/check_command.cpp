// `faultrig check FILE...`: judges histories that exist already, one verdict line each.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/history/json.hpp"
#include "checkers/history/reading_time.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text/decoded_text.hpp"
#include "checkers/implied_check.hpp"
#include "checkers/initial_values.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/counter_bounds.hpp"
#include "checkers/invariants/shown.hpp"
#include "checkers/linearizability/interleavings.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"
#include "checkers/models/model.hpp"
#include "checkers/models/words.hpp"
#include "checkers/transactions/transaction_checker.hpp"
#include "checkers/transactions/transaction_history.hpp"
#include "cli/check_case.hpp"
#include "cli/check_limit.hpp"
#include "cli/commands.hpp"
#include "cli/compact_case.hpp"
#include "cli/newer_run.hpp"
#include "experiment/judge.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "reports/junit.hpp"
#include "reports/ladder.hpp"
#include "reports/story/story.hpp"
#include "reports/story/transaction_story.hpp"
#include "reports/words.hpp"
#include "runner/output.hpp"
#include "runner/run_messages.hpp"
#include "runner/run_reports.hpp"

namespace faultrig {
namespace {

using Suites = std::vector<std::string>;  // of the JUnit report

struct CheckProgress {
  Suites suites;
  ExitCode code = ExitCode::valid;  // of the files so far
  bool is_at_last = false;          // history of all
  std::string refuted;              // why the present one is invalid, if known before it is loaded
};

// Reports a history that could not be read or judged to its end.
ExitCode leave_open(const std::string& name, const std::string& why, CheckProgress& progress) {
  const bool is_open = progress.refuted.empty();
  const std::string text =
      is_open ? why : progress.refuted + "; no further details are available: " + why;
  progress.suites.push_back(junit_suite(name, text));
  fmt::print("{}: {} ({})\n", visible_line(name), is_open ? "unknown" : "invalid",
             visible_line(text));
  std::fflush(stdout);
  const ExitCode code = is_open ? ExitCode::unknown : ExitCode::anomaly;
  progress.code = worse(progress.code, code);
  return code;
}

ExitCode finish_check(const CheckFlags& flags, const CheckProgress& progress) {
  if (flags.junit) write_file(*flags.junit, junit_document(progress.suites));
  return progress.code;
}

// Whether `work`, which prints nothing, ended within the time of --check-limit. If not, the verdict
// was given when the time was up, and after the last history the program has ended there.
bool ends_in_time(const std::string& name, std::chrono::nanoseconds spent, const std::string& why,
                  const CheckFlags& flags, CheckProgress& progress,
                  const std::function<void()>& work) {
  bool is_late = false;
  try {
    const Watchdog watchdog(flags.limit, spent, [&] {
      is_late = true;
      const int code = with_exit_codes([&] {
        leave_open(name, why, progress);
        return progress.is_at_last ? finish_check(flags, progress) : progress.code;
      });
      progress.code = worse(progress.code, static_cast<ExitCode>(code));
      if (progress.is_at_last) std::_Exit(code);
    });
    work();
  } catch (const std::exception&) {
    if (!is_late) throw;
  }
  return !is_late;
}

CheckBudget budget_of(const CheckFlags& flags) {
  CheckBudget budget;
  budget.threads = flags.threads;
  if (!flags.limit.empty()) apply_check_limit(flags.limit, budget);
  return budget;
}

// Each operation of a linearization as a line: the key's order, one key after the other.
void write_order(const Linearization& linearization, const std::string& file) {
  std::string lines;
  for (const Linearization::Object& object : linearization.objects) {
    for (const Operation& operation : object.order) {
      Value::Map line = {{"process", operation.process},
                         {"f", operation.f},
                         {"input", operation.input},
                         {"output", operation.output},
                         {"outcome", to_string(operation.outcome)},
                         {"invoked_at", operation.invoked_at}};
      if (object.key) line.emplace_back("key", *object.key);
      lines += to_json(Value(std::move(line))) + '\n';
    }
  }
  write_file(file, lines);
}

// A run of ours shows nothing if some kind of operation never succeeded. With another tool's
// history the user asks only about the promise, so there it is just a warning, unless nothing
// succeeded at all. A drawing is a case, however small.
bool must_have_succeeded(const CheckCase& loaded) {
  if (loaded.read.format == HistoryFormat::jsonl || loaded.read.history.empty()) return true;
  const auto operations = loaded.read.history.operations();
  return loaded.read.format != HistoryFormat::drawing &&
         std::none_of(operations.begin(), operations.end(),
                      [](const Operation& operation) { return operation.outcome == Outcome::ok; });
}

// Everything but a drawing must show something. Another tool's history gets a verdict on that only
// if it shows nothing.
void expect_activity(const CheckCase& loaded, std::vector<std::unique_ptr<Checker>>& checkers) {
  if (must_have_succeeded(loaded)) {
    checkers.push_back(std::make_unique<ActivityChecker>());
  } else if (loaded.read.format != HistoryFormat::drawing &&
             !what_was_not_shown(loaded.read.history.operations()).empty()) {
    checkers.push_back(make_shown_checker());
  }
}

// `history`: that of the case, or another reading of it.
Judgement judge_history(const CheckCase& loaded, const History& history, const CheckFlags& flags,
                        const CheckBudget& budget) {
  std::vector<std::unique_ptr<Checker>> checkers;
  if (!loaded.checker.empty()) {
    checkers.push_back(loaded.checker == "counter" && loaded.initial.is_integer()
                           ? make_counter_bounds_checker(
                                 {loaded.initial.as_integer(), loaded.promise == Promise::eventual})
                           : make_invariant_checker(loaded.checker, loaded.promise));
    expect_activity(loaded, checkers);
    return judge(history, checkers, budget, nullptr);
  }
  const bool asks_for_order = loaded.consistency == "linearizable" && !loaded.isolation;
  const CheckClock clock(flags.limit, loaded.reading_took);
  if (loaded.isolation) {
    checkers.push_back(
        make_transaction_checker(*loaded.isolation, loaded.initial, loaded.assumptions));
  } else if (asks_for_order) {
    auto checker = make_linearizability_checker(
        loaded.model, loaded.initial,
        {.keep_order = !flags.order_file.empty(), .stop = clock.token()});
    if (!loaded.read.predecessors.empty()) {
      checker = make_interleavings_checker(std::move(checker), loaded.read.predecessors);
    }
    checkers.push_back(with_short_explanations(std::move(checker), loaded.model, loaded.initial));
  } else {
    checkers.push_back(make_promise_checker(loaded.consistency, loaded.model, loaded.initial));
  }
  expect_activity(loaded, checkers);
  return judge(history, checkers, asks_for_order ? clock.applied_to(budget) : budget, nullptr);
}

// Why the verdict is open where the file may also be read in this way; empty where it is not.
std::string open_by(const OtherReading& reading, const CheckCase& loaded, Validity found,
                    const CheckFlags& flags, const CheckBudget& budget) {
  if (reading.only_acquits && found != Validity::invalid) return "";
  if (!reading.read) return reading.supposition;
  try {
    const History other = reading.read(loaded.read.history);
    const Validity then = judge_history(loaded, other, flags, budget).verdicts.front().validity;
    if (then == found) return "";
    return fmt::format("{} (in that case the verdict is {}; otherwise it is {})",
                       reading.supposition, to_string(then), to_string(found));
  } catch (const HistoryError&) {
    return "";  // it cannot be meant so
  }
}

void make_unknown(Judgement& judgement, std::vector<std::string> reasons) {
  Verdict& verdict = judgement.verdicts.front();
  verdict = {verdict.checker, Validity::unknown, verdict.procedure, std::move(reasons), {}, {}};
  judgement.validity = Validity::valid;
  for (const Verdict& one : judgement.verdicts) {
    judgement.validity = worst(judgement.validity, one.validity);
  }
}

// A verdict is certain only if every reading of the file leads to it, and if nothing that the
// reader skipped could change it.
void ask_other_readings(const CheckCase& loaded, const CheckFlags& flags, const CheckBudget& budget,
                        Judgement& judgement) {
  const Verdict& verdict = judgement.verdicts.front();
  if (verdict.validity == Validity::unknown) return;
  std::vector<std::string> reasons =
      loaded.read.skipped.doubts(verdict.validity == Validity::invalid);
  for (const OtherReading& reading : loaded.read.history.other_readings()) {
    std::string why = open_by(reading, loaded, verdict.validity, flags, budget);
    if (!why.empty()) reasons.push_back(std::move(why));
  }
  if (!reasons.empty()) make_unknown(judgement, std::move(reasons));
}

Judgement judge_case(const CheckCase& loaded, const CheckFlags& flags, const CheckBudget& budget) {
  if (loaded.of_logs) return {{*loaded.of_logs}, loaded.of_logs->validity};
  if (!loaded.run_folder.empty()) {
    return judge_stored(*loaded.record, loaded.read.history, loaded.of_workload, budget);
  }
  Judgement judgement = judge_history(loaded, loaded.read.history, flags, budget);
  ask_other_readings(loaded, flags, budget, judgement);
  return judgement;
}

// The sample of a compact history has passed the activity check, so there is only one verdict.
Judgement judge_any_case(CheckCase& loaded, const CheckFlags& flags, const CheckBudget& budget) {
  if (loaded.compact == nullptr) return judge_case(loaded, flags, budget);
  const auto begin = std::chrono::steady_clock::now();
  std::optional<Verdict> verdict =
      judge_compact_case(loaded, flags, budget, [&] { expand_case(loaded, flags); });
  if (!verdict) {
    loaded.reading_took += std::chrono::steady_clock::now() - begin;
    return judge_case(loaded, flags, budget);
  }
  Judgement judgement;
  judgement.validity = verdict->validity;
  judgement.verdicts.push_back(std::move(*verdict));
  ask_other_readings(loaded, flags, budget, judgement);
  // A report that is not valid describes the operations.
  if (judgement.validity != Validity::valid && loaded.compact != nullptr)
    expand_case(loaded, flags);
  return judgement;
}

// As it is typed in a shell.
std::string initial_flag(const Value& value) {
  if (value.is_integer()) return "--initial " + value.to_string();
  return "--initial " + shell_word(shown(to_json(value)), true);
}

// Checks an invalid history again with the initial values that it suggests, and returns a note on
// the result. Another tool's history that fails only because it starts at a zero value is unknown,
// unless --model was given, which has a default of its own. If it fails with that value too, the
// case takes it, so that the report shows the real violation.
std::string try_initial_values(CheckCase& loaded, const CheckFlags& flags,
                               const CheckBudget& budget, Judgement& judgement) {
  if (loaded.is_initial_known || !loaded.read.has_real_time) return "";
  if (judgement.verdicts.front().validity != Validity::invalid) return "";
  if (!loaded.checker.empty() && loaded.checker != "counter") return "";
  const auto operations = loaded.read.history.operations();
  if (has_appends(operations)) return "";
  const std::string model = !loaded.checker.empty() ? loaded.checker
                            : loaded.isolation      ? "multi-register"
                                                    : loaded.model;
  for (const Value& value : likely_initial_values(operations, model)) {
    loaded.initial = model == "multi-register" ? initial_by_key(operations, value) : value;
    Judgement other = judge_case(loaded, flags, budget);
    const Validity then = other.verdicts.front().validity;
    if (loaded.isolation && !loaded.assumptions.has_initial_state && then == Validity::valid) {
      judgement = std::move(other);
      return fmt::format("checked with {}, which any-start allows", initial_flag(value));
    }
    const bool is_likely = is_zero_value(value) && loaded.read.format != HistoryFormat::jsonl;
    if (is_likely && then == Validity::invalid) {
      judgement = std::move(other);
      return fmt::format("checked with {}, as its first reads suggest; it is also invalid without",
                         initial_flag(value));
    }
    loaded.initial = Value();
    if (!is_likely && then != Validity::valid) continue;
    if (!is_likely || !flags.model.empty()) {
      return fmt::format("the verdict depends on the initial value: with {} it is {}",
                         initial_flag(value), to_string(then));
    }
    make_unknown(judgement, {fmt::format("the file does not give the initial value, and its first "
                                         "reads suggest {}: the history is {} with {}, and invalid "
                                         "with --initial null",
                                         value.to_string(), to_string(then), initial_flag(value))});
    break;
  }
  return "";
}

void warn(const CheckCase& loaded) {
  for (const std::string& warning : loaded.read.warnings) {
    fmt::print(stderr, "warning: {}\n", visible_line(warning));
  }
  if (!loaded.implied_flags.empty()) {
    fmt::print(stderr, "note: {}: checked with {}, as its test or its operations imply\n",
               visible_line(loaded.source), loaded.implied_flags);
  }
  if (loaded.is_model_found && loaded.checker.empty() && !loaded.isolation) {
    fmt::print(stderr,
               "note: {}: checked as {}, based on its operations; use --model to override this\n",
               visible_line(loaded.source), with_article(loaded.model));
  }
}

// Beside an anomaly it says nothing that matters.
void warn_of_gaps(const CheckCase& loaded, Validity found) {
  if (found == Validity::invalid) return;
  if (must_have_succeeded(loaded) || loaded.read.format == HistoryFormat::drawing) return;
  if (!what_was_not_shown(loaded.read.history.operations()).empty()) return;  // the verdict says so
  for (const std::string& gap : ActivityChecker().check(loaded.read.history, {}).reasons) {
    fmt::print(stderr, "warning: {}: {}, so the verdict is weak evidence\n",
               visible_line(loaded.source), gap);
  }
}

ExitCode check_one(CheckCase& loaded, const CheckFlags& flags, CheckProgress& progress) {
  warn(loaded);
  const CheckBudget budget = budget_of(flags);
  Judgement judgement;
  std::string note;
  const auto work = [&] {
    judgement = judge_any_case(loaded, flags, budget);
    note = try_initial_values(loaded, flags, budget, judgement);
  };
  const std::string late =
      "the check timed out; raise --check-limit, or record a history with fewer clients per key, "
      "unique values, or responses that reveal the order";
  if (!loaded.run_folder.empty()) {
    work();                                           // as when the run ended, by steps
  } else if (const std::string name = loaded.source;  // the work may replace the case
             !ends_in_time(name, loaded.reading_took, late, flags, progress, work)) {
    return progress.code;
  }
  if (!progress.refuted.empty() && judgement.validity == Validity::unknown) {
    return leave_open(loaded.source, "the check reached --check-limit", progress);
  }
  warn_of_gaps(loaded, judgement.validity);
  if (!note.empty()) {
    fmt::print(stderr, "note: {}: {}\n", visible_line(loaded.source), note);
    loaded.read.warnings.push_back(note);
  }
  const ExitCode code = exit_code_of(judgement.validity);
  const std::size_t count = loaded.compact != nullptr ? loaded.compact->operations.size()
                                                      : loaded.read.history.operations().size();
  const std::string operations = loaded.of_logs ? "" : counted(count, "operation") + ", ";
  fmt::print("{}: {} ({}{})\n", visible_line(loaded.source), to_string(judgement.validity),
             operations, judgement.verdicts.front().procedure);
  if (flags.ladder && loaded.isolation) {
    fmt::print("{}",
               isolation_ladder(loaded.read.history, loaded.initial, loaded.assumptions, budget));
  } else if (flags.ladder) {
    fmt::print("{}", ladder_words(loaded.read.history, loaded.model, loaded.initial, budget));
  }
  Report report{loaded.record ? &*loaded.record : nullptr,
                loaded.read.history.operations(),
                judgement.verdicts,
                judgement.validity,
                static_cast<int>(code),
                loaded.source};
  report.notes = loaded.read.warnings;
  progress.suites.push_back(flags.junit ? junit_suite(report) : "");  // it explains the verdict
  if (!flags.quiet && judgement.validity != Validity::valid) {
    fmt::print("{}", story(report));
    const bool judges_a_model =
        loaded.checker.empty() && loaded.run_folder.empty() && !loaded.isolation;
    const bool may_advise = judges_a_model && flags.model.empty() && flags.rules.empty();
    const std::string advice = may_advise ? advice_on_model(loaded.read.history, loaded.model) : "";
    if (!advice.empty()) fmt::print("\n  {}\n", advice);
  }
  const auto* order = std::get_if<Linearization>(&judgement.verdicts.front().evidence);
  if (order != nullptr) write_order(*order, flags.order_file);
  std::fflush(stdout);
  std::optional<PageExtras> extras;
  if (flags.html) extras.emplace(report, loaded.run_folder).lend_to(report);
  OutputOptions files;
  files.html = flags.html;
  write_named_files(report, files);
  return code;
}

// Writes a page that says that a newer faultrig wrote the input. The refusal itself is told by the
// caller.
void write_page_of_newer(const std::string& name, const CheckFlags& flags) {
  if (!flags.html) return;
  try {
    if (const auto page = page_of_newer_run(name)) write_file(*flags.html, *page);
  } catch (const std::exception& error) {
    fmt::print(stderr, "warning: no report was written: {}\n", error.what());
  }
}

// What is written about one history.
void refuse_files_of_one(const std::string& name, const CheckFlags& flags) {
  if (flags.order_file.empty() && !flags.html) return;
  throw UsageError(fmt::format("--{} needs a single history, but {} contains several",
                               flags.html ? "html" : "order", name),
                   "put each history into a file of its own");
}

ExitCode tell_valid(const std::string& name, const LongCase& judged, CheckProgress& progress) {
  fmt::print("{}: valid ({}, {})\n", visible_line(name), counted(judged.operations, "operation"),
             judged.verdict.procedure);
  const std::vector<Verdict> verdicts = {
      judged.verdict, {ActivityChecker::verdict_name, Validity::valid, "counting", {}, {}, {}}};
  progress.suites.push_back(junit_suite({nullptr, {}, verdicts, Validity::valid, 0, name}));
  return ExitCode::valid;
}

// `load_all`: of several files that are one case; empty for a file alone.
ExitCode load_and_check(const std::string& name, const CheckFlags& flags,
                        const std::function<CheckCase()>& load_all, CheckProgress& progress) {
  const auto begin = std::chrono::steady_clock::now();
  const auto spent = [&] { return std::chrono::steady_clock::now() - begin; };
  const auto in_time = [&](const std::function<void()>& work) {
    const std::string late = "reading the history timed out; try a higher --check-limit";
    return ends_in_time(name == "-" ? standard_input : name, spent(), late, flags, progress, work);
  };
  std::optional<LongCase> judged;
  if (!load_all && !in_time([&] { judged = judge_long_case(name, flags, budget_of(flags)); })) {
    return progress.code;
  }
  if (judged && judged->verdict.reasons.empty()) return tell_valid(name, *judged, progress);
  if (judged) progress.refuted = judged->verdict.reasons.front();
  std::vector<CheckCase> cases;
  const auto load = [&] {
    if (load_all) return cases.push_back(load_all());
    cases = load_cases(name, flags);
  };
  if (!in_time(load)) return progress.code;
  for (CheckCase& one : cases) one.reading_took = spent();
  if (cases.size() > 1) refuse_files_of_one(name, flags);
  const bool is_last_file = progress.is_at_last;
  for (CheckCase& one : cases) {
    progress.is_at_last = is_last_file && &one == &cases.back();
    const ExitCode code = check_one(one, flags, progress);
    progress.code = worse(progress.code, code);
  }
  return progress.code;
}

// One unreadable file must not cost the verdicts on the others.
void check_file(const std::string& name, const CheckFlags& flags,
                const std::function<CheckCase()>& load_all, CheckProgress& progress) {
  const std::size_t judged = progress.suites.size();
  progress.refuted.clear();
  const int code = with_exit_codes([&] {
    try {
      return load_and_check(name, flags, load_all, progress);
    } catch (const HistoryTooLarge& error) {
      return leave_open(name, error.what(), progress);
    } catch (const ReadingTooLong& error) {
      return leave_open(name, error.what(), progress);
    } catch (const HistoryUnclear& error) {
      return leave_open(name, error.what(), progress);
    } catch (const std::exception& error) {
      Suites& suites = progress.suites;
      if (suites.size() == judged) suites.push_back(junit_suite(name, error.what()));
      write_page_of_newer(name, flags);
      throw;
    }
  });
  progress.code = worse(progress.code, static_cast<ExitCode>(code));
}

void check_all(const CheckFlags& flags, CheckProgress& progress) {
  std::function<CheckCase()> load_all;
  if (flags.merge && flags.files.size() > 1) {
    load_all = [&] { return load_merged_case(flags.files, flags); };
  } else if (!flags.rules.empty() && std::ranges::none_of(flags.files, is_run_folder)) {
    load_all = [&] { return load_log_case(flags); };
  }
  const std::size_t files = load_all ? 1 : flags.files.size();
  for (std::size_t i = 0; i < files; ++i) {
    progress.is_at_last = i + 1 == files;
    check_file(flags.files[i], flags, load_all, progress);
  }
}

}  // namespace

ExitCode check_command(const CheckFlags& flags) {
  refuse_check_flags(flags);
  budget_of(flags);
  const bool is_one = flags.files.size() == 1 || flags.merge;
  if (!flags.order_file.empty() && !is_one) {
    throw UsageError("--order needs a single history", "check the files one by one");
  }
  if (flags.html && !is_one) {
    throw UsageError("--html needs a single history", "check the files one by one");
  }
  CheckProgress progress;
  check_all(flags, progress);
  return finish_check(flags, progress);
}

}  // namespace faultrig
