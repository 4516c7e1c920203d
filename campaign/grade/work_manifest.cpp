#include "campaign/grade/work_manifest.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <set>

#include "campaign/grade/kept_grades.hpp"
#include "harness/plan/toml_reader.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char* keys_for_threads = R"(
[node.environment]
FAULTRIG_TRACE = "{trace}"
FAULTRIG_ADDRESSES = "{peers:NAME=ADDRESS}"
PYTHONDONTWRITEBYTECODE = "1"
)";

// In a manifest braces are placeholders.
std::string without_placeholders(const std::string& word) {
  std::string text;
  for (const char c : word) text.append(c == '{' || c == '}' ? 2 : 1, c);
  return text;
}

Value::List confined_words(const LabProgram& program, const Confinement& limits) {
  Value::List words;
  for (const std::string& word : confined_command((programs_folder() / confining_program).string(),
                                                  limits, program.command)) {
    words.emplace_back(without_placeholders(word));
  }
  return words;
}

// A live node works in the folder of its data, so files of the work are named in full.
Value::List live_words(const LabProgram& program, const fs::path& work) {
  Value::List words;
  for (const std::string& word : program.command) {
    const bool is_of_machine = words.empty() && word.find('/') == std::string::npos;
    std::error_code ignored;
    const bool is_of_work =
        !is_of_machine && fs::path(word).is_relative() && fs::exists(work / word, ignored);
    words.emplace_back((is_of_work ? "{manifest}/work/" : "") + without_placeholders(word));
  }
  return words;
}

}  // namespace

std::string manifest_of_work(const Lab& lab, const LabProgram& program, const Confinement& limits) {
  std::set<std::string> workloads;
  for (const LabItem& item : lab.items) {
    for (std::size_t i = 0; i < item.plan_count(); ++i) workloads.insert(item.plan_at(i).workload);
  }
  const Value command(program.has_threads ? live_words(program, limits.folder)
                                          : confined_words(program, limits));
  std::string text = fmt::format(
      "name = {}\nworkloads = {}\n\n[node]\ncommand = {}\nstdio = true\n",
      toml_value(Value(lab.name)),
      toml_value(Value(Value::List(workloads.begin(), workloads.end()))), toml_value(command));
  if (program.has_threads && !lab.is_live) text += "user = 1000\n";
  if (program.has_threads) text += keys_for_threads;
  if (!lab.leader.empty()) {
    text += fmt::format("\n[roles]\nleader = {}\none_leader_per_term = false\n",
                        toml_value(Value(lab.leader)));
  }
  // The items of a lab say what is checked, and have their own tests of recovery.
  return text + "\n[crashes]\nrestart = false\nbacktrace = false\n\n[recovery]\ncheck = false\n";
}

// Items with the same arguments share a manifest, and so a pool of processes.
std::string manifest_of_item(const LabItem& item, const std::string& manifest) {
  if (item.arguments.empty()) return manifest;
  const std::uint64_t digest = digest_of(fmt::format("{}", fmt::join(item.arguments, "\n")));
  return fs::path(manifest).replace_filename(fmt::format("target-{:016x}.toml", digest)).string();
}

}  // namespace faultrig
