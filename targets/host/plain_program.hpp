// A plain program of the Maelstrom protocol as a node on the network: what others send becomes a
// line on its standard input, and its lines on standard output travel to whom they name. It has its
// own threads, timers and files; it shares the sockets of every other node here.
//
// It may talk to services before it has answered `init`, as many set up their keys there. What
// other nodes and clients send waits until it has.
//
// What it does wrong ends the node with exit code 1, or is remarked on where it can go on; the log
// and the report of the run say what it was.
#pragma once

#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "targets/host/host.hpp"

namespace faultrig::host {

struct PlainProgram {
  int input = -1;                           // its standard input, to write to; borrowed
  int output = -1;                          // its standard output
  std::string received = {};                // what was read of that already
  bool has_answered_init = true;            // else that is still to come
  std::vector<std::string> greetings = {};  // lines that it gets then, before all others
  // How it ended, asked when it has closed its output; it ends by that if it had not.
  std::function<std::string()> how_it_ended = {};
  // Asked some times a second: throws when it must not go on.
  std::function<void()> look = {};
};

// The sender of `init` and the greetings, with its number. A client to the program, but none that
// clients of a run are called.
inline constexpr const char* greeter_name = "c1000000000";
inline constexpr std::int64_t init_number = 1;

// It answered `init` with an error.
struct InitRefused : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// Whether that is the answer to `init`. Throws InitRefused, and EnvironmentError for another
// number.
bool answers_init(const Message& message);

// What is in the log once a program has answered `init`: then it is ready.
inline constexpr const char* says_ready = "the program has answered init";

// Runs until SIGTERM (0) or until it cannot go on (1; a message on standard error).
int run_plain_program(PlainProgram program, const HostOptions& options);

}  // namespace faultrig::host
