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
#include <variant>
#include <vector>

#include "targets/crdt_store/bugs.hpp"
#include "targets/crdt_store/objects.hpp"
#include "targets/crdt_store/options.hpp"

namespace faultrig::crdt_store {

// What crdt_store nodes say to each other and write to their disks.
//
// By state: State is answered by Ack once it is safe, so that a sender knows what its peer has. By
// operation: News of an operation goes to all; Digest says what a node has, and Missing answers
// with what it lacks.

enum class Action : std::int64_t { count, insert, put, write, erase };

// What a client wants, and what of the present it takes away.
struct Update {
  std::int64_t action = 0;  // of the enumeration
  Value key;
  Value value;
  std::set<Tag> removed;
  static constexpr auto fields =
      std::tuple(field("action", &Update::action, 0, 4), field("key", &Update::key),
                 field("removed", &Update::removed), field("value", &Update::value));
  bool is(Action one) const { return action == static_cast<std::int64_t>(one); }
};

// An update on its way to all nodes, each of which applies it once, after all that it comes after.
struct Operation {
  static constexpr std::string_view type = "operation";
  Tag tag;
  std::int64_t stamp = 0;
  Slots after;  // how many operations of each node had been delivered to its own
  Update update;
  static constexpr auto fields =
      std::tuple(field("after", &Operation::after), field("stamp", &Operation::stamp),
                 field("tag", &Operation::tag), field("update", &Operation::update));
};

struct State {
  static constexpr std::string_view type = "state";
  std::int64_t number = 0;  // of the sender's latest change in it
  Objects objects;
  static constexpr auto fields =
      std::tuple(field("number", &State::number), field("objects", &State::objects));
};
struct Ack {
  static constexpr std::string_view type = "ack";
  std::int64_t number = 0;
  static constexpr auto fields = std::tuple(field("number", &Ack::number));
};
struct News {
  static constexpr std::string_view type = "news";
  Operation operation;
  static constexpr auto fields = std::tuple(field("operation", &News::operation));
};
struct Digest {
  static constexpr std::string_view type = "digest";
  Slots clock;
  static constexpr auto fields = std::tuple(field("clock", &Digest::clock));
};
struct Missing {
  static constexpr std::string_view type = "missing";
  std::vector<Operation> operations;
  static constexpr auto fields = std::tuple(field("operations", &Missing::operations));
};

using PeerMessage = std::variant<State, Ack, News, Digest, Missing>;
using LogRecord = std::variant<Objects, Operation>;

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

  // Client requests
  void on_request(const Message& message);
  void read(const Message& request, const Value& body);
  std::optional<Update> update_in(const Value& body) const;

  // By state
  Objects delta_of(const Update& update);
  void take_delta(const Objects& delta);
  void send_state(Place peer);
  void handle(Place from, const State& message);
  void handle(Place from, const Ack& message);

  // By operation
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
