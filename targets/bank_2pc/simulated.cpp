// bank_2pc for a simulation: the node and its invariants, made from the names that the manifest and
// a plan use (harness/node/simulated_target.hpp).
#include <fmt/format.h>

#include "harness/errors.hpp"
#include "targets/bank_2pc/invariants.hpp"
#include "targets/kit/accounts.hpp"

namespace faultrig::bank_2pc {

// Taken by simulated_target_of in place of the general one, which knows the ranges alone.
static Config config_from(const NodeSettings& settings, const std::vector<ConfigOption>& options,
                          std::string_view target) {
  const auto config = faultrig::config_from(settings, options, target);
  if (config.resend_ms <= config.request_ms) return config;
  throw UsageError(
      fmt::format("--resend-ms {} is above --request-ms {}", config.resend_ms, config.request_ms),
      "a lost message must be repeated before the request is given up");
}

namespace {

// The transaction; trace lines have its name already.
std::vector<std::string> topics_of(std::string_view, const Value& body) {
  const Value* tx = body.find("tx");
  if (tx == nullptr) return {};
  if (tx->is_string()) return {tx->as_string()};
  const std::optional<TxId> id = field_from<TxId>(*tx);
  return id ? std::vector{to_text(*id)} : std::vector<std::string>();
}

}  // namespace

SimulatedTarget simulated_target() {
  auto target = simulated_target_of<BankNode, Invariants>("bank_2pc", config_options(), bugs_named);
  // Many times what a participant in doubt needs to hear the decision.
  target.rest = std::chrono::seconds(2);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const Config config = config_from(settings, config_options(), "bank_2pc");
    check_accounts(Accounts::of(config), settings, around);
  };
  target.why_no_deadlines = [](const NodeSettings& settings, const Surroundings&) {
    constexpr std::int64_t max_doubt_ms = 2'000;
    return config_from(settings, config_options(), "bank_2pc").doubt_ms > max_doubt_ms
               ? fmt::format("doubt_ms is above {}", max_doubt_ms)
               : "";
  };
  target.topics = topics_of;
  return target;
}

}  // namespace faultrig::bank_2pc
