#include "live/host/programs.hpp"

#include <fmt/format.h>

#include <fstream>
#include <map>
#include <set>

#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "live/disk/node_disk.hpp"
#include "live/host/plain_paths.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/node/member_tellers.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {

std::vector<OwnProgram> missing_own_programs(const std::filesystem::path& folder) {
  std::vector<OwnProgram> programs = {
      {"faultrig_agent", "database recipes, membership changes, remote hosts and Kubernetes"},
#ifdef FAULTRIG_HAS_FUSE
      {"faultrig_disk", "disk and power faults"},
#endif
      {"faultrig_stdio", "programs for Maelstrom or written with a kit"},
      {"faultrig_nodes", "live runs of the reference systems"},
      {"faultrig_holder", "containers"},
      {"faultrig_init", "clock faults in containers"},
      {"faultrig_helper", "containers on a bridge"},
      {"faultrig_guest", "--backend vm"},
      {"gate.so", "--backend vm"},
      {"faultrig_confine", "grading"},
      {"backtrace.so", "stack traces of native crashes"},
  };
  std::erase_if(programs, [&](const OwnProgram& program) {
    std::error_code ignored;
    return std::filesystem::exists(folder / program.name, ignored);
  });
  return programs;
}

void require_own_programs(const RunPlan& plan, const TargetManifest& manifest,
                          const std::filesystem::path& folder) {
  const BackendTraits traits = traits_of(plan.backend);
  std::set<std::string_view> needed;
  if (has_life(manifest) || may_change_members(plan, manifest) || traits.uses_remote_hosts) {
    needed.insert("faultrig_agent");
  }
  if (has_disk_faults(plan)) needed.insert("faultrig_disk");
  if (!behind_stdio(manifest.command).empty()) {
    needed.insert("faultrig_stdio");
  } else if (!manifest.command.empty() && manifest.command.front() == "{bin}/" + manifest.name &&
             !plan.has_own_manifest() && !std::filesystem::exists(folder / manifest.name)) {
    needed.insert("faultrig_nodes");
  }
  if (traits.runs_in_containers) {
    needed.insert({"faultrig_holder", "faultrig_init", "faultrig_helper"});
  }
  // Inside the VM, these two have done their work already.
  if (traits.runs_in_vm && !repeated_from_outside()) needed.insert({"faultrig_guest", "gate.so"});
  for (const OwnProgram& program : missing_own_programs(folder)) {
    if (!needed.contains(program.name)) continue;
    throw EnvironmentError("cannot find",
                           fmt::format("{}, which is needed for {}",
                                       (folder / program.name).string(), program.needed_for),
                           0, std::string(own_programs_remedy));
  }
}

std::vector<std::string> reference_node_names(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  std::ifstream list(folder / "node_names.txt");
  for (std::string name; list >> name;) names.push_back(name);
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    std::error_code missing;  // a copy of the folder may have hard links for the symbolic ones
    if (entry.path().filename() != "faultrig_nodes" &&
        std::filesystem::equivalent(entry, folder / "faultrig_nodes", missing)) {
      names.push_back(entry.path().filename());
    }
  }
  return names;
}

std::filesystem::path with_reference_nodes(const std::filesystem::path& folder) {
  if (!std::filesystem::exists(folder / "node_names.txt")) return folder;
  std::map<std::string, std::filesystem::path> links;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    links[entry.path().filename()] = entry.path();
  }
  for (const std::string& name : reference_node_names(folder)) {
    links[name] = folder / "faultrig_nodes";
  }
  return folder_of_links("bin", links);
}

}  // namespace faultrig::live
