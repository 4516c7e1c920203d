#include "live/machine/emulator.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <string_view>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/machine/host_files.hpp"
#include "live/machine/memory_changes.hpp"
#include "live/spawn/posix.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;
namespace files = emulator_files;

constexpr int monitor_number = 10;  // the descriptor that QEMU starts with
constexpr const char* state_name = "state";

constexpr const char* kernel_words =
    "console=ttyS0 quiet panic=-1 tsc=reliable clocksource=tsc no_timer_check "
    "random.trust_cpu=off random.trust_bootloader=off "
    // The emulator translates code for one address, and would do it anew for every process.
    "nokaslr norandmaps "
    // What guards or measures a kernel costs instructions, and nothing comes in from outside.
    "mitigations=off init_on_alloc=0 hardened_usercopy=off randomize_kstack_offset=off audit=0 "
    "lsm=landlock nowatchdog cgroup_disable=memory psi=0 cryptomgr.notests "
    "transparent_hugepage=never";

std::vector<std::string> environment_with(const std::string& preloaded) {
  std::vector<std::string> all = {"LD_PRELOAD=" + preloaded};
  for (char** variable = environ; *variable != nullptr; ++variable) {
    if (!std::string_view(*variable).starts_with("LD_PRELOAD=")) all.emplace_back(*variable);
  }
  return all;
}

[[noreturn]] void become(const std::vector<char*>& words, const std::vector<char*>& environment,
                         const char* folder, int monitor) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::setpgid(0, 0);  // Ctrl-C is for us
  ::dup2(monitor, monitor_number);
  ::fcntl(monitor_number, F_SETFD, 0);  // dup2 does nothing if the socket has that number already
  const int log = ::chdir(folder) == 0
                      ? ::open(files::log, O_CREAT | O_WRONLY | O_TRUNC | O_CLOEXEC, 0644)
                      : -1;
  const int nothing = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  ::dup2(nothing, STDIN_FILENO);
  ::dup2(log < 0 ? nothing : log, STDOUT_FILENO);
  ::dup2(log < 0 ? nothing : log, STDERR_FILENO);
  ::execvpe(words[0], words.data(), environment.data());
  ::_exit(127);
}

Value capability(const char* name) {
  return Value(Value::Map{{"capability", Value(name)}, {"state", Value(true)}});
}

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds timeout = std::chrono::minutes(1);

}  // namespace

std::string emulator_version() {
  static const std::string said = command_stdout({emulator_program, "--version"});
  return said.substr(0, said.find('\n'));
}

std::vector<std::string> emulator_command(EmulatorStart start, int memory_mb) {
  const bool is_new = start == EmulatorStart::power_on;
  const bool is_kept = start != EmulatorStart::from_state;
  const auto port = [](int number, const char* file) {
    return std::vector<std::string>{
        "-chardev", fmt::format("file,id=p{},path={}", number, file), "-device",
        fmt::format("virtserialport,nr={0},chardev=p{0},name=p{0}", number)};
  };
  std::vector<std::string> words = {
      emulator_program, "-nodefaults", "-no-user-config", "-no-reboot", "-display", "none",
      // The thread of the processor is known by its name.
      "-name", "guest=faultrig,debug-threads=on", "-accel", "tcg,thread=single,tb-size=256",
      "-icount", "shift=0,sleep=off", "-smp", "1", "-cpu", "qemu64,-rdrand,-rdseed", "-m",
      std::to_string(memory_mb), "-object",
      fmt::format("memory-backend-file,id=ram,size={}M,mem-path={},share={}", memory_mb,
                  files::memory, is_kept ? "on" : "off"),
      "-M", "q35,hpet=off,memory-backend=ram", "-rtc", "base=2024-01-01T00:00:00,clock=vm",
      "-kernel", files::kernel, "-initrd", files::image, "-append", kernel_words, "-fw_cfg",
      fmt::format("name={},file={}", request_name, files::request), "-serial",
      fmt::format("file:{}", files::console), "-device", "virtio-serial-pci,ioeventfd=off",
      "-device", "pvpanic", "-action", "panic=pause", "-chardev",
      fmt::format("socket,id=monitor,fd={}", monitor_number), "-mon",
      "chardev=monitor,mode=control"};
  for (const auto& [number, file] :
       {std::pair(output_port, files::output), std::pair(errors_port, files::errors),
        std::pair(results_port, files::results)}) {
    const std::vector<std::string> more = port(number, file);
    words.insert(words.end(), more.begin(), more.end());
  }
  if (!is_new) words.insert(words.end(), {"-incoming", "defer"});
  return words;
}

