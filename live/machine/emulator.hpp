// One process of QEMU that emulates a machine of counted instructions: its time is the number of
// instructions that its only processor has run, or the next timer when there is nothing to run. It
// has no disk, no network card and no clock of the outside, so nothing comes in that could differ.
//
// Idea: QEMU starts in a folder of its own, in which kernel, image, request and results lie under
// fixed names, so that its command line is the same words for every run.
//
// What has to be as it is: `ioeventfd=off`, since the console would else be served by another
// thread at a moment of this machine's choosing; no high-precision timer and no random numbers of
// the processor; and gate.cpp, preloaded. Source: docs/system/replay.rst and qemu(1), -icount.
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

// QEMU's monitor: commands, answers and events, a line of JSON each.
//
// Source: docs/interop/qmp-spec.txt of QEMU.

class Qmp {
 public:
  // `socket` is connected to the monitor. Waits for its greeting.
  explicit Qmp(Descriptor socket);

  // The answer. Throws EnvironmentError when QEMU refuses, is gone, or says nothing for a minute.
  Value ask(const std::string& command, const Value& arguments = Value(Value::Map{}));
  // QEMU knows the open file by that name from then on.
  void give(const std::string& name, const Descriptor& file);
  // Waits until that has happened, and what QEMU says of it; nil when `longest` passed first or
  // QEMU ended.
  Value await(const std::string& event, std::chrono::milliseconds longest);

 private:
  void send(const std::string& command, const Value& arguments, int file);
  Value answer_to(const std::string& command);
  // The next line; nil when there is none in time, or QEMU is gone.
  Value read(std::chrono::milliseconds longest);

  Descriptor socket_;
  std::string waiting_;
  Value::List events_;
};

inline constexpr const char* emulator_program = "qemu-system-x86_64";

// Names in an emulator's folder, files or links to them.
namespace emulator_files {
inline constexpr const char *kernel = "kernel", *image = "image", *request = "request",
                            *memory = "memory", *state = "state", *console = "console.txt",
                            *output = "output", *errors = "errors", *results = "results",
                            *log = "qemu.log";
}

// Links to changes of `memory` (memory_changes.hpp) are applied to it at the start, and removed.
enum class EmulatorStart {
  power_on,           // `memory` is made, and holds what the machine's memory does
  from_state,         // goes on from `memory`, which is left as it is, and `state`
  from_state_to_keep  // the same, but `memory` holds what becomes of it
};

// The first line of what the program says of its version; it is asked once. Throws
// EnvironmentError where there is none.
std::string emulator_version();

std::vector<std::string> emulator_command(EmulatorStart start, int memory_mb);

class Emulator {
 public:
  // `gate` is the library of gate.cpp. It ends when this process does. Throws EnvironmentError with
  // what QEMU says.
  Emulator(EmulatorStart start, int memory_mb, const std::filesystem::path& folder,
           const std::filesystem::path& gate);
  // Kills it if it still runs.
  ~Emulator();
  Emulator(const Emulator&) = delete;
  Emulator& operator=(const Emulator&) = delete;

  // Waits until the machine stops itself for a snapshot, no longer than `longest`.
  bool has_stopped(std::chrono::milliseconds longest);
  // Then: writes `state`, and ends.
  void save();
  // True when it has ended; waits for that no longer than `longest`.
  bool has_ended(std::chrono::milliseconds longest);

 private:
  void end();
  void go_on();  // from its state
  // From `state` or to it; `what` for when that fails.
  void migrate(const char* command, const Descriptor& state, const char* what);

  std::filesystem::path folder_;
  pid_t process_ = -1;
  std::unique_ptr<Qmp> monitor_;
};

}  // namespace faultrig::live
