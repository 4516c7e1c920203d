#include "live/confine/view.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace faultrig::live {
namespace {

constexpr int own_namespaces =
    CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS;
// Any folder that is always there; it is covered for us alone.
const std::string new_root = "/tmp";

std::string because(const std::string& action) { return action + ": " + std::strerror(errno); }

bool write_text(const char* path, const std::string& text) {
  const int file = ::open(path, O_WRONLY | O_CLOEXEC);
  if (file < 0) return false;
  const bool is_written =
      ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  ::close(file);
  return is_written;
}

// As somebody who is nobody in particular, and stays the same user outside.
bool map_to_ordinary_user(uid_t user, gid_t group) {
  return write_text("/proc/self/setgroups", "deny") &&
         write_text("/proc/self/uid_map", "1000 " + std::to_string(user) + " 1\n") &&
         write_text("/proc/self/gid_map", "1000 " + std::to_string(group) + " 1\n");
}

bool bind_at(const std::string& from, const std::string& to, bool may_write) {
  if (::mount(from.c_str(), to.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0) return false;
  if (may_write) return true;
  // In a user namespace what was forbidden outside must stay so.
  struct statvfs about {};
  if (::statvfs(to.c_str(), &about) != 0) return false;
  unsigned long flags = MS_BIND | MS_REMOUNT | MS_RDONLY | MS_NOSUID;
  if ((about.f_flag & ST_NODEV) != 0) flags |= MS_NODEV;
  if ((about.f_flag & ST_NOEXEC) != 0) flags |= MS_NOEXEC;
  if ((about.f_flag & ST_NOATIME) != 0) flags |= MS_NOATIME;
  if ((about.f_flag & ST_NODIRATIME) != 0) flags |= MS_NODIRATIME;
  if ((about.f_flag & ST_RELATIME) != 0) flags |= MS_RELATIME;
  return ::mount(nullptr, to.c_str(), nullptr, flags, nullptr) == 0;
}

// Programs, libraries and their settings; links stay links.
std::string show_system() {
  for (const char* path :
       {"/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/libx32", "/etc", "/opt"}) {
    const std::string inside = new_root + path;
    struct stat about {};
    if (::lstat(path, &about) != 0) continue;
    char target[4096];
    const ssize_t length = S_ISLNK(about.st_mode) ? ::readlink(path, target, sizeof target) : 0;
    if (length > 0) {
      const std::string text(target, static_cast<std::size_t>(length));
      if (::symlink(text.c_str(), inside.c_str()) != 0) return because("show " + inside);
    } else if (::mkdir(inside.c_str(), 0755) != 0 || !bind_at(path, inside, false)) {
      return because(std::string("show ") + path);
    }
  }
  return "";
}

std::string show_devices() {
  const std::string folder = new_root + "/dev";
  if (::mkdir(folder.c_str(), 0755) != 0) return because("make /dev");
  for (const char* name : {"/null", "/zero", "/full", "/random", "/urandom"}) {
    const std::string inside = folder + name;
    const int file = ::open(inside.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0666);
    if (file >= 0) ::close(file);
    if (!bind_at(std::string("/dev") + name, inside, true))
      return because("show /dev" + std::string(name));
  }
  return "";
}

// At the path that it has outside, unless it is part of the system and there already.
std::string show_folder(const std::string& path) {
  const std::string inside = new_root + path;
  if (::access(inside.c_str(), F_OK) == 0) return "";
  for (std::size_t end = new_root.size(); end != std::string::npos;) {
    end = inside.find('/', end + 1);
    (void)::mkdir(inside.substr(0, end).c_str(), 0755);
  }
  return bind_at(path, inside, false) ? "" : because("show " + path);
}

// Whatever lies below a folder that is shown.
std::string hide(const std::string& path) {
  const std::string inside = new_root + path;
  struct stat about {};
  if (::lstat(inside.c_str(), &about) != 0) return "";
  const bool is_hidden =
      S_ISDIR(about.st_mode)
          ? ::mount("tmpfs", inside.c_str(), "tmpfs", MS_RDONLY, "size=4k,mode=000") == 0
          : ::mount("/dev/null", inside.c_str(), nullptr, MS_BIND, nullptr) == 0;
  return is_hidden ? "" : because("hide " + path);
}

std::string fill_root(const ConfineOptions& options) {
  const std::string work = new_root + confined_folder;
  if (::mkdir(work.c_str(), 0755) != 0) return because("make its folder");
  // Opened before /tmp was covered, under which it may lie.
  if (!bind_at("/proc/self/fd/3", work, options.may_write)) return because("show its folder");
  if (std::string why = show_system(); !why.empty()) return why;
  if (std::string why = show_folder(options.shown); !why.empty()) return why;
  if (std::string why = show_devices(); !why.empty()) return why;
  for (const std::string& path : options.hidden) {
    if (std::string why = hide(path); !why.empty()) return why;
  }
  const std::string own_tmp = new_root + "/tmp";
  const std::string size = "mode=1777,size=" + std::to_string(options.disk_mb) + "m";
  if (::mkdir(own_tmp.c_str(), 0755) != 0 || ::mkdir((new_root + "/proc").c_str(), 0755) != 0 ||
      ::mount("tmpfs", own_tmp.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, size.c_str()) != 0) {
    return because("make its /tmp");
  }
  return "";
}

}  // namespace

std::string enter_namespaces() {
  if (::unshare(own_namespaces) == 0) return "";
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  if (::unshare(own_namespaces | CLONE_NEWUSER) != 0) return because("make namespaces");
  if (!map_to_ordinary_user(user, group)) fail_confinement("map its user");
  return "";
}

std::string make_confined_root(const ConfineOptions& options) {
  const int folder = ::open(options.folder.c_str(), O_PATH | O_DIRECTORY);
  if (folder < 0) return because("open " + options.folder);
  if (folder != 3 && (::dup2(folder, 3) != 3 || ::close(folder) != 0))
    return because("open a file");
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) {
    return because("make mounts private");
  }
  if (::mount("tmpfs", new_root.c_str(), "tmpfs", MS_NOSUID, "size=1m,mode=755") != 0) {
    return because("mount a file system");
  }
  if (std::string why = fill_root(options); !why.empty()) return why;
  ::close(3);
  // It gets a /proc of its own processes. Where parts of /proc are covered the kernel refuses, and
  // it has none.
  const std::string proc = new_root + "/proc";
  (void)::mount("proc", proc.c_str(), "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr);
  // The old root goes over the new one, and away (pivot_root(2), "pivot_root(".", ".")").
  if (::chdir(new_root.c_str()) != 0 || ::syscall(SYS_pivot_root, ".", ".") != 0 ||
      ::umount2(".", MNT_DETACH) != 0 || ::chdir("/") != 0) {
    return because("change its root");
  }
  if (::mount(nullptr, "/", nullptr, MS_REMOUNT | MS_BIND | MS_RDONLY | MS_NOSUID, nullptr) != 0) {
    return because("protect its root");
  }
  return ::chdir(confined_folder) == 0 ? "" : because("enter its folder");
}

}  // namespace faultrig::live
