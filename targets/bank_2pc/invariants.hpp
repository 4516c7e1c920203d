// The invariants of a bank_2pc cluster, checked after every step of every node. They look at the
// step's protocol events and at node states, never at which bugs are switched on.
//
// Cost: one comparison for a step without events, and O(1) for each event. A vote also scans its
// accounts, a commit scans its node's balances, and a start scans all transactions. Memory is
// linear in the run's transactions.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/bank_2pc/bank_node.hpp"
#include "targets/kit/observers.hpp"

namespace faultrig::bank_2pc {

class Invariants final : public ClusterObserver {
 public:
  explicit Invariants(const Config& config = {}) : total_(config.total) {}

  // Checks the protocol events of the node that stepped and, if it has just started, what it
  // recovered. The nodes must be BankNodes.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  // Checks one protocol event of the node's last step.
  void on_event(const BankNode& node, const Deed& deed);
  // Records a client's update request, so that its reply can be checked against its outcome.
  void on_request(const Message& request) override;
  // Checks that an acknowledged request has committed, that a definitely failed one has not, and
  // that a read shows the right total.
  void on_reply(const Message& reply) override;
  // Checks, once the cluster is healed and idle, that no transaction is stuck and the total balance
  // is intact. Does nothing if a node is down.
  void at_rest(std::span<const Node* const> nodes) override;
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  using Kind = Deed::Kind;
  using NodeSet = std::bitset<128>;  // a cluster has at most 99 nodes
  // What has been observed of one transaction, across all nodes and restarts.
  struct TxState {
    NodeSet participants;  // known after the first yes vote
    std::string request;   // known after the first yes vote
    NodeSet yes;
    NodeSet committed;
    NodeSet aborted;
    NodeSet refused;    // aborted unilaterally; others rely on them never voting yes
    NodeSet restarted;  // restarted since voting yes
    std::bitset<deed_lines.size()> deeds;  // the kinds of event seen on any node
    // Returns whether any node has reported an event of this kind for the transaction.
    bool has(Kind kind) const { return deeds[static_cast<std::size_t>(kind)]; }
  };
  // A client's request.
  struct ClientRequest {
    int times = 0;
    bool is_open = false;  // it awaits an answer
    bool has_failed = false;
    std::optional<TxId> committed = {};
  };
  using Facts = std::vector<std::string>;  // circumstances of a violation

  // Atomic commitment and locking.
  // Describes, for a violation report, what the coordinator had decided and whether `node` has
  // restarted since its vote.
  static Facts facts_of(const BankNode& node, const TxState& course);
  // Reports a commit for which some participant has not voted yes.
  void check_votes(const BankNode& node, const TxId& tx, const TxState& course, const char* who);
  // Records a yes vote, and checks that the node holds the locks and has not refused the
  // transaction.
  void on_vote(const BankNode& node, const Deed& deed, TxState& course);
  // Records a participant's commit. Checks that it was decided, that all voted yes, that no node
  // aborted, that it happens once, and that no balance is negative.
  void on_commit(const BankNode& node, const TxId& tx, TxState& course);
  // Records a participant's abort. Reports a violation if the transaction has committed anywhere,
  // or if the node aborts unilaterally after voting yes.
  void on_abort(const BankNode& node, const TxId& tx, TxState& course);
  // Checks that a restarted node has kept its open yes votes, their locks and its commit decisions.
  void check_restart(const BankNode& node);
  // Reports a violation unless the node has locked every account that the prepared transaction
  // writes. `when` describes the moment for the report.
  void check_locks(const BankNode& node, const Prepare& prepare, const char* when);

  // Client requests, balances and termination.
  // Checks that a request commits as only one transaction, and not after a definite failure.
  void on_decision(const Deed& deed, const std::string& request);
  // Checks that the balances of a read add up to the initial total, unless clients have requested
  // deposits or withdrawals.
  void check_read(const Message& reply, const Value& balances);
  // Reports a violation if any balance on the node is negative after `tx`.
  void check_balances(const BankNode& node, const TxId& tx);
  // Reports transactions that are still in doubt long after all faults were healed, and locks that
  // have outlived their transaction.
  void check_termination(const BankNode& node);

  Findings findings_;
  Money total_;
  std::unordered_map<std::int64_t, TxState> transactions_;   // by number * 1024 + node
  std::unordered_map<std::string, ClientRequest> requests_;  // by name_of
  bool total_may_change_ = false;  // a client has requested a deposit or withdrawal
};

}  // namespace faultrig::bank_2pc
