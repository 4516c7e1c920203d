// The programs that tell a system of nodes that join or leave it, as the clusters of live runs
// start them beside those of the nodes (live/node/member_order.hpp).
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

// Whether the faults of the plan may need them.
bool may_change_members(const RunPlan& plan, const TargetManifest& manifest);

// "n3-members".
std::string teller_of(const NodeName& node);

// By node and change; empty where no fault needs them. As node_programs.
using MemberPrograms = std::map<std::pair<NodeName, MemberChange>, NodeProgram>;
MemberPrograms plan_tellers(const RunPlan& plan, const TargetManifest& manifest,
                            const std::vector<NodePlace>& places,
                            const std::filesystem::path& programs);

// The last line of what it wrote, once it has ended well; nothing while it runs. Throws
// EnvironmentError when it ended otherwise.
std::optional<std::string> answer_of(const NodeStatus& teller, const NodeName& node,
                                     const std::vector<std::string>& last_lines);

}  // namespace faultrig::live
