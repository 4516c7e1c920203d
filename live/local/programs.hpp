// The programs of local nodes beyond a manifest's one command: those of services, and the second
// build for upgrades.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/node_commands.hpp"
#include "live/spawn/wire.hpp"

namespace faultrig::live {

// The programs of a manifest with services. Each service is planned like a manifest of its own,
// whose nodes are its replicas, so {peers} and {nodes} never name another service.
//
// Recipes call their nodes n1, n2 and so on. They keep these names among themselves, in
// placeholders and in /etc/hosts, so that every recipe works unchanged.

// Returns each node's program, like node_programs, which it calls if the manifest has no services.
// Also throws EnvironmentError for a program that cannot be run.
std::vector<NodeProgram> service_programs(const RunPlan& plan, const TargetManifest& manifest,
                                          const std::vector<NodePlace>& places,
                                          const std::filesystem::path& programs);

// Returns the lines for the node's /etc/hosts that are needed in addition to the names of all
// nodes.
std::string service_aliases(const TargetManifest& manifest, const std::vector<NodePlace>& places,
                            const std::string& node);

// The second build of a system. A manifest's [upgrade] gives some options new values, so an
// upgraded node is the node of another plan.

// Returns the plan with the values of [upgrade] applied. Throws EnvironmentError if a new value is
// a path that does not exist, while the old one does.
RunPlan upgraded_plan(const RunPlan& plan, const TargetManifest& manifest);

// Throws EnvironmentError if the new build lacks a program or file that the old one has.
void expect_new_files(const NodeProgram& old_program, const NodeProgram& new_program,
                      const TargetManifest& manifest);

// Describes a build by the values that the plan gives to the options of [upgrade]: "etcd =
// /opt/3.5/etcd".
std::string build_name(const RunPlan& plan, const TargetManifest& manifest);

}  // namespace faultrig::live
