// The memory that the harness shares with a node's programs, above all the current setting of the
// node's wall clock.
//
// The page has two copies of the setting, and a sequence number whose lowest bit selects the
// current one. So a reader never waits: the writer changes the other copy, and a reader retries if
// the number has changed. Source: seqcount_latch in the Linux kernel.
//
// This file is also compiled into the clock image (our replacement for the vDSO), so it uses no
// library. The atomic builtins keep the compiler from merging or hoisting accesses to shared
// memory.
#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/wall_clock.hpp"
#include "live/clock/run_clock.hpp"

namespace faultrig::live {

// The fault `stall`. A node's programs write `count`, and the harness writes the rest.
struct StallState {
  std::int64_t is_enabled;  // set before the node starts: the calls that can stall are trapped
  std::int64_t percent;
  std::int64_t max_length;
  std::uint64_t count;
};

struct ClockPage {
  static constexpr std::size_t size = 4096;

  std::uint64_t sequence;  // the sequence number
  WallClock copies[2];
  RunClock run;  // the run's true time, to which `copies` are relative
  // Added to a fast monotonic clock. The node then has no time namespace, which would do the same.
  std::int64_t since_boot;
  StallState stalls;

  // Returns a consistent copy of the wall clock's current setting, without taking a lock.
  WallClock read() const {
    while (true) {
      const std::uint64_t before = __atomic_load_n(&sequence, __ATOMIC_ACQUIRE);
      const WallClock taken = load(copies[before & 1]);
      __atomic_thread_fence(__ATOMIC_ACQUIRE);
      if (__atomic_load_n(&sequence, __ATOMIC_RELAXED) == before) return taken;
    }
  }

  // Publishes a new setting, which every read that begins afterwards sees. There must be only one
  // writer at a time.
  void write(const WallClock& clock) {
    const std::uint64_t next = __atomic_load_n(&sequence, __ATOMIC_RELAXED) + 1;
    __atomic_thread_fence(__ATOMIC_RELEASE);
    store(copies[next & 1], clock);
    __atomic_store_n(&sequence, next, __ATOMIC_RELEASE);
  }

 private:
  static WallClock load(const WallClock& from) {
    return {__atomic_load_n(&from.set_at, __ATOMIC_RELAXED),
            __atomic_load_n(&from.offset, __ATOMIC_RELAXED),
            __atomic_load_n(&from.drift_ppm, __ATOMIC_RELAXED),
            __atomic_load_n(&from.strobe, __ATOMIC_RELAXED),
            __atomic_load_n(&from.strobe_period, __ATOMIC_RELAXED),
            __atomic_load_n(&from.frozen, __ATOMIC_RELAXED)};
  }
  static void store(WallClock& to, const WallClock& clock) {
    __atomic_store_n(&to.set_at, clock.set_at, __ATOMIC_RELAXED);
    __atomic_store_n(&to.offset, clock.offset, __ATOMIC_RELAXED);
    __atomic_store_n(&to.drift_ppm, clock.drift_ppm, __ATOMIC_RELAXED);
    __atomic_store_n(&to.strobe, clock.strobe, __ATOMIC_RELAXED);
    __atomic_store_n(&to.strobe_period, clock.strobe_period, __ATOMIC_RELAXED);
    __atomic_store_n(&to.frozen, clock.frozen, __ATOMIC_RELAXED);
  }
};

// Counts how many of the node's programs use its clock. ExecSupervisor writes it.
struct FollowPage {
  static constexpr std::size_t size = 4096;

  std::uint32_t followed;      // programs that read their wall clock through the image
  std::uint32_t not_followed;  // programs that could not be given the image
  char why_not[240];           // the reason for the last such failure; NUL-terminated
};

// The addresses of the functions in one program's real vDSO; 0 for a missing function. It is
// written into each program beside the image, since the vDSO's address differs between programs.
struct RealFunctions {
  std::uint64_t clock_gettime;
  std::uint64_t gettimeofday;
  std::uint64_t time;
  std::uint64_t clock_getres;
  std::uint64_t getcpu;
  std::uint64_t start, end;  // the address range of the vDSO's code
};

// The si_errno that identifies a SIGSYS from our seccomp filter.
inline constexpr int trap_mark = 0x7a17;

// The kernel's struct for rt_sigaction(2).
struct KernelAction {
  std::uint64_t handler;
  std::uint64_t flags;
  std::uint64_t restorer;
  std::uint64_t mask;
};

// What is mapped into a program, in this order and at the offsets that the image is linked for.
struct ImageLayout {
  static constexpr std::size_t image = 0;           // read, execute
  static constexpr std::size_t functions = 0x5000;  // RealFunctions
  static constexpr std::size_t action = 0x5100;     // KernelAction, where waits are trapped
  static constexpr std::size_t page = 0x6000;       // ClockPage, shared
  static constexpr std::size_t size = 0x7000;
  // The FollowPage comes next in the file. Only the harness and the supervisor map it.
  static constexpr std::size_t follow = 0x7000;
  static constexpr std::size_t file_size = 0x8000;
  // The image's address in every program whose waits are trapped. It is fixed because the filter
  // allows the calls that come from there. It is below everything that the kernel maps when a
  // program starts, and in a range that ThreadSanitizer permits.
  static constexpr std::uint64_t fixed_start = 0x7eff'f000'0000;
};

}  // namespace faultrig::live
