// Executes the calls that trap_filter.hpp traps, so that they time out by the node's clock. x86-64
// only.
//
// The SIGSYS handler never waits. Instead the program resumes in a routine of ours on its own
// stack, as if it had called that routine instead of the kernel. So signals, cancellation and
// unwinding work as in any function. A wait is split into slices, with a check of the clock between
// them. Each slice is a real system call, whose result is returned. A signal in the microsecond
// between two slices does not interrupt the wait. A timer's time is converted when it is set.
//
// SIGSYS is removed from all signal masks, since it kills a thread that blocks it. A pointer from
// the program is used only after the kernel has validated it (is_readable).
#pragma once

// The order matters: each header needs the one before.
// clang-format off
#include <asm/sigcontext.h>
#include <asm/siginfo.h>
#include <asm/signal.h>
#include <asm/ucontext.h>
// clang-format on

#include "live/clock/image/readings.hpp"
#include "live/clock/image/stalls.hpp"
#include "live/clock/image/timers.hpp"
#include "live/clock/image/waits.hpp"

namespace {

using faultrig::live::KernelAction;

static_assert(own_signal == 1ull << (SIGSYS - 1));

// Makes a wait whose argument number `place` is a signal mask. SIGSYS is removed from it, since a
// handler that runs meanwhile may make a trapped call.
__attribute__((noinline)) long wait_with_mask(Call& call, int place) {
  Argument argument(call, place);
  std::uint64_t mask = 0;
  if (argument.given() != 0 && is_readable(argument.given(), sizeof mask)) {
    mask = argument.as<std::uint64_t>() & ~own_signal;
    argument.replace(&mask);
  }
  return make_with_timeout(call);
}

// Like wait_with_mask, for an argument that points to the mask's address and size.
__attribute__((noinline)) long wait_with_mask_and_size(Call& call, int place) {
  struct MaskAndSize {
    long mask, size;
  };
  Argument argument(call, place);
  if (!is_readable(argument.given(), sizeof(MaskAndSize))) return make_with_timeout(call);
  MaskAndSize both = argument.as<MaskAndSize>();
  if (both.mask == 0 || !is_readable(both.mask, sizeof(std::uint64_t)))
    return make_with_timeout(call);
  const std::uint64_t mask =
      *at<const std::uint64_t*>(static_cast<std::uint64_t>(both.mask)) & ~own_signal;
  both.mask = as_long(&mask);
  argument.replace(&both);
  return make_with_timeout(call);
}

// Executes a call, with SIGSYS removed from its signal mask if it takes one.
long make_without_own_signal(Call& call) {
  switch (call.number) {
    case SYS_rt_sigsuspend:
      return wait_with_mask(call, 0);
    case SYS_ppoll:
      return wait_with_mask(call, 3);
    case SYS_epoll_pwait:
    case epoll_pwait2_call:
      return wait_with_mask(call, 4);
    case SYS_pselect6:
    case SYS_io_pgetevents:
      return wait_with_mask_and_size(call, 5);
    default:
      return make_with_timeout(call);
  }
}

// Emulates rt_sigprocmask on `current`, the mask with which the thread resumes, but never blocks
// SIGSYS.
long change_mask(const Call& call, std::uint64_t& current) {
  const long how = call.arguments[0], given = call.arguments[1], old = call.arguments[2];
  if (call.arguments[3] != mask_size) return -EINVAL;
  if (!is_readable(given, sizeof current)) return -EFAULT;
  const std::uint64_t mask =
      *at<const std::uint64_t*>(static_cast<std::uint64_t>(given)) & ~own_signal;
  const std::uint64_t before = current;
  if (old != 0) {
    const long result = system_call(SYS_rt_sigprocmask, SIG_BLOCK, 0, old, mask_size);
    if (result != 0) return result;
    *at<std::uint64_t*>(static_cast<std::uint64_t>(old)) = before;
  }
  current = how == SIG_BLOCK ? before | mask : mask;
  return 0;
}

// Whether this is how a C library handles pthread_cancel. glibc uses signal 32. musl uses 33 and
// blocks all signals meanwhile, unlike glibc, which uses 33 for setuid.
bool is_for_cancellation(int signal, const KernelAction& action) {
  return signal == 32 || (signal == 33 && action.mask == ~std::uint64_t{0});
}

// Emulates rt_sigaction. Our SIGSYS handler stays installed: setting another one pretends to
// succeed, and a query returns the default action.
long change_action(const Call& call) {
  const long signal = call.arguments[0], given = call.arguments[1], old = call.arguments[2];
  if (call.arguments[3] != mask_size) return -EINVAL;
  if (given != 0 && !is_readable(given, sizeof(KernelAction))) return -EFAULT;
  if (static_cast<int>(signal) == SIGSYS) {
    if (old == 0) return 0;
    const long result = system_call(SYS_rt_sigaction, SIGCHLD, 0, old, mask_size);
    if (result == 0) *at<KernelAction*>(static_cast<std::uint64_t>(old)) = {};
    return result;
  }
  KernelAction action = *at<const KernelAction*>(static_cast<std::uint64_t>(given));
  // musl, and glibc from 2.41 on, cancel a blocked thread only if their own code made the call, or
  // if the call fails with EINTR. With stalls we make the calls, so they must not be restarted.
  if (clock_page.stalls.is_enabled != 0 && is_for_cancellation(static_cast<int>(signal), action)) {
    action.flags &= ~std::uint64_t{SA_RESTART};
  }
  action.mask &= ~own_signal;
  return system_call(SYS_rt_sigaction, signal, as_long(&action), old, mask_size);
}

// Kills the process with SIGSYS's default action. The signal is delivered when the handler returns.
void end_by_signal() {
  const KernelAction standard{0, SA_RESTORER, 0, 0};
  system_call(SYS_rt_sigaction, SIGSYS, as_long(&standard), 0, mask_size);
  const long process = system_call(SYS_getpid, 0, 0, 0);
  system_call(SYS_tgkill, process, system_call(SYS_gettid, 0, 0, 0), SIGSYS);
}

}  // namespace

