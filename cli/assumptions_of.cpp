#include "cli/assumptions_of.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

#include "checkers/history/edn.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

std::unordered_map<std::int64_t, std::int64_t> order_in(const std::string& file) {
  const std::string text = read_file(file);
  const auto refuse = [&](const std::string& why) {
    return UsageError(
        fmt::format("--transaction-order {}: {}", file, why),
        "write a map from each transaction's index to its position in the order: {1 0, 3 1}");
  };
  Value map;
  try {
    map = parse_json(text);
  } catch (const JsonError&) {
    try {
      map = parse_edn(text);
    } catch (const EdnError& error) {
      throw refuse(error.what());
    }
  }
  if (!map.is_map()) throw refuse("the file does not contain a map");
  std::unordered_map<std::int64_t, std::int64_t> order;
  for (const auto& [index, place] : map.as_map()) {
    const auto number = whole<std::int64_t>(index);
    if (!number || !place.is_integer()) {
      throw refuse(fmt::format("{} {} is not a pair of integers", index, place.to_string()));
    }
    order.emplace(*number, place.as_integer());
  }
  return order;
}

}  // namespace

Assumptions assumptions_of(const CheckFlags& flags) {
  Assumptions assumptions;
  try {
    assumptions = assumptions_from(flags.assume);
  } catch (const std::invalid_argument& error) {
    throw UsageError(fmt::format("--assume: {}", error.what()),
                     "see docs/transactions.md for what each assumption means");
  }
  if (!flags.transaction_order.empty()) assumptions.order = order_in(flags.transaction_order);
  return assumptions;
}

}  // namespace faultrig
