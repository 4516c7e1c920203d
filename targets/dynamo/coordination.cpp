// Coordination (Dynamo, section 4.5): a request is put to the N owners at once, and is done when
// enough of them have answered.
//
// With `lww` every write first asks R owners for the latest stamp and goes above it, as writers of
// a shared register do (Lynch and Shvartsman, 1997, after Attiya, Bar-Noy and Dolev). With strict
// quorums a read brings what it returns to W owners before it answers; then, with R + W above N,
// registers are linearizable. Sloppy quorums promise less: see README.
#include <algorithm>

#include "targets/dynamo/dynamo_node.hpp"

namespace faultrig::dynamo {

void DynamoNode::begin(Kind kind, const Message& request) {
  deeds_.begun.push_back(request);
  const std::int64_t id = ++last_id_;
  Operation& operation = operations_[id];
  operation.id = id;
  operation.kind = kind;
  operation.request = request;
  operation.key = *request.body.find("key");
  operation.owners = owners_of(operation.key);
  operation.hint_stamp = traced_hint_stamp(operation.key);
  operation.others = ring_.order(operation.key);
  std::erase_if(operation.others, [&](NodeIndex node) { return operation.is_owner(node); });
  operation.next_look = clocks_.monotonic + milliseconds(config_.hint_ms);
  operation.give_up = clocks_.monotonic + milliseconds(config_.request_ms);
  set_look_timer();
  const bool must_ask =
      kind == Kind::read || kind == Kind::add || config_.conflict == Conflict::lww;
  const bool is_blind = kind == Kind::put && config_.conflict == Conflict::siblings;
  if (!must_ask && (is_blind || request.body.find("context") != nullptr)) {
    return store_new(operation, *context_in(request.body));
  }
  ask(operation, operation.owners);
  // This node may keep a hint of the key.
  if (!operation.is_owner(self_)) send(self_, Fetch{id, operation.key});
}

void DynamoNode::ask(const Operation& operation, const std::vector<NodeIndex>& nodes) {
  for (const NodeIndex node : nodes) {
    if (!operation.answers.contains(node)) send(node, Fetch{operation.id, operation.key});
  }
}

void DynamoNode::handle(NodeIndex from, const Fetched& message) {
  kept_.clock = std::max(kept_.clock, message.clock);
  const auto at = operations_.find(message.id);
  if (at == operations_.end()) return;
  Operation& operation = at->second;
  operation.answers[from] = message.versions;
  if (operation.phase == Operation::Phase::fetching) {
    operation.result = merged(operation.result, message.versions);
    if (has_read_quorum(operation)) on_fetched(operation);
  } else if (operation.kind == Kind::read) {
    repair(operation, from);
  }
  if (is_over(operation)) operations_.erase(at);
}

bool DynamoNode::has_read_quorum(const Operation& operation) const {
  // What this node keeps itself is always looked at.
  if (!operation.answers.contains(self_)) return false;
  const auto counts = [&](const auto& answer) {
    return operation.is_owner(answer.first) || (is_sloppy() && operation.looks > 0);
  };
  return std::ranges::count_if(operation.answers, counts) >=
         (bugs_.has(Bug::dynamo_r_plus_w_le_n) ? 1 : config_.r);
}

void DynamoNode::on_fetched(Operation& operation) {
  if (operation.kind != Kind::read) return store_new(operation, operation.result.context());
  operation.outgoing = operation.result;
  for (const auto& [node, versions] : operation.answers) {
    if (operation.is_owner(node) && versions == operation.result) operation.stored.insert(node);
  }
  const bool waits =
      !is_sloppy() && !has_write_quorum(operation) && !bugs_.has(Bug::dynamo_no_read_repair);
  for (const auto& [node, versions] : operation.answers) repair(operation, node);
  trace_read(operation);
  if (!waits) return answer(operation);
  operation.phase = Operation::Phase::storing;
  store(operation, operation.owners_without(operation.answers));
}

// Read repair (section 5): who answered with less gets the rest.
void DynamoNode::repair(Operation& operation, NodeIndex node) {
  if (bugs_.has(Bug::dynamo_no_read_repair) || !operation.is_owner(node)) return;
  if (operation.answers.at(node).covers(operation.outgoing, config_.conflict)) return;
  operation.repaired.insert(node);
  effects_->trace("dynamo.read_repair", {{"key", operation.key}, {"node", nodes_[node]}});
  store(operation, {node});
}

void DynamoNode::store_new(Operation& operation, const Context& seen) {
  operation.seen = seen;
  Context past = seen;
  if (bugs_.has(Bug::dynamo_vclock_prune)) past.cut_to(2);
  std::optional<Value> contents;
  const Value& body = operation.request.body;
  if (operation.kind == Kind::put) contents = *body.find("value");
  if (operation.kind == Kind::add) {
    std::vector<Value> sets = operation.result.values();
    sets.push_back(Value::list({*body.find("element")}));
    contents = union_of(sets);
  }
  const bool asks_clock = bugs_.has(Bug::dynamo_lww_clock_skew);
  if (!asks_clock) ++kept_.clock;
  const Stamp stamp = asks_clock ? clocks_.wall / std::chrono::microseconds(1) : kept_.clock;
  const Dot dot{actor_of(self_, kept_.life), ++counters_[operation.key]};
  const auto version =
      std::make_shared<const Version>(dot, std::move(past), stamp, std::move(contents));
  operation.outgoing = Versions(version);
  deeds_.made.push_back(operation);
  trace_version(operation, *version);
  operation.phase = Operation::Phase::storing;
  store(operation, operation.owners);
}

void DynamoNode::store(const Operation& operation, const std::vector<NodeIndex>& nodes) {
  for (const NodeIndex node : nodes) {
    send(node, Store{operation.id, operation.key, operation.outgoing});
  }
}

void DynamoNode::handle(NodeIndex from, const Stored& message) {
  const auto delivery = deliveries_.find(message.id);
  if (delivery != deliveries_.end()) return on_delivered(delivery->second);
  const auto at = operations_.find(message.id);
  if (at == operations_.end()) return;
  Operation& operation = at->second;
  operation.stored.insert(from);
  const bool is_waiting = operation.phase == Operation::Phase::storing;
  if (is_waiting && has_write_quorum(operation)) answer(operation);
  if (is_over(operation)) operations_.erase(at);
}

// Different nodes, not copies. Where hints count, this node has one of the copies until all owners
// have theirs, so its own clients see what they wrote.
bool DynamoNode::has_write_quorum(const Operation& operation) const {
  if (bugs_.has(Bug::dynamo_r_plus_w_le_n)) return !operation.stored.empty();
  const auto is_owner = [&](NodeIndex node) { return operation.is_owner(node); };
  if (std::ranges::count_if(operation.stored, is_owner) >= config_.w) return true;
  return is_sloppy() && operation.stored.contains(self_) &&
         std::ssize(operation.stored) >= config_.w;
}

}  // namespace faultrig::dynamo
