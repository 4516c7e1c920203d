#include "checkers/transactions/order_search.hpp"

#include <algorithm>
#include <utility>

#include "checkers/transactions/event_reach.hpp"
#include "checkers/transactions/order_choices.hpp"
#include "checkers/transactions/order_inference.hpp"
#include "checkers/transactions/serial_schedule.hpp"

namespace faultrig {

OrderAnswer find_order(const TransactionHistory& history, const std::vector<VersionPair>& known,
                       const CycleLimits& limits, std::size_t most_bytes, std::uint64_t& steps) {
  const VersionOrders orders(history, {});
  const TransactionEffects effects =
      limits.rule == CycleRule::changes
          ? reads_before_changes(history, orders)
          : transaction_effects(history, &orders, limits.rule != CycleRule::items);
  OrderAnswer answer;
  if (effects.is_contradictory) {
    answer.kind = OrderAnswer::Kind::impossible;
    return answer;
  }
  // A schedule knows nothing of versions that come first.
  const bool may_be_serial = limits.rule == CycleRule::any && limits.has_real_time &&
                             known.empty() && history.order.empty() &&
                             history.kind == TransactionHistory::Kind::registers;
  if (may_be_serial) {
    if (auto order = serial_schedule(history, effects, steps)) {
      answer.kind = OrderAnswer::Kind::found;
      answer.order = std::move(*order);
      return answer;
    }
  }
  const VersionReaders readers(history, effects);
  InferredOrder inferred = infer_order(history, readers, known, {limits, false, most_bytes}, steps);
  answer.pairs = std::move(inferred.pairs);
  answer.open = inferred.open.size();
  if (inferred.kind == InferredOrder::Kind::cycle) answer.kind = OrderAnswer::Kind::impossible;
  if (inferred.kind != InferredOrder::Kind::open) return answer;
  const EventGraph events(
      dependency_graph(history, {limits.has_sessions, limits.has_real_time, {}, answer.pairs}),
      limits);
  const std::vector<std::uint32_t> order = EventReach::sorted(events);
  if (order.size() < events.size()) {
    answer.kind = OrderAnswer::Kind::impossible;
    return answer;
  }
  OrderChoices choices(history, readers, events, order, inferred.open);
  switch (choices.decide(steps)) {
    case OrderChoices::Answer::out_of_budget:
      return answer;
    case OrderChoices::Answer::impossible:
      answer.kind = OrderAnswer::Kind::impossible;
      return answer;
    case OrderChoices::Answer::found:
      break;
  }
  answer.kind = OrderAnswer::Kind::found;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    if (history.is_committed[i]) answer.order.push_back(i);
  }
  std::sort(answer.order.begin(), answer.order.end(), [&](std::uint32_t a, std::uint32_t b) {
    return choices.place_of(events.commit_of(a)) < choices.place_of(events.commit_of(b));
  });
  return answer;
}

}  // namespace faultrig
