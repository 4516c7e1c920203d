#include "live/docker/docker_cluster.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <iterator>
#include <map>
#include <set>

#include "harness/errors.hpp"
#include "live/docker/containers.hpp"
#include "live/docker/leftovers.hpp"
#include "live/docker/log_pump.hpp"
#include "live/docker/node_containers.hpp"
#include "live/docker/node_runner.hpp"
#include "live/docker/service_cluster.hpp"
#include "live/docker/service_containers.hpp"
#include "live/docker/service_start.hpp"
#include "live/docker/teller_containers.hpp"
#include "live/host/listening_sockets.hpp"
#include "live/spawn/boot_time.hpp"
#include "live/switched_cluster.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

struct DockerNode {
  NodeRunner runner;
  Container holder = {};
  ContainerProcess holder_process = {};
};

class SwitchedDocker final : public SwitchedCluster, public ServiceCluster {
 public:
  SwitchedDocker(const DockerOptions& options, const ClusterParts& parts, const Services* services);
  ~SwitchedDocker() override;

  std::string backend() const override { return "docker"; }

  void start(const NodeName& node) override {
    if (started_early_.erase(node) > 0) return;
    if (runner(node).status().how == "exit 0") finished_.insert(node);
    node_clocks().note_start(known(node));
    runner(node).start();
  }
  int kill(const NodeName& node) override { return runner(node).kill(); }
  PowerLoss power_off(const NodeName& node) override;
  int pause(const NodeName& node) override { return runner(node).pause(); }
  int resume(const NodeName& node) override { return runner(node).resume(); }
  NodeStatus status(const NodeName& node) override {
    if (services_ != nullptr && order_.holds(known(node))) return {NodeState::running, ""};
    return runner(node).status();
  }
  Connectivity probe(std::chrono::milliseconds patience) override;
  void tell_members(const NodeName& node, MemberChange change) override;
  std::optional<std::string> members_answer(const NodeName& node) override {
    return tellers_.answer(known(node));
  }
  std::vector<std::string> remarks() override;
  const std::vector<NodeName>& nodes() const override { return members_; }
  NodeAddress address_of(const std::string& node) const override;

  const Services* services() const override { return services_; }
  std::vector<Connectivity::Broken> advance() override;
  ServiceView view(const NodeName& node) override;
  void set_client_ports(std::map<NodeName, std::uint16_t> ports) override;
  void finish_start() override { order_.finish(); }
  void fail_start(std::exception_ptr error) override { start_failure_ = std::move(error); }
  std::vector<std::string> start_notes() const override { return start_notes_; }

 private:
  void use_fixed_addresses();
  void attach_clients();
  void give_times(const ClusterParts& parts, NodeContainers& planned);
  fs::path make_clock(const NodeName& node);
  bool has_boot_times(const ClusterParts& parts, const NodeContainers& planned);
  void hold_networks(const NodeContainers& planned);
  void give_disks(const ClusterParts& parts, const NodeContainers& planned);
  void make_containers(const NodeContainers& planned);
  void order_services(const ServiceContainers& planned, const RunFolder& folder);
  NodeRunner& runner(const NodeName& node) { return running_.at(known(node)).runner; }

  DockerOptions options_;
  EngineClient engine_;
  // It forks, and must do so before the switch and the pump have their threads.
  RunContainers containers_;
  LogPump logs_;
  std::map<NodeName, DockerNode> running_;
  const Services* services_;                                  // nullptr: a manifest's nodes
  std::vector<NodeName> members_ = SwitchedCluster::nodes();  // without those that were jobs
  ServiceStart order_;
  std::set<NodeName> started_early_, listeners_;
  std::set<NodeName> finished_;  // these were restarted after an exit with status 0
  std::map<NodeName, std::uint16_t> client_ports_;
  std::exception_ptr start_failure_;
  std::vector<std::string> start_notes_;
  TellerContainers tellers_{engine_, logs_, true};
  std::map<MemberChange, std::vector<ContainerPlan>> planned_tellers_;
  std::vector<NodePlace> places_;
  std::vector<SharedDisk> shared_disks_;  // empty without disk faults
  std::set<std::string> failed_disks_;    // the names of those that have lost power
  fs::path clock_folder_;
  std::vector<std::string> remarks_;
};

