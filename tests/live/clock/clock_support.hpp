// Runs a probe program on a node with its own clock, and reads what the probe observes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "live/clock/node_clock.hpp"
#include "live/spawn/server.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {

// Must be used inside the sandbox.
class ClockRig {
 public:
  explicit ClockRig(std::vector<std::string> command);
  void start() { server.start(program); }

  std::string output() const;
  // Returns the wall clock offset that the probe printed last, in milliseconds, or nullopt if it
  // has printed none.
  std::optional<long> last_said() const;
  // Waits until the probe prints an offset in this range, in milliseconds.
  bool await_said(long least, long most) const;
  // Returns an output line that is not a number, or an empty string.
  std::string complaint() const;

  ScratchFolder folder;
  SpawnServer server;
  NodeClock clock{"n1"};
  Descriptor log;
  NodeProgram program;
};

// A ClockRig that also traps the program's timed waits.
class TrapRig : public ClockRig {
 public:
  explicit TrapRig(std::vector<std::string> command) : ClockRig(std::move(command)) {
    program.trap_waits = true;
  }
};

// Returns the path of a built probe from tests/live/clock/probes, or an empty string if this host
// cannot build it.
std::string built_probe(const std::string& name);
// The path of a probe that needs no building.
std::string probe_source(const std::string& name);
// Whether the shell finds the command.
bool has_command(const std::string& name);

}  // namespace faultrig::live
