// Backend `sim`: the cluster port and the driver over one simulation.
//
// Everything that runs on this machine's processors in virtual time: a call is active at once,
// and a wait costs nothing but what happens meanwhile.
#pragma once

#include <memory>

#include "harness/cluster.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/driver.hpp"
#include "harness/sim/simulation.hpp"
#include "harness/store.hpp"

namespace faultrig::sim {

// Why this backend cannot do it; empty when it can, which is for everything there is.
std::string sim_cannot(Capability capability);

class SimCluster final : public Cluster,
                         public LinkControl,
                         public ClusterDiagnostics,
                         public ClockControl,
                         public DiskControl,
                         public MemberControl {
 public:
  // `simulation` is borrowed; `folder` too, and may be nullptr: then no trace files are written.
  // `membership` is how the nodes are told who belongs to them, by requests.
  SimCluster(Simulation& simulation, const RunFolder* folder, Membership membership = {});

  std::string backend() const override { return "sim"; }
  const std::vector<NodeName>& nodes() const override { return simulation_.names(); }
  const std::vector<std::string>& client_machines() const override { return machines_; }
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

  void tell_members(const NodeName& node, MemberChange change) override;
  std::optional<std::string> members_answer(const NodeName& node) override;

  void set_link(const std::string& from, const std::string& to, const LinkRule& rule) override;
  LinkRule link(const std::string& from, const std::string& to) const override;
  LinkCounters counters(const std::string& from, const std::string& to) const override;
  void heal_links() override;
  // What a connection would find, without waiting for one.
  Connectivity probe(std::chrono::milliseconds timeout) override;
  std::optional<std::string> disagreement() const override { return simulation_.disagreement(); }
  NodeName behind() const override { return simulation_.behind(); }
  std::vector<TraceEvent> new_trace() override;

 private:
  std::size_t node_number(const NodeName& node) const;
  Endpoint endpoint(const std::string& name) const;
  // What an administrator tells the others, one after the other, until somebody has done it.
  struct Telling {
    Value request;
    std::size_t asked = 0;  // the number of the node that was asked last
    bool is_asking = false;
    Time next{};  // not before
  };
  void ask_next(std::size_t node, Telling& telling);

  void probe_pair(const std::string& from, const NodeName& to, Connectivity& measured) const;

  Simulation& simulation_;
  const RunFolder* folder_;
  Membership membership_;
  std::map<std::size_t, Telling> telling_;  // by the number of the node that it is about
  std::vector<std::string> machines_;       // client machines
  std::map<NodeName, std::unique_ptr<LineFile>> trace_files_;
};

class Steering;

class SimDriver final : public Driver {
 public:
  // Both are borrowed; `steering` is nullptr where chance decides.
  explicit SimDriver(Simulation& simulation, Steering* steering = nullptr)
      : simulation_(simulation), steering_(steering) {}
  Time now() override { return simulation_.now(); }
  Stop drive(Interpreter& interpreter, const ClientCodec& codec, FaultInjector& injector,
             const std::function<Stop()>& should_stop) override;

 private:
  void start(InvokeCommand&& command, Interpreter& interpreter, const ClientCodec& codec,
             FaultInjector& injector);
  void complete(Interpreter& interpreter, const ClientCodec& codec);

  Simulation& simulation_;
  Steering* steering_;
  std::vector<std::optional<Invocation>> asked_;  // by worker
};

}  // namespace faultrig::sim
