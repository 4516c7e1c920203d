#include "nemesis/service_links.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/plan/manifest_services.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/packet.hpp"

namespace faultrig {
namespace {

// `end` is a service, one of its replicas, or the clients.
std::vector<std::string> hosts_at(const std::string& end, const std::vector<NodeName>& nodes,
                                  const std::vector<std::string>& client_hosts) {
  return end == all_clients ? client_hosts : replicas_among(nodes, end);
}

std::string describe_link_fault(const FaultOrder& order, const Link& link) {
  const Amounts amounts = amounts_of(order.kind, order.parameters);
  if (order.kind == lost_reply_kind) {
    return fmt::format("{}% of the replies from {} to {} are lost", amounts.at("loss_percent"),
                       link.to, link.from);
  }
  if (order.kind == "link-slow") {
    return fmt::format("packets between {} and {} take {} ms longer", link.from, link.to,
                       amounts.at("delay_ms"));
  }
  if (order.kind == "link-reset") {
    return fmt::format("connections from {} to {} are reset", link.from, link.to);
  }
  return fmt::format("{} cannot reach {}", link.from, link.to);
}

}  // namespace

void read_service_links(const Options& options, const FaultScene& scene, FaultOrder& order) {
  const std::vector<std::string> all = scene.service_links.value_or(std::vector<std::string>());
  if (all.empty()) return;
  const auto expect_known = [&](const char* key, const std::string& end) {
    if (!hosts_at(end, scene.nodes, scene.client_machines).empty()) return;
    throw options.error(key, fmt::format("unknown service `{}`", end),
                        fmt::format("the links are {}", fmt::join(all, ", ")));
  };
  order.links = options.texts("links", {});
  for (const std::string& text : order.links) {
    const std::optional<Link> link = link_from(text);
    if (!link) {
      throw options.error("links", fmt::format("`{}` is not a valid link", text),
                          "name the caller first, as in \"api -> db\"");
    }
    expect_known("links", link->from);
    expect_known("links", link->to);
  }
  if (!order.links.empty()) return;
  const std::vector<std::string> targets = options.texts("targets", {});
  for (const std::string& target : targets) expect_known("targets", target);
  std::vector<std::string> of_clients;
  for (const std::string& text : all) {
    const Link link = *link_from(text);
    const auto is_end = [&](const std::string& end) { return end == link.from || end == link.to; };
    if (!targets.empty() && std::ranges::none_of(targets, is_end)) continue;
    // A client that cannot get through shows nothing, but one that loses a reply retries.
    const bool is_useful = link.from != all_clients || order.kind == lost_reply_kind;
    (is_useful ? order.candidates : of_clients).push_back(text);
  }
  if (order.candidates.empty()) order.candidates = std::move(of_clients);
  if (!order.candidates.empty()) return;
  throw options.error("targets", "no link between services has these targets",
                      fmt::format("the links are {}", fmt::join(all, ", ")));
}

FaultOrder ServiceLinks::aim(const FaultOrder& order, const Cluster& cluster, Random& random,
                             FaultRecord& record, std::map<Link, LinkRule>& rules) {
  const auto hosts = [&](const std::string& end) {
    return hosts_at(end, cluster.nodes(), cluster.client_machines());
  };
  FaultOrder exact{"", order.kind, {}, amounts_of(order.kind, order.parameters), order.links};
  if (exact.links.empty() && !order.candidates.empty()) {
    const std::size_t count = order.candidates.size();
    std::size_t& turn = turns_.try_emplace(order.candidates, random.below(count)).first->second;
    Link link = *link_from(order.candidates[turn++ % count]);
    // Some bugs need one replica to fall behind while the others continue.
    const std::vector<std::string> callers = hosts(link.from);
    if (order.kind != lost_reply_kind && link.from != all_clients && callers.size() > 1 &&
        random.chance({1, 2})) {
      link.from = random.pick(callers);
    }
    exact.links = {to_text(link)};
  }
  const LinkRule rule = packet_rule(order.kind, order.parameters);
  std::set<std::string> ends;
  std::vector<std::string> details;
  for (const std::string& text : exact.links) {
    const std::optional<Link> link = link_from(text);
    if (!link) continue;
    details.push_back(describe_link_fault(order, *link));
    for (const std::string& caller : hosts(link->from)) {
      for (const std::string& server : hosts(link->to)) {
        if (caller == server) continue;
        ends.insert({caller, server});
        rules[{server, caller}] = rule;
        if (order.kind != lost_reply_kind) rules[{caller, server}] = rule;
      }
    }
  }
  record.targets = cluster.nodes();
  std::erase_if(record.targets, [&](const std::string& node) { return !ends.contains(node); });
  record.detail = fmt::format("{}", fmt::join(details, "; "));
  return exact;
}

}  // namespace faultrig
