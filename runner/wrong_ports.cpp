#include "runner/wrong_ports.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "checkers/built_in_checks.hpp"
#include "checkers/possible_anomaly.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/setup_check.hpp"
#include "runner/idle_workers.hpp"

namespace faultrig {
namespace {

std::string describe(const ClosedPort& closed) {
  return fmt::format(
      "{} kept connecting to port {} of {}, where nothing ever listened; check the address that "
      "it is given",
      closed.caller, closed.port, closed.server);
}

// Whether the two nodes may hold copies of the same data.
bool are_replicas(const ClosedPort& closed, const TargetManifest& manifest) {
  const Service* const caller = service_of_node(manifest, closed.caller);
  const Service* const server = service_of_node(manifest, closed.server);
  return caller == server ||
         (caller != nullptr && server != nullptr && caller->gets_clients && server->gets_clients);
}

bool has_crash(const JudgedRun& run) {
  return std::ranges::any_of(run.judgement.verdicts, [](const Verdict& verdict) {
    return verdict.checker == checks::crashes && verdict.validity == Validity::invalid;
  });
}

}  // namespace

void doubt_wrong_ports(JudgedRun& run, const TargetManifest& manifest) {
  const bool is_invalid = run.judgement.validity == Validity::invalid;
  const auto& ports = run.record.closed_ports;
  if (ports.empty()) {
    if (is_invalid && run.record.has_silent_nodes && manifest.services.empty() &&
        shows_separate_nodes(run.history.operations(), run.record.plan.workload)) {
      run.record.hints.emplace_back(
          "the nodes never sent each other any data; check the addresses of their peers");
    }
    return;
  }
  const auto cause = std::ranges::find_if(ports, [&](const ClosedPort& closed) {
    return is_invalid &&
           (are_replicas(closed, manifest) ? !has_crash(run) : may_only_lack_work(run));
  });
  if (cause == ports.end()) return run.record.warnings.push_back(describe(ports.front()));
  downgrade_anomalies(describe(*cause), run.judgement, UnknownCause::undecided);
}

}  // namespace faultrig
