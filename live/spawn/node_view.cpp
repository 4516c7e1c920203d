#include "live/spawn/node_init.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>

#include "harness/errors.hpp"
#include "live/spawn/own_folders.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

const fs::path temporary = "/tmp";

// Something held open, so that it can be shown again after a folder above it is covered.
struct Held {
  fs::path path;
  bool is_folder;
  Descriptor handle;
};

std::vector<Held> hold(const std::vector<std::string>& paths) {
  std::vector<Held> held;
  for (const std::string& text : paths) {
    const fs::path path = fs::path(text).lexically_normal();
    struct stat about {};
    Descriptor handle(::open(path.c_str(), O_PATH | O_CLOEXEC));
    if (!handle.is_open() || ::fstat(handle.get(), &about) != 0) continue;
    held.push_back({path, S_ISDIR(about.st_mode), std::move(handle)});
  }
  return held;
}

void show_again(const Held& held) {
  std::error_code error;
  fs::create_directories(held.is_folder ? held.path : held.path.parent_path(), error);
  if (!held.is_folder && !fs::exists(held.path, error))
    Descriptor(::open(held.path.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0700)).reset();
  const std::string source = fmt::format("/proc/self/fd/{}", held.handle.get());
  if (::mount(source.c_str(), held.path.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0)
    throw EnvironmentError("cannot show", held.path.string(), errno);
}

bool is_below(const fs::path& folder, const std::string& path) {
  const fs::path normal = fs::path(path).lexically_normal();
  return normal.is_absolute() && normal != folder &&
         *normal.lexically_relative(folder).begin() != "..";
}

// Returns a folder that outlasts the node, or no descriptor unless the program asks for one.
Descriptor lasting_folder(const NodeProgram& program, const char* name) {
  if (!program.keeps_tmp) return {};
  const fs::path folder = fs::path(program.changes) / name;
  std::error_code ignored;
  fs::create_directories(folder, ignored);
  fs::permissions(folder, fs::perms::all | fs::perms::sticky_bit, ignored);
  Descriptor handle(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!handle.is_open()) throw EnvironmentError("cannot open", folder.string(), errno);
  return handle;
}

// Mounts `lasting` if it is open, and otherwise an empty file system.
bool mount_temporary(const char* place, const Descriptor& lasting) {
  if (!lasting.is_open())
    return ::mount("tmpfs", place, "tmpfs", MS_NOSUID | MS_NODEV, "mode=1777") == 0;
  const std::string source = fmt::format("/proc/self/fd/{}", lasting.get());
  return ::mount(source.c_str(), place, nullptr, MS_BIND, nullptr) == 0;
}

// A node's /tmp is its own and empty after every start. When the node is to see /tmp itself (the
// programs' folder, say), it stays the machine's, and the result is false.
bool make_private_temporary(const NodeProgram& program, const Descriptor& lasting) {
  std::vector<std::string> kept;
  for (const std::string& path : program.visible) {
    if (fs::path(path).lexically_normal() == temporary) return false;
    if (is_below(temporary, path)) kept.push_back(path);
  }
  const std::vector<Held> held = hold(kept);
  if (!mount_temporary(temporary.c_str(), lasting))
    throw EnvironmentError("cannot mount", "/tmp", errno);
  for (const Held& item : held) show_again(item);
  return true;
}

// As with /tmp, what the node is to see stays the machine's.
void make_own_folders(const NodeProgram& program) {
  if (program.changes.empty()) return;
  std::vector<std::string> visible = program.visible;
  visible.push_back(program.hosts_file);
  std::vector<std::string> kept = mounts_below_own_folders();
  std::vector<fs::path> covered;
  for (const fs::path folder : {"/etc", "/var", "/run"}) {  // the changes may lie in /run
    if (std::ranges::count(visible, folder.string()) > 0) continue;
    covered.push_back(folder);
    std::ranges::copy_if(visible, std::back_inserter(kept),
                         [&](const std::string& path) { return is_below(folder, path); });
  }
  const std::vector<Held> held = hold(kept);
  const Descriptor shared_run(
      ::open(SharedRunFolder::path_in(program.changes).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  for (const fs::path& folder : covered) {
    cover_own_folder(folder, program.changes, program.name, shared_run.get());
  }
  for (const Held& item : held) show_again(item);
}

}  // namespace

bool set_up_node_view(const NodeProgram& program) {
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    throw EnvironmentError("cannot make private", "the mounts", errno);
  if (::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) != 0)
    throw EnvironmentError("cannot mount", "/proc", errno);
  // sysfs shows the network namespace that mounted it. Where the kernel refuses a new one (parts
  // of /sys are covered), the node sees the machine's devices there; its sockets are right anyway.
  (void)::mount("sysfs", "/sys", "sysfs", MS_NOSUID | MS_NODEV | MS_NOEXEC | MS_RDONLY, nullptr);
  const Descriptor tmp = lasting_folder(program, "tmp"), shm = lasting_folder(program, "shm");
  make_own_folders(program);
  if (!program.hosts_file.empty() &&
      ::mount(program.hosts_file.c_str(), "/etc/hosts", nullptr, MS_BIND, nullptr) != 0 &&
      errno != ENOENT)
    throw EnvironmentError("cannot show", "/etc/hosts", errno);
  const bool has_private_tmp = make_private_temporary(program, tmp);
  // POSIX shared memory and semaphores live in files, which the IPC namespace does not cover.
  (void)mount_temporary("/dev/shm", shm);
  if (::sethostname(program.name.data(), program.name.size()) != 0)
    throw EnvironmentError("cannot set", "the host name", errno);
  return has_private_tmp;
}

}  // namespace faultrig::live
