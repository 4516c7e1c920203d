#include "harness/run/run_record.hpp"

#include "harness/node/host_wire.hpp"
#include "harness/stored_fields.hpp"
#include "harness/stored_files.hpp"

namespace faultrig {
namespace {

// Beyond 2^63 - 1 as text: JSON readers differ there.
Value seed_value(const std::optional<std::uint64_t>& seed) {
  if (!seed) return Value();
  return *seed <= static_cast<std::uint64_t>(INT64_MAX) ? Value(*seed)
                                                        : Value(std::to_string(*seed));
}

const char* name_of(StopCause cause) {
  if (cause == StopCause::other) return "";
  return cause == StopCause::signal ? "signal" : "flood";
}

// "... c7 ..."
bool names_a_client(const std::string& what) {
  for (std::size_t at = what.find(" c"); at != std::string::npos; at = what.find(" c", at + 1)) {
    if (what[at + 2] >= '0' && what[at + 2] <= '9') return true;
  }
  return false;
}

}  // namespace

static Value to_stored(EndCause cause) { return to_string(cause); }
static bool from_stored(const Value& value, EndCause& cause) {
  if (value.is_string()) cause = end_cause_called(value.as_string());
  return value.is_string();
}

static Value to_stored(const FaultRecord& fault) { return to_value(fault); }

static void list_fields(StoredFields& fields, Crash& crash) {
  fields("identity", crash.identity);
  fields("message", crash.message);
  fields("stack", crash.stack);
  fields("log", crash.log);
  fields("exit", crash.exit);
  fields("node", crash.node);
  fields("at_ns", crash.at);
  fields("count", crash.count);
  fields("nodes", crash.nodes);
}

static Value to_stored(const CrashList& list) { return to_stored(list.distinct); }
static bool from_stored(const Value& value, CrashList& list) {
  return from_stored(value, list.distinct);
}

static void list_fields(StoredFields& fields, AssertionsRecord& assertions) {
  fields("known", assertions.known);
  fields("failed", assertions.failed);
  fields("not_covered", assertions.not_covered);
  fields("unread", assertions.unread);
}

static void list_fields(StoredFields& fields, ThreadGroup& group) {
  fields("count", group.count);
  fields("name", group.name);
  fields("state", group.state);
  fields("blocked", group.is_blocked);
  fields("frames", group.frames);
}

static void list_fields(StoredFields& fields, NodeRecord& node) {
  fields("name", node.name);
  fields("address", node.address);
  fields("log_file", node.log_file);
  fields("log_tail", node.log_tail);
  fields("deaths", node.deaths);
  fields("down_at_end", node.down_at_end);
  fields.unless_empty("version", node.version);
  fields.unless_empty("threads", node.threads);
  fields.unless_empty("service", node.service);
  fields.unless_empty("end_causes", node.end_causes);
  if (!fields.is_reading()) return;
  // Before 0.4 only the text said why a node ended. This cause decides a verdict.
  for (const std::string& death : node.deaths) {
    if (death.find(answers_differ) != death.npos) note_end(node, EndCause::differing_answers);
  }
}

static void list_fields(StoredFields& fields, Connectivity::Broken& pair) {
  fields("from", pair.from);
  fields("to", pair.to);
  fields("why", pair.why);
}

static void list_fields(StoredFields& fields, Connectivity& connectivity) {
  fields("pairs", connectivity.pairs);
  fields("broken", connectivity.broken);
  fields.write_only("whole", connectivity.whole());
}

static void list_fields(StoredFields& fields, BrokenInvariant::LoggedEvent& event) {
  fields("node", event.node);
  fields("at", event.at);
  fields("words", event.words);
}

static void list_fields(StoredFields& fields, BrokenInvariant& broken) {
  fields("property", broken.property);
  fields("headline", broken.headline);
  fields("events", broken.events);
  fields("what", broken.what);
  fields("circumstances", broken.circumstances);
  fields("at", broken.at);
  fields("node", broken.node);
  fields("step", broken.step);
  // Before 0.4 only the text showed that a violation was about an answer.
  if (fields.is_reading()) broken.is_about_answer = names_a_client(broken.what);
  fields("about_answer", broken.is_about_answer);
  fields.unless_empty("purpose", broken.purpose);
}

static void list_fields(StoredFields& fields, ProgressRecord& progress) {
  fields("core", progress.core);
  fields("begun", progress.begun);
  fields("within_ms", progress.within);
  fields("reached", progress.reached);
}

static void list_fields(StoredFields& fields, ConvergenceRecord& convergence) {
  fields("begun", convergence.begun);
  fields("within_ms", convergence.within);
  fields("reached", convergence.reached);
  fields("disagreement", convergence.disagreement);
  fields("behind", convergence.behind);
}

static void list_fields(StoredFields& fields, FinalReadsRecord& reads) {
  fields("begun", reads.begun);
  fields("unchanged_ns", reads.unchanged);
}

static void list_fields(StoredFields& fields, CrashSite& site) {
  fields("site", site.name);
  fields("seen", site.seen);
  fields("hits", site.hits);
}

static void list_fields(StoredFields& fields, ClockReading& reading) {
  fields("at", reading.at);
  fields("offsets", reading.offsets);
}

static void list_fields(StoredFields& fields, SimulationRecord& simulation) {
  fields("digest", simulation.digest);
  fields("steps", simulation.steps);
  fields("events", simulation.events);
}

static void list_fields(StoredFields& fields, RowSpan& span) {
  fields("appeared_ns", span.appeared);
  fields("left_ns", span.left);
}

static void list_fields(StoredFields& fields, RulesRecord& rules) {
  fields("names", rules.names);
  fields("not_judged", rules.not_judged);
  fields("lacking_events", rules.lacking_events);
  fields("queries", rules.queries);
  fields.unless_empty("row_spans", rules.row_spans);
}

static void list_fields(StoredFields& fields, TraceRecord& traces) {
  fields("lines", traces.lines);
  fields("with_gaps", traces.with_gaps);
}

static void list_fields(StoredFields& fields, MessageCounts& messages) {
  fields("nodes", messages.nodes);
  fields("services", messages.services);
  fields("clients", messages.clients);
}

static void list_fields(StoredFields& fields, DroppedRecord& dropped) {
  fields("until", dropped.until);
  fields("operations", dropped.operations);
  fields("doubts", dropped.doubts);
}

static void list_fields(StoredFields& fields, CpuUse& cpu) {
  fields("elapsed_ns", cpu.elapsed);
  fields("used_ns", cpu.used);
  fields("max_wait_ns", cpu.max_wait);
  fields("mean_wait_ns", cpu.mean_wait);
}

static void list_fields(StoredFields& fields, RunCosts& costs) {
  fields("first_operation_ns", costs.first_operation);
  fields("operations", costs.operations);
  fields("judging_ns", costs.judging);
  fields("reporting_ns", costs.reporting);
}

static void list_fields(StoredFields& fields, RunRecord& record) {
  fields.write_only("format", run_format);
  fields.write_only("name", record.plan.name);
  fields.write_only("target", record.plan.target);
  fields.write_only("workload", record.plan.workload);
  fields.write_only("backend", record.plan.backend);
  fields.write_only("seed", seed_value(record.plan.seed));
  fields.write_only("folder", record.folder);
  fields.write_only("faults", record.faults);
  fields.write_only("traces", record.traces);
  fields.write_only("connectivity", record.connectivity);
  fields.write_only("costs", record.costs);
  fields("target_summary", record.target_summary);
  fields("started_at", record.started_at);
  fields("version", record.version);
  fields("repeat_with", record.repeat_with);
  fields("ready", record.ready);
  fields("main_ended", record.main_ended);
  fields("healed", record.healed);
  fields("connected", record.connected);
  fields("recovered", record.recovered);
  fields("ended", record.ended);
  fields("progress", record.progress);
  fields("convergence", record.convergence);
  fields("final_reads", record.final_reads);
  fields("crash_sites", record.crash_sites);
  fields("clocks", record.clocks);
  fields("broken_invariants", record.broken_invariants);
  fields("simulation", record.simulation);
  fields("rules", record.rules);
  fields("messages", record.messages);
  fields("dropped", record.dropped);
  fields("crashes", record.crashes);
  fields("tracebacks", record.tracebacks);
  fields("assertions", record.assertions);
  fields("nodes", record.nodes);
  fields("hints", record.hints);
  fields("warnings", record.warnings);
  if (fields.is_reading() || record.has_empty_data) fields("has_empty_data", record.has_empty_data);
  fields.unless_empty("discarded_file", record.discarded_file);
  fields.unless_empty("shared_file", record.shared_file);
  fields.unless_empty("declined_elements", record.declined_elements);
  fields("interrupted", record.interrupted.why);
  fields("saw_enough", record.saw_enough);
  RunError error = record.environment_error.value_or(RunError());  // none is stored as ""
  fields("environment_error", error.message);
  fields("unready", error.unready);
  if (fields.is_reading() && !error.message.empty()) record.environment_error = std::move(error);
  fields.unless_empty("error_lines", record.error_lines);
  fields.unless_empty("symptom", record.symptom);
  fields.unless_empty("cpu", record.cpu);
  fields.unless_empty("slowed_down", record.slowed_down);
  fields.unless_empty("varied_options", record.varied_options);
  fields.unless_empty("unasked_services", record.unasked_services);
  fields.write_only("stopped_by", name_of(record.interrupted.cause));
  if (!fields.is_reading()) return;
  record.interrupted.cause = stop_cause_in(fields.stored());
  // `faultrig branch` adds these sentences to the file later, and to its hints as well.
  fields("told_later", record.decided_by);
  for (const std::string& sentence : record.decided_by) std::erase(record.hints, sentence);
}

StopCause stop_cause_in(const Value& stored) {
  // Before 0.4 only the words were stored.
  const bool says_signal = stored.string_or("interrupted", "").starts_with("interrupted");
  const std::string name =
      stored.string_or("stopped_by", says_signal ? name_of(StopCause::signal) : "");
  for (const StopCause cause : {StopCause::signal, StopCause::flood}) {
    if (name == name_of(cause)) return cause;
  }
  return StopCause::other;
}

void note_end(NodeRecord& node, EndCause cause) {
  if (cause != EndCause::unknown) node.end_causes.insert(cause);
}

Value offsets_value(const ClockReading& reading) { return to_stored(reading.offsets); }
Value to_value(const CrashList& list) { return to_stored(list); }
Value to_value(const AssertionsRecord& assertions) { return to_stored(assertions); }
Value to_value(const RunRecord& record) { return to_stored(record); }

RunRecord run_record_from(const Value& stored) {
  RunRecord record;
  from_stored(stored, record);
  return record;
}

}  // namespace faultrig
