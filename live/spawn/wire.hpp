// Messages between the control process, the spawn server and the nodes' inits. Each is one
// SOCK_SEQPACKET datagram with a fixed header, strings and descriptors. All three are the same
// program, so the format needs no version or byte order.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

enum class MessageKind : std::uint32_t {
  start,
  kill,
  pause,
  resume,
  terminate,
  status,   // control process -> server, like all the above
  count,    // server -> init; pause and resume as well
  done,     // a response; `number` is the result
  refused,  // a response; `texts` are an error's action and object, and `error` its errno
  ended,    // init -> server: the program ended; number is a wait status
};

struct WireMessage {
  MessageKind kind = MessageKind::done;
  std::int32_t number = 0;
  std::int32_t error = 0;
  std::vector<std::string> texts;
  std::vector<Descriptor> descriptors;  // at most 3
};

// Throws EnvironmentError on failure, such as a closed peer or a message over 96 KiB.
void send_message(int socket, const WireMessage& message);
// Waits for a message. Returns nothing if the peer has closed, or after `wait_ms` unless that is
// negative. Throws EnvironmentError.
std::optional<WireMessage> receive_message(int socket, int wait_ms = -1);
// Returns two connected sockets, which close on exec. Throws EnvironmentError.
std::pair<Descriptor, Descriptor> make_message_pair();

// These convert a list of strings, which must not contain NUL, to a single string and back.
std::string pack(const std::vector<std::string>& items);
std::vector<std::string> unpack(const std::string& packed);

// What the spawn server needs to know to run one node.
struct NodeProgram {
  std::string name;                      // also the host name inside
  std::vector<std::string> command;      // program (searched in PATH without a slash), arguments
  std::vector<std::string> environment;  // KEY=value, added to that of the control process
  // If `command` is one of our wrappers (live/node), the programs and arguments that it runs in
  // turn.
  std::vector<std::string> words_within;
  std::string folder;      // where the program starts; must exist
  std::string hosts_file;  // mounted as /etc/hosts; if empty, the host's is used
  // The folder that receives the program's writes to /etc and /var (own_folders.hpp); it then also
  // gets an empty /run. If empty, the program sees the host's three folders.
  std::string changes;
  // Puts its /tmp and /dev/shm below `changes`, so that they survive a restart.
  bool keeps_tmp = false;
  // The files and folders that the command uses, which must stay visible even if they are below
  // /tmp or another folder that is private to the node. Paths elsewhere need not be listed.
  std::vector<std::string> visible;
  // Added to the monotonic and boot clocks, in the node's own time namespace. If zero, it has no
  // such namespace.
  std::chrono::seconds since_boot{};
  // Descriptors, borrowed during start().
  int network = -1;  // its network namespace; -1 for ours
  int clock = -1;    // its NodeClock; -1 for the host's clock
  int log = -1;      // standard output and error
  // Makes waits for an absolute wall-clock time follow the node's clock too (trap_filter.hpp).
  bool trap_waits = false;
};

}  // namespace faultrig::live
