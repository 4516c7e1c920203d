#include "live/node/member_tellers.hpp"

#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"

namespace faultrig::live {

bool may_change_members(const RunPlan& plan, const TargetManifest& manifest) {
  return manifest.membership.is_given() && may_need(Capability::members, fault_words(plan));
}

std::string teller_of(const NodeName& node) { return node + "-members"; }

MemberPrograms plan_tellers(const RunPlan& plan, const TargetManifest& manifest,
                            const std::vector<NodePlace>& places,
                            const std::filesystem::path& programs) {
  MemberPrograms all;
  if (!may_change_members(plan, manifest)) return all;
  for (const MemberChange change : {MemberChange::add, MemberChange::remove}) {
    for (NodeProgram& program : member_programs(plan, manifest, places, programs, change)) {
      const NodeName node = program.name;
      program.name = teller_of(node);
      all.emplace(std::pair(node, change), std::move(program));
    }
  }
  return all;
}

std::optional<std::string> answer_of(const NodeStatus& teller, const NodeName& node,
                                     const std::vector<std::string>& last_lines) {
  if (teller.state == NodeState::running || teller.state == NodeState::paused) return std::nullopt;
  std::string said = last_lines.empty() ? "" : last_lines.back();
  if (said == data_reset_line) said.clear();
  if (teller.state == NodeState::exited && teller.how == "exit 0") return said;
  throw EnvironmentError("cannot change the cluster membership of",
                         "node " + node + ": " + teller.how, 0,
                         said.empty() ? "see members.txt in its folder" : said);
}

}  // namespace faultrig::live
