// What happens on a node around its programs: files that are written and a command that runs once,
// before the first start; several programs, each of them watched; a command that says when the node
// is ready, and one that says whether it leads.
//
// `faultrig_agent live LIFE` is then the node's program, on every backend: the programs are its
// children. It ends as soon as one of them does. It passes SIGTERM on to them, and then waits
// for all. What it has to say stands in the node's log:
//   faultrig: ready            the command for that has succeeded
//   faultrig: bootstrapped     `bootstrap.command` has succeeded
//   faultrig: ready.command failed (exit 1): OUTPUT     at the first start, when the output changes
//   faultrig: leader 7         the node leads; a higher number means a later leader
//   faultrig: leader 7 (term)  the same, and the command printed that number and nothing else
//   faultrig: position 120     what `catch_up.command` prints, whenever that changes
//   faultrig: status {...}     what `roles.status` returns, on one line, whenever that changes
//   faultrig: sentinel ended (exit 1)
#pragma once

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace faultrig::live {

struct NodeLife {
  std::string mark;                                        // a file that says: it was set up
  std::string folder;                                      // where the programs start
  std::vector<std::pair<std::string, std::string>> files;  // path, text
  std::vector<std::string> setup;                          // empty: nothing
  std::chrono::milliseconds setup_within{};
  struct Process {
    std::string name;  // begins the lines of its log where there are several
    std::vector<std::string> command;
  };
  std::vector<Process> processes;  // at least one
  int user = 0;                    // the id as which they run; 0: as they are
  std::vector<std::string> ready;
  std::vector<std::string> leader;
  std::vector<std::string> position = {};
  std::vector<std::string> bootstrap = {};  // only on the first node
  std::vector<std::string> awaited = {};    // each ADDRESS:PORT that must listen before that runs
  std::vector<std::string> status = {};
  std::string directory = {};  // where the programs start instead of `folder`; may be empty

  friend bool operator==(const NodeLife&, const NodeLife&) = default;
};
inline bool operator==(const NodeLife::Process& a, const NodeLife::Process& b) {
  return a.name == b.name && a.command == b.command;
}

inline constexpr const char* ready_line = "faultrig: ready";
inline constexpr const char* leader_line = "faultrig: leader ";

// As an argument of a program, and back; throws JsonError for what is none.
std::string to_text(const NodeLife& life);
NodeLife node_life_from(std::string_view text);

// Lives it; returns the exit code of the program that ended first, 1 where that was 0 and others
// were still running. Throws EnvironmentError for what cannot be set up or started. Requires that
// this process has one thread and no children.
int live_as(const NodeLife& life);

}  // namespace faultrig::live
