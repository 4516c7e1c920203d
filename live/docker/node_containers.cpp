#include "live/docker/node_containers.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <fstream>
#include <sstream>

#include "checkers/history/whole.hpp"
#include "harness/archives.hpp"
#include "harness/store.hpp"
#include "live/clock/node_clock.hpp"
#include "live/docker/images.hpp"
#include "live/host/plain_paths.hpp"
#include "live/node/member_tellers.hpp"
#include "live/spawn/process_list.hpp"
#include "live/spawn/process_stat.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr const char* holder_program = "faultrig_holder";
constexpr const char* init_inside = "/faultrig-init";
constexpr const char* agent_program = "faultrig_agent";
constexpr const char* agent_inside = "/faultrig-agent";
constexpr const char* clock_inside = "/faultrig-clock";
constexpr auto mark_patience = std::chrono::seconds(2);

bool is_empty_image(const TargetManifest& manifest) {
  return manifest.container.image.empty() && manifest.container.dockerfile.empty();
}

// {bin} and {manifest} are folders of this machine: in a container only the program itself is
// there, and only in an image that we made of it.
void refuse_folders_of_this_machine(const TargetManifest& manifest) {
  const auto refuse = [&](const std::string& text) {
    for (const char* folder : {"{bin}", "{manifest}"}) {
      if (text.find(folder) == std::string::npos) continue;
      throw UsageError(
          fmt::format("\"{}\" names {}, a folder that is not in the container", text, folder),
          is_empty_image(manifest)
              ? "give the target an image with what it needs: [docker] image or dockerfile"
              : "write the command as it is in the image: command under [docker]",
          manifest.file);
    }
  };
  const std::size_t first = is_empty_image(manifest) ? 1 : 0;
  for (std::size_t i = first; i < manifest.command.size(); ++i) refuse(manifest.command[i]);
  for (const NodeCommand& process : manifest.processes) {
    for (const std::string& word : process.command) refuse(word);
  }
  for (const auto* words : {&manifest.setup, &manifest.ready_command, &manifest.leader_command,
                            &manifest.status.query.command, &manifest.membership.add.command,
                            &manifest.membership.remove.command}) {
    for (const std::string& word : *words) refuse(word);
  }
  for (const auto& [name, text] : manifest.environment) refuse(text);
}

// As it holds inside: what [docker] says takes the place of the node's command.
TargetManifest manifest_inside(const TargetManifest& manifest) {
  TargetManifest inside = manifest;
  if (manifest.container.command.empty()) return inside;
  inside.command = manifest.container.command;
  inside.processes.clear();
  return inside;
}

// The first program of a node, whatever else the manifest says of its life.
fs::path program_here(const ClusterParts& parts, const std::vector<NodePlace>& places) {
  TargetManifest alone = parts.manifest;
  alone.processes.clear();
  alone.files.clear();
  alone.setup.clear();
  alone.ready_command.clear();
  alone.leader_command.clear();
  alone.status.query = {};
  alone.user = 0;
  const auto here = node_programs(parts.plan, alone, places, parts.programs);
  expect_executable(here.front(), alone);
  return find_program(here.front().command.front());
}

// The programs as they are called inside; `program` is that of an image that we made of it.
std::vector<NodeProgram> programs_inside(const ClusterParts& parts,
                                         const std::vector<NodePlace>& places,
                                         const std::string& program = "") {
  std::vector<NodePlace> inside = places;
  for (NodePlace& place : inside) place.folder = folder_inside;
  TargetManifest manifest = manifest_inside(parts.manifest);
  if (!program.empty()) manifest.command.front() = program;
  std::vector<NodeProgram> programs = node_programs(parts.plan, manifest, inside, image_programs);
  if (!has_life(manifest)) return programs;
  for (NodeProgram& one : programs) one.command.front() = agent_inside;
  return programs;
}

