// The first process of a deterministic VM (guest_wire.hpp): it sets the kernel up, stops the
// machine once for a snapshot, reads what is to run, runs it, hands the results out and switches
// the machine off. Nothing here looks at a clock of the outside: there is none.
#include <fcntl.h>
#include <fmt/format.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/reboot.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <string>
#include <vector>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/machine/archive.hpp"
#include "live/machine/guest_ports.hpp"
#include "live/machine/guest_preemption.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/spawn/posix.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

void must(bool worked, const char* action, const std::string& object) {
  if (!worked) throw EnvironmentError(action, object, errno);
}

void mount_all() {
  struct Mount {
    const char *kind, *place;
  };
  // The rest is in memory already, and may hold files of the run: /tmp as well.
  constexpr Mount mounts[] = {{"proc", "/proc"},
                              {"sysfs", "/sys"},
                              {"devtmpfs", "/dev"},
                              {"devpts", "/dev/pts"},
                              {"tmpfs", "/dev/shm"}};
  for (const Mount& mount : mounts) {
    fs::create_directories(mount.place);
    must(::mount("none", mount.place, mount.kind, 0, nullptr) == 0, "cannot mount", mount.place);
  }
  ::chmod("/tmp", 01777);
  // The kernel found no console before there were devices.
  const Descriptor console(::open("/dev/console", O_RDWR | O_CLOEXEC));
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (console.get() != standard) ::dup2(console.get(), standard);
  }
}

void load_modules() {
  std::vector<fs::path> modules;
  for (const auto& entry : fs::directory_iterator(guest_modules)) modules.push_back(entry.path());
  std::ranges::sort(modules);  // each after those that it needs
  for (const fs::path& module : modules) {
    const Descriptor file(::open(module.c_str(), O_RDONLY | O_CLOEXEC));
    must(::syscall(SYS_finit_module, file.get(), "", 0) == 0, "cannot load", module.string());
  }
  for (const char* device : {"/dev/net/tun", "/dev/fuse"}) ::chmod(device, 0666);
}

void bring_loopback_up() {
  const Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq request{};
  std::strcpy(request.ifr_name, "lo");
  request.ifr_flags = IFF_UP | IFF_RUNNING;
  must(::ioctl(socket.get(), SIOCSIFFLAGS, &request) == 0, "cannot bring up", "lo");
}

Descriptor open_port(int number) {
  const std::string path = fmt::format("/dev/vport0p{}", number);
  constexpr timespec short_while{0, 1'000'000};
  for (int attempt = 0; attempt < 10'000; ++attempt) {  // the driver adds them one by one
    Descriptor port(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
    if (port.is_open()) return port;
    ::nanosleep(&short_while, nullptr);
  }
  throw EnvironmentError("cannot open", path, errno);
}

pid_t start(const Value& request) {
  const Descriptor output = open_port(output_port), errors = open_port(errors_port);
  const pid_t child = ::fork();
  must(child >= 0, "cannot start", "the command");
  if (child > 0) return child;
  ::setsid();
  ::dup2(output.get(), STDOUT_FILENO);
  ::dup2(errors.get(), STDERR_FILENO);
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  std::vector<std::string> texts, variables;
  std::vector<char*> words, environment;
  for (const Value& word : request.find("command")->as_list()) texts.push_back(word.as_string());
  for (const auto& [name, text] : request.find("environment")->as_map()) {
    variables.push_back(name + "=" + text.as_string());
  }
  for (std::string& text : texts) words.push_back(text.data());
  for (std::string& text : variables) environment.push_back(text.data());
  words.push_back(nullptr);
  environment.push_back(nullptr);
  ::execve(words[0], words.data(), environment.data());
  fmt::print(stderr, "cannot run {}: {}\n", texts[0], std::strerror(errno));
  ::_exit(127);
}

// The emulator forgets all addresses whenever the processor goes to another process, and that is
// most of a run's cost. So a process that wakes another keeps the processor, and timers that are
// nearly due go off together. All that is started from here inherits both.
void change_processes_seldom() {
  constexpr unsigned long slack_ns = 1'000'000;
  const sched_param none{0};
  must(
      ::sched_setscheduler(0, SCHED_BATCH, &none) == 0 && ::prctl(PR_SET_TIMERSLACK, slack_ns) == 0,
      "cannot set up", "the scheduler");
}

// Its exit code. It is asked to end after `limit`, and made to a minute later.
int await(pid_t child, std::chrono::seconds limit) {
  sigset_t children;
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  using Clock = std::chrono::steady_clock;
  int signal = SIGTERM;
  Clock::time_point deadline = Clock::now() + limit;
  while (true) {
    int status = 0;
    for (pid_t who; (who = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (who == child) return shell_exit_code(status);
    }
    const auto left = std::chrono::ceil<std::chrono::seconds>(deadline - Clock::now());
    const timespec timeout{std::max<std::int64_t>(left.count(), 0), 0};
    if (::sigtimedwait(&children, nullptr, &timeout) >= 0 || errno == EINTR) continue;
    ::kill(child, signal);
    signal = SIGKILL;
    deadline = Clock::now() + std::chrono::minutes(1);
  }
}

void hand_out(const fs::path& results, int code) {
  const Descriptor port = open_port(results_port);
  ArchiveWriter archive([&](std::string_view bytes) {
    while (!bytes.empty()) {
      const ssize_t size = ::write(port.get(), bytes.data(), bytes.size());
      if (size < 0 && errno == EINTR) continue;
      must(size > 0, "cannot write", "the results");
      bytes.remove_prefix(static_cast<std::size_t>(size));
    }
  });
  if (fs::exists(results)) archive.add_tree(results);
  archive.add({exit_file, S_IFREG | 0644, 0}, std::to_string(code));
  archive.finish();
}

void live_through_run() {
  mount_all();
  load_modules();
  bring_loopback_up();
  stop_for_snapshot();
  const Value request = parse_json(read_request());
  seed_kernel(request.string_or("seed", ""));
  for (const auto& [path, text] : request.find("files")->as_map()) {
    fs::create_directories(fs::path(path).parent_path());
    write_file(path, text.as_string());
  }
  if (request.string_or("preempt", "no") == "yes") begin_preemption();
  change_processes_seldom();
  const int code = await(start(request), std::chrono::seconds(request.integer_or("limit_s", 3600)));
  hand_out(request.string_or("results", ""), code);
}

}  // namespace
}  // namespace faultrig::live

int main() {
  if (::getpid() != 1) {
    fmt::print(stderr, "faultrig_guest is the init process of the VMs of --backend vm\n");
    return 254;
  }
  sigset_t children;
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  ::sigprocmask(SIG_BLOCK, &children, nullptr);
  try {
    faultrig::live::live_through_run();
  } catch (const std::exception& error) {
    fmt::print("faultrig_guest: {}\n", error.what());  // to the console
    std::fflush(stdout);
  }
  ::sync();
  ::reboot(RB_POWER_OFF);
  return 0;
}
