#include "live/disk/sync_detector.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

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
