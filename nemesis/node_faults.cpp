#include "nemesis/node_faults.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "nemesis/fault.hpp"

namespace faultrig {
namespace {

bool refuses(const DiskRule& rule) { return rule.is_full || rule.is_broken; }

}  // namespace

FaultOrder StruckClocks::aim(const FaultDescription&, const FaultOrder& order,
                             FaultRecord& record) {
  const std::vector<std::string> words = aim_.targets_of(order);
  const ResolvedTargets chosen = aim_.resolve(words);
  record.targets = chosen.nodes;
  record.detail = fmt::format("{}: {}", aim_.detail_of(words, chosen),
                              clock_words(order.kind, order.parameters));
  injections_[record.id] = {{chosen.nodes.begin(), chosen.nodes.end()},
                            clock_push(order.kind, order.parameters, record.started)};
  return {"", order.kind, record.targets, amounts_of(order.kind, order.parameters), {}, {}};
}

void StruckClocks::strike(FaultRecord& record, Time now) {
  const Injection& injection = injections_.at(record.id);
  Refusals refused;
  for (const std::string& node : injection.nodes) set_clock(node, now, refused);
  if (!refused.empty()) throw EnvironmentError(refused.front());
  if (!injection.push.shows_at_once()) return;
  for (FaultEvidence& seen : read(injection, record, now))
    record.evidence.push_back(std::move(seen));
}

// Other faults push the same clocks: what they do is taken off what is read.
std::vector<FaultEvidence> StruckClocks::read(const Injection& injection, FaultRecord& record,
                                              Time now) {
  // A clock that jumps to and fro is looked at again: it may have swung back before it was read.
  constexpr int max_looks = 10'000;
  std::vector<FaultEvidence> lines;
  const std::chrono::nanoseconds own = injection.push.reach(now);
  for (const std::string& node : injection.nodes) {
    const std::chrono::nanoseconds others =
        wanted(node, now).offset - injection.push.at(now).offset;
    std::chrono::nanoseconds seen{};
    bool moved = false;
    const int looks = injection.push.period.count() > 0 ? max_looks : 1;
    for (int look = 0; look < looks && !moved; ++look) {
      seen = cluster_.clocks().clock_offset(node);
      const std::chrono::nanoseconds share = seen - others;
      // Half of it will do: no clock is read at the very instant it is set.
      moved = own.count() > 0 ? share * 2 >= own : own.count() < 0 && share * 2 <= own;
    }
    if (moved) record.took_effect = true;
    lines.push_back({node, fmt::format("clock {}{}", offset_words(seen),
                                       moved || own.count() == 0 ? "" : ", not where it was set")});
  }
  return lines;
}

void StruckClocks::prove(FaultRecord& record, Time now) {
  const Injection& injection = injections_.at(record.id);
  if (!injection.push.shows_at_once()) {
    for (const FaultEvidence& seen : read(injection, record, now)) {
      record.evidence.push_back({seen.target, seen.what + " at the end"});
    }
  }
  if (record.evidence.empty()) record.evidence.push_back({"", "no clock was changed"});
}

void StruckClocks::release(const FaultRecord& record, Time now, Refusals& refused) {
  const auto injection = injections_.extract(record.id);
  if (injection.empty()) return;
  for (const std::string& node : injection.mapped().nodes) set_clock(node, now, refused);
}

// What a drift has done shows only on the clock that it has moved, which is about to be set right;
// so all are read before any fault lets go.
void StruckClocks::spare(const std::vector<std::string>& core, Time now,
                         std::vector<FaultRecord>& records, Refusals& refused) {
  for (const auto& [id, injection] : injections_) {
    const bool leaves_some = std::ranges::any_of(
        core, [&nodes = injection.nodes](const std::string& node) { return nodes.contains(node); });
    if (!leaves_some || injection.push.shows_at_once()) continue;
    FaultRecord& record = records.at(static_cast<std::size_t>(id) - 1);
    attempt(refused, [&, &held = injection] {
      for (const FaultEvidence& seen : read(held, record, now)) {
        record.evidence.push_back({seen.target, seen.what + " when a majority was healed"});
      }
    });
  }
  for (auto& entry : injections_) {
    for (const std::string& node : core) entry.second.nodes.erase(node);
  }
}

void StruckClocks::settle(const std::string& node, Time now, Refusals& refused) {
  if (skewed_.contains(node)) set_clock(node, now, refused);
}

void StruckClocks::clear(Time now, Refusals& refused) {
  for (const std::string& node : std::set<std::string>(skewed_)) set_clock(node, now, refused);
}

ClockSetting StruckClocks::wanted(const std::string& node, Time now) const {
  ClockSetting wanted;
  for (const auto& entry : injections_) {
    if (entry.second.nodes.contains(node)) wanted = wanted + entry.second.push.at(now);
  }
  return wanted;
}

// Ordered even when nothing differs: a drift that goes on has moved the clock meanwhile.
void StruckClocks::set_clock(const std::string& node, Time now, Refusals& refused) {
  attempt(refused, [&] {
    const bool is_skewed = std::ranges::any_of(
        injections_, [&](const auto& entry) { return entry.second.nodes.contains(node); });
    skewed_.insert(node);  // also when the call is refused half-way
    cluster_.clocks().set_clock(node, wanted(node, now));
    if (!is_skewed) skewed_.erase(node);
  });
}

std::uint64_t StruckDisks::Injection::disturbed(const DiskCounters& now,
                                                const DiskCounters& then) const {
  const std::uint64_t count = refuses(rule) ? now.refused : now.delayed;
  const std::uint64_t before = refuses(rule) ? then.refused : then.delayed;
  return count > before ? count - before : 0;
}

FaultOrder StruckDisks::aim(const FaultDescription&, const FaultOrder& order, FaultRecord& record) {
  const std::vector<std::string> words = aim_.targets_of(order);
  const ResolvedTargets chosen = aim_.resolve(words);
  Amounts amounts = amounts_of(order.kind, order.parameters);
  record.targets = chosen.nodes;
  Injection& injection = injections_[record.id] = {};
  for (const std::string& node : chosen.nodes) injection.before[node] = {};
  std::string what;
  if (order.kind == "disk-full") {
    injection.rule.is_full = true;
    what = "no file can grow";
  } else if (order.kind == "disk-error") {
    injection.rule.is_broken = true;
    what = "reads and writes fail";
  } else {
    injection.rule.sync_delay = std::chrono::milliseconds(amounts["sync_delay_ms"]);
    what = fmt::format("synced writes take {} ms longer", amounts["sync_delay_ms"]);
  }
  record.detail = fmt::format("{}: {}", aim_.detail_of(words, chosen), what);
  return {"", order.kind, record.targets, std::move(amounts), {}, {}};
}

// Few programs go on without their disk.
Damage StruckDisks::damage_of(const FaultRecord& record) const {
  Damage damage;
  const Injection& injection = injections_.at(record.id);
  if (!refuses(injection.rule)) return damage;
  for (const auto& entry : injection.before) damage.held.insert(entry.first);
  return damage;
}

void StruckDisks::strike(FaultRecord& record, Time) {
  Injection& injection = injections_.at(record.id);
  for (auto& [node, before] : injection.before) before = cluster_.disks().disk_counters(node);
  Refusals refused;
  for (const auto& entry : injection.before) set_disk(entry.first, refused);
  if (!refused.empty()) throw EnvironmentError(refused.front());
}

void StruckDisks::prove(FaultRecord& record, Time) {
  const Injection& injection = injections_.at(record.id);
  for (const auto& [node, before] : injection.before) {
    const DiskCounters counters = cluster_.disks().disk_counters(node);
    const std::uint64_t count = injection.disturbed(counters, before);
    if (count > 0) record.took_effect = true;
    std::string seen = refuses(injection.rule) ? count_words(count, "call") + " failed"
                                               : count_words(count, "synced write") + " delayed";
    const NodeStatus status = cluster_.status(node);
    if (status.state == NodeState::exited) seen += fmt::format(", it ended ({})", status.how);
    if (count == 0 && !refuses(injection.rule) && counters.synced > before.synced)
      seen += undelayed_syncs;
    record.evidence.push_back({node, seen});
  }
  if (record.evidence.empty()) record.evidence.push_back({"", "affected no node"});
}

void StruckDisks::release(const FaultRecord& record, Time, Refusals& refused) {
  const auto injection = injections_.extract(record.id);
  if (injection.empty()) return;
  for (const auto& entry : injection.mapped().before) set_disk(entry.first, refused);
}

void StruckDisks::spare(const std::vector<std::string>& core, Time,
                        std::vector<FaultRecord>& records, Refusals& refused) {
  for (auto& [id, injection] : injections_) {
    FaultRecord& record = records.at(static_cast<std::size_t>(id) - 1);
    attempt(refused, [&, &chosen = injection, &before = injection.before] {
      for (const std::string& node : core) {
        const auto slowed = before.find(node);
        if (slowed == before.end()) continue;
        if (chosen.disturbed(cluster_.disks().disk_counters(node), slowed->second) > 0)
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
      restart_if_exited(node);
      failed_.erase(node);
    });
  }
}

void StruckDisks::set_disk(const std::string& node, Refusals& refused) {
  DiskRule wanted;
  for (const auto& entry : injections_) {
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
    if (!refuses(wanted) && failed_.contains(node)) restart_if_exited(node);
  });
}

// Where another fault holds it down it was stopped, and did not end by itself.
void StruckDisks::restart_if_exited(const std::string& node) {
  if (cluster_.status(node).state == NodeState::exited) cluster_.start(node);
}

FaultOrder ThreadStalls::aim(const FaultDescription&, const FaultOrder& order,
                             FaultRecord& record) {
  const std::vector<std::string> words = aim_.targets_of(order);
  const ResolvedTargets targets = aim_.resolve(words);
  Amounts amounts = amounts_of(order.kind, order.parameters);
  record.targets = targets.nodes;
  Active& fault = active_[record.id] = {};
  fault.rule = {static_cast<int>(amounts["percent"]), std::chrono::milliseconds(amounts["max_ms"])};
  for (const std::string& node : targets.nodes) fault.counts_before[node] = 0;
  record.detail =
      fmt::format("{}: threads stall for up to {} ms after {} % of their system calls",
                  aim_.detail_of(words, targets), amounts["max_ms"], amounts["percent"]);
  return {"", order.kind, record.targets, std::move(amounts), {}, {}};
}

void ThreadStalls::strike(FaultRecord& record, Time) {
  for (auto& [node, before] : active_.at(record.id).counts_before) {
    before = cluster_.stalls().stall_count(node);
    apply(node);
  }
}

void ThreadStalls::prove(FaultRecord& record, Time) {
  for (const auto& [node, before] : active_.at(record.id).counts_before) {
    add_evidence(node, before, record);
  }
  if (record.evidence.empty()) record.evidence.push_back({"", "affected no node"});
}

void ThreadStalls::release(const FaultRecord& record, Time now, Refusals& refused) {
  const auto fault = active_.extract(record.id);
  if (fault.empty()) return;
  for (const auto& [node, before] : fault.mapped().counts_before) settle(node, now, refused);
}

void ThreadStalls::spare(const std::vector<std::string>& core, Time,
                         std::vector<FaultRecord>& records, Refusals& refused) {
  for (auto& [id, fault] : active_) {
    FaultRecord& record = records.at(static_cast<std::size_t>(id) - 1);
    for (const std::string& node : core) {
      const auto spared = fault.counts_before.extract(node);
      if (!spared.empty()) attempt(refused, [&] { add_evidence(node, spared.mapped(), record); });
    }
  }
}

void ThreadStalls::settle(const std::string& node, Time, Refusals& refused) {
  if (stalled_.contains(node)) attempt(refused, [&] { apply(node); });
}

void ThreadStalls::clear(Time now, Refusals& refused) {
  for (const std::string& node : std::set<std::string>(stalled_)) settle(node, now, refused);
}

void ThreadStalls::apply(const std::string& node) {
  StallRule wanted;
  for (const auto& [id, fault] : active_) {
    if (!fault.counts_before.contains(node)) continue;
    wanted.percent = std::max(wanted.percent, fault.rule.percent);
    wanted.max_length = std::max(wanted.max_length, fault.rule.max_length);
  }
  stalled_.insert(node);
  cluster_.stalls().set_stalls(node, wanted);
  if (wanted.percent == 0) stalled_.erase(node);
}

void ThreadStalls::add_evidence(const std::string& node, std::uint64_t before,
                                FaultRecord& record) {
  const std::uint64_t count = cluster_.stalls().stall_count(node) - before;
  if (count > 0) record.took_effect = true;
  record.evidence.push_back({node, count_words(count, "stall")});
}

}  // namespace faultrig
