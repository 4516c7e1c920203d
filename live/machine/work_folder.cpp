#include "live/machine/work_folder.hpp"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/errors.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view work_prefix = "machine-work-";

Descriptor open_folder(const fs::path& folder) {
  return Descriptor(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

}  // namespace

WorkFolder::WorkFolder(const fs::path& parent) {
  std::error_code error;
  fs::create_directories(parent, error);
  std::string name = (fs::absolute(parent) / work_prefix).string() + "XXXXXX";
  if (::mkdtemp(name.data()) == nullptr) {
    throw EnvironmentError("could not create a folder in", parent.string(), errno);
  }
  path_ = name;
  lock_ = open_folder(path_);
  ::flock(lock_.get(), LOCK_SH);  // if there are no locks, no folder counts as abandoned
}

WorkFolder::~WorkFolder() {
  std::error_code ignored;
  if (!path_.empty()) fs::remove_all(path_, ignored);
}

void WorkFolder::keep_as(const fs::path& place) {
  fs::remove_all(place);
  fs::rename(path_, place);
  path_.clear();
  lock_.reset();
}

void remove_abandoned_work(const fs::path& parent) {
  std::error_code ignored;  // others may tidy up at the same time
  const auto yesterday = fs::file_time_type::clock::now() - std::chrono::hours(24);
  for (const auto& entry : fs::directory_iterator(parent, ignored)) {
    const std::string name = entry.path().filename();
    if (!name.starts_with("machine-")) continue;
    // The lock is taken before the first file is written. Earlier releases took no lock.
    const bool was_locked = name.starts_with(work_prefix) && !fs::is_empty(entry, ignored);
    if (!was_locked && entry.last_write_time(ignored) > yesterday) continue;
    const Descriptor folder = open_folder(entry);
    if (::flock(folder.get(), LOCK_EX | LOCK_NB) == 0) fs::remove_all(entry, ignored);
  }
}

void copy_with_holes(const fs::path& from, const fs::path& to) {
  const Descriptor source(::open(from.c_str(), O_RDONLY | O_CLOEXEC));
  if (!source.is_open()) throw EnvironmentError("cannot open", from.string(), errno);
  const Descriptor copy(::open(to.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
  struct stat status {};
  if (!copy.is_open() || ::fstat(source.get(), &status) != 0 ||
      ::ftruncate(copy.get(), status.st_size) != 0) {
    throw EnvironmentError("cannot write", to.string(), errno);
  }
  for (off_t at = 0; (at = ::lseek(source.get(), at, SEEK_DATA)) >= 0;) {
    const off_t end = ::lseek(source.get(), at, SEEK_HOLE);
    off_t there = at;
    while (at < end) {
      const auto left = static_cast<std::size_t>(end - at);
      if (::copy_file_range(source.get(), &at, copy.get(), &there, left, 0) > 0) continue;
      // copy_file_range shares blocks where it can, but does not cross file systems.
      if (::lseek(copy.get(), at, SEEK_SET) == at &&
          ::sendfile(copy.get(), source.get(), &at, left) > 0) {
        there = at;
        continue;
      }
      throw EnvironmentError("cannot write", to.string(), errno,
                             errno == ENOSPC ? "free some disk space there" : "");
    }
  }
}

void evict_least_recently_used(const fs::path& path, const std::string& ending, std::size_t count) {
  std::error_code ignored;  // others may tidy up at the same time
  fs::last_write_time(path, fs::file_time_type::clock::now(), ignored);
  std::vector<std::pair<fs::file_time_type, fs::path>> all;
  for (const auto& entry : fs::directory_iterator(path.parent_path(), ignored)) {
    if (entry.path().extension() == ending) {
      all.emplace_back(entry.last_write_time(ignored), entry.path());
    }
  }
  std::ranges::sort(all, std::greater());
  for (std::size_t i = count; i < all.size(); ++i) fs::remove_all(all[i].second, ignored);
}

}  // namespace faultrig::live
