// What the spawn server needs to know to run one node.
#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace faultrig::live {

struct NodeProgram {
  std::string name;                      // also the host name inside
  std::vector<std::string> command;      // program (searched in PATH without a slash), arguments
  std::vector<std::string> environment;  // KEY=value, added to that of the control process
  // What the command runs in turn, where it is a runner of ours (live/runner).
  std::vector<std::string> words_within;
  std::string folder;      // where the program starts; must exist
  std::string hosts_file;  // shown as /etc/hosts; empty: the machine's own
  // Takes what the program changes in /etc and /var, and its /run is empty then. Empty: all three
  // are the machine's.
  std::string changes;
  // What must stay visible although such folders and /tmp are private to the node: the files and
  // folders the command uses. Paths elsewhere need not be here.
  std::vector<std::string> visible;
  // Added to the monotonic clock and to the time since boot, in a time namespace of the node's own;
  // zero: none.
  std::chrono::seconds since_boot{};
  // Descriptors, borrowed during start().
  int network = -1;  // of its network namespace; -1: ours
  int clock = -1;    // of its NodeClock; -1: it reads the machine's
  int log = -1;      // standard output and error
  // Waits until a time of the wall clock are ended by the node's clock too (trap_filter.hpp).
  bool trap_waits = false;
};

}  // namespace faultrig::live
