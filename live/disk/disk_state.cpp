#include "live/disk/disk_state.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

[[noreturn]] void touch_page_on_request(int socket, const std::string& path) {
  ::close(STDIN_FILENO);
  ::close(STDOUT_FILENO);
  char byte = 0;
  if (::read(socket, &byte, 1) != 1) ::_exit(0);
  const int file = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
  void* const page = ::mmap(nullptr, 1, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (page == MAP_FAILED) ::_exit(1);
  do {
    *static_cast<volatile char*>(page) = 1;
  } while (::send(socket, &byte, 1, MSG_NOSIGNAL) == 1 && ::read(socket, &byte, 1) == 1);
  ::_exit(0);
}

}  // namespace

int DiskState::refusal(bool grows) {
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

Inodes::Inodes(Descriptor folder) {
  struct stat about {};
  if (::fstat(folder.get(), &about) != 0) return;
  const Place place{about.st_dev, about.st_ino};
  known_.emplace(root, Known{std::move(folder), place, 1});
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
  const Place place{about.st_dev, about.st_ino};
  const std::lock_guard lock(mutex_);
  const auto [entry, is_new] = ids_.try_emplace(place, last_ + 1);
  if (is_new) known_.emplace(++last_, Known{std::move(file), place, 0});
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
  known_.emplace(hidden_, Known{std::move(file), {}, 1});
  return hidden_;
}

SyncDetector::SyncDetector(const std::string& mount_point) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    throw EnvironmentError("could not create", "a pair of sockets", errno);
  }
  socket_ = Descriptor(ends[0]);
  const Descriptor theirs(ends[1]);
  child_ = ::fork();
  if (child_ < 0) throw EnvironmentError("cannot fork", "the sync detector", errno);
  if (child_ > 0) return;
  socket_.reset();
  touch_page_on_request(theirs.get(), mount_point + "/" + file_name);
}

Descriptor SyncDetector::make_file() {
  Descriptor file(::memfd_create(file_name, MFD_CLOEXEC));
  if (file.is_open() && ::ftruncate(file.get(), 1) == 0) return file;
  throw EnvironmentError("could not create", "the file of the sync detector", errno);
}

bool SyncDetector::arm() {
  const std::lock_guard lock(mutex_);
  return touch_page();
}

void SyncDetector::keep_armed() {
  const std::lock_guard lock(mutex_);
  if (!is_armed_) touch_page();
}

bool SyncDetector::touch_page() {
  is_armed_ = true;  // set first, so that a writeback right after the touch clears it
  char byte = 0;
  return ::send(socket_.get(), &byte, 1, MSG_NOSIGNAL) == 1 && ::read(socket_.get(), &byte, 1) == 1;
}

void SyncDetector::stop() {
  if (child_ < 0) return;
  ::shutdown(socket_.get(), SHUT_RDWR);
  ::waitpid(std::exchange(child_, -1), nullptr, 0);
}

}  // namespace faultrig::live
