// Control runs for a run without a finding. In a counter, a bank or a queue, every update with an
// unknown outcome can make up for a lost one, and faults cause hundreds. These runs have few.
// A bank that never declines can also hide lost transfers among those that lacked funds, and a
// restart can empty a cache that still has deleted values.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "campaign/control_result.hpp"

namespace faultrig {

// Makes each kind of control run a limited number of times per workload. It is thread-safe.
class MaskedLossControls {
 public:
  // Makes the control runs that `trial` calls for, up to the first that fails. `plain` is its plan
  // without instruments, with its faults as a script. `links` are those between its services, such
  // as "api -> db".
  ControlResult check(const Trial& trial, const RunPlan& plain, const Value::List& links,
                      const MakeControlRun& make);

 private:
  // Makes control runs in which every transfer has funds, if the bank may have ignored others.
  ControlResult check_funded_transfers(const Trial& trial, RunPlan plan, const Value::List& links,
                                       const MakeControlRun& make);
  // Makes a control run without faults, if deleted values were read and nodes were restarted.
  ControlResult check_deleted_values(const Trial& trial, RunPlan plan, const MakeControlRun& make);
  // The part of `check` for updates with unknown outcomes.
  ControlResult check_unknown_outcomes(const Trial& trial, const RunPlan& plain,
                                       const Value::List& links, const MakeControlRun& make);
  // Counts a run of this kind, and returns whether it is one of the first `max_runs`.
  bool take_turn(const std::string& workload, std::string_view kind, int max_runs);

  std::mutex mutex_;
  std::map<std::pair<std::string, std::string>, int> runs_;  // by workload and kind
};

}  // namespace faultrig
