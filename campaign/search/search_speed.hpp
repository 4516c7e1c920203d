// Chooses how fast the clocks of a live search run, and whether its threads can be stalled.
//
// The speed follows from the CPU that a fault-free run used at normal speed, and from the time that
// a restart takes. A probe, which is the same run at that speed, must then do as well. Later, runs
// whose threads wait too long for a processor halve the speed.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "runner/runner.hpp"

namespace faultrig {

class SearchSpeed {
 public:
  struct Probe {
    int speed = 1;
    bool has_stalls = false;
  };

  // `normal` is the fault-free run. `given` is a speed that must not be changed. `restart` is how
  // long a node takes to start again.
  SearchSpeed(const Trial& normal, std::optional<int> given, bool wants_stalls,
              Duration restart = {});

  // Returns the settings to try next, or nothing once the speed is chosen.
  std::optional<Probe> next_probe() const;
  // Evaluates the run made with the settings of `next_probe`. If it did as well as the run at
  // normal speed, the settings are chosen; otherwise the search goes on without stalls or at a
  // lower speed.
  void learn_from_probe(const Trial& probe);
  // Halves the speed, unless it is fixed, if most recent runs were short of CPU.
  void learn_from_run(const RunRecord& record);
  // Goes back to normal speed after this unconfirmed finding. Returns false if the speed is fixed.
  bool distrust_fast_clocks(const Finding& finding);

  int speed() const { return speed_; }
  bool allows_stalls() const { return allows_stalls_; }
  // How the last probe with stalls misbehaved; empty if it did not.
  const std::string& obstacle() const { return obstacle_; }
  // What was chosen and why, as a sentence; empty if there was no choice.
  const std::string& note() const { return note_; }

 private:
  // Returns the probe's first warning of a kind that the normal run lacked, or an empty string.
  std::string new_warning(const Trial& probe) const;
  // Describes how the probe did worse than the normal run, or returns an empty string.
  std::string misbehavior(const Trial& probe) const;

  RunResult normal_;
  std::vector<std::string> normal_warnings_;
  bool is_given_;
  int speed_ = 1;
  bool allows_stalls_ = false;
  std::deque<Probe> probes_;
  std::deque<bool> starved_;  // for each recent run at this speed, whether it was short of CPU
  std::string obstacle_, note_;
};

// Returns a key for grouping warnings: those that begin alike, apart from numbers, get the same.
std::string kind_of_warning(std::string warning);

}  // namespace faultrig
