#include "live/kubernetes/launched_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "harness/errors.hpp"
#include "live/spawn/posix.hpp"
#include "live/spawn/wire.hpp"

namespace faultrig::live {
namespace {

[[noreturn]] void execute_request(const WireMessage& request) {
  ::setpgid(0, 0);
  for (int number = 0; number < 3; ++number) {
    ::dup2(request.descriptors.at(static_cast<std::size_t>(number)).get(), number);
  }
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  const std::vector<char*> arguments = exec_pointers(request.texts);
  ::execvp(arguments[0], arguments.data());
  ::dprintf(STDERR_FILENO, "cannot run %s: %s\n", arguments[0], std::strerror(errno));
  ::_exit(127);
}

// Runs the command that arrives on the handle, and sends its exit code back.
void monitor_process(int handle) {
  sigset_t children;
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  ::signal(SIGCHLD, SIG_DFL);
  ::sigprocmask(SIG_BLOCK, &children, nullptr);
  const Descriptor ended(::signalfd(-1, &children, SFD_CLOEXEC));
  std::optional<WireMessage> request = receive_message(handle);
  if (!request) return;
  const pid_t child = ::fork();
  if (child < 0) return;
  if (child == 0) execute_request(*request);
  ::setpgid(child, child);
  request.reset();
  std::array<pollfd, 2> sources{{{ended.get(), POLLIN, 0}, {handle, POLLIN, 0}}};
  int status = 0;
  while (::waitpid(child, &status, sources[1].revents == 0 ? WNOHANG : 0) == 0) {
    ::poll(sources.data(), sources.size(), -1);
    signalfd_siginfo signal{};
    if (sources[0].revents != 0) (void)!::read(ended.get(), &signal, sizeof signal);
    if (sources[1].revents != 0) ::kill(-child, SIGKILL);
  }
  const int code = shell_exit_code(status);
  send_message(handle, {MessageKind::ended, code, 0, {}, {}});
}

[[noreturn]] void serve_as_launcher(int socket) {
  constexpr int own_socket = 3;
  ::setsid();
  // kubectl's preferences file can add flags such as --interactive and --all-namespaces.
  ::setenv("KUBERC", "off", 1);
  ::signal(SIGCHLD, SIG_IGN);
  // A descriptor that stayed open here would keep a reader of faultrig's output waiting.
  ::dup2(socket, own_socket);
  ::fcntl(own_socket, F_SETFD, FD_CLOEXEC);
  const int nothing = ::open("/dev/null", O_RDWR);
  for (int number = 0; number < own_socket; ++number) ::dup2(nothing, number);
  if (::syscall(SYS_close_range, own_socket + 1, ~0U, 0) != 0) {
    for (int number = own_socket + 1; number < 1024; ++number) ::close(number);
  }
  try {
    while (const std::optional<WireMessage> message = receive_message(own_socket)) {
      if (::fork() != 0) continue;
      ::close(own_socket);
      monitor_process(message->descriptors.at(0).get());
      break;
    }
  } catch (const std::exception&) {  // faultrig is gone
  }
  ::_exit(0);
}

int launcher_socket() {
  static const Descriptor socket = [] {
    auto [ours, theirs] = make_message_pair();
    const pid_t child = ::fork();
    if (child < 0) throw EnvironmentError("cannot start", "the launcher of kubectl", errno);
    if (child == 0) {
      if (::fork() == 0) serve_as_launcher(theirs.get());
      ::_exit(0);
    }
    ::waitpid(child, nullptr, 0);
    return std::move(ours);
  }();
  return socket.get();
}

}  // namespace

LaunchedProcess::LaunchedProcess(const std::vector<std::string>& command, Descriptor input,
                                 Descriptor output)
    : errors_(memory_file()) {
  const int launcher = launcher_socket();
  auto [ours, theirs] = make_message_pair();
  handle_ = std::move(ours);
  WireMessage introduction{MessageKind::start, 0, 0, {}, {}};
  introduction.descriptors.push_back(std::move(theirs));
  send_message(launcher, introduction);
  WireMessage request{MessageKind::start, 0, 0, command, {}};
  request.descriptors.push_back(std::move(input));
  request.descriptors.push_back(std::move(output));
  request.descriptors.push_back(duplicate_of(errors_));
  send_message(handle_.get(), request);
}

std::optional<int> LaunchedProcess::wait(std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!exit_code_) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    pollfd source{handle_.get(), POLLIN, 0};
    if (::poll(&source, 1, static_cast<int>(std::max<std::int64_t>(0, left.count()))) > 0) {
      const std::optional<WireMessage> end = receive_message(handle_.get());
      exit_code_ = end ? end->number : 255;
    } else if (left.count() <= 0) {
      break;
    }
  }
  return exit_code_;
}

std::string LaunchedProcess::errors() const { return content_of_memory_file(errors_); }

Descriptor memory_file(const std::string& content) {
  Descriptor file(::memfd_create("faultrig", MFD_CLOEXEC));
  if (!file.is_open() ||
      ::pwrite(file.get(), content.data(), content.size(), 0) != std::ssize(content)) {
    throw EnvironmentError("cannot create", "a file in memory", errno);
  }
  return file;
}

std::string content_of_memory_file(const Descriptor& file) {
  std::string content;
  std::array<char, 65536> chunk{};
  for (ssize_t size = 0;
       (size = ::pread(file.get(), chunk.data(), chunk.size(), std::ssize(content))) > 0;) {
    content.append(chunk.data(), static_cast<std::size_t>(size));
  }
  return content;
}

Descriptor duplicate_of(const Descriptor& descriptor) {
  Descriptor copy(::fcntl(descriptor.get(), F_DUPFD_CLOEXEC, 0));
  if (!copy.is_open()) throw EnvironmentError("cannot duplicate", "a file descriptor", errno);
  return copy;
}

}  // namespace faultrig::live
