#include "live/agent/pod_processes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <sstream>
#include <thread>

#include "checkers/history/whole.hpp"
#include "harness/errors.hpp"
#include "live/spawn/posix.hpp"
#include "live/spawn/process_stat.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

constexpr std::chrono::seconds pod_signal_timeout{3};
constexpr std::chrono::milliseconds pod_count_interval{5};
constexpr unsigned container_command_seconds = 2;

std::string network_of(const std::string& pid) {
  std::error_code gone;
  return std::filesystem::read_symlink("/proc/" + pid + "/ns/net", gone).string();
}

Descriptor open_namespace(const std::string& pid, const char* kind) {
  return Descriptor(::open(fmt::format("/proc/{}/ns/{}", pid, kind).c_str(), O_RDONLY | O_CLOEXEC));
}

// The first number after `name` in /proc/PID/status.
unsigned status_number(const std::string& status, const char* name) {
  std::istringstream words(status.substr(std::min(status.find(name), status.size())));
  std::string label;
  unsigned number = 65'534;
  words >> label >> number;
  return number;
}

std::uint64_t start_time_of(int pid) {
  return process_stat(fmt::format("/proc/{}", pid)).start_time;
}

}  // namespace

PodProcesses::PodProcesses(std::string uid) : uid_(std::move(uid)) {
  const std::string node_network = network_of("1");
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    const std::string pid = entry.path().filename();
    if (!whole<int>(pid) || groups_if_in_pod(pid).empty()) continue;
    network_ = network_of(pid);
    // A runtime's monitor, or a container that is being created, is in the node's network.
    if (network_.empty() || network_ == node_network) continue;
    const Descriptor space = open_namespace(pid, "net");
    if (space.is_open() && ::setns(space.get(), CLONE_NEWNET) == 0 &&
        network_of("thread-self") == network_) {
      return;
    }
  }
  throw EnvironmentError("cannot find", "a process of the pod in a network of its own", 0,
                         "pods in sandboxes such as gVisor or Kata Containers are not supported");
}

// With systemd as the driver of control groups, the uid has underscores in place of dashes.
std::string PodProcesses::groups_if_in_pod(const std::string& pid) const {
  std::string groups = text_of_process("/proc/" + pid + "/cgroup");
  std::ranges::replace(groups, '_', '-');
  return groups.find("pod" + uid_) == std::string::npos ? "" : groups;
}

ProcessCounts PodProcesses::count(std::vector<Process>& found) const {
  found.clear();
  const Descriptor proc(::open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!proc.is_open()) throw EnvironmentError("cannot open", "/proc", errno);
  return count_processes(proc.get(), [&](const std::string& pid) {
    std::string groups = groups_if_in_pod(pid);
    if (groups.empty() || network_of(pid) != network_) return false;
    if (text_of_process("/proc/" + pid + "/comm") == "pause\n") return false;
    found.push_back({whole<int>(pid).value_or(0), std::move(groups)});
    return true;
  });
}

std::vector<std::string> PodProcesses::kill() {
  std::vector<Process> victims, left;
  count(victims);
  for (const Process& process : victims) ::kill(process.pid, SIGKILL);
  paused_.clear();
  const auto is_left = [&](const Process& process) {
    return std::ranges::count(left, process.pid, &Process::pid) > 0;
  };
  const auto deadline = std::chrono::steady_clock::now() + pod_signal_timeout;
  for (count(left); std::ranges::any_of(victims, is_left); count(left)) {
    if (std::chrono::steady_clock::now() > deadline) break;
    std::this_thread::sleep_for(pod_count_interval);
  }
  std::vector<std::string> groups;
  for (const Process& process : victims) {
    if (!is_left(process)) groups.push_back(process.groups);
  }
  return groups;
}

// Only a parent is told that a process has stopped, so this looks until they all have.
int PodProcesses::signal_until_done(bool stops) {
  const auto deadline = std::chrono::steady_clock::now() + pod_signal_timeout;
  std::vector<Process> processes;
  count(processes);
  if (!stops) paused_.clear();
  while (true) {
    for (const Process& process : processes) {
      if (stops) paused_.try_emplace(process.pid, process.pid);
      ::kill(process.pid, stops ? SIGSTOP : SIGCONT);
    }
    const ProcessCounts counts = count(processes);
    const int reached = stops ? counts.held : counts.alive - counts.stopped;
    if (reached == counts.alive || std::chrono::steady_clock::now() > deadline) return reached;
    std::this_thread::sleep_for(pod_count_interval);
  }
}

int PodProcesses::first_process_of(const std::string& container_id) const {
  std::vector<Process> processes;
  count(processes);
  std::erase_if(processes, [&](const Process& process) {
    return container_id.empty() || process.groups.find(container_id) == std::string::npos;
  });
  const auto oldest = std::ranges::min_element(
      processes, {}, [](const Process& process) { return start_time_of(process.pid); });
  return oldest == processes.end() ? 0 : oldest->pid;
}

int run_in_container(const std::filesystem::path& container,
                     const std::vector<std::string>& command) {
  std::istringstream ids(text_of_process(container));
  std::string pid, container_id;
  ids >> pid >> container_id;
  const std::string status = text_of_process("/proc/" + pid + "/status");
  std::string variables = text_of_process("/proc/" + pid + "/environ");
  std::vector<Descriptor> spaces;
  for (const char* kind : {"ipc", "uts", "net", "pid", "mnt"}) {
    spaces.push_back(open_namespace(pid, kind));
  }
  const std::string groups = text_of_process("/proc/" + pid + "/cgroup");
  if (container_id.empty() || groups.find(container_id) == std::string::npos) return 1;
  for (const Descriptor& space : spaces) {
    if (::setns(space.get(), 0) != 0) return 1;
  }
  const pid_t child = ::fork();
  if (child != 0) {
    int ending = 0;
    return child > 0 && ::waitpid(child, &ending, 0) == child && ending == 0 ? 0 : 1;
  }
  for (unsigned long capability = 0; ::prctl(PR_CAPBSET_DROP, capability) == 0;) ++capability;
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || ::setgroups(0, nullptr) != 0 ||
      ::setgid(status_number(status, "Gid:")) != 0 ||
      ::setuid(status_number(status, "Uid:")) != 0) {
    ::_exit(1);
  }
  // A server that sets its process title, as Redis does, overwrites some of them.
  for (std::size_t at = 0; at < variables.size(); at = variables.find('\0', at) + 1) {
    if (variables.find('\0', at) == std::string::npos) break;
    if (variables.find('=', at) < variables.find('\0', at)) ::putenv(&variables[at]);
  }
  const std::vector<char*> arguments = exec_pointers(command);
  ::alarm(container_command_seconds);
  ::execvp(arguments[0], arguments.data());
  ::_exit(127);
}

ResumeOnExit::ResumeOnExit(int pid) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) throw EnvironmentError("cannot make", "a pipe", errno);
  ends_ = {Descriptor(ends[0]), Descriptor(ends[1])};
  for (const int end : ends) {
    const bool is_armed = ::fcntl(end, F_SETSIG, SIGCONT) == 0 &&
                          ::fcntl(end, F_SETOWN, pid) == 0 && ::fcntl(end, F_SETFL, O_ASYNC) == 0;
    if (is_armed || errno == ESRCH) continue;  // a process that has exited needs nothing
    throw EnvironmentError("cannot prepare", "to resume a paused process", errno);
  }
}

}  // namespace faultrig::live
