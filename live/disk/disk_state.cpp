#include "live/disk/disk_state.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

namespace faultrig::live {

int DiskState::injected_error(bool grows) {
  const int error = is_broken ? EIO : is_full && grows ? ENOSPC : 0;
  if (error != 0) ++refused;
  return error;
}

void Reservations::reserve(int file, off_t end) {
  struct stat about {};
  if (::fstat(file, &about) != 0) return;
  const std::lock_guard lock(mutex_);
  ends_[about.st_ino] = std::max(ends_[about.st_ino], end);
}

void Reservations::release(int file) {
  struct stat about {};
  if (::fstat(file, &about) != 0) return;
  const std::lock_guard lock(mutex_);
  ends_.erase(about.st_ino);
}

bool Reservations::needs_space(int file, off_t end) {
  struct stat about {};
  if (::fstat(file, &about) != 0 || end <= about.st_size) return false;
  const std::lock_guard lock(mutex_);
  const auto reserved = ends_.find(about.st_ino);
  return reserved == ends_.end() || end > reserved->second;
}

}  // namespace faultrig::live
