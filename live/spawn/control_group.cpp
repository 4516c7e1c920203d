#include "live/spawn/control_group.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <string>
#include <thread>

#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds to_let_go{5};  // of processes that were killed
constexpr std::chrono::milliseconds before_next_look{5};
constexpr const char* our_groups = "faultrig-";
// The files of control groups of version 2, and of version 1.
constexpr const char* memory_limits[] = {"memory.max", "memory.limit_in_bytes"};

Descriptor open_group(const fs::path& folder) {
  return Descriptor(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

bool limit_memory(const fs::path& group, std::uint64_t megabytes) {
  for (const char* name : memory_limits) {
    std::error_code none;
    if (!fs::exists(group / name, none)) continue;
    std::ofstream file(group / name);
    file << (megabytes << 20);
    file.close();  // when the kernel answers
    if (file.fail()) return false;
    const fs::path swap = group / "memory.swap.max";  // else it goes on there
    if (fs::exists(swap, none)) std::ofstream(swap) << 0;
    return true;
  }
  return false;
}

void end_and_remove(const fs::path& group) {
  const auto deadline = std::chrono::steady_clock::now() + to_let_go;
  std::error_code refused;
  while (!fs::remove(group, refused) && refused) {
    std::ifstream processes(group / "cgroup.procs");
    for (pid_t process = 0; processes >> process;) {
      if (process > 0) ::kill(process, SIGKILL);
    }
    if (std::chrono::steady_clock::now() > deadline) return;
    std::this_thread::sleep_for(before_next_look);
  }
}

void remove_abandoned(const fs::path& above) {
  std::error_code gone;
  for (const auto& entry : fs::directory_iterator(above, gone)) {
    if (!entry.path().filename().string().starts_with(our_groups)) continue;
    const Descriptor group = open_group(entry.path());
    if (group.get() < 0 || ::flock(group.get(), LOCK_EX | LOCK_NB) != 0) continue;
    end_and_remove(entry.path());
  }
}

}  // namespace

ControlGroup::ControlGroup(const fs::path& above, std::uint64_t memory_mb) {
  const Descriptor alone = open_group(above);  // so that nobody removes ours before it is locked
  if (alone.get() < 0 || ::flock(alone.get(), LOCK_EX) != 0) {
    throw EnvironmentError("cannot enter the control group", above.string(), errno);
  }
  remove_abandoned(above);
  std::string name = (above / (std::string(our_groups) + "XXXXXX")).string();
  if (::mkdtemp(name.data()) == nullptr) {
    throw EnvironmentError("could not create a control group in", above.string(), errno);
  }
  folder_ = name;
  lock_ = open_group(folder_);
  ::flock(lock_.get(), LOCK_EX);
  if (limit_memory(folder_, memory_mb)) return;
  end_and_remove(folder_);
  throw EnvironmentError(
      "cannot limit memory below the control group", above.string(), 0,
      "choose a control group that delegates the memory controller to its children");
}

ControlGroup::~ControlGroup() { end_and_remove(folder_); }

}  // namespace faultrig::live
