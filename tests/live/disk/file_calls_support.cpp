#include "tests/live/disk/file_calls_support.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <set>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

Descriptor opened(CallLog& log, const char* name, int flags, mode_t mode = 0644) {
  Descriptor file(::open(name, flags | O_CLOEXEC, mode));
  log.note(fmt::format("open {}", name), file.is_open() ? 0 : -1);
  return file;
}

void put(const char* name, const std::string& text) {
  const Descriptor file(::open(name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
  (void)!::write(file.get(), text.data(), text.size());
}

void open_flags(CallLog& log) {
  put("a", "a long line");
  { const auto file = opened(log, "a", O_WRONLY | O_TRUNC); }
  log.look("a");
  put("a", "a long line");
  { const auto file = opened(log, "a", O_RDONLY | O_TRUNC); }
  log.look("a");
  opened(log, "a", O_RDWR | O_CREAT | O_EXCL);
  opened(log, "a", O_RDONLY | O_DIRECTORY);
  opened(log, "none", O_RDWR);
  log.note("symlink", ::symlink("a", "link"));
  opened(log, "link", O_RDONLY | O_NOFOLLOW);
  opened(log, "link", O_RDWR | O_CREAT | O_EXCL);
  log.note("mkdir", ::mkdir("folder", 0755));
  opened(log, "folder", O_RDWR);
  opened(log, "folder", O_WRONLY | O_CREAT);
  opened(log, "a/b", O_RDONLY);
  const auto one = opened(log, "a", O_WRONLY | O_APPEND), two = opened(log, "a", O_RDWR | O_APPEND);
  for (int i = 0; i < 3; ++i) {
    log.note("append", ::write(one.get(), "one ", 4));
    log.note("append", ::write(two.get(), "two ", 4));
  }
  log.note("read of what is only written", ::read(one.get(), nullptr, 0));
  log.look(two.get());
  const auto read_only = opened(log, "made", O_RDWR | O_CREAT, 0444);
  log.note("write", ::write(read_only.get(), "text", 4));
  log.look("made");
}

void files_that_are_gone(CallLog& log) {
  const auto file = opened(log, "a", O_RDWR | O_CREAT);
  log.note("write", ::write(file.get(), "0123456789", 10));
  log.note("unlink", ::unlink("a"));
  log.look(file.get());
  log.note("pwrite", ::pwrite(file.get(), "more", 4, 8));
  log.note("fchmod", ::fchmod(file.get(), 0600));
  log.note("fchown", ::fchown(file.get(), ::geteuid(), ::getegid()));
  log.note("ftruncate", ::ftruncate(file.get(), 11));
  log.note("fallocate", ::fallocate(file.get(), 0, 0, 20));
  const timespec times[] = {{1, 5}, {2, 6}};
  log.note("futimens", ::futimens(file.get(), times));
  log.note("fsync", ::fsync(file.get()));
  log.look(file.get());
  log.note("mkdir", ::mkdir("folder", 0755));
  const auto inner = opened(log, "folder/b", O_RDWR | O_CREAT);
  log.note("unlink", ::unlink("folder/b"));
  log.note("rmdir", ::rmdir("folder"));
  log.note("write", ::write(inner.get(), "still", 5));
  log.look(inner.get());
  put("old", "old");
  put("new", "newer");
  const auto old = opened(log, "old", O_RDWR);
  log.note("rename", ::rename("new", "old"));
  log.note("write", ::pwrite(old.get(), "O", 1, 0));
  log.note("fchmod", ::fchmod(old.get(), 0640));
  log.look(old.get());
  log.look("old");
}

void names_that_change(CallLog& log) {
  put("a", "a");
  put("b", "bb");
  ::mkdir("empty", 0755);
  ::mkdir("full", 0755);
  put("full/x", "x");
  log.note("over a file", ::rename("a", "b"));
  log.look("b");
  log.note("none", ::rename("a", "b"));
  log.note("a file over a folder", ::rename("b", "empty"));
  log.note("a folder over a file", ::rename("empty", "b"));
  log.note("over a full folder", ::rename("empty", "full"));
  log.note("into itself", ::rename("full", "full/inner"));
  log.note("over an empty folder", ::rename("full", "empty"));
  log.note("noreplace", ::renameat2(AT_FDCWD, "b", AT_FDCWD, "empty/x", RENAME_NOREPLACE));
  log.note("exchange", ::renameat2(AT_FDCWD, "b", AT_FDCWD, "empty/x", RENAME_EXCHANGE));
  log.look("b");
  log.look("empty/x");
  log.note("rmdir of a full folder", ::rmdir("empty"));
  log.note("rmdir of a file", ::rmdir("b"));
  log.note("unlink of a folder", ::unlink("empty"));
  const std::string longest(255, 'n'), too_long(256, 'n');
  log.note("mkdir 255", ::mkdir(longest.c_str(), 0755));
  log.note("mkdir 256", ::mkdir(too_long.c_str(), 0755));
  put("line\nbreak \xff", "odd");
  log.look("line\nbreak \xff");
}

void several_names(CallLog& log) {
  put("a", "text");
  log.note("link", ::link("a", "b"));
  log.note("link again", ::link("a", "b"));
  log.note("link of none", ::link("none", "c"));
  ::mkdir("folder", 0755);
  log.note("link of a folder", ::link("folder", "c"));
  const auto one = opened(log, "a", O_RDWR), two = opened(log, "b", O_RDWR);
  void* const seen = ::mmap(nullptr, 4, PROT_READ, MAP_SHARED, one.get(), 0);
  log.note("write", ::pwrite(two.get(), "T", 1, 0));
  log.say(seen == MAP_FAILED ? "no mapping" : std::string(static_cast<char*>(seen), 4));
  if (seen != MAP_FAILED) ::munmap(seen, 4);
  log.look("a");
  log.note("unlink", ::unlink("a"));
  log.look("b");
  log.note("symlink", ::symlink("nowhere", "dangling"));
  log.note("link of a symlink", ::link("dangling", "dangling too"));
  log.look("dangling too");
  (void)!::symlink("loop", "loop");
  opened(log, "loop", O_RDONLY);
  char target[16];
  log.note("readlink", ::readlink("dangling", target, sizeof target));
  log.note("readlink of a file", ::readlink("b", target, sizeof target));
}

void kinds_of_files(CallLog& log) {
  log.note("mkfifo", ::mkfifo("fifo", 0640));
  log.note("mkfifo again", ::mkfifo("fifo", 0640));
  log.look("fifo");
  const auto pipe = opened(log, "fifo", O_RDWR);
  char text[4] = "";
  log.note("write", ::write(pipe.get(), "abc", 3));
  log.note("read", ::read(pipe.get(), text, 3));
  log.say(text);
  log.note("mknod", ::mknod("file", S_IFREG | 0604, 0));
  log.look("file");
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  std::strcpy(name.sun_path, "socket");
  const auto* const address = reinterpret_cast<const sockaddr*>(&name);
  const Descriptor server(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)),
      client(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)),
      late(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  log.note("bind", ::bind(server.get(), address, sizeof name));
  log.note("bind again", ::bind(late.get(), address, sizeof name));
  log.note("listen", ::listen(server.get(), 1));
  log.note("chmod", ::chmod("socket", 0700));
  log.look("socket");
  log.note("connect", ::connect(client.get(), address, sizeof name));
  const Descriptor accepted(::accept4(server.get(), nullptr, nullptr, SOCK_CLOEXEC));
  log.note("write", ::write(client.get(), "hey", 3));
  log.note("read", ::read(accepted.get(), text, 3));
  log.say(text);
  log.note("unlink", ::unlink("socket"));
  log.note("connect to none", ::connect(late.get(), address, sizeof name));
}

void sizes_and_holes(CallLog& log) {
  put("a", std::string(10'000, 'x'));
  log.note("truncate", ::truncate("a", 100));
  log.note("truncate", ::truncate("a", 9'000));
  log.note("truncate below 0", ::truncate("a", -1));
  log.note("truncate of a folder", ::truncate(".", 0));
  log.look("a");
  const auto file = opened(log, "b", O_RDWR | O_CREAT);
  const std::string block(65'536, 'y');
  for (const off_t at : {0, 262'144}) (void)!::pwrite(file.get(), block.data(), block.size(), at);
  log.note("fsync", ::fsync(file.get()));
  log.note("hole", ::lseek(file.get(), 0, SEEK_HOLE));
  log.note("data", ::lseek(file.get(), 70'000, SEEK_DATA));
  log.note("data behind the end", ::lseek(file.get(), 900'000, SEEK_DATA));
  constexpr int keeps = FALLOC_FL_KEEP_SIZE;
  log.note("more room", ::fallocate(file.get(), keeps, 0, 500'000));
  log.look(file.get());
  log.note("punch", ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | keeps, 10, 20));
  log.note("zeros", ::fallocate(file.get(), FALLOC_FL_ZERO_RANGE, 40, 20));
  log.note("zeros behind", ::fallocate(file.get(), FALLOC_FL_ZERO_RANGE, 400'000, 20));
  log.note("grow", ::fallocate(file.get(), 0, 0, 500'000));
  log.note("no length", ::fallocate(file.get(), 0, 0, 0));
  log.look(file.get());
  const auto copy = opened(log, "c", O_RDWR | O_CREAT);
  off_t from = 0;
  log.note("copy", ::copy_file_range(file.get(), &from, copy.get(), nullptr, 100, 0));
  log.look("c");
}

void modes_and_times(CallLog& log) {
  const mode_t before = ::umask(0);
  { const auto file = opened(log, "a", O_RDWR | O_CREAT, 0666); }
  log.note("mkdir", ::mkdir("folder", 01777));
  ::umask(027);
  { const auto file = opened(log, "b", O_RDWR | O_CREAT, 0666); }
  ::umask(before);
  for (const char* name : {"a", "b", "folder"}) log.look(name);
  for (const mode_t mode : {04755, 02755, 01644, 0}) {
    log.note("chmod", ::chmod("a", mode));
    log.look("a");
  }
  log.note("chmod", ::chmod("a", 06755));
  log.note("chown", ::chown("a", ::geteuid(), ::getegid()));
  log.look("a");
  log.note("chmod", ::chmod("folder", 02775));
  log.note("mkdir", ::mkdir("folder/inner", 0755));
  log.look("folder/inner");
  const auto times_of = [&](const char* name) {
    struct stat about {};
    ::lstat(name, &about);
    const timespec &read = about.st_atim, &changed = about.st_mtim;
    log.say(fmt::format("{}.{} {}.{}", read.tv_sec, read.tv_nsec, changed.tv_sec, changed.tv_nsec));
  };
  timespec times[] = {{1'000'000'000, 123'456'789}, {-5, 7}};
  log.note("utimensat", ::utimensat(AT_FDCWD, "a", times, 0));
  times_of("a");
  times[0].tv_nsec = UTIME_OMIT;
  times[1] = {17, 0};
  log.note("utimensat", ::utimensat(AT_FDCWD, "a", times, 0));
  times_of("a");
  times[0] = {3, 4};
  (void)!::symlink("a", "link");
  log.note("of a symlink", ::utimensat(AT_FDCWD, "link", times, AT_SYMLINK_NOFOLLOW));
  times_of("link");
  times_of("a");
}

void extended_attributes(CallLog& log) {
  put("a", "a");
  char value[8] = "";
  log.note("set", ::setxattr("a", "user.one", "value", 5, 0));
  log.note("create", ::setxattr("a", "user.one", "value", 5, XATTR_CREATE));
  log.note("replace none", ::setxattr("a", "user.two", "value", 5, XATTR_REPLACE));
  log.note("length", ::getxattr("a", "user.one", nullptr, 0));
  log.note("get", ::getxattr("a", "user.one", value, sizeof value));
  log.say(value);
  log.note("get with little room", ::getxattr("a", "user.one", value, 2));
  log.note("get none", ::getxattr("a", "user.two", value, sizeof value));
  log.note("list", ::listxattr("a", nullptr, 0));
  log.note("remove", ::removexattr("a", "user.one"));
  log.note("remove again", ::removexattr("a", "user.one"));
}

void folders_that_change(CallLog& log) {
  std::set<std::string> left;
  for (int i = 0; i < 700; ++i) {
    left.insert(fmt::format("file with a name of some length {}", i));
    put(left.rbegin()->c_str(), "");
    put(fmt::format("file with a name of some length {}", i).c_str(), "");
  }
  DIR* const folder = ::opendir(".");
  int seen = 0;
  while (const dirent* entry = ::readdir(folder)) {
    if (entry->d_type != DT_REG) continue;
    ++seen;
    ::unlink(entry->d_name);
  }
  log.note("seen and removed", seen);
  put("new", "");
  ::rewinddir(folder);
  std::set<std::string> names;
  while (const dirent* entry = ::readdir(folder)) names.insert(entry->d_name);
  ::closedir(folder);
  for (const std::string& name : names) log.say(name);
  ::mkdir("gone", 0755);
  const auto gone = opened(log, "gone", O_RDONLY | O_DIRECTORY);
  log.note("rmdir", ::rmdir("gone"));
  log.note("mkdir in what is gone", ::mkdirat(gone.get(), "x", 0755));
  log.look(gone.get());
}

void locks(CallLog& log) {
  put("a", "");
  const auto one = opened(log, "a", O_RDWR), two = opened(log, "a", O_RDWR);
  log.note("flock", ::flock(one.get(), LOCK_EX));
  log.note("flock of another", ::flock(two.get(), LOCK_EX | LOCK_NB));
  log.note("unlock", ::flock(one.get(), LOCK_UN));
  log.note("flock of another", ::flock(two.get(), LOCK_EX | LOCK_NB));
  struct flock range {};
  range.l_type = F_WRLCK;
  range.l_len = 5;
  log.note("lock of a range", ::fcntl(one.get(), F_OFD_SETLK, &range));
  log.note("of another", ::fcntl(two.get(), F_OFD_SETLK, &range));
}

// Where this process may become nobody else, both folders say so.
void calls_of_another_user(CallLog& log) {
  ::umask(0);
  put("theirs", "theirs");
  ::chmod("theirs", 0600);
  put("readable", "readable");
  ::mkdir("closed", 0700);
  put("closed/file", "x");
  ::mkdir("sticky", 01777);
  put("sticky/theirs", "theirs");
  ::mkdir("group", 02777);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return;
  const Descriptor told(ends[0]);
  Descriptor tells(ends[1]);
  const pid_t child = ::fork();
  if (child == 0) {
    CallLog theirs;
    constexpr uid_t somebody = 1'234;
    theirs.note("setgroups", ::setgroups(0, nullptr));
    theirs.note("setgid", ::setresgid(somebody, somebody, somebody));
    theirs.note("setuid", ::setresuid(somebody, somebody, somebody));
    opened(theirs, "theirs", O_RDONLY);
    opened(theirs, "readable", O_RDONLY);
    opened(theirs, "readable", O_RDWR);
    opened(theirs, "closed/file", O_RDONLY);
    opened(theirs, "closed", O_RDONLY);
    theirs.note("access", ::access("theirs", W_OK));
    theirs.note("access", ::access("readable", R_OK));
    theirs.note("chmod", ::chmod("readable", 0777));
    theirs.note("chown", ::chown("readable", somebody, somebody));
    theirs.note("truncate", ::truncate("readable", 0));
    theirs.note("unlink", ::unlink("sticky/theirs"));
    theirs.note("rename", ::rename("sticky/theirs", "sticky/ours"));
    put("sticky/made", "made");
    theirs.look("sticky/made");
    theirs.note("mkdir", ::mkdir("group/made", 0755));
    theirs.look("group/made");
    put("group/file", "made");
    theirs.look("group/file");
    opened(theirs, "sticky/program", O_RDWR | O_CREAT, 04755);
    theirs.look("sticky/program");
    theirs.note("mkfifo", ::mkfifo("sticky/fifo", 0600));
    theirs.look("sticky/fifo");
    theirs.note("unlink", ::unlink("sticky/made"));
    for (const std::string& line : theirs.lines()) {
      (void)!::write(tells.get(), (line + "\n").c_str(), line.size() + 1);
    }
    ::_exit(0);
  }
  tells.reset();
  std::string text(65'536, '\0');
  std::size_t size = 0;
  for (ssize_t more; (more = ::read(told.get(), &text[size], text.size() - size)) > 0;) {
    size += static_cast<std::size_t>(more);
  }
  ::waitpid(child, nullptr, 0);
  log.say(text.substr(0, size));
}

}  // namespace

const std::vector<CallGroup>& call_groups() {
  static const std::vector<CallGroup> all = {
      {"open", open_flags},
      {"unlinked", files_that_are_gone},
      {"rename", names_that_change},
      {"link", several_names},
      {"mknod", kinds_of_files},
      {"truncate", sizes_and_holes},
      {"chmod", modes_and_times},
      {"xattr", extended_attributes},
      {"readdir", folders_that_change},
      {"lock", locks},
      {"permissions", calls_of_another_user},
  };
  return all;
}

}  // namespace faultrig::live
