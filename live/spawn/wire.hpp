// Messages between the control process, the spawn server and the node inits: a fixed head, texts
// and descriptors in one SOCK_SEQPACKET datagram. All ends are one program, so there is no version
// and no byte order.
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
  status,   // control process -> server
  count,    // server -> init; pause and resume as well
  done,     // answer; `number` is what was asked for
  refused,  // answer; texts are action and object, `error` an errno
  ended,    // init -> server: the program ended; number is a wait status
};

struct WireMessage {
  MessageKind kind = MessageKind::done;
  std::int32_t number = 0;
  std::int32_t error = 0;
  std::vector<std::string> texts;
  std::vector<Descriptor> descriptors;  // at most 3
};

// Throws EnvironmentError, when the peer is gone or the message too long (96 KiB) as well.
void send_message(int socket, const WireMessage& message);
// Waits; empty when the peer has closed. With `wait_ms` not negative empty when nothing came in
// time as well. Throws EnvironmentError.
std::optional<WireMessage> receive_message(int socket, int wait_ms = -1);
// A connected pair; both ends close on exec. Throws EnvironmentError.
std::pair<Descriptor, Descriptor> make_message_pair();

// A list of texts without NUL in one text.
std::string pack(const std::vector<std::string>& items);
std::vector<std::string> unpack(const std::string& packed);

// What the spawn server needs to know to run one node.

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
