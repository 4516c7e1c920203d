// The programs of a manifest with services. Each service is planned like a manifest of its own,
// whose nodes are its replicas, so {peers} and {nodes} never name another service.
//
// Recipes call their nodes n1, n2 and so on. They keep these names among themselves, in
// placeholders and in /etc/hosts, so that every recipe works unchanged.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "live/node_commands.hpp"

namespace faultrig::live {

// Returns each node's program, like node_programs, which it calls if the manifest has no services.
// Also throws EnvironmentError for a program that cannot be run.
std::vector<NodeProgram> service_programs(const RunPlan& plan, const TargetManifest& manifest,
                                          const std::vector<NodePlace>& places,
                                          const std::filesystem::path& programs);

// Returns the lines for the node's /etc/hosts that are needed in addition to the names of all
// nodes.
std::string service_aliases(const TargetManifest& manifest, const std::vector<NodePlace>& places,
                            const std::string& node);

}  // namespace faultrig::live
