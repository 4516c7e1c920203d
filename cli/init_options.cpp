// The flags of `faultrig init http`, and the list of kits in the help of `faultrig init`.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "cli/init_command.hpp"

namespace faultrig {

void add_init_options(CLI::App& init, InitFlags& flags) {
  init.get_option("language")
      ->type_name("KIND")
      ->description(fmt::format("http: a manifest for an existing HTTP service. A kit ({}): an "
                                "example node. Nothing: a suite and a CI workflow",
                                fmt::join(kit_languages(), ", ")));
  init.add_option("--command", flags.command, "With http: the command that starts one node")
      ->type_name("COMMAND");
  init.add_option("--port", flags.port, "With http: the port on which a node listens")
      ->type_name("N")
      ->check(CLI::Range(1, 65'535))
      ->default_str("8080");
}

}  // namespace faultrig
