// The flags of `faultrig try`.
#include <CLI/CLI.hpp>
#include <memory>

#include "cli/flag_definitions.hpp"
#include "cli/try_command.hpp"

namespace faultrig {

void add_try_command(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<RunFlags>();
  CLI::App* parser =
      app.add_subcommand("try", "Send a few requests without faults and show each response");
  add(parser, "target", flags->target, "TARGET",
      "A target.toml, a compose file or a bundled target")
      ->required();
  const auto add_field = [&](const std::string& flag, const char* type, const char* help) {
    const auto keep = [flags, flag](const std::string& text) { flags->fields[flag] = text; };
    parser->add_option_function<std::string>(flag == "--workload" ? "-w," + flag : flag, keep, help)
        ->type_name(type);
  };
  add_field("--workload", "NAME", "Workload whose requests are sent (default: the target's first)");
  add_field("--nodes", "N", "Number of nodes");
  add_field("--timeout", "TIME", "How long to wait for each response");
  add_field("--ready", "TIME", "How long to wait for the nodes to start");
  add_field("--backend", "NAME", "Where the nodes run");
  add(parser, "--hosts", flags->hosts, "FILE", "With --backend ssh: the file that lists the hosts");
  add(parser, "--set", flags->settings, "TABLE.KEY=VALUE", "Set an option, as in `faultrig run`");
  add(parser, "--runs", flags->runs_folder, "FOLDER", "Where the folder with the nodes' logs goes",
      "runs");
  parser->callback([&command, flags] { command = [flags] { return try_command(*flags); }; });
}

}  // namespace faultrig
