#include "live/disk/passthrough.hpp"

#define FUSE_USE_VERSION 314
#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/errors.hpp"
#include "live/disk/folder_entries.hpp"
#include "live/disk/held_thread.hpp"
#include "live/disk/inodes.hpp"

namespace faultrig::live {
namespace {

constexpr double remembered_s = 1e6;  // by the kernel, until invalidate_caches()
constexpr unsigned max_disk_threads = 10'000;

DiskState& disk(fuse_req_t request) {
  return *static_cast<DiskState*>(::fuse_req_userdata(request));
}
int at(fuse_req_t request, fuse_ino_t id) { return disk(request).inodes.at(id); }
// This process stands in /proc/self/fd.
std::string path_of(int file) { return std::to_string(file); }
int file_of(const fuse_file_info* info) { return static_cast<int>(info->fh); }

void tell(fuse_req_t request, ssize_t result) {
  const int error = result < 0 ? errno : 0;
  if (error == EMFILE || error == ENFILE) disk(request).has_lacked_descriptors = true;
  ::fuse_reply_err(request, error);
}

// True: the call was answered with an error, as the disk was told.
bool refuses(fuse_req_t request, bool grows) {
  const int error = disk(request).injected_error(grows);
  if (error != 0) ::fuse_reply_err(request, error);
  return error != 0;
}

CallGate::IsKilled is_caller_killed(fuse_req_t request) {
  return [proc = disk(request).proc, thread = ::fuse_req_ctx(request)->pid] {
    return is_being_killed(proc, thread);
  };
}

// The caller is being killed, so it never sees this error.
int abandon() {
  errno = EIO;
  return -1;
}

// Runs `call` between its two crash points. Returns its result, which is negative if it failed.
// `call` may answer the request.
int at_site(fuse_req_t request, const std::string& operation, const std::string& path,
            const std::function<int()>& call) {
  DiskState& state = disk(request);
  const CallGate::IsKilled is_killed = is_caller_killed(request);
  if (!state.gate.pass_site("before " + operation, path, is_killed)) return abandon();
  const int result = call();
  if (result < 0) return result;
  state.detector.keep_armed();
  state.gate.pass_site("after " + operation, path, is_killed);
  return result;
}

// --- Directory entries ---

// Looks up an entry. If it does not exist, the result's inode number is 0 and errno is set.
fuse_entry_param entry_of(DiskState& state, fuse_ino_t folder, const char* name) {
  fuse_entry_param entry{};
  entry.attr_timeout = entry.entry_timeout = remembered_s;
  entry.ino = state.inodes.look_up(folder, name, entry.attr);
  if (entry.ino != 0) state.reservations.add_blocks(entry.attr);
  return entry;
}

void reply_entry(fuse_req_t request, fuse_ino_t folder, const char* name) {
  Inodes& inodes = disk(request).inodes;
  const fuse_entry_param entry = entry_of(disk(request), folder, name);
  if (entry.ino == 0) return tell(request, -1);
  if (::fuse_reply_entry(request, &entry) != 0) inodes.forget(entry.ino, 1);
}

// What has been made belongs to who asked for it; some folders hand down their group.
int hand_over(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode) {
  const fuse_ctx* asking = ::fuse_req_ctx(request);
  if (asking->uid == ::geteuid() && asking->gid == ::getegid()) return 0;
  const int place = at(request, folder);
  struct stat about {};
  if (::fstat(place, &about) != 0) return -1;
  const gid_t group = (about.st_mode & S_ISGID) != 0 ? static_cast<gid_t>(-1) : asking->gid;
  if (::fchownat(place, name, asking->uid, group, AT_SYMLINK_NOFOLLOW) != 0) return -1;
  // That took the right away to run as the owner.
  const bool has_lost = S_ISREG(mode) && (mode & (S_ISUID | S_ISGID)) != 0;
  return has_lost ? ::fchmodat(place, name, mode & ALLPERMS, 0) : 0;
}

// `make` creates the entry and returns a negative number if it fails. A mode of 0 keeps the owner.
int create_entry(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode,
                 const std::function<int(int place)>& make) {
  DiskState& state = disk(request);
  const int place = state.inodes.at(folder);
  return at_site(request, "create", state.backing.path_of(place, name), [&] {
    if (state.log.create(place, name, [&] { return make(place); }) < 0) return -1;
    return mode == 0 ? 0 : hand_over(request, folder, name, mode);
  });
}

void reply_created(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode,
                   const std::function<int(int place)>& make) {
  if (create_entry(request, folder, name, mode, make) != 0) return tell(request, -1);
  reply_entry(request, folder, name);
}

void make_node(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode, dev_t device) {
  if (refuses(request, true)) return;
  reply_created(request, folder, name, mode,
                [&](int place) { return ::mknodat(place, name, mode, device); });
}

void make_folder(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode) {
  if (refuses(request, true)) return;
  reply_created(request, folder, name, S_IFDIR | mode,
                [&](int place) { return ::mkdirat(place, name, mode); });
}

void make_link(fuse_req_t request, const char* target, fuse_ino_t folder, const char* name) {
  if (refuses(request, true)) return;
  reply_created(request, folder, name, S_IFLNK,
                [&](int place) { return ::symlinkat(target, place, name); });
}

void name_again(fuse_req_t request, fuse_ino_t id, fuse_ino_t folder, const char* name) {
  if (refuses(request, false)) return;
  const std::string path = path_of(at(request, id));
  reply_created(request, folder, name, 0, [&](int place) {
    return ::linkat(AT_FDCWD, path.c_str(), place, name, AT_SYMLINK_FOLLOW);
  });
}

void remove_entry(fuse_req_t request, fuse_ino_t folder, const char* name, int flags) {
  DiskState& state = disk(request);
  const int place = state.inodes.at(folder);
  tell(request, at_site(request, "remove", state.backing.path_of(place, name),
                        [&] { return state.log.remove(place, name, flags); }));
}

void rename_entry(fuse_req_t request, fuse_ino_t from, const char* name, fuse_ino_t to,
                  const char* new_name, unsigned flags) {
  DiskState& state = disk(request);
  const int place = state.inodes.at(from);
  tell(request, at_site(request, "rename", state.backing.path_of(place, name), [&] {
         return state.log.rename(place, name, state.inodes.at(to), new_name, flags);
       }));
}

void read_link(fuse_req_t request, fuse_ino_t id) {
  char text[PATH_MAX + 1];
  const ssize_t length = ::readlinkat(at(request, id), "", text, PATH_MAX);
  if (length < 0) return tell(request, -1);
  text[length] = '\0';
  ::fuse_reply_readlink(request, text);
}

// --- Attributes ---

void reply_attributes(fuse_req_t request, fuse_ino_t id) {
  struct stat about {};
  if (::fstat(at(request, id), &about) != 0) return tell(request, -1);
  disk(request).reservations.add_blocks(about);
  ::fuse_reply_attr(request, &about, remembered_s);
}

int truncate_file(fuse_req_t request, int file, off_t size) {
  DiskState& state = disk(request);
  return at_site(request, "truncate", state.backing.path_of(file), [&] {
    struct stat about {};
    if (::fstat(file, &about) == 0 && size <= about.st_size) state.reservations.release(file);
    return state.log.truncate(file, size);
  });
}

int resize(fuse_req_t request, int file, off_t size, const fuse_file_info* info) {
  if (info != nullptr) return truncate_file(request, file_of(info), size);
  const Descriptor opened(::open(path_of(file).c_str(), O_RDWR | O_CLOEXEC));
  return opened.is_open() ? truncate_file(request, opened.get(), size) : -1;
}

timespec time_wanted(const timespec& time, int which, int is_given, int is_now) {
  if ((which & is_now) != 0) return {0, UTIME_NOW};
  return (which & is_given) != 0 ? time : timespec{0, UTIME_OMIT};
}

void set_attributes(fuse_req_t request, fuse_ino_t id, struct stat* wanted, int which,
                    fuse_file_info* info) {
  DiskState& state = disk(request);
  const int file = state.inodes.at(id);
  const std::string path = path_of(file);
  const auto is_asked = [which](int what) { return (which & what) != 0; };
  if (is_asked(FUSE_SET_ATTR_SIZE) &&
      refuses(request, state.reservations.needs_space(file, wanted->st_size)))
    return;
  int result = 0;
  if (is_asked(FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID)) {
    const uid_t user = is_asked(FUSE_SET_ATTR_UID) ? wanted->st_uid : static_cast<uid_t>(-1);
    const gid_t group = is_asked(FUSE_SET_ATTR_GID) ? wanted->st_gid : static_cast<gid_t>(-1);
    result = ::fchownat(file, "", user, group, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW);
  }
  // After the owner, whose change takes rights away.
  if (result == 0 && is_asked(FUSE_SET_ATTR_MODE)) result = ::chmod(path.c_str(), wanted->st_mode);
  if (result == 0 && is_asked(FUSE_SET_ATTR_SIZE)) {
    result = resize(request, file, wanted->st_size, info);
  }
  if (result == 0 && is_asked(FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_MTIME)) {
    const timespec times[] = {
        time_wanted(wanted->st_atim, which, FUSE_SET_ATTR_ATIME, FUSE_SET_ATTR_ATIME_NOW),
        time_wanted(wanted->st_mtim, which, FUSE_SET_ATTR_MTIME, FUSE_SET_ATTR_MTIME_NOW)};
    result = ::utimensat(AT_FDCWD, path.c_str(), times, 0);
  }
  if (result != 0) return tell(request, -1);
  state.log.note_attributes(file);
  reply_attributes(request, id);
}

void set_extended(fuse_req_t request, fuse_ino_t id, const char* name, const char* value,
                  std::size_t size, int flags) {
  if (refuses(request, true)) return;
  disk(request).log.note_attributes(at(request, id));
  tell(request, ::setxattr(path_of(at(request, id)).c_str(), name, value, size, flags));
}

// Without a name: the list of names. With size 0 the question is how long the answer would be.
void reply_extended(fuse_req_t request, fuse_ino_t id, const char* name, std::size_t size) {
  const std::string path = path_of(at(request, id));
  std::string told(size, '\0');
  const ssize_t length = name == nullptr ? ::listxattr(path.c_str(), told.data(), size)
                                         : ::getxattr(path.c_str(), name, told.data(), size);
  if (length < 0) return tell(request, -1);
  const auto known = static_cast<std::size_t>(length);
  size == 0 ? ::fuse_reply_xattr(request, known) : ::fuse_reply_buf(request, told.data(), known);
}

// --- File contents ---

// Writing needs reading as well, since what is overwritten is kept. The kernel sees to O_APPEND.
int flags_for(const fuse_file_info* info) {
  const int kept = info->flags & ~(O_ACCMODE | O_APPEND | O_CREAT | O_DIRECT | O_DSYNC | O_EXCL |
                                   O_NOFOLLOW | O_SYNC | O_TRUNC);
  const bool only_reads = (info->flags & (O_ACCMODE | O_TRUNC)) == O_RDONLY;
  return kept | O_CLOEXEC | (only_reads ? O_RDONLY : O_RDWR);
}

// 0, and the file in `info`; an error is in errno.
int begin(fuse_req_t request, Descriptor file, fuse_file_info* info, bool is_new) {
  if (!file.is_open()) return -1;
  if (is_new) {
    disk(request).reservations.release(file.get());  // of an earlier file with this inode number
  } else if ((info->flags & O_TRUNC) != 0 && truncate_file(request, file.get(), 0) != 0) {
    return -1;
  }
  info->fh = static_cast<std::uint64_t>(file.release());
  return 0;
}

void open_file(fuse_req_t request, fuse_ino_t id, fuse_file_info* info) {
  if ((info->flags & O_TRUNC) != 0 && refuses(request, false)) return;
  Descriptor file(::open(path_of(at(request, id)).c_str(), flags_for(info)));
  if (begin(request, std::move(file), info, false) != 0) return tell(request, -1);
  if (::fuse_reply_open(request, info) != 0) ::close(file_of(info));
}

void create_file(fuse_req_t request, fuse_ino_t folder, const char* name, mode_t mode,
                 fuse_file_info* info) {
  if (refuses(request, true)) return;
  DiskState& state = disk(request);
  const int flags = flags_for(info);
  Descriptor file;
  const int made = create_entry(request, folder, name, S_IFREG | mode, [&](int place) {
    file = Descriptor(::openat(place, name, flags | O_CREAT | O_EXCL, mode));
    return file.get();
  });
  if (made != 0) {
    if (errno != EEXIST || (info->flags & O_EXCL) != 0) return tell(request, -1);
    // Somebody was faster.
    file = Descriptor(::openat(state.inodes.at(folder), name, flags | O_NOFOLLOW));
  }
  if (begin(request, std::move(file), info, made == 0) != 0) return tell(request, -1);
  const fuse_entry_param entry = entry_of(state, folder, name);
  if (entry.ino == 0) tell(request, -1);
  if (entry.ino != 0 && ::fuse_reply_create(request, &entry, info) == 0) return;
  ::close(file_of(info));
  if (entry.ino != 0) state.inodes.forget(entry.ino, 1);
}

void read_data(fuse_req_t request, fuse_ino_t id, std::size_t size, off_t offset,
               fuse_file_info* info) {
  if (id != disk(request).detector_file && refuses(request, false)) return;
  fuse_bufvec content = FUSE_BUFVEC_INIT(size);
  content.buf[0].flags = static_cast<fuse_buf_flags>(FUSE_BUF_IS_FD | FUSE_BUF_FD_SEEK);
  content.buf[0].fd = file_of(info);
  content.buf[0].pos = offset;
  ::fuse_reply_data(request, &content, FUSE_BUF_SPLICE_MOVE);
}

// `before_delay` runs when a slow sync has begun, and may answer the request.
int sync_descriptor(fuse_req_t request, int file, SyncScope scope,
                    const std::function<void()>& before_delay) {
  DiskState& state = disk(request);
  const CallGate::IsKilled is_killed = is_caller_killed(request);
  return at_site(request, "sync", state.backing.path_of(file), [&] {
    const UndoLog::Sync sync = state.log.begin_sync(file, scope);
    const std::chrono::nanoseconds delay(state.sync_delay_ns);
    if (delay.count() > 0) {
      before_delay();
      ++state.delayed;
    }
    if (!state.gate.pass_sync(delay, is_killed)) return abandon();
    ++state.synced;
    state.log.end_sync(sync);
    return 0;
  });
}

// Where it can, a slow sync holds the caller instead of the request; see held_thread.hpp.
void sync_inode(fuse_req_t request, fuse_ino_t id, int is_data_only, fuse_file_info*) {
  if (refuses(request, false)) return;
  std::optional<HeldThread> caller;
  const int result = sync_descriptor(
      request, at(request, id), is_data_only != 0 ? SyncScope::data : SyncScope::all, [&] {
        caller.emplace(disk(request).proc, ::fuse_req_ctx(request)->pid);
        if (caller->is_held()) tell(request, 0);
      });
  if (!caller || !caller->is_held()) tell(request, result);
}

// Writes back a mapped page. The kernel may do so for syncfs(2) after the sync has been detected,
// so the page counts as synced, unless the kill of a power failure has caused the writeback.
ssize_t write_mapped(DiskState& state, int file, const char* bytes, std::size_t size,
                     off_t offset) {
  return state.gate.is_power_failing() ? state.log.write(file, bytes, size, offset)
                                       : state.log.write_durably(file, bytes, size, offset);
}

ssize_t write_for_caller(fuse_req_t request, const char* bytes, std::size_t size, off_t offset,
                         const fuse_file_info* info) {
  DiskState& state = disk(request);
  if (!state.gate.pass_change(is_caller_killed(request))) return abandon();
  const ssize_t written = state.log.write(file_of(info), bytes, size, offset);
  if (written < 0) return written;
  state.detector.keep_armed();
  // The kernel follows an O_DSYNC write with an fsync, except after asynchronous direct I/O.
  const bool needs_sync = (info->flags & O_DSYNC) != 0 && (info->flags & O_DIRECT) != 0;
  const SyncScope scope = (info->flags & O_SYNC) == O_SYNC ? SyncScope::all : SyncScope::data;
  return needs_sync && sync_descriptor(request, file_of(info), scope, [] {}) != 0 ? -1 : written;
}

void write_data(fuse_req_t request, fuse_ino_t id, const char* bytes, std::size_t size,
                off_t offset, fuse_file_info* info) {
  DiskState& state = disk(request);
  if (id == state.detector_file) {
    state.detector.note_writeback();
    state.is_fully_synced = true;
    ++state.synced;
    state.log.sync_all();
    ::fuse_reply_write(request, size);
    return;
  }
  const int file = file_of(info);
  const off_t end = offset + static_cast<off_t>(size);
  if (refuses(request, state.is_full && state.reservations.needs_space(file, end))) return;
  const ssize_t written = info->writepage != 0
                              ? write_mapped(state, file, bytes, size, offset)
                              : write_for_caller(request, bytes, size, offset, info);
  if (written < 0) return tell(request, -1);
  ::fuse_reply_write(request, static_cast<std::size_t>(written));
}

int allocate_range(DiskState& state, int file, int mode, off_t offset, off_t length) {
  if ((mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0) {
    if (state.log.clear(file, mode, offset, length) != 0) return -1;
    if ((mode & FALLOC_FL_PUNCH_HOLE) != 0) {
      state.reservations.allocate(file, -length);
    } else {
      state.reservations.reserve(file, offset + length);
    }
    return 0;
  }
  if ((mode & FALLOC_FL_KEEP_SIZE) != 0) {
    if (::fallocate(file, mode, offset, length) != 0) return -1;
    state.reservations.reserve(file, offset + length);
    return 0;
  }
  struct stat about {};
  if (::fstat(file, &about) != 0) return -1;
  if (offset + length > about.st_size && state.log.truncate(file, offset + length) != 0) return -1;
  state.reservations.allocate(file, length);
  return 0;
}

void allocate(fuse_req_t request, fuse_ino_t, int mode, off_t offset, off_t length,
              fuse_file_info* info) {
  DiskState& state = disk(request);
  const int file = file_of(info);
  const bool frees = (mode & FALLOC_FL_PUNCH_HOLE) != 0;
  if (refuses(request, !frees && state.reservations.needs_space(file, offset + length))) return;
  if (!state.gate.pass_change(is_caller_killed(request))) return tell(request, abandon());
  if (allocate_range(state, file, mode, offset, length) != 0) return tell(request, -1);
  state.detector.keep_armed();
  tell(request, 0);
}

void seek(fuse_req_t request, fuse_ino_t, off_t offset, int whence, fuse_file_info* info) {
  const off_t found = ::lseek(file_of(info), offset, whence);
  if (found < 0) return tell(request, -1);
  ::fuse_reply_lseek(request, found);
}

// --- Directory listings ---

DirectoryCursor& entries_of(const fuse_file_info* info) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): libfuse keeps a number
  return *reinterpret_cast<DirectoryCursor*>(info->fh);
}

void open_folder(fuse_req_t request, fuse_ino_t id, fuse_file_info* info) {
  auto entries = std::make_unique<DirectoryCursor>(at(request, id));
  if (!entries->is_open()) return tell(request, -1);
  info->fh = reinterpret_cast<std::uint64_t>(entries.get());
  if (::fuse_reply_open(request, info) == 0) (void)entries.release();
}

void read_folder(fuse_req_t request, fuse_ino_t, std::size_t size, off_t offset,
                 fuse_file_info* info) {
  std::string told(size, '\0');
  std::size_t used = 0;
  DirectoryCursor& entries = entries_of(info);
  entries.seek(offset);
  while (const dirent* entry = entries.peek()) {
    struct stat about {};
    about.st_ino = entry->d_ino;
    about.st_mode = DTTOIF(entry->d_type);
    const std::size_t needed = ::fuse_add_direntry(request, told.data() + used, size - used,
                                                   entry->d_name, &about, entry->d_off);
    if (needed > size - used) break;
    used += needed;
    entries.advance();
  }
  ::fuse_reply_buf(request, told.data(), used);
}

fuse_lowlevel_ops operations() {
  fuse_lowlevel_ops all{};
  all.init = [](void*, fuse_conn_info* connection) {
    // The kernel clears the setuid and setgid bits.
    connection->want &= ~static_cast<unsigned>(FUSE_CAP_HANDLE_KILLPRIV);
  };
  all.lookup = reply_entry;
  all.forget = [](fuse_req_t request, fuse_ino_t id, std::uint64_t times) {
    disk(request).inodes.forget(id, times);
    ::fuse_reply_none(request);
  };
  all.getattr = [](fuse_req_t request, fuse_ino_t id, fuse_file_info*) {
    reply_attributes(request, id);
  };
  all.setattr = set_attributes;
  all.readlink = read_link;
  all.mknod = make_node;
  all.mkdir = make_folder;
  all.symlink = make_link;
  all.link = name_again;
  all.unlink = [](fuse_req_t request, fuse_ino_t folder, const char* name) {
    remove_entry(request, folder, name, 0);
  };
  all.rmdir = [](fuse_req_t request, fuse_ino_t folder, const char* name) {
    remove_entry(request, folder, name, AT_REMOVEDIR);
  };
  all.rename = rename_entry;
  all.open = open_file;
  all.create = create_file;
  all.read = read_data;
  all.write = write_data;
  all.fsync = sync_inode;
  all.fallocate = allocate;
  all.lseek = seek;
  all.release = [](fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
    tell(request, ::close(file_of(info)));
  };
  all.opendir = open_folder;
  all.readdir = read_folder;
  all.fsyncdir = sync_inode;
  all.releasedir = [](fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
    delete &entries_of(info);
    tell(request, 0);
  };
  all.statfs = [](fuse_req_t request, fuse_ino_t id) {
    struct statvfs about {};
    if (::fstatvfs(at(request, id), &about) != 0) return tell(request, -1);
    ::fuse_reply_statfs(request, &about);
  };
  all.setxattr = set_extended;
  all.getxattr = reply_extended;
  all.listxattr = [](fuse_req_t request, fuse_ino_t id, std::size_t size) {
    reply_extended(request, id, nullptr, size);
  };
  all.removexattr = [](fuse_req_t request, fuse_ino_t id, const char* name) {
    disk(request).log.note_attributes(at(request, id));
    tell(request, ::removexattr(path_of(at(request, id)).c_str(), name));
  };
  return all;
}

}  // namespace

