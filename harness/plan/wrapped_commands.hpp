// Commands of nodes that run under one of our programs: over standard input and output, or
// confined.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

namespace faultrig {

// Targets whose program speaks over its standard input and output (`node.stdio` of a manifest).
//
// Live, a program of ours stands between it and the world and runs it as a node; so the command of
// such a target is ours, and behind `--` the program's own. By that it is known, as the bundled
// targets are by theirs.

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

// Untrusted programs, such as students' submissions: their command begins with a program of ours
// (live/confine), which takes away what they do not need and then becomes them.

inline constexpr const char* confining_program = "faultrig_confine";
// The environment variable by which whoever starts strangers' programs hands down a word that these
// cannot guess. It is gone before they run.
inline constexpr const char* confinement_mark = "FAULTRIG_CONFINE_MARK";
// What it prints on standard error, in front of a reason, when the machine does not let it do its
// work: then the stranger is not to blame. With the mark, so that no stranger can say the same.
inline std::string confinement_refused() {
  const char* mark = std::getenv(confinement_mark);
  const std::string who = "faultrig_confine";
  return (mark == nullptr ? who : who + "[" + mark + "]") + " cannot ";
}

// What it prints when asked how it would confine, if the kernel allows the strongest way.
inline constexpr const char* confined_in_namespaces = "in namespaces of its own";

// Where a stranger's program finds those of the machine.
inline constexpr const char* confined_path =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

struct Confinement {
  std::string folder;               // where the program lies and works; all it sees of users' files
  bool may_write = false;           // into that folder
  std::vector<std::string> hidden;  // files and folders that it must not see, wherever they lie
  std::string group;                // folder of a control group that it joins; empty: none
  int processes = 512;              // and threads, of all its processes together
  int memory_mb = 512;              // of each process
  int cpu_s = 900;                  // processor time of each process
  int disk_mb = 64;                 // its temporary files, and the largest file
  int user = 65'534;                // as whom it runs where we are root
};

// `program`: the path of confining_program. `own` is looked for in the folder and in the usual
// places for programs.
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
