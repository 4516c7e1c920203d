// The table of the backends that run real processes.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/store.hpp"
#include "live/client_network.hpp"
#include "live/journal.hpp"
#include "live/probes.hpp"

namespace faultrig::live {

// What a backend needs to set up the nodes of one run.
struct ClusterParts {
  const RunPlan& plan;
  const TargetManifest& manifest;
  const RunFolder& folder;
  const std::filesystem::path& programs;  // what {bin} stands for
  UndoJournal& journal;  // records everything outside the folder before it is created
  std::function<bool()> is_cancelled = [] { return false; };  // ends long waits early
};

// A backend whose options have been read from a plan.
struct ReadyBackend {
  // Creates the cluster. Its hosts and network are then up, but no node is running yet.
  std::function<std::unique_ptr<LiveCluster>(const ClusterParts& parts)> make;
  std::optional<int> machines = {};  // the maximum number of nodes; nullopt if unlimited
  // Set if the plan asks for a dry run, which prints what `make` would create.
  std::function<void()> dry_run = nullptr;
};

struct Backend {
  std::string name;  // as in `--backend` and in harness/backend_traits.hpp
  std::string summary;
  // Whether it runs inside `run_in_sandbox`, whose end kills everything in it.
  bool is_sandboxed;
  // Returns why the backend never supports a capability, with a remedy, or an empty string if some
  // of its clusters do.
  std::string (*cannot)(Capability capability);
  // Returns which of its clusters lack a capability that others have, and why. Null if all are
  // alike.
  std::string (*sometimes_cannot)(Capability capability) = nullptr;
  // Throws UsageError for a mistake in the plan's table for this backend, whichever backend is
  // selected.
  void (*check_options)(const RunPlan& plan);
  // Reads that table when this backend is selected. Throws UsageError for a wrong or missing
  // setting.
  ReadyBackend (*read)(const RunPlan& plan);
  // Tests what the backend needs from this host, beyond what `probe_machine` tests. May be null.
  std::vector<Probe> (*probe)(const std::filesystem::path& programs) = nullptr;
  // Removes what dead runs have left outside this host's namespaces, and returns a line for each
  // item. `runs` holds the run folders. Null if the backend never leaves anything.
  std::vector<std::string> (*clean)(const std::filesystem::path& runs) = nullptr;
};

const std::vector<Backend>& backends();
// Returns nullptr if no backend has that name.
const Backend* find_backend(const std::string& name);

}  // namespace faultrig::live
