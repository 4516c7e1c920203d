#include "live/docker/docker_cluster.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "harness/crash/crash.hpp"
#include "harness/errors.hpp"
#include "live/agent/agent_links.hpp"
#include "live/connectivity.hpp"
#include "live/docker/bridge_network.hpp"
#include "live/docker/containers.hpp"
#include "live/docker/helper_stream.hpp"
#include "live/docker/leftovers.hpp"
#include "live/docker/log_pump.hpp"
#include "live/docker/node_runner.hpp"
#include "live/docker/service_start.hpp"
#include "live/docker/teller_containers.hpp"
#include "live/node/logs.hpp"
#include "live/node/member_tellers.hpp"
#include "live/switched_cluster.hpp"
#include "live/trace_tail.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

const std::string client = "c1";                     // this process
constexpr const char* trace_inside = "trace.jsonl";  // in the node's folder

class BridgedDocker final : public LiveCluster, public MemberControl {
 public:
  BridgedDocker(const ClusterParts& parts, const DockerOptions& options, std::string why_no_switch);
  ~BridgedDocker() override;

  std::string backend() const override { return "docker"; }
  const std::vector<NodeName>& nodes() const override { return names_; }
  const std::vector<std::string>& client_machines() const override { return clients_; }
  std::string cannot(Capability capability) const override {
    return needs_links(capability) ? links_.cannot(capability) : bridge_cannot(capability);
  }
  ClusterControls controls() override {
    return {.links = &links_, .diagnostics = this, .members = this};
  }

  void start(const NodeName& node) override {
    of(node).helper->status();
    of(node).runner.start();
  }
  int kill(const NodeName& node) override { return of(node).runner.kill(); }
  int pause(const NodeName& node) override { return of(node).runner.pause(); }
  int resume(const NodeName& node) override { return of(node).runner.resume(); }
  NodeStatus status(const NodeName& node) override {
    of(node).helper->status();
    return of(node).runner.status();
  }

  void tell_members(const NodeName& node, MemberChange change) override;
  std::optional<std::string> members_answer(const NodeName& node) override {
    return tellers_.answer(node);
  }

  Connectivity probe(milliseconds patience) override;
  std::vector<std::string> remarks() override;
  std::vector<TraceEvent> new_trace() override;

  int open_client_socket(int) override { return open_socket_here().release(); }
  NodeAddress address_of(const std::string& node) const override {
    return nodes_[index_of(node)].way.address;
  }

 private:
  struct Node {
    NodePlace place;  // its folder is on this machine, its address on the bridge
    NodeRunner runner;
    Container container = {};  // of the helper
    std::unique_ptr<AgentCaller> helper = {};
    ClientWay way = {};
  };

  void make_helpers(const ClusterParts& parts);
  void find_ways();
  void set_up_links();
  void make_containers(const ClusterParts& parts, const TargetImage& image);
  // Its place in nodes_. Throws UsageError.
  std::size_t index_of(const NodeName& node) const;
  Node& of(const NodeName& node) { return nodes_[index_of(node)]; }

  EngineClient engine_;
  // It forks, and must do so before helpers and the pump have their threads.
  RunContainers containers_;
  LogPump logs_;
  std::string why_no_switch_;
  std::string publish_at_;  // empty: clients go straight to the bridge
  BridgeNetwork network_;
  std::vector<NodeName> names_;
  const std::vector<std::string> clients_{client};
  std::vector<Node> nodes_;
  std::vector<TraceTail> traces_;
  std::vector<LogLimit> log_limits_;
  TellerContainers tellers_{engine_, logs_, false};
  std::map<MemberChange, std::vector<ContainerPlan>> planned_tellers_;
  std::string agent_;  // an archive for containers; empty: none needs it
  AgentLinks links_{client, bridge_cannot(Capability::jam)};
};

