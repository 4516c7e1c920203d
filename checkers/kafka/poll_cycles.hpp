// Finds Kafka transactions that polled each other's messages (G1c).
//
// A message becomes visible when its transaction commits, so the sender precedes every transaction
// that polls it. These dependencies must not form a cycle, alone or with real time. The order of
// offsets adds none, because Kafka interleaves the sends of concurrent transactions. Cost: linear
// if there is no cycle, and otherwise that of a search for the shortest one, which is bounded.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/history.hpp"

namespace faultrig {

struct PolledMessage {
  const Operation* sender;
  const Operation* poller;  // another one, which was acknowledged
  const std::string* key;
  const Value* message;
};

struct PollCycle {
  std::vector<const Operation*> transactions;
  std::string words;
  std::string key;  // of one of its messages
};

// The operations of `polled` must be those of `history`.
std::optional<PollCycle> find_poll_cycle(const History& history,
                                         std::span<const PolledMessage> polled);

}  // namespace faultrig
