#include "live/agent/host_units.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <map>
#include <sstream>
#include <thread>
#include <utility>

#include "checkers/history/whole.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/spawn/process_stat.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

constexpr const char* units_mark = "units-were-running";
constexpr std::chrono::milliseconds between_unit_looks{500}, between_counts{5};
constexpr std::chrono::seconds signal_timeout{3};

struct CommandEnd {
  bool has_worked = false;
  std::string said;
};

// Names of units are plain words (unit_name.hpp).
CommandEnd run_in_shell(const std::string& command) {
  FILE* const pipe = ::popen(("LC_ALL=C " + command + " </dev/null 2>&1").c_str(), "re");
  if (pipe == nullptr) return {false, "no shell could be started"};
  CommandEnd end;
  std::array<char, 4096> chunk{};
  for (std::size_t size = 0; (size = std::fread(chunk.data(), 1, chunk.size(), pipe)) > 0;) {
    end.said.append(chunk.data(), size);
  }
  end.has_worked = ::pclose(pipe) == 0;
  while (end.said.ends_with('\n')) end.said.pop_back();
  return end;
}

CommandEnd systemctl(std::string_view verb, const std::vector<std::string>& units) {
  return run_in_shell(fmt::format("systemctl {} {}", verb, fmt::join(units, " ")));
}

std::string expect_systemctl(std::string_view verb, const std::vector<std::string>& units) {
  CommandEnd end = systemctl(verb, units);
  if (end.has_worked) return std::move(end.said);
  throw EnvironmentError("cannot run",
                         fmt::format("systemctl {} {}", verb.substr(0, verb.find(" --property")),
                                     fmt::join(units, " ")),
                         0, end.said);
}

using UnitProperties = std::map<std::string, std::string>;

UnitProperties properties_of(const std::string& unit, std::string_view names) {
  std::istringstream lines(expect_systemctl(fmt::format("show --property={}", names), {unit}));
  UnitProperties properties;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t equals = line.find('=');
    if (equals != std::string::npos) properties[line.substr(0, equals)] = line.substr(equals + 1);
  }
  return properties;
}

// Empty while it runs or is about to. The numbers of ExecMainCode are those of waitid(2).
std::string how_unit_ended(UnitProperties& unit) {
  const std::string& state = unit["ActiveState"];
  if ((state != "inactive" && state != "failed") || !unit["Job"].empty()) return "";
  if (unit["Result"] == "success") return "stopped by systemd";
  return fmt::format("{} {}", unit["ExecMainCode"] == "1" ? "exit" : "signal",
                     unit["ExecMainStatus"]);
}

// What a stop takes along, no start brings back.
void refuse_dependants(const std::string& unit, UnitProperties& properties,
                       const std::vector<std::string>& ours) {
  std::istringstream names(fmt::format("{} {} {}", properties["RequiredBy"], properties["BoundBy"],
                                       properties["ConsistsOf"]));
  for (std::string name; names >> name;) {
    if (std::ranges::count(ours, name) > 0 || name.find('\'') != std::string::npos) continue;
    if (!systemctl("is-active", {"'" + name + "'"}).has_worked) continue;
    throw EnvironmentError("cannot take over", unit, 0,
                           fmt::format("a kill would stop {} as well; name it in `node.units` and "
                                       "`allow_units`, or stop it before the run",
                                       name));
  }
}

// "0::/system.slice/etcd.service", or on the first generation "1:name=systemd:/system.slice/...".
bool is_in_group(const std::string& groups, const std::string& group) {
  if (group.empty()) return false;
  return std::ranges::any_of(std::array{"0::", ":name=systemd:"}, [&](const char* before) {
    return groups.find(before + group + "\n") != std::string::npos ||
           groups.find(before + group + "/") != std::string::npos;
  });
}

// Returns when the process has ended, or at the deadline. Before Linux 5.3 nothing tells of that
// end, and it returns after a moment.
void await_process_end(const std::string& process, std::chrono::steady_clock::time_point deadline) {
  const Descriptor handle(
      static_cast<int>(::syscall(SYS_pidfd_open, whole<int>(process).value_or(0), 0)));
  if (!handle.is_open()) {
    if (errno != ESRCH) std::this_thread::sleep_for(between_counts);
    return;
  }
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  pollfd end{handle.get(), POLLIN, 0};
  ::poll(&end, 1, static_cast<int>(std::max<std::int64_t>(0, left.count())));
}

}  // namespace

HostUnits::HostUnits(AgentPlace place) : place_(std::move(place)) {
  for (const std::string& name : place_.units) {
    UnitProperties unit =
        properties_of(name, "LoadState,ActiveState,RequiredBy,BoundBy,ConsistsOf");
    if (unit["LoadState"] == "not-found") {
      throw EnvironmentError("cannot find", "the unit " + name, 0,
                             "`systemctl list-units --type=service` there shows the names");
    }
    if (unit["ActiveState"] != "active") {
      throw EnvironmentError("cannot take over",
                             fmt::format("{}, which is {},", name, unit["ActiveState"]), 0,
                             "a run needs a healthy cluster, so start the unit first");
    }
    refuse_dependants(name, unit, place_.units);
    units_.push_back({name});
  }
  refresh_units();
  if (processes().alive > 0) return;
  throw EnvironmentError("cannot find",
                         fmt::format("a process of {}", fmt::join(place_.units, ", ")), 0,
                         "name the unit that runs the server, such as postgresql@15-main");
}

