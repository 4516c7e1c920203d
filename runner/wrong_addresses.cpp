#include "runner/wrong_addresses.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/manifest_services.hpp"
#include "reports/story/manifest_hints.hpp"
#include "runner/idle_workers.hpp"
#include "runner/missed_updates.hpp"

namespace faultrig {
namespace {

std::string describe(const RefusedCall& call) {
  const ClosedPort& port = call.port;
  std::string advice = fmt::format("check the address that {} is given", call.caller);
  if (!port.bound_to.empty()) {
    advice = fmt::format("{} listens on {} only, so configure it to listen on 0.0.0.0", call.server,
                         port.bound_to);
  } else if (!port.alternatives.empty()) {
    advice = fmt::format("{} listens on {}, so {}", call.server, fmt::join(port.alternatives, ", "),
                         advice);
  }
  return fmt::format("every attempt of {} to reach {}port {} of {} failed; {}", call.caller,
                     port.is_udp ? "UDP " : "", port.number, call.server, advice);
}

// Describes the first few distinct ports among the calls that `counts` accepts.
std::vector<std::string> describe_ports(const NodeLinks& links,
                                        const std::function<bool(const RefusedCall&)>& counts) {
  constexpr std::size_t max_ports = 3;
  std::vector<std::string> texts;
  std::set<int> described;
  for (const RefusedCall& call : links.refused) {
    if (texts.size() == max_ports || described.contains(call.port.number) || !counts(call))
      continue;
    described.insert(call.port.number);
    texts.push_back(describe(call));
  }
  return texts;
}

// Whether the two nodes may hold copies of the same data.
bool are_replicas(const RefusedCall& call, const TargetManifest& manifest) {
  const Service* const caller = service_of_node(manifest, call.caller);
  const Service* const server = service_of_node(manifest, call.server);
  return caller == server ||
         (caller != nullptr && server != nullptr && caller->gets_clients && server->gets_clients);
}

bool calls_dependency(const RefusedCall& call, const TargetManifest& manifest) {
  const Service* const caller = service_of_node(manifest, call.caller);
  const Service* const server = service_of_node(manifest, call.server);
  return caller != nullptr && server != nullptr &&
         (caller->may_call_any || std::ranges::count(caller->depends_on, server->name) > 0);
}

// Whether a node crashed or a read returned a value that nobody wrote. No missing link does that.
bool has_local_anomaly(const JudgedRun& run) {
  const auto is_phantom = [](const std::string& why) { return why.starts_with("unexpected"); };
  return std::ranges::any_of(run.judgement.verdicts, [&](const Verdict& verdict) {
    return verdict.validity == Validity::invalid &&
           (verdict.checker == checks::crashes || std::ranges::any_of(verdict.reasons, is_phantom));
  });
}

bool has_only_refusal_crashes(const RunRecord& record) {
  return record.crashes && !record.crashes->distinct.empty() &&
         std::ranges::all_of(record.crashes->distinct, [](const Crash& crash) {
           return strings::contains(strings::lower_case(crash.message), "refused");
         });
}

std::string explain_by_closed_ports(const JudgedRun& run, const TargetManifest& manifest,
                                    const MissedUpdates& missed) {
  const NodeLinks& links = *run.record.links;
  const bool has_died_of_it = has_only_refusal_crashes(run.record);
  const bool is_local = has_local_anomaly(run), lacks_work = may_only_lack_work(run);
  const auto explains = [&](const RefusedCall& call) {
    const bool are_apart = !links.has_exchanged(call.caller, call.server);
    if (has_died_of_it) {
      return are_apart && !call.port.is_open_elsewhere &&
             std::ranges::count(run.record.crashes->distinct, call.caller, &Crash::node) > 0;
    }
    if (!are_replicas(call, manifest))
      return are_apart && lacks_work && calls_dependency(call, manifest);
    // Where a port is open only on the leader, the followers refuse each other for good.
    return !is_local && missed.between(call.caller, call.server)
                            .value_or(are_apart && !call.port.is_open_elsewhere);
  };
  return fmt::format("{}", fmt::join(describe_ports(links, explains), ". Also, "));
}

// Finds a node that is missing from the list of peers of nodes that call each other.
std::string explain_by_unlisted_peer(const JudgedRun& run, const MissedUpdates& missed) {
  const NodeLinks& links = *run.record.links;
  const auto mutual = std::ranges::find_if(links.calls, [&](const auto& call) {
    return links.calls.contains({call.second, call.first});
  });
  if (mutual == links.calls.end() || has_local_anomaly(run)) return "";
  const auto& [one, other] = *mutual;
  for (const NodeRecord& node : run.record.nodes) {
    const auto is_to_node = [&](const auto& call) { return call.second == node.name; };
    if (std::ranges::any_of(links.calls, is_to_node) || missed.between(one, node.name) != true ||
        missed.between(one, other) != false) {
      continue;
    }
    return fmt::format(
        "no node ever sent {} a request, although {} and {} call each other; check their list of "
        "peers",
        node.name, one, other);
  }
  return "";
}

// Whether a setting points every node at its own port.
bool has_loopback_address(const TargetManifest& manifest) {
  std::vector<std::string> texts = manifest.command;
  for (const auto& [name, value] : manifest.environment) texts.push_back(value);
  const std::string port = fmt::format(":{}", manifest.port);
  return std::ranges::any_of(texts, [&](const std::string& text) {
    return strings::contains_any(text, {"localhost" + port, "127.0.0.1" + port});
  });
}

// A node that never got another's updates may have tried to, but with an unusable address.
std::string explain_by_failure_to_connect(const JudgedRun& run, const TargetManifest& manifest,
                                          const MissedUpdates& missed) {
  const std::vector<NodeRecord>& nodes = run.record.nodes;
  const auto is_apart = [&](const NodeRecord& node) {
    return std::ranges::any_of(nodes, [&](const NodeRecord& other) {
      return other.name != node.name && missed.between(node.name, other.name) == true;
    });
  };
  const bool are_separate =
      shows_separate_nodes(run.history.operations(), run.record.plan.workload);
  if (has_local_anomaly(run) || (!are_separate && std::ranges::none_of(nodes, is_apart))) return "";
  const auto shows_failure = [&](const std::string& line) {
    const std::string text = strings::lower_case(line);
    const bool cannot_send =
        strings::contains_any(
            text, {"name resolution", "name or service not known", "no such host", "enotfound",
                   "eai_again", "unknownhost", "nxdomain", "network is unreachable"}) ||
        strings::contains_any(text, {"parse url", "invalid url", "unknown url type", "no protocol:",
                                     "protocol scheme", "no connection adapters", "no scheme",
                                     "first path segment in url", "relative url without"}) ||
        (strings::contains(text, "send") &&
         strings::contains_any(text, {"invalid argument", "einval"}));
    // Nodes that do talk may fail to reach something else, such as a server for updates.
    return (cannot_send && run.record.links->calls.empty()) || reports_rejected_login(line) ||
           strings::contains_any(text, {"failed to join", "unable to join", "could not join"});
  };
  constexpr const char* symptom = "some node never showed an update that was made through another";
  for (const NodeRecord& node : nodes) {
    const auto line = std::ranges::find_if(node.log_tail, shows_failure);
    if (line == node.log_tail.end() || (!are_separate && !is_apart(node))) continue;
    return fmt::format("{}, so check the addresses and logins that they use; {} logged: {}",
                       symptom, node.name, printable(*line, 200));
  }
  if (!has_loopback_address(manifest)) return "";
  return fmt::format(
      "{}, and the manifest gives the nodes their own port on localhost; each has its own network, "
      "so name a peer as in {{address:n1}}",
      symptom);
}

struct IsolatedWorker {
  std::string text;
  bool logs_other_address = false;  // otherwise it may be one that does nothing
};

// Finds a worker of which no replica ever talked to the database or service that it depends on.
IsolatedWorker find_isolated_worker(const RunRecord& record, const TargetManifest& manifest) {
  const auto is_isolated = [&](const NodeName& node) { return record.links->is_isolated(node); };
  for (const NodeRecord& node : record.nodes) {
    const Service* const worker = service_of_node(manifest, node.name);
    if (worker == nullptr || !is_background_worker(manifest, *worker) ||
        !std::ranges::all_of(replica_names(*worker), is_isolated)) {
      continue;
    }
    const auto server = std::ranges::find_if(record.nodes, [&](const NodeRecord& other) {
      const Service* const service = service_of_node(manifest, other.name);
      return service != nullptr && std::ranges::count(worker->depends_on, service->name) > 0 &&
             (!service->recipe.empty() || (!service->gets_clients && !is_isolated(other.name)));
    });
    if (server == record.nodes.end()) continue;
    const std::string text =
        fmt::format("the worker {} never exchanged data with {}, so check its `environment`",
                    node.name, server->name);
    const std::string ip = server->address.substr(0, server->address.find(':'));
    for (const std::string& line : node.log_tail | std::views::reverse) {
      if (!strings::contains(strings::lower_case(line), "connect")) continue;
      const bool names_server = strings::contains_any(line, {ip, " " + server->name + ":"});
      return {fmt::format("{}. It logged: {}", text, printable(line)), !names_server};
    }
    // A compose file also has tools that connect only when someone uses them.
    if (!worker->may_call_any) return {text};
  }
  return {};
}

std::string explain_anomalies(const JudgedRun& run, const TargetManifest& manifest,
                              const IsolatedWorker& worker) {
  const MissedUpdates missed(run.history.operations(), run.record.plan.workload);
  if (std::string why = explain_by_closed_ports(run, manifest, missed); !why.empty()) return why;
  if (worker.logs_other_address && may_only_lack_work(run)) return worker.text;
  if (!manifest.services.empty()) return "";
  const std::string why = explain_by_unlisted_peer(run, missed);
  return why.empty() ? explain_by_failure_to_connect(run, manifest, missed) : why;
}

}  // namespace

void doubt_wrong_addresses(JudgedRun& run, const TargetManifest& manifest) {
  if (!run.record.links) return;
  const NodeLinks& links = *run.record.links;
  const Validity validity = run.judgement.validity;
  const IsolatedWorker worker = find_isolated_worker(run.record, manifest);
  if (validity == Validity::invalid) {
    if (const std::string why = explain_anomalies(run, manifest, worker); !why.empty())
      return downgrade_anomalies(why, run.judgement, UnknownCause::undecided);
    if (links.calls.empty() && links.refused.empty() && manifest.services.empty() &&
        shows_separate_nodes(run.history.operations(), run.record.plan.workload)) {
      run.record.hints.emplace_back(
          "the nodes never sent each other any data; check the addresses of their peers");
    }
  }
  const auto is_suspect = [&](const RefusedCall& call) {
    return !call.port.is_open_elsewhere &&
           (validity != Validity::valid || !links.has_exchanged(call.caller, call.server));
  };
  std::ranges::move(describe_ports(links, is_suspect), std::back_inserter(run.record.warnings));
  // A run that ends early may not have given the worker time to connect.
  const bool is_complete = !run.record.environment_error && !run.record.interrupted;
  if (is_complete && !worker.text.empty() && links.refused.empty())
    run.record.warnings.push_back(worker.text);
}

}  // namespace faultrig
