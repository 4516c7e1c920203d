// The flags of `faultrig branch` and `bundle`. No logic.
#include <CLI/CLI.hpp>
#include <memory>

#include "cli/branch/branch_command.hpp"
#include "cli/bundle_command.hpp"

namespace faultrig {

void add_branch_command(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<BranchFlags>();
  CLI::App* branch =
      app.add_subcommand("branch", "Find the moment at which a failure became inevitable");
  const auto add = [&](const char* name, auto& target, const char* type, const char* help,
                       const char* fallback = "") {
    return branch->add_option(name, target, help)->type_name(type)->default_str(fallback);
  };
  add("run", flags->run, "RUN", "Folder of a simulated run or a run in a VM")->required();
  add("--at", flags->at, "TIME", "Branch at this time, as shown in the run's report");
  add("--without", flags->without, "N",
      "Skip fault number N; --at defaults to the start of that fault")
      ->check(CLI::Range(1, 1'000'000));
  add("--with", flags->with, "KIND", "Inject this additional fault at the branch point");
  add("--branches,--futures", flags->futures, "N", "Number of branches to run from each point",
      "10")
      ->check(CLI::Range(1, 10'000));
  add("--threads", flags->threads, "N", "Branches to run in parallel (default: one per core)")
      ->check(CLI::Range(1, 256));
  add("--budget", flags->budget, "TIME", "Total time limit; 30m with --backend vm", "5m");
  add("--runs", flags->runs_folder, "FOLDER", "Folder in which runs are stored", "runs");
  branch->add_flag("--quiet", flags->quiet, "Print only the result");
  branch->callback([&command, flags] { command = [flags] { return branch_command(*flags); }; });
}

void add_bundle_command(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<BundleFlags>();
  CLI::App* bundle =
      app.add_subcommand("bundle", "Pack a deterministic run to replay it on another computer");
  bundle->add_option("what", flags->what, "Run folder to pack, or bundle file to unpack")
      ->type_name("RUN")
      ->required();
  bundle
      ->add_option("file", flags->file,
                   "Output file (default: the run folder's name plus .faultrig)")
      ->type_name("FILE");
  bundle->add_option("--runs", flags->runs_folder, "Folder in which runs are stored")
      ->type_name("FOLDER")
      ->default_str("runs");
  bundle->callback([&command, flags] { command = [flags] { return bundle_command(*flags); }; });
}

}  // namespace faultrig
