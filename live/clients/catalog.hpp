// The table of built-in client protocols, and the choice of a run's client from its manifest.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/plan/keys/key.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/clients/client_settings.hpp"

namespace faultrig::live {

struct ClientProtocol {
  std::string name;                    // "redis"
  std::string summary;                 // one sentence
  std::vector<std::string> workloads;  // the workloads that it supports; empty: all
  std::vector<Key> options;            // its keys in [client], besides the common ones
  // nullptr: this build lacks the library, whose Debian package is `package`.
  ClientMaker (*make)(const ClientSettings& settings) = nullptr;
  std::string package = {};
};
const std::vector<ClientProtocol>& client_protocols();

// Returns the client factory once the run has its folder. `log` is the file for the standard error
// of client programs.
using ClientSetup = std::function<ClientMaker(const std::filesystem::path& log)>;

// Reads the client configuration of the manifest and the plan. Returns nullptr for the default JSON
// lines client. Throws UsageError with the location of a mistake.
ClientSetup read_clients(const TargetManifest& manifest, const RunPlan& plan,
                         std::shared_ptr<ClientRun> run = nullptr);

// The optional operations for which an HTTP client has no template. They count as unsupported.
std::vector<std::string> operations_without_template(const TargetManifest& manifest,
                                                     const RunPlan& plan);

// Returns a sentence on what the database allows and forbids at the clients' isolation level, or an
// empty string if there is nothing to point out.
std::string isolation_note(const TargetManifest& manifest, const RunPlan& plan,
                           const ClientRun& run);

}  // namespace faultrig::live
