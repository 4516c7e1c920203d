// The backends that run real processes: one plain table, for whoever picks, lists or makes one.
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
  UndoJournal& journal;                   // told of everything outside the folder before it is made
  std::function<bool()> is_cancelled = [] { return false; };  // ends long waits early
};

// What a plan says of the backend it names, understood.
struct ReadyBackend {
  // Machines and network are up when it returns; no node runs yet.
  std::function<std::unique_ptr<LiveCluster>(const ClusterParts& parts)> make;
  std::optional<int> machines = {};  // how many nodes they can take; nothing: as many as wanted
  // Set if the plan asks for a dry run, which prints what `make` would create.
  std::function<void()> dry_run = nullptr;
};

struct Backend {
  std::string name;  // as in `--backend` and in harness/backend_traits.hpp
  std::string summary;
  // Runs inside run_in_sandbox, which ends with everything in it.
  bool is_sandboxed;
  // Why no cluster of it can do that, and what would make it possible; empty when some can.
  std::string (*cannot)(Capability capability);
  // The same for some of its clusters only, said with which; nullptr: all are alike.
  std::string (*sometimes_cannot)(Capability capability) = nullptr;
  // Throws UsageError for what is wrong in the plan's table of that name, whichever backend runs.
  void (*check_options)(const RunPlan& plan);
  // Throws UsageError for what is wrong in that table or missing, where this backend is to run.
  ReadyBackend (*read)(const RunPlan& plan);
  // What the machine offers it, beside what probe_machine tries, by doing. May be nullptr.
  std::vector<Probe> (*probe)(const std::filesystem::path& programs) = nullptr;
  // Removes what dead runs left outside this machine's namespaces; a line about each thing. May be
  // nullptr: nothing is ever left. `runs` holds the run folders.
  std::vector<std::string> (*clean)(const std::filesystem::path& runs) = nullptr;
};

const std::vector<Backend>& backends();
// nullptr when there is none of that name.
const Backend* find_backend(const std::string& name);

}  // namespace faultrig::live
