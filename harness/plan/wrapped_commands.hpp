// Builds the command lines that run a node's program under one of faultrig's wrappers: the adapter
// for standard input and output, or the sandbox for untrusted code.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

namespace faultrig {

// The adapter that connects a program to the network in live runs, if it exchanges messages over
// standard input and output (`node.stdio` in a manifest). Such a target is recognized by its
// command, which starts with the adapter and has the program's own command after `--`.
inline constexpr const char* stdio_node_program = "{bin}/faultrig_stdio";

// Wraps the command `own` in the adapter. `options` names the target's options to pass on.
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

// Adds a flag for the adapter to a command that `stdio_command` returned.
inline void add_stdio_flag(std::vector<std::string>& command, const std::string& flag,
                           const std::string& value) {
  command.insert(std::find(command.begin(), command.end(), "--"), {flag, value});
}

// Returns the program's own command, or an empty one if `command` does not use the adapter.
inline std::vector<std::string> behind_stdio(const std::vector<std::string>& command) {
  if (command.empty() || command.front() != stdio_node_program) return {};
  const auto end = std::find(command.begin(), command.end(), "--");
  return end == command.end() ? std::vector<std::string>{}
                              : std::vector<std::string>(end + 1, command.end());
}

// The sandbox (live/confine) for untrusted programs, such as students' submissions. It drops the
// privileges that they do not need, and then executes them.
inline constexpr const char* confining_program = "faultrig_confine";
// The environment variable that passes the sandbox a token that untrusted programs cannot guess. It
// is removed before they run.
inline constexpr const char* confinement_token_variable = "FAULTRIG_CONFINE_MARK";
// Returns the prefix that the sandbox prints on standard error if the host does not let it work,
// which is not the untrusted program's fault. It includes the token, so that it cannot be forged.
inline std::string confinement_error_prefix() {
  const char* mark = std::getenv(confinement_token_variable);
  const std::string who = "faultrig_confine";
  return (mark == nullptr ? who : who + "[" + mark + "]") + " cannot ";
}

// How the sandbox describes its isolation if the kernel allows the strongest kind.
inline constexpr const char* confined_in_namespaces = "in namespaces of its own";

// The PATH inside the sandbox.
inline constexpr const char* confined_path =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// The limits of a sandboxed program.
struct Confinement {
  std::string folder;               // its working directory, and the only user files that it sees
  bool may_write = false;           // whether `folder` is writable
  std::vector<std::string> hidden;  // files and folders that it must not see
  std::string group;                // the folder of a cgroup to join; empty: none
  int processes = 512;              // the total of its processes and threads
  int memory_mb = 512;              // for each process
  int cpu_s = 900;                  // CPU time for each process
  int disk_mb = 64;                 // for its temporary files, and for any single file
  int user = 65'534;                // the user id to run as if faultrig is root
};

// Wraps the command `own` in the sandbox, whose path is `program`. The command is looked up in
// `limits.folder` and in the standard PATH.
inline std::vector<std::string> confined_command(const std::string& program,
                                                 const Confinement& limits,
                                                 const std::vector<std::string>& own) {
  std::vector<std::string> command = {program, "--folder", limits.folder};
  if (limits.may_write) command.emplace_back("--may-write");
  for (const std::string& path : limits.hidden) {
    command.emplace_back("--hide");
    command.push_back(path);
  }
  if (!limits.group.empty()) {
    command.emplace_back("--group");
    command.push_back(limits.group);
  }
  const auto add = [&](const char* flag, int value) {
    command.emplace_back(flag);
    command.push_back(std::to_string(value));
  };
  add("--processes", limits.processes);
  add("--memory-mb", limits.memory_mb);
  add("--cpu-s", limits.cpu_s);
  add("--disk-mb", limits.disk_mb);
  add("--user", limits.user);
  command.emplace_back("--");
  command.insert(command.end(), own.begin(), own.end());
  return command;
}

}  // namespace faultrig
