#include "live/stepped/program_process.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <limits>
#include <map>
#include <ranges>
#include <utility>
#include <vector>

#include "harness/client.hpp"
#include "harness/crash/exit_cause.hpp"
#include "harness/errors.hpp"
#include "live/spawn/posix.hpp"
#include "live/spawn/process_stat.hpp"
#include "live/stepped/go_crash.hpp"
#include "live/stepped/process_tree.hpp"
#include "live/stepped/program_pool.hpp"
#include "live/stepped/shared_core.hpp"

namespace faultrig::live {
namespace {

constexpr int few_processes = 5;  // of one node

// RLIMIT_NPROC, or as many as there can be when it has none or is gone.
std::size_t max_allowed(pid_t process) {
  std::ifstream limits(fmt::format("/proc/{}/limits", process));
  constexpr std::string_view name = "Max processes";
  for (std::string line; std::getline(limits, line);) {
    if (!line.starts_with(name)) continue;
    const std::size_t soft = std::strtoul(line.c_str() + name.size(), nullptr, 10);
    if (soft > 0) return soft;
  }
  return std::numeric_limits<std::size_t>::max();
}

// The child of ours that it descends from.
pid_t node_of(pid_t process, const std::map<pid_t, ProcessStat>& below) {
  for (auto at = below.find(process); at != below.end() && at->second.parent != ::getpid();) {
    process = at->second.parent;
    at = below.find(process);
  }
  return process;
}

bool sleeps(pid_t process) {
  const std::filesystem::path threads =
      std::filesystem::path("/proc") / std::to_string(process) / "task";
  return std::ranges::all_of(threads_of(process), [&](pid_t thread) {
    const char state = process_stat(threads / std::to_string(thread)).state;
    return state == 'S' || state == 'Z' || state == 'X';
  });
}

long long sum_of(const std::map<pid_t, long long>& ticks) {
  long long sum = 0;
  for (const auto& [process, count] : ticks) sum += count;
  return sum;
}

constexpr std::size_t max_printed = std::size_t{64} << 20;  // for one question
constexpr std::size_t kept_words = 16'384;

// Node.js ends a crash report with its version, and Java and Ruby with a stack frame. Returns the
// report's exception in that case, and otherwise "".
std::string exception_at_end_of(std::string_view output) {
  const std::string_view last_line = output.substr(output.rfind('\n') + 1);
  if (!last_line.starts_with("Node.js v") && !last_line.starts_with('\t')) return "";
  CrashList unused;
  ProcessLog log("", unused);
  for (const auto line : std::views::split(output, '\n'))
    log.add_line(std::string_view(line.begin(), line.end()), {});
  return fmt::format("{}", fmt::join(log.find_exception({}), " | "));
}

// Python's last line does not say where a syntax error is. Returns " (File "x.py", line 3)" for
// such an error, and otherwise "".
std::string location_of_syntax_error(std::string_view output) {
  const std::string_view last_line = output.substr(output.rfind('\n') + 1);
  const bool is_syntax_error = last_line.starts_with("SyntaxError: ") ||
                               last_line.starts_with("IndentationError: ") ||
                               last_line.starts_with("TabError: ");
  const std::size_t begin = output.rfind("File \"");
  if (!is_syntax_error || begin == std::string_view::npos) return "";
  return fmt::format(" ({})", printable(output.substr(begin, output.find('\n', begin) - begin)));
}

constexpr std::int16_t max_processes = 2'000;
constexpr std::chrono::seconds count_interval{1};
constexpr std::chrono::milliseconds program_poll_interval{250};
constexpr std::chrono::minutes longest_wait{3};
constexpr std::uint64_t questions_between_looks = 64;
constexpr int exec_failed = 127;
constexpr int signalled = 128;  // as shells add it

// Nodes are to do the same in every process: Python hashes texts by a number that it draws.
std::vector<std::string> environment_of_nodes(ProgramEnvironment added) {
  added.emplace("PYTHONHASHSEED", "0");
  std::vector<std::string> environment;
  for (const auto& [name, value] : added) environment.push_back(fmt::format("{}={}", name, value));
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string name(*entry, std::strcspn(*entry, "="));
    if (!added.contains(name)) environment.emplace_back(*entry);
  }
  return environment;
}

// Between fork and exec, in a process of many threads: system calls only.
[[noreturn]] void become(char** command, char** environment, const std::array<int, 3>& standard,
                         int report) {
  ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  for (int number = 1; number < NSIG; ++number) ::signal(number, SIG_DFL);
  for (int i = 0; i < 3; ++i) ::dup2(standard[static_cast<std::size_t>(i)], i);
  ::execvpe(command[0], command, environment);
  const int error = errno;
  [[maybe_unused]] const ssize_t told = ::write(report, &error, sizeof error);
  ::_exit(exec_failed);
}

// Like fork, but without what glibc does around it, which is not safe here.
pid_t fork_into(int namespaces) {
  return static_cast<pid_t>(::syscall(SYS_clone, namespaces | SIGCHLD, 0, 0, 0, 0));
}

// The first process of a PID namespace: ends with `program`, and the kernel then ends all others.
[[noreturn]] void stand_by(pid_t program) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::setpgid(0, 0);
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  ::close_range(0, ~0u, 0);
  int status = 0;
  while (::waitpid(-1, &status, 0) != program) {
  }
  ::_exit(WIFEXITED(status) ? WEXITSTATUS(status) : signalled + WTERMSIG(status));
}

