#include "runner/process_reuse.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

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

bool has_restarted_node(const JudgedRun& run) {
  return std::ranges::any_of(run.record.faults, [](const FaultRecord& fault) {
    return fault.took_effect && fault.kills_nodes();
  });
}

// Returns the run in new processes, if it is their reuse that made `run` differ from it. A failure
// that shows only once has another cause, and must not be dropped.
std::optional<JudgedRun> other_run_in_new_processes(const JudgedRun& run,
                                                    const std::function<JudgedRun()>& repeat) {
  const auto repeat_in_new_processes = [&] {
    const live::NewProcessScope new_processes;
    return repeat();
  };
  JudgedRun control = repeat_in_new_processes();
  if (!is_complete(control) || have_same_steps(run, control)) return std::nullopt;
  // A process may serve other nodes before it meets its own state again.
  constexpr int max_repeats = 8;
  int repeats = 0;
  for (bool differs = false; !differs;) {
    if (++repeats > max_repeats) return std::nullopt;
    const JudgedRun reused = repeat();
    if (!is_complete(reused)) return std::nullopt;
    differs = !have_same_steps(reused, control);
  }
  // A nondeterministic program gets as many chances to differ in new processes.
  for (; repeats > 0; --repeats) {
    const JudgedRun again = repeat_in_new_processes();
    if (!is_complete(again) || !have_same_steps(control, again)) return std::nullopt;
  }
  return control;
}

}  // namespace

JudgedRun ProcessReuseControl::simulate_checked(const ReadySimulation& simulation,
                                                std::uint64_t seed,
                                                const SimulationExtras& extras) {
  live::ProgramPool& pool = live::program_pool_of(simulation.manifest);
  const bool began_with_reuse = pool.reuses();
  JudgedRun run = simulate(simulation, seed, extras);
  if (!began_with_reuse || extras.chooser != nullptr || !is_complete(run)) return run;

  const auto repeat = [&] {
    return simulate(simulation, seed, {.should_stop = extras.should_stop});
  };
  std::optional<JudgedRun> corrected;
  bool was_checked = false;
  const auto check = [&] {
    if (std::exchange(was_checked, true) || !pool.reuses()) return;
    corrected = other_run_in_new_processes(run, repeat);
    if (corrected) pool.stop_reuse();
  };
  if (has_restarted_node(run)) pool.check_reuse_once(check);
  if (needs_control(run) && !has_checked_failure_) {
    check();
    has_checked_failure_ = true;
  }
  if (corrected) return *std::move(corrected);
  if (!pool.reuses()) return repeat();  // as another thread has found
  return run;
}

}  // namespace faultrig
