// The behavior of a Byzantine replica. The part of it that speaks for clients stays honest:
// it stands for a library on the side of the client.
#include "targets/pbft_kv/pbft_node.hpp"

namespace faultrig::pbft_kv {

void PbftNode::say(const PeerMessage& message) {
  if (is(config_.silent)) return;
  if (is(config_.equivocates)) return say_two_things(message);
  send_to_all(message);
}

// In the first view one node hears everything, so it commits what others have only prepared, and
// another one hears of another request for the slot. A new view is told of nothing, and helped to
// put something else there. Votes come twice.
void PbftNode::say_two_things(const PeerMessage& message) {
  const Place favoured = place() == 0 ? 1 : 0;
  const Place deceived = cluster_size() - (place() == cluster_size() - 1 ? 2 : 1);
  if (const auto* vote_said = std::get_if<Vote>(&message)) {
    if (vote_said->is_commit && view_ == 0) return send(favoured, message);
  }
  const auto* truth = std::get_if<Propose>(&message);
  if (truth == nullptr) return send_to_all(message);

  Request other;
  for (const auto& [number, pending] : pending_) {
    if (number != truth->request.number) other = pending.request;
  }
  for (Place peer = 0; peer < cluster_size(); ++peer) {
    const bool is_deceived = view_ == 0 ? peer == deceived : peer != favoured;
    if (!is_deceived && peer != place()) send(peer, *truth);
    if (!is_deceived || peer == place()) continue;
    send(peer, Propose{view_, truth->slot, other, vote(false, truth->slot, other).seal});
    for (const bool is_commit : {false, false, true, true}) {
      send(peer, vote(is_commit, truth->slot, other));
    }
  }
}

void PbftNode::answer_falsely(const Request& request) {
  const std::string type = request.body.string_or("type", "");
  Value::Map answer = {{"type", type + "_ok"}};
  if (type == "read") answer.emplace_back("value", -1);
  tell(request.origin, HandedBack{request.number, Value(std::move(answer))});
}

}  // namespace faultrig::pbft_kv
