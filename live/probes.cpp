#include "live/probes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <functional>

#include "harness/errors.hpp"
#include "live/clock/node_clock.hpp"
#include "live/disk/node_disk.hpp"
#include "live/host/programs.hpp"
#include "live/spawn/launcher.hpp"
#include "live/spawn/posix.hpp"
#include "live/spawn/server.hpp"
#include "live/switch/descriptor.hpp"
#include "live/switch/network_namespace.hpp"
#include "live/switch/probes.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t enough_bytes = std::uintmax_t{1} << 30;

// A node init and a program in namespaces of their own, /proc mounted.
std::string probe_spawn_server() {
  SpawnServer server;
  const Descriptor nothing(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  NodeProgram program;
  program.name = "probe";
  program.command = {"/bin/sh", "-c", "exec sleep 1000"};
  program.folder = "/";
  program.log = nothing.get();
  server.start(program);
  return server.kill("probe") == 1 ? "" : "the program was not seen in its PID namespace";
}

// What a shell command of a node says; `give` may change how the node is set up.
std::string said_in_node(const std::string& command,
                         const std::function<void(NodeProgram&)>& give) {
  Pipe ends = make_pipe();
  const Descriptor input = std::move(ends.reads);
  Descriptor output = std::move(ends.writes);
  SpawnServer server;
  NodeProgram program;
  program.name = "probe";
  program.command = {"/bin/sh", "-c", command};
  program.folder = "/";
  program.log = output.get();
  give(program);
  server.start(program);
  output.reset();
  std::string said;
  char chunk[256];
  for (ssize_t size; (size = ::read(input.get(), chunk, sizeof chunk)) > 0;)
    said.append(chunk, static_cast<std::size_t>(size));
  return said;
}

constexpr std::int64_t one_day = 86'400;

std::string probe_clock() {
  NodeClock clock("probe");
  clock.set({std::chrono::seconds(one_day)});
  const std::int64_t before = std::time(nullptr);
  const std::string said =
      said_in_node("date +%s", [&](NodeProgram& program) { program.clock = clock.descriptor(); });
  if (clock.counts().not_followed > 0) return clock.counts().why_not;
  const std::int64_t shown = std::atoll(said.c_str());
  return shown >= before + one_day ? "" : "a program did not see its clock a day ahead";
}

std::string probe_boot_time() {
  constexpr std::int64_t long_ago = 1'000 * one_day;
  const std::string said = said_in_node("cat /proc/uptime", [&](NodeProgram& program) {
    program.since_boot = std::chrono::seconds(long_ago);
  });
  return std::atoll(said.c_str()) >= long_ago ? "" : "the kernel has no time namespaces";
}

std::string probe_retransmission_bound() {
  std::string why;
  NetworkNamespace::create("probe").inside([&] {
    const Descriptor file(::open("/proc/sys/net/ipv4/tcp_rto_max_ms", O_WRONLY | O_CLOEXEC));
    if (!file.is_open() || ::write(file.get(), "1000", 4) != 4) why = std::strerror(errno);
  });
  return why;
}

// What is tried inside the sandbox, in this order.
struct Inner {
  Probe probe;
  std::function<std::string()> attempt;
};

std::vector<Inner> inner_probes() {
  const auto entry = [](std::string name, std::string remedy, std::string lost, bool is_required,
                        std::function<std::string()> attempt) {
    return Inner{{std::move(name), false, "", std::move(remedy), std::move(lost), is_required},
                 std::move(attempt)};
  };
  return {
      entry("node processes", "", "starting, killing and pausing nodes", true, probe_spawn_server),
      entry("network namespaces", "", "a separate network for each node", true,
            probe_network_namespace),
      entry("tun devices", "sudo modprobe tun && sudo chmod 0666 /dev/net/tun",
            "the faster network; veth devices with packet sockets are used instead", false,
            probe_tun),
      entry("veth devices and packet sockets", "sudo modprobe veth af_packet",
            "networking on hosts without tun devices", false, probe_packet_ports),
      entry("fault-injecting disks", "sudo modprobe fuse", "disk and power faults", false,
            disks_cannot),
      entry("per-node clocks", "sudo sysctl -w kernel.yama.ptrace_scope=1",
            "clock faults: jump, drift, strobe, freeze", false, probe_clock),
      entry("time namespaces", "",
            "different uptimes for the nodes (needs Linux 5.6); a program that compares the "
            "monotonic clocks of two nodes will not be caught",
            false, probe_boot_time),
      entry("tcp_rto_max_ms", "",
            "quick recovery of TCP after a partition (needs Linux 6.15); the first response after "
            "healing may take several seconds longer",
            false, probe_retransmission_bound),
  };
}

std::string attempt_text(const Inner& inner) {
  try {
    return inner.attempt();
  } catch (const std::exception& error) {
    return error.what();
  }
}

// Writes one line for each probe, in order: why it failed, or nothing.
int run_inner(const std::vector<Inner>& probes, int output) {
  for (const Inner& inner : probes) {
    std::string line = attempt_text(inner);
    for (char& c : line)
      if (c == '\n') c = ' ';
    line += '\n';
    if (::write(output, line.data(), line.size()) < 0) return 1;
  }
  return 0;
}

std::vector<std::string> read_lines(int input) {
  std::string text;
  char chunk[4096];
  for (ssize_t size; (size = ::read(input, chunk, sizeof chunk)) > 0;)
    text.append(chunk, static_cast<std::size_t>(size));
  std::vector<std::string> lines;
  for (std::size_t start = 0, end; (end = text.find('\n', start)) != std::string::npos;
       start = end + 1)
    lines.push_back(text.substr(start, end - start));
  return lines;
}

void probe_sandbox(std::vector<Probe>& probes) {
  Probe sandbox;
  sandbox.name = "user, PID, mount and network namespaces";
  sandbox.lost = "live runs; histories can still be checked";
  const std::vector<Inner> inner = inner_probes();
  std::vector<std::string> lines;
  try {
    Pipe ends = make_pipe();
    const Descriptor input = std::move(ends.reads);
    Descriptor output = std::move(ends.writes);
    run_in_sandbox([&] { return run_inner(inner, output.get()); });
    output.reset();
    lines = read_lines(input.get());
    sandbox.ok = true;
  } catch (const EnvironmentError& error) {
    sandbox.why = fmt::format("{} {}: {}", error.action, error.object, std::strerror(error.error));
    sandbox.remedy = error.hint;
  }
  const bool tried = sandbox.ok;
  probes.push_back(std::move(sandbox));
  for (std::size_t i = 0; i < inner.size(); ++i) {
    Probe probe = inner[i].probe;
    probe.why = i < lines.size() ? lines[i] : tried ? "the probe died" : "needs the namespaces";
    probe.ok = i < lines.size() && lines[i].empty();
    probes.push_back(std::move(probe));
  }
}

// The nearest folder that exists.
fs::path existing_part(fs::path path) {
  while (!path.empty() && !fs::exists(path) && path != path.parent_path())
    path = path.parent_path();
  return path;
}

Probe probe_runs_folder(const fs::path& runs) {
  const fs::path folder = existing_part(fs::absolute(runs));
  Probe probe;
  probe.name = fmt::format("runs folder {}", runs.string());
  probe.lost = "all runs, which need a writable folder";
  std::string pattern = (folder / "faultrig-probe-XXXXXX").string();
  const Descriptor file(::mkstemp(pattern.data()));
  if (!file.is_open()) {
    probe.why = fmt::format("cannot write in {}: {}", folder.string(), std::strerror(errno));
    probe.remedy =
        fmt::format("choose another with --runs, or sudo chown $USER {}", folder.string());
    return probe;
  }
  ::unlink(pattern.c_str());
  struct statvfs space {};
  ::fstatvfs(file.get(), &space);
  const std::uintmax_t bytes = std::uintmax_t{space.f_bavail} * space.f_frsize;
  probe.why = fmt::format("{} MiB free", bytes >> 20);
  probe.ok = bytes >= enough_bytes;
  if (!probe.ok) {
    probe.remedy = fmt::format("free {} MiB, or choose another folder with --runs",
                               (enough_bytes - bytes) >> 20);
    probe.lost = "long runs: logs and histories may fill the disk";
    probe.is_required = false;
  }
  return probe;
}

void probe_own_programs(std::vector<Probe>& probes) {
  std::error_code unknown;
  const fs::path folder = fs::read_symlink("/proc/self/exe", unknown).parent_path();
  const std::vector<OwnProgram> missing = missing_own_programs(folder);
  if (missing.empty())
    probes.push_back({"faultrig's own programs", true, "", "", "most live runs"});
  for (const OwnProgram& program : missing) {
    probes.push_back({std::string(program.name), false, "it is not in " + folder.string(),
                      std::string(own_programs_remedy), std::string(program.needed_for)});
  }
}

}  // namespace

std::vector<Probe> probe_machine(const fs::path& runs) {
  std::vector<Probe> probes;
  probe_sandbox(probes);
  probe_own_programs(probes);
  probes.push_back(probe_runs_folder(runs));
  return probes;
}

}  // namespace faultrig::live
