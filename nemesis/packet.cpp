#include "nemesis/packet.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <numeric>

namespace faultrig {
namespace {

// Strength of a block: a link is cut while any fault cuts it.
int strength(LinkRule::Block block) {
  switch (block) {
    case LinkRule::Block::none:
      return 0;
    case LinkRule::Block::jam:
      return 1;
    case LinkRule::Block::reject:
      return 2;
    case LinkRule::Block::drop:
      return 3;
  }
  return 0;
}

// 1 - (1-a)(1-b), exact where it fits 32 bits and rounded to millionths where it does not.
Ratio either(Ratio a, Ratio b) {
  if (a.is_zero()) return b;
  if (b.is_zero()) return a;
  const std::uint64_t denominator = std::uint64_t{a.denominator} * b.denominator;
  const std::uint64_t misses =
      std::uint64_t{a.denominator - a.numerator} * std::uint64_t{b.denominator - b.numerator};
  std::uint64_t hits = denominator - misses;
  const std::uint64_t divisor = std::gcd(hits, denominator);
  const std::uint64_t reduced = denominator / divisor;
  if (reduced <= std::numeric_limits<std::uint32_t>::max()) {
    return {static_cast<std::uint32_t>(hits / divisor), static_cast<std::uint32_t>(reduced)};
  }
  const double share = static_cast<double>(hits) / static_cast<double>(denominator);
  return {static_cast<std::uint32_t>(share * 1e6 + 0.5), 1'000'000};
}

std::uint64_t lower_rate(std::uint64_t a, std::uint64_t b) {
  if (a == 0 || b == 0) return a + b;  // 0 is unlimited
  return std::min(a, b);
}

std::chrono::milliseconds length_of(const Amounts& amounts, const char* name) {
  return std::chrono::milliseconds(amounts.at(name));
}

Ratio share_of(const Amounts& amounts, const char* name) {
  return {static_cast<std::uint32_t>(amounts.at(name)), 100};
}

// What a packet fault does to a link, in words, and what shows that it did.
struct PacketEffect {
  std::string_view kind;
  void (*apply)(const Amounts& amounts, LinkRule& rule);
  std::string (*describe)(const Amounts& amounts);
  std::uint64_t LinkCounters::*count;
  std::string_view bite;  // "dropped", for evidence
};

// Lost packets do not include what queues dropped: a full receiving device is counted there as
// well.
constexpr PacketEffect effects[] = {
    {"packet-delay",
     [](const Amounts& amounts, LinkRule& rule) { rule.delay = length_of(amounts, "delay_ms"); },
     [](const Amounts& amounts) {
       return fmt::format("packets delayed by {} ms", amounts.at("delay_ms"));
     },
     &LinkCounters::delayed, "delayed"},
    {"packet-jitter",
     [](const Amounts& amounts, LinkRule& rule) {
       rule.delay = length_of(amounts, "delay_ms");
       rule.jitter = length_of(amounts, "jitter_ms");
     },
     [](const Amounts& amounts) {
       return fmt::format("packets delayed by {} ms, with {} ms of jitter", amounts.at("delay_ms"),
                          amounts.at("jitter_ms"));
     },
     &LinkCounters::delayed, "delayed"},
    {"packet-loss",
     [](const Amounts& amounts, LinkRule& rule) { rule.loss = share_of(amounts, "loss_percent"); },
     [](const Amounts& amounts) {
       return fmt::format("{} % of packets lost", amounts.at("loss_percent"));
     },
     &LinkCounters::lost, "lost"},
    {"packet-duplicate",
     [](const Amounts& amounts, LinkRule& rule) {
       rule.duplicate = share_of(amounts, "duplicate_percent");
     },
     [](const Amounts& amounts) {
       return fmt::format("{} % of packets duplicated", amounts.at("duplicate_percent"));
     },
     &LinkCounters::duplicated, "duplicated"},
    {"packet-reorder",
     [](const Amounts& amounts, LinkRule& rule) {
       rule.delay = length_of(amounts, "delay_ms");
       rule.reorder = share_of(amounts, "reorder_percent");
     },
     [](const Amounts& amounts) {
       return fmt::format("{} % of packets overtake the rest, which are delayed by {} ms",
                          amounts.at("reorder_percent"), amounts.at("delay_ms"));
     },
     &LinkCounters::reordered, "reordered"},
    {"packet-corrupt",
     [](const Amounts& amounts, LinkRule& rule) {
       rule.corrupt = share_of(amounts, "corrupt_percent");
     },
     [](const Amounts& amounts) {
       return fmt::format("a bit flipped in {} % of packets", amounts.at("corrupt_percent"));
     },
     &LinkCounters::corrupted, "corrupted"},
    {"packet-rate",
     [](const Amounts& amounts, LinkRule& rule) {
       rule.rate_bits_per_second = static_cast<std::uint64_t>(amounts.at("rate_kbit")) * 1000;
     },
     [](const Amounts& amounts) {
       return fmt::format("no more than {} kbit/s", amounts.at("rate_kbit"));
     },
     &LinkCounters::delayed, "held back"},
    {"jam", [](const Amounts&, LinkRule& rule) { rule.block = LinkRule::Block::jam; },
     [](const Amounts&) { return std::string("packets held back until the end"); },
     &LinkCounters::jammed, "held"},
    {"reject", [](const Amounts&, LinkRule& rule) { rule.block = LinkRule::Block::reject; },
     [](const Amounts&) { return std::string("connections refused"); }, &LinkCounters::rejected,
     "rejected"},
    // service_links.cpp describes these.
    {"link-lost-reply",
     [](const Amounts& amounts, LinkRule& rule) {
       rule.reply_loss = share_of(amounts, "loss_percent");
     },
     nullptr, &LinkCounters::lost_replies, "lost"},
    {"link-cut", [](const Amounts&, LinkRule& rule) { rule.block = LinkRule::Block::drop; },
     nullptr, &LinkCounters::dropped_by_cut, "dropped"},
    {"link-reset",
     [](const Amounts&, LinkRule& rule) {
       rule.block = LinkRule::Block::reject;
       rule.resets_receiver = true;
     },
     nullptr, &LinkCounters::rejected, "rejected"},
    {"link-slow",
     [](const Amounts& amounts, LinkRule& rule) { rule.delay = length_of(amounts, "delay_ms"); },
     nullptr, &LinkCounters::delayed, "delayed"},
};

// nullptr for a partition, which has no row.
const PacketEffect* effect_of(std::string_view kind) {
  const auto* found = std::ranges::find(effects, kind, &PacketEffect::kind);
  return found == std::end(effects) ? nullptr : found;
}

}  // namespace

LinkRule compose(const LinkRule& a, const LinkRule& b) {
  LinkRule both;
  both.block = strength(a.block) >= strength(b.block) ? a.block : b.block;
  both.delay = a.delay + b.delay;
  both.jitter = a.jitter + b.jitter;
  both.jitter_reorders = a.jitter_reorders || b.jitter_reorders;
  both.loss = either(a.loss, b.loss);
  both.duplicate = either(a.duplicate, b.duplicate);
  both.reorder = either(a.reorder, b.reorder);
  both.corrupt = either(a.corrupt, b.corrupt);
  both.resets_receiver = a.resets_receiver || b.resets_receiver;
  both.reply_loss = either(a.reply_loss, b.reply_loss);
  both.rate_bits_per_second = lower_rate(a.rate_bits_per_second, b.rate_bits_per_second);
  both.queue_packets = std::min(a.queue_packets, b.queue_packets);
  both.queue_bytes = std::min(a.queue_bytes, b.queue_bytes);
  return both;
}

LinkRule packet_rule(std::string_view kind, const Amounts& given) {
  LinkRule rule;
  if (const PacketEffect* effect = effect_of(kind)) effect->apply(amounts_of(kind, given), rule);
  return rule;
}

std::string packet_words(std::string_view kind, const Amounts& given) {
  const PacketEffect* effect = effect_of(kind);
  if (effect == nullptr || effect->describe == nullptr) return std::string(kind);
  return effect->describe(amounts_of(kind, given));
}

std::uint64_t bitten(std::string_view kind, const LinkCounters& counters) {
  const PacketEffect* effect = effect_of(kind);
  return effect == nullptr ? counters.dropped_by_cut : counters.*effect->count;
}

std::string_view bite_word(std::string_view kind) {
  const PacketEffect* effect = effect_of(kind);
  return effect == nullptr ? "dropped" : effect->bite;
}

}  // namespace faultrig
