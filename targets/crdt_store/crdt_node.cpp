#include "targets/crdt_store/crdt_node.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::crdt_store {
namespace {

constexpr TimerId sync_timer = 1;

}  // namespace

CrdtNode::CrdtNode(Config config, BugSet bugs)
    : ClusterNode(!bugs.has(Bug::crdt_ack_before_store)), config_(std::move(config)), bugs_(bugs) {}

std::string CrdtNode::describe() const {
  return fmt::format("counter={} elements={} registers={} deleted={} sets={}",
                     objects_.counter.value(), objects_.elements.size(), objects_.registers.size(),
                     objects_.deleted.size(), objects_.bags.size());
}

void CrdtNode::on_start(const Start& start) {
  turn_ = place();
  acked_.resize(start.nodes.size());
  Random numbers = recover(start, [&](const LogRecord& record) {
    if (const auto* operation = std::get_if<Operation>(&record)) {
      delivered_[operation->tag.first] = operation->tag.second;
    }
    take(record);
  });
  // An answer to an earlier life must not be taken for one to this.
  first_ = last_ = numbers.between(1, std::int64_t{1} << 52);
  for (const auto& [key, bag] : objects_.bags) {
    for (const auto& [tag, element] : bag.present) {
      if (tag.first == place()) updates_ = std::max(updates_, tag.second);
    }
    for (const Tag& tag : bag.removed) {
      if (tag.first == place()) updates_ = std::max(updates_, tag.second);
    }
  }
  if (bugs_.has(Bug::orset_tag_reuse)) updates_ = 0;
  changes_.clear();  // nothing is known of any peer, so each is sent everything
  trace("crdt.recover", {{"state", describe()}});
  set_timer(sync_timer, config_.sync_ms);
}

void CrdtNode::on_timer(TimerId) {
  set_timer(sync_timer, config_.sync_ms);
  if (cluster_size() == 1) return;
  do {
    turn_ = (turn_ + 1) % cluster_size();
  } while (turn_ == place());
  if (config_.by_operation != 0) return send(turn_, Digest{delivered_});
  send_state(turn_);
}

MergeRules CrdtNode::rules() const {
  return {config_.multi_value != 0, bugs_.has(Bug::gcounter_merge_sum),
          bugs_.has(Bug::orset_remove_unobserved)};
}

void CrdtNode::on_safe(const LogRecord& record, const Waiting& waiting) {
  take(record);
  if (waiting.request) accept(*waiting.request);
  if (waiting.number != 0) send(waiting.peer, Ack{waiting.number});
  const auto* operation = std::get_if<Operation>(&record);
  if (operation != nullptr && operation->tag.first == place()) send_to_all(News{*operation});
}

void CrdtNode::take(const LogRecord& record) {
  if (const auto* delta = std::get_if<Objects>(&record)) {
    take_delta(*delta);
  } else {
    const auto& operation = std::get<Operation>(record);
    apply(operation);
    operations_[operation.tag.first].push_back(operation);
  }
}

}  // namespace faultrig::crdt_store
