// `faultrig branch RUN` continues a stored run from some moment with other seeds, with one fault
// removed or with one added. It can also find the moment at which the failure became inevitable,
// and the faults that caused it.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "runner/output.hpp"

namespace CLI {
class App;
}

namespace faultrig {

struct BranchFlags {
  std::string run;                  // a run folder
  std::optional<std::string> at;    // when to branch, such as "4.9s"; unset: search for the moment
  std::optional<int> without;       // the number of a fault to remove
  std::optional<std::string> with;  // a kind of fault to add
  int branches = 10;                // how many branches to run from a moment
  std::optional<unsigned> threads;  // unset: one per core
  std::optional<std::string> budget;
  std::string runs_folder = "runs";
  bool quiet = false;
};

// Implements `faultrig branch`: continues a stored run from some moment with other seeds or faults.
// Without --at, --with or --without, finds when its failure became inevitable.
ExitCode branch_command(const BranchFlags& flags);

// Registers the subcommand. If the command line selects it, parsing sets `command`.
void add_branch_command(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
