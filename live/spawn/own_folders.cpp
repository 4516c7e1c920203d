#include "live/spawn/own_folders.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mount.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <utility>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// Where servers write. They belong to root, so an ordinary user needs copies that are their own.
constexpr const char* written_folders[] = {"/var/cache", "/var/lib", "/var/log", "/var/spool",
                                           "/var/tmp"};

Descriptor made_folder(const fs::path& folder) {
  std::error_code ignored;
  fs::create_directories(folder, ignored);
  return Descriptor(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
}

// Without `volatile` the end of a node would sync the whole file system of the run. It leaves a
// mark that refuses the next mount, in a folder that its owner may not even list.
bool lay_over(const fs::path& folder, const fs::path& changes, const std::string& program) {
  const fs::path place = changes / changes_in_work / program / folder.filename();
  std::error_code ignored;
  fs::remove_all(place, ignored);
  const Descriptor upper = made_folder(changes / folder.relative_path());
  const Descriptor work = made_folder(place);
  const std::string options = fmt::format(  // by descriptors: a path may have commas
      "lowerdir={},upperdir=/proc/self/fd/{},workdir=/proc/self/fd/{},index=off,userxattr,volatile",
      folder.string(), upper.get(), work.get());
  const bool is_laid = ::mount("overlay", folder.c_str(), "overlay", 0, options.c_str()) == 0;
  fs::permissions(place / "work", fs::perms::owner_all, ignored);
  for (const auto& entry : fs::recursive_directory_iterator(place, ignored)) {
    fs::permissions(entry.path(), fs::perms::owner_all, ignored);
  }
  return is_laid;
}

bool mount_empty_run(const fs::path& path) {
  return ::mount("tmpfs", path.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755") == 0;
}

// Some distributions keep the way to all their programs in links there.
void cover_run(int shared_run, bool is_boot) {
  std::vector<std::pair<fs::path, fs::path>> links;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator("/run", ignored)) {
    if (entry.is_symlink(ignored)) links.emplace_back(entry, fs::read_symlink(entry, ignored));
  }
  const std::string shared = fmt::format("/proc/self/fd/{}", shared_run);
  if (shared_run >= 0 && is_boot) {
    for (const auto& entry : fs::directory_iterator(shared, ignored))
      fs::remove_all(entry, ignored);
  }
  const bool is_shared =
      shared_run >= 0 && ::mount(shared.c_str(), "/run", nullptr, MS_BIND, nullptr) == 0;
  if (!is_shared && !mount_empty_run("/run")) return;
  for (const auto& [link, target] : links) fs::create_symlink(target, link, ignored);
  fs::create_directory("/run/lock", ignored);
}

}  // namespace

SharedRunFolder::SharedRunFolder(const fs::path& changes) : path_(path_in(changes)) {
  std::error_code ignored;
  fs::create_directories(path_, ignored);
  if (!mount_empty_run(path_)) fs::remove(path_, ignored);
}

SharedRunFolder::~SharedRunFolder() { ::umount2(path_.c_str(), MNT_DETACH); }

std::vector<std::string> mounts_below_own_folders() {
  std::vector<std::string> places;
  std::ifstream mounts("/proc/self/mounts");
  for (std::string line; std::getline(mounts, line);) {
    std::string source, place;
    std::istringstream(line) >> source >> place;
    const bool is_within_one = std::ranges::any_of(
        places, [&](const std::string& above) { return (place + "/").starts_with(above + "/"); });
    if (is_within_one || !(place.starts_with("/etc/") || place.starts_with("/var/"))) continue;
    places.push_back(place);
  }
  return places;
}

void cover_own_folder(const fs::path& folder, const fs::path& changes, const std::string& program,
                      int shared_run) {
  if (folder == "/run") {
    cover_run(shared_run, program == changes.parent_path().filename());
    return;
  }
  if (folder != "/var") {
    lay_over(folder, changes, program);
    return;
  }
  std::error_code ignored;
  for (const fs::path below : written_folders) {
    if (!fs::is_directory(fs::symlink_status(below, ignored))) continue;
    fs::create_directories(changes / below.relative_path(), ignored);
  }
  if (lay_over(folder, changes, program)) return;
  for (const char* below : written_folders) lay_over(below, changes, program);
}

}  // namespace faultrig::live
