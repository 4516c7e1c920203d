#include "live/host/folder_lock.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>
#include <thread>

namespace faultrig::live {
namespace {

// The kernel tells nobody that a lock is free but those who wait for it without an end.
constexpr std::chrono::milliseconds between_tries{10};

}  // namespace

std::optional<Descriptor> lock_folder(const std::filesystem::path& folder,
                                      std::chrono::milliseconds timeout) {
  Descriptor lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (lock.get() < 0) return std::nullopt;
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno == EINTR) continue;
    if (errno != EWOULDBLOCK) break;
    if (std::chrono::steady_clock::now() >= deadline) return std::nullopt;
    std::this_thread::sleep_for(between_tries);
  }
  return lock;
}

}  // namespace faultrig::live
