#include "targets/pb_kv/invariants.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::pb_kv {

void Invariants::after_step(std::size_t stepped, std::span<const Node* const> nodes) {
  if (nodes[stepped] == nullptr) return;
  const auto& node = static_cast<const PbNode&>(*nodes[stepped]);
  if (node.is_primary() && node.view().number >= view_) return follow_primary(node);
  const std::size_t size = node.store().operations().size();
  const bool is_fed = node.is_backup() && node.has_begun_transfer() && node.view().number == view_;
  if (!is_fed || size == 0) return;
  const std::string& last = node.store().operations().back().id;
  if (size <= order_.size() && order_[size - 1] == last) return;
  findings_.report("same-order",
                   fmt::format("{}, the backup of view {}, has request {} at place {}, where the "
                               "primary has {}",
                               node.name(), view_, last, size,
                               size <= order_.size() ? order_[size - 1] : "none"));
}

void Invariants::follow_primary(const PbNode& primary) {
  const std::vector<Operation>& operations = primary.store().operations();
  const bool is_new = primary.view().number > view_;
  view_ = primary.view().number;
  if (is_new || operations.size() < order_.size()) {  // or it was restarted within its view
    order_.clear();
    placed_.clear();
    if (static_cast<std::int64_t>(operations.size()) < changed_) {
      findings_.report("acknowledged-write",
                       fmt::format("{} becomes primary of view {} with {} operations, and clients "
                                   "were told of {}",
                                   primary.name(), view_, operations.size(), changed_));
    }
  }
  for (std::size_t place = order_.size(); place < operations.size(); ++place) {
    const std::string& id = operations[place].id;
    if (!placed_.insert(id).second) {
      findings_.report("exactly-once", fmt::format("{} carries out request {} again, at place {}",
                                                   primary.name(), id, place + 1));
    }
    order_.push_back(id);
  }
}

void Invariants::on_request(const Message& request) {
  asked_.try_emplace({request.src, request.body.integer_or("msg_id", -1)}, answered_);
}

void Invariants::on_reply(const Message& reply) {
  const auto at = asked_.find({reply.dest, reply.body.integer_or("in_reply_to", -1)});
  const std::int64_t place = reply.body.integer_or("place", 0);
  if (at == asked_.end() || place == 0) return;
  const std::int64_t before = at->second;
  asked_.erase(at);
  const std::string type = reply.type();
  const bool is_change = type == "write_ok" || type == "cas_ok";
  answered_ = std::max(answered_, place);
  if (is_change) changed_ = std::max(changed_, place);
  if (place > before) return;
  findings_.report(is_change ? "one-order" : "stale-read",
                   fmt::format("{} is told by {} what was at place {}, and asked after an answer "
                               "from place {}",
                               reply.dest, reply.src, place, before));
}

}  // namespace faultrig::pb_kv
