#include "nemesis/crash_points.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace faultrig {

bool is_crash_site(std::string_view text) {
  if (std::ranges::any_of(text, [](char one) { return one < ' ' || one > '~'; })) return false;
  for (const char* when : {"before", "after"}) {
    for (const char* operation : {"create", "rename", "truncate", "remove", "sync"}) {
      const std::string start = fmt::format("{} {} ", when, operation);
      if (text.starts_with(start) && text.size() > start.size()) return true;
    }
  }
  return false;
}

FaultOrder CrashPoints::aim(const FaultDescription&, const FaultOrder& order, FaultRecord& record) {
  const std::vector<std::string> words = aim_.targets_of(order);
  const ResolvedTargets targets = aim_.resolve(words);
  record.targets = targets.nodes;
  record.detail = aim_.detail_of(words, targets);
  traps_[record.id] = {{targets.nodes.begin(), targets.nodes.end()},
                       order.sites.empty(),
                       {order.sites.begin(), order.sites.end()},
                       {}};
  FaultOrder exact{"", order.kind, record.targets, {}};
  exact.sites = order.sites;
  return exact;
}

Damage CrashPoints::damage_of(const FaultRecord& record) const {
  const Trap& trap = traps_.at(record.id);
  return trap.hit.empty() ? Damage{} : Damage{trap.nodes, {}};
}

void CrashPoints::strike(FaultRecord& record, Time) {
  Trap& trap = traps_.at(record.id);
  const bool is_first = seen_.empty();
  for (const std::string& node : cluster_.nodes()) poll(node);
  if (is_first) seen_during_setup_ = total_seen();
  if (trap.takes_new_sites) trap.wanted = sites_to_repeat();
  for (const std::string& node : trap.nodes) update_rule(node);
}

// Considers the sites that have occurred since the previous fault began, because others may never
// come again. If all of them have been hit, returns the half with the fewest hits, rare ones first.
std::set<std::string> CrashPoints::sites_to_repeat() {
  Counts seen = total_seen();
  std::vector<std::tuple<std::uint64_t, std::uint64_t, std::string>> recent;
  for (const auto& [site, count] : seen) {
    if (count == seen_at_last_start_[site]) continue;
    recent.emplace_back(hits_.contains(site) ? hits_.at(site) : 0, count, site);
  }
  seen_at_last_start_ = std::move(seen);
  std::ranges::sort(recent);
  // After a kill, the system gets the length of one fault to make progress towards rare sites.
  if (std::exchange(has_killed_, false)) return {};
  if (recent.empty() || std::get<0>(recent.front()) == 0) return {};
  recent.resize((recent.size() + 1) / 2);
  std::set<std::string> sites;
  for (const auto& entry : recent) sites.insert(std::get<2>(entry));
  return sites;
}

CrashPoints::Counts CrashPoints::total_seen() const {
  Counts total;
  for (const auto& [node, counts] : seen_) {
    for (const auto& [site, count] : counts) total[site] += count;
  }
  for (const auto& [site, count] : seen_during_setup_) {
    total[site] -= count;
    if (total[site] == 0) total.erase(site);
  }
  return total;
}

bool CrashPoints::wants(const Trap& trap, const std::string& site) const {
  return trap.wanted.contains(site) || (trap.takes_new_sites && !hits_.contains(site));
}

std::string CrashPoints::poll(const std::string& node) {
  CrashPointStatus status = cluster_.crash_sites().crash_points(node);
  seen_[node] = std::move(status.seen);
  return status.reached;
}

std::vector<int> CrashPoints::tend(std::vector<FaultRecord>& records) {
  std::vector<int> changed;
  for (const std::string& node : std::set<std::string>(armed_)) {
    const std::string site = poll(node);
    if (site.empty()) continue;
    const auto trap = std::ranges::find_if(traps_, [&](const auto& entry) {
      return entry.second.nodes.contains(node) && wants(entry.second, site);
    });
    // Another fault may have paused, killed or removed the node in the meantime.
    if (trap == traps_.end() || presence_.outside.contains(node) ||
        cluster_.status(node).state != NodeState::running) {
      update_rule(node);
      continue;
    }
    kill_at(site, node, records.at(static_cast<std::size_t>(trap->first) - 1));
    changed.push_back(trap->first);
  }
  return changed;
}

