#include "live/disk/inodes.hpp"

#include <fcntl.h>

namespace faultrig::live {

Inodes::Inodes(Descriptor folder) {
  struct stat about {};
  if (::fstat(folder.get(), &about) != 0) return;
  const FileKey place{about.st_dev, about.st_ino};
  known_.emplace(root, KnownFile{std::move(folder), place, 1});
  ids_.emplace(place, root);
}

int Inodes::at(Id id) {
  const std::lock_guard lock(mutex_);
  const auto found = known_.find(id);
  return found == known_.end() ? -1 : found->second.file.get();
}

Inodes::Id Inodes::look_up(Id folder, const char* name, struct stat& about) {
  if (folder == root && name == hidden_name_) {
    return ::fstat(at(hidden_), &about) == 0 ? hidden_ : 0;
  }
  Descriptor file(::openat(at(folder), name, O_PATH | O_NOFOLLOW | O_CLOEXEC));
  if (!file.is_open() || ::fstat(file.get(), &about) != 0) return 0;
  const FileKey place{about.st_dev, about.st_ino};
  const std::lock_guard lock(mutex_);
  const auto [entry, is_new] = ids_.try_emplace(place, last_ + 1);
  if (is_new) known_.emplace(++last_, KnownFile{std::move(file), place, 0});
  ++known_.at(entry->second).times;
  return entry->second;
}

void Inodes::forget(Id id, std::uint64_t times) {
  const std::lock_guard lock(mutex_);
  const auto found = known_.find(id);
  if (found == known_.end() || id == root || id == hidden_) return;
  found->second.times -= times;
  if (found->second.times > 0) return;
  ids_.erase(found->second.place);
  known_.erase(found);
}

std::vector<Inodes::Id> Inodes::all() {
  const std::lock_guard lock(mutex_);
  std::vector<Id> ids;
  for (const auto& [id, known] : known_) {
    if (id != hidden_) ids.push_back(id);
  }
  return ids;
}

Inodes::Id Inodes::id_of(ino_t number) {
  const std::lock_guard lock(mutex_);
  const auto found = ids_.find({known_.at(root).place.first, number});
  return found == ids_.end() ? 0 : found->second;
}

Inodes::Id Inodes::add_hidden(std::string name, Descriptor file) {
  hidden_name_ = std::move(name);
  hidden_ = ++last_;
  known_.emplace(hidden_, KnownFile{std::move(file), {}, 1});
  return hidden_;
}

}  // namespace faultrig::live
