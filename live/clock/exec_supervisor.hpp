// Gives the node's clock to every program that the node executes. During the exec, the clock's file
// is mapped into the program, and its auxiliary vector is changed to name the image in that file as
// the vDSO.
//
// A seccomp filter notifies the supervisor of every exec by the node's first process or its
// descendants. The supervisor attaches to the calling thread, passes it a descriptor of the clock's
// file, lets the exec proceed, and stops the thread before the new program's first instruction. It
// then maps the file, records the addresses of the real vDSO, changes the vector, closes the
// descriptor and detaches. Since the program is traced only during its exec, debuggers and leak
// checkers still work. A failed exec is cleaned up. A program that already has a tracer runs with
// the true clock, and is counted on the FollowPage.
//
// If waits are trapped (trap_filter.hpp), the image has the same address in every program and
// handles SIGSYS. A program without the image would die at its first trapped call. So the exec of a
// program that already has a tracer fails, and a program that has no room for the image does die
// that way. Both cases are counted.
//
// Cost: some tenths of a millisecond an exec (bench/clock.cpp). Source: seccomp_unotify(2),
// ptrace(2), getauxval(3), vdso(7).
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <csignal>
#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "live/clock/elf_image.hpp"
#include "live/clock/node_clock.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// A seccomp filter that reports every exec of a thread and its descendants to a listener.
//
// It returns `user notification` for execve and execveat in each of the x86-64 kernel's ABIs, and
// allows everything else. It looks only at the call's number. An exec blocks until the owner of the
// listener responds, and fails with ENOSYS if the listener is closed.
// Source: seccomp(2), seccomp_unotify(2).
struct ExecFilter {
  Descriptor listener;
  // Whether only a fatal signal can interrupt the calling thread once its notification has been
  // received (since Linux 5.19).
  bool waits_for_answer = false;
};

// Installs the filter for the calling thread. On failure the listener is not open and errno is set:
// EBUSY if an ancestor has installed a listener, since there can be only one. Sets no_new_privs
// only if the kernel demands it. It does not allocate, so it is safe between fork and exec. Defined
// in exec_filter.cpp.
ExecFilter install_exec_filter();

// Traces a thread during its exec, to run system calls in it and change its auxiliary vector.
//
// The calls use a `syscall` instruction in the thread's own vDSO, with all signals blocked. A
// signal that cannot be blocked (SIGSTOP) is sent again at the end. Attaching succeeds only on
// x86-64.
// Source: ptrace(2).

// Thrown if the traced thread has exited or been killed. No cleanup is needed.
struct TraceeGone : std::runtime_error {
  TraceeGone() : std::runtime_error("the traced thread has ended") {}
};

class Tracee {
 public:
  // Called for every process that exits while we wait for the thread, including its own.
  using Ended = std::function<void(pid_t, int status)>;

  // Attaches to `thread` of `process` with PTRACE_SEIZE. If that fails, is_seized() returns false
  // and why_not() returns the reason.
  Tracee(pid_t thread, pid_t process, Ended ended);
  bool is_seized() const { return error_ == 0; }
  std::string why_not() const;

  // Asks the thread to stop before it next enters user code. Call it once, before the functions
  // below.
  void interrupt();
  // Waits until the thread has stopped, and leaves it stopped. Returns whether it has executed a
  // new program since we attached. The functions below require a stopped thread.
  bool hold();

  // Runs a system call in the thread and returns the result, which is negative on error.
  // `instruction` is the address of a `syscall` instruction in the thread's memory.
  std::int64_t call(std::uint64_t instruction, std::int64_t number,
                    const std::vector<std::uint64_t>& arguments);
  // These access the thread's memory, and return false for an invalid address.
  bool read(std::uint64_t address, void* target, std::size_t size);
  bool write_word(std::uint64_t address, std::uint64_t value);
  bool is_64_bit() const;
  std::uint64_t stack() const;
  // Returns the address of the instruction that made the interrupted system call. It is meaningless
  // after a successful exec.
  std::uint64_t call_instruction() const;

  // Removes the signal from the mask with which the thread will resume.
  void unblock(int signal) { saved_mask_ &= ~(std::uint64_t{1} << (signal - 1)); }

  // Restores the state in which the thread stopped, including a pending restart of a system call,
  // and detaches.
  void let_go();

 private:
  int wait();
  int run_to_stop(int request, int signal);
  void run_to_system_call_stop();

  pid_t thread_;
  pid_t process_;
  Ended ended_;
  int error_ = 0;
  user_regs_struct saved_{};
  std::uint64_t saved_mask_ = 0;
  std::vector<int> held_back_;  // signals to send again on detaching
};

// The vDSO entry of a new program's auxiliary vector.
struct AuxiliaryVector {        // the address of the kernel's vDSO
  std::uint64_t vdso = 0;       // the stack address at which that value is stored
  std::uint64_t vdso_slot = 0;  // where on the stack it says so
};

class ExecSupervisor {
 public:
  // `files` belong to the node's clock, and are borrowed for this call. `filter` is what
  // install_exec_filter returned in the node's first process. `proc` is a descriptor of a /proc
  // that shows the node's processes with the PIDs that the caller sees. `ended` is called for every
  // process that gets reaped, since waiting for a traced thread means waiting for any child. Throws
  // EnvironmentError.
  ExecSupervisor(ExecFilter filter, const ClockFiles& files, int proc, Tracee::Ended ended);

  // Returns a descriptor that is readable when an exec is pending, and hangs up when no filtered
  // process is left.
  int descriptor() const { return filter_.listener.get(); }
  // Handles one pending exec, if there is one. Blocks until the program runs, which takes
  // milliseconds.
  void serve();

 private:
  // The seccomp notification of one exec.
  struct Asked {
    std::uint64_t id = 0;
    pid_t thread = 0;
  };
  bool receive(Asked& asked);
  void follow(Asked asked);
  // Maps the clock into the new program. Returns why that failed, or an empty string.
  std::string give_clock(Tracee& tracee, std::uint64_t descriptor);
  bool fill_in(Tracee& tracee, std::uint64_t instruction, std::uint64_t start,
               std::uint64_t descriptor, const AuxiliaryVector& vector);
  int lend_clock(const Asked& asked);  // passes the clock's file; returns its descriptor there
  // lets the exec proceed, or fails it with `error`
  bool answer(const Asked& asked, int error = 0);
  pid_t process_of(pid_t thread) const;
  bool become_handler(Tracee& tracee, std::uint64_t start);
  void count(const std::string& why_not);

  ExecFilter filter_;
  Descriptor clock_;
  int proc_;
  Tracee::Ended ended_;
  bool traps_waits_;
  bool counts_stalls_;  // if set, programs need write access to the clock's page
  Mapping follow_;
  ElfImage vdso_;
  ElfImage image_;                  // parsed only if waits are trapped
  std::string request_, response_;  // buffers of the sizes that this kernel expects
};

// Records that a program does not use the node's clock, when it could not be supervised at all.
void count_unfollowed(const ClockFiles& files, const std::string& why_not);

}  // namespace faultrig::live
