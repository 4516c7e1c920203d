#include "harness/run/responsiveness.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

// Such an error is about the client, its rate or its request, and shows that the node is working.
bool is_about_client(std::string_view error) {
  const int status = http_status_in(error);
  const bool is_shut_out = (status == 403 || status == 423) && !mentions_login(error) &&
                           !strings::contains_any(strings::lower_case(std::string(error)),
                                                  {"auth", "credential", "limit", "quota"});
  return status / 100 == 3 || (status / 100 == 4 && !is_shut_out) || is_unreadable_response(error);
}

}  // namespace

bool Outage::ends_with(bool is_success, Time time) {
  constexpr Duration min_length = std::chrono::milliseconds(300);
  if (is_success) {
    const std::optional<Time> first = std::exchange(first_failure_, std::nullopt);
    return first && last_failure_ - *first >= min_length;
  }
  first_failure_ = first_failure_.value_or(time);
  last_failure_ = std::max(last_failure_, time);
  return false;
}

void Responsiveness::see(const Event& event, bool names_leader, bool is_before_faults) {
  if (event.type == EventType::invoke || event.node.empty()) return;
  const std::string_view error = event.error ? *event.error : std::string_view();
  const auto failure = transport_failure_of(error);
  if (error_prefix(error) == cut_off_word) return;
  LastOutcomes& last = nodes_[event.node];
  if (!failure) last.response = event.time;
  if (is_before_faults && last.was_last_hint && event.type == EventType::ok && event.f != "read")
    ++last.updates_after_hints;
  if (names_leader) last.leader_hint = event.time;
  last.was_last_hint = names_leader;
  const bool is_forbidden = http_status_in(error) / 100 == 4 && !is_about_client(error);
  const bool is_served = shows_service(event) && !is_unavailable_error(error) &&
                         (!is_forbidden || event.f == "acquire" || event.f == "release");
  if (is_before_faults && (names_leader || event.type == EventType::ok)) {
    last.served_before_faults = true;
  } else if (is_before_faults && !is_served && !failure && !is_about_client(error)) {
    last.served_before_faults = false;  // it may have served only while it was the leader
  }
  (is_served ? success_ : failure_) = event.time;
  if (failure == TransportFailure::timed_out) {
    last.timeout = event.time;
  } else {
    (is_served || names_leader || is_about_client(error) ? last.service : last.refusal) =
        event.time;
  }
}

std::vector<NodeName> Responsiveness::refusing_since(Time since,
                                                     const std::vector<NodeName>& all) const {
  if (success_ < since) return {};
  std::vector<NodeName> refusing;
  for (const NodeName& node : all) {
    const auto last = nodes_.find(node);
    if (last == nodes_.end() || !last->second.served_before_faults) return {};
    if (last->second.refusal >= since && last->second.service < since) refusing.push_back(node);
  }
  return refusing;
}

bool Responsiveness::has_named_leader_since(Time since, const NodeName& node) const {
  return nodes_.contains(node) && nodes_.at(node).leader_hint >= since;
}

bool Responsiveness::is_shard(const NodeName& node) const {
  constexpr int min_updates = 3;  // a change of leader explains one
  return nodes_.contains(node) && nodes_.at(node).updates_after_hints >= min_updates;
}

bool Responsiveness::only_redirects_since(Time since, const NodeName& node) const {
  const Time from = nodes_.contains(node) ? std::max(since, nodes_.at(node).refusal) : since;
  return has_named_leader_since(from + std::chrono::seconds(1), node);
}

std::vector<NodeName> Responsiveness::silent_since(Time since) const {
  std::vector<NodeName> silent;
  int responding = 0;
  for (const auto& [node, last] : nodes_) {
    if (last.response >= since) {
      ++responding;
    } else if (last.response != Time::min() && last.timeout >= since) {
      silent.push_back(node);
    }
  }
  const bool have_all_served = std::ranges::all_of(
      nodes_, [](const auto& node) { return node.second.served_before_faults; });
  return responding >= 2 || (have_all_served && success_ >= since) ? silent
                                                                   : std::vector<NodeName>();
}

bool may_show_outage(const Event& event) {
  if (!event.error || event.node.empty() || shows_service(event)) return false;
  return error_prefix(*event.error) != cut_off_word && !is_about_client(*event.error) &&
         !(is_timeout(*event.error) && event.f == "dequeue");
}

void take_stacks_if_stuck(RunParts& parts, RunRecord& record) {
  if (parts.is_simulated || parts.folder == nullptr) return;
  std::vector<NodeName> stuck = parts.observers.stuck_nodes();
  const bool lacks_progress = record.progress && !record.progress->reached;
  bool serves_nobody = false;
  if (const auto& recovery = record.recovery) {
    stuck.insert(stuck.end(), recovery->unresponsive.begin(), recovery->unresponsive.end());
    stuck.insert(stuck.end(), recovery->not_listening.begin(), recovery->not_listening.end());
    stuck.insert(stuck.end(), recovery->without_updates.begin(), recovery->without_updates.end());
    stuck.insert(stuck.end(), recovery->refusing.begin(), recovery->refusing.end());
    serves_nobody = serves_nobody || recovery->unserved_since;
  }
  // The nodes outside the healed majority were down or cut off then, so their stacks say nothing.
  const auto is_left_out = [&](const NodeName& node) {
    return lacks_progress && !serves_nobody && std::ranges::count(record.progress->core, node) == 0;
  };
  if (stuck.empty() && !serves_nobody && !lacks_progress) return;
  for (const bool is_stuck : {true, false}) {
    for (NodeRecord& node : record.nodes) {
      if ((std::ranges::count(stuck, node.name) > 0) != is_stuck) continue;
      if (!is_stuck && is_left_out(node.name)) continue;
      if (parts.cluster.status(node.name).state != NodeState::running) continue;
      const std::string dump = parts.cluster.kill_with_stacks(node.name);
      if (dump.empty()) continue;
      write_file(parts.folder->node(node.name) / "threads.txt", dump);
      node.threads = read_thread_dump(dump);
    }
  }
}

}  // namespace faultrig
