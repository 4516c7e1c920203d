#include "runner/process_reuse.hpp"

#include <algorithm>

#include "live/stepped/stepped_target.hpp"

namespace faultrig {
namespace {

// A run that has hit a limit would take as long again.
bool is_complete(const JudgedRun& run) {
  const auto has_hit_limit = [](const NodeRecord& node) {
    return node.end_causes.contains(EndCause::too_slow) ||
           node.end_causes.contains(EndCause::endless_forks) ||
           node.end_causes.contains(EndCause::killed);
  };
  return run.record.simulation && !run.record.interrupted &&
         std::ranges::none_of(run.record.nodes, has_hit_limit);
}

// Faults often make a run unknown, so that is suspicious only without them.
bool needs_control(const JudgedRun& run) {
  return run.judgement.validity == Validity::invalid ||
         (run.judgement.validity == Validity::unknown && run.record.faults.empty()) ||
         std::ranges::any_of(run.record.nodes,
                             [](const NodeRecord& node) { return !node.deaths.empty(); });
}

bool have_same_steps(const JudgedRun& one, const JudgedRun& other) {
  return one.record.simulation->digest == other.record.simulation->digest;
}

}  // namespace

JudgedRun ProcessReuseControl::simulate_checked(const ReadySimulation& simulation,
                                                std::uint64_t seed,
                                                const SimulationExtras& extras) {
  live::ProgramPool& pool = live::program_pool_of(simulation.manifest);
  const bool began_with_reuse = pool.reuses();
  JudgedRun run = simulate(simulation, seed, extras);
  if (!began_with_reuse || extras.chooser != nullptr || !is_complete(run)) return run;
  const SimulationExtras unobserved{.should_stop = extras.should_stop};
  if (!pool.reuses()) return simulate(simulation, seed, unobserved);  // as another thread has found

  if (has_cleared_reuse_ || !needs_control(run)) return run;
  const live::NewProcessScope new_processes;
  JudgedRun control = simulate(simulation, seed, unobserved);
  if (is_complete(control) && !have_same_steps(run, control)) {
    const JudgedRun again = simulate(simulation, seed, unobserved);
    if (is_complete(again) && have_same_steps(control, again)) {
      pool.stop_reuse();
      return control;
    }
  }
  has_cleared_reuse_ = true;
  return run;
}

}  // namespace faultrig