std::vector<NodeProgram> tellers_inside(const ClusterParts& parts,
                                        const std::vector<NodePlace>& places, MemberChange change) {
  std::vector<NodePlace> inside = places;
  for (NodePlace& place : inside) place.folder = folder_inside;
  std::vector<NodeProgram> programs =
      member_programs(parts.plan, manifest_inside(parts.manifest), inside, image_programs, change);
  for (NodeProgram& one : programs) one.command.front() = agent_inside;
  return programs;
}

std::vector<ContainerPlan> plan_programs(std::vector<NodeProgram> programs,
                                         const TargetImage& image, const RunContainers& run) {
  std::vector<ContainerPlan> planned;
  for (NodeProgram& program : programs) {
    ContainerPlan node;
    node.name = container_name(run, program.name);
    node.image = image.name;
    if (!image.program.empty()) node.folder = program.folder;
    node.command = std::move(program.command);
    node.environment = std::move(program.environment);
    node.labels = run.labels();
    planned.push_back(std::move(node));
  }
  return planned;
}

// What a container of that node sees of this machine, and as whom its program runs.
void bind_folders(ContainerPlan& node, const ClusterParts& parts, const NodePlace& place,
                  bool has_agent, const TargetImage& image) {
  node.binds = {{place.folder.string(), folder_inside}};
  const std::string& packages = parts.manifest.packages_folder;
  if (!packages.empty() && fs::exists(packages)) {
    // The path may be an alias in our /tmp, which the engine need not see.
    const std::string real = fs::canonical(packages);
    node.binds.push_back({real, packages, true});
    if (!is_plain_path(real) && real != packages) node.binds.push_back({real, real, true});
  }
  if (has_agent) {
    const fs::path agent = fs::absolute(parts.programs / agent_program);
    node.binds.push_back({agent.string(), agent_inside, true});
  }
  // The node runs as the user of the run, who may then remove its files.
  if (!image.program.empty()) node.user = fmt::format("{}:{}", ::geteuid(), ::getegid());
}

bool has_mark(pid_t process, const std::string& mark) {
  const std::string environment = text_of_process(fmt::format("/proc/{}/environ", process));
  return ('\0' + environment).find('\0' + mark + '\0') != std::string::npos;
}

void expect_mark(pid_t process, const NodeName& node, const std::string& mark) {
  // An engine says that it has started a container a moment before its program is executed.
  const auto deadline = std::chrono::steady_clock::now() + mark_patience;
  while (std::chrono::steady_clock::now() < deadline) {
    if (has_mark(process, mark)) return;
    ::poll(nullptr, 0, 1);
  }
  throw NoSwitch("cannot reach the network of", fmt::format("node {}", node), 0,
                 "run as root on the Docker engine's host, because faultrig creates devices in the "
                 "nodes' network namespaces");
}

}  // namespace

std::string container_name(const RunContainers& run, const NodeName& node) {
  return fmt::format("faultrig-{}-{}", run.run(), node);
}

std::vector<NodePlace> make_places(const ClusterParts& parts,
                                   const std::map<std::string, Ipv4>& addresses,
                                   const std::vector<NodeName>& nodes) {
  std::vector<NodePlace> places;
  for (const NodeName& node : nodes) {
    const NodeAddress address{to_string(addresses.at(node)),
                              static_cast<std::uint16_t>(parts.manifest.port)};
    NodePlace place{node, address, fs::absolute(parts.folder.node(node))};
    std::error_code error;
    fs::create_directories(place.data(), error);
    if (error) throw EnvironmentError("cannot create", place.data().string(), error.value());
    places.push_back(std::move(place));
  }
  return places;
}

TargetImage image_of_target(const ClusterParts& parts, const EngineClient& engine,
                            const std::vector<NodePlace>& places) {
  const TargetManifest& manifest = parts.manifest;
  if (is_empty_image(manifest) && !manifest.processes.empty()) {
    throw UsageError("several processes need an image that has their programs",
                     "name it: [docker] image or dockerfile", manifest.file);
  }
  refuse_folders_of_this_machine(manifest_inside(manifest));
  programs_inside(parts, places);  // what the plan gets wrong is told before anything is built
  if (!is_empty_image(manifest)) return {image_of_recipe(engine, manifest), ""};
  const fs::path program = program_here(parts, places);
  return {image_of_program(engine, manifest.name, program),
          fmt::format("{}/{}", image_programs, program.filename().string())};
}

