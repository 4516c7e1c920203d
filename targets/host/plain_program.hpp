// Connects an ordinary Maelstrom program to the network. Incoming messages become lines on its
// standard input, and the lines on its standard output are sent to their destinations. The program
// has its own threads, timers and files, and uses the same socket code as other hosted nodes.
//
// It may talk to services before it has answered `init`, since many programs set up their keys
// then. Messages from nodes and clients are queued until it has answered.
//
// A fatal protocol violation ends the node with exit code 1, and others cause a warning. Both
// appear in the log and in the run's report.
#pragma once

#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "targets/host/host.hpp"

namespace faultrig::host {

struct PlainProgram {
  int input = -1;             // descriptor of its standard input; not owned
  int output = -1;            // descriptor of its standard output
  std::string received = {};  // output that has already been read
  bool has_answered_init = true;
  std::vector<std::string> greetings = {};  // lines to send first, once it has answered `init`
  // Called when the program has closed its output. Ends it if necessary, and describes its exit.
  std::function<std::string()> describe_exit = {};
  // Called several times a second. Throws if the program must be stopped.
  std::function<void()> check_health = {};
};

// The sender of `init` and the greetings, and the msg_id of `init`. The name looks like a client's,
// but no client of a run has it.
inline constexpr const char* init_sender_name = "c1000000000";
inline constexpr std::int64_t init_msg_id = 1;

// Thrown when the program answers `init` with an error.
struct InitRefused : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// Returns whether the message is the reply to `init`. Throws InitRefused if it is an error, and
// EnvironmentError if it has the wrong `in_reply_to`.
bool answers_init(const Message& message);

// The log line that marks the node as ready.
inline constexpr const char* says_ready = "the program has answered init";

// Relays messages between the network and a Maelstrom program's standard input and output. Returns
// 0 on SIGTERM, or prints a fatal error and returns 1.
int run_plain_program(PlainProgram program, const HostOptions& options);

}  // namespace faultrig::host
