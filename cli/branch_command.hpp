// `faultrig branch RUN`: what else could have become of a run. It goes on from a moment with other
// chance, with one fault left out or with one more; or finds the moment from which it could no
// longer help failing, and the faults that decided it.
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
  std::optional<std::string> at;    // "4.9s" of the run's time; nothing: the moment is looked for
  std::optional<int> without;       // the number of a fault
  std::optional<std::string> with;  // a kind of fault
  int futures = 10;
  std::optional<unsigned> threads;  // nothing: one a core
  std::optional<std::string> budget;
  std::string runs_folder = "runs";
  bool quiet = false;
};

ExitCode branch_command(const BranchFlags& flags);

// Adds the command; when it is chosen it sets `command`.
void add_branch_command(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
