// Reads what is needed to replay or shrink a stored run: its plan, its target and its outcome.
#pragma once

#include <filesystem>
#include <string>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

struct StoredRun {
  std::filesystem::path folder;
  RunPlan plan;
  TargetManifest manifest;
  // The target as the folder's plan.toml names it. `plan.target` says where it is now, except for a
  // run in a VM, whose image keeps the old paths.
  std::string stored_target;
  std::string version;      // the release of faultrig that stored it
  std::string build;        // its build_id(); empty before release 0.4
  std::string digest;       // empty for a live run, and for one that never finished
  std::string interrupted;  // why it was cut short; empty when it was not
  std::string validity;     // "valid", "invalid" ...; empty when it was not checked
  std::string repeat_with;  // the command that repeats it
};

// Reads a run folder, or a link such as runs/latest. Searches for a target that has moved, unless
// `target` says where it is. Throws UsageError if `folder` is not a run folder.
StoredRun read_stored_run(const std::string& folder, const std::string& target = "");
// Throws UsageError unless the run is a simulation with a seed, so also for a run in a VM. The
// message says what can be done instead.
void expect_simulated(const StoredRun& run);

// Returns whether another release stored the run. Another build of this release counts too, since
// it may simulate differently.
bool is_of_another_release(const StoredRun& run);
// Returns "it was stored by faultrig 0.3.0, and this is 0.4.0", with the builds if only they
// differ.
std::string both_releases(const StoredRun& run);

// Returns advice, ending in a newline, for a run that this release simulates differently: which
// release can reproduce it, and what this one can still do with the folder.
std::string only_its_release_can(const std::string& what, const StoredRun& run);

}  // namespace faultrig
