#include "live/stepped/wake_ups.hpp"

#include <signal.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <cerrno>

#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

constexpr long interval_ns = 250'000'000;

int wake_up_signal() { return SIGRTMIN + 5; }

void do_nothing(int /*signal*/) {}

timer_t start_timer() {
  struct sigaction action {};
  action.sa_handler = do_nothing;  // without SA_RESTART
  ::sigaction(wake_up_signal(), &action, nullptr);
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = wake_up_signal();
  event._sigev_un._tid = static_cast<pid_t>(::syscall(SYS_gettid));
  timer_t timer{};
  if (::timer_create(CLOCK_MONOTONIC, &event, &timer) != 0) {
    throw EnvironmentError("could not create", "a timer", errno);
  }
  const timespec interval{0, interval_ns};
  const itimerspec times{interval, interval};
  ::timer_settime(timer, 0, &times, nullptr);
  return timer;
}

thread_local int users = 0;
thread_local timer_t timer_of_thread{};

}  // namespace

PeriodicInterrupts::PeriodicInterrupts() {
  if (users == 0) timer_of_thread = start_timer();
  ++users;
}

PeriodicInterrupts::~PeriodicInterrupts() {
  if (--users == 0) ::timer_delete(timer_of_thread);
}

}  // namespace faultrig::live
