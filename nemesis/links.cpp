#include "nemesis/links.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "harness/backend_traits.hpp"
#include "nemesis/packet.hpp"

namespace faultrig {
namespace {

constexpr std::string_view of_clients = "partition-clients";

LinkRule cut_rule() {
  LinkRule cut;
  cut.block = LinkRule::Block::drop;
  return cut;
}

}  // namespace

std::string StruckLinks::kind_that_bites(const FaultOrder& order) const {
  const bool may_choose =
      order.keeps_majority && !traits_of(cluster_.backend()).is_simulated &&
      (fallback_kind_ != of_clients || cluster_.cannot(Capability::client_links).empty());
  return may_choose && !fallback_kind_.empty() ? std::string(fallback_kind_) : order.kind;
}

FaultOrder StruckLinks::aim(const FaultDescription& fault, const FaultOrder& order,
                            FaultRecord& record) {
  Injection& injection = injections_[record.id] = {};
  if (fault.family == FaultFamily::link) {
    return service_links_.aim(order, cluster_, aim_.random(), record, injection.rules);
  }
  return fault.family == FaultFamily::partition ? aim_partition(order, record, injection.rules)
                                                : aim_packets(order, record, injection.rules);
}

// Whatever its shape, a partition is repeated by its links.
FaultOrder StruckLinks::aim_partition(const FaultOrder& order, FaultRecord& record, Rules& rules) {
  FaultOrder exact{"", "partition-cut", {}, {}, {}, {}};
  if (order.kind == exact.kind) {
    for (const std::string& text : order.links) {
      if (const std::optional<Link> link = link_from(text)) rules[*link] = cut_rule();
    }
    record.targets = order.targets;
    record.detail = !order.note.empty()    ? order.note
                    : !order.links.empty() ? fmt::format("{}", fmt::join(order.links, ", "))
                                           : "no link";
    exact.note = record.detail;
  } else {
    const PartitionScene scene{cluster_.nodes(), cluster_.client_machines(), aim_.leadership()};
    const ResolvedTargets side =
        resolve_targets(order.targets, scene.nodes, scene.leadership, aim_.random());
    record.kind = kind_that_bites(order);
    Partition partition = draw_partition(record.kind, scene, side.nodes, aim_.random());
    for (const Link& link : partition.cut) rules[link] = cut_rule();
    record.targets = std::move(partition.targets);
    record.detail = std::move(partition.detail);
    if (!side.note.empty()) record.detail += "; " + side.note;
    if (record.kind != order.kind) record.detail += "; the previous partition dropped no packet";
    exact.note = record.kind + ": " + record.detail;
  }
  exact.targets = record.targets;
  for (const auto& entry : rules) exact.links.push_back(to_text(entry.first));
  return exact;
}

FaultOrder StruckLinks::aim_packets(const FaultOrder& order, FaultRecord& record, Rules& rules) {
  const std::vector<std::string>& nodes = cluster_.nodes();
  const ResolvedTargets chosen = aim_.resolve(aim_.words_of(order));
  const LinkRule rule = packet_rule(order.kind, order.parameters);
  for (const Link& link : between(chosen.nodes, nodes)) rules[link] = rule;
  record.targets = chosen.nodes;
  record.detail =
      fmt::format("{}, between {} and every other node", packet_words(order.kind, order.parameters),
                  fmt::join(chosen.nodes, " "));
  if (!chosen.note.empty()) record.detail += "; " + chosen.note;
  if (rules.empty()) record.detail += "; no such link";
  return {"", order.kind, record.targets, amounts_of(order.kind, order.parameters), {}, {}};
}

Damage StruckLinks::damage_of(const FaultRecord& record) const {
  const auto is_node = [&](const std::string& end) {
    return std::ranges::count(cluster_.nodes(), end) > 0;
  };
  Damage damage;
  for (const auto& [link, rule] : injections_.at(record.id).rules) {
    const bool is_cut = rule.block != LinkRule::Block::none;
    if (is_cut && is_node(link.from) && is_node(link.to)) damage.cut.insert(link);
  }
  return damage;
}

void StruckLinks::strike(FaultRecord& record, Time) {
  Injection& injection = injections_.at(record.id);
  for (const auto& entry : injection.rules) {
    const Link& link = entry.first;
    injection.before[link] = cluster_.links().counters(link.from, link.to);
  }
  Refusals refused;
  settle_rules(injection.rules, refused);
  if (!refused.empty()) throw EnvironmentError(refused.front());
}

// Per direction, so that a one-way cut that only dropped the wrong way shows.
void StruckLinks::prove(FaultRecord& record, Time time) {
  constexpr std::size_t shown_links = 6;
  const std::map<Link, LinkCounters>& counters_before = injections_.at(record.id).before;
  const std::string_view word = bite_word(record.kind);
  std::uint64_t total = 0;
  std::vector<std::pair<std::uint64_t, Link>> bitten_links;
  for (const auto& [link, before] : counters_before) {
    const std::uint64_t now = bitten(record.kind, cluster_.links().counters(link.from, link.to));
    const std::uint64_t earlier = bitten(record.kind, before);
    const std::uint64_t count = now > earlier ? now - earlier : 0;
    total += count;
    if (count > 0) bitten_links.emplace_back(count, link);
    if (record.kind != lost_reply_kind) continue;
    for (const Duration age : cluster_.links().take_lost_replies(link.from, link.to)) {
      record.lost_replies.push_back({link.from, link.to, time - age});
    }
  }
  record.took_effect = total > 0;
  if (record.family == to_string(FaultFamily::partition)) {
    // These two leave every node a link, which is all that a follower needs for its leader.
    const bool is_partial =
        record.kind == "partition-bridge" || record.kind == "partition-majorities-ring";
    fallback_kind_ = is_partial ? "partition-one" : of_clients;
    if (total > 0 || record.kind == of_clients) fallback_kind_ = {};
  }
  if (total == 0) {
    record.evidence.push_back(
        {"", fmt::format("no packet was {} on {} links", word, counters_before.size())});
    return;
  }
  const std::string what = record.kind != lost_reply_kind
                               ? count_words(total, "packet")
                               : fmt::format("{} {}", total, total == 1 ? "reply" : "replies");
  record.evidence.push_back({"", fmt::format("{} {} on {} of {} links", what, word,
                                             bitten_links.size(), counters_before.size())});
  std::stable_sort(bitten_links.begin(), bitten_links.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  if (bitten_links.size() > shown_links) bitten_links.resize(shown_links);
  for (const auto& [count, link] : bitten_links) {
    record.evidence.push_back({to_text(link), fmt::format("{}", count)});
  }
}

void StruckLinks::release(const FaultRecord& record, Time, Refusals& refused) {
  const auto injection = injections_.extract(record.id);
  if (!injection.empty()) settle_rules(injection.mapped().rules, refused);
}

// Counters from before the strike are kept, so what the fault did on links that it leaves counts.
void StruckLinks::spare(const std::vector<std::string>& core, Time, std::vector<FaultRecord>&,
                        Refusals& refused) {
  Rules left;
  for (auto& entry : injections_) {
    Rules& rules = entry.second.rules;
    for (auto at = rules.begin(); at != rules.end();) {
      const bool leaves = is_inside(at->first.from, core) && is_inside(at->first.to, core);
      if (leaves) left.insert(*at);
      at = leaves ? rules.erase(at) : std::next(at);
    }
  }
  settle_rules(left, refused);
}

// Also releases what jams still hold.
void StruckLinks::clear(Time, Refusals& refused) {
  attempt(refused, [&] {
    cluster_.links().heal_links();
    active_.clear();
  });
}

bool StruckLinks::is_inside(const std::string& end, const std::vector<std::string>& core) const {
  return std::ranges::count(core, end) + std::ranges::count(cluster_.client_machines(), end) > 0;
}

void StruckLinks::settle_rules(const Rules& links, Refusals& refused) {
  for (const auto& entry : links) {
    const Link& link = entry.first;
    LinkRule wanted;
    for (const auto& injection : injections_) {
      const auto rule = injection.second.rules.find(link);
      if (rule != injection.second.rules.end()) wanted = compose(wanted, rule->second);
    }
    attempt(refused, [&] {
      const auto current = active_.find(link);
      if (current == active_.end() ? wanted.is_clear() : current->second == wanted) return;
      active_[link] = std::nullopt;
      cluster_.links().set_link(link.from, link.to, wanted);
      active_[link] = wanted;
      if (wanted.is_clear()) active_.erase(link);
    });
  }
}

}  // namespace faultrig
