#include "cli/init_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/starter.hpp"
#include "cli/grade/lending.hpp"
#include "cli/init_suite.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

fs::path kits_folder() { return share_folder() / "kits"; }

// A kit's manifest says above `command` how to build the example, where there is something to
// build.
std::string build_command(const fs::path& manifest) {
  const std::string text = read_file(manifest);
  const auto at = text.find("\n# ");
  return at == std::string::npos ? "" : text.substr(at + 3, text.find('\n', at + 1) - at - 3);
}

void make_folder(const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) throw EnvironmentError("cannot make", folder.string(), error.value());
}

std::map<std::string, std::string> files_to_write(const InitFlags& flags) {
  if (!flags.lab.empty()) {
    const GradingTools tools = grading_tools();
    return starter_files(find_lab(flags.lab, tools), flags.language, tools);
  }
  const fs::path kit = kits_folder() / flags.language;
  std::map<std::string, std::string> files;
  for (const auto& entry : fs::recursive_directory_iterator(kit)) {
    if (!entry.is_regular_file() || entry.path().filename() == starter_template) continue;
    files[entry.path().lexically_relative(kit)] = read_file(entry.path());
  }
  if (files.size() ==
      files_of_kit(flags.language, grading_tools()).size() + 1) {  // and target.toml
    throw UsageError("the student edition of faultrig has no examples",
                     fmt::format("start from a lab: faultrig init {} --lab NAME", flags.language));
  }
  return files;
}

}  // namespace

std::vector<std::string> kit_languages() {
  std::vector<std::string> languages;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(kits_folder(), missing)) {
    // The kit `mit` is for grading only, and has no example.
    if (fs::exists(entry.path() / "target.toml")) languages.push_back(entry.path().filename());
  }
  std::sort(languages.begin(), languages.end());
  return languages;
}

ExitCode init_command(const InitFlags& flags) {
  if (flags.language.empty()) {
    if (!flags.lab.empty()) {
      throw UsageError("--lab needs a language",
                       "for example: faultrig init python --lab " + flags.lab);
    }
    fmt::print("{}", to_words(init_suite(flags.folder)));
    return ExitCode::valid;
  }
  const std::vector<std::string> languages = kit_languages();
  const std::string known = fmt::format("there are {}", fmt::join(languages, ", "));
  if (std::find(languages.begin(), languages.end(), flags.language) == languages.end()) {
    throw UsageError(fmt::format("there is no kit for `{}`", flags.language),
                     did_you_mean(flags.language, languages, known));
  }
  const fs::path folder = flags.folder, kit = kits_folder() / flags.language;
  for (const auto& [name, text] : files_to_write(flags)) {
    const fs::path copy = folder / name;
    make_folder(copy.parent_path());
    const bool is_there = fs::exists(copy);
    if (!is_there) write_file(copy, text);
    fmt::print("{:<8} {}\n", is_there ? "kept" : "written", copy.lexically_normal().string());
  }
  fmt::print("\nNext:\n");
  if (folder != ".") fmt::print("  cd {}\n", folder.string());
  if (!flags.lab.empty()) {
    const bool is_folder = fs::exists(fs::path(flags.lab) / "lab.toml");
    fmt::print("  faultrig grade {} .\n", is_folder ? fs::absolute(flags.lab).string() : flags.lab);
    return ExitCode::valid;
  }
  if (const std::string build = build_command(kit / "target.toml"); !build.empty()) {
    fmt::print("  {}\n", build);
  }
  const bool is_stepped = flags.language != "python-threads";
  fmt::print("  faultrig run ./target.toml{}\n", is_stepped ? " --backend sim" : "");
  return ExitCode::valid;
}

}  // namespace faultrig
