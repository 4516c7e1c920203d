#include "cli/init_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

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

std::vector<fs::path> files_in(const fs::path& folder) {
  std::vector<fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file()) files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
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
  make_folder(folder);
  for (const fs::path& file : files_in(kit)) {
    const fs::path copy = folder / file.lexically_relative(kit);
    make_folder(copy.parent_path());
    const bool is_there = fs::exists(copy);
    if (!is_there) write_file(copy, read_file(file));
    fmt::print("{:<8} {}\n", is_there ? "kept" : "written", copy.lexically_normal().string());
  }
  fmt::print("\nNext:\n");
  if (folder != ".") fmt::print("  cd {}\n", folder.string());
  if (const std::string build = build_command(kit / "target.toml"); !build.empty()) {
    fmt::print("  {}\n", build);
  }
  const bool is_stepped = flags.language != "python-threads";
  fmt::print("  faultrig run ./target.toml{}\n", is_stepped ? " --backend sim" : "");
  return ExitCode::valid;
}

}  // namespace faultrig
