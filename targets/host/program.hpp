// What the programs of the bundled targets share: the flags that every node has, the help text, and
// how they end. A Program is made from a manifest (cmake/manifest_tables.cmake); its nodes are made
// as in a simulation.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/node/simulated_target.hpp"

namespace faultrig::host {

struct Number {
  std::string_view name;  // of the flag: "election-min-ms"
  std::int64_t standard;
  std::int64_t low;
  std::int64_t high;
  std::string_view help;
};

struct Program {
  using NamesWithHelp = std::vector<std::pair<std::string_view, std::string_view>>;

  std::string_view summary;
  NamesWithHelp words;  // options that are not numbers, and `workload`
  std::vector<Number> numbers;
  NamesWithHelp bugs;
};

// `main`: runs a node of `target` until SIGTERM (0); 2 for wrong flags, said on standard error.
int run_program(const SimulatedTarget& target, const Program& program, int argc, char** argv);

}  // namespace faultrig::host
