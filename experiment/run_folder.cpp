#include "experiment/run_folder.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <string_view>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/history/whole.hpp"
#include "experiment/stored_record.hpp"
#include "harness/errors.hpp"
#include "harness/formats.hpp"
#include "harness/store.hpp"
#include "harness/stored_value.hpp"
#include "workloads/lua/scripted_judge.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

const Value::List& list_field(const Value& map, std::string_view name) {
  static const Value::List none;
  const Value* field = map.find(name);
  return field != nullptr && field->is_list() ? field->as_list() : none;
}

std::vector<std::string> text_list(const Value& map, std::string_view name) {
  std::vector<std::string> texts;
  for (const Value& text : list_field(map, name)) {
    if (text.is_string()) texts.push_back(text.as_string());
  }
  return texts;
}

// A line when a fault begins and another when it ends; the later one tells more.
std::vector<FaultRecord> faults_in_file(const fs::path& path) {
  if (!fs::exists(path)) return {};
  std::map<int, FaultRecord> faults;
  for_each_json_line(read_file(path), [&](const Value& stored) {
    refuse_newer(stored, faults_format, path.string());
    FaultRecord fault = fault_record_from(stored);
    faults[fault.id] = std::move(fault);
  });
  std::vector<FaultRecord> all;
  for (auto& [id, fault] : faults) all.push_back(std::move(fault));
  return all;
}

Validity validity_from(std::string_view word) {
  return word == "valid"     ? Validity::valid
         : word == "invalid" ? Validity::invalid
                             : Validity::unknown;
}

Verdict stored_verdict(const Value& value) {
  Verdict verdict;
  verdict.checker = value.string_or("name", "");
  verdict.validity = validity_from(value.string_or("validity", ""));
  verdict.procedure = value.string_or("procedure", "");
  verdict.reasons = text_list(value, "reasons");
  if (const Value* why = value.find("why_unknown")) verdict.why = why_unknown_from(*why);
  if (verdict.reasons.empty() && verdict.validity != Validity::valid) {
    verdict.reasons.push_back("the run found this; see its story.txt for the explanation");
  }
  return verdict;
}

// These checkers knew more during the run than its history shows.
bool looks_beyond_history(const std::string& checker) {
  return checker == checks::activity || checker == checks::convergence ||
         checker == checks::workload;
}

const Value& member_of(const Value& map, std::string_view name) {
  static const Value nil;
  const Value* const found = map.find(name);
  return found == nullptr ? nil : *found;
}

const Value::Map& map_field(const Value& map, std::string_view name) {
  static const Value::Map none;
  const Value& field = member_of(map, name);
  return field.is_map() ? field.as_map() : none;
}

std::uint64_t count_field(const Value& map, std::string_view name) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, map.integer_or(name, 0)));
}

// For a run.json without `typed_findings`. It has only their names, or in the first release none.
std::vector<Finding> findings_from_names(const Value& record,
                                         const std::vector<Verdict>& verdicts) {
  std::vector<Finding> failed;
  for (const Verdict& verdict : verdicts) {
    if (verdict.validity == Validity::invalid) failed.push_back({verdict.checker});
  }
  std::vector<Finding> findings;
  for (const std::string& name : text_list(record, "findings")) {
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

Figure stored_figure(const Value& stored) {
  const auto real = [](const Value& number) {
    return number.kind() == Value::Kind::real ? number.as_real() : std::nan("");
  };
  Figure figure{real(member_of(stored, "part")), real(member_of(stored, "whole")), {}};
  for (const Value& sample : list_field(stored, "samples")) figure.samples.push_back(real(sample));
  return figure;
}

void read_record(const Value& record, RunResult& result) {
  result.digest = member_of(record, "simulation").string_or("digest", "");
  result.version = record.string_or("version", "");
  result.repeat_with = record.string_or("repeat_with", "");
  result.interrupted = record.string_or("interrupted", "");
  result.stopped_by = stop_cause_in(record);
  for (const auto& [kind, service] : map_field(member_of(record, "service"), "kinds")) {
    if (member_of(service, "updates") != Value(true)) continue;
    result.updates_under_faults += count_field(service, "under_faults");
  }
  for (const auto& [name, figure] : map_field(record, "figures")) {
    result.figures[name] = stored_figure(figure);
  }
}

void read_verdict(const Value& verdict, const Value& record, RunResult& result) {
  result.seed = whole<std::uint64_t>(verdict.string_or("seed", ""));
  result.validity = validity_from(verdict.string_or("validity", ""));
  result.exit_code =
      static_cast<ExitCode>(verdict.integer_or("exit_code", static_cast<int>(ExitCode::internal)));
  result.verdicts.clear();
  for (const Value& one : list_field(verdict, "checkers")) {
    result.verdicts.push_back(stored_verdict(one));
  }
  if (result.validity == Validity::invalid) {
    for (const Value& one : list_field(record, "typed_findings")) {
      result.findings.push_back({one.string_or("check", ""), one.string_or("detail", "")});
    }
    if (result.findings.empty()) result.findings = findings_from_names(record, result.verdicts);
  }
  result.headline = verdict.string_or("headline", "");
  for (const auto& [kind, counts] : map_field(verdict, "operations")) {
    result.operations[kind] = {count_field(counts, "ok"), count_field(counts, "fail"),
                               count_field(counts, "info")};
  }
  result.faults = count_field(member_of(verdict, "faults"), "struck");
  result.effective_faults = count_field(member_of(verdict, "faults"), "took_effect");
  result.workload = verdict.string_or("workload", "");
  result.bugs = text_list(verdict, "bugs");
  result.repeat_with = verdict.string_or("repeat_with", result.repeat_with);
  result.environment_error = verdict.string_or("environment_error", "");
}

// Nil if the file is missing or cannot be used; `stored` then has the error, if there is one.
Value read_json_of_run(const fs::path& file, std::int64_t format, StoredResult& stored) {
  if (!fs::exists(file)) return {};
  try {
    Value value = parse_json(read_file(file));
    refuse_newer(value, format, file.string());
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
    } else if (looks_beyond_history(found.checker) && again->validity < found.validity) {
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
  if (verdict.string_or("validity", "").empty() && list_field(verdict, "checkers").empty())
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
  Judgement judgement = judge(history, checkers, budget, nullptr);
  doubt_losses_before_final_reads(record, judgement);
  add_stored_verdicts(record.folder, judgement.verdicts);
  judgement.validity = Validity::valid;
  for (const Verdict& verdict : judgement.verdicts) {
    judgement.validity = worst(judgement.validity, verdict.validity);
  }
  return judgement;
}

JudgedRun judge_run_folder(const fs::path& folder) {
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
  Value::Map figures;
  for (const auto& [name, figure] : run.figures) {
    const Value samples(Value::List(figure.samples.begin(), figure.samples.end()));
    figures.emplace_back(
        name, Value::map({{"part", figure.part}, {"whole", figure.whole}, {"samples", samples}}));
  }
  if (!run.limits.empty()) fields.emplace_back("figures", Value(std::move(figures)));
  return Value(std::move(fields));
}

}  // namespace faultrig
