#include "cli/serve_command.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>

#include "cli/runs_site.hpp"
#include "harness/errors.hpp"
#include "live/http/web_server.hpp"
#include "runner/interruption.hpp"

namespace faultrig {

ExitCode serve_command(const ServeFlags& flags) {
  if (!std::filesystem::is_directory(flags.runs_folder)) {
    throw UsageError(fmt::format("there is no folder `{}`", flags.runs_folder),
                     "use --runs to give the folder that contains the runs");
  }
  RunsSite site(flags.runs_folder);
  live::WebServer server(flags.port,
                         [&](const live::UrlTarget& target) { return site.answer(target); });
  const Interruption interruption;
  fmt::print("{} shows the runs in {}; press Ctrl-C to stop\n", server.address(),
             flags.runs_folder);
  std::fflush(stdout);
  server.serve([&] { return interruption.cancellation().is_requested(); });
  return ExitCode::valid;
}

}  // namespace faultrig
