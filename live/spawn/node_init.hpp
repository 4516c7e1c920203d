// The first process of a node: PID 1 of its PID namespace.
//
// It gives the node its view of the world (network, /proc, /sys, /tmp, /dev/shm, /etc/hosts, host
// name, time since boot), runs the program as its child, reaps, pauses and counts on command, and
// ends with the program, whereupon the kernel ends whatever the program left behind. The program
// cannot stop or kill it: a PID namespace's init gets no signal from inside.
//
// Where the node has a clock of its own it supervises the execs as well. One at a time and between
// its other jobs, so a node is never paused in the midst of one: who waits for us is stopped in its
// wait, and asks again when it goes on.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "live/clock/exec_supervisor.hpp"
#include "live/spawn/lifeline.hpp"
#include "live/spawn/wire.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Runs in a process just cloned into new PID, mount, UTS and IPC namespaces. `control` speaks
// wire.hpp to the server: `done` once the program runs (or `refused`), answers to pause, resume and
// count, and at last `ended`. `server` is the child's end of the server's lifeline.
[[noreturn]] void run_node_init(const NodeProgram& program, int control, int server);

// What a node sees of the machine: mounts and names, made by its init before the program starts.
// Implemented in node_view.cpp.

// The calling process must be alone in new mount and UTS namespaces and inside the node's network
// and PID namespaces. Throws EnvironmentError.
// Returns whether the node has a private /tmp.
bool set_up_node_view(const NodeProgram& program);

// The program of a node as the child of the node's init: forked, executed, reaped, and where the
// node has a clock every exec below it supervised. What is the same in every kind of init; for
// processes of one thread that have no other children than these and their orphans.
// Implemented in child_program.cpp.

class ChildProgram {
 public:
  // From now on SIGCHLD is blocked. `proc` is a descriptor of our PID namespace's /proc, borrowed.
  explicit ChildProgram(int proc);

  // Returns when exec has happened. `prepare` is called in the child; false: it failed, see errno.
  // `clock`, borrowed during the call: without one every program has the machine's clock; one that
  // cannot be followed is counted there. Throws EnvironmentError.
  void execute(const std::vector<std::string>& command, const ClockFiles& clock,
               const std::function<bool()>& prepare);

  pid_t pid() const { return child_; }
  // To be polled for input: a child has ended; somebody is about to exec, -1 when nobody can be.
  int children() const { return children_.get(); }
  int execs() const { return supervisor_ ? supervisor_->descriptor() : -1; }
  // What poll(2) has said of those.
  void reap();
  void supervise(short events);

  // The program's wait status once it has ended.
  std::optional<int> ended() const { return ended_; }

 private:
  void begin_to_supervise(int child, const ClockFiles& clock);
  int await_exec(int failure);
  void note_end(pid_t who, int status);

  int proc_;
  Descriptor children_;
  pid_t child_ = -1;
  std::optional<int> ended_;
  std::optional<ExecSupervisor> supervisor_;
};

}  // namespace faultrig::live
