#include "live/machine/guest_preemption.hpp"

#include <fmt/format.h>
#include <linux/perf_event.h>
#include <poll.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <string>

#include "harness/errors.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

using std::chrono::nanoseconds;
using std::chrono::steady_clock;

constexpr nanoseconds between_samples{99'991};  // a prime, to be in step with nothing
constexpr nanoseconds shortest_hold{100'000};
constexpr std::uint32_t hold_doublings = 8;

// From the kernel, which is given each new seed.
std::uint32_t drawn_below(std::int64_t bound) {
  std::uint32_t number = 0;
  while (::getrandom(&number, sizeof number, 0) < 0 && errno == EINTR) {
  }
  return number % static_cast<std::uint32_t>(bound);
}

// Tells which thread is at work, of this process and all that it will start.
class ThreadSamples {
 public:
  ThreadSamples() {
    perf_event_attr wanted{};
    wanted.size = sizeof wanted;
    wanted.type = PERF_TYPE_SOFTWARE;
    wanted.config = PERF_COUNT_SW_TASK_CLOCK;
    wanted.sample_period = static_cast<std::uint64_t>(between_samples.count());
    wanted.sample_type = PERF_SAMPLE_TID;
    wanted.wakeup_events = 1;
    wanted.inherit = 1;
    wanted.exclude_kernel = 1;
    event_ = Descriptor(static_cast<int>(
        ::syscall(SYS_perf_event_open, &wanted, ::getppid(), 0, -1, PERF_FLAG_FD_CLOEXEC)));
    void* const pages =
        ::mmap(nullptr, 2 * page_size, PROT_READ | PROT_WRITE, MAP_SHARED, event_.get(), 0);
    if (pages == MAP_FAILED) throw EnvironmentError("cannot watch", "programs", errno);
    head_ = static_cast<perf_event_mmap_page*>(pages);
    ring_ = static_cast<const char*>(pages) + page_size;
  }

  // 0 when there was none within `longest`. The thread has not run since: this one goes before all.
  pid_t next(nanoseconds longest) {
    pollfd wanted{event_.get(), POLLIN, 0};
    const timespec timeout{longest.count() / 1'000'000'000, longest.count() % 1'000'000'000};
    ::ppoll(&wanted, 1, &timeout, nullptr);
    pid_t thread = 0;
    while (head_->data_tail < head_->data_head) {
      // Records are of whole words of eight bytes. A sample has one: the process, then the thread.
      const std::uint64_t at = head_->data_tail;
      perf_event_header record{};
      std::memcpy(&record, ring_ + at % page_size, sizeof record);
      if (record.type == PERF_RECORD_SAMPLE) {
        std::memcpy(&thread, ring_ + (at + sizeof record + sizeof thread) % page_size,
                    sizeof thread);
      }
      head_->data_tail = at + record.size;
    }
    return thread;
  }

 private:
  static constexpr std::size_t page_size = 4096;

  Descriptor event_;
  volatile perf_event_mmap_page* head_ = nullptr;
  const char* ring_ = nullptr;
};

// What carries the run out is left alone: it would hold up all nodes at once.
bool is_of_tested_program(pid_t thread) {
  std::error_code gone;
  const std::string program =
      std::filesystem::read_symlink(fmt::format("/proc/{}/exe", thread), gone);
  // From the relocatable archive, faultrig runs under the name of its loader.
  const bool is_ours = program.starts_with(fmt::format("{}/faultrig", guest_programs)) ||
                       program == fmt::format("{}/ld-linux.so", guest_programs);
  return !gone && thread != 1 && (!is_ours || program.ends_with("/faultrig_nodes"));
}

class Preemption {
 public:
  [[noreturn]] void go_on() {
    while (true) {
      const nanoseconds left = until_ - steady_clock::now();
      const pid_t thread =
          samples_.next(held_ == 0 ? std::chrono::hours(1) : std::max(left, nanoseconds(0)));
      const auto now = steady_clock::now();
      if (now >= speed_until_) draw_speed(now);
      if (now >= until_ && held_ != 0) {
        let_go(now);
      } else if (now >= until_ && thread != 0) {
        hold(thread, now);
      }
      if (thread != 0) waste(lost_ * between_samples);
    }
  }

 private:
  void draw_speed(steady_clock::time_point now) {
    constexpr std::array<int, 4> losses = {0, 0, 1, 3};
    lost_ = losses[drawn_below(losses.size())];
    speed_until_ = now + std::chrono::milliseconds(500 + drawn_below(1'000));
  }

  // An instruction takes a nanosecond, and a turn has about three. To ask the clock costs far more.
  static void waste(nanoseconds time) {
    for (std::int64_t turns = time.count() / 3; turns > 0; --turns) asm volatile("nop");
  }

  void hold(pid_t thread, steady_clock::time_point now) {
    // Another debugger may have it: that of faults of clocks.
    if (!is_of_tested_program(thread) || ::ptrace(PTRACE_SEIZE, thread, 0, 0) != 0) return;
    ::ptrace(PTRACE_INTERRUPT, thread, 0, 0);
    held_ = thread;
    const nanoseconds minimum = shortest_hold * (1 << drawn_below(hold_doublings));
    length_ = minimum + nanoseconds(drawn_below(minimum.count()));
    until_ = now + length_;
  }

  // Then all may run for up to as long, so that a program keeps a third of its time on average.
  void let_go(steady_clock::time_point now) {
    int status = 0;
    const pid_t told = ::waitpid(held_, &status, WNOHANG | __WALL);
    const bool is_stopped = told > 0 && WIFSTOPPED(status);
    // A signal that it was about to get is passed on.
    const long signal = is_stopped && status >> 16 == 0 ? WSTOPSIG(status) : 0;
    const bool is_free = is_stopped ? ::ptrace(PTRACE_DETACH, held_, 0, signal) == 0 : told != 0;
    if (is_free) held_ = 0;
    // Else it has not had the processor since, or is being killed.
    until_ = now + (is_free ? nanoseconds(drawn_below(length_.count())) : shortest_hold);
  }

  ThreadSamples samples_;
  pid_t held_ = 0;
  nanoseconds length_{};
  steady_clock::time_point until_;  // of the hold, or of the rest after it
  steady_clock::time_point speed_until_;
  int lost_ = 0;  // parts of the processor's time for each that programs get
};

}  // namespace

void begin_preemption() {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0) throw EnvironmentError("could not create", "a pipe", errno);
  const Descriptor heard(ends[0]);
  Descriptor ready(ends[1]);
  if (::fork() == 0) {
    try {
      const sched_param before_all{1};
      if (::sched_setscheduler(0, SCHED_FIFO, &before_all) != 0) ::_exit(1);
      Preemption preemption;
      if (::write(ready.get(), "!", 1) == 1) preemption.go_on();
    } catch (const EnvironmentError& error) {
      fmt::print(stderr, "faultrig_guest: {}\n", error.what());
    }
    ::_exit(1);
  }
  ready.reset();
  char word = 0;
  if (::read(heard.get(), &word, 1) != 1) throw EnvironmentError("cannot preempt", "programs", 0);
}

}  // namespace faultrig::live
