// From manifest and plan to the exact program of each node: placeholders, options, planted bugs.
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

// Where one node lives. All paths absolute.
struct NodePlace {
  std::string name;
  NodeAddress address;
  std::filesystem::path folder;  // log.txt, trace.jsonl and data/ are below

  std::filesystem::path data() const { return folder / "data"; }
  std::filesystem::path trace() const { return folder / "trace.jsonl"; }
  std::filesystem::path log() const { return folder / "log.txt"; }
};

// The programs of all nodes in order, without descriptors. {seed} is a function of the run's seed
// and the node, so that programs which only use it as given do not all draw the same numbers.
// Throws UsageError for unknown placeholders, options, bugs and nodes.
std::vector<NodeProgram> node_programs(const RunPlan& plan, const TargetManifest& manifest,
                                       const std::vector<NodePlace>& places,
                                       const std::filesystem::path& programs);

// In the same order, the programs that tell the system that these nodes join or leave it, each run
// on the machine of its node (live/node/member_order.hpp).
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

// An option's value as a command line has it: text as it is, all else as JSON.
std::string word_of(const Value& value);

// The LD_LIBRARY_PATH of programs that are unpacked in this folder; empty if they need none.
std::string library_path(const std::filesystem::path& packages);

// The programs outside this folder to which its links in programs/ lead.
std::vector<std::filesystem::path> programs_on_host(const std::filesystem::path& packages);

// What {NAME} stands for on every node and client: the target's options, and {packages}. Throws
// UsageError for an option of the plan that the target does not have.
std::map<std::string, std::string> option_values(const RunPlan& plan,
                                                 const TargetManifest& manifest);

// What {peers:FORM}, {others:FORM} and {address:NODE} stand for, on the node `self` or for whoever
// asks it; nothing for other names. Throws UsageError for a node that there is not.
std::optional<std::string> formed_value(const std::string& name, const std::string& form,
                                        const std::vector<NodePlace>& places,
                                        const std::string& self);

// Whether the manifest asks for more on a node than one program: see live/runner.
bool has_life(const TargetManifest& manifest);

// The file that exec would find; without a slash along PATH. Empty: none.
std::string find_program(const std::string& name);

// Throws EnvironmentError when the program is missing or not executable, naming the manifest.
void expect_executable(const NodeProgram& program, const TargetManifest& manifest);

}  // namespace faultrig::live
