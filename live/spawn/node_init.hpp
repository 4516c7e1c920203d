// The first process of a node: PID 1 of its PID namespace.
//
// It sets up the node's view of the host (network, /proc, /sys, /tmp, /dev/shm, /etc/hosts, host
// name, uptime) and runs the program as its child. It reaps orphans, and pauses or counts the
// node's processes on request. It exits with the program, and the kernel then kills whatever is
// left. The program cannot stop or kill it, since a PID namespace's init gets no such signal from
// inside.
//
// If the node has its own clock, the init also supervises execs. It handles them one at a time
// between its other jobs, so a node is never paused in the middle of one. A thread that is paused
// while waiting for the init repeats its request when it resumes.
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

// Runs the init, in a process just cloned into new PID, mount, UTS and IPC namespaces. On the
// socket `control` (wire.hpp), it sends the spawn server `done` once the program runs (or
// `refused`), responses to pause, resume and count, and finally `ended`. `server` is the child's
// end of the server's Lifeline.
[[noreturn]] void run_node_init(const NodeProgram& program, int control, int server);

// Sets up the node's mounts and host names before its program starts (node_view.cpp), and returns
// whether the node has a private /tmp. The calling process must be alone in new mount and UTS
// namespaces, and inside the node's network and PID namespaces. Throws EnvironmentError.
bool set_up_node_view(const NodeProgram& program);

// Forks, executes and reaps a node's program, and supervises every exec below it if the node has
// its own clock (child_program.cpp). All our inits share this class. The process must have one
// thread, and no children other than the program and its orphans.
class ChildProgram {
 public:
  // Blocks SIGCHLD. `proc` is a borrowed descriptor of our PID namespace's /proc.
  explicit ChildProgram(int proc);

  // Starts the program and returns after its exec. `prepare` is called in the child, and reports
  // failure by returning false with errno set. `clock` is borrowed for the call; without one,
  // programs use the host's clock. A program that cannot be given the clock is counted in its
  // files. Throws EnvironmentError.
  void execute(const std::vector<std::string>& command, const ClockFiles& clock,
               const std::function<bool()>& prepare);

  pid_t pid() const { return child_; }
  // Returns a descriptor to poll, which is readable when a child has exited.
  int children() const { return children_.get(); }
  // Returns a descriptor to poll, which is readable when an exec is pending, or -1 if execs are not
  // supervised.
  int execs() const { return supervisor_ ? supervisor_->descriptor() : -1; }
  // Reaps all exited children without blocking, and saves the program's status if it is among them.
  void reap();
  // Handles the poll(2) `events` of `execs()`: gives the node's clock to a pending exec, or stops
  // supervising after a hang-up.
  void supervise(short events);

  // The program's wait status once it has ended.
  std::optional<int> ended() const { return ended_; }

 private:
  // Receives the exec filter's listener over the socket `child` and creates `supervisor_`, or
  // counts the program as one without the clock.
  void begin_to_supervise(int child, const ClockFiles& clock);
  // Supervises execs until the pipe `failure` reports the program's own. Returns its errno, or 0 if
  // it succeeded.
  int await_exec(int failure);
  // Saves the wait status if `who` is the node's program, and ignores other processes.
  void note_end(pid_t who, int status);

  int proc_;
  Descriptor children_;
  pid_t child_ = -1;
  std::optional<int> ended_;
  std::optional<ExecSupervisor> supervisor_;
};

}  // namespace faultrig::live