// As the kernel counts them: of the whole machine, modulo 2^16.
std::uint16_t threads_of_machine() {
  struct sysinfo machine {};
  ::sysinfo(&machine);
  return machine.procs;
}

// How many processes share the PID namespace of that one.
std::int16_t count_beside(pid_t one) {
  const auto space_of = [](const std::string& process) {
    std::error_code ignored;
    return std::filesystem::read_symlink("/proc/" + process + "/ns/pid", ignored);
  };
  const std::filesystem::path space = space_of(std::to_string(one));
  std::int16_t count = 0;
  for (const pid_t process : process_ids_in("/proc")) {
    if (space_of(std::to_string(process)) == space && ++count > max_processes) break;
  }
  return count;
}

void never_wait(const Descriptor& descriptor) {
  ::fcntl(descriptor.get(), F_SETFL, ::fcntl(descriptor.get(), F_GETFL) | O_NONBLOCK);
}

// Returns a message if the programs below this process have used up their processes, and otherwise
// an empty string. All nodes share one user's RLIMIT_NPROC and run the same program, so the node
// that is being stepped is blamed, even if another one took them all.
// Cost: reads two files for every process of the host.
std::string used_up_processes() {
  const std::map<pid_t, ProcessStat> below = process_tree_of({::getpid()});
  std::map<std::size_t, std::vector<pid_t>> by_limit;  // those who confine it have another one
  for (const auto& [process, line] : below) by_limit[max_allowed(process)].push_back(process);
  if (by_limit.empty()) return "";  // there is no /proc
  const auto& [most, all] = *by_limit.begin();
  if (all.size() < most - most / 10) return "";
  std::map<pid_t, int> of_nodes;
  int max_per_node = 0;
  for (const pid_t process : all) {
    max_per_node = std::max(max_per_node, ++of_nodes[node_of(process, below)]);
  }
  if (max_per_node < few_processes) return "";
  return fmt::format("it starts processes without end: all nodes together have {}, and may have {}",
                     all.size(), most);
}

}  // namespace

