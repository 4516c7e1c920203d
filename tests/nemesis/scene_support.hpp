// A cluster in memory with an injector: faults begin and end a second apart.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "nemesis/injector.hpp"
#include "tests/nemesis/cluster_support.hpp"

namespace faultrig {

class Scene {
 public:
  explicit Scene(std::size_t nodes = 5, std::uint64_t seed = 1)
      : cluster(nodes), injector(cluster, roles, Random(seed), [this](const FaultRecord& record) {
          lines.push_back(record);
        }) {}

  Completion start(const std::string& kind, std::vector<std::string> targets = {},
                   const std::string& slot = "a",
                   const std::map<std::string, std::int64_t>& parameters = {}) {
    FaultOrder order{slot, kind, std::move(targets), parameters, {}, {}};
    return apply("start-" + find_fault(kind)->family_name(), to_value(order));
  }
  Completion stop(const std::string& slot = "a") {
    return apply("stop-any", Value::map({{"slot", slot}}));
  }
  Completion step(const std::string& slot = "a") {
    return apply("step-kill", Value::map({{"slot", slot}}));
  }
  Completion apply(const std::string& f, Value value) {
    Invocation invocation;
    invocation.worker = nemesis_worker;
    invocation.f = f;
    invocation.value = std::move(value);
    return injector.apply(invocation, now += std::chrono::seconds(1));
  }
  const FaultRecord& record(std::size_t i = 0) const { return injector.records().at(i); }
  void lead(const std::string& node) { roles.observe({node, "lead", Value::map({{"term", 1}})}); }

  FakeCluster cluster;
  Roles roles{"lead"};
  std::vector<FaultRecord> lines;
  ClusterInjector injector;
  Time now{};
};

// Returns an error for a test to throw from FakeCluster::before.
inline EnvironmentError refused_by_fake() {
  return EnvironmentError("cannot change", "the fake", 5);
}

}  // namespace faultrig