SwitchedDocker::SwitchedDocker(const DockerOptions& options, const ClusterParts& parts,
                               const Services* services)
    : SwitchedCluster(parts.plan, parts.manifest.port),
      options_(options),
      engine_(engine_socket()),
      containers_(engine_, run_name(parts.folder)),
      services_(services) {
  raise_descriptor_limit();
  if (services != nullptr) use_fixed_addresses();
  attach_clients();
  remove_leftovers(engine_);
  parts.journal.note(fmt::format("containers labelled {}={} on the Docker engine at {}", run_label,
                                 containers_.run(), engine_.socket()));
  ServiceContainers all;
  if (services == nullptr) {
    all.nodes = plan_containers(parts, engine_, containers_, addresses(), nodes());
  } else {
    all = plan_services(*services, parts, engine_, containers_, addresses(), nodes());
  }
  NodeContainers& planned = all.nodes;
  places_ = planned.places;
  planned_tellers_ = planned.tellers;
  for (const NodePlace& place : planned.places) {
    follow(place);
    running_.emplace(place.name, DockerNode{NodeRunner(place.name, place.log(), logs_, true)});
  }
  give_times(parts, planned);
  hold_networks(planned);
  if (options.has_disk_faults) {
    shared_disks_ = all.shared_disks;
    give_disks(parts, planned);
  }
  make_containers(planned);
  order_services(all, parts.folder);
  start_switch(parts.plan, parts.folder);
}

SwitchedDocker::~SwitchedDocker() {
  // At once, and also where the engine has died; the containers then go with containers_.
  tellers_.end();
  order_.end_jobs();
  for (auto& [name, node] : running_) {
    node.runner.end();
    node.holder_process.kill();
  }
  for (const NodeName& node : nodes())
    if (!logs_.await_end(node, log_patience)) break;
  std::error_code ignored;
  if (!clock_folder_.empty()) fs::remove_all(clock_folder_, ignored);
}

void SwitchedDocker::use_fixed_addresses() {
  for (const auto& [name, address] : services_->addresses) set_address(name, address);
}

// Before anything is made on the engine: it takes the same rights as everything after it.
void SwitchedDocker::attach_clients() {
  try {
    for (const std::string& client : client_machines())
      attach(client, NetworkNamespace::create(client));
  } catch (const EnvironmentError& error) {
    if (error.error != EPERM) throw;
    throw NoSwitch(error.action, error.object, error.error,
                   "docker.network = \"switch\" requires root on the engine's host (use sudo), "
                   "because it creates devices in the containers' network namespaces");
  }
}

// What stands in the way of times since boot of their own is no error: most targets never look.
bool SwitchedDocker::has_boot_times(const ClusterParts& parts, const NodeContainers& planned) {
  if (!options_.boot_times) return false;
  std::string why;
  if (!planned.as_root) why = "their image starts its program as a user other than root";
  if (!can_travel(parts.programs, init_program)) why = "this is a build with sanitizers";
  if (!why.empty()) remarks_.push_back("all nodes have the host's uptime: " + why);
  return why.empty();
}

void SwitchedDocker::give_times(const ClusterParts& parts, NodeContainers& planned) {
  const bool boot_times = has_boot_times(parts, planned);
  if (options_.has_clock_faults) clock_folder_ = fs::absolute(parts.folder.file("clocks"));
  for (std::size_t i = 0; i < nodes().size(); ++i) {
    NodeTimes times;
    times.trap_waits = options_.trap_waits;
    if (boot_times) times.since_boot = time_since_boot(parts.plan, nodes()[i]);
    if (!clock_folder_.empty()) times.clock = make_clock(nodes()[i]);
    live::give_times(planned.nodes[i], parts.programs, times);
  }
}

// Not in the folders of the nodes, which their programs, and with some images all users, may
// change.
fs::path SwitchedDocker::make_clock(const NodeName& node) {
  fs::path folder = clock_folder_ / node;
  std::error_code error;
  fs::create_directories(folder, error);
  // Whichever user an image has must be able to look, whatever our umask is.
  if (!error) fs::permissions(folder, fs::perms(0755), error);
  if (error) throw EnvironmentError("cannot create", folder.string(), error.value());
  node_clocks().add(node, NodeClock(node, folder));
  return folder;
}

void SwitchedDocker::hold_networks(const NodeContainers& planned) {
  in_parallel(nodes().size(), [&](std::size_t i) {
    DockerNode& node = running_.at(nodes()[i]);
    const std::string who = fmt::format("node {} (its network)", nodes()[i]);
    node.holder = Container::create(engine_, planned.holders[i], who);
    node.holder.start();
    node.holder_process =
        ContainerProcess::of(node.holder, nodes()[i], planned.holders[i].environment.at(0));
  });
  for (const NodeName& name : nodes())
    attach(name, NetworkNamespace::of_process(running_.at(name).holder_process.pid(), name));
}

