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

// A write-read dependency: one transaction polled a message that another sent.
struct PolledMessage {
  const Operation* sender;
  const Operation* poller;  // acknowledged, and different from `sender`
  const std::string* key;
  const Value* message;
};

struct PollCycle {
  std::vector<const Operation*> transactions;
  std::string description;  // a description of the cycle
  std::string key;          // the log of one of its messages
};

// Returns a dependency cycle, or nullopt if there is none. `polled` must point into `history`.
std::optional<PollCycle> find_poll_cycle(const History& history,
                                         std::span<const PolledMessage> polled);

}  // namespace faultrig
