// A key-value store without a leader: each node leads the commands of its own clients. Nodes agree
// not on a place in a log but on what a command comes after, and derive the order from that.
//
// If all nodes but one know of nothing that the leader did not know, the command is committed after
// one round trip. Else the leader unites what a majority knows and has that accepted, as in Paxos.
// All commands on one key interfere. A client is answered when its command is executed, so no
// sequence numbers are needed. The methods lie in files by role: epaxos_node.cpp (clients,
// acceptor, execution), rounds.cpp (leading and recovering).
//
// Source: Moraru, Andersen, Kaminsky, "There Is More Consensus in Egalitarian Parliaments" (2013),
// the basic protocol; with the two ballots of Sutra, "On the correctness of Egalitarian Paxos"
// (2020).
#pragma once

#include <map>
#include <set>
#include <string>

#include "targets/epaxos_kv/bugs.hpp"
#include "targets/epaxos_kv/execution.hpp"
#include "targets/epaxos_kv/options.hpp"
#include "targets/kit/registers.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::epaxos_kv {

class EpaxosNode final : public WriteAheadNode<EpaxosNode, PeerMessage, Record> {
 public:
  explicit EpaxosNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  static constexpr TimerId tick = 1;
  struct Instance {
    Ballot promised = 0;
    Votes votes;
    std::optional<Attributes> committed;
    std::optional<NodeTime> due;  // when this node takes it over
    std::int64_t attempts = 0;
  };
  struct Key {
    std::map<Cell, Instance> instances;
    Frontier known, committed, executed;  // the highest of each leader
    std::int64_t position = 0;            // so many were executed
  };
  struct Round {  // that this node leads
    enum class Phase { preparing, pre_accepting, accepting } phase = Phase::pre_accepting;
    Ballot ballot = 0;
    Attributes attributes;
    bool is_unanimous = true;
    std::map<Place, Votes> answers = {};
  };

  void on_start(const Start& start);
  void on_request(const Message& request);
  void apply(const Prepared& state);
  void apply(const Commit& commit);
  void handle(Place from, const PreAccept& proposal);
  void handle(Place from, const Accept& proposal);
  void handle(Place from, const Prepare& prepare);
  void handle(Place from, const Commit& commit);
  void handle(Place from, const Missing& missing);
  Key& key_named(const Value& name);
  Instance& instance_at(const InstanceId& id);
  const Instance* open_to(Place from, const InstanceId& id, Ballot ballot);
  Frontier dependencies_of(const InstanceId& id);
  void execute_ready(const Value& name, Key& key);
  void execute(const InstanceId& id, Key& key);

  // rounds.cpp
  void on_timer(TimerId timer);
  void handle(Place from, const PreAccepted& answer);
  void handle(Place from, const Accepted& answer);
  void handle(Place from, const Prepared& answer);
  Round* round_in(const InstanceId& id, Ballot ballot, Round::Phase phase);
  void take_slow_path(const InstanceId& id, Round& round);
  void decide(const InstanceId& id, const Round& round);
  void watch_over(const Value& name, Key& key);
  void go_on_from_votes(const InstanceId& id, Round& round);
  std::size_t nodes() const { return static_cast<std::size_t>(cluster_size()); }
  std::size_t majority() const { return nodes() / 2 + 1; }

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  std::map<Value, Key> keys_;
  std::set<Value> busy_;  // keys with instances that are known and not executed
  RegisterMap values_;
  std::map<InstanceId, Round> rounds_;
  std::map<InstanceId, Message> clients_;
};

}  // namespace faultrig::epaxos_kv
