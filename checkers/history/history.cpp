#include "checkers/history/history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "checkers/history/micro_operation.hpp"
#include "checkers/history/reading_time.hpp"
#include "checkers/history/short_text.hpp"

namespace faultrig {
namespace {

std::string words_for(const std::optional<Value>& key) {
  return key ? "key " + key->to_string() : std::string("no key");
}

}  // namespace

HistoryError::HistoryError(std::string source_name, std::int64_t line_number, std::string rule_text)
    : std::runtime_error(fmt::format("{}:{}: {}", source_name, line_number, rule_text)),
      source(std::move(source_name)),
      line(line_number),
      rule(std::move(rule_text)) {}

void History::rename_operations(const std::map<std::string, std::string>& names) {
  for (Operation& operation : operations_) {
    const auto name = names.find(operation.f);
    if (name != names.end()) operation.f = name->second;
  }
}

void History::treat_failures_as_unknown(const std::string& f, const std::set<Value>& inputs) {
  for (Operation& operation : operations_) {
    if (operation.f != f || operation.outcome != Outcome::fail || !inputs.contains(operation.input))
      continue;
    operation.outcome = Outcome::info;
    operation.completed_at = Operation::never;
  }
}

void History::clear_inputs(const std::set<std::int64_t>& invocations) {
  if (invocations.empty()) return;
  for (Operation& operation : operations_) {
    if (invocations.contains(operation.invoked_at)) operation.input = Value();
  }
}

HistoryBuilder::HistoryBuilder(std::string source, std::shared_ptr<const Origin> origin)
    : source_(std::move(source)), origin_(std::move(origin)) {}

std::string HistoryBuilder::name_of(ProcessId process) const {
  Operation operation;
  operation.process = process;
  operation.origin = origin_;
  return process_name(operation);
}

void HistoryBuilder::refuse(std::int64_t line, std::string rule) const {
  throw HistoryError(source_, line, std::move(rule));
}

void HistoryBuilder::check_order(const Event& event, std::int64_t line) const {
  if (event.index != next_index_) {
    refuse(line,
           fmt::format(
               "found index {} where {} was expected{}; indices must be 0, 1, 2 ... without gaps",
               event.index, next_index_,
               last_line_ > 0 ? fmt::format(" after line {}", last_line_) : ""));
  }
  if (event.time < last_time_) {
    refuse(line, fmt::format("time goes back from {} ns{} to {} ns", last_time_.count(),
                             last_line_ > 0 ? fmt::format(" on line {}", last_line_) : "",
                             event.time.count()));
  }
  if (event.process < 0) {
    refuse(line, fmt::format("process {} is not valid; a process must be a non-negative integer",
                             event.process));
  }
  if (event.f.empty()) {
    refuse(line, fmt::format("process {}: f, the kind of operation, is empty", event.process));
  }
}

void HistoryBuilder::add(const Event& event, std::int64_t line, std::int64_t in_file) {
  ReadingTime::ask();
  check_order(event, line);
  if (event.type == EventType::invoke) {
    add_invocation(event, line, in_file);
  } else {
    add_completion(event, line, in_file);
  }
  ++next_index_;
  last_time_ = event.time;
  last_line_ = line;
}

void HistoryBuilder::add_invocation(const Event& event, std::int64_t line, std::int64_t in_file) {
  Process& process = processes_[event.process];
  if (process.operation != Process::idle) {
    refuse(line, fmt::format("process {} invoked {} while its {} of line {} is still in flight",
                             name_of(event.process), event.f, operations_[process.operation].f,
                             process.line));
  }
  if (process.is_retired) {
    refuse(line, fmt::format("process {} invoked {} after its info on line {}; a process whose "
                             "operation ended in info cannot invoke another",
                             event.process, event.f, process.line));
  }
  process.operation = operations_.size();
  process.line = line;
  Operation& operation = operations_.emplace_back();
  operation.process = event.process;
  operation.f = event.f;
  operation.key = event.key;
  operation.input = event.value;
  operation.node = event.node;
  operation.invoked_at = event.index;
  operation.invoke_time = event.time;
  operation.invoked_in_file = in_file;
  operation.origin = origin_;
}

void HistoryBuilder::add_completion(const Event& event, std::int64_t line, std::int64_t in_file) {
  const auto found = processes_.find(event.process);
  if (found == processes_.end() || found->second.operation == Process::idle) {
    const bool is_retired = found != processes_.end() && found->second.is_retired;
    refuse(line, fmt::format("process {} completed {} ({}) with nothing in flight{}",
                             name_of(event.process), event.f, to_string(event.type),
                             is_retired ? fmt::format("; its last operation ended in info on line "
                                                      "{}",
                                                      found->second.line)
                                        : ""));
  }
  Process& process = found->second;
  Operation& operation = operations_[process.operation];
  if (!is_same_text(operation.f, event.f)) {
    refuse(line,
           fmt::format("process {} completed {}, but the operation in flight is its {} of line {}",
                       name_of(event.process), event.f, operation.f, process.line));
  }
  if (operation.key != event.key) {
    refuse(line, fmt::format("process {} completed {} with {}, but line {} invoked it with {}",
                             name_of(event.process), event.f, words_for(event.key), process.line,
                             words_for(operation.key)));
  }
  operation.outcome = event.type == EventType::ok     ? Outcome::ok
                      : event.type == EventType::fail ? Outcome::fail
                                                      : Outcome::info;
  if (event.type == EventType::ok) operation.output = event.value;
  if (event.type != EventType::info) operation.completed_at = event.index;
  // An indeterminate Kafka transaction repeats its request with the offsets that it got so far.
  if (event.type == EventType::info && is_kafka_transaction(operation.input) &&
      is_kafka_transaction(event.value) &&
      event.value.as_list().size() == operation.input.as_list().size()) {
    operation.input = event.value;
  }
  operation.complete_time = event.time;
  operation.completed_in_file = in_file;
  operation.error = event.error;
  // A client may have gone on to the primary: the completion knows who served it.
  if (!event.node.empty()) operation.node = event.node;
  process.operation = Process::idle;
  process.is_retired = event.type == EventType::info;
  if (process.is_retired) process.line = line;
}

History HistoryBuilder::finish() {
  History history;
  history.operations_ = std::move(operations_);
  *this = HistoryBuilder(source_, origin_);
  return history;
}

History history_from(std::span<const Event> events, std::string source) {
  HistoryBuilder builder(std::move(source));
  for (const Event& event : events) builder.add(event, event.index + 1);
  return builder.finish();
}

namespace {

Event invocation_of(const Operation& operation) {
  Event event;
  event.time = operation.invoke_time;
  event.process = operation.process;
  event.f = operation.f;
  event.key = operation.key;
  event.value = operation.input;
  event.node = operation.node;
  return event;
}

Event completion_of(const Operation& operation) {
  Event event = invocation_of(operation);
  event.time = operation.complete_time.value_or(operation.invoke_time);
  event.type = operation.outcome == Outcome::ok ? EventType::ok : EventType::fail;
  event.value = operation.outcome == Outcome::ok ? operation.output : operation.input;
  event.error = operation.error;
  return event;
}

}  // namespace

std::vector<Event> events_of(std::span<const Operation> operations) {
  std::vector<std::tuple<std::int64_t, const Operation*, bool>>
      ends;  // where, whose, is invocation
  for (const Operation& operation : operations) {
    ends.emplace_back(operation.invoked_at, &operation, true);
    if (operation.outcome != Outcome::info) {
      ends.emplace_back(operation.completed_at, &operation, false);
    }
  }
  std::sort(ends.begin(), ends.end(),
            [](const auto& a, const auto& b) { return std::get<0>(a) < std::get<0>(b); });
  std::vector<Event> events;
  Time latest{};
  for (const auto& [at, operation, is_invocation] : ends) {
    Event event = is_invocation ? invocation_of(*operation) : completion_of(*operation);
    event.index = static_cast<std::int64_t>(events.size());
    event.time = latest = std::max(latest, event.time);
    events.push_back(std::move(event));
  }
  return events;
}

History history_of(std::span<const Operation> operations) {
  // Runs of ours count their events, and go on to do so when some of them are left out.
  static const auto counted_events = std::make_shared<const Origin>();
  std::vector<const Operation*> sources;
  for (const Operation& operation : operations) sources.push_back(&operation);
  std::sort(sources.begin(), sources.end(),
            [](const Operation* a, const Operation* b) { return a->invoked_at < b->invoked_at; });
  History history = history_from(events_of(operations));
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const Operation& source = *sources[i];
    Operation& operation = history.operations_[i];
    operation.origin = source.origin ? source.origin : counted_events;
    operation.invoked_in_file = source.invoked_in_file;
    operation.completed_in_file = source.completed_in_file;
    if (source.origin) continue;
    operation.invoked_in_file = source.invoked_at;
    if (source.completed_at != Operation::never) operation.completed_in_file = source.completed_at;
  }
  return history;
}

}  // namespace faultrig
