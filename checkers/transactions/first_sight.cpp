#include "checkers/transactions/first_sight.hpp"

#include <utility>
#include <vector>

#include "checkers/transactions/causal_view.hpp"
#include "checkers/transactions/components.hpp"
#include "checkers/transactions/order_inference.hpp"
#include "checkers/transactions/plain_anomalies.hpp"
#include "checkers/transactions/seen_together.hpp"
#include "checkers/transactions/serial_schedule.hpp"

namespace faultrig {

bool holds_at_first_sight(const TransactionHistory& history, IsolationLevel level,
                          std::size_t most_bytes, std::uint64_t& steps) {
  const CycleLimits limits = limits_of(level);
  const bool needs_order = limits.rule == CycleRule::any || limits.rule == CycleRule::items ||
                           limits.rule == CycleRule::updates || limits.rule == CycleRule::changes;
  const bool is_causal = limits.rule == CycleRule::causal;
  if (limits.rule != CycleRule::dependencies && limits.rule != CycleRule::own && !is_causal &&
      !needs_order) {
    return false;
  }
  PlainFindings plain;
  find_in_reads(history, plain);
  if (is_plainly_broken(plain, level)) return false;
  if (needs_order) {
    return serial_schedule(history, transaction_effects(history, nullptr), steps).has_value();
  }
  if (is_causal && keeps_causality(history, transaction_effects(history, nullptr), most_bytes)) {
    return true;
  }
  // A phantom is no anomaly of the views, so only the whole graph shows it.
  if (is_causal && !history.plain_operations.empty()) return false;
  std::vector<VersionPair> pairs;
  if (is_view(level) || is_causal) {
    const auto seen = pairs_seen_together(history, view_of(level));
    if (!seen) return false;
    pairs = *seen;
  }
  if (is_causal) {
    InferredOrder order = infer_causes(history, most_bytes, steps, limits.has_sessions);
    if (order.kind != InferredOrder::Kind::open) return false;
    pairs = std::move(order.pairs);
  }
  const GraphOptions options{limits.has_sessions, limits.has_real_time, {}, pairs, false};
  return strong_components(dependency_graph(history, options)).empty();
}

}  // namespace faultrig
