// At-most-once RPC to a single account. The first node keeps the ledger, and every node is a
// gateway that turns client requests into calls to it.
//
// A gateway retries a call with exponential backoff and jitter until its deadline, and a circuit
// breaker protects an unresponsive ledger. The ledger persists each call's result together with its
// effect, and keeps it until the gateway reports the call as finished. Sources: Birrell, Nelson,
// "Implementing Remote Procedure Calls" (1984); RFC draft "The Idempotency-Key HTTP Header Field";
// Brooker, "Exponential Backoff and Jitter" (2015).
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>

#include "harness/node/node.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/rpc_gateway/bugs.hpp"
#include "targets/rpc_gateway/options.hpp"

namespace faultrig::rpc_gateway {

// The idempotency key of a request, which all its retries share. It includes the gateway and its
// incarnation (`life`), because each gateway counts on its own and starts over after a restart.
struct CallId {
  Place gateway = 0;
  std::int64_t life = 0;
  std::int64_t number = 0;
  static constexpr auto fields =
      std::tuple(field("gateway", &CallId::gateway), field("life", &CallId::life),
                 field("number", &CallId::number));
  friend auto operator<=>(const CallId&, const CallId&) = default;
};

// A call to the ledger. It is also the ledger's log record.
struct Call {
  static constexpr std::string_view type = "call";
  CallId id;
  std::int64_t settled = 0;  // the gateway will not retry calls with lower numbers
  std::int64_t amount = 0;   // 0 only asks for the balance
  static constexpr auto fields =
      std::tuple(field("amount", &Call::amount, -largest_field), field("id", &Call::id),
                 field("settled", &Call::settled));
};
struct Result {
  static constexpr std::string_view type = "result";
  std::int64_t life = 0;    // copied from the CallId
  std::int64_t number = 0;  // copied from the CallId
  std::int64_t balance = 0;
  bool is_refused = false;
  static constexpr auto fields = std::tuple(
      field("balance", &Result::balance, -largest_field), field("is_refused", &Result::is_refused),
      field("life", &Result::life), field("number", &Result::number));
};

using PeerMessage = std::variant<Call, Result>;

// A circuit breaker. It passes calls while closed, and opens after `failures` consecutive failures.
// After each `pause` it is half-open and passes one trial call. Source: Nygard, "Release It!"
// (2007), chapter 5.
class CircuitBreaker {
 public:
  CircuitBreaker(std::int64_t failures, std::chrono::nanoseconds pause, BugSet bugs)
      : failure_threshold_(failures), pause_(pause), bugs_(bugs) {}

  // Returns whether an attempt may be made now. Report its outcome with succeeded() or failed(). A
  // trial call without an outcome is followed by another after the pause.
  bool allow_attempt(NodeTime now) {
    if (consecutive_failures_ < failure_threshold_) return true;
    if (now < open_until_) return false;
    if (bugs_.has(Bug::breaker_halfopen_flood)) return true;
    if (bugs_.has(Bug::breaker_halfopen_stuck) && is_probing_) return false;
    is_probing_ = true;
    open_until_ = now + pause_;  // the next probe, should this one get lost
    return true;
  }
  // Records a successful call, which closes the breaker.
  void succeeded() {
    consecutive_failures_ = 0;
    is_probing_ = false;
  }
  // Records a failed call, and opens the breaker when the consecutive failures reach the threshold.
  void failed(NodeTime now) {
    if (++consecutive_failures_ == failure_threshold_) open_until_ = now + pause_;
  }
  bool is_closed() const { return consecutive_failures_ < failure_threshold_; }

 private:
  std::int64_t failure_threshold_;
  std::chrono::nanoseconds pause_;
  BugSet bugs_;
  std::int64_t consecutive_failures_ = 0;  // consecutive failures
  NodeTime open_until_{};
  bool is_probing_ = false;
};

class GatewayNode final : public ClusterNode<GatewayNode, PeerMessage, Call, Place> {
 public:
  explicit GatewayNode(Config config = {}, BugSet bugs = {});
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;

  std::int64_t balance() const { return balance_; }
  // Returns how many updates the ledger has applied.
  std::int64_t changes() const { return changes_; }
  bool is_breaker_closed() const { return breaker_.is_closed(); }

 private:
  friend ClusterNode;
  struct Pending {
    Message request;
    Call call;
    NodeTime deadline{};
    NodeTime next_attempt{};
    int attempts = 0;
    std::int64_t number = 0;  // the call number of its first attempt
  };

  // Replays the logged calls, picks a new incarnation id and starts the timer.
  void on_start(const Start& start);
  // Retries the calls that are due, and fails those past their deadlines. If none is pending and
  // the circuit breaker is half-open, probes the ledger.
  void on_timer(TimerId timer);
  // Turns a client's read or add into a call with a new idempotency key, and makes its first
  // attempt.
  void on_request(const Message& request);
  // Schedules the next retry, and sends the call to the ledger if the circuit breaker allows it.
  void attempt(Pending& pending);
  // Closes the circuit breaker, and passes the ledger's result to the client if that still waits.
  void handle(Place from, const Result& result);
  // Emits a trace event for spec.lua to check.
  void trace_step(const char* event,
                  std::initializer_list<std::pair<const char*, std::int64_t>> numbers = {});

  // The ledger.
  // On the ledger node, answers a read at once, and logs a new update to be applied once durable. A
  // duplicate gets the stored result if there is one.
  void handle(Place from, const Call& call);
  // Applies a call that has become durable, and sends the new balance to the gateway `from`.
  void on_safe(const Call& call, Place from);
  // Adds the call's amount to the balance, and stores the result for duplicates of the call.
  void apply(const Call& call);
  // Returns the id by which the ledger detects duplicates of the call.
  CallId key_of(const Call& call) const;
  // Sends a call's result to the gateway `to`, or handles it at once if that is this node.
  void reply(Place to, const CallId& id, std::int64_t balance, bool is_refused = false);

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  std::int64_t life_ = 0;
  std::int64_t last_number_ = 0;
  std::map<std::int64_t, Pending> pending_;  // by the number of the first attempt
  CircuitBreaker breaker_;
  std::int64_t steps_ = 0;  // events traced since the start

  std::int64_t balance_ = 0;
  std::int64_t changes_ = 0;
  std::map<CallId, std::int64_t> results_;                          // the balance after each call
  std::set<CallId> writing_;                                        // calls not yet durable
  std::map<std::pair<Place, std::int64_t>, std::int64_t> settled_;  // by gateway and incarnation
};

}  // namespace faultrig::rpc_gateway
