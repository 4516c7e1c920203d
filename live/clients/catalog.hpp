// The protocols that clients speak: one table.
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
  std::vector<std::string> workloads;  // that it has words for; empty: all
  std::vector<Key> options;            // in [client], beside those that all have
  // nullptr: this build lacks the library, whose Debian package is `package`.
  ClientMaker (*make)(const ClientSettings& settings) = nullptr;
  std::string package = {};
};
const std::vector<ClientProtocol>& client_protocols();

// What is needed once the run has its folder: where programs of clients may write what they have to
// say.
using ClientSetup = std::function<ClientMaker(const std::filesystem::path& log)>;

// What manifest and plan say of the clients; nullptr where they speak JSON lines. Throws
// UsageError, with its place.
ClientSetup read_clients(const TargetManifest& manifest, const RunPlan& plan,
                         std::shared_ptr<ClientRun> run = nullptr);

// The optional operations for which an HTTP client has no template. They count as unsupported.
std::vector<std::string> operations_without_template(const TargetManifest& manifest,
                                                     const RunPlan& plan);

// What the database allows and forbids at the isolation level that its clients ask for, in a
// sentence; empty where nothing has to be known.
std::string isolation_note(const TargetManifest& manifest, const RunPlan& plan,
                           const ClientRun& run);

}  // namespace faultrig::live
