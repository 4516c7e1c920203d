// What must hold in every moment of a bank_2pc cluster, checked from outside after every step of
// every node, on what the step did to transactions and on the states of the nodes, never on the
// switches of planted bugs. The properties are in invariants/, a file a group.
//
// A step that did nothing to a transaction costs one comparison, anything done to one O(1), a vote
// a look at its accounts, a commit one at the balances of its node, a start one at all
// transactions. Memory is linear in the transactions of the run.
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

  // The nodes must be BankNodes.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  // What that node has done in its last step.
  void on_deed(const BankNode& node, const Deed& deed);
  void on_request(const Message& request) override;
  void on_reply(const Message& reply) override;
  void at_rest(std::span<const Node* const> nodes) override;
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  using Kind = Deed::Kind;
  using Places = std::bitset<128>;  // a cluster has at most 99 nodes
  // What has been seen of a transaction, in all lives of all nodes.
  struct Course {
    Places participants;  // once somebody has voted yes
    std::string request;  // then too
    Places yes;
    Places committed;
    Places aborted;
    Places refused;    // of these: it will never vote yes, and others rely on that
    Places restarted;  // since its yes
    std::bitset<deed_lines.size()> deeds;  // of anybody
    bool has(Kind kind) const { return deeds[static_cast<std::size_t>(kind)]; }
  };
  // A client's request.
  struct Asked {
    int times = 0;
    bool is_open = false;  // it awaits an answer
    bool has_failed = false;
    std::optional<TxId> committed = {};
  };
  using Facts = std::vector<std::string>;  // circumstances of a violation

  // targets/bank_2pc/invariants.cpp
  static Facts facts_of(const BankNode& node, const Course& course);
  void check_votes(const BankNode& node, const TxId& tx, const Course& course, const char* who);
  void on_vote(const BankNode& node, const Deed& deed, Course& course);
  void on_commit(const BankNode& node, const TxId& tx, Course& course);
  void on_abort(const BankNode& node, const TxId& tx, Course& course);
  void check_restart(const BankNode& node);
  void check_locks(const BankNode& node, const Prepare& prepare, const char* when);

  // targets/bank_2pc/invariants.cpp
  void on_decision(const Deed& deed, const std::string& request);
  void check_read(const Message& reply, const Value& balances);
  void check_balances(const BankNode& node, const TxId& tx);
  void check_ends(const BankNode& node);

  Findings findings_;
  Money total_;
  std::unordered_map<std::int64_t, Course> courses_;  // by number * 1024 + node
  std::unordered_map<std::string, Asked> asked_;      // by name_of
  bool total_may_change_ = false;  // money came in or went out, as far as requests tell
};

}  // namespace faultrig::bank_2pc
