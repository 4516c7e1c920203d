// `faultrig show RUN`: opens the report of a run in the user's browser.
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "checkers/history/shown_text.hpp"
#include "cli/commands.hpp"
#include "harness/errors.hpp"
#include "live/host/child_command.hpp"
#include "live/host/programs.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// BROWSER is what the reader chose; xdg-open needs a display. Empty where there is neither.
std::string browser() {
  const auto value_of = [](const char* name) {
    const char* const value = std::getenv(name);
    return std::string(value == nullptr ? "" : value);
  };
  if (std::string chosen = value_of("BROWSER"); !chosen.empty()) return chosen;
  const bool has_display = !value_of("DISPLAY").empty() || !value_of("WAYLAND_DISPLAY").empty();
  return has_display ? "xdg-open" : "";
}

// Waits until the program has handed the page over. False where there is no such program, or where
// it failed.
bool opens(const std::string& program, const fs::path& page) {
  try {
    return live::run_child_process({program, page.string()}, live::ChildOutput::nothing)
               .exit_code == 0;
  } catch (const EnvironmentError&) {
    return false;
  }
}

fs::path page_of(const ShowFlags& flags) {
  const fs::path run =
      flags.run.empty() ? fs::path(flags.runs_folder) / "latest" : fs::path(flags.run);
  std::error_code missing;
  const fs::path page = fs::is_directory(run, missing) ? run / "report.html" : run;
  if (page.extension() == ".html" && fs::exists(page, missing)) {
    return fs::canonical(page, missing);
  }
  throw UsageError(fmt::format("{} has no report", run.string()),
                   "give a run folder; `faultrig list runs` lists them");
}

}  // namespace

ExitCode show_command(const ShowFlags& flags) {
  const fs::path page = page_of(flags);
  fmt::print("{}\n", visible_line(page.string()));
  std::fflush(stdout);
  const std::string program = browser();
  if (program.empty()) {
    fmt::print(stderr,
               "there is no display to open it on; run `faultrig serve` and forward its port to "
               "your computer with ssh -L\n");
    return ExitCode::valid;
  }
  if (opens(program, page)) return ExitCode::valid;
  throw EnvironmentError("cannot open the report with", program, 0,
                         "set BROWSER to another program");
}

}  // namespace faultrig
