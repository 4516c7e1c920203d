// One item of a lab, graded by many simulated runs of one student's work.
//
// A failure counts when the same seed fails again. A program that goes another way the second time
// looks at something beside its inputs, and loses the item for that: else chance would hide every
// defect. A program that serves too few requests in all runs together breaks no promise and keeps
// none, and loses it, too. Runs that say neither yes nor no cost nothing, but every scenario of
// the item must occur: one that has not gets its variants and more seeds, and then leaves the item
// ungraded.
//
// A threshold on the totals of all runs costs points only with the lab's own seeds, so that fewer
// seeds or less time never do. Runs that are slower than the handout states count only in the
// program's favor, and for anomalies.
//
// Nobody is blamed for another way of a run that is no simulation. Where such runs do not repeat, a
// failure counts when two of five more runs of its seed show it, too.
//
// What comes out is a function of the program and the seeds, as long as `is_over` leaves time for
// all of them.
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

// For one item, however many threads there are.
inline constexpr unsigned max_runs_at_once = 8;

struct ItemGrading {
  unsigned threads = 1;
  bool is_cpu_limit_stated = true;  // if not, a run that exceeds it leaves the item ungraded
  std::function<bool()> is_over;    // the item has had its time; asked before every seed
  // Made at the start of every run: asked during it, and says why the run has to end, or nothing.
  std::function<std::function<Stop()>()> make_run_limit;
  // How many messages nodes have sent each other in all runs of the calling thread; may be empty.
  std::function<std::uint64_t()> messages;
  // The most that the files of a node took in them since this was asked last; may be empty.
  std::function<std::uint64_t()> disk_bytes;
  // If these are more than the given seeds, they confirm a loss by a threshold; may be empty.
  std::vector<std::uint64_t> lab_seeds;
};

// The runners of an item's plans with a program as their target. Seeds take them in turn.
struct ReadyItem {
  std::vector<std::shared_ptr<Runner>> turns;
  std::size_t variants = 0;  // of them

  Runner& of(std::uint64_t seed) const { return *turns[turn_of(seed, turns.size(), variants)]; }
};

// As it stands before its turn.
ItemGrade waiting_item(const LabItem& item);
ItemGrade check_item(const LabItem& item, const ReadyItem& ready,
                     const std::vector<std::uint64_t>& seeds, const ItemGrading& judging);

// The messages that reached a node long after newer ones had. Students seldom expect them, and the
// damage that they do often shows only seconds later, so a failure's explanation names them.
//
// Cost: the run is simulated once more, and its messages are sorted.

// A sentence for each of the few that were overtaken by most, in the order of their arrival.
std::vector<std::string> late_messages(const MessageLog& log);
// Those before the anomaly of a run that this runner made. Empty unless it was simulated.
std::vector<std::string> late_messages(const Runner& runner, const JudgedRun& run);

}  // namespace faultrig
