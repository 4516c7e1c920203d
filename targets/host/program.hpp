// What the programs of the bundled targets share: the flags that every node has, the help text, and
// how they end. A target says what it is called and what may be said to it; its nodes are made as
// in a simulation.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/node/config_options.hpp"
#include "harness/node/planted_bugs.hpp"
#include "harness/node/simulated_target.hpp"
#include "targets/host/flags.hpp"

namespace faultrig::host {

struct Number {
  std::string name;  // of the flag: "election-min-ms"
  std::int64_t standard;
  std::int64_t low;
  std::int64_t high;
  std::string help;
};

struct Program {
  std::string summary;                            // one sentence
  std::string seed_help = "what the node draws";  // what the seed decides
  std::vector<Flag> words = {};                   // options that are no numbers; `workload`
  std::vector<Number> numbers = {};               // the other options
  std::vector<std::pair<std::string, std::string>> bugs = {};  // name and summary
};

// `main`: runs a node of `target` until SIGTERM (0); 2 for wrong flags, said on standard error.
int run_program(const SimulatedTarget& target, const Program& program, int argc, char** argv);

// The program of a target with these tables. A Config that has a `workload` is told what clients
// do.
template <typename Config, typename Bug>
Program program_of(std::string summary, const std::vector<ConfigOptionOf<Config>>& options,
                   const std::vector<BugInfoOf<Bug>>& bugs) {
  Program program{std::move(summary)};
  const Config defaults;
  if constexpr (requires { defaults.workload; }) {
    program.words = {{"workload", "NAME", "what its clients do", false}};
  }
  for (const auto& option : options) {
    program.numbers.push_back(
        {option.name, defaults.*option.member, option.low, option.high, option.help});
  }
  for (const auto& bug : bugs) program.bugs.emplace_back(bug.name, bug.summary);
  return program;
}

}  // namespace faultrig::host
