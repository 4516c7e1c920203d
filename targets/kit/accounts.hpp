// Accounts as the workload `bank` knows them, spread over the nodes: what a client may ask, where
// an account lies, and what it has at the first start.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"
#include "targets/kit/cluster_node.hpp"

namespace faultrig {

using AccountBalances = std::map<std::int64_t, std::int64_t>;

struct MoneyOrder {
  std::int64_t from = 0, to = 0, amount = 0;
  static constexpr auto fields =
      std::tuple(field("amount", &MoneyOrder::amount), field("from", &MoneyOrder::from),
                 field("to", &MoneyOrder::to));
};

// The defaults are those of the workload.
struct Accounts {
  std::int64_t accounts = 8;
  std::int64_t total = 100;

  // From the options of a system that has `accounts` and `total`.
  template <typename Config>
  static Accounts of(const Config& config) {
    return {config.accounts, config.total};
  }
  // Spread evenly; the first accounts have one more if the total does not divide.
  std::int64_t first_balance(std::int64_t account) const {
    return total / accounts + (account < total % accounts ? 1 : 0);
  }
  // The first balances on that node. Account i lies on node i modulo the number of nodes.
  AccountBalances first_balances(Place place, Place nodes) const {
    AccountBalances balances;
    for (std::int64_t account = place; account < accounts; account += nodes) {
      balances[account] = first_balance(account);
    }
    return balances;
  }
  // Nothing for what is no transfer between two of the accounts.
  std::optional<MoneyOrder> order_in(const Value& request) const {
    const std::optional<MoneyOrder> order = field_from<MoneyOrder>(request);
    const bool is_good = request.string_or("type", "") == "transfer" && order &&
                         order->from < accounts && order->to < accounts && order->amount > 0;
    return is_good ? order : std::nullopt;
  }
};

// The answer to a read.
inline Value::Map balances_body(const AccountBalances& balances) {
  Value::Map named;
  for (const auto& [account, money] : balances) named.emplace_back(std::to_string(account), money);
  return {{"type", "read_ok"}, {"balances", Value(std::move(named))}};
}

// The workload must speak of the accounts and the total that there are: else every read would look
// wrong. Throws UsageError.
inline void check_accounts(const Accounts& there, const NodeSettings& settings,
                           const Surroundings& around) {
  if (settings.workload != "bank") return;
  const auto check = [&](const std::string& name, std::int64_t Accounts::*number) {
    const auto said = around.workload_options.find(name);
    const Value expected =
        said == around.workload_options.end() ? Value(Accounts().*number) : said->second;
    if (expected == Value(there.*number)) return;
    throw UsageError(
        fmt::format("target.{} is {} and workload.{} is {}", name, there.*number, name,
                    expected.to_string()),
        fmt::format("they must be the same: --set target.{}=N --set workload.{}=N", name, name));
  };
  check("accounts", &Accounts::accounts);
  check("total", &Accounts::total);
}

}  // namespace faultrig
