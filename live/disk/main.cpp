// faultrig_disk: the disk of one node that can fail, started by a run.
//   faultrig_disk FOLDER SEED [MOUNT_NAMESPACE]
// Mounts itself over the folder, in the given mount namespace if there is one. It answers each line
// on its standard input with one line, and unmounts and exits when the input ends.
//   cut                           holds syncs from now on
//   power                         loses unsynced changes: WRITES BYTES TORN ENTRIES
//   rule NANOSECONDS FULL BROKEN  sets how long syncs take, and which calls fail
//   check                         fails if a call has failed for lack of descriptors
//   count                         SYNCED DELAYED REFUSED
//   damage BITS KIND<tab>+ONLY<tab>-SPARED...   damages files: AMOUNT WHERE
//   crash INVERTED<tab>SITE...    sets the crash points
//   sites                         REACHED<tab>COUNT SITE<tab>...
#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/stat.h>

#include <charconv>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <sstream>
#include <string>
#include <thread>
#include <utility>

#include "harness/errors.hpp"
#include "live/disk/file_damage.hpp"
#include "live/disk/inodes.hpp"
#include "live/disk/passthrough.hpp"
#include "live/disk/power_model.hpp"
#include "live/disk/sync_detector.hpp"

namespace faultrig::live {
namespace {

void arm_detector(DiskState& state) {
  if (!state.detector.arm()) throw EnvironmentError("cannot start", "the sync detector", 0);
}

std::string fail_power(DiskState& state, MountedDisk& mounted, Random& random) {
  arm_detector(state);
  // This also covers the mapped pages that such a sync wrote back.
  if (state.gate.is_power_failing() && state.is_fully_synced) state.log.sync_all();
  const UndoLog::Result result = state.log.fail_power(random);
  state.gate.end_power_failure();
  mounted.invalidate_caches(result.changed);
  const DiskLoss& loss = result.loss;
  return fmt::format("{} {} {:d} {}", loss.writes, loss.bytes, loss.torn, loss.entries);
}

std::string answer(const std::string& line, DiskState& state, MountedDisk& mounted, Random& random,
                   FileDamager& damager) {
  std::istringstream words(line);
  std::string request;
  std::int64_t amount = 0;
  words >> request >> amount;
  if (request == "cut") {
    arm_detector(state);
    state.is_fully_synced = false;
    state.gate.begin_power_failure();
    return "ok";
  }
  if (request == "sync") {
    state.log.sync_all();
    return "ok";
  }
  if (request == "power") return fail_power(state, mounted, random);
  if (request == "crash") {
    CrashPointRule rule{{}, amount != 0};
    words.ignore();
    for (std::string site; std::getline(words, site, '\t');) rule.sites.insert(site);
    state.gate.set_crash_points(std::move(rule));
    return "ok";
  }
  if (request == "sites") {
    const CrashPointStatus status = state.gate.crash_points();
    std::string text = status.reached;
    for (const auto& [site, count] : status.seen) text += fmt::format("\t{} {}", count, site);
    return text;
  }
  if (request == "rule") {
    int full = 0, broken = 0;
    words >> full >> broken;
    state.sync_delay_ns = amount;
    state.is_full = full != 0;
    state.is_broken = broken != 0;
    return "ok";
  }
  if (request == "check") {
    return !state.has_lacked_descriptors
               ? "ok"
               : "error: it needs a descriptor for each of the node's files, and ran out of them; "
                 "raise `ulimit -Hn`, or leave out disk faults and power failures";
  }
  if (request == "count") {
    return fmt::format("{} {} {}", state.synced.load(), state.delayed.load(), state.refused.load());
  }
  if (request == "damage") {
    int kind = 0;
    words >> kind;
    words.ignore();
    FileSelection selection;
    for (std::string pattern; std::getline(words, pattern, '\t');) {
      if (pattern.empty()) continue;
      (pattern.front() == '+' ? selection.only : selection.spared).push_back(pattern.substr(1));
    }
    const FileDamage damage{static_cast<FileDamage::Kind>(kind),
                            static_cast<std::uint64_t>(amount)};
    const DamagedFiles damaged = damager.damage(damage, selection, random);
    mounted.invalidate_caches();
    return fmt::format("{} {}", damaged.amount, damaged.where);
  }
  return "unknown";
}

// From there a descriptor's number is a path of its file, and so it stays when the folder is
// covered and its mount namespace is another.
Descriptor descriptors_of_ours() {
  Descriptor folder(::open("/proc/self/fd", O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!folder.is_open()) throw EnvironmentError("cannot open", "/proc/self/fd", errno);
  return folder;
}

void enter(const std::string& space) {
  const Descriptor there(::open(space.c_str(), O_RDONLY | O_CLOEXEC));
  if (there.is_open() && ::setns(there.get(), CLONE_NEWNS) == 0) return;
  throw EnvironmentError("cannot enter", space, errno);
}

int run(const std::string& folder, std::uint64_t seed, const std::string& space) {
  const Descriptor descriptors = descriptors_of_ours();
  const Descriptor proc(::open("/proc", O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!space.empty()) enter(space);
  // Ctrl-C reaches us too, and the nodes need their disk until the run has ended.
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) std::signal(number, SIG_IGN);
  SyncDetector detector(folder);
  Descriptor opened(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!opened.is_open()) throw EnvironmentError("cannot open", folder, errno);
  if (::fchdir(descriptors.get()) != 0) throw EnvironmentError("cannot enter", "/proc", errno);
  ::umask(0);  // the kernel has taken that of who asks into account
  DiskState state{detector, Inodes(std::move(opened)), descriptors.get(), proc.get()};
  // The folder as it is below what is mounted over it.
  const std::string beneath = fmt::format("{}", state.inodes.at(Inodes::root));
  MountedDisk mounted(state, folder, !space.empty());
  std::thread server([&] { mounted.serve(); });
  try {
    arm_detector(state);
    fmt::print("ready\n");
    std::fflush(stdout);
    Random random(seed);
    FileDamager damager(beneath);
    for (std::string line; std::getline(std::cin, line);) {
      fmt::print("{}\n", answer(line, state, mounted, random, damager));
      std::fflush(stdout);
    }
  } catch (const EnvironmentError& error) {
    fmt::print("error: {}\n", error.what());
    std::fflush(stdout);
  }
  detector.stop();
  // A process that still has a file open is told that the disk is gone, as soon as we are. Waiting
  // for the last answer instead would be waiting for ourselves.
  mounted.unmount();
  server.detach();
  ::_exit(0);
}

}  // namespace
}  // namespace faultrig::live

int main(int count, char** arguments) {
  try {
    std::uint64_t seed = 0;
    const bool is_called = count == 3 || count == 4;
    const std::string digits = is_called ? arguments[2] : "";
    std::from_chars(digits.data(), digits.data() + digits.size(), seed);
    if (is_called) return faultrig::live::run(arguments[1], seed, count == 4 ? arguments[3] : "");
    fmt::print(stderr, "faultrig_disk: it is started by `faultrig run`, not by hand\n");
    return 254;
  } catch (const std::exception& error) {
    fmt::print(stderr, "faultrig_disk: {}\n", error.what());
  }
  return 255;
}