BridgedDocker::BridgedDocker(const ClusterParts& parts, const DockerOptions& options,
                             std::string why_no_switch)
    : engine_(engine_socket()),
      containers_(engine_, run_name(parts.folder) + "-bridge"),
      why_no_switch_(std::move(why_no_switch)) {
  if (parts.plan.capture) {
    throw UsageError("packets on a bridge of the Docker engine cannot be captured",
                     "omit --capture, or set docker.network to \"switch\"", parts.plan.file);
  }
  raise_descriptor_limit();
  remove_leftovers(engine_);
  parts.journal.note(
      fmt::format("containers and a network labelled {}={} on the Docker engine at {}", run_label,
                  containers_.run(), engine_.socket()));
  std::map<std::string, Ipv4> unknown;
  for (int number = 1; number <= parts.plan.nodes; ++number) {
    names_.push_back(node_name(parts.plan, number - 1));
    unknown.emplace(names_.back(), Ipv4{});
  }
  for (NodePlace& place : make_places(parts, unknown, names_)) {
    traces_.emplace_back(place.name, place.trace());
    log_limits_.emplace_back(place.log());
    NodeRunner runner(place.name, place.log(), logs_, false);
    nodes_.push_back({std::move(place), std::move(runner)});
  }
  std::vector<NodePlace> places;
  for (const Node& node : nodes_) places.push_back(node.place);
  const TargetImage image = image_of_target(parts, engine_, places);
  network_ = make_bridge_network(engine_, containers_.run(), containers_.labels());
  const bool goes_straight = options.address.empty() && is_address_of_ours(network_.gateway);
  if (!goes_straight) publish_at_ = options.address.empty() ? "127.0.0.1" : options.address;
  make_helpers(parts);
  find_ways();
  set_up_links();
  make_containers(parts, image);
}

BridgedDocker::~BridgedDocker() {
  tellers_.end();
  in_parallel(nodes_.size(), [&](std::size_t i) { nodes_[i].runner.end(); });
  for (const Node& node : nodes_)
    if (!logs_.await_end(node.place.name, log_patience)) break;
  // What they have got of the traces by now comes along.
  for (Node& node : nodes_)
    if (node.helper) node.helper->begin_end();
}

std::size_t BridgedDocker::index_of(const NodeName& name) const {
  const auto found = std::find(names_.begin(), names_.end(), name);
  if (found != names_.end()) return static_cast<std::size_t>(found - names_.begin());
  throw UsageError(fmt::format("there is no node `{}` in this run", name),
                   fmt::format("there are {}", fmt::join(names_, ", ")));
}

void BridgedDocker::make_helpers(const ClusterParts& parts) {
  in_parallel(nodes_.size(), [&](std::size_t i) {
    Node& node = nodes_[i];
    ContainerPlan plan =
        plan_helper(engine_, containers_, parts.programs, node.place.name, network_);
    if (!publish_at_.empty()) {
      plan.published_port = node.place.address.port;
      plan.publish_at = publish_at_;
    }
    node.container = Container::create(engine_, plan, helper_of(node.place.name));
    node.helper = call_helper(node.container, node.place.name,
                              {{trace_inside, node.place.trace()},
                               {sdk_output_file, node.place.folder / sdk_output_file}});
  });
  for (Node& node : nodes_) {
    links_.add(node.place.name, *node.helper);
    const std::string why = node.helper->wait_until_up().no_filter;
    if (!why.empty() && links_.obstacles.filter.empty())
      links_.obstacles.filter = fmt::format("{}: {}", node.helper->where(), why);
  }
}

void BridgedDocker::find_ways() {
  in_parallel(nodes_.size(), [&](std::size_t i) {
    Node& node = nodes_[i];
    const ContainerAddress address = node.container.address(network_.name);
    node.place.address.ip = address.ip;
    node.way.address =
        publish_at_.empty() ? node.place.address : NodeAddress{publish_at_, address.published};
    node.way.comes_from =
        find_way(*node.helper, node.place.name, node.way.address, node.place.address.port);
  });
}

void BridgedDocker::set_up_links() {
  std::string names = "# nodes of faultrig\n";
  for (const Node& node : nodes_)
    names += fmt::format("{} {}\n", node.place.address.ip, node.place.name);
  for (Node& node : nodes_) {
    const std::string& from = node.way.comes_from;
    SetUpRequest request;
    request.cuts_links = links_.obstacles.filter.empty();
    request.node = node.place.name;
    request.port = node.place.address.port;
    for (const Node& other : nodes_)
      if (&other != &node)
        request.peers.push_back({other.place.name, ipv4_of(other.place.address.ip)});
    request.clients.push_back({client, ipv4_of(from)});
    request.names = names + fmt::format("{} {}\n", from, client);
    node.helper->begin(to_message(request));
  }
  for_all(nodes_, [&](Node& node) {
    const std::string why = from_message<SetUpAnswer>(node.helper->finish()).no_packet;
    if (!why.empty() && links_.obstacles.packet.empty())
      links_.obstacles.packet = fmt::format("{}: {}", node.helper->where(), why);
  });
}