Emulator::Emulator(EmulatorStart start, int memory_mb, const fs::path& folder, const fs::path& gate)
    : folder_(folder) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
    throw EnvironmentError("could not create", "a socket", errno);
  }
  Descriptor ours(ends[0]);
  const Descriptor theirs(ends[1]);
  const std::vector<std::string> command = emulator_command(start, memory_mb);
  const std::vector<std::string> variables = environment_with(fs::absolute(gate));
  const std::vector<char*> words = exec_pointers(command), environment = exec_pointers(variables);
  process_ = ::fork();
  if (process_ < 0) throw EnvironmentError("cannot start", emulator_program, errno);
  if (process_ == 0) become(words, environment, folder.c_str(), theirs.get());
  try {
    monitor_ = std::make_unique<Qmp>(std::move(ours));
    if (fs::is_symlink(folder / (std::string(changes_name) + "1"))) {
      throw EnvironmentError("cannot restore", "the memory of the VM", 0);
    }
    // The file of the memory is the memory; only the rest is in the state.
    const Value::List wanted = {capability("x-ignore-shared"), capability("events")};
    monitor_->execute("migrate-set-capabilities",
                      Value(Value::Map{{"capabilities", Value(wanted)}}));
    if (start != EmulatorStart::power_on) resume();
  } catch (const EnvironmentError& error) {
    end();
    throw EnvironmentError(error.action, error.object, error.error,
                           "QEMU reported: " + read_file(folder / files::log));
  }
}

Emulator::~Emulator() { end(); }

void Emulator::end() {
  if (wait_until_exited(std::chrono::milliseconds(0))) return;
  ::kill(process_, SIGKILL);
  wait_for_child(process_);
  process_ = -1;
}

void Emulator::migrate(const char* command, const Descriptor& state, const char* what) {
  if (!state.is_open()) throw EnvironmentError("cannot open the state:", what, errno);
  // QEMU 9.1 deprecates a descriptor that is a file, and `file:` is new in 8.2.
  const std::string version = emulator_version();
  const bool takes_file =
      std::atoi(&version[std::min(version.find_first_of("123456789"), version.size())]) >= 9;
  if (!takes_file) monitor_->pass_descriptor(state_name, state);
  const std::string uri =
      takes_file ? fmt::format("file:{}", files::state) : fmt::format("fd:{}", state_name);
  monitor_->execute(command, Value(Value::Map{{"uri", Value(uri)}}));
  while (true) {
    const Value event = monitor_->await("MIGRATION", std::chrono::minutes(1));
    const Value* const data = event.is_map() ? event.find("data") : nullptr;
    const std::string status = data == nullptr ? "failed" : data->string_or("status", "");
    if (status == "completed") return;
    if (status == "failed") throw EnvironmentError("cannot", what, 0);
  }
}

void Emulator::resume() {
  const Descriptor state(::open((folder_ / files::state).c_str(), O_RDONLY | O_CLOEXEC));
  migrate("migrate-incoming", state, "restore the VM");
  monitor_->execute("cont");
}

bool Emulator::wait_until_paused(std::chrono::milliseconds longest) {
  return !monitor_->await("STOP", longest).is_nil();
}

