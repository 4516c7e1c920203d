// Locks without a server: a node that wants one asks all others, and has it when all have agreed.
// A node that wants it as well agrees at once if its own request is later, by the stamps of
// Lamport's clock, and else when it has had the lock. So a holder is alone, and locks are had in
// the order of the stamps, which are the tokens that clients get.
//
// Options choose two other ways to the same end: Lamport's queue (lamport.cpp) and a token
// (token.cpp).
//
// Nothing works while a node is away; that is the price. What a node has agreed to, holds, and how
// far its clock has come is on its disk, so it may crash at any time. Lost messages are sent again.
//
// Source: Ricart and Agrawala, "An Optimal Algorithm for Mutual Exclusion in Computer Networks"
// (1981); Lamport, "Time, Clocks, and the Ordering of Events" (1978).
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "targets/mutex/bugs.hpp"
#include "targets/mutex/messages.hpp"
#include "targets/mutex/options.hpp"

namespace faultrig::mutex {

// What waits for a record to be safe: a message to a node, or an answer to a client.
struct Waiting {
  std::optional<PeerMessage> message;
  std::optional<Place> to;  // nothing: all others
  std::optional<Message> client;
};

class MutexNode final : public ClusterNode<MutexNode, PeerMessage, Record, Waiting> {
 public:
  explicit MutexNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  struct Client {
    Message message;
    NodeTime since{};
  };
  struct Lock {
    std::optional<Value> owner;  // who has it, at this node
    std::int64_t stamp = 0;  // of the request under way, or of the one by which it is had; 0: none
    std::set<Place> granted;
    std::map<Place, std::int64_t> deferred;  // stamps of those who get their answer later
    std::deque<Client> clients;
  };
  struct Release {
    Client client;
    std::set<Place> missing;  // who has not said whether it was held there
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, const Waiting& waiting);
  void handle(Place from, const Want& want);
  void handle(Place from, const Grant& grant);
  void handle(Place from, const Free& free);
  void handle(Place from, const Freed& freed);

  void ask_for(const Value& key, Lock& lock);
  void enter_if_granted(const Value& key, Lock& lock);
  void let_go(const Value& key, Lock& lock);
  bool comes_first(const Lock& lock, Place other, std::int64_t stamp) const;
  void see(std::int64_t stamp) { clock_ = std::max(clock_, stamp); }

  // lamport.cpp
  void handle(Place from, const Standing& standing);
  void tell_standing(const Value& key, std::optional<Place> to);
  void look_at_queue(const Value& key, Lock& lock);

  // token.cpp
  void handle(Place from, const Token& token);
  bool has_token(const Value& key) { return tokens_[key].at == place(); }
  void serve_with_token(const Value& key, Lock& lock);
  void pass_token(const Value& key, Lock& lock);
  void miss_token(const Value& key);

  Config config_;
  BugSet bugs_;
  std::int64_t clock_ = 0;
  std::map<Value, Lock> locks_;
  std::map<std::int64_t, Release> releases_;
  std::set<std::int64_t> freed_;  // releases that took effect here
  std::int64_t last_release_ = 0;
  std::map<Value, std::map<Place, Standing>> queues_;  // the latest word of each other node
  std::map<Value, Token> tokens_;  // as last seen here; each begins at the first node
};

}  // namespace faultrig::mutex
