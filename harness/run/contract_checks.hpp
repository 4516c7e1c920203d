// Validates that generators, codecs and fault injectors keep their contracts, like Jepsen's
// `Validate`. A violation is a bug in a workload or a nemesis, not in the tested system, so these
// checks throw a std::logic_error that names the culprit.
//
// Cost: a few comparisons for each call.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/client.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/generators/generator.hpp"

namespace faultrig {

// Throws unless an offered operation is for a free worker, has an `f` and is not in the past. The
// wake-up time of a pending generator must be in the future. `context` is the one that the
// generator was given.
void check_offer(const Offer& offer, const GeneratorContext& context);

// Wraps a codec, and checks that each request is a map with a `type`, and that a completion has an
// error if and only if it is fail or info.
class CheckedCodec final : public ClientCodec {
 public:
  // `codec` must outlive this.
  explicit CheckedCodec(const ClientCodec& codec) : codec_(codec) {}
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override;

 private:
  const ClientCodec& codec_;
};

// Wraps a fault injector, and checks its results. A nemesis operation is ok or has an error: fail
// means that nothing was done, and info that a part of the fault may be active. Records are
// numbered consecutively from 1, and all have ended after `heal`.
class CheckedInjector final : public FaultInjector {
 public:
  // `injector` must outlive this.
  explicit CheckedInjector(FaultInjector& injector) : injector_(injector) {}
  Completion apply(const Invocation& operation, Time now) override;
  void heal(Time now) override;
  // Heals only the `core` nodes and their links to each other and to clients.
  void heal_within(const std::vector<std::string>& core, Time now) override {
    injector_.heal_within(core, now);
  }
  // Lets the wrapped injector advance slow work, such as a node joining the cluster.
  void tend(Time now) override { injector_.tend(now); }
  std::vector<CrashSite> crash_sites() const override { return injector_.crash_sites(); }
  // Describes what healing has not undone yet, or returns "" if it is complete.
  std::string unsettled() const override { return injector_.unsettled(); }
  // Returns the nodes that are currently not members of the cluster.
  std::set<std::string> outside() const override { return injector_.outside(); }
  const std::vector<FaultRecord>& records() const override { return injector_.records(); }

 private:
  FaultInjector& injector_;
};

// Throws std::logic_error, naming `who`, if an ok has an error, or a fail or info has none.
void check_completion(const Completion& completion, const std::string& who);

}  // namespace faultrig
