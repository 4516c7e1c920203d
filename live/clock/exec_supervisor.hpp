// Gives every program that a node executes the node's clock: at the moment of its exec the clock's
// file is mapped into it, and its auxiliary vector made to name the image there as its vDSO.
//
// The node's first process and all that come from it ask before an exec. The
// supervisor seizes the asking thread, hands it a descriptor of the clock's file, lets the exec
// happen, and holds the thread before the new program's first instruction. There it maps the file,
// fills in where the program's real vDSO is, changes the vector, closes the descriptor and
// detaches: the program is traced only during its exec, so debuggers and leak checkers work later
// on. An exec that fails is cleaned up after. A program that another one traces runs on with the
// true clock, and is counted on the clock's page.
//
// Where waits are trapped (trap_filter.hpp) the image is at one address in every program, and is
// made its handler of SIGSYS. A program without it would be ended by the first call that is
// trapped: so one that another traces is not executed, and its exec fails; one that turns out to
// have no place for the image is ended so. Both are counted.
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

// Makes the kernel ask before every exec of this thread and of all its descendants.
//
// A seccomp filter that answers `user notification` for execve and execveat, in each of the ways in
// which an x86-64 kernel can be called, and lets everything else pass; the kernel looks at nothing
// but the number. An exec waits until the holder of the listener has answered; when there is no
// holder left it fails with ENOSYS. Source: seccomp(2), seccomp_unotify(2).
// Implemented in exec_filter.cpp.

struct ExecFilter {
  Descriptor listener;
  // The asking thread is interrupted by nothing but its death once its question has been received
  // (since Linux 5.19).
  bool waits_for_answer = false;
};

// Without a listener errno says why: EBUSY when somebody above listens already (a chain of
// processes has one listener). Sets no_new_privs only where the kernel demands it. Makes no
// allocation, so it may be called between fork and exec.
ExecFilter install_exec_filter();

// A thread that we trace for the moment of its exec: made to run system calls of ours, its
// auxiliary vector changed, let go.
//
// The calls run at a system call instruction of its own vDSO, with every signal blocked that can
// be; what arrives all the same (SIGSTOP) is sent again at the end. On x86-64; elsewhere nothing is
// ever seized. Source: ptrace(2).
// Implemented in tracee.cpp.

// The thread is no more; it was killed, say. Nothing is left to be done for it.
struct TraceeGone : std::runtime_error {
  TraceeGone() : std::runtime_error("the traced thread has ended") {}
};

class Tracee {
 public:
  // Told of every process that ended while we waited for this one, and of this one.
  using Ended = std::function<void(pid_t, int status)>;

  // `process` is the process that `thread` belongs to. Seizes it; is_seized() says whether that
  // was allowed, else why_not() says why.
  Tracee(pid_t thread, pid_t process, Ended ended);
  bool is_seized() const { return error_ == 0; }
  std::string why_not() const;

  // Tells it to stop when it is about to go (back) into its program. Once, and first.
  void interrupt();
  // Waits until it has, and holds it there. Returns whether it has executed a new program since it
  // was seized.
  bool hold();

  // While it is held:
  // A system call of it; the result, negative for an error. `instruction` is the address of a
  // system call instruction in it.
  std::int64_t call(std::uint64_t instruction, std::int64_t number,
                    const std::vector<std::uint64_t>& arguments);
  // False where it has no such memory.
  bool read(std::uint64_t address, void* target, std::size_t size);
  bool write_word(std::uint64_t address, std::uint64_t value);
  bool is_64_bit() const;
  std::uint64_t stack() const;
  // Where the call that it was in was made; meaningful when that has not executed a program.
  std::uint64_t call_instruction() const;

  // Its program will not have the signal blocked.
  void unblock(int signal) { saved_mask_ &= ~(std::uint64_t{1} << (signal - 1)); }

  // As it was when it was held, a call that was to be restarted included.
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
  std::vector<int> held_back_;  // signals
};

// What a fresh program is told of its vDSO.
struct AuxiliaryVector {
  std::uint64_t vdso = 0;       // where the kernel has mapped it
  std::uint64_t vdso_slot = 0;  // where on the stack it says so
};

class ExecSupervisor {
 public:
  // `files` are those of the node's clock, borrowed until this returns; `filter` what
  // install_exec_filter returned in the node's first process; `proc` a descriptor of a /proc in
  // which the node's processes are seen under the numbers that they have for the caller. `ended` is
  // told of every process that is reaped meanwhile: waiting for a traced thread means waiting for
  // any. Throws EnvironmentError.
  ExecSupervisor(ExecFilter filter, const ClockFiles& files, int proc, Tracee::Ended ended);

  // Readable when somebody asks; hung up when nobody is left who could.
  int descriptor() const { return filter_.listener.get(); }
  // Serves one who asks, if there is one; waits until the program is under way, milliseconds.
  void serve();

 private:
  struct Asked {
    std::uint64_t id = 0;
    pid_t thread = 0;
  };
  bool receive(Asked& asked);
  void follow(Asked asked);
  std::string give_clock(Tracee& tracee, std::uint64_t descriptor);
  bool fill_in(Tracee& tracee, std::uint64_t instruction, std::uint64_t start,
               std::uint64_t descriptor, const AuxiliaryVector& vector);
  int lend_clock(const Asked& asked);
  bool answer(const Asked& asked, int error = 0);
  pid_t process_of(pid_t thread) const;
  bool become_handler(Tracee& tracee, std::uint64_t start);
  void count(const std::string& why_not);

  ExecFilter filter_;
  Descriptor clock_;
  int proc_;
  Tracee::Ended ended_;
  bool traps_waits_;
  bool counts_stalls_;  // so programs write to the clock's page
  Mapping follow_;
  ElfImage vdso_;
  ElfImage image_;                  // read where waits are trapped
  std::string request_, response_;  // of the sizes that this kernel has
};

// Counts one that does not follow, for who could not be supervised at all.
void count_unfollowed(const ClockFiles& files, const std::string& why_not);

}  // namespace faultrig::live
