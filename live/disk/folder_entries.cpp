#include "live/disk/folder_entries.hpp"

#include <fcntl.h>
#include <unistd.h>

namespace faultrig::live {

DirectoryCursor::DirectoryCursor(int folder) {
  const int opened = ::openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (opened < 0) return;
  entries_ = ::fdopendir(opened);
  if (entries_ == nullptr) ::close(opened);
}

DirectoryCursor::~DirectoryCursor() {
  if (entries_ != nullptr) ::closedir(entries_);
}

void DirectoryCursor::seek(off_t offset) {
  if (offset == passed_ && offset != 0) return;
  ::seekdir(entries_, offset);
  next_ = nullptr;
  passed_ = offset;
}

const dirent* DirectoryCursor::peek() {
  if (next_ == nullptr) next_ = ::readdir(entries_);
  return next_;
}

void DirectoryCursor::advance() {
  passed_ = next_->d_off;
  next_ = nullptr;
}

}  // namespace faultrig::live