void ProgramActivity::sample(pid_t program, std::chrono::milliseconds since_last) {
  std::map<pid_t, long long> ticks;
  for (const auto& [process, line] : process_tree_of({program})) {
    ticks.emplace(process, line.ticks + line.ticks_of_children);
  }
  // Less than before when processes have ended for which nobody waited.
  const long long more = has_looked_ ? std::max(0LL, sum_of(ticks) - sum_of(ticks_)) : 0;
  constexpr long long second = 1'000;
  computed_ += std::chrono::milliseconds(more * second / ::sysconf(_SC_CLK_TCK));
  const bool has_slept =
      has_looked_ && !ticks.empty() && ticks == ticks_ &&
      std::ranges::all_of(ticks, [](const auto& process) { return sleeps(process.first); });
  if (has_slept) slept_ += since_last;
  ticks_ = std::move(ticks);
  has_looked_ = true;
}

ProgramProcess::ProgramProcess(const std::vector<std::string>& command, Home home,
                               const ProgramEnvironment& added)
    : home_(home) {
  threads_before_ = threads_of_machine();
  const std::vector<std::string> environment = environment_of_nodes(added);
  const std::vector<char*> arguments = exec_pointers(command),
                           variables = exec_pointers(environment);
  Pipe input = make_pipe(), output = make_pipe(), errors = make_pipe(), report = make_pipe();
  const std::array<int, 3> standard = {
      input.reads.get(), output.writes.get(),
      home == Home::live_node ? STDERR_FILENO : errors.writes.get()};
  has_namespace_ = home == Home::simulation;
  // Without privileges only a user namespace may make one; a policy may forbid both.
  if (has_namespace_) pid_ = fork_into(CLONE_NEWPID);
  if (has_namespace_ && pid_ < 0) pid_ = fork_into(CLONE_NEWPID | CLONE_NEWUSER);
  if (pid_ < 0) {
    has_namespace_ = false;
    pid_ = fork_into(0);
  }
  if (pid_ == 0 && has_namespace_) {
    if (const pid_t program = fork_into(0); program != 0) stand_by(program);
  }
  if (pid_ < 0) throw EnvironmentError("cannot start", command.front(), errno);
  if (pid_ == 0) {
    become(const_cast<char**>(arguments.data()), const_cast<char**>(variables.data()), standard,
           report.writes.get());
  }
  report.writes.reset();
  int error = 0;
  if (::read(report.reads.get(), &error, sizeof error) == sizeof error) {
    ::waitpid(pid_, nullptr, 0);
    pid_ = -1;
    const char* const advice = error == ENOEXEC ? "a script must begin with #! and its interpreter"
                               : error == ENOENT
                                   ? "check that it is built and that its interpreter is installed"
                                   : "";
    throw EnvironmentError("cannot run", command.front(), error, advice);
  }
  input_ = std::move(input.writes);
  output_ = std::move(output.reads);
  if (home == Home::simulation) errors_ = std::move(errors.reads);
  may_block_ = home == Home::simulation;
  if (!may_block_) never_wait(output_);
  for (const Descriptor* end : {&input_, &errors_}) {
    if (end->is_open()) never_wait(*end);
  }
}

ProgramProcess::~ProgramProcess() {
  if (pid_ < 0) return;
  ::kill(-pid_, SIGKILL);
  ::kill(pid_, SIGKILL);  // it may not have made its group yet
  wait_for_child(pid_);
}

void ProgramProcess::move_to(int core) {
  if (core == core_) return;
  core_ = core;
  move_to_core(pid_, core);
}

void ProgramProcess::send_request(std::string_view text, TimeoutLimits timeouts) {
  timeouts_ = timeouts;
  printed_ = printed_stderr_ = 0;
  next_sample_ = {};
  was_interrupted_ = false;
  if (++request_count_ % questions_between_looks == 0) {
    drain_stderr();
    check_process_count();
  } else if (Clock::now() >= next_count_) {
    check_process_count();  // where many compete for the processor, questions take long
  }
  go_crash_.clear();
  while (!text.empty()) {
    const ssize_t size = ::write(input_.get(), text.data(), text.size());
    if (size >= 0) {
      text.remove_prefix(static_cast<std::size_t>(size));
    } else if (errno == EAGAIN) {
      if (await(true)) listen();  // it may be waiting for us, with its output
    } else if (errno != EINTR) {
      fail(how_it_ended("it closed its standard input"));
    }
  }
}

