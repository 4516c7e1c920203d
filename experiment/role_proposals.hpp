// Proposes patterns for [roles] and [catch_up] from the logs of a run without faults. It looks for
// lines that resemble those of well-known Raft libraries, turns each into a pattern of its own
// words, and keeps a pattern only if the logs show no violation under it. A position must also have
// advanced on every node.
//
// Cost: a few matches for each line of the first megabyte of each log.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"

namespace faultrig {

struct RoleProposal {
  std::string table, key, pattern;
  std::string example;  // a line that it matches
};

// Returns patterns for the keys that the manifest lacks. `logs` has the text of each node's log.
std::vector<RoleProposal> propose_roles(const TargetManifest& manifest,
                                        const std::map<std::string, std::string>& logs);

// The proposals for the logs in a run folder, as text for the terminal; empty if there are none.
std::string role_advice(const TargetManifest& manifest, const std::filesystem::path& run);

}  // namespace faultrig
