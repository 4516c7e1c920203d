// The `sim` backend: implements Cluster and Driver on top of a Simulation.
//
// Everything runs in virtual time, so calls take effect at once, and waiting costs only the events
// that occur meanwhile.
#pragma once

#include <memory>

#include "harness/cluster.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/driver.hpp"
#include "harness/sim/simulation.hpp"
#include "harness/store.hpp"

namespace faultrig::sim {

// Returns why the simulator lacks the capability, or "" if it is supported.
std::string sim_cannot(Capability capability);

class SimCluster final : public Cluster,
                         public LinkControl,
                         public ClusterDiagnostics,
                         public ClockControl,
                         public DiskControl,
                         public MemberControl {
 public:
  // `simulation` and `folder` must outlive this. If `folder` is null, no trace files are written.
  // `membership` has the requests that add and remove nodes.
  SimCluster(Simulation& simulation, const RunFolder* folder, Membership membership = {});

  std::string backend() const override { return "sim"; }
  const std::vector<NodeName>& nodes() const override { return simulation_.names(); }
  const std::vector<std::string>& client_machines() const override { return machines_; }
  // Returns why the simulator lacks the capability, or "" if it is supported.
  std::string cannot(Capability capability) const override { return sim_cannot(capability); }
  ClusterControls controls() override {
    return {.links = this, .diagnostics = this, .clocks = this, .disks = this, .members = this};
  }

  void start(const NodeName& node) override;
  int kill(const NodeName& node) override;
  int pause(const NodeName& node) override;
  int resume(const NodeName& node) override;
  NodeStatus status(const NodeName& node) override;
  PowerLoss power_off(const NodeName& node) override;
  void set_clock(const NodeName& node, const ClockSetting& setting) override;
  std::chrono::nanoseconds clock_offset(const NodeName& node) override;
  void set_disk(const NodeName& node, const DiskRule& rule) override;
  DiskCounters disk_counters(const NodeName& node) override;
  DamagedFiles damage_files(const NodeName& node, const FileDamage& damage) override;

  // Prepares the request that adds or removes the node, which `members_answer` then sends. A
  // joining node's disk is wiped, unless the manifest keeps its data.
  void tell_members(const NodeName& node, MemberChange change) override;
  // Sends or retries the node's membership request, and returns the reply once a node has accepted
  // it. Throws std::logic_error if no change is pending.
  std::optional<std::string> members_answer(const NodeName& node) override;

  void set_link(const std::string& from, const std::string& to, const LinkRule& rule) override;
  LinkRule link(const std::string& from, const std::string& to) const override;
  LinkCounters counters(const std::string& from, const std::string& to) const override;
  void heal_links() override;
  // Computes what a probe would find, without letting time pass.
  Connectivity probe(std::chrono::milliseconds timeout) override;
  // Describes how the states of the running nodes differ, or returns "" if they agree.
  std::optional<std::string> disagreement() const override { return simulation_.disagreement(); }
  // Returns a node that lags behind another, or "" if that is unknown.
  NodeName behind() const override { return simulation_.lagging_node(); }
  // Returns the trace events since the last call, and appends them to the nodes' trace files if
  // there is a run folder.
  std::vector<TraceEvent> new_trace() override;

 private:
  std::size_t node_number(const NodeName& node) const;
  Endpoint endpoint(const std::string& name) const;
  // A membership request that is sent to the nodes in turn, until one accepts it.
  struct Telling {
    Value request;
    std::size_t asked = 0;   // the number of the node that was asked last
    bool is_asking = false;  // a request is in flight
    Time next{};             // the earliest time for the next attempt
  };
  // Sends the membership request about `node` to the next node in turn, unless their link is
  // blocked.
  void ask_next(std::size_t node, Telling& telling);

  // Counts the pair in `measured`, and lists it as broken if either direction is blocked.
  void probe_pair(const std::string& from, const NodeName& to, Connectivity& measured) const;

  Simulation& simulation_;
  const RunFolder* folder_;
  Membership membership_;
  std::map<std::size_t, Telling> telling_;  // by the index of the node that joins or leaves
  std::vector<std::string> machines_;       // the client hosts
  std::map<NodeName, std::unique_ptr<LineFile>> trace_files_;
};

class Steering;

// Runs an interpreter's operations against a simulation, in virtual time.
class SimDriver final : public Driver {
 public:
  // Both must outlive this. `steering` is null unless the run has an explicit order.
  explicit SimDriver(Simulation& simulation, Steering* steering = nullptr)
      : simulation_(simulation), steering_(steering) {}
  Time now() override { return simulation_.now(); }
  Stop drive(Interpreter& interpreter, const ClientCodec& codec, FaultInjector& injector,
             const std::function<Stop()>& should_stop) override;

 private:
  // Sends a client's request, or applies and completes a nemesis operation at once.
  void start(InvokeCommand&& command, Interpreter& interpreter, const ClientCodec& codec,
             FaultInjector& injector);
  // Passes the results of all finished requests to the interpreter.
  void complete(Interpreter& interpreter, const ClientCodec& codec);

  Simulation& simulation_;
  Steering* steering_;
  std::vector<std::optional<Invocation>> asked_;  // each worker's operation in flight
};

}  // namespace faultrig::sim
