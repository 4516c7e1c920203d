#include "live/disk/node_disk.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <sstream>
#include <utility>

#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/random.hpp"

namespace faultrig::live {
namespace {

// A program that says nothing for so long is stuck.
constexpr int timeout_ms = 30'000;

// The files that the plan names, but never those that the manifest writes.
FileSelection damageable_files(const RunPlan& plan, const TargetManifest& manifest) {
  FileSelection selection;
  for (const Options& options : plan.fault_options) {
    if (options.table() == "nemesis.disk") selection.only = options.texts("files", {});
  }
  for (const NodeFile& file : manifest.files) {
    constexpr std::string_view data = "{data}/";
    std::string pattern = file.path.substr(file.path.starts_with(data) ? data.size() : 0);
    // Any other placeholder may stand for anything.
    for (std::size_t open = 0; (open = pattern.find('{', open)) != std::string::npos;) {
      pattern.replace(open, std::min(pattern.find('}', open), pattern.size()) - open + 1, "*");
    }
    selection.spared.push_back(std::move(pattern));
  }
  return selection;
}

}  // namespace

std::string disks_cannot() {
#ifdef FAULTRIG_HAS_FUSE
  const Descriptor fuse(::open("/dev/fuse", O_RDWR | O_CLOEXEC));
  if (fuse.is_open()) return "";
  return "/dev/fuse is missing (`modprobe fuse`) or cannot be opened; `--backend sim` does not "
         "need it";
#else
  return "this build has no libfuse3 (install libfuse3-dev and build again); `--backend sim` does "
         "not need it";
#endif
}

NodeDisk::NodeDisk(const NodeName& node, const std::filesystem::path& folder, std::uint64_t seed,
                   const std::filesystem::path& programs, const std::string& space)
    : node_(node) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
    throw EnvironmentError("could not create", "a pair of sockets", errno);
  }
  line_ = Descriptor(ends[0]);
  const Descriptor theirs(ends[1]);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, theirs.get(), STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, theirs.get(), STDOUT_FILENO);
  std::string words[] = {(programs / "faultrig_disk").string(), folder.string(),
                         fmt::format("{}", seed), space};
  char* arguments[] = {words[0].data(), words[1].data(), words[2].data(),
                       space.empty() ? nullptr : words[3].data(), nullptr};
  const int error =
      ::posix_spawn(&program_, words[0].c_str(), &actions, nullptr, arguments, environ);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0) throw EnvironmentError("cannot run", words[0], error);
  const std::string said = send_request("");
  if (said != "ready") {
    throw EnvironmentError("cannot set up a fault-injecting disk for", "node " + node, 0, said);
  }
}

NodeDisk::NodeDisk(NodeDisk&& other) noexcept
    : node_(std::move(other.node_)),
      damageable_(std::move(other.damageable_)),
      program_(std::exchange(other.program_, -1)),
      line_(std::move(other.line_)) {}

NodeDisk::~NodeDisk() {
  if (program_ < 0) return;
  line_.reset();  // it unmounts and ends
  int status = 0;
  for (int waited = 0; waited < timeout_ms; waited += 10) {
    if (::waitpid(program_, &status, WNOHANG) != 0) return;
    ::poll(nullptr, 0, 10);
  }
  ::kill(program_, SIGKILL);
  ::waitpid(program_, &status, 0);
}

// An empty request only waits for a line.
std::string NodeDisk::send_request(const std::string& request) {
  const auto lost = [&](int error) {
    return EnvironmentError("cannot reach the disk of", "node " + node_, error);
  };
  if (!request.empty()) {
    const std::string line = request + "\n";
    if (::send(line_.get(), line.data(), line.size(), MSG_NOSIGNAL) < 0) throw lost(errno);
  }
  std::string answer;
  while (!answer.ends_with('\n')) {
    pollfd input{line_.get(), POLLIN, 0};
    if (::poll(&input, 1, timeout_ms) == 0) throw lost(ETIMEDOUT);
    std::array<char, 4096> bytes{};
    const ssize_t size = ::read(line_.get(), bytes.data(), bytes.size());
    if (size == 0) throw lost(EPIPE);
    if (size < 0 && errno != EINTR) throw lost(errno);
    if (size > 0) answer.append(bytes.data(), static_cast<std::size_t>(size));
  }
  answer.pop_back();
  if (constexpr std::string_view failure = "error: "; answer.starts_with(failure)) {
    throw EnvironmentError("cannot use the disk of", "node " + node_, 0,
                           answer.substr(failure.size()));
  }
  return answer;
}

void NodeDisk::make_durable() { send_request("sync"); }

void NodeDisk::check() { send_request("check"); }

void NodeDisk::begin_power_failure() { send_request("cut"); }

PowerLoss NodeDisk::fail_power() {
  std::istringstream words(send_request("power"));
  PowerLoss loss;
  int torn = 0;
  words >> loss.lost_writes >> loss.lost_bytes >> torn >> loss.lost_entries;
  loss.torn = torn != 0;
  return loss;
}

void NodeDisk::set(const DiskRule& rule) {
  send_request(
      fmt::format("rule {} {:d} {:d}", rule.sync_delay.count(), rule.is_full, rule.is_broken));
}

DiskCounters NodeDisk::counters() {
  std::istringstream words(send_request("count"));
  DiskCounters counters;
  words >> counters.synced >> counters.delayed >> counters.refused;
  return counters;
}

void NodeDisk::set_crash_points(const CrashPointRule& rule) {
  std::string request = fmt::format("crash {:d}", rule.is_inverted);
  for (const std::string& site : rule.sites) request += '\t' + site;
  send_request(request);
}

CrashPointStatus NodeDisk::crash_points() {
  std::istringstream fields(send_request("sites"));
  CrashPointStatus status;
  std::getline(fields, status.reached, '\t');
  std::string site;
  for (std::uint64_t count = 0; fields >> count && std::getline(fields.ignore(), site, '\t');) {
    status.seen[site] = count;
  }
  return status;
}

DamagedFiles NodeDisk::damage_files(const FileDamage& damage) {
  std::string request = fmt::format("damage {} {}", damage.bits, static_cast<int>(damage.kind));
  for (const std::string& pattern : damageable_.only) request += "\t+" + pattern;
  for (const std::string& pattern : damageable_.spared) request += "\t-" + pattern;
  std::ranges::replace(request, '\n', '?');  // which matches a newline too
  std::istringstream words(send_request(request));
  DamagedFiles damaged;
  words >> damaged.amount;
  std::getline(words.ignore(), damaged.where);
  return damaged;
}

bool has_disk_faults(const RunPlan& plan) {
  const std::vector<std::string> faults = fault_words(plan);
  return may_need(Capability::disk, faults) || may_need(Capability::power, faults);
}

void NodeDisks::add(const RunPlan& plan, const TargetManifest& manifest, const NodeName& node,
                    const std::filesystem::path& folder, const std::filesystem::path& programs,
                    const std::string& space) {
  const std::uint64_t seed = Random(plan.seed.value_or(0)).fork("disk").fork(node).next();
  NodeDisk disk(node, folder, seed, programs, space);
  disk.select_for_damage(damageable_files(plan, manifest));
  disks_.emplace(node, std::move(disk));
}

NodeDisk& NodeDisks::of(const NodeName& node) {
  const auto found = disks_.find(node);
  if (found != disks_.end()) return found->second;
  throw EnvironmentError(
      "cannot inject a fault into", fmt::format("the disk of node {}", node), 0,
      "add a disk or power fault to the plan; nodes get a fault-injecting disk only if it has one");
}

}  // namespace faultrig::live
