#include "live/local/upgrade.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <filesystem>

#include "harness/errors.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {
namespace {

bool is_existing_path(const std::string& text) {
  std::error_code ignored;
  return text.starts_with('/') && std::filesystem::exists(text, ignored);
}

// Otherwise the node would fail to start in the middle of the run, and be blamed for it.
void expect_new_file(const std::string& old_word, const std::string& new_word,
                     const TargetManifest& manifest) {
  if (!is_existing_path(old_word) || !new_word.starts_with('/') || is_existing_path(new_word))
    return;
  throw EnvironmentError("cannot upgrade to", new_word, ENOENT,
                         "correct [upgrade] in " + manifest.file);
}

}  // namespace

RunPlan upgraded_plan(const RunPlan& plan, const TargetManifest& manifest) {
  std::map<std::string, std::string> values = option_values(plan, manifest);
  values["manifest"] = std::filesystem::absolute(manifest.file).parent_path().string();
  RunPlan upgraded = plan;
  for (const auto& [name, text] : manifest.upgrade) {
    const std::string value = substitute(text, values);
    expect_new_file(values.at(name), value, manifest);
    upgraded.target_options.set(name, value);
  }
  return upgraded;
}

void expect_new_files(const NodeProgram& old_program, const NodeProgram& new_program,
                      const TargetManifest& manifest) {
  expect_executable(new_program, manifest);
  for (std::size_t i = 0; i < old_program.words_within.size(); ++i) {
    expect_new_file(old_program.words_within[i], new_program.words_within.at(i), manifest);
  }
}

std::string build_name(const RunPlan& plan, const TargetManifest& manifest) {
  const std::map<std::string, std::string> values = option_values(plan, manifest);
  std::string name;
  for (const auto& option : manifest.upgrade) {
    name +=
        fmt::format("{}{} = {}", name.empty() ? "" : ", ", option.first, values.at(option.first));
  }
  return name;
}

}  // namespace faultrig::live
