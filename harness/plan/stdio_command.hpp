// Targets whose program speaks over its standard input and output (`node.stdio` of a manifest).
//
// Live, a program of ours stands between it and the world and runs it as a node; so the command of
// such a target is ours, and behind `--` the program's own. By that it is known, as the bundled
// targets are by theirs.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

namespace faultrig {

inline constexpr const char* stdio_node_program = "{bin}/faultrig_stdio";

// `options`: the names of the target's own.
inline std::vector<std::string> stdio_command(const std::vector<std::string>& own,
                                              const std::vector<std::string>& options) {
  std::vector<std::string> command = {stdio_node_program};
  for (const char* name : {"node", "peers", "data", "trace", "seed", "bugs", "workload"}) {
    command.push_back(std::string("--") + name);
    command.push_back(std::string("{") + name + "}");
  }
  for (const std::string& name : options) {
    command.emplace_back("--option");
    command.push_back(std::string(name).append("={").append(name).append("}"));
  }
  command.emplace_back("--");
  command.insert(command.end(), own.begin(), own.end());
  return command;
}

// Puts a flag of ours before the program's own command. Requires one that stdio_command made.
inline void tell_stdio(std::vector<std::string>& command, const std::string& flag,
                       const std::string& value) {
  command.insert(std::find(command.begin(), command.end(), "--"), {flag, value});
}

// The program's own command; empty when `command` is none of these.
inline std::vector<std::string> behind_stdio(const std::vector<std::string>& command) {
  if (command.empty() || command.front() != stdio_node_program) return {};
  const auto end = std::find(command.begin(), command.end(), "--");
  return end == command.end() ? std::vector<std::string>{}
                              : std::vector<std::string>(end + 1, command.end());
}

}  // namespace faultrig
