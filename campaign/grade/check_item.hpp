// Grades one item of a lab by many simulated runs of one submission.
//
// A failure counts if the same seed fails again. A program that behaves differently the second time
// depends on something besides its inputs, and loses the item for that, because nondeterminism
// could hide any defect. So does a program that serves too few requests over all runs, since it
// satisfies the guarantees only vacuously. Unknown runs cost no points, but every scenario of the
// item must occur. One that has not occurred gets its variants and more seeds, and if that does not
// help, the item stays ungraded.
//
// A threshold on the totals of all runs costs points only with the lab's own seeds, so that fewer
// seeds or less time never do. Runs with more latency than the handout states count only in the
// program's favor, and for anomalies.
//
// Outside a simulation, nondeterminism costs no points. If such runs are not reproducible, a
// failure counts when two of five more runs with its seed show it too.
//
// The grade depends only on the program and the seeds, as long as `is_over` leaves time for all of
// them.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "campaign/grade/lab.hpp"
#include "experiment/checked_run.hpp"
#include "harness/run/message_log.hpp"
#include "reports/grade_results.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// The maximum number of parallel runs of one item, however many threads there are.
inline constexpr unsigned max_runs_at_once = 8;

// The limits and measurements with which an item is graded.
struct ItemGrading {
  unsigned threads = 1;
  bool is_cpu_limit_stated = true;  // if not, a run that exceeds it leaves the item ungraded
  std::function<bool()> is_over;    // whether the item's time is up; called before every seed
  // Called at the start of every run. The function that it returns is polled during the run, and
  // returns why the run must stop, if it must.
  std::function<std::function<Stop()>()> make_run_limit;
  // Returns how many messages nodes have exchanged in all runs of the calling thread; may be empty.
  std::function<std::uint64_t()> messages;
  // Returns the peak size of one node's files in those runs since the last call; may be empty.
  std::function<std::uint64_t()> disk_bytes;
  // The lab's own seeds; may be empty. If they outnumber the seeds being graded, a missed threshold
  // is confirmed with them.
  std::vector<std::uint64_t> lab_seeds;
};

// One runner for each of an item's plans, with the submission as its target. A seed selects one.
struct ItemRunners {
  std::vector<std::shared_ptr<Runner>> runners;
  std::size_t variants = 0;  // how many of the last runners are variants

  // Returns the runner for the plan that this seed selects.
  Runner& for_seed(std::uint64_t seed) const {
    return *runners[plan_index_for_seed(seed, runners.size(), variants)];
  }
};

// Returns the initial grade of an item, before it has been run.
ItemGrade pending_item_grade(const LabItem& item);
// Runs the item with these seeds and returns its grade.
ItemGrade check_item(const LabItem& item, const ItemRunners& ready,
                     const std::vector<std::uint64_t>& seeds, const ItemGrading& judging);

}  // namespace faultrig