void HostUnits::take_over() {
  std::string command = fmt::format(
      "systemd-run --quiet --collect --service-type=exec --property=DefaultDependencies=no "
      "--unit={0}_guard '{1}' --guard --folder '{2}' --table {0}{3}",
      place_.table, std::filesystem::read_symlink("/proc/self/exe").string(),
      place_.folder.string(), place_.keep_folder ? " --keep" : "");
  for (const std::string& unit : place_.units) command += " --unit " + unit;
  const CommandEnd end = run_in_shell(command);
  if (!end.has_worked) {
    throw EnvironmentError(
        "cannot start", "the guard that heals the units", 0,
        end.said +
            "; if systemd may not run programs in `folder`, install the agent and set `agent`");
  }
  write_file(place_.folder / units_mark, "");
}

void HostUnits::refresh_units() {
  for (Unit& unit : units_) {
    UnitProperties now = properties_of(
        unit.name, "ActiveState,Job,Result,ExecMainCode,ExecMainStatus,ControlGroup,NRestarts");
    if (!now["ControlGroup"].empty()) unit.group = now["ControlGroup"];
    unit.how_it_ended = how_unit_ended(now);
    const std::int64_t restarts = whole<std::int64_t>(now["NRestarts"]).value_or(0);
    if (unit.restarts >= 0 && requested_state_ != NodeState::stopped) {
      unit.own_restarts += std::max<std::int64_t>(0, restarts - unit.restarts);
    }
    unit.restarts = restarts;
  }
  next_refresh_ = std::chrono::steady_clock::now() + between_unit_looks;
}

ProcessCounts HostUnits::processes(std::vector<std::string>* numbers) const {
  const Descriptor proc(::open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!proc.is_open()) throw EnvironmentError("cannot open", "/proc", errno);
  return count_processes(proc.get(), [&](const std::string& process) {
    const std::string groups = text_of_process("/proc/" + process + "/cgroup");
    const bool is_ours = std::ranges::any_of(
        units_, [&](const Unit& unit) { return is_in_group(groups, unit.group); });
    if (is_ours && numbers != nullptr) numbers->push_back(process);
    return is_ours;
  });
}

void HostUnits::start() {
  const bool is_whole =
      std::ranges::all_of(units_, [](const Unit& unit) { return unit.how_it_ended.empty(); });
  if (is_whole && requested_state_ != NodeState::stopped) return;
  systemctl("reset-failed", place_.units);  // else systemd refuses the sixth start in ten seconds
  expect_systemctl("start --no-block", place_.units);
  refresh_units();
  requested_state_ = NodeState::running;
}

int HostUnits::kill() {
  refresh_units();
  const int before = processes().alive;
  requested_state_ = NodeState::stopped;
  // It fails for a unit that has ended already; the count below tells what came of it.
  systemctl("kill --signal=KILL", place_.units);
  expect_systemctl("stop --no-block", place_.units);
  // What `Restart=` has started between the two gets no time to shut down either.
  systemctl("kill --signal=KILL --kill-who=main", place_.units);
  const auto deadline = std::chrono::steady_clock::now() + signal_timeout;
  // The stop may start processes of its own, so they are counted again.
  while (true) {
    std::vector<std::string> numbers;
    const int left = processes(&numbers).alive;
    if (left == 0 || std::chrono::steady_clock::now() >= deadline) {
      return std::max(0, before - left);
    }
    for (const std::string& process : numbers) await_process_end(process, deadline);
  }
}

// How many processes are in the state that the signal leads to. Only its parent hears that a
// process has stopped, and systemd does not pass that on; so we have to look again.
int HostUnits::signal_all(bool stops) {
  const auto deadline = std::chrono::steady_clock::now() + signal_timeout;
  while (true) {
    systemctl(stops ? "kill --signal=STOP" : "kill --signal=CONT", place_.units);
    const ProcessCounts counts = processes();
    const int reached = stops ? counts.held : counts.alive - counts.stopped;
    if (reached == counts.alive || std::chrono::steady_clock::now() > deadline) return reached;
    std::this_thread::sleep_for(between_counts);
  }
}

int HostUnits::pause() {
  if (requested_state_ == NodeState::stopped) return 0;
  requested_state_ = NodeState::paused;
  return signal_all(true);
}

int HostUnits::resume() {
  if (requested_state_ == NodeState::stopped) return 0;
  requested_state_ = NodeState::running;
  return signal_all(false);
}

NodeStatus HostUnits::status() {
  if (requested_state_ == NodeState::stopped) return {NodeState::stopped, ""};
  if (std::chrono::steady_clock::now() >= next_refresh_) refresh_units();
  for (const Unit& unit : units_) {
    if (unit.how_it_ended.empty()) continue;
    return {NodeState::exited, fmt::format("{}: {}", unit.name, unit.how_it_ended)};
  }
  return {requested_state_, ""};
}

std::vector<std::string> HostUnits::remarks(const std::string& node) const {
  std::vector<std::string> all;
  for (const Unit& unit : units_) {
    if (unit.own_restarts == 0) continue;
    all.push_back(fmt::format("{} of node {} ended by itself {} time{}, and systemd restarted it",
                              unit.name, node, unit.own_restarts,
                              unit.own_restarts == 1 ? "" : "s"));
  }
  return all;
}

void heal_units(const AgentPlace& place) {
  std::error_code ignored;
  if (!std::filesystem::exists(place.folder / units_mark, ignored)) return;
  systemctl("kill --signal=CONT", place.units);
  systemctl("reset-failed", place.units);
  if (!systemctl("start --no-block", place.units).has_worked) return;
  std::filesystem::remove(place.folder / units_mark, ignored);
}

}  // namespace faultrig::live
