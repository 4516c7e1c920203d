#include "live/ssh/ssh_cluster.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <random>
#include <stdexcept>

#include "harness/crash/crash.hpp"
#include "harness/errors.hpp"
#include "live/agent/agent.hpp"
#include "live/agent/agent_links.hpp"
#include "live/agent/host_probes.hpp"
#include "live/clock/node_clock.hpp"
#include "live/connectivity.hpp"
#include "live/ipv4.hpp"
#include "live/node/logs.hpp"
#include "live/ssh/deployment.hpp"
#include "live/ssh/ssh_machine.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

const std::string client = "c1";  // this machine

// Two runs of one seed may use the same hosts.
std::string fresh_name() {
  std::random_device entropy;
  return fmt::format("{:08x}", entropy());
}

// The first reason is told.
void note_obstacle(std::string& first, const SshMachine& machine, const std::string& why) {
  if (!why.empty() && first.empty()) first = fmt::format("{}: {}", machine.where(), why);
}

class Ssh final : public LiveCluster, public ClockControl, public MemberControl {
 public:
  Ssh(const SshOptions& options, const ClusterParts& parts);
  ~Ssh() override {
    for (const auto& machine : machines_) machine->begin_end();
  }

  std::string backend() const override { return "ssh"; }
  const std::vector<NodeName>& nodes() const override { return nodes_; }
  const std::vector<std::string>& client_machines() const override { return clients_; }
  std::string cannot(Capability capability) const override;
  ClusterControls controls() override {
    return {.links = &links_, .diagnostics = this, .clocks = this, .members = this};
  }

  void start(const NodeName& node) override { machine(node).start(); }
  int kill(const NodeName& node) override { return machine(node).order(AgentVerb::kill); }
  int pause(const NodeName& node) override { return machine(node).order(AgentVerb::pause); }
  int resume(const NodeName& node) override { return machine(node).order(AgentVerb::resume); }
  NodeStatus status(const NodeName& node) override { return machine(node).status(); }
  void release(const NodeName& node) override {
    if (!runs_already_) kill(node);
  }
  void tell_members(const NodeName& node, MemberChange change) override {
    machine(node).tell_members(change);
  }
  std::optional<std::string> members_answer(const NodeName& node) override {
    return machine(node).members_answer();
  }
  PowerLoss power_off(const NodeName& node) override;
  void await_started() override;

  void set_clock(const NodeName& node, const ClockSetting& setting) override {
    machine(node).set_clock(setting);
  }
  std::chrono::nanoseconds clock_offset(const NodeName& node) override {
    return machine(node).clock_offset();
  }

  Connectivity probe(milliseconds patience) override;
  std::vector<TraceEvent> new_trace() override;
  std::vector<std::string> remarks() override;

  int open_client_socket(int) override { return open_socket_here().release(); }
  NodeAddress address_of(const std::string& node) const override {
    return machine(node).deployment().address;
  }

 private:
  void send_agents(const SshOptions& options, const ClusterParts& parts, const std::string& run);
  void set_up(bool clocks_are_to_lie);
  std::vector<std::string> other_boots(const SshMachine& machine) const;
  SshMachine& machine(const std::string& node) const;

  bool runs_already_;  // its nodes are units of the hosts
  std::vector<NodeName> nodes_;
  const std::vector<std::string> clients_{client};
  std::vector<std::unique_ptr<SshMachine>> machines_;
  std::vector<LogLimit> logs_;
  AgentLinks links_{client, ssh_cannot(Capability::jam)};
  std::string no_clock_, no_power_;
};

Ssh::Ssh(const SshOptions& options, const ClusterParts& parts)
    : runs_already_(!parts.manifest.units.empty()) {
  const std::string run = fresh_name();
  send_agents(options, parts, run);
  set_up(options.has_clock_faults);
}

void Ssh::send_agents(const SshOptions& options, const ClusterParts& parts,
                      const std::string& run) {
  const fs::path program = parts.programs / "faultrig_agent";
  for (Deployment& there :
       plan_deployment(parts.plan, parts.manifest, parts.programs, options, run)) {
    nodes_.push_back(there.node);
    parts.journal.note(
        fmt::format("on host {} node {}, its folder {} and the nftables table ip faultrig_{}; an "
                    "agent there removes them within {} s of losing the connection",
                    there.host.address, there.node, there.folder, run, agent_lease.count() / 1000));
    if (runs_already_) {
      parts.journal.note(fmt::format("on host {} kills and pauses of {}, which that agent heals",
                                     there.host.address, fmt::join(parts.manifest.units, ", ")));
    }
    const fs::path here = fs::absolute(parts.folder.node(there.node));
    AgentTask task{there.node,   there.host, there.folder, "faultrig_" + run,
                   there.upload, program,    {},           parts.manifest.units};
    for (const char* name : {"log.txt", "trace.jsonl", sdk_output_file})
      task.follow.push_back({there.node_folder + "/" + name, here / name});
    write_file(here / "log.txt", "");
    logs_.emplace_back(here / "log.txt");
    machines_.push_back(std::make_unique<SshMachine>(std::move(there), here / "trace.jsonl", task));
    links_.add(nodes_.back(), machines_.back()->links);
  }
  for_all(machines_, [&](const auto& machine) {
    machine->wait_until_up();
    note_obstacle(links_.obstacles.filter, *machine, machine->facts().no_filter);
  });
}

