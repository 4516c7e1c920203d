#include "targets/hash_ring/ring_node.hpp"

namespace faultrig::hash_ring {
namespace {

constexpr TimerId beat = 1;

}  // namespace

void RingNode::on_start(const Start& start) {
  life_ = recover(start, [](const NoRecord&) {}).next();
  set_timer(beat, config_.beat_ms);
}

void RingNode::on_timer(TimerId) {
  set_timer(beat, config_.beat_ms);
  send_to_all(Heartbeat{});
}

void RingNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") != "owners") {
    return refuse(request, ErrorCode::not_supported, "only owners, which asks who has each key");
  }
  heard_[place()] = now();
  std::vector<Server> servers;
  for (const auto& [node, last] : heard_) {
    if (now() - last < std::chrono::milliseconds(config_.dead_ms)) servers.push_back(node + 1);
  }
  if (servers != servers_) {
    servers_ = std::move(servers);
    const Placement placement = place_keys(config_, servers_, bugs_, life_);
    answer_ = {{"type", "owners_ok"},
               {"load_percent", config_.load_percent},
               {"owners", field_value(placement.owners)},
               {"passed_on", placement.passed_on},
               {"servers", field_value(servers_)},
               {"spares", field_value(placement.spares)}};
  }
  answer(request, answer_);
}

}  // namespace faultrig::hash_ring
