#include "checkers/kafka/poll_cycles.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>

#include "checkers/transactions/cycles.hpp"
#include "checkers/transactions/dependency_graph.hpp"

namespace faultrig {
namespace {

// Node `count + i` is the moment at which operation i was invoked.
DependencyGraph poll_graph(std::span<const Operation> operations,
                           std::span<const PolledMessage> polled) {
  const auto count = static_cast<std::uint32_t>(operations.size());
  std::vector<DependencyGraph::FullEdge> edges;
  const auto add = [&](std::ptrdiff_t from, std::ptrdiff_t to, Dependency kind) {
    edges.push_back({static_cast<std::uint32_t>(from),
                     {static_cast<std::uint32_t>(to), static_cast<std::uint32_t>(kind)}});
  };
  for (const PolledMessage& one : polled) {
    add(one.sender - operations.data(), one.poller - operations.data(), Dependency::write_read);
  }
  for (std::uint32_t i = 0; i < count; ++i) {
    add(count + i, i, Dependency::relay);
    if (i + 1 < count) add(count + i, count + i + 1, Dependency::relay);
    if (operations[i].outcome != Outcome::ok) continue;
    const auto next = std::ranges::upper_bound(operations, operations[i].completed_at, {},
                                               &Operation::invoked_at);
    if (next != operations.end()) {
      add(i, count + (next - operations.begin()), Dependency::real_time);
    }
  }
  return {count, 2 * count, edges};
}

std::string kafka_transaction_name(const Operation& operation) {
  return fmt::format("process {} ({})", process_name(operation), invocation_place(operation));
}

}  // namespace

std::optional<PollCycle> find_poll_cycle(const History& history,
                                         std::span<const PolledMessage> polled) {
  const std::span<const Operation> operations = history.operations();
  const CyclicSubgraph tangle = cyclic_subgraph_of(poll_graph(operations, polled));
  std::uint64_t steps = 10'000'000;  // limits only how short the cycle is
  const CycleSearchResult found =
      find_cycle(tangle, {CycleRule::dependencies, false, true}, {}, steps);
  if (!found.cycle) return std::nullopt;
  PollCycle cycle;
  std::vector<std::string> reasons;
  const std::vector<Cycle::Step>& members = found.cycle->steps;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const Operation& from = operations[members[i].transaction];
    const Operation& to = operations[members[(i + 1) % members.size()].transaction];
    cycle.transactions.push_back(&from);
    const auto message = std::ranges::find_if(
        polled, [&](const PolledMessage& one) { return one.sender == &from && one.poller == &to; });
    if (message == polled.end()) {
      reasons.push_back(fmt::format("{} began after {} had completed", kafka_transaction_name(to),
                                    kafka_transaction_name(from)));
      continue;
    }
    cycle.key = *message->key;
    reasons.push_back(fmt::format("{} polled message {} of key {} from {}",
                                  kafka_transaction_name(to), message->message->to_string(),
                                  cycle.key, kafka_transaction_name(from)));
  }
  cycle.description =
      fmt::format("transactions form a cycle, so one polled an uncommitted message: {}",
                  fmt::join(reasons, "; "));
  return cycle;
}

}  // namespace faultrig
