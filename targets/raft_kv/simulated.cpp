#include <fmt/format.h>

#include <algorithm>

#include "targets/raft_kv/invariants.hpp"
#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {
namespace {

// Heartbeats and pre-votes decide nothing.
std::vector<std::string> topics_of(std::string_view type, const Value& body) {
  const auto number = [&](const char* name) { return body.integer_or(name, 0); };
  if (type == "request_vote" || type == "vote_reply" || type == "raft.vote_granted" ||
      type == "raft.voted" || type == "raft.become_candidate" || type == "raft.become_leader") {
    return {fmt::format("term {}", number("term"))};
  }
  if (type == "raft.commit") return {fmt::format("entry {}", number("index"))};
  if (type == "install_snapshot") return {fmt::format("entry {}", number("last_index"))};
  const Value* entries = body.find("entries");
  const Index first = number("prev_index") + 1;
  Index last = 0;
  if (type == "append_reply") last = number("index");
  if (type == "append_entries" && entries != nullptr && entries->is_list()) {
    last = number("prev_index") + std::ssize(entries->as_list());
  }
  constexpr Index most = 1000;  // a message from outside may say anything
  std::vector<std::string> topics;
  for (Index index = first; index <= std::min(last, first + most); ++index)
    topics.push_back(fmt::format("entry {}", index));
  return topics;
}

}  // namespace

SimulatedTarget simulated_target() {
  auto target = simulated_target_of<RaftNode, Invariants>("raft_kv", config_options(), bugs_named);
  target.topics = topics_of;
  return target;
}

}  // namespace faultrig::raft_kv
