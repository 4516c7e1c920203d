// Supervises a node that is more than a single program. Before the first start it writes files and
// runs a setup command. It then runs and watches the node's programs, and polls the commands that
// say whether the node is ready and whether it is the leader.
//
// On every backend, such a node runs `faultrig_agent live LIFE`, with the programs as its children.
// That exits as soon as one of them does. It forwards SIGTERM to them, and then waits for all. It
// reports through lines in the node's log:
//   faultrig: ready            `ready.command` has succeeded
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

// The LIFE of `faultrig_agent live`: the files, programs and commands of one node.
struct NodeLife {
  std::string mark;                                        // a file that exists once setup is done
  std::string folder;                                      // where the programs start
  std::vector<std::pair<std::string, std::string>> files;  // path and content
  std::vector<std::string> setup;                          // the setup command; may be empty
  std::chrono::milliseconds setup_within{};
  struct Process {
    std::string name;  // the prefix of its log lines, if there are several processes
    std::vector<std::string> command;
  };
  std::vector<Process> processes;  // at least one
  int user = 0;                    // the user id to run them as; 0 keeps the current one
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

// These convert a NodeLife to a command-line argument and back. Malformed text causes a JsonError.
std::string to_text(const NodeLife& life);
NodeLife node_life_from(std::string_view text);

// Sets the node up and supervises its programs. Returns the exit code of the first one to exit, or
// 1 if that was 0 while others were still running. Throws EnvironmentError if the setup or a start
// fails. This process must have one thread and no children.
int live_as(const NodeLife& life);

}  // namespace faultrig::live