extern "C" {

// Makes a trapped wait, for faultrig_go_on. It must use little stack, since a goroutine may have
// only a few hundred bytes left.
__attribute__((visibility("hidden"), used)) long faultrig_wait(Call* call) {
  const long result = make_without_own_signal(*call);
  maybe_stall();
  return result;
}

// The trampoline in which the program resumes instead of making its call. All registers are
// unchanged, except that rcx holds the return address, which it saves below the red zone. Like a
// system call, it changes only rax, rcx and r11. Every instruction has unwind information.
__attribute__((visibility("hidden"))) void faultrig_go_on();
__asm__(R"(
  .pushsection .text
  .type faultrig_go_on, @function
faultrig_go_on:
  .cfi_startproc
  .cfi_def_cfa %rsp, 0
  .cfi_register %rip, %rcx
  lea -136(%rsp), %rsp
  .cfi_def_cfa_offset 136
  mov %rcx, (%rsp)
  .cfi_offset %rip, -136
  push %rbp
  .cfi_adjust_cfa_offset 8
  .cfi_offset %rbp, -144
  mov %rsp, %rbp
  .cfi_def_cfa_register %rbp
  pushfq
  push %r9
  push %r8
  push %r10
  push %rdx
  push %rsi
  push %rdi
  push %rax
  mov %rsp, %rdi
  and $-16, %rsp
  call faultrig_wait
  lea -56(%rbp), %rsp
  pop %rdi
  pop %rsi
  pop %rdx
  pop %r10
  pop %r8
  pop %r9
  popfq
  pop %rbp
  .cfi_def_cfa %rsp, 136
  .cfi_restore %rbp
  mov (%rsp), %rcx
  .cfi_register %rip, %rcx
  lea 136(%rsp), %rsp
  .cfi_def_cfa_offset 0
  jmp *%rcx
  .cfi_endproc
  .size faultrig_go_on, . - faultrig_go_on
  .globl faultrig_return
  .type faultrig_return, @function
  nop
faultrig_return:
  mov $15, %rax
  syscall
  .size faultrig_return, . - faultrig_return
  .popsection
)");

// The SIGSYS handler. It runs with all signals blocked, and on the signal stack if there is one,
// since a goroutine's stack has no room for a signal. `cold` optimizes it for size, since the image
// has to end before ImageLayout::functions.
FAULTRIG_EXPORT __attribute__((cold)) void faultrig_on_trap(int, const siginfo_t* why,
                                                            ucontext* context) {
  constexpr int by_filter = 1;  // SYS_SECCOMP
  // A filter of the program's own may trap as well.
  if (why->si_code != by_filter || why->si_errno != faultrig::live::trap_mark)
    return end_by_signal();
  sigcontext& registers = context->uc_mcontext;
  const auto in = [](std::uint64_t value) { return static_cast<long>(value); };
  const Call call{in(registers.rax),
                  {in(registers.rdi), in(registers.rsi), in(registers.rdx), in(registers.r10),
                   in(registers.r8), in(registers.r9)}};
  const auto finish = [&](long result) { registers.rax = static_cast<std::uint64_t>(result); };
  switch (call.number) {
    case SYS_rt_sigprocmask:
      return finish(change_mask(call, context->uc_sigmask));
    case SYS_rt_sigaction:
      return finish(change_action(call));
    case SYS_timer_settime:
    case SYS_timerfd_settime:
      return finish(clock_page.run.is_fast() ? set_fast_timer(call) : set_wall_timer(call));
    case SYS_setitimer:
      return finish(set_interval_timer(call));
    case SYS_alarm:
      return finish(set_alarm(static_cast<unsigned>(call.arguments[0])));
    case SYS_timer_gettime:
    case SYS_timerfd_gettime:
    case SYS_getitimer:
      return finish(get_timer(call));
    case SYS_setsockopt:
      return finish(set_socket_timeout(call));
    case SYS_getsockopt:
      return finish(get_socket_timeout(call));
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time:
      return finish(read_clock(call, registers.rip));
    case SYS_stat:
    case SYS_fstat:
    case SYS_lstat:
    case SYS_newfstatat:
    case SYS_statx:
      return finish(read_file_status(call));
    case SYS_utime:
    case SYS_utimes:
    case SYS_futimesat:
    case SYS_utimensat:
      return finish(set_file_times(call));
    default:
      registers.rcx = registers.rip;
      registers.rip = reinterpret_cast<std::uint64_t>(&faultrig_go_on);
  }
}

}  // extern "C"
