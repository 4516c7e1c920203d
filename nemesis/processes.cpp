#include "nemesis/processes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "nemesis/fault.hpp"
#include "nemesis/subject.hpp"

namespace faultrig {
namespace {

constexpr const char* outlived_sigterm =
    "still running after SIGTERM when the fault ended, so it was killed";

// The next one last. Nodes that are named are restarted in the order of their names in the plan.
std::vector<std::string> restart_order(const std::vector<std::string>& words,
                                       std::vector<std::string> nodes, Random& random) {
  const auto is_role = [](const std::string& word) {
    return std::ranges::count(target_roles(), word) > 0;
  };
  if (std::ranges::any_of(words, is_role)) {
    random.shuffle(nodes);
    return nodes;
  }
  std::vector<std::string> order;
  for (const std::string& word : words) {
    if (std::ranges::count(order, word) == 0) order.push_back(word);
  }
  std::ranges::reverse(order);
  return order;
}

}  // namespace

FaultOrder StruckProcesses::aim(const FaultDescription& fault, const FaultOrder& order,
                                FaultRecord& record) {
  std::vector<std::string> words = aim_.targets_of(order);
  if (fault.name == "upgrade" && words == fault.usual_targets) {
    std::vector<std::string> old = cluster_.nodes();
    std::erase_if(old, [&](const std::string& node) { return upgraded_.contains(node); });
    if (!old.empty()) words = {aim_.random().pick(old)};
  }
  ResolvedTargets chosen = aim_.resolve(words);
  // Processes that were ended before cannot be killed or paused; a restart starts what is down.
  const bool needs_life = fault.family == FaultFamily::kill || fault.family == FaultFamily::pause ||
                          fault.family == FaultFamily::maintenance;
  if (needs_life && !fault.in_turn) aim_.prefer_alive(words, chosen);
  if (fault.family == FaultFamily::disk && words == fault.usual_targets) {
    for (std::string& node : chosen.nodes) {
      node = damaged_.admit(node, cluster_.nodes().size(), aim_.random());
    }
  }
  record.targets = chosen.nodes;
  record.detail = aim_.detail_of(words, chosen);
  Injection& injection = injections_[record.id] = {};
  FaultOrder exact{"", order.kind, record.targets, amounts_of(order.kind, order.parameters),
                   {}, {}};
  if (fault.in_turn) {
    injection.to_restart = restart_order(words, chosen.nodes, aim_.random());
    exact.targets.assign(injection.to_restart.rbegin(), injection.to_restart.rend());
  } else if (!fault.holds_down) {
    injection.held_still.insert(chosen.nodes.begin(), chosen.nodes.end());
  } else {
    injection.held_down.insert(chosen.nodes.begin(), chosen.nodes.end());
    injection.loses_power = fault.family == FaultFamily::power;
    injection.damage = file_damage_of(exact);
  }
  return exact;
}

Damage StruckProcesses::damage_of(const FaultRecord& record) const {
  const Injection& injection = injections_.at(record.id);
  Damage damage{injection.held_down, {}};
  damage.held.insert(injection.held_still.begin(), injection.held_still.end());
  return damage;
}

void StruckProcesses::strike(FaultRecord& record, Time) {
  const Injection& injection = injections_.at(record.id);
  for (const std::string& node : injection.held_down) {
    if (record.family == to_string(FaultFamily::maintenance)) {
      stop_gracefully(record, node);
      continue;
    }
    take_down(injection, record, node);
    if (injection.damage) damage_files(*injection.damage, record, node);
  }
  for (const std::string& node : injection.held_still) pause_node(record, node);
  if (!injection.to_restart.empty()) step(record);
}

void StruckProcesses::take_down(const Injection& injection, FaultRecord& record,
                                const std::string& node) {
  const NodeStatus before = cluster_.status(node);
  down_.insert(node);  // also when the call is refused half-way, so that it is started
  PowerLoss loss;
  if (injection.loses_power) {
    loss = cluster_.power_off(node);
  } else {
    loss.processes = cluster_.kill(node);
  }
  still_.erase(node);
  const NodeStatus after = cluster_.status(node);
  std::string seen;
  if (after.state == NodeState::running || after.state == NodeState::paused) {
    seen = fmt::format("still {} after the {}", to_string(after.state),
                       injection.loses_power ? "power failure" : "kill");
  } else if (loss.processes == 0) {
    seen = fmt::format("was {} already{}", to_string(before.state),
                       before.how.empty() ? "" : " (" + before.how + ")");
  } else {
    // A fault that damages files takes effect only when they are damaged.
    if (!injection.damage) record.took_effect = true;
    seen = count_words(static_cast<std::uint64_t>(loss.processes), "process", "es") + " ended";
  }
  if (injection.loses_power && !loss.is_counted) {
    seen += ", and unsynced data was lost with the host's memory";
  } else if (injection.loses_power) {
    seen +=
        fmt::format(", {} ({}) lost{}", count_words(loss.lost_writes, "write"),
                    count_words(loss.lost_bytes, "byte"), loss.torn ? ", at least one torn" : "");
    if (loss.lost_entries > 0) {
      seen += fmt::format(", {} undone", count_words(loss.lost_entries, "directory change"));
    }
  }
  record.evidence.push_back({node, seen});
}

void StruckProcesses::stop_gracefully(FaultRecord& record, const std::string& node) {
  down_.insert(node);
  if (cluster_.terminate(node)) {
    record.took_effect = true;
    stopping_[node] = record.id;
  } else {
    record.evidence.push_back({node, "was not running"});
    cluster_.kill(node);
  }
  if (record.kind != "upgrade") return;
  // An upgrade is never reversed, because few systems support that.
  const bool is_new = upgraded_.insert(node).second;
  if (is_new) cluster_.upgrade(node);
  record.took_effect = record.took_effect || is_new;
  record.evidence.push_back({node, fmt::format("version {} {}", is_new ? "is now" : "was already",
                                               cluster_.version(node))});
}

std::string StruckProcesses::finish_stop(const std::string& node) {
  const NodeStatus status = cluster_.status(node);
  // A node that has exited is killed too, so that it counts as stopped by a fault.
  cluster_.kill(node);
  stopping_.erase(node);
  still_.erase(node);
  if (status.state == NodeState::exited) return fmt::format("stopped by SIGTERM ({})", status.how);
  if (status.state == NodeState::stopped) return "killed by another fault after SIGTERM";
  return outlived_sigterm;
}

std::vector<std::string> ignored_sigterms(const std::vector<FaultRecord>& records) {
  constexpr std::chrono::seconds max_shutdown_time{5};
  std::map<std::string, std::chrono::seconds> longest;  // by node
  for (const FaultRecord& stop : records) {
    const auto length =
        std::chrono::round<std::chrono::seconds>(stop.ended.value_or(stop.started) - stop.started);
    for (const FaultEvidence& evidence : stop.evidence) {
      const auto pauses_it = [&](const FaultRecord& other) {
        return other.kind.starts_with("pause") && other.started < stop.ended &&
               other.ended > stop.started && std::ranges::count(other.targets, evidence.target) > 0;
      };
      if (evidence.what == outlived_sigterm && length >= max_shutdown_time &&
          std::ranges::none_of(records, pauses_it)) {
        longest[evidence.target] = std::max(longest[evidence.target], length);
      }
    }
  }
  std::vector<std::string> warnings;
  warnings.reserve(longest.size());
  for (const auto& [node, length] : longest) {
    warnings.push_back(fmt::format("{} was still running {} s after SIGTERM, and had to be killed",
                                   node, length.count()));
  }
  return warnings;
}

std::vector<int> StruckProcesses::tend(std::vector<FaultRecord>& records) {
  std::vector<int> changed;
  for (const auto& [node, id] : std::map(stopping_)) {
    const NodeState state = cluster_.status(node).state;
    if (state == NodeState::running || state == NodeState::paused) continue;
    records.at(static_cast<std::size_t>(id) - 1).evidence.push_back({node, finish_stop(node)});
    changed.push_back(id);
  }
  return changed;
}

void StruckProcesses::pause_node(FaultRecord& record, const std::string& node) {
  const NodeStatus before = cluster_.status(node);
  if (before.state == NodeState::stopped || before.state == NodeState::exited) {
    record.evidence.push_back({node, fmt::format("{} {}, nothing to pause",
                                                 before.state == NodeState::exited ? "had" : "was",
                                                 to_string(before.state))});
    return;
  }
  still_.try_emplace(node, 0);  // also when the call is refused half-way, so that it is resumed
  const int stopped = cluster_.pause(node);
  still_[node] = stopped;
  if (stopped > 0) record.took_effect = true;
  record.evidence.push_back(
      {node, count_words(static_cast<std::uint64_t>(stopped), "process", "es") + " stopped"});
}

void StruckProcesses::damage_files(const FileDamage& damage, FaultRecord& record,
                                   const std::string& node) {
  const DamagedFiles damaged = cluster_.disks().damage_files(node, damage);
  if (damaged.amount > 0) record.took_effect = true;
  record.evidence.push_back({node, file_damage_evidence(damage, damaged)});
}

bool StruckProcesses::has_step(const FaultRecord& record) const {
  const auto injection = injections_.find(record.id);
  return injection != injections_.end() && !injection->second.to_restart.empty();
}

void StruckProcesses::step(FaultRecord& record) {
  Injection& injection = injections_.at(record.id);
  const std::string node = injection.to_restart.back();
  injection.to_restart.pop_back();
  take_down(injection, record, node);
  if (is_held(node)) {
    record.evidence.back().what += ", kept down by another fault";
    return;
  }
  Refusals refused;
  settle(node, {}, refused);
  if (!refused.empty()) throw EnvironmentError(refused.front());
  record.evidence.back().what += ", restarted";
}

void StruckProcesses::prove(FaultRecord& record, Time) {
  const Injection& injection = injections_.at(record.id);
  for (const auto& [node, id] : std::map(stopping_)) {
    if (id == record.id) record.evidence.push_back({node, finish_stop(node)});
  }
  const auto note_running = [&](const std::set<std::string>& nodes) {
    for (const std::string& node : nodes) {
      const NodeState state = cluster_.status(node).state;
      if (state == NodeState::running) record.evidence.push_back({node, "was running at the end"});
    }
  };
  note_running(injection.held_down);
  note_running(injection.held_still);
  if (!injection.to_restart.empty()) {
    record.evidence.push_back(
        {"", fmt::format("not reached: {}", fmt::join(injection.to_restart, " "))});
  }
  if (!record.took_effect && record.evidence.empty())
    record.evidence.push_back({"", "affected no node"});
}

void StruckProcesses::release(const FaultRecord& record, Time now, Refusals& refused) {
  const auto injection = injections_.extract(record.id);
  if (injection.empty()) return;
  for (const std::string& node : injection.mapped().held_still) settle(node, now, refused);
  for (const std::string& node : injection.mapped().held_down) settle(node, now, refused);
}

void StruckProcesses::spare(const std::vector<std::string>& core, Time, std::vector<FaultRecord>&,
                            Refusals&) {
  for (auto& entry : injections_) {
    Injection& injection = entry.second;
    for (const std::string& node : core) {
      injection.held_still.erase(node);
      injection.held_down.erase(node);
      std::erase(injection.to_restart, node);
    }
  }
}

void StruckProcesses::settle(const std::string& node, Time, Refusals& refused) {
  if (is_held(node)) return;
  attempt(refused, [&] {
    if (stopping_.contains(node)) finish_stop(node);
    if (down_.contains(node) && presence_.outside.contains(node)) {
      down_.erase(node);
    } else if (down_.contains(node)) {
      // A refused kill may have left it running.
      const NodeState state = cluster_.status(node).state;
      if (state == NodeState::stopped || state == NodeState::exited) cluster_.start(node);
      down_.erase(node);
    } else if (still_.contains(node)) {
      wake_node(node, still_.at(node));
      still_.erase(node);
    }
  });
}

void StruckProcesses::clear(Time now, Refusals& refused) {
  const std::map<std::string, int> asleep = still_;
  for (const auto& entry : asleep) settle(entry.first, now, refused);
  for (const std::string& node : std::set<std::string>(down_)) settle(node, now, refused);
}

// Throws when a process stays stopped: half a node would count as a running one.
void StruckProcesses::wake_node(const std::string& node, int stopped) {
  int woken = cluster_.resume(node);
  const NodeState state = cluster_.status(node).state;
  if (state == NodeState::stopped || state == NodeState::exited) return;
  constexpr int max_counts = 4;
  for (int count = 0; count < max_counts && woken < stopped; ++count) {
    // One that ended as it woke is not missing: those that are left are counted anew.
    stopped = cluster_.pause(node);
    woken = cluster_.resume(node);
  }
  if (woken >= stopped && cluster_.status(node).state != NodeState::paused) return;
  throw EnvironmentError(
      "cannot resume", "node " + node, 0,
      fmt::format("{} of its {} stopped processes are running again", woken, stopped));
}

bool StruckProcesses::is_held_down(const std::string& node) const {
  return std::ranges::any_of(
      injections_, [&](const auto& entry) { return entry.second.held_down.contains(node); });
}

bool StruckProcesses::is_held(const std::string& node) const {
  return std::ranges::any_of(injections_, [&](const auto& entry) {
    return entry.second.held_down.contains(node) || entry.second.held_still.contains(node);
  });
}

std::optional<FileDamage> file_damage_of(const FaultOrder& order) {
  if (order.kind == "disk-truncate") return FileDamage{FileDamage::Kind::truncate};
  if (order.kind == "disk-restore") return FileDamage{FileDamage::Kind::restore};
  if (order.kind != "disk-flip") return std::nullopt;
  return FileDamage{.bits = static_cast<std::uint64_t>(order.parameters.at("bits"))};
}

std::string file_damage_evidence(const FileDamage& damage, const DamagedFiles& damaged) {
  const std::string where = damaged.where.empty() ? "" : " in " + damaged.where;
  switch (damage.kind) {
    case FileDamage::Kind::flip:
      if (damaged.amount == 0) return "no bit to flip, its files are empty";
      return fmt::format("{} flipped{}", count_words(damaged.amount, "bit"), where);
    case FileDamage::Kind::truncate:
      if (damaged.amount == 0) return "nothing to truncate, its files are empty";
      return fmt::format("{} cut off{}", count_words(damaged.amount, "byte"), where);
    case FileDamage::Kind::restore:
      if (damaged.amount == 0) return "no older chunk to restore; its files were copied";
      return fmt::format("{} restored{}", count_words(damaged.amount, "old byte"), where);
  }
  return "";
}

std::string DamagedMinority::admit(const std::string& node, std::size_t cluster_size, Random& rng) {
  if (std::ranges::count(nodes_, node) > 0) return node;
  if (nodes_.size() >= std::max<std::size_t>(1, (cluster_size - 1) / 2)) return rng.pick(nodes_);
  return nodes_.emplace_back(node);
}

}  // namespace faultrig
