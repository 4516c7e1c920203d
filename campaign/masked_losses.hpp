// Control runs for a run without a finding. In a counter, a bank or a queue, every update with an
// unknown outcome can make up for a lost one, and faults cause hundreds. These runs have few.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runner/runner.hpp"

namespace faultrig {

// What the control runs showed. `reason` is empty if none was needed, or all passed.
struct MaskedLosses {
  std::string reason = {};
  std::string check = {};  // that is in doubt in the original run; empty if a warning suffices
  std::optional<Trial> control = {};  // the control run that had a finding
  bool is_confirmed = false;          // false if the control's own load may explain that finding
};

// Makes each kind of control run a limited number of times per workload. It is thread-safe.
class MaskedLossControls {
 public:
  // Makes a run. It reports an error in RunResult::environment_error, and does not throw.
  using MakeRun = std::function<Trial(RunPlan, std::string_view kind)>;

  // Makes the control runs that `trial` calls for, up to the first that fails. `plain` is its plan
  // without instruments, with its faults as a script. `links` are those between its services, such
  // as "api -> db".
  MaskedLosses check(const Trial& trial, const RunPlan& plain, const Value::List& links,
                     const MakeRun& make);

 private:
  // Counts a run of this kind, and returns whether it is one of the first `max_runs`.
  bool take_turn(const std::string& workload, std::string_view kind, int max_runs);

  std::mutex mutex_;
  std::map<std::pair<std::string, std::string>, int> runs_;  // by workload and kind
};

}  // namespace faultrig
