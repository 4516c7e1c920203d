// Control runs for acknowledged updates that the final reads lack. A history cannot tell these
// harmless causes from a loss, so each has an experiment:
//
// - The list is cut off at a page size. It then stops at the same length without the faults, and a
//   restart of the services, which revives a stuck worker, does not make it grow. The same
//   holds if all requests share an idempotency key, so that only the first takes effect.
// - A read returns only the last page. Its rows then also leave, a page at a time, without faults.
// - A queue holds an interrupted job for a lease of minutes or hours. The jobs that the faults
//   leave behind then arrive once all clocks are set ahead. If the run's own faults leave none
//   behind this time, a second run kills the workers while they are busy. The rows that remain in
//   an eventual invariant get the same experiment. If no control run can set the clocks, as
//   on a backend without clock faults, a worker's missing jobs stay unconfirmed.
// - One lease holds up all work, and a kill or a lost reply has left it behind. Kills of the busy
//   workers then stop the work too, until the clocks are set ahead. A short run with only the kills
//   comes first, since most workers survive them.
//
// Updates that a system refuses after healing have a harmless cause too: it may be full, or its
// credentials may have expired. It then stops accepting them without the faults as well.
//
// These runs only measure. They inject kills and clock jumps that the user did not ask for, so
// their own findings are not reported.
//
// Cost: for a campaign, up to two runs for each length at which a list stops, one for the last
// page, four for leases, two for remaining rows, and one for each error with which updates are
// refused.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "runner/runner.hpp"

namespace faultrig {

// Returns whether the finding says that acknowledged updates of a list are missing, that a system
// which serves reads accepts no more updates, or that faults left rows in an eventual invariant.
bool is_about_missing_work(const Finding& finding, const RunRecord& record);

// Looks for harmless causes of missing updates. It remembers its results, and is thread-safe.
class MissingWorkControls {
 public:
  // Makes a control run. The purpose completes "a control run ...".
  using MakeRun = std::function<Trial(RunPlan plan, std::string_view purpose)>;

  // Returns a harmless cause of the missing updates and what to do about it, as a clause, or an
  // empty string if there is none. `plain` repeats the run at normal speed, with its faults as a
  // script.
  std::string harmless_cause(const Finding& finding, const Trial& trial, const RunPlan& plain,
                             const TargetManifest& manifest, const MakeRun& make);
  // Returns whether a control run has shown that the queue holds interrupted jobs for long.
  bool has_long_lease();

  // For a run whose list stopped at a usual page size: if a control run shows a longer list,
  // repeats the run without allowing for pages, and returns that. It does so once for each length.
  std::optional<Trial> repeat_if_unpaged(const Trial& trial, const RunPlan& plain,
                                         const MakeRun& make);

 private:
  // Does the work of `harmless_cause` for refused updates, by repeating the run without faults.
  std::string cause_of_refusals(const Trial& trial, const RunPlan& plain, const MakeRun& make);
  // The same for work that has stopped altogether. The caller holds `mutex_`.
  std::string cause_of_stall(const Trial& trial, const RunPlan& plain,
                             const TargetManifest& manifest, const MakeRun& make);
  // The same for the rows that remain in an eventual invariant.
  std::string cause_of_remaining_rows(const Trial& trial, const RunPlan& plain,
                                      const TargetManifest& manifest, const MakeRun& make);
  // Returns a `make` that notes whether its runs set the clocks ahead.
  MakeRun noting_clock_jumps(const MakeRun& make);
  // For missing work that no lease has explained: returns a cause if none could be looked for.
  std::string untested_lease(const TargetManifest& manifest, std::string_view deadline) const;

  std::mutex mutex_;  // is held during a control run
  // for each length at which a list stopped, whether it is a page size
  std::map<std::size_t, bool> is_cap_;
  std::optional<bool> shows_last_page_;      // unset until a control run has decided it
  std::optional<bool> has_long_lease_;       // unset until a control run has decided it
  std::optional<bool> has_exclusive_lease_;  // likewise, for one that holds up all work
  std::optional<bool> has_leased_rows_;      // likewise, for the rows of eventual invariants
  std::optional<bool> survives_kills_;       // likewise
  int lease_runs_ = 0;
  bool has_set_clocks_ = false;  // in any control run
  // Maps an error, without its digits, to the error with which the control run's updates were
  // finally refused, or to an empty string if they were not.
  std::map<std::string, std::string> limits_;
};

}  // namespace faultrig
