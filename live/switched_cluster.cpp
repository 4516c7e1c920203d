#include "live/switched_cluster.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

#include "harness/errors.hpp"
#include "harness/plan/clock_speed.hpp"
#include "live/connectivity.hpp"
#include "live/host/listening_sockets.hpp"
#include "live/switch/fast_tcp.hpp"

namespace faultrig::live {
namespace {

constexpr Ipv4 network_base = (Ipv4{10} << 24) | (Ipv4{77} << 16);

Ipv4 address_in(unsigned subnet, int number) {
  return network_base | (Ipv4{subnet} << 8) | static_cast<Ipv4>(number);
}

}  // namespace

std::string switched_cannot(Capability capability) {
  switch (capability) {
    case Capability::cut:
    case Capability::reject:
    case Capability::jam:
    case Capability::packet:
    case Capability::client_links:
    case Capability::kill:
    case Capability::pause:
    case Capability::members:
      return "";
    case Capability::clock:
      return clocks_cannot();
    case Capability::power:
    case Capability::disk:
    case Capability::crash_points:
    case Capability::disk_errors:
      return disks_cannot();
    default:
      return needs_local_backend;
  }
}

SwitchedCluster::SwitchedCluster(const RunPlan& plan, int port_of_nodes)
    : port_of_nodes_(static_cast<std::uint16_t>(port_of_nodes)),
      run_clock_(start_run_clock(clock_speed(plan))),
      switch_(plan.seed.value_or(0), &run_clock_) {
  for (int number = 1; number <= plan.nodes; ++number) {
    nodes_.push_back(node_name(plan, number - 1));
    clients_.push_back(fmt::format("c{}", number));
    addresses_.emplace(nodes_.back(), address_in(1, number));
    addresses_.emplace(clients_.back(), address_in(2, number));
  }
}

void SwitchedCluster::attach(const std::string& name, NetworkNamespace space, PortKind kind) {
  const Ipv4 address = addresses_.at(name);
  // A cut that drops only multicast which no client wants must not count as having taken effect.
  const bool is_node = std::ranges::count(nodes_, name) > 0;
  const PortId port =
      switch_.attach(name, address, attach_machine(space, name, address, kind), is_node);
  if (run_clock_.is_fast()) speed_up_tcp(space, name, address, static_cast<int>(run_clock_.speed));
  machines_.emplace(name, Machine{std::move(space), port});
}

void SwitchedCluster::follow(const NodePlace& place) {
  traces_.emplace_back(place.name, place.trace());
  logs_.emplace(place.name, LogLimit(place.log()));
}

PowerLoss SwitchedCluster::power_off(const NodeName& node) {
  NodeDisk& disk = disks_.of(known(node));
  disk.begin_power_failure();
  const int processes = kill(node);
  PowerLoss loss = disk.fail_power();
  loss.processes = processes;
  return loss;
}

void SwitchedCluster::set_disk(const NodeName& node, const DiskRule& rule) {
  DiskRule in_real_time = rule;
  in_real_time.sync_delay = real_time(run_clock_, rule.sync_delay);
  disks_.of(known(node)).set(in_real_time);
}

// The moment lies ahead, so that no program has read a later time before it learns of the change.
bool SwitchedCluster::slow_down() {
  if (!run_clock_.is_fast() || run_clock_.slowed_at() != 0) return false;
  const std::chrono::steady_clock::time_point moment =
      std::chrono::steady_clock::now() + slow_down_notice;
  run_clock_.slow_down_at(moment.time_since_epoch().count());
  clocks_.slow_down_at(moment.time_since_epoch().count());
  return true;
}

std::vector<TraceEvent> SwitchedCluster::new_trace() {
  std::vector<TraceEvent> events;
  for (TraceTail& tail : traces_) tail.read(events);
  for (auto& [node, log] : logs_) log.look();
  return events;
}

std::vector<std::string> SwitchedCluster::remarks() {
  std::vector<std::string> remarks = clocks_.remarks();
  for (const auto& [node, log] : logs_) {
    if (log.cut() == 0) continue;
    remarks.push_back(fmt::format("node {} printed so much that {} MiB of its log were omitted",
                                  node, log.cut() >> 20));
  }
  return remarks;
}

void SwitchedCluster::start_switch(const RunPlan& plan, const RunFolder& folder) {
  switch_.start(plan.capture ? folder.file("capture.pcapng") : std::filesystem::path());
}

const SwitchedCluster::Machine& SwitchedCluster::machine(const std::string& name) const {
  const auto found = machines_.find(name);
  if (found != machines_.end()) return found->second;
  std::vector<std::string> names = nodes_;
  names.insert(names.end(), clients_.begin(), clients_.end());
  throw UsageError(fmt::format("there is no host `{}` in this run", name),
                   fmt::format("the hosts are {}", fmt::join(names, ", ")));
}

const NodeName& SwitchedCluster::known(const NodeName& node) const {
  if (std::find(nodes_.begin(), nodes_.end(), node) != nodes_.end()) return node;
  throw UsageError(fmt::format("there is no node `{}` in this run", node),
                   fmt::format("the nodes are {}", fmt::join(nodes_, ", ")));
}

NodeAddress SwitchedCluster::address_of(const std::string& node) const {
  const auto own = ports_.find(node);
  return {to_string(addresses_.at(known(node))),
          own == ports_.end() ? port_of_nodes_ : own->second};
}

Connectivity SwitchedCluster::probe(std::chrono::milliseconds patience) {
  std::vector<NodeName> running;
  for (const NodeName& node : nodes_)
    if (status(node).state == NodeState::running) running.push_back(node);
  std::vector<ProbePair> pairs;
  const auto add_all = [&](const std::string& from) {
    for (const NodeName& to : running)
      if (to != from) pairs.push_back({from, to, &machine(from).space, address_of(to)});
  };
  for (const NodeName& node : running) add_all(node);
  for (const std::string& client : clients_) add_all(client);
  return measure_connectivity(pairs, patience);
}

std::optional<LinkUse> SwitchedCluster::use(const std::string& from, const std::string& to) {
  if (!machines_.contains(from) || !machines_.contains(to)) return std::nullopt;
  LinkUse use = switch_.use(machine(from).port, machine(to).port);
  const NodeAddress own = address_of(to);
  for (ClosedPort& port : std::exchange(use.closed_ports, {})) {
    // The connectivity probes try a node's own port even if it has none, as on a worker.
    if (!port.is_udp && port.number == own.port) continue;
    if (port.is_udp && status(to).state != NodeState::running) continue;
    std::vector<ListeningSocket> sockets;
    machine(to).space.inside([&] { sockets = port.is_udp ? udp_sockets() : listening_sockets(); });
    if (is_closed(sockets, own.ip, port)) use.closed_ports.push_back(std::move(port));
  }
  return use;
}

std::string SwitchedCluster::why_unreachable(const NodeName& node) {
  std::vector<ListeningSocket> sockets;
  machine(known(node)).space.inside([&] { sockets = listening_sockets(); });
  return words_for_listeners(sockets, address_of(node));
}

int SwitchedCluster::client_space(int worker) const {
  return machine(clients_[static_cast<std::size_t>(worker) % clients_.size()]).space.descriptor();
}

int SwitchedCluster::open_client_socket(int worker) {
  const std::string& client = clients_[static_cast<std::size_t>(worker) % clients_.size()];
  int handle = -1;
  int error = 0;
  machine(client).space.inside([&] {
    handle = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    error = errno;
  });
  if (handle < 0) {
    throw EnvironmentError("cannot open", fmt::format("a socket on client host {}", client), error,
                           error == EMFILE ? "raise the limit with `ulimit -n`" : "");
  }
  return handle;
}

void raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace faultrig::live
