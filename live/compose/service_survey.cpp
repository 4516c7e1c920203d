#include "live/compose/service_survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <thread>

#include "harness/run/readiness.hpp"
#include "live/compose/known_systems.hpp"
#include "live/compose/logins.hpp"
#include "live/docker/containers.hpp"

namespace faultrig::live {
namespace {

using SurveyClock = std::chrono::steady_clock;

constexpr auto between_looks = std::chrono::milliseconds(100);
constexpr auto between_port_probes = std::chrono::milliseconds(500);
// For what the run can do without, such as a replica that is still copying its data.
constexpr auto optional_timeout = std::chrono::seconds(20);
constexpr auto slow_start = std::chrono::seconds(10);
constexpr std::uint16_t sentinel_port = 26'379;
// Galera's state transfer takes the first connection for its donor. The others are the peer and
// administration ports of Galera, MySQL, etcd and NATS.
constexpr std::uint16_t internal_ports[] = {4444, 4567, 4568, 33'060, 33'061, 33'062, 2380, 6222};

class WatchedNode {
 public:
  WatchedNode(const NodeName& name, const Services& services) {
    const auto node = std::ranges::find(services.nodes, name, &ServiceNode::name);
    findings_.name = name;
    findings_.service = &services.plans[node->service];
  }

  const ObservedNode& findings() const { return findings_; }

  void look(ServiceCluster& cluster) {
    ServiceView view = cluster.view(findings_.name);
    const ServiceView& before = findings_.view;
    // A worker that exits after each batch would otherwise never be found quiet.
    const bool is_down =
        view.processes.empty() && !(has_run_ && findings_.service->always_restarts);
    has_run_ = has_run_ || !view.processes.empty();
    if (is_down || view.ports != before.ports || view.local_ports != before.local_ports) {
      changed_ = SurveyClock::now();
    }
    std::erase_if(findings_.endpoints,
                  [&](const Endpoint& one) { return !view.ports.contains(one.port); });
    findings_.view = std::move(view);
    findings_.unchanged_for = SurveyClock::now() - changed_;
  }

  void probe(const ServiceSurveyContext& parts, const ClientPreference& wish) {
    if (findings_.view.ports.empty()) return;
    if (!hints_) hints_ = hints_for(*parts.services.services(), wish);
    std::vector<Endpoint> found;
    for (const std::uint16_t port : ports_in_order(wish)) {
      if (!is_usual(port, wish) && has_all_servers(found)) break;
      const auto known = std::ranges::find(findings_.endpoints, port, &Endpoint::port);
      const bool is_known = known != findings_.endpoints.end();
      // The role of a Redis server changes while its cluster forms. MySQL must not be probed
      // often, because it blocks a host after a hundred aborted handshakes.
      if (is_known && known->protocol != "redis" && known->unready.empty()) {
        found.push_back(*known);
        continue;
      }
      hints_->likely_protocol = likely_protocol(port);
      const NodeAddress address{parts.cluster.address_of(findings_.name).ip, port};
      std::optional<Endpoint> endpoint =
          probe_endpoint(exchange_with(parts.cluster, address), *hints_);
      if (!endpoint && is_known) endpoint = *known;
      if (!endpoint) continue;
      endpoint->port = port;
      found.push_back(std::move(*endpoint));
    }
    findings_.endpoints = std::move(found);
  }

 private:
  ProbeHints hints_for(const Services& services, const ClientPreference& wish) const {
    const auto given = [&](const char* option, const std::string& fallback) {
      const bool is_text =
          wish.options.has(option) && wish.options.entries().at(option).value.is_string();
      return is_text ? wish.options.text(option, "") : fallback;
    };
    ProbeHints hints{"", sql_login(*findings_.service, "postgres"),
                     redis_logins(services, *findings_.service)};
    hints.postgres.user = given("user", hints.postgres.user);
    hints.postgres.database = given("database", hints.postgres.database);
    for (const char* option : {"password", "sentinel_password"}) {
      const ServiceLogin login{
          given(option == std::string("password") ? "user" : "sentinel_user", ""),
          given(option, ""), "", "x-faultrig"};
      if (!login.password.empty()) hints.redis.insert(hints.redis.begin(), login);
    }
    return hints;
  }

  bool is_usual(std::uint16_t port, const ClientPreference& wish) const {
    return port == wish.port_of(findings_.name) || port == sentinel_port ||
           std::ranges::count(known_systems(), port, &KnownSystem::port) > 0;
  }

  // A cluster bus has a higher port than its server, so it is not reached once that is found.
  std::vector<std::uint16_t> ports_in_order(const ClientPreference& wish) const {
    std::vector<std::uint16_t> ports(findings_.view.ports.begin(), findings_.view.ports.end());
    std::erase_if(ports, [&](std::uint16_t port) {
      return std::ranges::count(internal_ports, port) > 0 && !is_usual(port, wish);
    });
    std::ranges::stable_partition(ports, [&](std::uint16_t port) { return is_usual(port, wish); });
    return ports;
  }

  bool has_all_servers(const std::vector<Endpoint>& found) const {
    const auto has = [&](const std::string& protocol) {
      return std::ranges::count(found, protocol, &Endpoint::protocol) > 0;
    };
    return std::ranges::any_of(known_systems(), has, &KnownSystem::protocol) &&
           std::ranges::all_of(server_protocols(findings_.view.processes), has);
  }

  std::string likely_protocol(std::uint16_t port) const {
    const auto usual = std::ranges::find(known_systems(), port, &KnownSystem::port);
    if (usual != known_systems().end()) return usual->protocol;
    const std::set<std::string> running = server_protocols(findings_.view.processes);
    return running.size() == 1 ? *running.begin() : "";
  }

  ObservedNode findings_;
  SurveyClock::time_point changed_ = SurveyClock::now();
  std::optional<ProbeHints> hints_;
  bool has_run_ = false;
};

class Survey {
 public:
  explicit Survey(const ServiceSurveyContext& parts) : parts_(parts) {
    for (const NodeName& node : parts.cluster.nodes())
      nodes_.emplace_back(node, *parts.services.services());
  }

  bool is_over() const { return SurveyClock::now() >= deadline_; }

  // Returns false while a service has not started, a job runs or a health check has not passed.
  bool look() {
    const std::vector<Connectivity::Broken> missing = parts_.services.advance();
    std::erase_if(nodes_, [&](const WatchedNode& node) {
      return std::ranges::count(parts_.cluster.nodes(), node.findings().name) == 0;
    });
    throw_if_node_exited(parts_.cluster, &parts_.folder);
    for (WatchedNode& node : nodes_) node.look(parts_.services);
    if (missing.empty()) return true;
    // A service that waits for another one is not the cause.
    const auto cause = std::ranges::find_if(
        missing, [](const Connectivity::Broken& one) { return !one.why.starts_with("it waits"); });
    const Connectivity::Broken& first = cause == missing.end() ? missing.front() : *cause;
    if (is_over()) give_up(first.to, first.why);
    note_wait(first.to, first.why);
    return false;
  }

  // Reports what a slow start is waiting for, once for each node.
  void note_wait(const NodeName& node, const std::string& why) {
    if (SurveyClock::now() < deadline_ - parts_.timeout + slow_start) return;
    if (why.empty() || !reported_.insert(node).second) return;
    parts_.on_slow_start(fmt::format("waiting for {}: {}", node, why));
  }

  [[noreturn]] void give_up(const NodeName& node, const std::string& why) const {
    throw_node_not_ready({node, fmt::format("({}) was not ready", why)}, parts_.timeout,
                         &parts_.folder);
  }

  void probe(const ClientPreference& wish) {
    in_parallel(nodes_.size(), [&](std::size_t i) { nodes_[i].probe(parts_, wish); });
  }

  std::vector<ObservedNode> findings() const {
    std::vector<ObservedNode> all;
    for (const WatchedNode& node : nodes_) all.push_back(node.findings());
    return all;
  }

 private:
  const ServiceSurveyContext& parts_;
  SurveyClock::time_point deadline_ = SurveyClock::now() + parts_.timeout;
  std::vector<WatchedNode> nodes_;
  std::set<NodeName> reported_;
};

}  // namespace

std::optional<ClientChoice> survey_services(const ServiceSurveyContext& parts,
                                            const ClientPreference& wish) {
  Survey survey(parts);
  SurveyClock::time_point required_until = SurveyClock::now();
  while (!parts.is_cancelled()) {
    if (!survey.look()) {
      required_until = SurveyClock::now();
      std::this_thread::sleep_for(between_looks);
      continue;
    }
    const bool is_over = survey.is_over();
    survey.probe(wish);
    const bool has_waited = SurveyClock::now() - required_until >= optional_timeout;
    const ServiceWaitPolicy waiting = is_over      ? ServiceWaitPolicy::no_longer
                                      : has_waited ? ServiceWaitPolicy::for_required
                                                   : ServiceWaitPolicy::for_everything;
    auto result = choose_clients(survey.findings(), wish, waiting);
    if (auto* const choice = std::get_if<ClientChoice>(&result)) return std::move(*choice);
    const AwaitedService& awaited = std::get<AwaitedService>(result);
    if (is_over) survey.give_up(awaited.node, "it " + awaited.why);
    survey.note_wait(awaited.node, "it " + awaited.why);
    if (awaited.is_required) required_until = SurveyClock::now();
    std::this_thread::sleep_for(between_port_probes);
  }
  return std::nullopt;
}

bool await_services(const ServiceSurveyContext& parts) {
  Survey survey(parts);
  for (; !parts.is_cancelled(); std::this_thread::sleep_for(between_looks)) {
    if (!survey.look()) continue;
    const Connectivity measured = parts.cluster.probe(std::chrono::seconds(1));
    const bool is_over = survey.is_over();
    if (is_over && !measured.whole())
      throw_node_unreachable(parts.cluster, measured, parts.timeout, &parts.folder);
    if (!measured.broken.empty()) {
      const NodeName& node = measured.broken.front().to;
      survey.note_wait(node, parts.cluster.diagnostics().why_unreachable(node));
    }
    const auto may_be_job = [](const ObservedNode& node) {
      const bool is_between_batches = node.service->always_restarts && node.view.processes.empty();
      return node.view.ports.empty() && node.unchanged_for < quiet_period && !is_between_batches &&
             !is_idle(node.view.processes);
    };
    if (is_over || (measured.whole() && std::ranges::none_of(survey.findings(), may_be_job)))
      return true;
  }
  return false;
}

}  // namespace faultrig::live
