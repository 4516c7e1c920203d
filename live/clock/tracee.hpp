// Traces a thread during its exec, to run system calls in it and change its auxiliary vector.
//
// The calls use a `syscall` instruction in the thread's own vDSO, with all signals blocked. A
// signal that cannot be blocked (SIGSTOP) is sent again at the end. Attaching succeeds only on
// x86-64.
// Source: ptrace(2).
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <csignal>
#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

namespace faultrig::live {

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
  // Returns why attaching to the thread failed.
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
  // Copies bytes from the thread's memory to `target`. Returns false for an invalid address.
  bool read(std::uint64_t address, void* target, std::size_t size);
  // Writes eight bytes to the thread's memory. Returns false for an invalid address.
  bool write_word(std::uint64_t address, std::uint64_t value);
  bool is_64_bit() const;
  std::uint64_t stack() const;  // the stack pointer at which the thread stopped
  // Returns the address of the instruction that made the interrupted system call. It is meaningless
  // after a successful exec.
  std::uint64_t call_instruction() const;

  // Removes the signal from the mask with which the thread will resume.
  void unblock(int signal) { saved_mask_ &= ~(std::uint64_t{1} << (signal - 1)); }

  // Restores the state in which the thread stopped, including a pending restart of a system call,
  // and detaches.
  void let_go();

 private:
  // Returns the status of the thread's next stop, and reaps other children meanwhile. Throws
  // TraceeGone.
  int wait();
  // Resumes the thread with the ptrace `request` and `signal`, and returns the wait status of its
  // next stop. Throws TraceeGone.
  int run_to_stop(int request, int signal);
  // Resumes the thread until it enters or leaves a system call. Signals that arrive meanwhile are
  // saved, to be sent again on detaching.
  void run_to_system_call_stop();

  pid_t thread_;
  pid_t process_;
  Ended ended_;
  int error_ = 0;
  user_regs_struct saved_{};
  std::uint64_t saved_mask_ = 0;
  std::vector<int> held_back_;  // signals to send again on detaching
};

}  // namespace faultrig::live
