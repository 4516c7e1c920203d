#include "harness/sim/network.hpp"

#include <algorithm>

#include "checkers/history/invariant.hpp"

namespace faultrig::sim {
namespace {

constexpr std::uint64_t nominal_bytes = 256;

Duration time_on_wire(std::uint64_t bits_per_second) {
  if (bits_per_second == 0) return Duration::zero();
  return Duration(static_cast<std::int64_t>(nominal_bytes * 8 * 1'000'000'000 / bits_per_second));
}

}  // namespace

Network::Network(std::size_t endpoints, std::uint64_t seed, NetworkTiming timing)
    : endpoints_(endpoints),
      seed_(seed),
      timing_(timing),
      links_(endpoints * endpoints),
      troubles_(links_.size()) {}

LinkCounters Network::counters(Endpoint from, Endpoint to) const {
  const LinkState& at = links_[place(from, to)];
  LinkCounters counters = troubles_[place(from, to)].counters;
  counters.entered = at.entered;
  counters.forwarded = at.forwarded;
  counters.bytes = at.bytes;
  invariant(counters.accounted_for() <= counters.entered,
            "a packet is counted once, or a fault would seem to strike more than it did");
  return counters;
}

std::uint64_t Network::draw(Endpoint from, Endpoint to, std::uint64_t packet) const {
  return mix64(seed_ ^ mix64(packet * endpoints_ * endpoints_ + from * endpoints_ + to));
}

// On a link without any rule that nothing else takes.
Time Network::arrival(Endpoint from, Endpoint to, std::uint64_t draw, Time now) const {
  const bool is_near = timing_.near_clients && std::max(from, to) >= endpoints_ / 2;
  const NetworkTiming timing = is_near ? NetworkTiming{} : timing_;
  const auto width = static_cast<std::uint64_t>((timing.longest - timing.shortest).count()) + 1;
  return now + timing.shortest + Duration(static_cast<std::int64_t>(draw % width));
}

// `due`: its arrival without the rule.
Time Network::release(LinkState& at, LinkTrouble& trouble, const PacketFate& fate, Time due,
                      Time now) const {
  if (fate.reordered) return due;  // past the queue
  due += fate.delay;
  if (trouble.rule.rate_bits_per_second != 0) {
    trouble.busy_until =
        std::max(trouble.busy_until, now) + time_on_wire(trouble.rule.rate_bits_per_second);
    due = std::max(due, trouble.busy_until);
  }
  const Time latest = std::max(due, at.last_release);
  at.last_release = latest;
  return timing_.reorders || trouble.rule.jitter_reorders ? due : latest;
}

Network::Transit Network::send(Endpoint from, Endpoint to, PacketSlot slot, Time now) {
  LinkState& at = links_[place(from, to)];
  const std::uint64_t number = at.packets++;
  ++at.entered;
  Transit transit;
  const std::uint64_t chance = draw(from, to, number);
  if (at.is_clear) {
    transit.copies = 1;
    const Time due = arrival(from, to, chance, now);
    at.last_release = std::max(due, at.last_release);
    transit.at[0] = timing_.reorders ? due : at.last_release;
    return transit;
  }
  LinkTrouble& trouble = troubles_[place(from, to)];
  switch (trouble.rule.block) {
    case LinkRule::Block::none:
      break;
    case LinkRule::Block::drop:
      ++trouble.counters.dropped_by_cut;
      return transit;
    case LinkRule::Block::reject:
      ++trouble.counters.rejected;
      transit.rejected = true;
      return transit;
    case LinkRule::Block::jam:
      if (trouble.jam.size() >= trouble.rule.queue_packets) {
        ++trouble.counters.dropped_by_queue;
        return transit;
      }
      ++trouble.counters.jammed;
      ++trouble.counters.waiting;
      trouble.jam.push_back(slot);
      transit.jammed = true;
      return transit;
  }
  const PacketFate fate = fate_of(trouble.rule, seed_, from, to, number);
  if (fate.lost) {
    ++trouble.counters.lost;
    return transit;
  }
  const bool queue_is_full =
      trouble.rule.rate_bits_per_second != 0 &&
      trouble.busy_until - now >
          time_on_wire(trouble.rule.rate_bits_per_second) * trouble.rule.queue_packets;
  if (queue_is_full) {
    ++trouble.counters.dropped_by_queue;
    return transit;
  }
  const Time before = at.last_release;
  transit.at[0] = release(at, trouble, fate, arrival(from, to, chance, now), now);
  if (fate.delay.count() > 0 || transit.at[0] > now + timing_.longest) ++trouble.counters.delayed;
  if (fate.reordered && transit.at[0] < before) ++trouble.counters.reordered;
  if (fate.corrupted) {
    ++trouble.counters.corrupted;
    ++at.forwarded;
    return transit;
  }
  transit.copies = 1;
  if (fate.duplicated) {
    ++trouble.counters.duplicated;
    transit.copies = 2;
    // The copy takes its own way; how late says the same chance as the original.
    transit.at[1] = transit.at[0] + fate.delay +
                    Duration(static_cast<std::int64_t>(mix64(chance) % 50'000'000));
  }
  return transit;
}

bool Network::lets_in(Endpoint from, Endpoint to, bool is_copy) {
  LinkState& at = links_[place(from, to)];
  const bool is_cut = !at.is_clear && rule(from, to).block == LinkRule::Block::drop;
  if (is_copy) return !is_cut;
  if (is_cut) {
    ++troubles_[place(from, to)].counters.dropped_by_cut;
    return false;
  }
  ++at.forwarded;
  at.bytes += nominal_bytes;
  return true;
}

Network::Released Network::set_rule(Endpoint from, Endpoint to, const LinkRule& rule, Time now) {
  LinkState& at = links_[place(from, to)];
  LinkTrouble& trouble = troubles_[place(from, to)];
  trouble.rule = rule;
  at.is_clear = rule.is_clear();
  // A healed link is whole at once: what a slow one still owes comes late and is overtaken.
  if (at.is_clear && at.last_release > now + timing_.longest) {
    at.last_release = trouble.busy_until = now;
  }
  released_.clear();
  if (rule.block != LinkRule::Block::jam) {
    released_.swap(trouble.jam);
    trouble.counters.waiting = 0;
  }
  if (released_.empty()) return {now, {}};
  if (!timing_.reorders) now = std::max(now, at.last_release);
  return {now, released_};
}

}  // namespace faultrig::sim
