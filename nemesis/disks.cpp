#include "nemesis/disks.hpp"

#include <fmt/format.h>

#include "nemesis/parameters.hpp"

namespace faultrig {
namespace {

bool refuses(const DiskRule& rule) { return rule.is_full || rule.is_broken; }

}  // namespace

std::uint64_t StruckDisks::Strike::disturbed(const DiskCounters& now,
                                             const DiskCounters& then) const {
  const std::uint64_t count = refuses(rule) ? now.refused : now.delayed;
  const std::uint64_t before = refuses(rule) ? then.refused : then.delayed;
  return count > before ? count - before : 0;
}

FaultOrder StruckDisks::aim(const FaultDescription&, const FaultOrder& order, FaultRecord& record) {
  const std::vector<std::string> words = aim_.words_of(order);
  const ResolvedTargets struck = aim_.resolve(words);
  Amounts amounts = amounts_of(order.kind, order.parameters);
  record.targets = struck.nodes;
  Strike& strike = strikes_[record.id] = {};
  for (const std::string& node : struck.nodes) strike.before[node] = {};
  std::string what;
  if (order.kind == "disk-full") {
    strike.rule.is_full = true;
    what = "no file can grow";
  } else if (order.kind == "disk-error") {
    strike.rule.is_broken = true;
    what = "reads and writes fail";
  } else {
    strike.rule.sync_delay = std::chrono::milliseconds(amounts["sync_delay_ms"]);
    what = fmt::format("synced writes take {} ms longer", amounts["sync_delay_ms"]);
  }
  record.detail = fmt::format("{}: {}", aim_.detail_of(words, struck), what);
  return {"", order.kind, record.targets, std::move(amounts), {}, {}};
}

// Few programs go on without their disk.
Damage StruckDisks::damage_of(const FaultRecord& record) const {
  Damage damage;
  const Strike& strike = strikes_.at(record.id);
  if (!refuses(strike.rule)) return damage;
  for (const auto& entry : strike.before) damage.held.insert(entry.first);
  return damage;
}

void StruckDisks::strike(FaultRecord& record, Time) {
  Strike& strike = strikes_.at(record.id);
  for (auto& [node, before] : strike.before) before = cluster_.disks().disk_counters(node);
  Refusals refused;
  for (const auto& entry : strike.before) set_disk(entry.first, refused);
  if (!refused.empty()) throw EnvironmentError(refused.front());
}

void StruckDisks::prove(FaultRecord& record, Time) {
  const Strike& strike = strikes_.at(record.id);
  for (const auto& [node, before] : strike.before) {
    const std::uint64_t count = strike.disturbed(cluster_.disks().disk_counters(node), before);
    if (count > 0) record.took_effect = true;
    std::string seen = refuses(strike.rule) ? count_words(count, "call") + " failed"
                                            : count_words(count, "synced write") + " delayed";
    const NodeStatus status = cluster_.status(node);
    if (status.state == NodeState::exited) seen += fmt::format(", it ended ({})", status.how);
    record.evidence.push_back({node, seen});
  }
  if (record.evidence.empty()) record.evidence.push_back({"", "affected no node"});
}

void StruckDisks::release(const FaultRecord& record, Time, Refusals& refused) {
  const auto strike = strikes_.extract(record.id);
  if (strike.empty()) return;
  for (const auto& entry : strike.mapped().before) set_disk(entry.first, refused);
}

void StruckDisks::spare(const std::vector<std::string>& core, Time,
                        std::vector<FaultRecord>& records, Refusals& refused) {
  for (auto& [id, strike] : strikes_) {
    FaultRecord& record = records.at(static_cast<std::size_t>(id) - 1);
    attempt(refused, [&, &struck = strike, &before = strike.before] {
      for (const std::string& node : core) {
        const auto slowed = before.find(node);
        if (slowed == before.end()) continue;
        if (struck.disturbed(cluster_.disks().disk_counters(node), slowed->second) > 0)
          record.took_effect = true;
        before.erase(slowed);
      }
    });
  }
}

void StruckDisks::settle(const std::string& node, Time, Refusals& refused) {
  if (ruled_.contains(node)) set_disk(node, refused);
}

void StruckDisks::clear(Time, Refusals& refused) {
  for (const std::string& node : std::set<std::string>(ruled_)) set_disk(node, refused);
  // Some end a while after their disk has failed them.
  for (const std::string& node : std::set<std::string>(failed_)) {
    attempt(refused, [&] {
      revive(node);
      failed_.erase(node);
    });
  }
}

void StruckDisks::set_disk(const std::string& node, Refusals& refused) {
  DiskRule wanted;
  for (const auto& entry : strikes_) {
    if (!entry.second.before.contains(node)) continue;
    const DiskRule& rule = entry.second.rule;
    wanted.sync_delay += rule.sync_delay;
    wanted.is_full = wanted.is_full || rule.is_full;
    wanted.is_broken = wanted.is_broken || rule.is_broken;
  }
  attempt(refused, [&] {
    ruled_.insert(node);
    cluster_.disks().set_disk(node, wanted);
    if (refuses(wanted)) {
      failed_.insert(node);
      presence_.with_failing_disk.insert(node);
    } else {
      presence_.with_failing_disk.erase(node);
    }
    if (wanted == DiskRule{}) ruled_.erase(node);
    if (!refuses(wanted) && failed_.contains(node)) revive(node);
  });
}

// Where another fault holds it down it was stopped, and did not end by itself.
void StruckDisks::revive(const std::string& node) {
  if (cluster_.status(node).state == NodeState::exited) cluster_.start(node);
}

}  // namespace faultrig