// Those of this machine and of all other hosts.
std::vector<std::string> Ssh::other_boots(const SshMachine& machine) const {
  std::vector<std::string> boots{kernel_facts().boot};
  for (const auto& other : machines_)
    if (other.get() != &machine) boots.push_back(other->facts().boot);
  return boots;
}

void Ssh::set_up(bool clocks_are_to_lie) {
  std::string names = fmt::format("# nodes of faultrig\n");
  for (const auto& machine : machines_)
    names += fmt::format("{} {}\n", machine->deployment().address.ip, machine->node());
  for_all(machines_, [&](const auto& entry) {
    SshMachine& machine = *entry;
    const Deployment& here = machine.deployment();
    SetUpRequest request;
    // Clients go the way of our session, through the same translation of addresses, unless that
    // takes another way than the node's own traffic.
    const bool one_way = here.host.jump.empty() && here.host.listen.empty();
    const std::string own =
        one_way && parse_ipv4(machine.facts().seen_client)
            ? machine.facts().seen_client
            : to_string(own_address_towards(here.address.ip, here.address.port));
    for (const auto& other : machines_) {
      const std::string& address = other->deployment().address.ip;
      if (other.get() != &machine) request.peers.push_back({other->node(), ipv4_of(address)});
      if (address != own) continue;
      links_.obstacles.clients = fmt::format(
          "faultrig runs on the host of node {}, whose packets cannot be distinguished from a "
          "client's",
          other->node());
    }
    if (links_.obstacles.clients.empty()) request.clients.push_back({client, ipv4_of(own)});
    request.cuts_links = links_.obstacles.filter.empty();
    request.node = here.node;
    request.port = here.address.port;
    request.names = names;
    request.other_boots = other_boots(machine);
    request.clocks_lie = clocks_are_to_lie;
    const SetUpAnswer answer = machine.set_up(std::move(request));
    note_obstacle(links_.obstacles.packet, machine, answer.no_packet);
    note_obstacle(no_clock_, machine, answer.no_clock);
    note_obstacle(no_power_, machine, answer.no_power);
  });
}

std::string Ssh::cannot(Capability capability) const {
  if (needs_links(capability)) return links_.cannot(capability);
  if (capability == Capability::clock) return no_clock_;
  return capability == Capability::power ? no_power_ : ssh_cannot(capability);
}

SshMachine& Ssh::machine(const std::string& node) const {
  for (const auto& machine : machines_)
    if (machine->node() == node) return *machine;
  throw UsageError(fmt::format("there is no node `{}` in this run", node),
                   fmt::format("there are {}", fmt::join(nodes_, ", ")));
}

PowerLoss Ssh::power_off(const NodeName& node) {
  if (!no_power_.empty())
    throw EnvironmentError("cannot cut the power of node", node, 0, no_power_);
  return machine(node).power_off();
}

void Ssh::await_started() {
  for_all(machines_, [](const auto& machine) { machine->await_started(); });
}

Connectivity Ssh::probe(milliseconds patience) {
  AgentLinks::Places places;
  for (const auto& machine : machines_) {
    if (machine->status().state != NodeState::running) continue;
    places.emplace_back(machine->node(), machine->deployment().address);
  }
  return links_.probe(places, places, nullptr, patience);
}

std::vector<TraceEvent> Ssh::new_trace() {
  std::vector<TraceEvent> events;
  for (const auto& machine : machines_) machine->new_trace(events);
  for (LogLimit& log : logs_) log.look();
  return events;
}

std::vector<std::string> Ssh::remarks() {
  std::vector<std::string> all;
  for (const auto& machine : machines_)
    for (std::string& remark : machine->remarks()) all.push_back(std::move(remark));
  return all;
}

}  // namespace

std::string ssh_cannot(Capability capability) {
  switch (capability) {
    case Capability::cut:
    case Capability::reject:
    case Capability::client_links:
    case Capability::kill:
    case Capability::pause:
    case Capability::packet:  // where the kernel has netem
    case Capability::clock:
    case Capability::power:  // on hosts that are declared disposable
    case Capability::members:
      return "";
    case Capability::jam:
      return "the kernels of remote hosts cannot hold packets back; `--backend local` can";
    case Capability::disk:
    case Capability::crash_points:
    case Capability::disk_errors:
      return "the ssh backend does not touch the hosts' disks; `--backend local` can make disks "
             "fail";
    default:
      return needs_local_backend;
  }
}

std::unique_ptr<LiveCluster> make_ssh_cluster(const SshOptions& options,
                                              const ClusterParts& parts) {
  return std::make_unique<Ssh>(options, parts);
}

}  // namespace faultrig::live