void CrashPoints::kill_at(const std::string& site, const std::string& node, FaultRecord& record) {
  down_.insert(node);
  if (cluster_.kill(node) > 0) {
    Trap& trap = traps_.at(record.id);
    trap.nodes = {node};
    trap.wanted.erase(site);
    trap.hit.push_back(site);
    ++hits_[site];
    has_killed_ = true;
    record.took_effect = true;
    record.targets = {node};
    record.detail = node;
    record.evidence.push_back({node, "killed " + site});
  }
  for (const std::string& armed : std::set<std::string>(armed_)) update_rule(armed);
  restart(node);
}

void CrashPoints::restart(const std::string& node) {
  const NodeState state = cluster_.status(node).state;
  const bool is_down = state == NodeState::stopped || state == NodeState::exited;
  if (is_down && !presence_.is_held_down(node)) cluster_.start(node);
  down_.erase(node);
}

void CrashPoints::update_rule(const std::string& node) {
  bool takes_new_sites = false;
  std::set<std::string> wanted;
  for (const auto& [id, trap] : traps_) {
    if (!trap.nodes.contains(node)) continue;
    takes_new_sites = takes_new_sites || trap.takes_new_sites;
    wanted.insert(trap.wanted.begin(), trap.wanted.end());
  }
  CrashPointRule rule{takes_new_sites ? std::set<std::string>() : wanted, takes_new_sites};
  for (const auto& [site, count] : hits_) {
    if (takes_new_sites && !wanted.contains(site)) rule.sites.insert(site);
  }
  armed_.insert(node);
  cluster_.crash_sites().set_crash_points(node, rule);
  if (!takes_new_sites && wanted.empty()) armed_.erase(node);
}

void CrashPoints::prove(FaultRecord& record, Time) {
  const Trap& trap = traps_.at(record.id);
  if (!trap.takes_new_sites && !trap.wanted.empty()) {
    record.evidence.push_back({"", fmt::format("never reached: {}", fmt::join(trap.wanted, ", "))});
  }
  if (trap.hit.empty()) {
    if (record.evidence.empty()) {
      record.evidence.push_back(
          {"", total_seen().empty() ? "no file operation was seen in the data directory"
                                    : "no node reached a crash site that had not been hit yet"});
    }
    return;
  }
  Value::Map fields = record.order.as_map();
  std::erase_if(
      fields, [](const auto& field) { return field.first == "targets" || field.first == "sites"; });
  fields.emplace_back("targets", Value::List(record.targets.begin(), record.targets.end()));
  fields.emplace_back("sites", Value::List(trap.hit.begin(), trap.hit.end()));
  record.order = Value(std::move(fields));
}

void CrashPoints::release(const FaultRecord& record, Time now, Refusals& refused) {
  traps_.erase(record.id);
  for (const std::string& node : cluster_.nodes()) settle(node, now, refused);
}

void CrashPoints::spare(const std::vector<std::string>& core, Time, std::vector<FaultRecord>&,
                        Refusals&) {
  for (auto& [id, trap] : traps_) {
    for (const std::string& node : core) trap.nodes.erase(node);
  }
}

void CrashPoints::settle(const std::string& node, Time, Refusals& refused) {
  if (armed_.contains(node)) attempt(refused, [&] { update_rule(node); });
  if (down_.contains(node)) attempt(refused, [&] { restart(node); });
}

void CrashPoints::clear(Time now, Refusals& refused) {
  if (seen_.empty()) return;  // the run has had no such fault
  for (const std::string& node : cluster_.nodes()) {
    settle(node, now, refused);
    attempt(refused, [&] { poll(node); });
  }
}

std::vector<CrashSite> CrashPoints::sites() const {
  std::vector<CrashSite> sites;
  for (const auto& [site, count] : total_seen()) {
    sites.push_back({site, count, hits_.contains(site) ? hits_.at(site) : 0});
  }
  return sites;
}

}  // namespace faultrig
