#include "checkers/transactions/predicate.hpp"

#include <string_view>

namespace faultrig {
namespace {

bool is_predicate_name(const Value& text, std::string_view name) {
  if (!text.is_string()) return false;
  std::string_view word = text.as_string();
  if (word.starts_with(':')) word.remove_prefix(1);
  return word == name;
}

}  // namespace

bool RowPredicate::matches(const Value& row) const {
  if (row.is_nil() || row == deleted_row()) return false;
  if (kind == Kind::all) return true;
  return operand == (kind == Kind::equal ? row : remainder_of(row, modulus));
}

std::optional<RowPredicate> row_predicate_from(const Value& text) {
  if (text == Value(true) || is_predicate_name(text, "true")) return RowPredicate{};
  if (!text.is_list()) return std::nullopt;
  const Value::List& parts = text.as_list();
  if (parts.size() == 1 && is_predicate_name(parts[0], "true")) return RowPredicate{};
  if (parts.size() == 2 && is_predicate_name(parts[0], "=")) {
    return RowPredicate{RowPredicate::Kind::equal, parts[1]};
  }
  if (parts.size() == 3 && is_predicate_name(parts[0], "mod") && parts[1].is_integer() &&
      parts[1].as_integer() > 0 && parts[2].is_integer()) {
    return RowPredicate{RowPredicate::Kind::remainder, parts[2].as_integer(),
                        parts[1].as_integer()};
  }
  return std::nullopt;
}

const Value& deleted_row() {
  static const Value value = Value::list({Value::list({"deleted"})});
  return value;
}

Value remainder_of(const Value& row, std::int64_t modulus) {
  if (!row.is_integer()) return {};
  const std::int64_t rest = row.as_integer() % modulus;
  return rest < 0 ? rest + modulus : rest;
}

}  // namespace faultrig
