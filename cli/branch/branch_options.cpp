// The flags of `faultrig branch` and `bundle`. No logic.
#include <CLI/CLI.hpp>

#include "cli/branch/branch_command.hpp"
#include "cli/bundle_command.hpp"
#include "cli/flag_definitions.hpp"

namespace faultrig {

void add_branch_command(CLI::App& app, SelectedCommand& command) {
  CLI::App* branch =
      app.add_subcommand("branch", "Find the moment at which a failure became inevitable");
  BranchFlags& flags = flags_for(branch, command, branch_command);
  add(branch, "run", flags.run, "RUN", "Folder of a simulated run or a run in a VM")->required();
  add(branch, "--at", flags.at, "TIME", "Branch at this time, as shown in the run's report");
  add(branch, "--without", flags.without, "N",
      "Skip fault number N; --at defaults to the start of that fault")
      ->check(CLI::Range(1, 1'000'000));
  add(branch, "--with", flags.with, "KIND", "Inject this additional fault at the branch point");
  add(branch, "--branches,--futures", flags.futures, "N",
      "Number of branches to run from each point", "10")
      ->check(CLI::Range(1, 10'000));
  add(branch, "--threads", flags.threads, "N",
      "Branches to run in parallel (default: one per core)")
      ->check(CLI::Range(1, 256));
  add(branch, "--budget", flags.budget, "TIME", "Total time limit; 30m with --backend vm", "5m");
  add_runs_folder(branch, flags.runs_folder);
  branch->add_flag("--quiet", flags.quiet, "Print only the result");
}

void add_bundle_command(CLI::App& app, SelectedCommand& command) {
  CLI::App* bundle =
      app.add_subcommand("bundle", "Pack a deterministic run to replay it on another computer");
  BundleFlags& flags = flags_for(bundle, command, bundle_command);
  add(bundle, "what", flags.what, "RUN", "Run folder to pack, or bundle file to unpack")
      ->required();
  add(bundle, "file", flags.file, "FILE",
      "Output file (default: the run folder's name plus .faultrig)");
  add_runs_folder(bundle, flags.runs_folder);
}

}  // namespace faultrig
