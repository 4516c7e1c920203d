#include "campaign/grade/starter.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "campaign/grade/lab_files.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// The lines between @EACH@ and @END@ are repeated for each request.
std::string starter_program(const std::string& form, const Lab& lab, const fs::path& file) {
  constexpr std::string_view begin_marker = "@EACH@\n", end_marker = "@END@\n";
  const std::size_t begin = form.find(begin_marker), end = form.find(end_marker);
  const std::size_t inside = begin + begin_marker.size();
  std::string text = form.substr(0, begin);
  for (const std::string& request : lab.requests) {
    text += strings::replace_all(form.substr(inside, end - inside), "@REQUEST@", request);
  }
  text += form.substr(end + end_marker.size());
  return strings::replace_all(strings::replace_all(text, "@LAB@", lab.name), "@CLASS@",
                              file.stem().string());
}

}  // namespace

std::map<std::string, std::string> starter_files(const Lab& lab, const std::string& kit) {
  const auto program = std::ranges::find(lab.programs, kit, &LabProgram::kit);
  const fs::path folder = share_folder() / "kits" / kit;
  if (program == lab.programs.end()) {
    std::set<std::string> kits;
    for (const LabProgram& each : lab.programs) {
      if (fs::exists(share_folder() / "kits" / each.kit / "target.toml")) kits.insert(each.kit);
    }
    throw UsageError(fmt::format("the lab `{}` has no starter for `{}`", lab.name, kit),
                     kits.empty() ? "its task.md says what to submit"
                                  : fmt::format("it has one for {}", fmt::join(kits, ", ")));
  }
  std::map<std::string, std::string> files;
  for (const fs::path& file : files_of_kit(kit)) files[file] = read_file(folder / file);
  // A Go module is known by its go.mod, and its code is in another file.
  const bool is_module = program->file == "go.mod";
  if (is_module) files[program->file] = read_file(folder / program->file);
  const std::string code = is_module ? "main.go" : program->file;
  files[code] = starter_program(read_file(folder / starter_template), lab, code);
  const fs::path sheet = fs::path(lab.folder) / "task.md";
  if (fs::exists(sheet)) files["task.md"] = read_file(sheet);
  return files;
}

}  // namespace faultrig