// A container binds the folder of its node anew at each start, and what is mounted below comes
// along.
void SwitchedDocker::give_disks(const ClusterParts& parts, const NodeContainers& planned) {
  for (const NodePlace& place : planned.places) {
    const std::string space = running_.at(place.name).holder_process.engine_space();
    node_disks().add(parts.plan, parts.manifest, place.name, place.data(), parts.programs, space);
  }
  for (const SharedDisk& disk : shared_disks_) {
    const std::string space = running_.at(*disk.users.begin()).holder_process.engine_space();
    node_disks().add(parts.plan, parts.manifest, disk.name, disk.folder, parts.programs, space);
  }
}

PowerLoss SwitchedDocker::power_off(const NodeName& node) {
  const auto keeps_running = [&](const NodeName& user) {
    const NodeState state = runner(user).status().state;
    return user != node && (state == NodeState::running || state == NodeState::paused);
  };
  std::vector<std::string> failing;
  for (const SharedDisk& disk : shared_disks_) {
    if (!disk.users.contains(node) || std::ranges::any_of(disk.users, keeps_running)) continue;
    node_disks().of(disk.name).begin_power_failure();
    failing.push_back(disk.name);
  }
  PowerLoss loss = SwitchedCluster::power_off(node);
  for (const std::string& name : failing) {
    const PowerLoss more = node_disks().of(name).fail_power();
    loss.lost_writes += more.lost_writes;
    loss.lost_bytes += more.lost_bytes;
    loss.lost_entries += more.lost_entries;
    loss.torn = loss.torn || more.torn;
    failed_disks_.insert(name);
  }
  return loss;
}

void SwitchedDocker::make_containers(const NodeContainers& planned) {
  in_parallel(nodes().size(), [&](std::size_t i) {
    DockerNode& node = running_.at(nodes()[i]);
    ContainerPlan plan = planned.nodes[i];
    plan.network = "container:" + node.holder.id();
    node.runner.set_container(Container::create(engine_, plan, "node " + nodes()[i]));
  });
}

// Those of a compose file, whose nodes are started with them.
void SwitchedDocker::order_services(const ServiceContainers& planned, const RunFolder& folder) {
  if (services_ == nullptr) return;
  for (std::size_t i = 0; i < nodes().size(); ++i) {
    order_.add_node(services_->plans[services_->nodes[i].service], nodes()[i], runner(nodes()[i]),
                    places_[i].log(), planned.checks[i]);
    const std::string& service = services_->plans[services_->nodes[i].service].name;
    if (std::ranges::count(services_->wish.ask, service) > 0) order_.keep_as_node(nodes()[i]);
    node_clocks().note_start(nodes()[i]);
    started_early_.insert(nodes()[i]);
  }
  start_notes_ = planned.notes;
  for (const JobContainer& job : planned.jobs) {
    const std::string& name = job.service->name;
    ContainerPlan plan = job.container;
    plan.network = "container:" + running_.at(nodes()[job.machine]).holder.id();
    const fs::path log = folder.node(name) / "log.txt";
    auto runner = std::make_unique<NodeRunner>(name, log, logs_, true);
    runner->set_container(Container::create(engine_, plan, "job " + name));
    order_.add_job(*job.service, std::move(runner), log, job.check);
  }
}

std::vector<Connectivity::Broken> SwitchedDocker::advance() {
  order_.advance([&] { node_disks().make_durable(); });  // as for a manifest's [setup]
  const auto was_job = [&](const NodeName& node) { return order_.was_job(node); };
  if (std::ranges::all_of(members_, was_job)) {
    throw EnvironmentError("cannot get the target ready:", "every service has exited with status 0",
                           0, "a server must stay in the foreground");
  }
  for (const NodeName& node : members_) {
    if (!was_job(node)) continue;
    start_notes_.push_back(
        fmt::format("{} exited with status 0 and is treated as a set-up job", node));
  }
  std::erase_if(members_, was_job);
  return order_.missing();
}

