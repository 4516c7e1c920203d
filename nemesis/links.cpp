#include "nemesis/links.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "harness/backend_traits.hpp"
#include "nemesis/packet.hpp"

namespace faultrig {
namespace {

constexpr std::string_view client_partition_kind = "partition-clients";

LinkRule cut_rule() {
  LinkRule cut;
  cut.block = LinkRule::Block::drop;
  return cut;
}

}  // namespace

std::string StruckLinks::effective_partition_kind(const FaultOrder& order) const {
  const bool may_substitute = order.keeps_majority && !traits_of(cluster_.backend()).is_simulated &&
                              (fallback_kind_ != client_partition_kind ||
                               cluster_.cannot(Capability::client_links).empty());
  return may_substitute && !fallback_kind_.empty() ? std::string(fallback_kind_) : order.kind;
}

FaultOrder StruckLinks::aim(const FaultDescription& fault, const FaultOrder& order,
                            FaultRecord& record) {
  Injection& injection = injections_[record.id] = {};
  if (fault.family == FaultFamily::link) {
    return service_links_.aim(order, cluster_, aim_.random(), record, injection.rules);
  }
  return fault.family == FaultFamily::partition ? plan_partition(order, record, injection.rules)
                                                : plan_packet_fault(order, record, injection.rules);
}

// The returned order lists the cut links, so that it replays a partition of any shape exactly.
FaultOrder StruckLinks::plan_partition(const FaultOrder& order, FaultRecord& record, Rules& rules) {
  FaultOrder resolved{"", "partition-cut", {}, {}, {}, {}};
  if (order.kind == resolved.kind) {
    for (const std::string& text : order.links) {
      if (const std::optional<Link> link = link_from(text)) rules[*link] = cut_rule();
    }
    record.targets = order.targets;
    record.detail = !order.note.empty()    ? order.note
                    : !order.links.empty() ? fmt::format("{}", fmt::join(order.links, ", "))
                                           : "no link";
    resolved.note = record.detail;
  } else {
    const PartitionScene scene{cluster_.nodes(), cluster_.client_machines(), aim_.leadership()};
    const ResolvedTargets side =
        resolve_targets(order.targets, scene.nodes, scene.leadership, aim_.random());
    record.kind = effective_partition_kind(order);
    // Some nodes, such as an application's database, get no requests from clients.
    const bool cuts_all = record.kind == client_partition_kind && has_missed_clients_ &&
                          order.targets.empty() && !traits_of(cluster_.backend()).is_simulated;
    Partition partition =
        draw_partition(record.kind, scene, cuts_all ? scene.nodes : side.nodes, aim_.random());
    for (const Link& link : partition.cut) rules[link] = cut_rule();
    record.targets = std::move(partition.targets);
    record.detail = std::move(partition.detail);
    if (!side.note.empty()) record.detail += "; " + side.note;
    if (record.kind != order.kind) record.detail += "; the previous partition dropped no packet";
    resolved.note = record.kind + ": " + record.detail;
  }
  resolved.targets = record.targets;
  for (const auto& entry : rules) resolved.links.push_back(to_text(entry.first));
  return resolved;
}

FaultOrder StruckLinks::plan_packet_fault(const FaultOrder& order, FaultRecord& record,
                                          Rules& rules) {
  const std::vector<std::string>& nodes = cluster_.nodes();
  const ResolvedTargets chosen = aim_.resolve(aim_.targets_of(order));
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
  const auto is_node = [&](const std::string& endpoint) {
    return std::ranges::count(cluster_.nodes(), endpoint) > 0;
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
  apply_rules(injection.rules, refused);
  if (!refused.empty()) throw EnvironmentError(refused.front());
}

// Counts each direction separately, so that the evidence shows which way a one-way cut dropped
// packets.
void StruckLinks::prove(FaultRecord& record, Time now) {
  constexpr std::size_t max_listed_links = 6;
  const std::map<Link, LinkCounters>& counters_before = injections_.at(record.id).before;
  const std::string_view verb = bite_word(record.kind);
  std::uint64_t total = 0;
  std::vector<std::pair<std::uint64_t, Link>> affected_links;
  for (const auto& [link, before] : counters_before) {
    const std::uint64_t count_after =
        bitten(record.kind, cluster_.links().counters(link.from, link.to));
    const std::uint64_t count_before = bitten(record.kind, before);
    const std::uint64_t count = count_after > count_before ? count_after - count_before : 0;
    total += count;
    if (count > 0) affected_links.emplace_back(count, link);
    if (record.kind != lost_reply_kind) continue;
    for (const Duration age : cluster_.links().take_lost_replies(link.from, link.to)) {
      record.lost_replies.push_back({link.from, link.to, now - age});
    }
  }
  record.took_effect = total > 0;
  if (record.family == to_string(FaultFamily::partition)) {
    // Choose the next partition in case this one dropped nothing. These two kinds leave every node
    // a link, which is all that a follower needs to reach its leader.
    const bool is_partial =
        record.kind == "partition-bridge" || record.kind == "partition-majorities-ring";
    const bool may_have_traffic = is_partial && fallback_kind_ != client_partition_kind;
    fallback_kind_ = may_have_traffic ? "partition-one" : client_partition_kind;
    if (total > 0 || record.kind == client_partition_kind) fallback_kind_ = {};
    if (record.kind == client_partition_kind) has_missed_clients_ = total == 0;
  }
  if (total == 0) {
    record.evidence.push_back(
        {"", fmt::format("no packet was {} on {} links", verb, counters_before.size())});
    return;
  }
  const std::string total_text =
      record.kind != lost_reply_kind
          ? count_words(total, "packet")
          : fmt::format("{} {}", total, total == 1 ? "reply" : "replies");
  record.evidence.push_back({"", fmt::format("{} {} on {} of {} links", total_text, verb,
                                             affected_links.size(), counters_before.size())});
  std::stable_sort(affected_links.begin(), affected_links.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  if (affected_links.size() > max_listed_links) affected_links.resize(max_listed_links);
  for (const auto& [count, link] : affected_links) {
    record.evidence.push_back({to_text(link), fmt::format("{}", count)});
  }
}

void StruckLinks::release(const FaultRecord& record, Time, Refusals& refused) {
  const auto injection = injections_.extract(record.id);
  if (!injection.empty()) apply_rules(injection.mapped().rules, refused);
}

// Keeps the initial counters, so that a fault's earlier effect on the healed links still counts as
// evidence.
void StruckLinks::spare(const std::vector<std::string>& core, Time, std::vector<FaultRecord>&,
                        Refusals& refused) {
  Rules healed;
  for (auto& entry : injections_) {
    Rules& rules = entry.second.rules;
    for (auto rule = rules.begin(); rule != rules.end();) {
      const bool is_in_core =
          is_core_or_client(rule->first.from, core) && is_core_or_client(rule->first.to, core);
      if (is_in_core) healed.insert(*rule);
      rule = is_in_core ? rules.erase(rule) : std::next(rule);
    }
  }
  apply_rules(healed, refused);
}

// Also delivers the packets that jams are still holding.
void StruckLinks::clear(Time, Refusals& refused) {
  attempt(refused, [&] {
    cluster_.links().heal_links();
    active_.clear();
  });
}

bool StruckLinks::is_core_or_client(const std::string& name,
                                    const std::vector<std::string>& core) const {
  return std::ranges::count(core, name) + std::ranges::count(cluster_.client_machines(), name) > 0;
}

void StruckLinks::apply_rules(const Rules& links, Refusals& refused) {
  for (const auto& entry : links) {
    const Link& link = entry.first;
    LinkRule desired;
    for (const auto& injection : injections_) {
      const auto rule = injection.second.rules.find(link);
      if (rule != injection.second.rules.end()) desired = compose(desired, rule->second);
    }
    attempt(refused, [&] {
      const auto current = active_.find(link);
      if (current == active_.end() ? desired.is_clear() : current->second == desired) return;
      active_[link] = std::nullopt;  // stays unknown if set_link throws
      cluster_.links().set_link(link.from, link.to, desired);
      active_[link] = desired;
      if (desired.is_clear()) active_.erase(link);
    });
  }
}

}  // namespace faultrig
