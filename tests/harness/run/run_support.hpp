// Fakes for testing a run in virtual time: a cluster, a driver and a fault injector. A test can
// make each of them fail.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/history.hpp"
#include "harness/cluster.hpp"
#include "harness/errors.hpp"
#include "harness/run/driver.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

inline bool holds(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

// The shared clock. Waiting advances it.
struct VirtualClock {
  Time now{};
};

// What becomes of one request: an answer, or the reason why none came.
struct VirtualAnswer {
  Duration latency = std::chrono::milliseconds(1);
  Value body = Value();
  std::optional<TransportFailure> failure = std::nullopt;
};
using VirtualService = std::function<VirtualAnswer(const Invocation&, const Value& request)>;

// Drives an interpreter in virtual time against a service that answers by itself.
class VirtualDriver : public Driver {
 public:
  VirtualDriver(VirtualClock& clock, VirtualService service)
      : clock_(clock), service_(std::move(service)) {}
  Time now() override { return clock_.now; }
  Stop drive(Interpreter& interpreter, const ClientCodec& codec, FaultInjector& injector,
             const std::function<Stop()>& should_stop) override;

 private:
  struct Ending {
    WorkerId worker;
    Completion completion;
  };
  Ending perform(const Invocation& invocation, const ClientCodec& codec, FaultInjector& injector,
                 Duration& latency);
  VirtualClock& clock_;
  VirtualService service_;
};

// Nodes that start, die and are reached as the test says.
class FakeCluster : public Cluster,
                    public LinkControl,
                    public ClusterDiagnostics,
                    public ClockControl {
 public:
  FakeCluster(VirtualClock& clock, int nodes);
  std::string backend() const override { return "fake"; }
  const std::vector<NodeName>& nodes() const override { return nodes_; }
  const std::vector<std::string>& client_machines() const override { return machines_; }
  std::string cannot(Capability) const override { return ""; }
  ClusterControls controls() override {
    return {.links = this, .diagnostics = this, .clocks = this};
  }
  void start(const NodeName& node) override;
  int kill(const NodeName& node) override;
  int pause(const NodeName& node) override;
  int resume(const NodeName& node) override;
  NodeStatus status(const NodeName& node) override { return states[node]; }
  void set_link(const std::string&, const std::string&, const LinkRule&) override {}
  LinkRule link(const std::string&, const std::string&) const override { return {}; }
  LinkCounters counters(const std::string&, const std::string&) const override { return {}; }
  void heal_links() override;
  Connectivity probe(std::chrono::milliseconds patience) override;
  std::optional<std::string> disagreement() const override { return look ? look() : std::nullopt; }
  std::vector<TraceEvent> new_trace() override;
  void set_clock(const NodeName& node, const ClockSetting& setting) override {
    offsets[node] = setting.offset;
  }
  std::chrono::nanoseconds clock_offset(const NodeName& node) override { return offsets[node]; }

  std::map<NodeName, std::chrono::nanoseconds> offsets;
  std::function<std::optional<std::string>()> look;  // supplies disagreement()
  std::map<NodeName, NodeStatus> states;
  std::vector<std::string> calls;  // "start n1", "kill n1", "heal" in order
  // When each node becomes reachable. Nodes that are not listed are reachable at once.
  std::map<NodeName, Time> reachable_at;
  // Thrown by the call of that name: "start n2", "heal", "trace", "probe".
  std::map<std::string, EnvironmentError> refusals;
  std::function<void()> before_probe;
  std::vector<TraceEvent> trace;

 private:
  void called(const std::string& call);
  VirtualClock& clock_;
  std::vector<NodeName> nodes_;
  std::vector<std::string> machines_;
};

// A "start-kill" opens a record of a kill of the node in `value`, a "start-clock" sets its clock an
// hour ahead; "stop-kill" ends all of them.
class FakeInjector : public FaultInjector {
 public:
  explicit FakeInjector(FakeCluster& cluster) : cluster_(cluster) {}
  Completion apply(const Invocation& operation, Time now) override;
  void heal(Time now) override;
  // Restarts the nodes of `core` that are down. The faults stay active.
  void heal_within(const std::vector<std::string>& core, Time now) override;
  const std::vector<FaultRecord>& records() const override { return records_; }
  std::optional<EnvironmentError> refusal;  // thrown by the next apply
  bool forgets_to_heal = false;

 private:
  void end_all(Time now);
  FakeCluster& cluster_;
  std::vector<FaultRecord> records_;
};

// read and write on one register: {"type":"read"} -> {"type":"read_ok","value":v}.
class FakeCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override { return invocation.f == "read"; }
};

// All of it put together, in a run folder of its own that is removed afterwards.
struct FakeExperiment {
  explicit FakeExperiment(int nodes = 3);
  ~FakeExperiment();
  FakeExperiment(const FakeExperiment&) = delete;
  FakeExperiment& operator=(const FakeExperiment&) = delete;
  RunRecord run();
  std::string file(const std::string& name) const;  // its text
  bool called(const std::string& call) const;
  // Returns the index of `call` in cluster.calls, or their count if it was never made.
  std::ptrdiff_t place_of_call(const std::string& call) const;
  History history() const;

  std::filesystem::path runs;
  VirtualClock clock;
  FakeCluster cluster;
  FakeInjector injector;
  FakeCodec codec;
  VirtualService service;
  RunPlan plan;
  GeneratorPtr main;
  GeneratorPtr final;
  struct Callbacks {
    std::function<void(const RunProgress&)> progress = [](const RunProgress&) {};
    std::function<Stop()> should_stop = [] { return Stop(); };
  };
  Callbacks callbacks;
  std::vector<RunObserver*> extra_observers;
  std::vector<TraceEvent> traced;
  std::function<void(RunParts&)> adjust;  // the last word on what the run acts with; may be empty
  std::unique_ptr<RunFolder> folder;
};

}  // namespace faultrig
