#include "harness/faults/fault_injector.hpp"

#include <fmt/format.h>

#include <utility>

#include "checkers/history/json.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/stored_files.hpp"

namespace faultrig {
namespace {

Value texts_list(const std::vector<std::string>& texts) {
  return Value(Value::List(texts.begin(), texts.end()));
}

std::vector<std::string> texts_of(const std::vector<FaultEvidence>& evidence) {
  std::vector<std::string> texts;
  for (const FaultEvidence& seen : evidence) texts.push_back(to_text(seen));
  return texts;
}

[[noreturn]] void refuse(std::string_view name, std::string_view expected) {
  throw JsonError(0, fmt::format("fault record: `{}` must be {}", name, expected));
}

const Value& field(const Value& record, std::string_view name, Value::Kind kind) {
  const Value* found = record.find(name);
  if (found == nullptr || found->kind() != kind) refuse(name, to_string(kind));
  return *found;
}

std::vector<std::string> texts_from(const Value& record, std::string_view name) {
  std::vector<std::string> texts;
  for (const Value& item : field(record, name, Value::Kind::list).as_list()) {
    if (!item.is_string()) refuse(name, "a list of strings");
    texts.push_back(item.as_string());
  }
  return texts;
}

}  // namespace

bool holds_down(const FaultRecord& record) {
  const FaultDescription* fault = find_fault(record.kind);
  return fault != nullptr && fault->holds_down;
}

bool strikes_clocks(const FaultRecord& record) {
  const FaultDescription* fault = find_fault(record.kind);
  return fault != nullptr && fault->subject == FaultSubject::clocks;
}

bool is_leader_kind(std::string_view kind) { return kind.ends_with("-leader"); }

void note_missed_leader(FaultRecord& record) {
  record.asked_kind = std::exchange(record.kind, record.family + "-one");
}

Value to_value(const FaultRecord& record) {
  Value::Map fields = {
      {"id", record.id},
      {"family", record.family},
      {"kind", record.kind},
      {"targets", texts_list(record.targets)},
      {"detail", record.detail},
      {"started", record.started.count()},
      {"bit", Value(record.took_effect)},
      {"evidence", texts_list(texts_of(record.evidence))},
  };
  if (!record.order.is_nil()) fields.emplace_back("order", record.order);
  if (!record.asked_kind.empty()) fields.emplace_back("asked_kind", record.asked_kind);
  Value::List replies;
  for (const LostReply& reply : record.lost_replies) {
    replies.push_back(
        Value::map({{"from", reply.from}, {"to", reply.to}, {"at", reply.at.count()}}));
  }
  if (!replies.empty()) fields.emplace_back("lost_replies", Value(std::move(replies)));
  if (record.ended) fields.emplace_back("ended", record.ended->count());
  return Value(std::move(fields));
}

FaultRecord fault_record_from(const Value& value) {
  if (!value.is_map()) throw JsonError(0, "fault record: must be an object");
  FaultRecord record;
  record.id = static_cast<int>(field(value, "id", Value::Kind::integer).as_integer());
  record.family = field(value, "family", Value::Kind::string).as_string();
  record.kind = field(value, "kind", Value::Kind::string).as_string();
  record.asked_kind = value.string_or("asked_kind", "");
  record.targets = texts_from(value, "targets");
  record.detail = field(value, "detail", Value::Kind::string).as_string();
  if (const Value* order = value.find("order"); order != nullptr && !order->is_nil()) {
    record.order = field(value, "order", Value::Kind::map);
  }
  record.started = Time(field(value, "started", Value::Kind::integer).as_integer());
  if (const Value* ended = value.find("ended"); ended != nullptr && !ended->is_nil()) {
    record.ended = Time(field(value, "ended", Value::Kind::integer).as_integer());
  }
  record.took_effect = field(value, "bit", Value::Kind::boolean).as_boolean();
  for (const std::string& text : texts_from(value, "evidence")) {
    record.evidence.push_back(fault_evidence_from(text, record.targets));
  }
  if (value.find("lost_replies") == nullptr) return record;
  for (const Value& reply : field(value, "lost_replies", Value::Kind::list).as_list()) {
    record.lost_replies.push_back(
        {reply.string_or("from", ""), reply.string_or("to", ""), Time(reply.integer_or("at", 0))});
  }
  return record;
}

std::string to_stored_line(const FaultRecord& fault) {
  Value::Map fields = to_value(fault).as_map();
  fields.emplace_back("format", faults_format);
  return Value(std::move(fields)).to_string();
}

}  // namespace faultrig