MountedDisk::MountedDisk(DiskState& state, const std::string& place, bool is_for_all)
    : state_(state), place_(place) {
  const fuse_lowlevel_ops all = operations();
  char name[] = "faultrig_disk";
  char kind[] = "-osubtype=faultrig,default_permissions";
  char for_all[] = "-oallow_other";
  char* arguments[] = {name, kind, for_all, nullptr};
  fuse_args given = FUSE_ARGS_INIT(is_for_all ? 3 : 2, arguments);
  session_ = ::fuse_session_new(&given, &all, sizeof all, &state);
  ::fuse_opt_free_args(&given);
  if (session_ != nullptr && ::fuse_session_mount(session_, place.c_str()) == 0) return;
  const int error = errno;
  if (session_ != nullptr) ::fuse_session_destroy(session_);
  throw EnvironmentError("cannot mount a fault-injecting disk over", place, error,
                         "this requires /dev/fuse; see `faultrig doctor`");
}

void MountedDisk::serve() {
  fuse_loop_config* config = ::fuse_loop_cfg_create();
  // Each held call occupies a thread, and other calls must still be answered.
  ::fuse_loop_cfg_set_max_threads(config, max_disk_threads);
  ::fuse_session_loop_mt(session_, config);
  ::fuse_loop_cfg_destroy(config);
}

void MountedDisk::invalidate_caches(const std::vector<UndoLog::Entry>& changed) {
  for (const UndoLog::Entry& entry : changed) {
    const Inodes::Id folder = state_.inodes.id_of(entry.folder);
    if (folder == 0) continue;
    (void)::fuse_lowlevel_notify_inval_entry(session_, folder, entry.name.c_str(),
                                             entry.name.size());
  }
  for (const Inodes::Id id : state_.inodes.all()) {
    (void)::fuse_lowlevel_notify_inval_inode(session_, id, 0, 0);  // all of it
  }
}

void MountedDisk::unmount() { ::umount2(place_.c_str(), MNT_DETACH); }

}  // namespace faultrig::live