std::string ProgramProcess::take_received() {
  std::string rest = received_.substr(read_);
  received_.clear();
  read_ = scanned_ = 0;
  return rest;
}

std::string_view ProgramProcess::read_line() {
  while (true) {
    const std::size_t end = received_.find('\n', scanned_);
    if (end != std::string::npos) {
      const std::string_view line = std::string_view(received_).substr(read_, end - read_);
      read_ = scanned_ = end + 1;
      return line;
    }
    scanned_ = received_.size();
    if (printed_ > max_printed) {
      fail({fmt::format("it printed more than {} MB {}", max_printed >> 20,
                        scanned_ - read_ > max_printed ? "without an end of line" : "at once")});
    }
    if (read_ > 0) {
      received_.erase(0, read_);
      scanned_ -= std::exchange(read_, 0);
    }
    if (may_block_ && !was_interrupted_) {
      was_interrupted_ = !listen();
    } else if (await(false)) {
      listen();
    }
  }
}

bool ProgramProcess::wait_for_output(Clock::time_point deadline) const {
  pollfd end{output_.get(), POLLIN, 0};
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()).count();
  return has_more() || ::poll(&end, 1, left < 0 ? 0 : static_cast<int>(left)) != 0;
}

void ProgramProcess::check_process_count() {
  const auto more = static_cast<std::int16_t>(threads_of_machine() - threads_before_);
  if (const Clock::time_point now = Clock::now(); now >= next_count_) {
    check_process_limit();
    const Clock::time_point then = Clock::now();
    next_count_ = then + std::max<Clock::duration>(count_interval, (then - now) * 50);
  }
  if (more < max_processes || count_beside(pid_) <= max_processes) return;
  fail({fmt::format("it started more than {} processes", max_processes)});
}

void ProgramProcess::check_process_limit() {
  if (home_ != Home::simulation) return;
  if (const std::string what = used_up_processes(); !what.empty()) {
    fail({what, EndCause::endless_forks});
  }
}

bool ProgramProcess::await(bool wants_to_write) {
  std::array<pollfd, 3> ends = {{{output_.get(), POLLIN, 0},
                                 {errors_.get(), POLLIN, 0},
                                 {wants_to_write ? input_.get() : -1, POLLOUT, 0}}};
  const Clock::time_point now = Clock::now();
  if (next_sample_ == Clock::time_point{}) {
    next_sample_ = now + program_poll_interval;
    waited_ = {};
    activity_ = {};
    if (was_interrupted_) activity_.sample(pid_, {});  // it has had some time
  } else if (now >= next_sample_) {
    next_sample_ = now + program_poll_interval;
    check_timeouts();
  }
  ::poll(ends.data(), ends.size(), static_cast<int>(program_poll_interval.count()));
  if ((ends[1].revents & (POLLIN | POLLHUP)) != 0) {
    drain_stderr();
    may_block_ = false;  // it has so much to say that it waits for us
  }
  if (printed_stderr_ > max_printed) {
    fail({fmt::format("it printed more than {} MB on standard error at once", max_printed >> 20)});
  }
  return ends[0].revents != 0;
}

void ProgramProcess::check_timeouts() {
  // Not what the clock says: we may have been stopped together with the program.
  waited_ += program_poll_interval;
  check_process_count();
  activity_.sample(pid_, program_poll_interval);
  using Hang = Timeouts::Hang;
  const auto give_up = [this](Hang kind, const char* what, std::chrono::milliseconds length) {
    check_process_limit();
    throw ProgramHangs(
        kind, with_stderr_tail(fmt::format("it took too long: {:.3g} s {}, and no answer",
                                           std::chrono::duration<double>(length).count(), what)));
  };
  if (activity_.slept() >= timeouts_.max_sleep) {
    give_up(Hang::sleep, "of sleep", activity_.slept());
  }
  if (activity_.computed() >= timeouts_.max_cpu_time) {
    give_up(Hang::computing, "of computing", activity_.computed());
  }
  if (waited_ >= longest_wait) give_up(Hang::computing, "by the clock", waited_);
}

