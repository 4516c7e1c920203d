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
  allocated_.erase(about.st_ino);
}

void Reservations::allocate(int file, off_t length) {
  struct stat about {};
  if (::fstat(file, &about) != 0) return;
  const std::lock_guard lock(mutex_);
  off_t& allocated = allocated_[about.st_ino];
  allocated = std::clamp<off_t>(allocated + length, 0, about.st_size);
}

void Reservations::add_blocks(struct stat& about) {
  const std::lock_guard lock(mutex_);
  const auto allocated = allocated_.find(about.st_ino);
  if (allocated == allocated_.end() || !S_ISREG(about.st_mode)) return;
  const off_t bytes = std::min(allocated->second, about.st_size);
  about.st_blocks = std::max(about.st_blocks, (bytes + S_BLKSIZE - 1) / S_BLKSIZE);
}

bool Reservations::needs_space(int file, off_t end) {
  struct stat about {};
  if (::fstat(file, &about) != 0 || end <= about.st_size) return false;
  const std::lock_guard lock(mutex_);
  const auto reserved = ends_.find(about.st_ino);
  return reserved == ends_.end() || end > reserved->second;
}

}  // namespace faultrig::live
