// faultrig_disk: the disk of one node that can fail, started by a run.
//   faultrig_disk FOLDER SEED [MOUNT_NAMESPACE]
// Mounts itself over the folder, in the namespace of that file where it is given one, and answers
// lines on its standard input: `power` with what was lost (writes, bytes, 1 when torn), `rule
// NANOSECONDS FULL BROKEN` (how long syncs take; 1: it is so), `count` with synced writes, those
// delayed and calls refused, `flip BITS` with how many were flipped. Ends, and gives the folder
// back, with its input.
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
#include "live/disk/flipped_bits.hpp"
#include "live/disk/passthrough.hpp"

namespace faultrig::live {
namespace {

std::string answer(const std::string& line, DiskState& state, MountedDisk& mounted, Random& random,
                   const std::string& folder) {
  std::istringstream words(line);
  std::string request;
  std::int64_t amount = 0;
  words >> request >> amount;
  if (request == "power") {
    const DiskLoss loss = state.log.fail_power(random);
    mounted.show_anew();
    return fmt::format("{} {} {}", loss.writes, loss.bytes, loss.torn ? 1 : 0);
  }
  if (request == "rule") {
    int full = 0, broken = 0;
    words >> full >> broken;
    state.sync_delay_ns = amount;
    state.is_full = full != 0;
    state.is_broken = broken != 0;
    return "ok";
  }
  if (request == "count") {
    return fmt::format("{} {} {}", state.synced.load(), state.delayed.load(), state.refused.load());
  }
  if (request == "flip") {
    const std::uint64_t flipped = flip_bits(folder, static_cast<std::uint64_t>(amount), random);
    mounted.show_anew();
    return fmt::format("{}", flipped);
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
  if (!space.empty()) enter(space);
  // Ctrl-C reaches us too, and the nodes need their disk until the run has ended.
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) std::signal(number, SIG_IGN);
  Descriptor opened(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!opened.is_open()) throw EnvironmentError("cannot open", folder, errno);
  if (::fchdir(descriptors.get()) != 0) throw EnvironmentError("cannot enter", "/proc", errno);
  ::umask(0);  // the kernel has taken that of who asks into account
  DiskState state{Inodes(std::move(opened))};
  // The folder as it is below what is mounted over it.
  const std::string beneath = fmt::format("{}", state.inodes.at(Inodes::root));
  MountedDisk mounted(state, folder, !space.empty());
  std::thread server([&] { mounted.serve(); });
  fmt::print("ready\n");
  std::fflush(stdout);
  Random random(seed);
  for (std::string line; std::getline(std::cin, line);) {
    fmt::print("{}\n", answer(line, state, mounted, random, beneath));
    std::fflush(stdout);
  }
  // A process that still has a file open is told that the disk is gone, as soon as we are. Waiting
  // for the last answer instead would be waiting for ourselves.
  mounted.give_back();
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
