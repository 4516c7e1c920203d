// The base class for nodes of reference systems. It provides the list of peers, message dispatch,
// sending, timers, and a log that calls back when a record is durable ("safe"). A target derives
// from it and implements its protocol:
//
//   class MyNode final : public ClusterNode<MyNode, PeerMessage, Record, Context> {
//    private:
//     friend ClusterNode;
//     void on_start(const Start& start);           // recover(start, take) reads the log
//     void on_request(const Message& request);     // from a client
//     void on_timer(TimerId timer);
//     void on_safe(Record record, Context waiting);  // what was add()ed, in order
//     void handle(Place from, const Ping& ping);   // one for each struct of PeerMessage
//   };
//
// PeerMessage is a variant of structs with field lists (fields.hpp). Record is one such struct or a
// variant of them. Context is any copyable value; it is passed from add() to on_safe().
#pragma once

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "targets/kit/durable_log.hpp"

namespace faultrig {

using Place = NodeNumber;  // an index into the cluster's list of nodes

template <typename Derived, typename PeerMessage, typename Record, typename Context>
class ClusterNode : public Node {
 public:
  // Passes one input to the derived node's handler, and then submits new log records to the disk.
  void step(const Clocks& clocks, const Input& input, Effects& effects) final {
    effects_ = &effects;
    clocks_ = clocks;
    if (const auto* received = std::get_if<MessageReceived>(&input)) {
      receive(*received);
    } else if (const auto* fired = std::get_if<TimerFired>(&input)) {
      derived().on_timer(fired->timer);
    } else if (const auto* persisted = std::get_if<Persisted>(&input)) {
      act_on(log_.safe(persisted->id));
    } else {
      const auto& start = std::get<Start>(input);
      nodes_ = start.nodes;
      self_ = std::find(nodes_.begin(), nodes_.end(), start.self) - nodes_.begin();
      derived().on_start(start);
    }
    if constexpr (requires { derived().after_input(); }) derived().after_input();
    log_.write_out(effects);
    act_on(log_.take_unsynced());
    effects_ = nullptr;
  }
  std::unique_ptr<Node> clone() const final {
    return std::make_unique<Derived>(static_cast<const Derived&>(*this));
  }

  // Returns this node's index.
  Place place() const { return self_; }
  const NodeName& name() const { return nodes_[static_cast<std::size_t>(self_)]; }
  Place cluster_size() const { return static_cast<Place>(nodes_.size()); }

 protected:
  // Returns the node's monotonic time at the current step.
  NodeTime now() const { return clocks_.monotonic; }
  // Returns the node's wall-clock time at the current step.
  NodeTime wall() const { return clocks_.wall; }

  // Calls `take` for each record in the log, in order. Returns a random generator that differs
  // after each restart, although a node is restarted with the same seed.
  template <typename Take>
  Random recover(const Start& start, Take take) {
    log_.recover(start.disk, *effects_, take);
    return start.random.fork("life").fork(static_cast<std::uint64_t>(now().count()));
  }
  // Appends a record to the log. on_safe(record, waiting) is called once it is durable.
  void add(Record record, Context waiting = {}) { log_.add(std::move(record), std::move(waiting)); }

  // Drops the message if `peer` is out of range, since the index may come from a corrupt message.
  void send(Place peer, PeerMessage message) {
    if (peer < 0 || peer >= cluster_size()) return;
    effects_->send(self_, peer,
                   std::make_shared<const StructBody<PeerMessage>>(std::move(message)));
  }
  // Sends to every node except this one.
  void send_to_all(PeerMessage message) {
    const auto body = std::make_shared<const StructBody<PeerMessage>>(std::move(message));
    for (Place peer = 0; peer < cluster_size(); ++peer) {
      if (peer != self_) effects_->send(self_, peer, body);
    }
  }
  // Like send(), but a message to this node itself is handled immediately.
  void tell(Place to, PeerMessage message) {
    if (to != self_) return send(to, std::move(message));
    std::visit([this](const auto& content) { derived().handle(self_, content); }, message);
  }
  void answer(const Message& request, Value::Map body) {
    effects_->send(reply_to(request, std::move(body)));
  }
  // Replies with success: "write_ok" to a "write", and so on.
  void accept(const Message& request) {
    answer(request, {{"type", request.body.string_or("type", "") + "_ok"}});
  }
  // Replies with an error.
  void refuse(const Message& request, ErrorCode code, std::string_view why) {
    effects_->send(error_reply(request, code, why));
  }
  void set_timer(TimerId timer, std::int64_t milliseconds) {
    effects_->set_timer(timer, std::chrono::milliseconds(milliseconds));
  }
  void cancel_timer(TimerId timer) { effects_->cancel_timer(timer); }
  void trace(std::string event, Value::Map fields) {
    effects_->trace(std::move(event), std::move(fields));
  }

 private:
  friend Derived;
  template <typename, typename, typename>
  friend class WriteAheadNode;
  // If `syncs` is false (a planted bug), records count as durable without being synced.
  explicit ClusterNode(bool syncs = true, std::string log_file = "log")
      : log_(std::move(log_file), syncs) {}

  Derived& derived() { return static_cast<Derived&>(*this); }

  // Passes a peer's message to the derived node's `handle`, and a client's request to its
  // `on_request`. A request with no integer `msg_id` or too deep a nesting gets an error.
  void receive(const MessageReceived& received) {
    const Message& message = received.message;
    const Place from = received.from != no_node
                           ? received.from
                           : std::find(nodes_.begin(), nodes_.end(), message.src) - nodes_.begin();
    if (from < cluster_size()) {
      handle_message<PeerMessage>(message,
                                  [&](const auto& content) { derived().handle(from, content); });
      return;
    }
    const Value* id = message.body.find("msg_id");
    if (message.body.find("in_reply_to") != nullptr) return;
    if (id == nullptr || !id->is_integer()) {
      refuse(message, ErrorCode::malformed_request, "a request needs an integer `msg_id`");
    } else if (is_deeper_than(message.body, deepest_request)) {
      refuse(message, ErrorCode::malformed_request, "a request is nested too deep");
    } else {
      derived().on_request(message);
    }
  }
  // Tells the derived node that these log records are durable, by calling its on_safe() for each.
  void act_on(std::vector<typename DurableLog<Record, Context>::Entry>&& safe) {
    for (auto& entry : safe) derived().on_safe(std::move(entry.record), std::move(entry.context));
  }

  // The JSON parser allows 64 levels, and a client's request gets wrapped in other messages.
  static constexpr int deepest_request = 32;

  Effects* effects_ = nullptr;  // valid only during a step
  Clocks clocks_{NodeTime{}};
  Place self_ = 0;
  std::vector<NodeName> nodes_;
  DurableLog<Record, Context> log_;
};

}  // namespace faultrig
