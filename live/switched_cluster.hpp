// The base class of the clusters whose nodes run on this host and are attached to its switch. It
// provides names, addresses, links, client sockets, the connectivity probe, clocks, disks and
// traces, and so determines which faults they support. A subclass decides how a node runs.
//
// Node nK has the address 10.77.1.K, and client host cK has 10.77.2.K.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/store.hpp"
#include "live/client_network.hpp"
#include "live/clock/node_clock.hpp"
#include "live/disk/node_disk.hpp"
#include "live/node/logs.hpp"
#include "live/node_commands.hpp"
#include "live/spawn/cpu_usage.hpp"
#include "live/switch/network_namespace.hpp"
#include "live/switch/switch.hpp"
#include "live/trace_tail.hpp"

namespace faultrig::live {

// Returns why clusters on the switch do not support the capability, with a remedy, or an empty
// string if they do.
std::string switched_cannot(Capability capability);

class SwitchedCluster : public LiveCluster,
                        public LinkControl,
                        public ClockControl,
                        public DiskControl,
                        public CrashPointControl,
                        public StallControl,
                        public MemberControl {
 public:
  std::string cannot(Capability capability) const override { return switched_cannot(capability); }
  const std::vector<NodeName>& nodes() const override { return nodes_; }
  const std::vector<std::string>& client_machines() const override { return clients_; }
  ClusterControls controls() override {
    return {.links = this,
            .diagnostics = this,
            .clocks = this,
            .disks = this,
            .crash_sites = this,
            .stalls = this,
            .members = this};
  }

  void set_link(const std::string& from, const std::string& to, const LinkRule& rule) override {
    switch_.set_rule(machine(from).port, machine(to).port, rule);
  }
  LinkRule link(const std::string& from, const std::string& to) const override {
    return switch_.rule(machine(from).port, machine(to).port);
  }
  LinkCounters counters(const std::string& from, const std::string& to) const override {
    return switch_.counters(machine(from).port, machine(to).port);
  }
  // Compares the refused ports with the receiver's sockets, so call it while the nodes run.
  std::optional<LinkUse> use(const std::string& from, const std::string& to) override;
  // Returns how long ago the link dropped each reply that it has lost since the last call.
  std::vector<std::chrono::nanoseconds> take_lost_replies(const std::string& from,
                                                          const std::string& to) override {
    return switch_.take_lost_replies(machine(from).port, machine(to).port);
  }
  void heal_links() override { switch_.heal(); }

  void set_clock(const NodeName& node, const ClockSetting& setting) override {
    clocks_.set(known(node), setting);
  }
  std::chrono::nanoseconds clock_offset(const NodeName& node) override {
    return clocks_.offset(known(node));
  }
  // Kills the node and discards a random part of its unsynced disk changes. Returns what was lost.
  PowerLoss power_off(const NodeName& node) override;
  void set_disk(const NodeName& node, const DiskRule& rule) override;
  void set_stalls(const NodeName& node, const StallRule& rule) override {
    clocks_.of(known(node)).set_stalls(rule);
  }
  std::uint64_t stall_count(const NodeName& node) override {
    return clocks_.of(known(node)).stall_count();
  }
  const RunClock& run_clock() const override { return run_clock_; }
  // Schedules the return of all fast clocks to normal speed. Returns false if the run is not fast,
  // or if that was done before.
  bool slow_down() override;
  DiskCounters disk_counters(const NodeName& node) override {
    return disks_.of(known(node)).counters();
  }
  void set_crash_points(const NodeName& node, const CrashPointRule& rule) override {
    disks_.of(known(node)).set_crash_points(rule);
  }
  CrashPointStatus crash_points(const NodeName& node) override {
    return disks_.of(known(node)).crash_points();
  }
  DamagedFiles damage_files(const NodeName& node, const FileDamage& damage) override {
    return disks_.of(known(node)).damage_files(damage);
  }
  // Returns the longest time that any one thread has waited for a CPU since the last call.
  std::chrono::nanoseconds longest_cpu_wait() override {
    return cpu_waits_.longest(is_sandboxed());
  }
  void check_disks() override { disks_.check(); }
  // Returns notes for the report about programs that did not use their node's clock, and about
  // truncated logs.
  std::vector<std::string> remarks() override;
  // Returns the nodes' trace events since the last call. It also truncates logs that are too large.
  std::vector<TraceEvent> new_trace() override;

  // Tries a TCP connection to every running node, from each other running node and each client
  // host.
  Connectivity probe(std::chrono::milliseconds timeout) override;
  // Explains from the node's listening sockets why it cannot be reached, or returns an empty string
  // if they look right.
  std::string why_unreachable(const NodeName& node) override;
  int open_client_socket(int worker) override;
  // Returns a borrowed descriptor of the network namespace of the worker's client host.
  int client_space(int worker) const override;
  NodeAddress address_of(const std::string& node) const override;

 protected:
  // Defines `plan.nodes` nodes n1, n2 ... and as many client hosts c1, c2 ..., none of them
  // attached yet.
  SwitchedCluster(const RunPlan& plan, int port_of_nodes);

  // Gives a node or a client host another address, before it is attached.
  void set_address(const std::string& name, Ipv4 address) { addresses_.at(name) = address; }
  // Gives a node another port than the others have.
  void set_port(const NodeName& node, int port) { ports_[node] = static_cast<std::uint16_t>(port); }
  // Connects a node or client host to the switch, through a new device in its namespace.
  void attach(const std::string& name, NetworkNamespace space, PortKind kind = PortKind::automatic);
  // Starts the switch's thread. Call it when all hosts are attached.
  void start_switch(const RunPlan& plan, const RunFolder& folder);

  // Whether /proc shows only the processes of this run.
  virtual bool is_sandboxed() const { return false; }
  // Returns the addresses of all nodes and client hosts.
  const std::map<std::string, Ipv4>& addresses() const { return addresses_; }
  const NetworkNamespace& space_of(const std::string& name) const { return machine(name).space; }
  // Returns the nodes' clocks, which the subclass adds only if the plan needs them.
  NodeClocks& node_clocks() { return clocks_; }
  // Returns the nodes' disks, which the subclass adds only if the plan needs them.
  NodeDisks& node_disks() { return disks_; }
  // Starts reading the node's trace and limiting the size of its log.
  void follow(const NodePlace& place);
  // Returns `node`, or throws UsageError if there is no such node.
  const NodeName& known(const NodeName& node) const;

 private:
  struct Machine {
    NetworkNamespace space;
    PortId port;
  };
  // Returns an attached node or client host. Throws UsageError for any other name.
  const Machine& machine(const std::string& name) const;

  std::uint16_t port_of_nodes_;
  std::map<NodeName, std::uint16_t> ports_;
  std::vector<NodeName> nodes_;
  std::vector<std::string> clients_;
  std::map<std::string, Ipv4> addresses_;
  std::map<std::string, Machine> machines_;
  NodeClocks clocks_;
  NodeDisks disks_;
  std::vector<TraceTail> traces_;
  std::map<NodeName, LogLimit> logs_;
  CpuWaits cpu_waits_;
  RunClock run_clock_;
  Switch switch_;
};

// Raises the soft limit on open files, since many clients and hosts need more than the usual 1024.
// Call it after forking the processes that should keep the old limit.
void raise_descriptor_limit();

}  // namespace faultrig::live
