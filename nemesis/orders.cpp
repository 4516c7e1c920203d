#include "nemesis/orders.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/strings.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/spellings.hpp"
#include "nemesis/crash_points.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/service_links.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {
namespace {

// The name of a service confines the fault to its replicas, among which the kind chooses as usual.
std::vector<std::string> read_targets(const FaultDescription& fault, const Options& options,
                                      const FaultScene& scene) {
  std::vector<std::string> targets;
  std::vector<std::string> known = scene.nodes;
  known.insert(known.end(), target_roles().begin(), target_roles().end());
  const std::string usual_role = !fault.usual_targets.empty()             ? fault.usual_targets[0]
                                 : fault.seeks_leader                     ? "leader"
                                 : fault.family == FaultFamily::partition ? "random"
                                                                          : "all";
  for (const std::string& target : options.texts("targets", {})) {
    const std::vector<std::string> replicas = replicas_among(scene.nodes, target);
    // The targets of `partition-cut` only label its links, and a stored plan may name any node.
    if (fault.isolation != Isolation::as_listed && !replicas.empty() &&
        scene.spared.contains(replicas.front())) {
      throw options.error("targets", fmt::format("`{}` is spared from faults", target),
                          "remove `faults = false` from its service, or choose another target");
    }
    if (strings::is_among(target, known)) {
      targets.push_back(target);
      continue;
    }
    if (replicas.empty()) {
      for (const std::string& node : scene.nodes) {
        if (node.ends_with("-1")) known.push_back(node.substr(0, node.size() - 2));  // its service
      }
      throw options.error("targets", fmt::format("unknown target `{}`", target),
                          did_you_mean(target, known));
    }
    if (usual_role == "all") {
      targets.insert(targets.end(), replicas.begin(), replicas.end());
    } else {
      targets.push_back(fmt::format("{}{}{}", usual_role, within_service, target));
    }
  }
  return targets;
}

struct Objection {
  std::string message;  // empty: none
  std::string hint = {};
};

Objection objection_to_link(const std::string& text, const FaultScene& scene) {
  const auto is_client = [&](const std::string& end) {
    return strings::is_among(end, scene.client_machines);
  };
  const auto is_known = [&](const std::string& end) {
    return strings::is_among(end, scene.nodes) || is_client(end);
  };
  const std::optional<Link> link = link_from(text);
  if (!link || !is_known(link->from) || !is_known(link->to)) {
    return {fmt::format("unknown link `{}`", text), "a link names two hosts, as in \"n1 -> n2\""};
  }
  const std::string why = scene.cannot(Capability::client_links);
  if (why.empty() || !(is_client(link->from) || is_client(link->to))) return {""};
  return {fmt::format("link `{}` cannot be cut on backend `{}`: {}", text,
                      shown_backend(scene.backend), why)};
}

std::vector<std::string> read_links(const Options& options, const FaultScene& scene) {
  const std::vector<std::string> links = options.texts("links", {});
  if (links.empty()) {
    throw options.error("links", "`partition-cut` needs links",
                        "name them: links = [\"n1 -> n2\", \"n2 -> n1\"]");
  }
  for (const std::string& text : links) {
    const Objection objection = objection_to_link(text, scene);
    if (!objection.message.empty()) throw options.error("links", objection.message, objection.hint);
  }
  return links;
}

std::vector<std::string> read_sites(const Options& options) {
  std::vector<std::string> sites = options.texts("sites", {});
  for (const std::string& site : sites) {
    if (is_crash_site(site)) continue;
    throw options.error("sites", fmt::format("`{}` is not a valid crash site", site),
                        "write `before` or `after`, then create, rename, truncate, remove or sync, "
                        "then the path, as in \"after rename snapshot-N.tmp\"");
  }
  return sites;
}

}  // namespace

FaultOrder read_order(const std::string& kind, const Options& options, const FaultScene& scene) {
  FaultOrder order;
  order.kind = kind;
  const FaultDescription& fault = *find_fault(kind);
  if (fault.family == FaultFamily::link) {
    if (why_impossible(kind, scene).empty()) read_service_links(options, scene, order);
  } else if (fault.takes_targets) {
    order.targets = read_targets(fault, options, scene);
  }
  if (fault.subject == FaultSubject::crash_points) order.sites = read_sites(options);
  if (fault.isolation == Isolation::as_listed) {
    order.links = read_links(options, scene);
    order.note = options.text("note", "");
  }
  if (fault.subject == FaultSubject::actions && options.has("action")) {
    order.action = options.text("action", "");
    if (!strings::is_among(order.action, scene.actions)) {
      throw options.error("action", fmt::format("unknown operator action `{}`", order.action),
                          did_you_mean(order.action, scene.actions));
    }
  }
  for (const FaultParameter& parameter : fault_parameters(kind)) {
    if (!options.has(parameter.name)) continue;
    order.parameters[parameter.name] =
        options.integer(parameter.name, parameter.fallback, parameter.low, parameter.high);
  }
  return order;
}

std::string why_impossible(const std::string& kind, const FaultScene& scene) {
  if (find_fault(kind)->family == FaultFamily::link && scene.service_links &&
      scene.service_links->empty()) {
    return "it needs a target with [services], or a compose file of an application";
  }
  for (const Capability need : find_fault(kind)->needs) {
    if (std::string why = scene.cannot(need); !why.empty()) return why;
  }
  return "";
}

void refuse_impossible(const std::string& word, const std::string& kind, const FaultScene& scene,
                       const SourcePlace& place) {
  const std::string why = why_impossible(kind, scene);
  if (why.empty()) return;
  throw place.error(fmt::format("fault `{}` cannot be injected on backend `{}`: {}", word,
                                shown_backend(scene.backend), why),
                    "choose other faults, or a backend that supports this one");
}

void refuse_unknown_links(const FaultOrder& order, const FaultScene& scene,
                          const SourcePlace& place) {
  if (find_fault(order.kind)->family == FaultFamily::link) return;  // they may name services
  for (const std::string& text : order.links) {
    const Objection objection = objection_to_link(text, scene);
    if (!objection.message.empty()) throw place.error(objection.message, objection.hint);
  }
}

void refuse_too_few(const std::string& kind, const std::vector<std::string>& targets,
                    const FaultScene& scene, const SourcePlace& place) {
  const std::size_t fewest = fewest_nodes(*find_fault(kind), targets);
  const std::size_t count = scene.nodes.size();
  if (count >= fewest) return;
  throw place.error(
      fmt::format("fault `{}` cannot be injected with {} node{}: it needs at least {}", kind, count,
                  count == 1 ? "" : "s", fewest),
      "choose other faults, or more nodes");
}

}  // namespace faultrig
