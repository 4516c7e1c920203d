// The machine of txn_queue: an input in partitions, a group of consumers that share them, and an
// output that the consumers write in transactions. A commit makes a transaction's records visible
// and moves the offset of its input in one step, so each message is worked on once.
//
// A consumer that joins gets an epoch, which fences whoever had its name before. Whenever members
// come or go the group gets a new generation, and commits of older ones are refused. Readers see
// committed records only, and none behind an open transaction.
//
// Source: Kafka, KIP-98 (transactions) and KIP-447 (their fencing by the generation); Wang et al.,
// "Consistency and Completeness: Rethinking Distributed Stream Processing in Apache Kafka" (2021).
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "targets/kit/paxos/node.hpp"
#include "targets/txn_queue/bugs.hpp"
#include "targets/txn_queue/options.hpp"

namespace faultrig::txn_queue {

struct Input {  // one partition
  std::vector<Value> messages;
  std::int64_t committed = 0;  // so many were worked on
  static constexpr auto fields =
      std::tuple(field("committed", &Input::committed), field("messages", &Input::messages));
};
struct Output {  // one record
  Value value;
  bool is_open = true, is_committed = false;
  static constexpr auto fields =
      std::tuple(field("is_committed", &Output::is_committed), field("is_open", &Output::is_open),
                 field("value", &Output::value));
};
struct Member {
  std::int64_t epoch = 0;
  std::int64_t heard = 0;             // milliseconds
  std::vector<std::int64_t> written;  // offsets of its open transaction
  static constexpr auto fields =
      std::tuple(field("epoch", &Member::epoch), field("heard", &Member::heard, -largest_field),
                 field("written", &Member::written));
};

struct Broker {
  using Config = txn_queue::Config;
  using Bugs = BugSet;

  Broker(const Config& config, Bugs bugs);
  static paxos::Faults faults(Bugs) { return {}; }
  static std::string problem_of(const Value& request);
  Value::Map execute(const Value& request, std::int64_t milliseconds);

  std::vector<Input> inputs;
  std::vector<Output> outputs;
  std::map<std::int64_t, Member> members;
  std::int64_t generation = 0, last_epoch = 0, sent = 0;
  static constexpr auto fields =
      std::tuple(field("generation", &Broker::generation), field("inputs", &Broker::inputs),
                 field("last_epoch", &Broker::last_epoch), field("members", &Broker::members),
                 field("outputs", &Broker::outputs), field("sent", &Broker::sent));

 private:
  Value::Map join(std::int64_t name, std::int64_t milliseconds);
  void leave(std::int64_t name);
  Value::Map fetch(std::int64_t name);
  Value::Map commit(Member& member, const Value& request);
  Value::Map read(std::int64_t from) const;
  void end_transaction(Member& member, bool commits);

  Bugs bugs_;
  std::int64_t session_ms_;
};

}  // namespace faultrig::txn_queue
