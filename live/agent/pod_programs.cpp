#include "live/agent/pod_programs.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/resource.h>

#include <cerrno>
#include <csignal>
#include <filesystem>

#include "harness/errors.hpp"
#include "live/agent/packet_relay.hpp"
#include "live/agent/pod_host.hpp"
#include "live/agent/pod_processes.hpp"
#include "live/agent/serving.hpp"

namespace faultrig::live {
namespace {

constexpr std::chrono::seconds max_guard_idle_time{30};

int guard_pods() {
  sigset_t end;
  sigemptyset(&end);
  sigaddset(&end, SIGTERM);
  ::sigprocmask(SIG_BLOCK, &end, nullptr);
  auto last_busy = std::chrono::steady_clock::now();
  while (std::chrono::steady_clock::now() < last_busy + max_guard_idle_time) {
    const timespec interval{0, 500'000'000};
    const bool is_ending = ::sigtimedwait(&end, nullptr, &interval) == SIGTERM;
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(agent_pod_folder, ignored)) {
      if (!std::filesystem::exists(entry.path() / pod_uid_file, ignored)) continue;
      last_busy = std::chrono::steady_clock::now();
      const Descriptor folder(::open(entry.path().c_str(), O_RDONLY | O_CLOEXEC));
      if (is_ending || ::flock(folder.get(), LOCK_EX | LOCK_NB) == 0) heal_pod(entry.path());
    }
    if (is_ending) break;
  }
  return 0;
}

int serve_pod(const std::string& uid, const std::string& logs, const std::string& table) {
  // A pause takes two descriptors for each process.
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  PodHost host(uid, logs, table);
  const auto answer = [&](const AgentMessage& request) {
    return answer_or_refusal([&] { return host.answer(request); });
  };
  return serve_requests(answer, STDIN_FILENO, STDOUT_FILENO) == Parting::told ? 0 : 1;
}

}  // namespace

int run_pod_program(const std::vector<std::string>& arguments) {
  const std::string name = arguments.empty() ? "" : arguments.front();
  if (name == "enter" && arguments.size() > 2) {
    return run_in_container(std::filesystem::path(arguments[1]) / pod_container_file,
                            {arguments.begin() + 2, arguments.end()});
  }
  ::signal(SIGPIPE, SIG_IGN);
  if (name == "guard" && arguments.size() == 1) return guard_pods();
  if (name == "pod" && arguments.size() == 4) {
    return serve_pod(arguments[1], arguments[2], arguments[3]);
  }
  if (name == "gateway" && arguments.size() == 2) {
    serve_as_gateway(ipv4_of(arguments[1]));
    return 0;
  }
  throw EnvironmentError("cannot understand", "these arguments", EINVAL,
                         "this program is started by `faultrig run`, not by hand");
}

}  // namespace faultrig::live
