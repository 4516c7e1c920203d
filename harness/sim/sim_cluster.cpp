#include "harness/sim/sim_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "checkers/history/json.hpp"
#include "harness/node/node.hpp"

namespace faultrig::sim {

std::string sim_cannot(Capability capability) {
  if (capability == Capability::terminate || capability == Capability::upgrade ||
      capability == Capability::operator_actions || capability == Capability::removal_at_leader) {
    return "simulated nodes do not support signals, upgrades or operator commands; use `--backend "
           "local`";
  }
  if (capability == Capability::crash_points) {
    return "simulated nodes make no file system calls; use `--backend local`";
  }
  if (capability == Capability::stall)
    return "simulated nodes have no threads; use `--backend local`";
  if (capability != Capability::disk_errors) return "";
  return "simulated nodes cannot receive disk errors; use `--backend local`";
}

SimCluster::SimCluster(Simulation& simulation, const RunFolder* folder, Membership membership)
    : simulation_(simulation), folder_(folder), membership_(std::move(membership)) {
  for (std::size_t i = 1; i <= simulation.size(); ++i) machines_.push_back(fmt::format("c{}", i));
}

std::size_t SimCluster::node_number(const NodeName& node) const {
  const auto& names = simulation_.names();
  const auto at = std::find(names.begin(), names.end(), node);
  if (at == names.end()) throw std::logic_error("no simulated node " + node);
  return static_cast<std::size_t>(at - names.begin());
}

Endpoint SimCluster::endpoint(const std::string& name) const {
  const auto at = std::find(machines_.begin(), machines_.end(), name);
  if (at == machines_.end()) return static_cast<Endpoint>(node_number(name));
  return static_cast<Endpoint>(simulation_.size() +
                               static_cast<std::size_t>(at - machines_.begin()));
}

void SimCluster::start(const NodeName& node) { simulation_.start(node_number(node)); }

int SimCluster::kill(const NodeName& node) { return simulation_.kill(node_number(node)) ? 1 : 0; }

int SimCluster::pause(const NodeName& node) { return simulation_.pause(node_number(node)) ? 1 : 0; }

int SimCluster::resume(const NodeName& node) {
  return simulation_.resume(node_number(node)) ? 1 : 0;
}

NodeStatus SimCluster::status(const NodeName& node) {
  return simulation_.status(node_number(node));
}

PowerLoss SimCluster::power_off(const NodeName& node) {
  return simulation_.power_off(node_number(node));
}

void SimCluster::set_clock(const NodeName& node, const ClockSetting& setting) {
  simulation_.set_clock(node_number(node), setting);
}

std::chrono::nanoseconds SimCluster::clock_offset(const NodeName& node) {
  return simulation_.clock_offset(node_number(node));
}

void SimCluster::set_disk(const NodeName& node, const DiskRule& rule) {
  simulation_.disk(node_number(node)).set_rule(rule);
}

DiskCounters SimCluster::disk_counters(const NodeName& node) {
  return simulation_.disk(node_number(node)).counters();
}

DamagedFiles SimCluster::damage_files(const NodeName& node, const FileDamage& damage) {
  // The other kinds need a capability that simulations do not have.
  if (damage.kind != FileDamage::Kind::flip) unsupported(Capability::disk_errors);
  return {simulation_.disk(node_number(node)).flip_bits(damage.bits)};
}

void SimCluster::tell_members(const NodeName& node, MemberChange change) {
  const std::size_t number = node_number(node);
  const bool joins = change == MemberChange::add;
  if (joins && !membership_.keeps_data) simulation_.disk(number).replace({{joining_file, ""}});
  const std::map<std::string, std::string> names = {{"node", node},
                                                    {"id", std::to_string(number + 1)}};
  const Value& request = (joins ? membership_.add : membership_.remove).request;
  const auto fill_in = [&](const std::string& text) { return substitute(text, names); };
  telling_[number] = {filled_in(request, fill_in), number, false, {}};
}

std::optional<std::string> SimCluster::members_answer(const NodeName& node) {
  const std::size_t number = node_number(node);
  const auto found = telling_.find(number);
  if (found == telling_.end()) throw std::logic_error("nobody was told of node " + node);
  Telling& telling = found->second;
  if (const auto result = simulation_.take_administrators_result(number)) {
    telling.is_asking = false;
    const Value* const body = std::get_if<Value>(&result->outcome);
    if (body != nullptr && body->string_or("type", "error") != "error") {
      std::string answer = body->to_string();
      telling_.erase(found);
      return answer;
    }
  }
  if (!telling.is_asking && simulation_.now() >= telling.next) ask_next(number, telling);
  return std::nullopt;
}

// Itself comes last: it may be the leader. Where the network keeps it from another one it cannot
// ask that one either, though its administrator sits elsewhere.
void SimCluster::ask_next(std::size_t node, Telling& telling) {
  constexpr Duration between_rounds = std::chrono::milliseconds(50);
  telling.asked = (telling.asked + 1) % simulation_.size();
  Connectivity way;
  if (telling.asked == node) {
    telling.next = simulation_.now() + between_rounds;
  } else {
    probe_pair(nodes()[node], nodes()[telling.asked], way);
  }
  if (!way.broken.empty()) return;
  simulation_.request_as_administrator(node, telling.asked, telling.request);
  telling.is_asking = true;
}

void SimCluster::set_link(const std::string& from, const std::string& to, const LinkRule& rule) {
  simulation_.set_rule(endpoint(from), endpoint(to), rule);
}

LinkRule SimCluster::link(const std::string& from, const std::string& to) const {
  return simulation_.network().rule(endpoint(from), endpoint(to));
}

LinkCounters SimCluster::counters(const std::string& from, const std::string& to) const {
  return simulation_.network().counters(endpoint(from), endpoint(to));
}

void SimCluster::heal_links() {
  const auto count = static_cast<Endpoint>(2 * simulation_.size());
  for (Endpoint from = 0; from < count; ++from) {
    for (Endpoint to = 0; to < count; ++to) {
      if (!simulation_.network().rule(from, to).is_clear()) simulation_.set_rule(from, to, {});
    }
  }
}

void SimCluster::probe_pair(const std::string& from, const NodeName& to,
                            Connectivity& measured) const {
  ++measured.pairs;
  for (const LinkRule& rule : {link(from, to), link(to, from)}) {
    if (rule.block == LinkRule::Block::none) continue;
    measured.broken.push_back({from, to, describe(rule)});
    return;
  }
}

Connectivity SimCluster::probe(std::chrono::milliseconds) {
  Connectivity measured;
  const auto runs = [&](const NodeName& node) {
    return simulation_.status(node_number(node)).state == NodeState::running;
  };
  for (const NodeName& to : nodes()) {
    if (!runs(to)) continue;
    for (const NodeName& from : nodes()) {
      if (from != to && runs(from)) probe_pair(from, to, measured);
    }
    for (const std::string& from : machines_) probe_pair(from, to, measured);
  }
  return measured;
}

// The lines of a live node's trace file (targets/host/trace_file).
std::vector<TraceEvent> SimCluster::new_trace() {
  std::vector<TraceEvent> events = simulation_.take_trace();
  if (folder_ == nullptr) return events;
  for (const TraceEvent& event : events) {
    auto& file = trace_files_[event.node];
    if (file == nullptr) {
      file = std::make_unique<LineFile>(folder_->node(event.node) / "trace.jsonl");
    }
    file->append(to_json(event.fields));
  }
  return events;
}

}  // namespace faultrig::sim
