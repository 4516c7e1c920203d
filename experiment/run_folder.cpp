#include "experiment/run_folder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"
#include "experiment/early_final_reads.hpp"
#include "experiment/suspicion.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "harness/stored_fields.hpp"
#include "harness/stored_files.hpp"
#include "workloads/lua/scripted_checker.hpp"

namespace faultrig {
namespace {

const Verdict* deciding_verdict(const RunResult& result) {
  if (result.validity == Validity::valid) return nullptr;
  const auto found = std::ranges::find_if(result.verdicts, [&](const Verdict& verdict) {
    return verdict.validity == result.validity && !verdict.reasons.empty();
  });
  return found == result.verdicts.end() ? nullptr : &*found;
}

// The interruption is the cause of whatever else such a run lacks.
bool was_cut_short(const RunResult& result) {
  return result.validity == Validity::unknown && !result.interrupted.empty();
}

}  // namespace

static void list_fields(StoredFields& fields, ScriptMetric& figure) {
  fields("part", figure.part);
  fields("whole", figure.whole);
  fields("samples", figure.samples);
}

namespace {

namespace fs = std::filesystem;

// A line when a fault begins and another when it ends; the later one tells more.
std::vector<FaultRecord> faults_in_file(const fs::path& path) {
  if (!fs::exists(path)) return {};
  std::map<int, FaultRecord> faults;
  for_each_json_line(read_file(path), [&](const Value& stored) {
    reject_newer_format(stored, faults_format, path.string());
    FaultRecord fault = fault_record_from(stored);
    faults[fault.id] = std::move(fault);
  });
  std::vector<FaultRecord> all;
  for (auto& [id, fault] : faults) all.push_back(std::move(fault));
  return all;
}

// These checkers knew more during the run than its history shows.
bool looks_beyond_history(const std::string& checker) {
  return checker == checks::activity || checker == checks::convergence ||
         checker == checks::workload;
}

// The responses, the nodes' files or control runs have cast doubt on what the history shows.
bool was_set_aside(const Verdict& verdict) {
  return verdict.validity == Validity::unknown &&
         (is_possible_anomaly(verdict.why.subject) || verdict.why.subject == unconfirmed_anomaly);
}

// For a run.json without `typed_findings`. It has only their names, or in the first release none.
std::vector<Finding> findings_from_names(const Value& record,
                                         const std::vector<Verdict>& verdicts) {
  std::vector<Finding> failed;
  for (const Verdict& verdict : verdicts) {
    if (verdict.validity == Validity::invalid) failed.push_back({verdict.checker});
  }
  std::vector<Finding> findings;
  std::vector<std::string> names;
  from_stored(record.field_or_nil("findings"), names);
  for (const std::string& name : names) {
    const auto own = std::ranges::find_if(failed, [&](const Finding& one) {
      return name == one.check || name.starts_with(one.check + ": ");
    });
    if (own == failed.end()) {
      findings.push_back({std::string(checks::invariants), name});
    } else {
      findings.push_back({own->check, name.substr(std::min(name.size(), own->check.size() + 2))});
    }
  }
  return findings.empty() ? failed : findings;
}

void read_record(const Value& record, RunResult& result) {
  result.digest = record.field_or_nil("simulation").string_or("digest", "");
  result.version = record.string_or("version", "");
  result.repeat_with = record.string_or("repeat_with", "");
  result.interrupted = record.string_or("interrupted", "");
  result.stopped_by = stop_cause_in(record);
  result.updates_under_faults =
      updates_under_faults(service_record_from(record.field_or_nil("service")));
  from_stored(record.field_or_nil("figures"), result.figures);
}

void read_verdict(const Value& verdict, const Value& record, RunResult& result) {
  static_cast<VerdictSummary&>(result) = verdict_summary_from(verdict);
  if (result.repeat_with.empty()) result.repeat_with = record.string_or("repeat_with", "");
  if (result.validity == Validity::invalid) {
    for (const Value& one : record.list_or_empty("typed_findings")) {
      result.findings.push_back({one.string_or("check", ""), one.string_or("detail", "")});
    }
    if (result.findings.empty()) result.findings = findings_from_names(record, result.verdicts);
  }
}

// Nil if the file is missing or cannot be used; `stored` then has the error, if there is one.
Value read_json_of_run(const fs::path& file, std::int64_t format, StoredResult& stored) {
  if (!fs::exists(file)) return {};
  try {
    Value value = parse_json(read_file(file));
    reject_newer_format(value, format, file.string());
    return value;
  } catch (const JsonError& error) {
    stored.error.emplace(fmt::format("{} is damaged: {}", file.string(), error.what()),
                         "the run's plan.toml can still be run: faultrig run --plan " +
                             (file.parent_path() / "plan.toml").string());
  } catch (const UsageError& error) {
    stored.error = error;
    stored.state = StoredResult::State::newer_format;
  }
  return {};
}

void add_stored_verdicts(const fs::path& folder, std::vector<Verdict>& verdicts) {
  StoredResult stored = read_run_result(folder);
  if (stored.state == StoredResult::State::newer_format) throw UsageError(*stored.error);
  for (Verdict& found : stored.result.verdicts) {
    const auto again = std::ranges::find(verdicts, found.checker, &Verdict::checker);
    if (again == verdicts.end()) {
      verdicts.push_back(std::move(found));
    } else if (was_set_aside(found) ||
               (looks_beyond_history(found.checker) && again->validity < found.validity)) {
      *again = std::move(found);
    }
  }
}

}  // namespace

bool is_run_folder(const fs::path& folder) { return fs::exists(folder / "plan.toml"); }

std::string_view StoredResult::label() const {
  if (state == State::judged) return to_string(result.validity);
  if (state == State::no_verdict) return "no verdict";
  return state == State::damaged ? "unreadable" : "of a newer faultrig";
}

StoredResult read_run_result(const fs::path& folder) {
  StoredResult stored;
  stored.result = unfinished_result(UnknownCause::cut_short,
                                    "the run ended before it was checked, so it is unknown what "
                                    "its faults did and whether the system recovered");
  stored.result.verdicts.front().procedure = "the run folder";
  stored.record = read_json_of_run(folder / "run.json", run_format, stored);
  read_record(stored.record, stored.result);
  const fs::path file = folder / "verdict.json";
  if (stored.state == StoredResult::State::newer_format || !fs::exists(file)) return stored;
  stored.state = StoredResult::State::damaged;
  const Value verdict = read_json_of_run(file, verdict_format, stored);
  if (verdict.string_or("validity", "").empty() && verdict.list_or_empty("checkers").empty())
    return stored;
  stored.state = StoredResult::State::judged;
  read_verdict(verdict, stored.record, stored.result);
  return stored;
}

RunRecord record_of_run(const fs::path& folder) {
  StoredResult stored;
  const Value value = read_json_of_run(folder / "run.json", run_format, stored);
  if (stored.state == StoredResult::State::newer_format) throw UsageError(*stored.error);
  RunRecord record = run_record_from(value);
  if (value.is_nil()) {
    record.warnings.emplace_back(
        "run.json is missing or damaged, so it is unknown what happened to the nodes and when the "
        "faults were healed");
  }
  record.plan = read_plan_file((folder / "plan.toml").string());
  record.folder = folder.string();
  record.faults = faults_in_file(folder / "faults.jsonl");
  return record;
}

History history_of_run(const fs::path& folder) {
  const fs::path file = folder / "history.jsonl";
  return read_history_jsonl(fs::exists(file) ? read_file(file) : "", file.string()).history;
}

Judgement judge_stored(const RunRecord& record, const History& history,
                       std::span<const std::unique_ptr<Checker>> checkers,
                       const CheckBudget& budget) {
  if (ScriptedJudge* const scripted = scripted_judge_of(checkers)) scripted->learn(record);
  std::optional<History> allowed = with_declined_rows_allowed(history, record);
  if (const std::set<std::int64_t> early = early_final_reads(history, record); !early.empty()) {
    if (!allowed) allowed = history;
    allowed->clear_inputs(early);
  }
  Judgement judgement = judge(allowed ? *allowed : history, checkers, budget, nullptr);
  downgrade_losses_before_final_reads(record, history, judgement);
  add_stored_verdicts(record.folder, judgement.verdicts);
  judgement.validity = Validity::valid;
  for (const Verdict& verdict : judgement.verdicts) {
    judgement.validity = worst(judgement.validity, verdict.validity);
  }
  return judgement;
}

JudgedRun check_run_folder(const fs::path& folder) {
  JudgedRun run{record_of_run(folder), history_of_run(folder), {}, {}, {}};
  const Workload workload = make_workload(run.record.plan);
  run.judgement =
      judge_stored(run.record, run.history, workload.checkers, budget_of(run.record.plan));
  run.record.reads_at_end = workload.final != nullptr;
  return run;
}

Value stored_form_of(const JudgedRun& run) {
  const Value record = to_value(run.record);
  Value::Map fields = record.as_map();
  Value::List names, findings;
  for (const Finding& finding : findings_of(run)) {
    names.emplace_back(finding.name());
    findings.push_back(Value::map({{"check", finding.check}, {"detail", finding.detail}}));
  }
  fields.emplace_back("findings", std::move(names));
  fields.emplace_back("typed_findings", std::move(findings));
  if (run.service) fields.emplace_back("service", to_value(*run.service));
  // Limits hold for the sum over many runs, some of which may only have left their folders.
  if (!run.limits.empty()) fields.emplace_back("figures", to_stored(run.figures));
  return Value(std::move(fields));
}

std::string RunResult::reason() const {
  if (was_cut_short(*this)) return interrupted;
  const Verdict* const verdict = deciding_verdict(*this);
  return verdict == nullptr ? "" : verdict->reasons.front();
}

WhyUnknown RunResult::why() const {
  if (was_cut_short(*this)) return {UnknownCause::cut_short};
  const Verdict* const verdict = deciding_verdict(*this);
  return verdict == nullptr ? WhyUnknown() : why_unknown(*verdict);
}

void RunResult::ignore(std::string_view check) {
  if (std::erase_if(verdicts, [&](const Verdict& one) { return one.checker == check; }) == 0)
    return;
  validity = Validity::valid;
  for (const Verdict& verdict : verdicts) validity = worst(validity, verdict.validity);
}

bool meets_expectation(const RunPlan& plan, const RunResult& result) {
  const auto is_expected = [&](const Finding& finding) {
    return finding.name() == plan.expected_finding || finding.check == plan.expected_finding;
  };
  return has_expected_verdict(plan, result.validity, result.verdicts) &&
         (plan.expected_finding.empty() || std::ranges::any_of(result.findings, is_expected));
}

RunResult result_of(const JudgedRun& run) {
  const RunRecord& record = run.record;
  RunResult result;
  static_cast<VerdictSummary&>(result) =
      verdict_summary({&record, run.history.operations(), run.judgement.verdicts,
                       run.judgement.validity, static_cast<int>(exit_code_of(run))});
  if (result.validity == Validity::invalid) result.findings = findings_of(run);
  if (run.service) result.updates_under_faults = updates_under_faults(*run.service);
  result.figures = run.figures;
  if (record.simulation) result.digest = record.simulation->digest;
  result.version = record.version;
  result.interrupted = record.interrupted.why;
  result.stopped_by = record.interrupted.cause;
  return result;
}

RunResult unfinished_result(UnknownCause cause, std::string reason) {
  RunResult result;
  result.exit_code = ExitCode::unknown;
  Verdict& verdict = result.verdicts.emplace_back();
  verdict.checker = "run";
  add_doubt(verdict, {cause}, std::move(reason));
  return result;
}

}  // namespace faultrig
