#include "live/disk/backing_folder.hpp"

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace faultrig::live {
namespace {

std::string link_target(int folder, const std::string& name) {
  std::array<char, PATH_MAX> text{};
  const ssize_t length = ::readlinkat(folder, name.c_str(), text.data(), text.size());
  return {text.data(), static_cast<std::size_t>(std::max<ssize_t>(length, 0))};
}

void copy_extended_attributes(int from, int to) {
  std::string names(XATTR_LIST_MAX, '\0');
  std::string value(XATTR_SIZE_MAX, '\0');
  const ssize_t length = ::flistxattr(from, names.data(), names.size());
  for (std::size_t at = 0; static_cast<ssize_t>(at) < length; at = names.find('\0', at) + 1) {
    const ssize_t size = ::fgetxattr(from, &names[at], value.data(), value.size());
    if (size >= 0) ::fsetxattr(to, &names[at], value.data(), static_cast<std::size_t>(size), 0);
  }
}

bool copy_bytes(int from, int to) {
  constexpr std::size_t max_bytes = 1 << 30;
  while (true) {
    const ssize_t copied = ::sendfile(to, from, nullptr, max_bytes);
    if (copied <= 0) return copied == 0;
  }
}

}  // namespace

std::string BackingFolder::absolute_path_of(int file) const {
  return link_target(descriptors_, std::to_string(file));
}

std::string BackingFolder::path_of(int file) const {
  constexpr std::string_view removed = " (deleted)";
  std::string path = absolute_path_of(file);
  if (path.ends_with(removed)) path.resize(path.size() - removed.size());
  return path.erase(0, absolute_path_of(root_).size() + 1);
}

std::string BackingFolder::path_of(int folder, const char* name) const {
  const std::string parent = path_of(folder);
  return parent.empty() ? name : parent + "/" + name;
}

bool BackingFolder::restore(int removed, const std::string& path, Copies& copies) const {
  struct stat about {};
  if (::fstat(removed, &about) != 0) return false;
  const auto earlier = copies.find(about.st_ino);
  const std::string source =
      std::to_string(earlier == copies.end() ? removed : earlier->second.get());
  if (::linkat(descriptors_, source.c_str(), root_, path.c_str(), AT_SYMLINK_FOLLOW) == 0) {
    return true;
  }
  if (!copy(removed, path)) return false;
  copies[about.st_ino] = Descriptor(::openat(root_, path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  return true;
}

bool BackingFolder::copy(int removed, const std::string& path) const {
  struct stat about {};
  if (::fstat(removed, &about) != 0) return false;
  const char* const name = path.c_str();
  const int made = S_ISDIR(about.st_mode) ? ::mkdirat(root_, name, S_IRWXU)
                   : S_ISLNK(about.st_mode)
                       ? ::symlinkat(link_target(removed, "").c_str(), root_, name)
                       : ::mknodat(root_, name, (about.st_mode & S_IFMT) | S_IRWXU, about.st_rdev);
  if (made != 0) return false;
  if (S_ISREG(about.st_mode) || S_ISDIR(about.st_mode)) {
    const bool is_file = S_ISREG(about.st_mode);
    const std::string source = std::to_string(removed);
    const Descriptor from(::openat(descriptors_, source.c_str(), O_RDONLY | O_CLOEXEC));
    const Descriptor to(::openat(root_, name, (is_file ? O_WRONLY : O_RDONLY) | O_CLOEXEC));
    if (is_file && !copy_bytes(from.get(), to.get())) return false;
    copy_extended_attributes(from.get(), to.get());
  }
  // This fails only for an owner whom our user namespace does not know.
  (void)!::fchownat(root_, name, about.st_uid, about.st_gid, AT_SYMLINK_NOFOLLOW);
  if (!S_ISLNK(about.st_mode)) (void)!::fchmodat(root_, name, about.st_mode & ALLPERMS, 0);
  const std::array<timespec, 2> times = {about.st_atim, about.st_mtim};
  return ::utimensat(root_, name, times.data(), AT_SYMLINK_NOFOLLOW) == 0;
}

}  // namespace faultrig::live
