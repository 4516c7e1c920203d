// One member of a cluster that keeps replicated data types: a counter, a set that only grows,
// registers that can be deleted, and sets with removal. Every node serves from what it has, cut off
// or not, and in the end all have the same.
//
// Whatever changes a node, from a client or from a peer, takes one way: it waits for the disk, and
// only then is it shown, acknowledged and sent on. So no other node can have more of this one's
// counter than its next life will remember. The methods live in files by topic: client_requests,
// by_state, by_operation.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "targets/crdt_store/bugs.hpp"
#include "targets/crdt_store/messages.hpp"
#include "targets/crdt_store/options.hpp"

namespace faultrig::crdt_store {

struct Waiting {  // for a record to be safe
  std::optional<Message> request = std::nullopt;
  Place peer = 0;           // that sent a state ...
  std::int64_t number = 0;  // ... of this number; 0: none did
};

class CrdtNode final : public ClusterNode<CrdtNode, PeerMessage, LogRecord, Waiting> {
 public:
  explicit CrdtNode(Config config = {}, BugSet bugs = {});
  std::string describe() const override;

  // What clients are shown.
  const Objects& objects() const { return objects_; }

 private:
  friend ClusterNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_safe(const LogRecord& record, const Waiting& waiting);
  void take(const LogRecord& record);
  MergeRules rules() const;

  // client_requests.cpp
  void on_request(const Message& message);
  void read(const Message& request, const Value& body);
  std::optional<Update> update_in(const Value& body) const;

  // by_state.cpp
  Objects delta_of(const Update& update);
  void take_delta(const Objects& delta);
  void send_state(Place peer);
  void handle(Place from, const State& message);
  void handle(Place from, const Ack& message);

  // by_operation.cpp
  void begin_operation(Update update, const Message& request);
  void handle(Place from, const News& message);
  void handle(Place from, const Digest& message);
  void handle(Place from, const Missing& message);
  void receive(const Operation& operation);
  bool is_deliverable(const Operation& operation) const;
  void apply(const Operation& operation);

  Config config_;
  BugSet bugs_;

  Objects objects_;         // safe and shown
  std::int64_t stamp_ = 0;  // the greatest seen
  Place turn_ = 0;

  // By state.
  std::int64_t updates_ = 0;  // own ones, for tags
  std::int64_t up_ = 0;       // own slots with what is not safe yet
  std::int64_t down_ = 0;
  std::int64_t first_ = 0;  // changes of this life are numbered from here
  std::int64_t last_ = 0;
  std::map<std::int64_t, Objects> changes_;  // by number; some peer may lack them
  std::vector<std::int64_t> acked_;          // by peer; 0 while nothing is known of it

  // By operation.
  Slots delivered_;                                     // also what is not safe yet
  std::map<Place, std::vector<Operation>> operations_;  // safe ones
  std::map<Tag, Operation> early_;                      // come before what they come after
};

}  // namespace faultrig::crdt_store
