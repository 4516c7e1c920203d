#include "checkers/history/micro_operation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

namespace faultrig {
namespace {

bool asks_to_read(const Value& item) {
  const auto asked = micro_operation_from(item);
  return asked && !asked->is_write;
}

bool is_answered_by(const Value& request, const Value& answer) {
  const auto asked = micro_operation_from(request);
  const auto told = micro_operation_from(answer);
  if (!asked || !told || asked->is_write != told->is_write) return false;
  if (register_name(*asked->key) != register_name(*told->key)) return false;
  return !asked->is_write || asked->value->is_nil() || told->value->is_nil() ||
         *asked->value == *told->value;
}

}  // namespace

std::optional<MicroOperation> micro_operation_from(const Value& text) {
  static const Value unsaid;
  if (!text.is_list()) return std::nullopt;
  const Value::List& parts = text.as_list();
  if (parts.size() < 2 || parts.size() > 3 || !parts[0].is_string()) return std::nullopt;
  const std::string& word = parts[0].as_string();
  const bool is_write = parts.size() == 3 && (word == "w" || word == "write");
  if (!is_write && word != "r" && word != "read") return std::nullopt;
  return MicroOperation{is_write, &parts[1], parts.size() == 3 ? &parts[2] : &unsaid};
}

std::string register_name(const Value& key) {
  if (key.is_string()) return key.as_string();
  return key.is_integer() ? std::to_string(key.as_integer()) : key.to_string();
}

const Value& request_of(const Operation& transaction) {
  const bool is_told_late = transaction.input.is_nil() && transaction.outcome == Outcome::ok;
  return is_told_late ? transaction.output : transaction.input;
}

std::string why_no_answer(const Value& request, const Value& answer) {
  const Value::List& asked = request.as_list();
  if (answer.is_nil()) {
    const auto reads = std::count_if(asked.begin(), asked.end(), asks_to_read);
    return reads == 0 ? "" : "the response is nil and does not show what was read";
  }
  if (!answer.is_list())
    return fmt::format("the response is {}, which is not a list", answer.to_string());
  const Value::List& told = answer.as_list();
  if (told.size() != asked.size()) {
    return fmt::format("{} reads and writes were requested, but the response has {}", asked.size(),
                       told.size());
  }
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (is_answered_by(asked[i], told[i])) continue;
    return fmt::format("{} was requested, but the response has {}", asked[i].to_string(),
                       told[i].to_string());
  }
  return "";
}

bool is_kafka_step(const Value& step, std::string_view name) {
  if (!step.is_list() || step.as_list().empty() || !step.as_list()[0].is_string()) return false;
  std::string_view word = step.as_list()[0].as_string();
  if (word.starts_with(':')) word.remove_prefix(1);
  const std::size_t size = step.as_list().size();
  return word == name && (name == "send" ? size == 3 : size <= 2);
}

bool is_kafka_transaction(const Value& value) {
  return value.is_list() && !value.as_list().empty() &&
         std::ranges::all_of(value.as_list(), [](const Value& step) {
           return is_kafka_step(step, "send") || is_kafka_step(step, "poll");
         });
}

}  // namespace faultrig
