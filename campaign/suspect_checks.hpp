// A run without faults is a control for the later runs of its campaign. If a mistake in the setup
// seems to make it violate a check, the same mistake explains their violations of that check, even
// where faults keep them from recognizing it. The check is trusted again once a run passes it.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "runner/runner.hpp"

namespace faultrig {

// The checks that the setup seems to violate by itself. It is thread-safe.
class SuspectChecks {
 public:
  // Notes which checks a completed run has cast doubt on, and which it has passed.
  void learn_from(const Trial& trial);

  // Returns the mistake that would explain a violation of `check` in this run, or "" if none would.
  std::string mistake_behind(const std::string& check, const Trial& trial) const;

 private:
  using CheckAndWorkload = std::pair<std::string, std::string>;
  // The workload is empty for checks that look at the nodes instead of the history.
  static CheckAndWorkload key_of(const std::string& check, const Trial& trial);

  mutable std::mutex mutex_;
  std::map<CheckAndWorkload, std::string> mistakes_;
};

}  // namespace faultrig
