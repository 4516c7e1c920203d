// An account behind gateways: the first node keeps the ledger, and every node takes requests and
// calls it. A call may be sent many times and counts once.
//
// A gateway sends a call again when no answer comes, later each time and never in step with others,
// until its deadline; a circuit breaker spares a ledger that does not answer. The ledger remembers
// the result of each call, on its disk with the change itself, until the gateway says that it is
// over. Sources: Birrell, Nelson, "Implementing Remote Procedure Calls" (1984); RFC draft
// "The Idempotency-Key HTTP Header Field"; Brooker, "Exponential Backoff and Jitter" (2015).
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

// Calls between rpc_gateway nodes, and what the ledger writes to its disk.

// One request of a client, however often it is sent. It names the gateway, since each counts its
// own, and its life, since a restarted one counts anew.
struct CallId {
  Place gateway = 0;
  std::int64_t life = 0;
  std::int64_t number = 0;
  static constexpr auto fields =
      std::tuple(field("gateway", &CallId::gateway), field("life", &CallId::life),
                 field("number", &CallId::number));
  friend auto operator<=>(const CallId&, const CallId&) = default;
};

struct Call {
  static constexpr std::string_view type = "call";
  CallId id;
  std::int64_t settled = 0;  // calls of this gateway below are over and will not come again
  std::int64_t amount = 0;   // 0 only asks for the balance
  static constexpr auto fields =
      std::tuple(field("amount", &Call::amount, -largest_field), field("id", &Call::id),
                 field("settled", &Call::settled));
};
struct Result {
  static constexpr std::string_view type = "result";
  std::int64_t life = 0;    // of the gateway that has called ...
  std::int64_t number = 0;  // ... and the number that it gave the call
  std::int64_t balance = 0;
  bool is_refused = false;
  static constexpr auto fields = std::tuple(
      field("balance", &Result::balance, -largest_field), field("is_refused", &Result::is_refused),
      field("life", &Result::life), field("number", &Result::number));
};

using PeerMessage = std::variant<Call, Result>;

// A circuit breaker: closed it lets calls through, open it refuses them, and half-open it lets one
// through to see. Time is handed in. Source: Nygard, "Release It!" (2007), chapter 5.

class Breaker {
 public:
  Breaker(std::int64_t failures, std::chrono::nanoseconds pause, BugSet bugs)
      : failures_(failures), pause_(pause), bugs_(bugs) {}

  // Asked before every attempt; an attempt that is let through must be followed by one of the
  // others, or by time.
  bool lets_through(NodeTime now) {
    if (seen_ < failures_) return true;
    if (now < closed_until_) return false;
    if (bugs_.has(Bug::breaker_halfopen_flood)) return true;
    if (bugs_.has(Bug::breaker_halfopen_stuck) && is_probing_) return false;
    is_probing_ = true;
    closed_until_ = now + pause_;  // the next probe, should this one get lost
    return true;
  }
  void succeeded() {
    seen_ = 0;
    is_probing_ = false;
  }
  void failed(NodeTime now) {
    if (++seen_ == failures_) closed_until_ = now + pause_;
  }
  bool is_closed() const { return seen_ < failures_; }

 private:
  std::int64_t failures_;
  std::chrono::nanoseconds pause_;
  BugSet bugs_;
  std::int64_t seen_ = 0;  // attempts without an answer, in a row
  NodeTime closed_until_{};
  bool is_probing_ = false;
};

class GatewayNode final : public ClusterNode<GatewayNode, PeerMessage, Call, Place> {
 public:
  explicit GatewayNode(Config config = {}, BugSet bugs = {});
  std::string describe() const override;

  std::int64_t balance() const { return balance_; }
  // Changes that the ledger has made.
  std::int64_t changes() const { return changes_; }
  bool lets_calls_through() const { return breaker_.is_closed(); }

 private:
  friend ClusterNode;
  struct Pending {
    Message request;
    Call call;
    NodeTime deadline{};
    NodeTime next_attempt{};
    int attempts = 0;
    std::int64_t number = 0;  // of its first attempt
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void attempt(Pending& pending);
  void handle(Place from, const Result& result);
  // A step in the trace, as spec.lua reads it.
  void note(const char* event,
            std::initializer_list<std::pair<const char*, std::int64_t>> numbers = {});

  // The ledger.
  void handle(Place from, const Call& call);
  void on_safe(const Call& call, Place from);
  void apply(const Call& call);
  CallId key_of(const Call& call) const;
  void reply(Place to, const CallId& id, std::int64_t balance, bool is_refused = false);

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  std::int64_t life_ = 0;
  std::int64_t last_number_ = 0;
  std::map<std::int64_t, Pending> pending_;  // by the number of the first attempt
  Breaker breaker_;
  std::int64_t steps_ = 0;  // that this life has noted

  std::int64_t balance_ = 0;
  std::int64_t changes_ = 0;
  std::map<CallId, std::int64_t> results_;                          // balances after the change
  std::set<CallId> writing_;                                        // on their way to the disk
  std::map<std::pair<Place, std::int64_t>, std::int64_t> settled_;  // by gateway and life
};

}  // namespace faultrig::rpc_gateway