void BridgedDocker::make_containers(const ClusterParts& parts, const TargetImage& image) {
  std::vector<NodePlace> places;
  for (const Node& node : nodes_) places.push_back(node.place);
  const std::vector<ContainerPlan> planned = plan_nodes(parts, image, containers_, places);
  for (const MemberChange change : {MemberChange::add, MemberChange::remove}) {
    if (!may_change_members(parts.plan, parts.manifest)) break;
    planned_tellers_[change] = plan_tellers(parts, image, containers_, places, change);
  }
  if (needs_agent(parts)) agent_ = agent_archive(parts.programs);
  in_parallel(nodes_.size(), [&](std::size_t i) {
    ContainerPlan plan = planned[i];
    plan.network = "container:" + nodes_[i].container.id();
    plan.volumes_from = nodes_[i].container.id();
    const Container node = Container::create(engine_, plan, "node " + names_[i]);
    if (!agent_.empty()) node.unpack(agent_);
    nodes_[i].runner.set_container(node);
  });
}

void BridgedDocker::tell_members(const NodeName& node, MemberChange change) {
  const std::size_t i = index_of(node);
  ContainerPlan plan = planned_tellers_.at(change).at(i);
  plan.network = "container:" + nodes_[i].container.id();
  plan.volumes_from = nodes_[i].container.id();
  tellers_.tell(node, std::move(plan), nodes_[i].place.folder, agent_);
}

Connectivity BridgedDocker::probe(milliseconds patience) {
  AgentLinks::Places places, client_targets;
  std::vector<WayToProbe> ways;
  for (Node& node : nodes_) {
    const NodePlace& place = node.place;
    if (status(place.name).state != NodeState::running) continue;
    places.emplace_back(place.name, place.address);
    client_targets.emplace_back(place.name, node.way.address);
    ways.push_back({place.name, *node.helper, node.way, place.address.port});
  }
  if (publish_at_.empty()) return links_.probe(places, client_targets, nullptr, patience);
  const Connectivity between_nodes = links_.probe(places, {}, nullptr, patience);
  return joined(between_nodes, probe_ways(client, ways, patience));
}

std::vector<std::string> BridgedDocker::remarks() {
  std::string text = "the containers are joined by a bridge network of the Docker engine";
  if (!why_no_switch_.empty())
    text += fmt::format(", not by faultrig's switch ({})", why_no_switch_);
  std::vector<std::string> remarks{text + "; all have the uptime of the engine's host"};
  if (!publish_at_.empty()) {
    remarks.push_back(fmt::format(
        "clients reach nodes through ports that the engine publishes at {}; if its proxy accepts "
        "their connections, a request to a node that is down counts as sent",
        publish_at_));
  }
  return remarks;
}

std::vector<TraceEvent> BridgedDocker::new_trace() {
  for (LogLimit& log : log_limits_) log.look();
  std::vector<TraceEvent> events;
  for (Node& node : nodes_) node.helper->status();  // one that is lost is told here first
  for (TraceTail& trace : traces_) trace.read(events);
  return events;
}

}  // namespace

std::string bridge_cannot(Capability capability) {
  switch (capability) {
    case Capability::cut:
    case Capability::reject:
    case Capability::client_links:
    case Capability::packet:  // where the engine's kernel has netem
    case Capability::kill:
    case Capability::pause:
    case Capability::members:
      return "";
    case Capability::jam:
      return "a bridge network cannot hold packets back; use docker.network = \"switch\" as root "
             "on the engine's host";
    case Capability::clock:
      return "clock faults need a file that the container shares with this host, which containers "
             "on a bridge network do not have; use docker.network = \"switch\" as root on the "
             "engine's host";
    case Capability::power:
    case Capability::disk:
    case Capability::crash_points:
    case Capability::disk_errors:
      return "disk faults need the container's data folder to be on this host; use docker.network "
             "= \"switch\" as root on the engine's host";
    default:
      return needs_local_backend;
  }
}

std::unique_ptr<LiveCluster> make_bridged_docker(const ClusterParts& parts,
                                                 const DockerOptions& options,
                                                 const std::string& why_no_switch) {
  return std::make_unique<BridgedDocker>(parts, options, why_no_switch);
}

}  // namespace faultrig::live
