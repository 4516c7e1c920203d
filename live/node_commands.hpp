// Builds each node's exact command from the manifest and the plan, filling in placeholders, options
// and planted bugs.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/client_network.hpp"
#include "live/spawn/wire.hpp"

namespace faultrig::live {

// A node's name, address and folder. All paths are absolute.
struct NodePlace {
  std::string name;
  NodeAddress address;
  std::filesystem::path folder;  // log.txt, trace.jsonl and data/ are below

  std::filesystem::path data() const { return folder / "data"; }
  std::filesystem::path trace() const { return folder / "trace.jsonl"; }
  std::filesystem::path log() const { return folder / "log.txt"; }
};

// Returns the programs of all nodes, in order and with their descriptors unset. {seed} is derived
// from the run's seed and the node, so that programs that use it directly do not all draw the same
// numbers. Throws UsageError for unknown placeholders, options, bugs and nodes.
std::vector<NodeProgram> node_programs(const RunPlan& plan, const TargetManifest& manifest,
                                       const std::vector<NodePlace>& places,
                                       const std::filesystem::path& programs);

// Returns, for each node in order, the program that announces its joining or leaving to the system.
// It runs on that node's host (live/node/member_order.hpp).
std::vector<NodeProgram> member_programs(const RunPlan& plan, const TargetManifest& manifest,
                                         const std::vector<NodePlace>& places,
                                         const std::filesystem::path& programs,
                                         MemberChange change);

// The program that runs an operator's action once, from the network of `node`.
NodeProgram action_program(const RunPlan& plan, const TargetManifest& manifest,
                           const std::vector<NodePlace>& places,
                           const std::filesystem::path& programs, const ManifestAction& action,
                           const NodePlace& node, const NodePlace& other);
// The program that asks `node` once, from its own network, to remove `other` from the system.
NodeProgram removal_program(const RunPlan& plan, const TargetManifest& manifest,
                            const std::vector<NodePlace>& places,
                            const std::filesystem::path& programs, const NodePlace& node,
                            const NodePlace& other);

// Formats an option's value for a command line: a string as it is, anything else as JSON.
std::string word_of(const Value& value);

// The LD_LIBRARY_PATH of programs that are unpacked in this folder; empty if they need none.
std::string library_path(const std::filesystem::path& packages);

// Returns the programs outside `packages` that the links in its programs/ folder point to.
std::vector<std::filesystem::path> programs_on_host(const std::filesystem::path& packages);

// Returns the placeholder values shared by all nodes and clients: the target's options, and
// {packages}. Throws UsageError if the plan sets an option that the target does not have.
std::map<std::string, std::string> option_values(const RunPlan& plan,
                                                 const TargetManifest& manifest);

// Expands {peers:FORM}, {others:FORM} or {address:NODE} for the node `self` or a client of it.
// Returns nothing for other names. Throws UsageError for an unknown node.
std::optional<std::string> formed_value(const std::string& name, const std::string& form,
                                        const std::vector<NodePlace>& places,
                                        const std::string& self);

// Returns whether a node is more than a single program, and so needs the supervisor of
// live/node/node_life.hpp.
bool has_life(const TargetManifest& manifest);

// Looks a name up in PATH, and returns an empty string if it is not there. A name with a slash is
// returned unchecked.
std::string find_program(const std::string& name);

// Throws EnvironmentError when the program is missing or not executable, naming the manifest.
void expect_executable(const NodeProgram& program, const TargetManifest& manifest);

}  // namespace faultrig::live
