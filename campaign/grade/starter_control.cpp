#include "campaign/grade/starter_control.hpp"

#include <fmt/format.h>

#include <cctype>

#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/submission.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// Addresses differ between programs.
std::string without_hex_digits(std::string text) {
  std::erase_if(text, [](unsigned char c) { return std::isxdigit(c) != 0; });
  return text;
}

std::string failure_of_starter(const Lab& lab, const LabProgram& program, const fs::path& folder,
                               const std::string& group) {
  fs::remove_all(folder);
  for (const auto& [name, text] : starter_files(lab, program.kit)) {
    fs::create_directories((folder / "starter" / name).parent_path());
    write_file(folder / "starter" / name, text);
  }
  const BuiltSubmission built = build_submission(lab, folder / "starter", folder, group);
  if (!built.refusal.empty() || !built.missing_tool.empty() || !built.staff_problem.empty()) {
    return built.refusal;
  }
  try {
    make_item_runners(lab.items.front(), built.manifest);
  } catch (const EnvironmentError& error) {
    return error.hint;
  }
  return "";
}

}  // namespace

std::string why_starter_fails_too(const Lab& lab, const LabProgram& program,
                                  const std::string& failure, const fs::path& folder,
                                  const std::string& group) {
  if (program.kit.empty() || program.has_threads ||
      !fs::exists(share_folder() / "kits" / program.kit / starter_template))
    return "";
  try {
    const std::string own = failure_of_starter(lab, program, folder, group);
    if (own.empty() || without_hex_digits(own) != without_hex_digits(failure)) return "";
  } catch (const UsageError&) {
    return "";  // the starter does not fit this lab, so it shows nothing
  }
  return "the lab's own starter fails in the same way, so check the lab's `build`, `command` and "
         "[limits]. " +
         failure;
}

}  // namespace faultrig
