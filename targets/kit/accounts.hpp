// The accounts of the `bank` workload: its requests, which node stores each account, and the
// initial balances.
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

struct TransferRequest {
  std::int64_t from = 0, to = 0, amount = 0;
  static constexpr auto fields =
      std::tuple(field("amount", &TransferRequest::amount), field("from", &TransferRequest::from),
                 field("to", &TransferRequest::to));
};

// The defaults are those of the workload.
struct Accounts {
  std::int64_t accounts = 8;
  std::int64_t total = 100;

  // Takes `accounts` and `total` from a system's options.
  template <typename Config>
  static Accounts of(const Config& config) {
    return {config.accounts, config.total};
  }
  // Returns an account's initial share of the total. The first accounts get one more if the total
  // does not divide evenly.
  std::int64_t first_balance(std::int64_t account) const {
    return total / accounts + (account < total % accounts ? 1 : 0);
  }
  // Returns the initial balances on node `place`. Account i is stored on node i modulo `nodes`.
  AccountBalances initial_balances(Place place, Place nodes) const {
    AccountBalances balances;
    for (std::int64_t account = place; account < accounts; account += nodes) {
      balances[account] = first_balance(account);
    }
    return balances;
  }
  // Parses a request. Returns nullopt unless it is a valid transfer between existing accounts.
  std::optional<TransferRequest> parse_transfer(const Value& request) const {
    const std::optional<TransferRequest> order = field_from<TransferRequest>(request);
    const bool is_good = request.string_or("type", "") == "transfer" && order &&
                         order->from < accounts && order->to < accounts && order->amount > 0;
    return is_good ? order : std::nullopt;
  }
};

// Returns the body of the reply to a read.
inline Value::Map balances_body(const AccountBalances& balances) {
  Value::Map named;
  for (const auto& [account, money] : balances) named.emplace_back(std::to_string(account), money);
  return {{"type", "read_ok"}, {"balances", Value(std::move(named))}};
}

// Throws UsageError if the workload and the target disagree on the number of accounts or the total,
// since every read would then look wrong.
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
