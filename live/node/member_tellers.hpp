// Plans the programs that announce a membership change to the tested system, here called tellers,
// and reads their results. A live cluster runs them beside the nodes' own programs
// (live/node/member_order.hpp).
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/run/member_log.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {

// Returns whether the plan's faults may add or remove members.
bool may_change_members(const RunPlan& plan, const TargetManifest& manifest);

// Returns the name of the program that announces the node's membership changes: "n3-members".
std::string teller_of(const NodeName& node);

using MemberPrograms = std::map<std::pair<NodeName, MemberChange>, NodeProgram>;
// Returns the teller for each node and kind of change, or none if no fault changes the membership.
// Throws as node_programs does.
MemberPrograms plan_tellers(const RunPlan& plan, const TargetManifest& manifest,
                            const std::vector<NodePlace>& places,
                            const std::filesystem::path& programs);

// Returns the teller's last line of output once it has succeeded, or nothing while it runs. Throws
// EnvironmentError if it has failed.
std::optional<std::string> answer_of(const NodeStatus& teller, const NodeName& node,
                                     const std::vector<std::string>& last_lines);

}  // namespace faultrig::live
