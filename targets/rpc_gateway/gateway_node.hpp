// An account behind gateways: the first node keeps the ledger, and every node takes requests and
// calls it. A call may be sent many times and counts once.
//
// A gateway sends a call again when no answer comes, later each time and never in step with others,
// until its deadline; a circuit breaker spares a ledger that does not answer. The ledger remembers
// the result of each call, on its disk with the change itself, until the gateway says that it is
// over. Sources: Birrell, Nelson, "Implementing Remote Procedure Calls" (1984); RFC draft
// "The Idempotency-Key HTTP Header Field"; Brooker, "Exponential Backoff and Jitter" (2015).
#pragma once

#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "targets/kit/cluster_node.hpp"
#include "targets/rpc_gateway/breaker.hpp"
#include "targets/rpc_gateway/bugs.hpp"
#include "targets/rpc_gateway/messages.hpp"
#include "targets/rpc_gateway/options.hpp"

namespace faultrig::rpc_gateway {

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
  Random chance_{0};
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