bool ProgramProcess::listen() {
  std::array<char, 65'536> chunk;
  const ssize_t size = ::read(output_.get(), chunk.data(), chunk.size());
  if (size > 0) {
    received_.append(chunk.data(), static_cast<std::size_t>(size));
    printed_ += static_cast<std::size_t>(size);
  } else if (size == 0) {
    fail(how_it_ended("it closed its standard output"));
  }
  return size > 0;
}

void ProgramProcess::drain_stderr() {
  if (!errors_.is_open()) return;
  std::array<char, 65'536> chunk;
  const ssize_t size = ::read(errors_.get(), chunk.data(), chunk.size());
  if (size == 0) errors_.reset();
  if (size <= 0) return;
  printed_stderr_ += static_cast<std::size_t>(size);
  const std::string_view words(chunk.data(), static_cast<std::size_t>(size));
  // Go writes a line in pieces, so the message may have begun in the previous read.
  const std::size_t line_start = stderr_tail_.rfind('\n') + 1;
  stderr_tail_ += words;
  if (!go_crash_.empty()) {
    if (go_crash_.size() < kept_words) go_crash_ += words;
  } else if (const std::size_t at =
                 find_go_crash(std::string_view(stderr_tail_).substr(line_start));
             at != std::string_view::npos) {
    go_crash_ = stderr_tail_.substr(line_start + at);
  }
  if (stderr_tail_.size() > kept_words) stderr_tail_.erase(0, stderr_tail_.size() - kept_words);
}

// Ends and reaps it, whatever it still does.
ProgramExit ProgramProcess::how_it_ended(const char* else_what) {
  check_process_limit();  // it may have ended for want of them
  // A process closes its pipes before it has exited, and on a busy host long before.
  const Clock::time_point deadline = Clock::now() + std::chrono::seconds(3);
  const Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, pid_, 0)));
  pollfd end{process.get(), POLLIN, 0};
  bool has_ended = false;
  while (!has_ended && Clock::now() < deadline) {
    has_ended = ::poll(&end, 1, static_cast<int>(program_poll_interval.count())) == 1;
  }
  ::kill(-pid_, SIGKILL);
  const int status = wait_for_child(std::exchange(pid_, -1));
  if (!has_ended) return {else_what};
  int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  if (has_namespace_ && WEXITSTATUS(status) > signalled) signal = WEXITSTATUS(status) - signalled;
  const int code = WEXITSTATUS(status);  // a shell's, of a child that a signal ended: 128 + signal
  const bool was_killed = signal == SIGKILL || (signal == 0 && code == 128 + SIGKILL);
  const EndCause cause = was_killed ? EndCause::killed : EndCause::unknown;
  if (signal == 0) return {fmt::format("it ended with exit code {}", code), cause};
  return {fmt::format("it was ended by signal {} ({})", signal, ::strsignal(signal)), cause};
}

std::string ProgramProcess::with_stderr_tail(const std::string& what) {
  drain_stderr();
  std::string_view words = stderr_tail_;
  while (words.ends_with('\n')) words.remove_suffix(1);
  if (words.empty()) return what;
  const std::string_view last_line = words.substr(words.rfind('\n') + 1);
  // The kit for goroutines ends its dumps with a summary of its own.
  const bool has_summary = go_crash_.starts_with(fmt::format("fatal error: {}\n", last_line));
  std::string crash = has_summary ? "" : summarize_go_crash(go_crash_);
  if (crash.empty() && !has_summary) crash = exception_at_end_of(words);
  if (crash.empty()) crash = printable(last_line) + location_of_syntax_error(words);
  return fmt::format("{}; its last words: {}", what, crash);
}

void ProgramProcess::fail(const ProgramExit& end) {
  const std::string what = with_stderr_tail(end.how);
  throw ProgramFailure(what, end.cause, stderr_tail_);
}

}  // namespace faultrig::live
