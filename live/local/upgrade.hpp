// The second build of a system. A manifest's [upgrade] gives some options new values, so an
// upgraded node is the node of another plan.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/node_commands.hpp"
#include "live/spawn/wire.hpp"

namespace faultrig::live {

// Returns the plan with the values of [upgrade] applied. Throws EnvironmentError if a new value is
// a path that does not exist, while the old one does.
RunPlan upgraded_plan(const RunPlan& plan, const TargetManifest& manifest);

// Throws EnvironmentError if the new build lacks a program or file that the old one has.
void expect_new_files(const NodeProgram& old_program, const NodeProgram& new_program,
                      const TargetManifest& manifest);

// Throws UsageError if [upgrade] has new values that reach no node.
void expect_new_build(const RunPlan& plan, TargetManifest manifest,
                      const std::vector<NodePlace>& places, const std::filesystem::path& programs);

// Describes a build by the values that the plan gives to the options of [upgrade]: "etcd =
// /opt/3.5/etcd".
std::string build_name(const RunPlan& plan, const TargetManifest& manifest);

}  // namespace faultrig::live
