// Runs and controls the QEMU process of one deterministic VM. The VM's time is the number of
// instructions that its single CPU has executed, and jumps to the next timer when it is idle. It
// has no disk, network card or host clock, so no input can differ between runs.
//
// Idea: QEMU starts in its own folder, in which the kernel, image, request and results have fixed
// names. So its command line is identical for every run.
//
// Determinism also requires `ioeventfd=off`, since another thread would otherwise serve the console
// whenever the host schedules it; no high-precision timer; no random numbers from the CPU; and
// gate.cpp, preloaded.
// Source: QEMU's docs/system/replay.rst, and -icount in qemu(1).
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "checkers/history/value.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// A client of QEMU's monitor protocol, in which each command, response and event is a line of JSON.
// Source: QEMU's docs/interop/qmp-spec.txt.
class Qmp {
 public:
  // `socket` is connected to the monitor. Waits for its greeting.
  explicit Qmp(Descriptor socket);

  // Runs a command and returns its result. Throws EnvironmentError if QEMU rejects it, has exited,
  // or does not respond for a minute.
  Value execute(const std::string& command, const Value& arguments = Value(Value::Map{}));
  // Passes an open file to QEMU, so that later commands can refer to it by `name`.
  void pass_descriptor(const std::string& name, const Descriptor& file);
  // Waits for an event and returns what QEMU reports about it. Returns nil if `longest` passes
  // first or QEMU exits.
  Value await(const std::string& event, std::chrono::milliseconds longest);

 private:
  // Sends a command without waiting for its response, along with the descriptor `file` unless that
  // is negative.
  void send(const std::string& command, const Value& arguments, int file);
  // Waits for the result of the command just sent, and queues the events that arrive meanwhile.
  // Throws EnvironmentError if QEMU rejects it or does not respond.
  Value await_response(const std::string& command);
  // Returns the next message, or nil on timeout or if QEMU has exited.
  Value read(std::chrono::milliseconds longest);

  Descriptor socket_;
  std::string waiting_;
  Value::List events_;
};

inline constexpr const char* emulator_program = "qemu-system-x86_64";

// The names of the files, or links to files, in an emulator's folder.
namespace emulator_files {
inline constexpr const char *kernel = "kernel", *image = "image", *request = "request",
                            *memory = "memory", *state = "state", *console = "console.txt",
                            *output = "output", *errors = "errors", *results = "results",
                            *log = "qemu.log";
}

// How a VM starts. Links in its folder to memory deltas (memory_changes.hpp) are applied to
// `memory` at the start, and then removed.
enum class EmulatorStart {
  power_on,           // boots, with a new file `memory` as its RAM
  from_state,         // resumes from `memory` and `state`, without changing `memory`
  from_state_to_keep  // resumes and writes to `memory`, so that it can be saved again
};

// Returns the first line of QEMU's version output, which is cached. Throws EnvironmentError if QEMU
// is missing.
std::string emulator_version();

std::vector<std::string> emulator_command(EmulatorStart start, int memory_mb);

class Emulator {
 public:
  // Starts QEMU, which dies with this process. `gate` is the library built from gate.cpp. Throws
  // EnvironmentError with QEMU's output.
  Emulator(EmulatorStart start, int memory_mb, const std::filesystem::path& folder,
           const std::filesystem::path& gate);
  // Kills QEMU if it is still running.
  ~Emulator();
  Emulator(const Emulator&) = delete;
  Emulator& operator=(const Emulator&) = delete;

  // Waits until the VM pauses itself for a snapshot. Returns false if it has not within `longest`.
  bool wait_until_paused(std::chrono::milliseconds longest);
  // Writes the paused VM's `state` file and quits QEMU.
  void save();
  // Waits until QEMU exits. Returns false if it has not within `longest`.
  bool wait_until_exited(std::chrono::milliseconds longest);

 private:
  void end();     // kills QEMU if it is still running
  void resume();  // resumes from the saved state
  // Loads or saves `state`. `what` names the step in an error message.
  void migrate(const char* command, const Descriptor& state, const char* what);

  std::filesystem::path folder_;
  pid_t process_ = -1;
  std::unique_ptr<Qmp> monitor_;
};

}  // namespace faultrig::live
