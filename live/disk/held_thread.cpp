#include "live/disk/held_thread.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

// Empty if the file cannot be read.
std::string read_thread_file(int proc, pid_t thread, std::string_view name) {
  const std::string path = fmt::format("{0}/task/{0}/{1}", thread, name);
  const Descriptor file(::openat(proc, path.c_str(), O_RDONLY | O_CLOEXEC));
  std::array<char, 2048> buffer{};
  return ::read(file.get(), buffer.data(), buffer.size() - 1) > 0 ? buffer.data() : "";
}

struct ThreadStat {
  std::uint64_t flags = 0;
  std::uint64_t pending_signals = 0;
};

// See proc_pid_stat(5): field 9 has the flags, and field 31 the pending signals.
ThreadStat read_thread_stat(int proc, pid_t thread) {
  const std::string text = read_thread_file(proc, thread, "stat");
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  const auto field_after = [&](int skipped) {
    for (std::string unused; skipped > 0; --skipped) fields >> unused;
    std::uint64_t value = 0;
    fields >> value;
    return value;
  };
  return {field_after(6), field_after(21)};
}

bool is_in_fsync(int proc, pid_t thread) {
  // A worker of io_uring shows the system call of the thread that created it.
  constexpr std::uint64_t io_worker_flag = 0x10;  // PF_IO_WORKER
  if ((read_thread_stat(proc, thread).flags & io_worker_flag) != 0) return false;
  // The request can arrive before its sender has gone to sleep.
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  std::string call = read_thread_file(proc, thread, "syscall");
  while (call.starts_with("running") && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::microseconds(100));
    call = read_thread_file(proc, thread, "syscall");
  }
  return call.starts_with(fmt::format("{} ", SYS_fsync)) ||
         call.starts_with(fmt::format("{} ", SYS_fdatasync));
}

}  // namespace

HeldThread::HeldThread(int proc, pid_t thread)
    : thread_(thread),
      is_held_(is_in_fsync(proc, thread) && ::ptrace(PTRACE_SEIZE, thread, nullptr, nullptr) == 0) {
  if (is_held_) ::ptrace(PTRACE_INTERRUPT, thread, nullptr, nullptr);
}

// The parent of a killed thread learns of its death only after the tracer has.
HeldThread::~HeldThread() {
  while (is_held_) {
    int status = 0;
    if (::waitpid(thread_, &status, __WALL) < 0) {
      if (errno == EINTR) continue;
      return;
    }
    if (!WIFSTOPPED(status)) return;
    const std::intptr_t signal = status >> 16 == PTRACE_EVENT_STOP ? 0 : WSTOPSIG(status);
    if (::ptrace(PTRACE_DETACH, thread_, nullptr, signal) == 0) return;
  }
}

bool is_being_killed(int proc, pid_t thread) {
  constexpr std::uint64_t exiting_flag = 4;  // PF_EXITING
  const ThreadStat stat = read_thread_stat(proc, thread);
  return (stat.flags & exiting_flag) != 0 || (stat.pending_signals & (1U << (SIGKILL - 1))) != 0;
}

}  // namespace faultrig::live
