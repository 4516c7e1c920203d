// The machine of message_queue: logs that producers append to and consumers read by offset, and a
// queue whose messages are shared out among its consumers.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "targets/kit/paxos/node.hpp"
#include "targets/message_queue/bugs.hpp"
#include "targets/message_queue/options.hpp"

namespace faultrig::message_queue {

struct Partition {
  std::vector<Value> messages;
  std::int64_t committed = 0;  // so many were handed out
  static constexpr auto fields = std::tuple(field("committed", &Partition::committed),
                                            field("messages", &Partition::messages));
};

struct Queues {
  using Config = message_queue::Config;
  using Bugs = BugSet;

  Queues(const Config& config, Bugs bugs);
  static paxos::Faults faults(Bugs bugs);
  static std::string problem_of(const Value& request);
  Value::Map execute(const Value& request, std::int64_t milliseconds);

  std::map<std::string, std::vector<Value>> logs;
  std::map<std::string, std::int64_t> offsets;  // that consumers have committed
  std::vector<Partition> partitions;
  std::int64_t turn = 0;  // of the partitions
  static constexpr auto fields =
      std::tuple(field("logs", &Queues::logs), field("offsets", &Queues::offsets),
                 field("partitions", &Queues::partitions), field("turn", &Queues::turn));

 private:
  Value::Map send(const std::string& log, const Value& message, std::int64_t milliseconds);
  Value::Map poll(const Value::Map& from) const;
  Value::Map dequeue(std::int64_t milliseconds);

  Bugs bugs_;
  std::int64_t limit_;
  std::int64_t last_change_ = 0;
};

}  // namespace faultrig::message_queue
