#include "checkers/history/imports/operation_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/imports/etcd_report.hpp"
#include "checkers/history/reading_time.hpp"
#include "checkers/history/short_text.hpp"

namespace faultrig {

// Returns whether the model is for a key-value store whose puts are conditional on a version, as in
// MIT 6.5840 since 2025. Its records become operations of `versioned-register`:
//
//   {"Input": {"Op": 1, "Key": "k", "Value": "a", "Version": 0}, "Output": {"Err": "ErrVersion"}}
bool is_versioned_model(std::string_view model);

// Whether the record shows that puts name the version they expect. A field called "version" could
// mean anything, so alone it is enough only if the user named the model.
bool shows_versions(const Value& record, bool is_model_named);

// Requires a get or a put. Go leaves out a version of 0, so its map may be nil.
void make_versioned(OperationRecords::Record& record);

namespace {

// {"Value": "4", "Hash": 0}; of a long value only the hash was kept.
Value content_of_etcd(const Value& value) {
  const Value& text = value.field_or_nil("Value");
  const Value& hash = value.field_or_nil("Hash");
  const bool is_hashed = hash.is_integer() && hash.as_integer() != 0;
  return is_hashed ? Value::map({{"hash", hash}}) : text;
}

// What a range returned; one key that is not among it is known to be absent.
void add_range(const Value& range, const Value& found, std::vector<EtcdOperation>& operations) {
  const Value& start = range.field_or_nil("Start");
  const bool is_one_key = range.string_or("End", "").empty();
  if (range.integer_or("Revision", 0) != 0 || !found.is_map()) return;
  if (range.field_or_nil("KeysOnly") == Value(true)) return;
  const Value::List& pairs = found.list_or_empty("KVs");
  for (const Value& pair : pairs) {
    operations.push_back(
        {"get", pair.field_or_nil("Key"), {}, content_of_etcd(pair.field_or_nil("Value"))});
  }
  if (pairs.empty() && is_one_key) operations.push_back({"get", start, {}, {}});
}

void add_step(const Value& step, const Value& result, std::vector<EtcdOperation>& operations) {
  const std::string type = step.string_or("Type", "");
  if (type.starts_with("put")) {
    const Value& put = step.field_or_nil("Put");
    operations.push_back({"put",
                          put.field_or_nil("Key"),
                          content_of_etcd(put.field_or_nil("Value")),
                          {},
                          put.integer_or("LeaseID", 0) != 0});
  } else if (type.starts_with("delete")) {
    operations.push_back({"delete", step.field_or_nil("Delete").field_or_nil("Key"), {}, {}});
  } else {
    add_range(step.field_or_nil("Range"), result, operations);
  }
}

// A key that the transaction also writes is not read at the same instant.
void drop_reads_beside_writes(std::vector<EtcdOperation>& operations) {
  std::vector<Value> written;
  for (const EtcdOperation& operation : operations) {
    if (operation.f != "get") written.push_back(operation.key);
  }
  std::erase_if(operations, [&](const EtcdOperation& operation) {
    return operation.f == "get" &&
           std::find(written.begin(), written.end(), operation.key) != written.end();
  });
}

// The input or output of a record; the record itself if its fields are not nested.
const Value& side_of(const Value& record, std::initializer_list<std::string_view> names) {
  const Value* side = find_loosely(record, names);
  return side != nullptr && side->is_map() ? *side : record;
}

const Value& request_side(const Value& record) { return side_of(record, {"input", "request"}); }
const Value& response_side(const Value& record) { return side_of(record, {"output", "response"}); }

const Value* expected_version(const Value& record) {
  return find_loosely(request_side(record), {"expectedversion", "version"});
}

std::string error_word(const Value& record) {
  const Value* error = find_loosely(response_side(record), {"err", "error", "status"});
  return error != nullptr && error->is_string() ? loosely_spelled(error->as_string()) : "";
}

using Record = OperationRecords::Record;

bool is_read_word(std::string_view f) { return f == "get" || f == "read"; }

bool is_unit_said(const ToldTime& told) {
  return !told.is_plain && told.guessed == TimeUnit::unsaid;
}

// 0 and -1, in any unit, stand for no end where the start is later.
bool is_never(const std::optional<ToldTime>& end, const std::optional<ToldTime>& start) {
  if (!end || !start || end->time >= start->time) return false;
  const std::int64_t number = -end->time.count();
  return number == 0 || number == 1 || number == 1'000 || number == 1'000'000 ||
         number == 1'000'000'000;
}

// One client does one thing at a time, if the times are these.
bool is_sequential(const std::vector<TimedOperation>& operations) {
  const OrderInTime order = order_by_time(operations);
  return std::all_of(order.lanes.begin(), order.lanes.end(), [](int lane) { return lane == 0; });
}

}  // namespace

bool is_etcd_request(const Value& input) {
  return input.is_map() && input.find("Type") != nullptr &&
         (input.find("Range") != nullptr || input.find("Txn") != nullptr);
}

EtcdRequest etcd_request_from(const Value& input, const Value& output) {
  EtcdRequest request;
  request.is_answered = output.is_map() && output.string_or("Error", "").empty();
  const Value& answer = output.field_or_nil("Txn");
  if (const Value& range = input.field_or_nil("Range"); range.is_map()) {
    if (request.is_answered) add_range(range, output.field_or_nil("Range"), request.operations);
    return request;
  }
  const Value& transaction = input.field_or_nil("Txn");
  const Value& failed = answer.field_or_nil("Failure");
  const bool took_other_way = request.is_answered && failed == Value(true);
  const Value::List& steps =
      transaction.list_or_empty(took_other_way ? "OperationsOnFailure" : "OperationsOnSuccess");
  const Value::List& results = answer.list_or_empty("Results");
  for (std::size_t i = 0; i < steps.size(); ++i) {
    add_step(steps[i], i < results.size() ? results[i] : Value(), request.operations);
  }
  drop_reads_beside_writes(request.operations);
  return request;
}

bool is_versioned_model(std::string_view model) {
  return loosely_spelled(model) == "versionedregister";
}

bool shows_versions(const Value& record, bool is_model_named) {
  if (expected_version(record) == nullptr) return false;
  const Value& response = response_side(record);
  return is_model_named || error_word(record) == "errversion" ||
         (&response != &record && find_loosely(response, {"version"}) != nullptr &&
          find_loosely(response, {"err"}) != nullptr);
}

void make_versioned(OperationRecords::Record& record) {
  const std::string error = error_word(record.map);
  const bool is_absent = error == "errnokey";
  Value& result = record.completion.value;
  if (record.invocation.f == "put") {
    const Value* version = expected_version(record.map);
    Value& input = record.invocation.value;
    input = Value::list({version == nullptr ? Value(0) : *version, input});
    result = is_absent ? Value("absent") : error == "errversion" ? Value(false) : Value();
    if (!result.is_nil() && (record.parsed_end || record.parsed_duration)) {
      record.completion.type = EventType::ok;
      record.has_end = true;
      record.has_unrecognized_outcome = false;
      record.refusal.clear();
    }
  } else {
    const Value* version = find_loosely(response_side(record.map), {"version"});
    const bool is_unwritten =
        (version == nullptr || *version == Value(0)) && (result.is_nil() || result == Value(""));
    result = is_absent || is_unwritten
                 ? Value::list({0, Value()})
                 : Value::list({version == nullptr ? Value() : *version, result});
  }
  std::erase_if(record.unused_fields, [](const OperationRecords::UnusedField& field) {
    return loosely_spelled(field.name).ends_with("version");
  });
}

// Ends that cannot be read are no operations that never ended.
void OperationRecords::validate_end_time(const ToldFields& told, std::int64_t line) const {
  if (told.odd_time.empty() || told.end || told.duration) return;
  const std::string word = loosely_spelled(told.odd_time);
  const bool is_none = word.empty() || word == "never" || word == "n/a" || word == "?";
  if (is_none || ending_named(told.odd_time) != Ending::odd || told.odd_time == told.f) return;
  throw HistoryError(source_, line, cannot_read_time(told.odd_time));
}

// A duration without a unit does not go with a time that has one, nor the other way round, unless
// that time is so long that it counts from 1970.
void OperationRecords::resolve_times(Record& record) const {
  const auto settled = [&](const std::optional<ToldTime>& told) {
    return told ? std::optional(scale_.settled(*told)) : std::nullopt;
  };
  std::optional<Time> start = settled(record.parsed_start), end = settled(record.parsed_end);
  if (record.parsed_duration && !(start && end)) {
    const ToldTime& only = start ? *record.parsed_start : *record.parsed_end;
    std::optional<Time>& time = start ? start : end;
    if (is_unit_said(only) != is_unit_said(*record.parsed_duration)) {
      const Time since_1970 = only.is_plain ? time_since_1970(only.time.count()) : Time{};
      if (since_1970 == Time{}) {
        throw HistoryUnclear(source_, record.line,
                             "only one of the time and the duration has a unit: give both a unit, "
                             "for example start_ms and latency_ms");
      }
      time = since_1970;
    }
    const Time duration = *settled(record.parsed_duration);
    (start ? end : start) = start ? *start + duration : *end - duration;
    if (record.duration) record.duration = duration;
  }
  record.call = start ? *start : *end;
  if (record.has_end) record.end = end;
  if (end && *end < record.call) {
    throw HistoryError(source_, record.line,
                       fmt::format("the operation returns at {}, before its call at {}",
                                   end->count(), record.call.count()));
  }
}

void OperationRecords::add(const Value& map, const ToldFields& told, std::int64_t line) {
  ReadingTime::ask();
  Record record;
  record.line = line;
  record.parsed_start = told.start ? told.start : told.time;
  record.parsed_end = told.end;
  record.parsed_duration = told.duration;
  // One time that is neither that of the start nor of the end.
  if (!told.start && !told.end && told.duration) record.duration = Time{};
  if (told.end && told.duration && !told.start) record.parsed_start.reset();
  if (is_never(record.parsed_end, record.parsed_start) || is_never(told.duration, ToldTime{})) {
    record.parsed_end.reset();
    record.parsed_duration.reset();
    record.has_end = false;
  }
  validate_end_time(told, line);
  for (const auto& time : {record.parsed_start, record.parsed_end, record.parsed_duration}) {
    if (time) scale_.see(*time);
  }
  record.client = told.process.is_nil() ? told.place : told.process;
  const Value* input = find_loosely(map, {"input", "request"});
  if (input != nullptr && is_etcd_request(*input)) {
    const Value* output = find_loosely(map, {"output", "response"});
    return add_etcd_request(*input, output == nullptr ? Value() : *output, std::move(record));
  }
  const bool may_have_versions = told.error.value_or("").starts_with("Err") ||
                                 std::ranges::any_of(told.rest, [](const auto& rest) {
                                   return rest.name->ends_with("ersion");
                                 });
  if (may_have_versions && (options_.model.empty() || is_versioned_model(options_.model))) {
    record.map = map;
    has_versions_ = has_versions_ || shows_versions(map, !options_.model.empty());
  }
  Event& event = record.invocation;
  event.f = loosely_spelled(told.f);
  if (event.f.empty() && is_transaction(told.argument)) event.f = "txn";
  if (event.f.empty()) {
    throw HistoryError(source_, line, "the record does not say which operation it is (op, f)");
  }
  event.key = told.key;
  has_key_parts_ = has_key_parts_ || told.has_key_parts;
  if (told.place.is_string()) event.node = told.place.as_string();
  const bool is_read = asks_for_a_value(event.f);
  if (!is_read) event.value = told.argument;
  record.completion = event;
  record.completion.type = EventType::ok;
  record.completion.value = told.answer;
  record.completion.error = told.error;
  // Programs in Go fill in every field, whatever it may mean.
  if (record.completion.value == Value("") && !is_read) record.completion.value = {};
  record.has_answer = told.has_answer || !is_read;
  record.has_argument = told.has_argument;
  const bool was_refused = !is_read && told.answer == Value(false) && is_blind_write(event.f) &&
                           event.value.kind() != Value::Kind::boolean && event.f != "add";
  if (told.ending == Ending::odd) {
    record.has_unrecognized_outcome = true;
    record.completion.type = EventType::info;
    record.completion.error = told.odd_word;
  } else if (told.ending > (is_read ? Ending::absent : Ending::done) || was_refused) {
    if (is_read_only_operation(event.f)) record.completion.type = EventType::fail;
    if (!is_read_only_operation(event.f)) record.has_end = false;
    if (!is_read_only_operation(event.f)) record.refusal = told.refusal;
  }
  for (const ToldFields::Rest& rest : told.rest) {
    record.unused_fields.push_back({*rest.name, *rest.value, !rest.may_matter});
  }
  keep(std::move(record));
}

void OperationRecords::add_untimed(const Value& map, const ToldFields& told, std::int64_t line,
                                   std::int64_t return_line) {
  has_times_ = false;
  const std::size_t first = records_.size();
  add(map, told, line);
  for (std::size_t i = first; i < records_.size(); ++i) records_[i].return_line = return_line;
}

void OperationRecords::add_translated(Operation operation, Record record) {
  checker_ = etcd_checker;
  record.invocation.f = operation.f;
  record.invocation.value = std::move(operation.input);
  record.completion.f = std::move(operation.f);
  record.completion.type = operation.outcome == Outcome::ok ? EventType::ok : EventType::fail;
  record.completion.value = std::move(operation.output);
  record.completion.error = std::move(operation.error);
  if (operation.outcome == Outcome::info) record.has_end = false;
  records_.push_back(std::move(record));
}

void OperationRecords::add_etcd_watch(const Value& map, std::int64_t line) {
  ReadingTime::ask();
  if (options_.splits_etcd_requests) return skipped_.add("watches", line);
  Operation watch = translate_etcd_watch(map, line, skipped_);
  Record record;
  record.line = line;
  record.client = "watcher";
  record.parsed_start = record.parsed_end = ToldTime{watch.invoke_time};
  add_translated(std::move(watch), std::move(record));
}

void OperationRecords::add_etcd_request(const Value& input, const Value& output, Record record) {
  if (!options_.splits_etcd_requests) {
    Operation request = translate_etcd_request(input, output, record.line, skipped_);
    return add_translated(std::move(request), std::move(record));
  }
  skipped_.add("the revisions, conditions and ranges of requests, which were split by key",
               record.line);
  const EtcdRequest request = etcd_request_from(input, output);
  if (!request.is_answered) record.has_end = false;
  for (const EtcdOperation& one : request.operations) add_etcd(one, record);
}

void OperationRecords::detect_versioned_register() {
  const bool are_gets_and_puts = std::ranges::all_of(records_, [](const Record& record) {
    return is_read_word(record.invocation.f) || record.invocation.f == "put";
  });
  if (!has_versions_ || !are_gets_and_puts) return;
  model_ = "versioned-register";
  reads_empty_text_ = false;
  for (Record& record : records_) make_versioned(record);
}

void OperationRecords::add_etcd(const EtcdOperation& one, Record record) {
  if (one.is_leased) leased_.insert(one.key);
  record.invocation.f = one.f;
  record.invocation.key = one.key;
  record.invocation.value = one.input;
  record.completion = record.invocation;
  record.completion.type = EventType::ok;
  record.completion.value = one.output;
  keep(std::move(record));
}

void OperationRecords::keep(Record record) {
  const Event& event = record.invocation;
  if (event.f == "get" || event.f == "put" || event.f == "delete") model_ = "kv-map";
  const bool has_end = record.has_end && (record.parsed_end || record.parsed_duration);
  if (is_read_word(event.f) && record.completion.type == EventType::ok && has_end) {
    reads_nil_ = reads_nil_ || record.completion.value.is_nil();
    reads_empty_text_ = reads_empty_text_ || record.completion.value == Value("");
  }
  records_.push_back(std::move(record));
}

void OperationRecords::leave_out_leased(ForeignEvents& events) {
  if (leased_.empty()) return;
  std::erase_if(records_, [&](const Record& record) {
    return record.invocation.key && leased_.contains(*record.invocation.key);
  });
  events.warn(
      fmt::format("{}: {} keys have leases and may expire; operations on them are not checked",
                  source_, leased_.size()));
}

// `are_ends`: a time with a duration is that of the end.
std::vector<TimedOperation> OperationRecords::timed_operations(bool are_ends) const {
  std::unordered_map<Value, std::size_t> clients;
  std::vector<TimedOperation> operations;
  for (const Record& record : records_) {
    const std::size_t client = clients.try_emplace(record.client, clients.size()).first->second;
    const Time earlier = are_ends ? record.duration.value_or(Time{}) : Time{};
    operations.push_back({record.call - earlier, record.end, client});
    if (record.end) *operations.back().end -= earlier;
  }
  return operations;
}

// Whether the times that stand alone are those of ends. Changes nothing where both may be.
bool OperationRecords::choose_ends() {
  const bool is_open = std::any_of(records_.begin(), records_.end(), [](const Record& record) {
    return record.duration.has_value();
  });
  if (!is_open) return false;
  const bool may_be_starts = is_sequential(timed_operations(false));
  const bool may_be_ends = is_sequential(timed_operations(true));
  for (Record& record : records_) {
    if (!may_be_starts && may_be_ends && record.duration) {
      record.call -= *record.duration;
      if (record.end) *record.end -= *record.duration;
    }
    if (may_be_starts != may_be_ends) record.duration.reset();
  }
  return may_be_starts == may_be_ends;
}

void OperationRecords::feed(ForeignEvents& events) {
  events.skipped().merge(std::exchange(skipped_, {}), "");
  if (records_.empty()) return;
  detect_versioned_register();
  leave_out_leased(events);
  if (has_key_parts_) events.expect_key_parts();
  for (Record& record : records_) resolve_times(record);
  const bool may_be_ends = choose_ends();
  const OrderInTime order = order_by_time(timed_operations(false));
  std::vector<std::pair<std::int64_t, std::int64_t>> numbers(records_.size());
  for (const auto& [at, is_return] : order.ends) {
    Record& record = records_[at];
    std::optional<Time> time;
    if (has_times_) time = is_return ? *record.end : record.call;
    const std::int64_t number =
        events.add(is_return ? std::move(record.completion) : std::move(record.invocation),
                   is_return && record.return_line > 0 ? record.return_line : record.line,
                   {record.client, time, -1, order.lanes[at]});
    (is_return ? numbers[at].second : numbers[at].first) = number;
    if (is_return) events.doubt(number, record.has_unrecognized_outcome, record.has_answer);
    if (is_return) continue;
    if (!record.has_argument) events.doubt_argument(number);
    if (!record.refusal.empty()) events.doubt_refusal(number, record.refusal);
    for (const UnusedField& left : record.unused_fields) {
      events.leave(number, left.name, left.value, left.is_known);
    }
  }
  if (may_be_ends) {
    std::vector<std::int64_t> places(order.ends.size());
    std::int64_t place = 0;
    for (const auto& [at, is_return] : order_by_time(timed_operations(true)).ends) {
      const std::int64_t number = is_return ? numbers[at].second : numbers[at].first;
      places[static_cast<std::size_t>(number)] = place++;
    }
    events.may_be_ordered(std::move(places),
                          "the file has one time and a duration for each operation, and the time "
                          "could be its start or its end: rename the field to start or end");
  }
  if (reads_empty_text_ && !reads_nil_) initial_ = "\"\"";
  records_.clear();
}

}  // namespace faultrig