void Emulator::save() {
  // What it came from may have that name still, and belongs to others.
  const fs::path place = folder_ / files::state;
  fs::remove(place);
  const Descriptor state(::open(place.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0644));
  migrate("migrate", state, "snapshot the VM");
  monitor_->execute("quit");
  if (!wait_until_exited(std::chrono::minutes(1))) throw EnvironmentError("cannot end", "QEMU", 0);
}

bool Emulator::wait_until_exited(std::chrono::milliseconds longest) {
  if (process_ < 0) return true;
  const Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, process_, 0)));
  pollfd wanted{process.get(), POLLIN, 0};
  ::poll(&wanted, 1, static_cast<int>(longest.count()));
  if (::waitpid(process_, nullptr, WNOHANG) != process_) return false;
  process_ = -1;
  return true;
}

Qmp::Qmp(Descriptor socket) : socket_(std::move(socket)) {
  if (read(timeout).is_nil()) {
    throw EnvironmentError("cannot start", "QEMU", 0, "see its output above");
  }
  execute("qmp_capabilities");
}

Value Qmp::read(std::chrono::milliseconds longest) {
  const auto deadline = Clock::now() + longest;
  while (true) {
    const std::size_t end = waiting_.find('\n');
    if (end != std::string::npos) {
      Value line = parse_json(std::string_view(waiting_).substr(0, end));
      waiting_.erase(0, end + 1);
      return line;
    }
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    pollfd wanted{socket_.get(), POLLIN, 0};
    if (left.count() <= 0 || ::poll(&wanted, 1, static_cast<int>(left.count())) <= 0) return {};
    char chunk[4096];
    const ssize_t size = ::recv(socket_.get(), chunk, sizeof chunk, 0);
    if (size <= 0) return {};
    waiting_.append(chunk, static_cast<std::size_t>(size));
  }
}

// With an open file beside the line, unless it is -1.
void Qmp::send(const std::string& command, const Value& arguments, int file) {
  const Value::Map request = {{"arguments", arguments}, {"execute", Value(command)}};
  std::string line = to_json(Value(request)) + "\n";
  iovec part{line.data(), line.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> room{};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  if (file >= 0) {
    message.msg_control = room.data();
    message.msg_controllen = room.size();
    cmsghdr* const head = CMSG_FIRSTHDR(&message);
    *head = {CMSG_LEN(sizeof file), SOL_SOCKET, SCM_RIGHTS};
    std::memcpy(CMSG_DATA(head), &file, sizeof file);
  }
  if (::sendmsg(socket_.get(), &message, MSG_NOSIGNAL) < 0) {
    throw EnvironmentError("cannot ask", "QEMU to " + command, errno);
  }
}

Value Qmp::execute(const std::string& command, const Value& arguments) {
  send(command, arguments, -1);
  return await_response(command);
}

void Qmp::pass_descriptor(const std::string& name, const Descriptor& file) {
  send("getfd", Value(Value::Map{{"fdname", Value(name)}}), file.get());
  await_response("getfd");
}

Value Qmp::await_response(const std::string& command) {
  while (true) {
    Value answer = read(timeout);
    if (answer.is_nil()) throw EnvironmentError("no response from", "QEMU to " + command, 0);
    if (answer.find("event") != nullptr) {
      events_.push_back(std::move(answer));
      continue;
    }
    if (const Value* error = answer.find("error")) {
      throw EnvironmentError("QEMU rejected", command + ": " + error->string_or("desc", ""), 0);
    }
    const Value* result = answer.find("return");
    return result == nullptr ? Value() : *result;
  }
}

Value Qmp::await(const std::string& event, std::chrono::milliseconds longest) {
  const auto deadline = Clock::now() + longest;
  while (true) {
    const auto seen = std::ranges::find_if(
        events_, [&](const Value& one) { return one.string_or("event", "") == event; });
    if (seen != events_.end()) {
      Value found = std::move(*seen);
      events_.erase(seen);
      return found;
    }
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    Value line = left.count() > 0 ? read(left) : Value();
    if (line.is_nil()) return line;
    events_.push_back(std::move(line));
  }
}

}  // namespace faultrig::live
