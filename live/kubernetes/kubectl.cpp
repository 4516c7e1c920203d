#include "live/kubernetes/kubectl.hpp"

#include <fcntl.h>
#include <fmt/format.h>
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
#include <sstream>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/errors.hpp"
#include "live/http/message.hpp"
#include "live/spawn/posix.hpp"
#include "live/spawn/wire.hpp"

namespace faultrig::live {
namespace {

// Leaves out warnings and kubectl's log, whose lines begin like "E1227 00:44:38".
std::string essence_of(const std::string& errors) {
  std::istringstream lines(errors);
  std::string essence, last;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty()) continue;
    last = line;
    const bool is_log = line.find_first_not_of("0123456789", 1) == 5 && line[5] == ' ';
    if (is_log || line.starts_with("Warning:")) continue;
    essence += (essence.empty() ? "" : " ") + line;
  }
  return shown(essence.empty() ? last : essence, 1000);
}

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

std::vector<std::string> Kubectl::command(const std::vector<std::string>& arguments) const {
  std::vector<std::string> words = {"kubectl", "--context=" + context, "--namespace=" + name_space};
  words.insert(words.end(), arguments.begin(), arguments.end());
  return words;
}

std::string Kubectl::pods_path() const {
  return fmt::format("/api/v1/namespaces/{}/pods", url_encoded(name_space));
}

void Kubectl::expect_own_namespace(const Value& object, const std::string& action) const {
  if (const Value* const items = object.find("items"); items != nullptr && items->is_list()) {
    for (const Value& item : items->as_list()) expect_own_namespace(item, action);
  }
  const Value* const metadata = object.find("metadata");
  if (metadata == nullptr) return;
  const std::string found = metadata->string_or("namespace", name_space);
  if (found == name_space) return;
  throw EnvironmentError(
      action,
      fmt::format("in namespace {} of context {}: kubectl returned {} of namespace {}", name_space,
                  context, shown(metadata->string_or("name", "")), shown(found)),
      0, "check whether the kubectl on PATH is a wrapper that adds flags");
}

Value Kubectl::json(const std::vector<std::string>& arguments, const std::string& action) const {
  const KubectlResult result = KubectlCall(*this, arguments).finish();
  if (!result.has_succeeded) throw failure(action, result.errors);
  try {
    Value object = parse_json(result.output);
    expect_own_namespace(object, action);
    return object;
  } catch (const JsonError& error) {
    throw failure(action, fmt::format("kubectl's output is not valid JSON ({})", error.what()));
  }
}

EnvironmentError Kubectl::failure(const std::string& action, const std::string& errors) const {
  const auto says = [&](const char* words) { return errors.find(words) != std::string::npos; };
  std::string hint;
  if (says("cannot run kubectl")) {
    hint = "install kubectl and put it on PATH";
  } else if (says("PodSecurity")) {
    hint = fmt::format(
        "the agent must be privileged, which this command allows: kubectl --context {} label "
        "--overwrite namespace {} pod-security.kubernetes.io/enforce=privileged",
        context, name_space);
  } else if (says("context") && (says("does not exist") || says("not found"))) {
    hint = "`kubectl config get-contexts` lists the contexts";
  } else if (says("forbidden: User")) {
    hint = "ask for the rights that docs/kubernetes.md lists";
  } else if (says("connect") || says("did not respond")) {
    hint = fmt::format("check the API server with `kubectl --context {} cluster-info`", context);
  }
  return {action, fmt::format("in namespace {} of context {}: {}", name_space, context, errors), 0,
          hint};
}

KubectlCall::KubectlCall(const Kubectl& kubectl, const std::vector<std::string>& arguments,
                         const std::string& input, std::chrono::seconds timeout)
    : output_(memory_file()),
      process_(kubectl.command(arguments), memory_file(input), duplicate_of(output_)),
      timeout_(timeout),
      deadline_(std::chrono::steady_clock::now() + timeout) {}

std::optional<KubectlResult> KubectlCall::poll(std::chrono::milliseconds wait) {
  if (const std::optional<int> code = process_.wait(wait)) {
    return KubectlResult{code == 0, content_of_memory_file(output_), essence_of(process_.errors())};
  }
  if (std::chrono::steady_clock::now() < deadline_) return std::nullopt;
  return KubectlResult{false, "",
                       fmt::format("kubectl did not respond within {} s", timeout_.count())};
}

KubectlResult KubectlCall::finish() {
  while (true) {
    if (std::optional<KubectlResult> result = poll(std::chrono::seconds(1))) return *result;
  }
}

KubectlStream::KubectlStream(const Kubectl& kubectl, const std::vector<std::string>& arguments,
                             std::string what)
    : what_(std::move(what)) {
  auto [their_input, our_input] = make_pipe();
  auto [our_output, their_output] = make_pipe();
  input_ = std::move(our_input);
  output_ = std::move(our_output);
  ::fcntl(input_.get(), F_SETFL, O_NONBLOCK);
  process_.emplace(kubectl.command(arguments), std::move(their_input), std::move(their_output));
}

void KubectlStream::write(std::string_view bytes, std::chrono::milliseconds timeout) {
  while (!bytes.empty()) {
    pollfd room{input_.get(), POLLOUT, 0};
    if (::poll(&room, 1, static_cast<int>(timeout.count())) == 0) throw disconnect_error();
    const ssize_t size = ::write(input_.get(), bytes.data(), bytes.size());
    if (size < 0 && errno != EAGAIN && errno != EINTR) throw disconnect_error();
    if (size > 0) bytes.remove_prefix(static_cast<std::size_t>(size));
  }
}

std::string KubectlStream::read(std::chrono::milliseconds timeout) {
  pollfd source{output_.get(), POLLIN, 0};
  if (::poll(&source, 1, static_cast<int>(timeout.count())) <= 0) return "";
  std::array<char, 65536> chunk{};
  const ssize_t size = ::read(output_.get(), chunk.data(), chunk.size());
  if (size <= 0) throw disconnect_error();
  return {chunk.data(), static_cast<std::size_t>(size)};
}

EnvironmentError KubectlStream::disconnect_error() {
  const bool has_ended = process_->wait(std::chrono::milliseconds(500)).has_value();
  std::string why = essence_of(process_->errors());
  if (why.empty()) why = has_ended ? "kubectl has exited" : "it stopped responding";
  return {"lost the connection to", fmt::format("{}: {}", what_, why), 0,
          "faults heal by themselves, and `faultrig clean` removes any agent pod that is left"};
}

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
