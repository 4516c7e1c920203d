#include "live/compose/client_choice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "harness/client.hpp"
#include "live/compose/known_systems.hpp"
#include "live/compose/logins.hpp"

namespace faultrig::live {
namespace {

struct Server {
  const ObservedNode* node;
  Endpoint endpoint;
};
using Servers = std::vector<Server>;

std::string node_list(const Servers& servers) {
  std::vector<std::string> names;
  for (const Server& server : servers) names.push_back(server.node->name);
  return fmt::format("{}", fmt::join(names, ", "));
}

std::string ask_line(const Servers& servers) {
  std::vector<std::string> names;
  for (const Server& server : servers) {
    const std::string& name = server.node->service->name;
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  return fmt::format("ask: [{}]", fmt::join(names, ", "));
}

bool has_process(const ObservedNode& node, std::string_view part) {
  return std::ranges::any_of(node.view.processes, [&](const std::string& process) {
    return process.starts_with("postgres: ") && process.find(part) != std::string::npos;
  });
}

// PostgreSQL shows its role in the titles of its processes. A primary that receives from no other
// and sends to none stands alone, even if a coordinator is connected to it.
bool is_lone_primary(const Server& server) {
  if (server.endpoint.protocol == "redis") {
    return server.endpoint.is_primary && !server.endpoint.is_cluster;
  }
  const ObservedNode& node = *server.node;
  return has_process(node, "checkpointer") && !has_process(node, "startup") &&
         !has_process(node, "walsender") && !has_process(node, "wal sender");
}

// Replication needs lasting connections, so the servers of one cluster are all connected.
std::vector<Servers> clusters_among(Servers rest) {
  const auto are_joined = [](const Server& a, const Server& b) {
    const bool are_connected =
        a.node->view.peers.contains(b.node->name) || b.node->view.peers.contains(a.node->name);
    return are_connected && !(is_lone_primary(a) && is_lone_primary(b));
  };
  std::vector<Servers> clusters;
  while (!rest.empty()) {
    Servers cluster = {rest.front()};
    rest.erase(rest.begin());
    for (std::size_t i = 0; i < cluster.size(); ++i) {
      const auto joined = std::ranges::stable_partition(
          rest, [&](const Server& other) { return !are_joined(cluster[i], other); });
      cluster.insert(cluster.end(), joined.begin(), joined.end());
      rest.erase(joined.begin(), joined.end());
    }
    clusters.push_back(std::move(cluster));
  }
  return clusters;
}

std::string listening_words(const ServiceView& view) {
  if (!view.ports.empty()) {
    return fmt::format("listens on port {}", fmt::join(view.ports, ", "));
  }
  if (view.local_ports.empty()) return "does not listen on any port";
  return fmt::format("listens on port {}, but not on an address that other hosts can reach",
                     fmt::join(view.local_ports, ", "));
}

class ClientChooser {
 public:
  ClientChooser(const std::vector<ObservedNode>& nodes, const ClientPreference& wish,
                ServiceWaitPolicy waiting)
      : nodes_(nodes), wish_(wish), waiting_(waiting) {}

  std::variant<ClientChoice, AwaitedService> choose() {
    std::map<std::string, Servers> found = servers_by_protocol();
    for (const ObservedNode& node : nodes_) await_start(node, found);
    if (awaited_) return *awaited_;
    choice_.protocol = choose_protocol(found);
    servers_ = found.at(choice_.protocol);
    if (choice_.protocol == "redis") prefer_sentinels();
    await_servers();
    if (!awaited_) expect_one_cluster();
    if (awaited_) return *awaited_;
    if (choice_.protocol == "redis") set_redis_options();
    if (choice_.protocol == "mysql") leave_out_replicas();
    if (choice_.protocol == "postgres" || choice_.protocol == "mysql") set_sql_options();
    for (const auto& [node, endpoint] : servers_) choice_.ports[node->name] = endpoint.port;
    choice_.leader = leader_evidence();
    choice_.description = describe_choice();
    return choice_;
  }

 private:
  bool is_named(const ObservedNode& node) const {
    return std::ranges::count(wish_.target_services, node.service->name) > 0;
  }
  bool is_given(std::string_view option) const {
    return std::ranges::any_of(wish_.options.entries(),
                               [&](const auto& entry) { return entry.first.starts_with(option); });
  }
  UsageError undecided(const std::string& why, const std::vector<std::string>& lines) const {
    return {why, x_faultrig_hint(lines), wish_.file};
  }
  void await(const ObservedNode& node, std::string why, bool is_required) {
    if (!is_required && waiting_ != ServiceWaitPolicy::for_everything) return;
    if (awaited_ && (awaited_->is_required || !is_required)) return;
    awaited_ = AwaitedService{node.name, std::move(why), is_required};
  }

  std::vector<Endpoint> usable_endpoints(const ObservedNode& node) const {
    const std::uint16_t port = wish_.port_of(node.name);
    std::vector<Endpoint> all = node.endpoints;
    std::erase_if(all, [&](const Endpoint& endpoint) {
      const bool fits = port == 0 || port == endpoint.port ||
                        (endpoint.is_sentinel && wish_.options.has("sentinel"));
      return !fits || !wish_.protocols.contains(endpoint.protocol);
    });
    if (!all.empty() || node.unchanged_for < quiet_period) return all;
    // Our probes do not speak TLS. A server that they cannot identify is taken by its port.
    for (const std::string& protocol : wish_.protocols) {
      Endpoint assumed;
      assumed.protocol = protocol;
      assumed.port = port != 0 ? port : system_of_protocol(protocol)->port;
      const bool is_likely =
          wish_.options.has("protocol") || server_protocols(node.view.processes).contains(protocol);
      if (is_likely && node.view.ports.contains(assumed.port)) all.push_back(assumed);
    }
    return all;
  }

  std::map<std::string, Servers> servers_by_protocol() const {
    std::map<std::string, Servers> found;
    for (const ObservedNode& node : nodes_) {
      if (!wish_.target_services.empty() && !is_named(node)) continue;
      std::vector<Endpoint> endpoints = usable_endpoints(node);
      std::ranges::stable_partition(endpoints, &Endpoint::is_sentinel);
      for (const Endpoint& endpoint : endpoints) {
        Servers& servers = found[endpoint.protocol];
        if (servers.empty() || servers.back().node != &node) servers.push_back({&node, endpoint});
      }
    }
    if (found.contains("postgres") || found.contains("mysql")) found.erase("etcd");
    const auto forwards = [](const Server& server) {
      return is_proxy(server.node->view.processes);
    };
    for (auto& [protocol, servers] : found) {
      if (wish_.target_services.empty() && !std::ranges::all_of(servers, forwards))
        std::erase_if(servers, forwards);
    }
    return found;
  }

  // The protocols that the node is likely to speak once it has started.
  static std::set<std::string> expected_protocols(const ObservedNode& node) {
    const ServiceView& view = node.view;
    std::set<std::string> protocols = server_protocols(view.processes);
    const KnownSystem* const system = system_of_image(node.service->image);
    if (protocols.empty() && system != nullptr && view.ports.empty() && !is_idle(view.processes) &&
        !is_proxy(view.processes)) {
      protocols.insert(system->protocol);
    }
    return protocols;
  }

  void await_start(const ObservedNode& node, const std::map<std::string, Servers>& found) {
    const std::vector<Endpoint> usable = usable_endpoints(node);
    const bool is_quiet = node.unchanged_for >= quiet_period;
    const std::string why = listening_words(node.view);
    const bool may_be_used = wish_.target_services.empty() || is_named(node);
    const bool has_sql = found.contains("postgres") || found.contains("mysql");
    for (const std::string& protocol : expected_protocols(node)) {
      if (!wish_.protocols.contains(protocol) || (protocol == "etcd" && has_sql) ||
          std::ranges::count(node.endpoints, protocol, &Endpoint::protocol) > 0 ||
          std::ranges::count(usable, protocol, &Endpoint::protocol) > 0) {
        continue;
      }
      const bool is_beside = !found.empty() && !found.contains(protocol);
      const bool is_private = is_quiet && !node.view.local_ports.empty();
      if (is_beside && (is_private || waiting_ == ServiceWaitPolicy::no_longer)) continue;
      await(node, fmt::format("should serve {}, but {}", protocol, why), may_be_used);
    }
    if (!usable.empty() || waiting_ == ServiceWaitPolicy::no_longer) {
      if (usable.empty() && is_named(node) && !found.empty()) await(node, why, true);
      return;
    }
    // Any other service may yet open a database's port, or turn out to be a job.
    const bool is_silent = node.view.ports.empty() && !is_idle(node.view.processes);
    const bool is_needed = is_named(node) || (found.empty() && may_be_used);
    const bool is_known = !node.endpoints.empty() || is_proxy(node.view.processes);
    if (is_needed ? is_silent || !is_quiet
                  : !is_quiet && !is_known && !is_idle(node.view.processes)) {
      await(node, why, is_needed);
    } else if (is_named(node) && !found.empty()) {
      await(node, why, true);
    }
  }

  UsageError no_database() const {
    std::vector<std::string> seen;
    const ObservedNode* example = nullptr;
    for (const ObservedNode& node : nodes_) {
      if (!wish_.target_services.empty() && !is_named(node)) continue;
      seen.push_back(node.name + " " + listening_words(node.view));
      if (example == nullptr && !node.view.ports.empty()) example = &node;
    }
    const std::string why = fmt::format("no service speaks {} ({})",
                                        fmt::join(wish_.protocols, ", "), fmt::join(seen, "; "));
    if (example == nullptr)
      return {why, "see the logs of the nodes in the run's folder", wish_.file};
    const auto web = std::ranges::find(example->endpoints, "http", &Endpoint::protocol);
    return undecided(
        why,
        {fmt::format("ask: [{}]", example->service->name),
         fmt::format("port: {}",
                     web == example->endpoints.end() ? *example->view.ports.begin() : web->port),
         "protocol: http              # or `command:` with a client program",
         "read: GET /kv/{key}         # the requests of your API", "write: PUT /kv/{key} {value}"});
  }

  std::string choose_protocol(const std::map<std::string, Servers>& found) const {
    if (found.empty()) throw no_database();
    std::vector<std::string> by_image, seen, lines;
    for (const auto& [protocol, servers] : found) {
      const KnownSystem* const system = system_of_protocol(protocol);
      const auto has_its_image = [&](const Server& server) {
        return system_of_image(server.node->service->image) == system;
      };
      if (std::ranges::any_of(servers, has_its_image)) by_image.push_back(protocol);
      seen.push_back(fmt::format("{} ({})", protocol, node_list(servers)));
      lines.push_back(fmt::format("{}protocol: {}", lines.empty() ? "" : "# or ", protocol));
    }
    if (found.size() == 1) return found.begin()->first;
    if (by_image.size() == 1) return by_image.front();
    std::vector<const ServicePlan*> services;
    for (const ObservedNode& node : nodes_) services.push_back(node.service);
    if (auto offer = suggest_application_settings(services);
        !offer.empty() && wish_.target_services.empty()) {
      offer.push_back(fmt::format("# or, to test a database alone, only {}", lines.front()));
      lines = std::move(offer);
    }
    throw undecided(fmt::format("the services speak several protocols: {}", fmt::join(seen, ", ")),
                    lines);
  }

  // Applications find the primary through the Sentinels, so the clients do too, unless the user
  // has named servers and no `sentinel`.
  void prefer_sentinels() {
    Servers direct;
    for (const Server& server : servers_) {
      for (const Endpoint& endpoint : usable_endpoints(*server.node)) {
        if (endpoint.protocol != "redis" || endpoint.is_sentinel) continue;
        direct.push_back({server.node, endpoint});
        break;
      }
    }
    std::erase_if(servers_, [](const Server& server) { return !server.endpoint.is_sentinel; });
    const bool wants_direct =
        !wish_.target_services.empty() && !wish_.options.has("sentinel") && !direct.empty();
    uses_sentinel_ = !servers_.empty() && !wants_direct;
    if (!uses_sentinel_) servers_ = std::move(direct);
  }

  // The Redis servers that hold data, behind the Sentinels.
  Servers data_servers() const {
    if (!uses_sentinel_) return servers_;
    Servers all;
    for (const ObservedNode& node : nodes_) {
      for (const Endpoint& endpoint : node.endpoints) {
        if (endpoint.protocol == "redis" && !endpoint.is_sentinel) all.push_back({&node, endpoint});
      }
    }
    std::ranges::stable_partition(all, [](const Server& one) { return one.endpoint.is_replica; });
    return all;
  }

  void await_servers() {
    const auto is_unready = [](const Server& server) { return !server.endpoint.unready.empty(); };
    const Servers data = data_servers();
    const bool none_is_ready = std::ranges::all_of(data, is_unready);
    for (const Servers& group : {servers_, data}) {
      for (const auto& [node, endpoint] : group) {
        if (!endpoint.obstacle.empty()) {
          throw EnvironmentError("cannot test",
                                 fmt::format("{}: it {}", node->name, endpoint.obstacle), 0);
        }
        if (!endpoint.unready.empty()) await(*node, endpoint.unready, none_is_ready);
        if (!endpoint.is_sentinel) continue;
        if (endpoint.monitored.empty()) await(*node, "monitors no primary", true);
        if (!endpoint.knows_replicas && !data.empty() && data.front().endpoint.is_replica) {
          await(*node, "has not found the replicas", false);
        }
      }
    }
  }

  void expect_one_cluster() {
    const bool are_proxies = is_proxy(servers_.front().node->view.processes);
    if (uses_sentinel_ || are_proxies || !wish_.target_services.empty()) return;
    std::vector<Servers> clusters = clusters_among(servers_);
    if (clusters.size() == 1) return;
    await(*clusters.back().front().node, "is not connected to the other servers", false);
    if (awaited_) return;
    std::ranges::stable_sort(clusters, std::greater(), &Servers::size);
    std::vector<std::string> seen, lines;
    for (const Servers& cluster : clusters) {
      seen.push_back(node_list(cluster));
      const std::string line = ask_line(cluster);
      lines.push_back(lines.empty() ? line : "# or " + line);
    }
    lines.push_back("# or, if they do share their data, " + ask_line(servers_));
    throw undecided(
        fmt::format("the {} servers do not replicate to each other, so they do not seem "
                    "to be one cluster: {}",
                    choice_.protocol, fmt::join(seen, " | ")),
        lines);
  }

  // A MySQL replica accepts root's writes even if it is read-only, and never passes them on. That
  // would look like a loss. It is known by its connection to the port of its source.
  void leave_out_replicas() {
    if (!wish_.target_services.empty() || is_given("primary")) return;
    const auto follows = [](const Server& one, const Server& other) {
      const auto ports = one.node->view.peers.find(other.node->name);
      return ports != one.node->view.peers.end() && ports->second.contains(other.endpoint.port);
    };
    Servers sources = servers_;
    std::erase_if(sources, [&](const Server& one) {
      return std::ranges::any_of(servers_, [&](const Server& other) {
        return follows(one, other) && !follows(other, one);
      });
    });
    if (sources.empty() || sources.size() == servers_.size()) return;
    servers_ = std::move(sources);
    details_.emplace_back("replicas get no requests");
  }

  // False if there is no value, or the user has given one.
  bool set(const std::string& option, const std::string& value) {
    if (value.empty() || is_given(option)) return false;
    choice_.options.emplace_back(option, value);
    return true;
  }

  void expect_password(const Server& server, const std::string& option) const {
    if (!server.endpoint.needs_password || is_given(option) || is_given("password")) return;
    throw undecided(
        fmt::format("{} requires a password, and faultrig found none in the compose file "
                    "that it accepts",
                    server.node->name),
        {option + ": ${DB_PASSWORD}   # set in the environment or in .env"});
  }

  void set_sentinel_options() {
    const Endpoint& sentinel = servers_.front().endpoint;
    if (sentinel.monitored.size() > 1 && !wish_.options.has("sentinel")) {
      std::vector<std::string> lines;
      for (const std::string& name : sentinel.monitored) {
        lines.push_back(
            fmt::format("{}sentinel: {}", lines.empty() ? "" : "# or ", printable(name)));
      }
      throw undecided("the Sentinels monitor several primaries", lines);
    }
    const std::string name = wish_.options.text("sentinel", sentinel.monitored.front());
    if (!wish_.options.has("sentinel")) choice_.options.emplace_back("sentinel", name);
    details_.push_back("Sentinels of the primary " + printable(name));
    Value::Map ports;
    for (const auto& [node, endpoint] : servers_)
      ports.emplace_back(node->name, std::int64_t{endpoint.port});
    if (!is_given("sentinel_port"))
      choice_.options.emplace_back("sentinel_port", Value(std::move(ports)));
    if (set("sentinel_password", sentinel.login.password))
      set("sentinel_user", sentinel.login.user);
  }

  void set_redis_options() {
    if (uses_sentinel_) set_sentinel_options();
    const Servers data = data_servers();
    if (data.empty()) return;
    // A Sentinel that rejects every login cannot be told from a server.
    for (const Server& server : uses_sentinel_ ? Servers{data.front()} : data)
      expect_password(server, "password");
    const Endpoint& first = data.front().endpoint;
    if (first.is_cluster && !is_given("cluster") && !uses_sentinel_)
      choice_.options.emplace_back("cluster", true);
    if (first.is_cluster) details_.emplace_back("cluster mode");
    if (is_given("user") || !set("password", first.login.password)) return;
    set("user", first.login.user);
    details_.push_back("password from " + first.login.source);
  }

  // A standby copies its users from the primary, so its own variables are often incomplete.
  ServiceLogin fullest_sql_login() const {
    ServiceLogin best;
    const auto rank = [](const ServiceLogin& login) {
      return std::pair(!login.password.empty(), !login.database.empty());
    };
    const auto consider = [&](const ObservedNode& node) {
      ServiceLogin login = sql_login(*node.service, choice_.protocol);
      if (rank(login) > rank(best) ||
          (rank(login) == rank(best) && best.user.empty() && best.password.empty()))
        best = std::move(login);
    };
    for (const Server& server : servers_) consider(*server.node);
    for (const ObservedNode& node : nodes_) {
      const bool is_server = server_protocols(node.view.processes).contains(choice_.protocol);
      if (is_server && best.password.empty()) consider(node);
    }
    return best;
  }

  void set_sql_options() {
    ServiceLogin login = fullest_sql_login();
    if (login.user.empty() && runs_program(servers_.front().node->view.processes, "cockroach")) {
      login.user = "root";
      login.database = "defaultdb";
    }
    if (login.password.empty()) expect_password(servers_.front(), "password");
    const std::string default_user = choice_.protocol == "mysql" ? "root" : "postgres";
    const std::string user = login.user.empty() ? default_user : login.user;
    if (set("user", login.user)) details_.push_back("user " + printable(login.user));
    if (set("database", login.database))
      details_.push_back("database " + printable(login.database));
    // MySQL's variables name the password of one user. PostgreSQL's have always been used for any.
    const bool fits = choice_.protocol == "postgres" || wish_.options.text("user", user) == user;
    if (fits && set("password", login.password))
      details_.push_back("password from " + login.source);
  }

  LeaderEvidence leader_evidence() const {
    const std::vector<std::string>& processes = servers_.front().node->view.processes;
    if (choice_.protocol == "etcd" || choice_.protocol == "nats" || is_proxy(processes)) {
      return LeaderEvidence::log;
    }
    const bool has_one_writer = choice_.protocol == "redis" ||
                                runs_program(processes, "postgres") ||
                                wish_.options.boolean("primary", false) || nodes_.size() == 1;
    return has_one_writer ? LeaderEvidence::acknowledgments : LeaderEvidence::refusals;
  }

  std::string describe_choice() const {
    std::vector<std::string> used, others;
    for (const ObservedNode& node : nodes_) {
      const auto port = choice_.ports.find(node.name);
      if (port == choice_.ports.end()) {
        others.push_back(node.name);
      } else {
        used.push_back(fmt::format("{}:{}", node.name, port->second));
      }
    }
    std::string text =
        fmt::format("clients speak {} to {}", choice_.protocol, fmt::join(used, ", "));
    if (!details_.empty()) text += fmt::format(" ({})", fmt::join(details_, "; "));
    if (!others.empty() && !uses_sentinel_)
      text += fmt::format(", and not to {}", fmt::join(others, ", "));
    return text;
  }

  const std::vector<ObservedNode>& nodes_;
  const ClientPreference& wish_;
  ServiceWaitPolicy waiting_;
  std::optional<AwaitedService> awaited_;
  Servers servers_;  // that clients use
  bool uses_sentinel_ = false;
  std::vector<std::string> details_;
  ClientChoice choice_;
};

}  // namespace

std::uint16_t ClientPreference::port_of(const NodeName& node) const {
  constexpr std::int64_t highest = 65'535;
  const std::int64_t common = options.integer("port", 0, 1, highest);
  const bool has_table = options.has("ports") && options.entries().at("ports").value.is_map();
  return static_cast<std::uint16_t>(
      has_table ? options.entries().at("ports").value.integer_or(node, common) : common);
}

std::variant<ClientChoice, AwaitedService> choose_clients(const std::vector<ObservedNode>& nodes,
                                                          const ClientPreference& wish,
                                                          ServiceWaitPolicy waiting) {
  return ClientChooser(nodes, wish, waiting).choose();
}

std::string x_faultrig_hint(const std::vector<std::string>& lines) {
  return fmt::format("add these lines to the file:\nx-faultrig:\n  {}", fmt::join(lines, "\n  "));
}

}  // namespace faultrig::live
