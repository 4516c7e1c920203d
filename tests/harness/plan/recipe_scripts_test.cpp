// The bundled recipes pass paths and options to their scripts as arguments.
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/plan/manifest.hpp"

namespace faultrig {
namespace {

std::vector<std::string> shell_scripts_of(const TargetManifest& manifest) {
  std::vector<std::vector<std::string>> commands = {manifest.command,
                                                    manifest.setup,
                                                    manifest.bootstrap,
                                                    manifest.ready_command,
                                                    manifest.leader_command,
                                                    manifest.programs.version,
                                                    manifest.catch_up.command,
                                                    manifest.status.query.command,
                                                    manifest.membership.add.command,
                                                    manifest.membership.remove.command,
                                                    manifest.client.texts("command", {})};
  for (const NodeCommand& process : manifest.processes) commands.push_back(process.command);
  for (const ManifestAction& action : manifest.actions) commands.push_back(action.order.command);
  std::vector<std::string> scripts;
  for (const std::vector<std::string>& command : commands) {
    if (command.size() > 2 && command[0].ends_with("sh") && command[1] == "-c") {
      scripts.push_back(command[2]);
    }
  }
  return scripts;
}

TEST(RecipeScripts, contain_no_path_and_no_option_but_args) {
  std::size_t scripts = 0;
  const std::filesystem::path targets = std::filesystem::path(FAULTRIG_SOURCE_DIR) / "targets";
  for (const auto& folder : std::filesystem::directory_iterator(targets)) {
    if (!std::filesystem::exists(folder.path() / "target.toml")) continue;
    const TargetManifest manifest = read_manifest_file(folder.path() / "target.toml");
    std::vector<std::string> names = {"data", "trace", "manifest", "packages", "bin"};
    for (const auto& [name, entry] : manifest.options.entries()) {
      if (name != "args") names.push_back(name);
    }
    for (const std::string& script : shell_scripts_of(manifest)) {
      ++scripts;
      for (const std::string& name : names) {
        EXPECT_EQ(script.find("{" + name + "}"), std::string::npos) << manifest.name << script;
      }
    }
  }
  EXPECT_GT(scripts, 20U);
}

}  // namespace
}  // namespace faultrig
