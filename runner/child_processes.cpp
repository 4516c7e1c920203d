#include "runner/child_processes.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/process/v2/process.hpp>
#include <boost/process/v2/stdio.hpp>
#include <boost/system/system_error.hpp>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <deque>
#include <map>

#include "harness/descriptor.hpp"
#include "harness/errors.hpp"

namespace faultrig {
namespace {

using ChildProcess = boost::process::v2::basic_process<boost::asio::io_context::executor_type>;

// Signals that come while a child is made wait until it has handlers of its own: ours, of which it
// has a copy, would take note and go on.
class SignalsHeldBack {
 public:
  SignalsHeldBack() {
    sigset_t all;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before_);
  }
  ~SignalsHeldBack() { let_go(); }
  SignalsHeldBack(const SignalsHeldBack&) = delete;
  SignalsHeldBack& operator=(const SignalsHeldBack&) = delete;
  void let_go() const { ::pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

 private:
  sigset_t before_{};
};

// In the child, before the program.
struct OnItsOwn {
  pid_t parent;
  const SignalsHeldBack& signals;
  template <typename Launcher>
  boost::system::error_code on_exec_setup(Launcher&, const boost::process::v2::filesystem::path&,
                                          const char* const*&) const {
    if (::setpgid(0, 0) != 0 || ::prctl(PR_SET_PDEATHSIG, SIGTERM) != 0) {
      return {errno, boost::system::system_category()};
    }
    // Gone before we asked to be told.
    if (::getppid() != parent) return {ESRCH, boost::system::system_category()};
    for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGCHLD}) std::signal(signal, SIG_DFL);
    signals.let_go();
    return {};
  }
};

// In the child, in place of the program.
struct InPlaceOfProgram {
  const std::function<int()>& body;
  template <typename Launcher>
  boost::system::error_code on_exec_setup(Launcher&, const boost::process::v2::filesystem::path&,
                                          const char* const*&) const {
    // Our locks are not the child's, and the launcher waits for the end of its pipe.
    ::closefrom(STDERR_FILENO + 1);
    const int code = body();
    std::fflush(stdout);
    ::_exit(code);
  }
};

int shell_code(int status) {
  constexpr int by_signal = 128;
  return WIFSIGNALED(status) ? by_signal + WTERMSIG(status) : WEXITSTATUS(status);
}

}  // namespace

unsigned usable_cores() {
  cpu_set_t cores;
  CPU_ZERO(&cores);
  if (::sched_getaffinity(0, sizeof cores, &cores) != 0) return 1;
  return static_cast<unsigned>(std::max(1, CPU_COUNT(&cores)));
}

struct ChildProcesses::State {
  boost::asio::io_context loop;
  std::map<std::size_t, ChildProcess> running;  // a wait refers to its process, which stays here
  std::deque<Ended> ended;

  template <typename... Initializers>
  void start(std::size_t number, const std::vector<std::string>& command,
             const std::filesystem::path& output, const Initializers&... more);
};

ChildProcesses::ChildProcesses() : state_(std::make_unique<State>()) {}
ChildProcesses::~ChildProcesses() = default;

template <typename... Initializers>
void ChildProcesses::State::start(std::size_t number, const std::vector<std::string>& command,
                                  const std::filesystem::path& output,
                                  const Initializers&... more) {
  namespace process = boost::process::v2;
  const Descriptor log(::open(output.c_str(), O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0644));
  const Descriptor nothing(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  if (log.get() < 0) throw EnvironmentError("cannot open", output.string(), errno);
  const std::vector<std::string> arguments(command.begin() + 1, command.end());
  std::fflush(stdout);  // or a copy of us says it again
  const SignalsHeldBack signals;
  boost::system::error_code error;
  ChildProcess started = process::default_process_launcher()(
      loop, error, process::filesystem::path(command.front()), arguments,
      process::process_stdio{nothing.get(), log.get(), log.get()}, OnItsOwn{::getpid(), signals},
      more...);
  if (error) throw EnvironmentError("cannot start", command.front(), error.value());
  const auto at = running.emplace(number, std::move(started)).first;
  at->second.async_wait([this, number](boost::system::error_code, int) {
    ended.push_back({number, shell_code(running.at(number).native_exit_code())});
  });
}

void ChildProcesses::start(std::size_t number, const std::vector<std::string>& command,
                           const std::filesystem::path& output) {
  state_->start(number, command, output);
}

void ChildProcesses::start_forked(std::size_t number, const std::function<int()>& body,
                                  const std::filesystem::path& output) {
  state_->start(number, {"/proc/self/exe"}, output, InPlaceOfProgram{body});
}

std::size_t ChildProcesses::running() const { return state_->running.size(); }

std::optional<ChildProcesses::Ended> ChildProcesses::wait(std::chrono::milliseconds longest) {
  if (state_->ended.empty()) {
    state_->loop.restart();
    state_->loop.run_one_for(longest);
    state_->loop.poll();
  }
  if (state_->ended.empty()) return std::nullopt;
  const Ended first = state_->ended.front();
  state_->ended.pop_front();
  state_->running.erase(first.number);
  return first;
}

ChildProcesses::Ended ChildProcesses::wait() {
  while (true) {
    if (const auto ended = wait(std::chrono::seconds(1))) return *ended;
  }
}

void ChildProcesses::terminate(std::size_t number) {
  const auto found = state_->running.find(number);
  boost::system::error_code ignored;
  if (found != state_->running.end()) found->second.request_exit(ignored);
}

void ChildProcesses::terminate_all() {
  for (const auto& [number, cell] : state_->running) terminate(number);
}

}  // namespace faultrig
