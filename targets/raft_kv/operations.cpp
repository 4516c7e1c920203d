#include "targets/raft_kv/log.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <string_view>

#include "checkers/history/short_text.hpp"
#include "targets/kit/read_subject.hpp"
#include "targets/kit/value_bytes.hpp"
#include "targets/raft_kv/body_field.hpp"

namespace faultrig::raft_kv {
namespace {

// Readers of JSON go 64 deep (checkers/history/json.hpp). An operation travels wrapped in entries,
// messages and snapshots: one that came in just so could be taken and then not be read again, by no
// follower and not after a restart.
constexpr int deepest_operation = 32;

struct Form {
  std::string_view type;
  const char* needs;
};
constexpr Form forms[] = {
    {"read", "a field `key`, or `of`: set or counter"},
    {"write", "the fields `key` and `value`"},
    {"cas", "the fields `key`, `from` and `to`"},
    {"txn", "a list `txn` of [\"r\", key, null], [\"w\", key, value] and [\"append\", key, value]"},
    {"add", "a field `element`, or a whole number `delta`"},
    {"enqueue", "a field `value` that is not null"},
    {"dequeue", "nothing"},
    {"generate", "nothing"},
};

bool is_access(const Value& access) {
  if (!access.is_list() || access.as_list().size() != 3) return false;
  const Value& word = access.as_list()[0];
  if (!word.is_string()) return false;
  return word.as_string() == "r" || word.as_string() == "w" || word.as_string() == "append";
}

}  // namespace

[[gnu::flatten, gnu::noinline]] const std::string& type_of(const Value& body) {
  const Value* type = body_field(body, "type");
  if (type != nullptr && type->is_string()) return type->as_string();
  static const std::string none;
  return none;
}

// The words by how often they are asked for.
[[gnu::flatten, gnu::noinline]] std::optional<OperationKind> kind_of(const Value& operation) {
  using Kind = OperationKind;
  const std::string& type = type_of(operation);
  const auto is = [&](std::string_view word) { return is_same_text(type, word); };
  const auto has = [&](const auto&... fields) { return (body_field(operation, fields) && ...); };
  if (is("write") && has("key", "value")) return Kind::write;
  if (is("cas") && has("key", "from", "to")) return Kind::cas;
  if (is("read")) {
    if (has("key")) return Kind::read;
    const std::optional<ReadSubject> subject = subject_of(operation);
    if (subject == ReadSubject::set) return Kind::read_set;
    if (subject == ReadSubject::counter) return Kind::read_counter;
  }
  if (is("add") && has("element")) return Kind::add_element;
  if (is("add") && has("delta") && body_field(operation, "delta")->is_integer()) {
    return Kind::add_delta;
  }
  if (is("enqueue") && has("value") && !body_field(operation, "value")->is_nil())
    return Kind::enqueue;
  if (is("dequeue")) return Kind::dequeue;
  if (is("txn") && has("txn") && body_field(operation, "txn")->is_list() &&
      std::ranges::all_of(body_field(operation, "txn")->as_list(), is_access)) {
    return Kind::transaction;
  }
  if (is("generate")) return Kind::generate;
  return std::nullopt;
}

Problem problem_of(const Value& request) {
  const Value* msg_id = body_field(request, "msg_id");
  const bool has_id = msg_id != nullptr && msg_id->is_integer();
  if (has_id && kind_of(request) && !is_deeper_than(request, deepest_operation)) return {};
  const std::string_view type = type_of(request);
  const auto form = std::ranges::find(forms, type, &Form::type);
  if (form == std::end(forms)) {
    const auto types = forms | std::views::transform(&Form::type);
    return {ErrorCode::not_supported,
            fmt::format("`{}` is none of {}", type, fmt::join(types, ", "))};
  }
  std::string text;
  if (is_deeper_than(request, deepest_operation)) {
    text = fmt::format("a {} is nested more than {} deep", type, deepest_operation);
  } else if (!kind_of(request)) {
    text = fmt::format("{} needs {}", type, form->needs);
  } else {
    text = "a request needs an integer `msg_id`";
  }
  return {ErrorCode::malformed_request, std::move(text)};
}

[[gnu::flatten, gnu::noinline]] Value operation_of(const Value& body) {
  Value::Map fields;
  fields.reserve(body.as_map().size());
  for (const auto& field : body.as_map()) {
    if (!is_same_text(field.first, "msg_id") && !is_same_text(field.first, "in_reply_to")) {
      fields.push_back(field);
    }
  }
  return Value(std::move(fields));
}

bool is_write_access(const Value& access) { return access.as_list()[0].as_string() != "r"; }

[[gnu::flatten, gnu::noinline]] bool is_read(const Value& operation) {
  const std::string& type = type_of(operation);
  return is_same_text(type, "read") ||
         (is_same_text(type, "txn") &&
          std::ranges::none_of(body_field(operation, "txn")->as_list(), is_write_access));
}

}  // namespace faultrig::raft_kv
