#include "live/stepped/shared_core.hpp"

#include <sched.h>

#include <chrono>
#include <cstdint>
#include <fstream>

#include "live/stepped/process_tree.hpp"

namespace faultrig::live {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds between_choices{500};

// The cores of the process before any of its threads was bound.
const cpu_set_t& all_cores() {
  static const cpu_set_t all = [] {
    cpu_set_t cores;
    CPU_ZERO(&cores);
    ::sched_getaffinity(0, sizeof cores, &cores);
    return cores;
  }();
  return all;
}

void bind(pid_t thread, int core) {
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(static_cast<std::size_t>(core), &one);
  ::sched_setaffinity(thread, sizeof one, &one);
}

// The times of the calling thread since it began, in ns. Zeros where the kernel does not count.
struct TimeOnCore {
  std::int64_t worked = 0;
  std::int64_t waited = 0;  // while others had the core
};

TimeOnCore time_on_core() {
  TimeOnCore time;
  std::ifstream("/proc/thread-self/schedstat") >> time.worked >> time.waited;
  return time;
}

int any_core(Clock::time_point now) {
  const cpu_set_t& all = all_cores();
  // Threads that were crowded together must not choose alike: microseconds are as good as dice.
  std::int64_t skipped = now.time_since_epoch().count() / 1'000 % CPU_COUNT(&all);
  for (int core = 0; core < CPU_SETSIZE; ++core) {
    if (CPU_ISSET(static_cast<std::size_t>(core), &all) && skipped-- == 0) return core;
  }
  return ::sched_getcpu();
}

// The core that a thread is bound to.
struct Place {
  int users = 0;
  int core = 0;
  bool is_bound = false;
  Clock::time_point next_choice{};
  TimeOnCore before;  // at the last choice
};

thread_local Place place;

}  // namespace

SharedCore::SharedCore() {
  all_cores();
  ++place.users;
}

SharedCore::~SharedCore() {
  if (--place.users == 0) leave_shared_core();
}

int SharedCore::current_core() {
  const Clock::time_point now = Clock::now();
  if (place.is_bound && now < place.next_choice) return place.core;
  const TimeOnCore time = time_on_core();
  int core = place.core;
  if (!place.is_bound) {
    core = ::sched_getcpu();
  } else if (time.waited - place.before.waited > time.worked - place.before.worked) {
    core = any_core(now);
  }
  if (!place.is_bound || core != place.core) bind(0, core);
  place = {place.users, core, true, now + between_choices, time};
  return core;
}

void move_to_core(pid_t program, int core) {
  for (const auto& [process, line] : process_tree_of({program})) {
    for (const pid_t thread : threads_of(process)) bind(thread, core);
  }
}

void leave_shared_core() {
  ::sched_setaffinity(0, sizeof(cpu_set_t), &all_cores());
  place.is_bound = false;
}

}  // namespace faultrig::live