std::vector<ContainerPlan> plan_nodes(const ClusterParts& parts, const TargetImage& image,
                                      const RunContainers& run,
                                      const std::vector<NodePlace>& places) {
  return plan_programs(programs_inside(parts, places, image.program), image, run);
}

std::vector<ContainerPlan> plan_tellers(const ClusterParts& parts, const TargetImage& image,
                                        const RunContainers& run,
                                        const std::vector<NodePlace>& places, MemberChange change) {
  std::vector<ContainerPlan> planned =
      plan_programs(tellers_inside(parts, places, change), image, run);
  for (ContainerPlan& teller : planned) {
    teller.name += change == MemberChange::add ? "-joins" : "-leaves";
  }
  return planned;
}

NodeContainers plan_containers(const ClusterParts& parts, const EngineClient& engine,
                               const RunContainers& run,
                               const std::map<std::string, Ipv4>& addresses,
                               const std::vector<NodeName>& nodes) {
  NodeContainers planned;
  planned.places = make_places(parts, addresses, nodes);
  const TargetImage image = image_of_target(parts, engine, planned.places);
  planned.nodes = plan_nodes(parts, image, run, planned.places);
  // An image that we make of a program gets our user, see below.
  planned.as_root = image.program.empty() ? starts_as_root(engine, image.name) : ::geteuid() == 0;
  const bool lives = needs_agent(parts);
  for (const MemberChange change : {MemberChange::add, MemberChange::remove}) {
    if (!may_change_members(parts.plan, parts.manifest)) break;
    planned.tellers[change] = plan_tellers(parts, image, run, planned.places, change);
  }
  std::vector<std::string> hosts;
  for (const auto& [name, address] : addresses)
    hosts.push_back(fmt::format("{}:{}", name, to_string(address)));
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    planned.holders.push_back(plan_holder(engine, run, parts.programs, nodes[i], hosts));
    const NodePlace& place = planned.places[i];
    bind_folders(planned.nodes[i], parts, place, lives, image);
    for (auto& [change, tellers] : planned.tellers) {
      bind_folders(tellers[i], parts, place, lives, image);
    }
    if (!image.program.empty()) continue;
    // Whichever user the image runs its program as must be able to write.
    std::error_code ignored;
    for (const fs::path& folder : {place.folder, place.data()})
      fs::permissions(folder, fs::perms::all, ignored);
  }
  return planned;
}

bool needs_agent(const ClusterParts& parts) {
  const bool is_needed =
      has_life(manifest_inside(parts.manifest)) || may_change_members(parts.plan, parts.manifest);
  if (!is_needed) return false;
  if (can_travel(parts.programs, agent_program)) return true;
  throw EnvironmentError(
      "cannot put into a container", agent_program, ENOEXEC,
      "files, setup, processes and nodes that join require a build without sanitizers");
}

std::string agent_archive(const fs::path& programs) {
  ArchiveBuilder tar(ArchiveFormat::tar);
  tar.add_file(agent_inside + 1, read_file(programs / agent_program), 0755);
  return tar.finish();
}

bool can_travel(const fs::path& programs, const std::string& program) {
  return is_static_executable(read_file(programs / program));
}

void give_times(ContainerPlan& node, const fs::path& programs, const NodeTimes& times) {
  if (times.clock.empty() && times.since_boot.count() == 0) return;
  const fs::path init = fs::absolute(programs / init_program);
  if (!can_travel(programs, init_program)) {
    throw EnvironmentError("cannot put into a container", init.string(), ENOEXEC,
                           "clocks in containers require a build without sanitizers");
  }
  node.binds.push_back({init.string(), init_inside, true});
  std::vector<std::string> before = {init_inside};
  if (!times.clock.empty()) {
    for (const std::string file : {NodeClock::clock_file, NodeClock::follow_file})
      node.binds.push_back({(times.clock / file).string(), fmt::format("{}/{}", clock_inside, file),
                            file == NodeClock::clock_file});
    before.insert(before.end(), {"--clock", clock_inside});
    if (times.trap_waits) before.emplace_back("--trap-waits");
    // Without it the seccomp profile of engine 20.10 lets nobody trace, and elsewhere root may not
    // trace a program that went on as another user.
    node.capabilities.emplace_back("SYS_PTRACE");
  }
  if (times.since_boot.count() != 0) {
    before.insert(before.end(), {"--since-boot", std::to_string(times.since_boot.count())});
    // Dropped by the init before it starts anything.
    node.capabilities.insert(node.capabilities.end(), {"SYS_ADMIN", "SYS_TIME"});
  }
  node.command.insert(node.command.begin(), before.begin(), before.end());
  node.is_init = true;
}

