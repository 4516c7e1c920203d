#include "live/clients/bank_rows.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/history/quoted_integer.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "live/clients/http_template.hpp"

namespace faultrig::live {
namespace {

// 3 for 3, "3" and "ACC-003".
std::optional<std::int64_t> account_number_in(const Value& field) {
  if (const Value number = unquoted_integer(field); number.is_integer()) return number.as_integer();
  if (!field.is_string()) return std::nullopt;
  std::string_view text = field.as_string();
  text = text.substr(0, text.find_last_of("0123456789") + 1);
  return whole<std::int64_t>(text.substr(text.find_last_not_of("0123456789") + 1));
}

// Nothing unless the fields number the rows from 0 or 1.
std::optional<Value> balances_by_number(const Value::List& balances, const Value& fields) {
  if (!fields.is_list() || fields.as_list().size() != balances.size()) return std::nullopt;
  std::map<std::int64_t, Value> by_account;
  for (std::size_t row = 0; row < balances.size(); ++row) {
    const std::optional<std::int64_t> account = account_number_in(fields.as_list()[row]);
    if (!account || *account > std::ssize(balances) ||
        !by_account.emplace(*account, balances[row]).second) {
      return std::nullopt;
    }
  }
  Value::List sorted;
  for (const auto& [account, balance] : by_account) sorted.push_back(balance);
  return Value(std::move(sorted));
}

// A number such as a version or a rank may run through the same values as the accounts do.
bool may_name_account(const std::string& name, const Value& value) {
  if (value.is_string() && !unquoted_integer(value).is_integer()) return true;
  const std::string lower = strings::lower_case(name);
  return lower.ends_with("id") || lower == "key" || lower == "pk" || lower == "no" ||
         strings::contains_any(lower, {"acc", "user", "owner", "customer", "holder", "wallet"});
}

}  // namespace

Value sorted_by_account(const Value& balances, const Value& body, const std::string& path) {
  if (!balances.is_list() || balances.as_list().empty() || !strings::contains(path, "*.")) {
    return balances;
  }
  const std::size_t last_dot = path.rfind('.');
  const std::string rows = path.substr(0, last_dot);
  std::vector<std::string> names = {"account", "account_id", "accountId", "number",
                                    "id",      "ID",         "Id",        "_id"};
  const Value all = value_at_json_path(body, rows).value_or(Value());
  if (all.is_list() && !all.as_list().empty() && all.as_list().front().is_map()) {
    for (const auto& [key, value] : all.as_list().front().as_map()) {
      const std::string name(key);
      if (name != path.substr(last_dot + 1) && may_name_account(name, value)) names.push_back(name);
    }
  }
  for (const std::string& name : names) {
    const Value fields =
        value_at_json_path(body, fmt::format("{}.{}", rows, name)).value_or(Value());
    if (std::optional<Value> sorted = balances_by_number(balances.as_list(), fields))
      return *std::move(sorted);
  }
  // The ID may be further out, as in JSON:API's `data.*.attributes.balance`.
  return rows.ends_with('*') ? balances : sorted_by_account(balances, body, rows);
}

}  // namespace faultrig::live
