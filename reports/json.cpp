#include "reports/json.hpp"

#include <algorithm>

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/run/service.hpp"
#include "harness/stored_fields.hpp"
#include "harness/stored_files.hpp"
#include "reports/fault_activity.hpp"
#include "reports/messages.hpp"
#include "reports/story/chapters.hpp"
#include "reports/story/story.hpp"
#include "reports/story/transaction_story.hpp"
#include "reports/text.hpp"
#include "reports/verdict_summary.hpp"

namespace faultrig {

static Value to_stored(const Operation& operation) { return to_value(operation); }

namespace {

Value evidence_of(const NotLinearizable& evidence) {
  Value::List refused;
  for (const NotLinearizable::Refused& candidate : evidence.refused) {
    refused.push_back(Value::map(
        {{"operation", to_value(candidate.operation)}, {"reason", Value(candidate.reason)}}));
  }
  Value::Map fields{{"kind", "not-linearizable"},
                    {"model", evidence.model},
                    {"initial", evidence.initial},
                    {"core", to_stored(evidence.core)},
                    {"core_is_minimal", evidence.core_is_minimal},
                    {"core_is_projected", evidence.core_is_projected},
                    {"drawing", drawn_core(evidence)},
                    {"longest_prefix", evidence.prefix.size()},
                    {"state_after_prefix", evidence.state_after_prefix},
                    {"refused", Value(std::move(refused))},
                    {"operations", evidence.operations}};
  if (evidence.key) fields.emplace_back("key", *evidence.key);
  return Value(std::move(fields));
}

// Links and cycle count from 0, in `operations` and in `links`.
Value evidence_of(const NotCausal& evidence) {
  Value::List links;
  for (const NotCausal::Link& link : evidence.links) {
    Value::Map fields{{"from", link.from},
                      {"to", link.to},
                      {"reason", to_string(link.reason)},
                      {"words", reason_words(evidence, link)}};
    if (link.read) fields.emplace_back("read", *link.read);
    if (!link.premise.empty()) fields.emplace_back("premise", to_stored(link.premise));
    links.emplace_back(std::move(fields));
  }
  return Value::map({{"kind", "not-causal"},
                     {"promise", evidence.promise},
                     {"pattern", evidence.pattern},
                     {"initial", evidence.initial},
                     {"operations", to_stored(evidence.operations)},
                     {"links", Value(std::move(links))},
                     {"cycle", to_stored(evidence.cycle)},
                     {"drawing", drawn_contradiction(evidence)}});
}

std::string_view name_of(NotIsolated::Reason reason) {
  switch (reason) {
    case NotIsolated::Reason::wrote_next:
      return "write-write";
    case NotIsolated::Reason::read_it:
      return "write-read";
    case NotIsolated::Reason::missed_it:
      return "read-write";
    case NotIsolated::Reason::session:
      return "session";
    case NotIsolated::Reason::real_time:
      return "real-time";
  }
  return "?";
}

// `from` and `to` count from 0, in `operations`.
Value anomaly_value(const NotIsolated::Anomaly& anomaly) {
  Value::List circle;
  for (const NotIsolated::Step& step : anomaly.circle) {
    circle.push_back(Value::map({{"from", step.from},
                                 {"to", step.to},
                                 {"reason", name_of(step.reason)},
                                 {"words", step_words(anomaly, step)}}));
  }
  return Value::map({{"name", anomaly.name},
                     {"title", anomaly_title(anomaly)},
                     {"forbidden_from", anomaly.forbidden},
                     {"count", anomaly.count},
                     {"operations", to_stored(anomaly.operations)},
                     {"circle", Value(std::move(circle))},
                     {"words", anomaly.circle.empty() ? Value(anomaly_words(anomaly)) : Value()}});
}

Value evidence_of(const NotIsolated& evidence) {
  Value::List anomalies;
  for (const NotIsolated::Anomaly& anomaly : evidence.anomalies) {
    anomalies.push_back(anomaly_value(anomaly));
  }
  return Value::map({{"kind", "not-isolated"},
                     {"level", evidence.level},
                     {"broken", to_stored(evidence.broken)},
                     {"kept", to_stored(evidence.kept)},
                     {"anomalies", Value(std::move(anomalies))}});
}

Value evidence_of(const BrokenBank& evidence) {
  const auto bad = [](const BrokenBank::BadRead& read) {
    return Value::map({{"operation", to_value(read.read)}, {"what", bad_read_words(read)}});
  };
  return Value::map({{"kind", "broken-bank"},
                     {"total", evidence.total},
                     {"reads", evidence.reads},
                     {"bad", evidence.bad},
                     {"first", bad(evidence.first)},
                     {"worst", bad(evidence.worst)},
                     {"last", bad(evidence.last)}});
}

Value evidence_of(const BrokenProperties& evidence) {
  Value::List findings;
  for (const BrokenProperties::Finding& finding : evidence.findings) {
    Value::Map fields{{"property", finding.property},
                      {"words", finding.words},
                      {"operations", to_stored(finding.operations)}};
    if (finding.key) fields.emplace_back("key", *finding.key);
    findings.emplace_back(std::move(fields));
  }
  return Value::map({{"kind", "broken-properties"},
                     {"counts", to_stored(evidence.counts)},
                     {"findings", Value(std::move(findings))},
                     {"drawing", drawn_finding(evidence)},
                     {"reads_are_projected", evidence.reads_are_projected}});
}

Value evidence_of(const Inactivity& evidence) {
  return Value::map({{"kind", "inactivity"}, {"gaps", to_stored(evidence.gaps)}});
}

// What proves nothing wrong: a verdict without evidence, and an order, which `--order` writes.
Value evidence_of(const std::monostate&) { return {}; }
Value evidence_of(const Linearization&) { return {}; }

// Successes within the window of each fault, by its id and kind of operation.
Value meanwhile(const RunRecord& record, std::span<const Operation> operations) {
  const FaultActivity activity = fault_activity(operations, record.faults);
  Value::Map faults;
  for (std::size_t i = 0; i < record.faults.size(); ++i) {
    faults.emplace_back(std::to_string(record.faults[i].id), to_stored(activity.during[i]));
  }
  return Value(std::move(faults));
}

void indent(std::string& out, const Value& value, std::size_t depth) {
  const std::string inner((depth + 1) * 2, ' ');
  const bool is_list = value.is_list() && !value.as_list().empty();
  const bool is_map = value.is_map() && !value.as_map().empty();
  if (!is_list && !is_map) {
    out += to_json(value);
    return;
  }
  out += is_list ? "[\n" : "{\n";
  const char* separator = "";
  const auto begin_item = [&] {
    out += separator + inner;
    separator = ",\n";
  };
  if (is_list) {
    for (const Value& item : value.as_list()) {
      begin_item();
      indent(out, item, depth + 1);
    }
  } else {
    for (const auto& [key, field] : value.as_map()) {
      begin_item();
      out += to_json(Value(key)) + ": ";
      indent(out, field, depth + 1);
    }
  }
  out += "\n" + std::string(depth * 2, ' ') + (is_list ? "]" : "}");
}

}  // namespace

Value to_value(const Operation& operation) {
  Value::Map fields{{"process", operation.process},
                    {"f", operation.f},
                    {"input", operation.input},
                    {"output", operation.output},
                    {"outcome", std::string(to_string(operation.outcome))},
                    {"node", operation.node},
                    {"invoked_at", operation.invoked_at},
                    {"invoke_ns", operation.invoke_time.count()}};
  if (operation.key) fields.emplace_back("key", *operation.key);
  if (operation.error) fields.emplace_back("error", *operation.error);
  if (operation.completed_at != Operation::never) {
    fields.emplace_back("completed_at", operation.completed_at);
  }
  if (operation.complete_time) fields.emplace_back("complete_ns", operation.complete_time->count());
  return Value(std::move(fields));
}

Value to_value(const Evidence& evidence) {
  return std::visit([](const auto& kind) { return evidence_of(kind); }, evidence);
}

std::string indented_json(const Value& value) {
  std::string out;
  indent(out, value, 0);
  return out + "\n";
}

static Value to_stored(ExitCode code) { return static_cast<int>(code); }
static bool from_stored(const Value& value, ExitCode& code) {
  if (value.is_integer()) code = static_cast<ExitCode>(value.as_integer());
  return value.is_integer();
}

static Value to_stored(Validity validity) { return to_string(validity); }
static bool from_stored(const Value& value, Validity& validity) {
  for (const Validity each : {Validity::valid, Validity::invalid}) {
    if (value == Value(to_string(each))) validity = each;
  }
  return true;
}

static void list_fields(StoredFields& fields, OutcomeCounts& counts) {
  fields("ok", counts.ok);
  fields("fail", counts.fail);
  fields("info", counts.info);
}

static void list_fields(StoredFields& fields, Verdict& verdict) {
  fields("name", verdict.checker);
  fields("validity", verdict.validity);
  fields("procedure", verdict.procedure);
  fields("reasons", verdict.reasons);
  fields.write_only("statistics", verdict.statistics);
  fields.write_only("evidence", to_value(verdict.evidence));
  if (fields.is_reading()) {
    if (const Value* why = fields.stored().find("why_unknown"))
      verdict.why = why_unknown_from(*why);
    if (!verdict.reasons.empty() || verdict.validity == Validity::valid) return;
    verdict.reasons.emplace_back("the run found this; see its story.txt for the explanation");
  } else if (verdict.validity == Validity::unknown) {
    fields.write_only("why_unknown", to_value(why_unknown(verdict)));
  }
}

// All fields of verdict.json. `report` is null while reading.
static void list_verdict_file(StoredFields& fields, VerdictSummary& summary, const Report* report) {
  fields("validity", summary.validity);
  fields("exit_code", summary.exit_code);
  fields("operations", summary.operations);
  if (report == nullptr) {
    fields("checkers", summary.verdicts);
    fields("headline", summary.headline);
  } else {
    const Story story = tell(*report);
    fields.write_only("format", verdict_format);
    fields.write_only("checkers", report->verdicts);
    fields.write_only("headline", story.lead);
    fields.write_only("story", to_value(story));
    fields.write_only("answered_operations",
                      std::ranges::count_if(report->operations, is_answered));
    const Value messages = messages_value(*report);
    if (!messages.is_nil()) fields.write_only("messages", messages);
    if (report->record == nullptr) return;
  }

  fields("workload", summary.workload);
  fields("bugs", summary.bugs);
  fields("repeat_with", summary.repeat_with);
  fields("environment_error", summary.environment_error);
  fields.group("faults", [&](StoredFields& faults) {
    faults("struck", summary.faults);
    faults("took_effect", summary.effective_faults);
    if (report) faults.write_only("ok_meanwhile", meanwhile(*report->record, report->operations));
  });
  // As text: a seed uses all 64 bits, which many JSON readers cannot hold in a number.
  std::optional<std::string> seed;
  if (summary.seed) seed = std::to_string(*summary.seed);
  fields("seed", seed);
  if (seed) summary.seed = whole<std::uint64_t>(*seed);
  if (report == nullptr) return;

  const RunRecord& record = *report->record;
  fields.write_only("target", record.plan.target);
  fields.write_only("folder", record.folder);
  fields.write_only("interrupted", record.interrupted.why);
  fields.write_only("saw_enough", record.saw_enough);
  fields.group("recovery", [&](StoredFields& recovery) {
    recovery.write_only("healed_ns", record.healed);
    recovery.write_only("connected_ns", record.connected);
    recovery.write_only("recovered_ns", record.recovered);
  });
  if (record.crashes) {
    fields.write_only("crashes", to_value(*record.crashes));
    fields.write_only("tracebacks", to_value(record.tracebacks));
  }
  if (record.assertions) fields.write_only("assertions", to_value(*record.assertions));
}

VerdictSummary verdict_summary(const Report& report) {
  VerdictSummary summary;
  summary.validity = report.validity;
  summary.exit_code = static_cast<ExitCode>(report.exit_code);
  for (const Verdict& one : report.verdicts) {
    summary.verdicts.push_back(
        {one.checker, one.validity, one.procedure, one.reasons, {}, {}, {}, one.why});
  }
  summary.operations = count_outcomes(report.operations);
  if (report.record == nullptr) return summary;
  const RunRecord& record = *report.record;
  summary.seed = record.plan.seed;
  summary.faults = record.faults.size();
  summary.effective_faults =
      static_cast<std::uint64_t>(std::ranges::count_if(record.faults, &FaultRecord::took_effect));
  summary.workload = record.plan.workload;
  summary.bugs = record.plan.bugs;
  summary.repeat_with = record.repeat_with;
  if (record.environment_error) summary.environment_error = record.environment_error->message;
  return summary;
}

VerdictSummary verdict_summary_from(const Value& stored) {
  VerdictSummary summary;
  StoredFields fields(stored);
  list_verdict_file(fields, summary, nullptr);
  return summary;
}

std::string verdict_json(const Report& report) {
  VerdictSummary summary = verdict_summary(report);
  StoredFields fields;
  list_verdict_file(fields, summary, &report);
  return indented_json(fields.take_written());
}

}  // namespace faultrig
