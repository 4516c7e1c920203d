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

#include <functional>
#include <string>

#include "live/clock/elf_image.hpp"
#include "live/clock/node_clock.hpp"
#include "live/clock/tracee.hpp"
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

// The vDSO entry of a new program's auxiliary vector.
struct AuxiliaryVector {
  std::uint64_t vdso = 0;       // the address of the kernel's vDSO
  std::uint64_t vdso_slot = 0;  // the stack address at which that value is stored
};

class ExecSupervisor {
 public:
  // Prepares to give the node's clock to every program that the node executes. `files` belong to
  // the node's clock, and are borrowed for this call. `filter` is what install_exec_filter returned
  // in the node's first process. `proc` is a descriptor of a /proc that shows the node's processes
  // with the PIDs that the caller sees. `ended` is called for every process that gets reaped, since
  // waiting for a traced thread means waiting for any child. Throws EnvironmentError.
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
  // Reads the next seccomp notification of an exec into `asked`. Returns false if that fails, as
  // when the calling thread was interrupted meanwhile.
  bool receive(Asked& asked);
  // Traces the thread through its exec, gives the new program the clock, and detaches.
  void follow(Asked asked);
  // Maps the clock into the new program. Returns why that failed, or an empty string.
  std::string give_clock(Tracee& tracee, std::uint64_t descriptor);
  // Completes the image at `start` with the shared page and the real vDSO's addresses, and points
  // the auxiliary vector to it. Returns false on failure.
  bool fill_in(Tracee& tracee, std::uint64_t instruction, std::uint64_t start,
               std::uint64_t descriptor, const AuxiliaryVector& vector);
  // Adds a descriptor of the clock's file to the process that is calling exec. Returns its number
  // in that process, or -1 on failure.
  int lend_clock(const Asked& asked);
  // Lets the exec proceed, or fails it with `error`. Returns whether the kernel accepted the
  // response.
  bool answer(const Asked& asked, int error = 0);
  // Returns the PID of the thread's process, or `thread` itself if /proc does not show it.
  pid_t process_of(pid_t thread) const;
  // Installs the image's SIGSYS handler in the program, and unblocks that signal. Returns false on
  // failure.
  bool become_handler(Tracee& tracee, std::uint64_t start);
  // Records a program on the FollowPage, as one that uses the clock if `why_not` is empty.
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
