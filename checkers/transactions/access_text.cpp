#include "checkers/transactions/access_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "checkers/history/shown_text.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

constexpr std::size_t longest_shown = 160;

bool is_same_key(const Value& a, const Value& b) {
  return a == b || canonical_key(a) == canonical_key(b);
}

}  // namespace

std::string shown_value(const Value& value) {
  return value.is_nil() ? "nil" : shown(value.to_string(), longest_shown);
}

std::optional<ParsedAccess> parse_access(const Value& text) {
  static const Value unsaid;
  if (!text.is_list()) return std::nullopt;
  const Value::List& parts = text.as_list();
  if (parts.size() < 2 || parts.size() > 3 || !parts[0].is_string()) return std::nullopt;
  std::string_view word = parts[0].as_string();
  if (word.starts_with(':')) word.remove_prefix(1);  // a keyword that somebody printed into JSON
  const auto is = [&](ParsedAccess::Kind kind) {
    return ParsedAccess{kind, &parts[1], parts.size() == 3 ? &parts[2] : &unsaid};
  };
  if (word == "r" || word == "read") return is(ParsedAccess::Kind::read);
  if (parts.size() < 3) return std::nullopt;
  if (word == "w" || word == "write") return is(ParsedAccess::Kind::write);
  if (word == "append") return is(ParsedAccess::Kind::append);
  if (word == "unmatched") return is(ParsedAccess::Kind::unmatched);
  return std::nullopt;
}

bool is_read_only(const Value& transaction) {
  return transaction.is_list() && std::ranges::all_of(transaction.as_list(), [](const Value& text) {
           const auto access = parse_access(text);
           return access && access->kind == ParsedAccess::Kind::read;
         });
}

bool access_matches(const ParsedAccess& asked, const ParsedAccess& told) {
  if (asked.kind != told.kind || !is_same_key(*asked.key, *told.key)) return false;
  return asked.kind == ParsedAccess::Kind::read || asked.value->is_nil() || told.value->is_nil() ||
         *asked.value == *told.value;
}

std::string response_mismatch(const Value& request, const Value& answer) {
  const Value::List& asked = request.as_list();
  if (answer.is_nil()) {
    const bool reads = std::any_of(asked.begin(), asked.end(), [](const Value& text) {
      const auto access = parse_access(text);
      return access && access->kind == ParsedAccess::Kind::read;
    });
    return reads ? "the response is nil and does not show what was read" : "";
  }
  if (!answer.is_list())
    return fmt::format("the response is {}, which is not a list", shown_value(answer));
  const Value::List& told = answer.as_list();
  if (told.size() != asked.size()) {
    return fmt::format("{} reads and writes were requested, but the response has {}", asked.size(),
                       told.size());
  }
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const auto request_part = parse_access(asked[i]), answer_part = parse_access(told[i]);
    if (request_part && answer_part && access_matches(*request_part, *answer_part)) continue;
    return fmt::format("{} was requested, but the response has {}", shown_value(asked[i]),
                       shown_value(told[i]));
  }
  return "";
}

Value canonical_key(const Value& key) {
  if (!key.is_string()) return key;
  const std::string& name = key.as_string();
  const auto number = whole<std::int64_t>(name);
  return number && std::to_string(*number) == name ? Value(*number) : Value(name);
}

}  // namespace faultrig
