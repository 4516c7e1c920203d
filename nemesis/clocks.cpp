#include "nemesis/clocks.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig {

FaultOrder StruckClocks::aim(const FaultDescription&, const FaultOrder& order,
                             FaultRecord& record) {
  const std::vector<std::string> words = aim_.words_of(order);
  const ResolvedTargets struck = aim_.resolve(words);
  record.targets = struck.nodes;
  record.detail = fmt::format("{}: {}", aim_.detail_of(words, struck),
                              clock_words(order.kind, order.parameters));
  strikes_[record.id] = {{struck.nodes.begin(), struck.nodes.end()},
                         clock_push(order.kind, order.parameters, record.started)};
  return {"", order.kind, record.targets, amounts_of(order.kind, order.parameters), {}, {}};
}

void StruckClocks::strike(FaultRecord& record, Time now) {
  const Strike& strike = strikes_.at(record.id);
  Refusals refused;
  for (const std::string& node : strike.nodes) set_clock(node, now, refused);
  if (!refused.empty()) throw EnvironmentError(refused.front());
  if (!strike.push.shows_at_once()) return;
  for (FaultEvidence& seen : read(strike, record, now)) record.evidence.push_back(std::move(seen));
}

// Other faults push the same clocks: what they do is taken off what is read.
std::vector<FaultEvidence> StruckClocks::read(const Strike& strike, FaultRecord& record, Time now) {
  // A clock that jumps to and fro is looked at again: it may have swung back before it was read.
  constexpr int most_looks = 10'000;
  std::vector<FaultEvidence> lines;
  const std::chrono::nanoseconds own = strike.push.reach(now);
  for (const std::string& node : strike.nodes) {
    const std::chrono::nanoseconds others = wanted(node, now).offset - strike.push.at(now).offset;
    std::chrono::nanoseconds seen{};
    bool moved = false;
    const int looks = strike.push.period.count() > 0 ? most_looks : 1;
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
  const Strike& strike = strikes_.at(record.id);
  if (!strike.push.shows_at_once()) {
    for (const FaultEvidence& seen : read(strike, record, now)) {
      record.evidence.push_back({seen.target, seen.what + " at the end"});
    }
  }
  if (record.evidence.empty()) record.evidence.push_back({"", "no clock was changed"});
}

void StruckClocks::release(const FaultRecord& record, Time now, Refusals& refused) {
  const auto strike = strikes_.extract(record.id);
  if (strike.empty()) return;
  for (const std::string& node : strike.mapped().nodes) set_clock(node, now, refused);
}

// What a drift has done shows only on the clock that it has moved, which is about to be set right;
// so all are read before any fault lets go.
void StruckClocks::spare(const std::vector<std::string>& core, Time now,
                         std::vector<FaultRecord>& records, Refusals& refused) {
  for (const auto& [id, strike] : strikes_) {
    const bool leaves_some = std::ranges::any_of(
        core, [&nodes = strike.nodes](const std::string& node) { return nodes.contains(node); });
    if (!leaves_some || strike.push.shows_at_once()) continue;
    FaultRecord& record = records.at(static_cast<std::size_t>(id) - 1);
    attempt(refused, [&, &held = strike] {
      for (const FaultEvidence& seen : read(held, record, now)) {
        record.evidence.push_back({seen.target, seen.what + " when a majority was healed"});
      }
    });
  }
  for (auto& entry : strikes_) {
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
  for (const auto& entry : strikes_) {
    if (entry.second.nodes.contains(node)) wanted = wanted + entry.second.push.at(now);
  }
  return wanted;
}

// Ordered even when nothing differs: a drift that goes on has moved the clock meanwhile.
void StruckClocks::set_clock(const std::string& node, Time now, Refusals& refused) {
  attempt(refused, [&] {
    const bool is_skewed = std::ranges::any_of(
        strikes_, [&](const auto& entry) { return entry.second.nodes.contains(node); });
    skewed_.insert(node);  // also when the call is refused half-way
    cluster_.clocks().set_clock(node, wanted(node, now));
    if (!is_skewed) skewed_.erase(node);
  });
}

}  // namespace faultrig
