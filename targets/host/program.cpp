#include "targets/host/program.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "harness/errors.hpp"
#include "harness/node/planted_bugs.hpp"
#include "targets/host/flags.hpp"
#include "targets/host/host.hpp"

namespace faultrig::host {
namespace {

std::vector<Flag> flags_of(const Program& program) {
  std::vector<Flag> flags = {
      {"node", "NAME", "this node's name", true},
      {"peers", "NAME=ADDRESS:PORT,...", "all nodes, this one included", true},
      {"data", "DIR", "folder for what must survive; made when missing", true},
      {"trace", "FILE", "append trace lines to this file", false},
      {"seed", "N", "seed of the node's random choices (0)", false},
      {"bugs", "NAME,...", "planted bugs to switch on", false},
  };
  for (const auto& [name, help] : program.words) {
    flags.push_back({std::string(name), "WORD", std::string(help), false});
  }
  for (const Number& number : program.numbers) {
    flags.push_back({std::string(number.name), "N",
                     fmt::format("{} ({})", number.help, number.standard), false});
  }
  return flags;
}

NodeSettings settings_from(const Program& program, const Flags& flags) {
  NodeSettings settings;
  settings.bugs = bug_names_in(flags.text("bugs"));
  settings.workload = flags.text("workload");
  for (const auto& word : program.words) {
    const std::string name(word.first);
    if (name == "workload" || !flags.has(name)) continue;
    settings.options[manifest_name(name)] = Value(flags.text(name));
  }
  for (const Number& number : program.numbers) {
    const std::string name(number.name);
    if (!flags.has(name)) continue;
    settings.options[manifest_name(name)] =
        Value(flags.integer(name, number.standard, number.low, number.high));
  }
  return settings;
}

void print_help(const std::string& program_name, const Program& program) {
  fmt::print(
      "usage: {} --node NAME --peers NAME=ADDRESS:PORT,... --data DIR [flags]\n\n"
      "{}. This program is one node.\n\n{}\n"
      "planted bugs:\n",
      program_name, program.summary, help_of(flags_of(program)));
  for (const auto& [name, summary] : program.bugs) fmt::print("  {:<34} {}\n", name, summary);
}

int run(const SimulatedTarget& target, const Program& program,
        const std::vector<std::string>& arguments) {
  const Flags flags(flags_of(program), arguments);
  if (flags.wants_help()) {
    print_help(target.name, program);
    return 0;
  }
  HostOptions options;
  options.self = flags.text("node");
  options.peers = flags.peers("peers");
  if (!options.peers.contains(options.self)) {
    throw UsageError(fmt::format("`--node {}` is not among `--peers`", options.self));
  }
  options.data_folder = flags.text("data");
  options.trace_file = flags.text("trace");
  options.seed = static_cast<std::uint64_t>(flags.integer("seed", 0, INT64_MIN, INT64_MAX));
  const NodeSettings settings = settings_from(program, flags);
  if (target.check) target.check(settings, {options.peers.size(), {}});
  return run_host(target.make_node(settings), options);
}

}  // namespace

int run_program(const SimulatedTarget& target, const Program& program, int argc, char** argv) {
  try {
    return run(target, program, std::vector<std::string>(argv + 1, argv + argc));
  } catch (const UsageError& error) {
    fmt::print(stderr, "{}: {}\n", target.name, error.what());
    return 2;
  }
}

}  // namespace faultrig::host