ContainerPlan plan_holder(const EngineClient& engine, const RunContainers& run,
                          const fs::path& programs, const NodeName& node,
                          const std::vector<std::string>& hosts) {
  ContainerPlan holder;
  holder.name = container_name(run, node) + "-network";
  holder.image = image_of_program(engine, "holder", programs / holder_program);
  holder.command = {fmt::format("{}/{}", image_programs, holder_program)};
  holder.environment = {fmt::format("FAULTRIG_MACHINE={}/{}", run.run(), node)};
  holder.labels = run.labels();
  holder.network = "none";
  holder.host_name = node;
  holder.hosts = hosts;
  return holder;
}

ContainerProcess ContainerProcess::of(const Container& container, const NodeName& node,
                                      const std::string& mark) {
  ContainerProcess process;
  // Seen with the same number before and after it was taken hold of, it is the one.
  for (pid_t seen = container.state().process; seen > 0;) {
    // Not open where the engine has not noticed yet that it has ended.
    Descriptor handle = hold_process(seen, "node " + node);
    const pid_t again = container.state().process;
    if (again != seen) {
      seen = again;
      continue;
    }
    process.pid_ = seen;
    process.handle_ = std::move(handle);
    break;
  }
  if (!mark.empty()) expect_mark(process.pid_, node, mark);
  return process;
}

bool ContainerProcess::ends_within(std::chrono::milliseconds patience) const {
  if (!handle_.is_open()) return true;
  pollfd end{handle_.get(), POLLIN, 0};
  return ::poll(&end, 1, static_cast<int>(patience.count())) == 1;
}

int ContainerProcess::count() const {
  if (has_ended()) return 0;
  const std::string path = fmt::format("/proc/{}/root/proc", pid_);
  const Descriptor proc(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return proc.is_open() ? count_processes(proc.get()).alive : 0;
}

std::vector<std::string> ContainerProcess::command_lines() const {
  std::vector<std::string> lines;
  if (has_ended()) return lines;
  std::error_code error;
  fs::directory_iterator entry(fmt::format("/proc/{}/root/proc", pid_), error);
  for (; !error && entry != fs::directory_iterator(); entry.increment(error)) {
    if (!whole<pid_t>(entry->path().filename().string())) continue;
    std::string line = text_of_process(entry->path() / "cmdline");
    std::ranges::replace(line, '\0', ' ');
    line.erase(line.find_last_not_of(' ') + 1);
    if (!line.empty()) lines.push_back(std::move(line));
  }
  return lines;
}

// The parent of its first process is the engine's own, which has set it up.
std::string ContainerProcess::engine_space() const {
  std::ifstream file(fmt::format("/proc/{}/stat", pid_));
  std::string line;
  std::getline(file, line);
  std::istringstream words(line.substr(line.rfind(')') + 1));  // a name may have anything
  char state = 0;
  pid_t parent = 0;
  words >> state >> parent;
  return fmt::format("/proc/{}/ns/mnt", parent);
}

bool ContainerProcess::kill_and_wait(std::chrono::milliseconds patience) const {
  kill();
  return ends_within(patience);
}

void ContainerProcess::kill() const {
  if (handle_.is_open()) ::syscall(SYS_pidfd_send_signal, handle_.get(), SIGKILL, nullptr, 0);
}

}  // namespace faultrig::live