ServiceView SwitchedDocker::view(const NodeName& node) {
  std::vector<ListeningSocket> sockets;
  std::map<std::string, std::set<std::uint16_t>> connected;
  space_of(node).inside([&] {
    sockets = listening_sockets();
    connected = connected_addresses();
  });
  ServiceView view;
  for (const ListeningSocket& socket : sockets) {
    const bool is_reachable = socket.ip == "0.0.0.0" || socket.ip == address_of(node).ip;
    (is_reachable ? view.ports : view.local_ports).insert(socket.port);
  }
  for (const NodeName& other : members_) {
    const auto found = connected.find(address_of(other).ip);
    if (found != connected.end()) view.peers[other] = found->second;
  }
  view.processes = runner(node).command_lines();
  if (!view.ports.empty() && listeners_.insert(node).second) order_.keep_as_node(node);
  return view;
}

// Clients are dealt out to the nodes in order, so that even a few reach different servers.
void SwitchedDocker::set_client_ports(std::map<NodeName, std::uint16_t> ports) {
  client_ports_ = std::move(ports);
  std::ranges::stable_partition(members_,
                                [&](const NodeName& node) { return client_ports_.contains(node); });
}

NodeAddress SwitchedDocker::address_of(const std::string& node) const {
  NodeAddress address = SwitchedCluster::address_of(node);
  if (const auto own = client_ports_.find(node); own != client_ports_.end())
    address.port = own->second;
  return address;
}

// Services that no client asks have ports of their own: there a refusal shows that the way is free.
Connectivity SwitchedDocker::probe(std::chrono::milliseconds patience) {
  if (services_ == nullptr) return SwitchedCluster::probe(patience);
  if (start_failure_) std::rethrow_exception(start_failure_);
  Connectivity measured = SwitchedCluster::probe(patience);
  std::erase_if(measured.broken, [&](const Connectivity::Broken& pair) {
    return pair.why == std::strerror(ECONNREFUSED) && !client_ports_.contains(pair.to);
  });
  for (Connectivity::Broken& one : order_.missing()) {
    // Why a node is not there says more than that it does not answer.
    std::erase_if(measured.broken, [&](const auto& pair) { return pair.to == one.to; });
    measured.broken.push_back(std::move(one));
  }
  return measured;
}

void SwitchedDocker::tell_members(const NodeName& node, MemberChange change) {
  const auto place = std::ranges::find(places_, known(node), &NodePlace::name);
  ContainerPlan plan =
      planned_tellers_.at(change).at(static_cast<std::size_t>(place - places_.begin()));
  plan.network = "container:" + running_.at(node).holder.id();
  tellers_.tell(node, std::move(plan), place->folder);
}

std::vector<std::string> SwitchedDocker::remarks() {
  std::vector<std::string> all = remarks_;
  const std::vector<std::string> of_clocks = SwitchedCluster::remarks();
  all.insert(all.end(), of_clocks.begin(), of_clocks.end());
  for (const SharedDisk& disk : shared_disks_) {
    if (failed_disks_.contains(disk.name)) continue;
    all.push_back(
        fmt::format("no fault reached {}, which {} share; it loses unsynced writes only if they "
                    "lose power together, as with --faults power-all",
                    disk.name, fmt::join(disk.users, " and ")));
  }
  if (services_ == nullptr) return all;
  std::ranges::copy(order_.warnings(), std::back_inserter(all));
  for (const ServiceNode& node : services_->nodes) {
    if (std::ranges::count(members_, node.name) == 0) continue;
    const ServicePlan& service = services_->plans[node.service];
    if (listeners_.contains(node.name)) {
      if (service.replicas == 1 || node.name != service.name + "-1" ||
          client_ports_.contains(node.name))
        continue;
      all.push_back(fmt::format(
          "{0} has {1} replicas, but no DNS server rotates them, so a caller of the name {0} may "
          "have used only {0}-1; to spread the load, list {0}-1 to {0}-{1} in the caller's "
          "settings",
          service.name, service.replicas));
    } else if (!service.always_restarts &&
               (finished_.contains(node.name) || runner(node.name).status().how == "exit 0")) {
      all.push_back(fmt::format(
          "{0} exited with status 0 during the run; if it is a worker, give it `restart: always`, "
          "or else add `jobs: [{1}]` {2}",
          node.name, service.name, late_job_advice));
    }
  }
  return all;
}

}  // namespace

std::unique_ptr<LiveCluster> make_switched_docker(const DockerOptions& options,
                                                  const ClusterParts& parts,
                                                  const Services* services) {
  return std::make_unique<SwitchedDocker>(options, parts, services);
}

}  // namespace faultrig::live
