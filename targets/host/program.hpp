// The shared `main` of the bundled targets' node programs: common flags, help text and exit codes.
// A Program is generated from a manifest (cmake/manifest_tables.cmake), and its nodes are
// constructed as in a simulation.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/node/simulated_target.hpp"

namespace faultrig::host {

// An integer option, with its range.
struct Number {
  std::string_view name;  // the flag, such as "election-min-ms"
  std::int64_t standard;  // the default value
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

// Runs a node of `target` until SIGTERM and returns 0. Prints an error and returns 2 for bad flags.
int run_program(const SimulatedTarget& target, const Program& program, int argc, char** argv);

}  // namespace faultrig::host
