#include "live/local/upgrade.hpp"

#include <fmt/format.h>

#include <algorithm>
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
  const auto words =
      old_program.words_within.empty() ? &NodeProgram::command : &NodeProgram::words_within;
  // The old command may have got a launcher in front of it.
  const std::vector<std::string>&old_words = old_program.*words, &new_words = new_program.*words;
  for (std::size_t i = 1; i <= std::min(old_words.size(), new_words.size()); ++i) {
    expect_new_file(old_words[old_words.size() - i], new_words[new_words.size() - i], manifest);
  }
}

void expect_new_build(const RunPlan& plan, TargetManifest manifest,
                      const std::vector<NodePlace>& places, const std::filesystem::path& programs) {
  // A runner's command holds the files too, but it writes them only at the first start.
  manifest.files.clear();
  for (Service& service : manifest.services) service.node.files.clear();
  const RunPlan upgraded = upgraded_plan(plan, manifest);
  const auto is_same = [](const NodeProgram& one, const NodeProgram& other) {
    return one.command == other.command && one.environment == other.environment;
  };
  if (build_name(plan, manifest) == build_name(upgraded, manifest) ||
      !std::ranges::equal(node_programs(plan, manifest, places, programs),
                          node_programs(upgraded, manifest, places, programs), is_same)) {
    return;
  }
  throw UsageError("[upgrade] changes no node's command or environment",
                   "it does not affect [[node.files]], so let the option choose between two files",
                   manifest.file);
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
