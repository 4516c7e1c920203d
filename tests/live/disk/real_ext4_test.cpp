// The disk model against a real ext4 file system: the same calls, and then a power failure.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <string>
#include <vector>

#include "harness/store.hpp"
#include "live/disk/node_disk.hpp"
#include "tests/end_to_end/program_support.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {
namespace {

using DiskPath = std::filesystem::path;

Descriptor open_for_writing(const DiskPath& path) {
  return Descriptor(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
}

void write_byte_at(int file, off_t offset) { ASSERT_EQ(::pwrite(file, "x", 1, offset), 1); }

// What a program does after it has replaced the file "state" by a rename.
struct CallsAfterRename {
  const char* description;
  const char* path;  // is opened, changed and then synced
  std::function<void(int file)> change;
  int (*sync)(int file);
  bool keeps_rename;
};

std::vector<CallsAfterRename> calls_after_rename() {
  const auto nothing = [](int) {};
  const auto overwrite = [](int file) { write_byte_at(file, 0); };
  const auto append = [](int file) { write_byte_at(file, 5); };
  const auto shorten = [](int file) { ASSERT_EQ(::ftruncate(file, 1), 0); };
  const auto change_mode = [](int file) { ASSERT_EQ(::fchmod(file, 0640), 0); };
  return {{"fsync of an unchanged file", "other", nothing, ::fsync, false},
          {"overwrite and fdatasync", "other", overwrite, ::fdatasync, false},
          {"overwrite and fsync", "other", overwrite, ::fsync, true},
          {"append and fdatasync", "other", append, ::fdatasync, true},
          {"truncate and fdatasync", "other", shorten, ::fdatasync, true},
          {"chmod and fdatasync", "other", change_mode, ::fdatasync, false},
          {"chmod and fsync", "other", change_mode, ::fsync, true},
          {"first write to reserved space and fdatasync", "reserved", overwrite, ::fdatasync, true},
          {"create and fdatasync", "created", nothing, ::fdatasync, true},
          {"fdatasync of the renamed file", "state", nothing, ::fdatasync, false},
          {"fsync of the renamed file", "state", nothing, ::fsync, true},
          {"fsync of the directory", ".", nothing, ::fsync, true},
          {"fsync of another directory", "..", nothing, ::fsync, true}};
}

void rename_and_call(const DiskPath& folder, const CallsAfterRename& calls) {
  std::filesystem::remove_all(folder);
  std::filesystem::create_directory(folder);
  write_file(folder / "state", "old");
  write_file(folder / "state.new", "new");
  write_file(folder / "other", "12345");
  ASSERT_EQ(::fallocate(open_for_writing(folder / "reserved").get(), 0, 0, 8192), 0);
  for (const char* name : {"state", "state.new", "other", "reserved"}) {
    const Descriptor file = open_for_writing(folder / name);
    // A write within the same clock tick would leave the inode as it is.
    const std::array<timespec, 2> long_ago{};
    ASSERT_EQ(::futimens(file.get(), long_ago.data()), 0);
    ASSERT_EQ(::fsync(file.get()), 0);
  }
  std::filesystem::rename(folder / "state.new", folder / "state");
  const DiskPath path = folder / calls.path;
  const Descriptor file = std::filesystem::is_directory(path)
                              ? Descriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC))
                              : open_for_writing(path);
  calls.change(file.get());
  ASSERT_EQ(calls.sync(file.get()), 0);
}

// Whether "state" has its new content after each of several power failures.
bool always_keeps_rename(const DiskPath& root, const CallsAfterRename& calls, int failures,
                         const std::function<void()>& fail_power) {
  for (int i = 0; i < failures; ++i) {
    rename_and_call(root / "data", calls);
    fail_power();
    if (read_file(root / "data/state") != "new") return false;
  }
  return true;
}

// The loop device is released with the mount, and the mount with its namespace.
class Ext4Image {
 public:
  explicit Ext4Image(const DiskPath& folder) : folder_(folder), root_(folder / "ext4") {
    std::filesystem::create_directory(root_);
  }

  const DiskPath& root() const { return root_; }
  bool create() const {
    return shell(
               "PATH=$PATH:/usr/sbin:/sbin mkfs.ext4 -q -b 4096 -E lazy_itable_init=0 image 16M") &&
           mount();
  }
  // The file system stops at once, without writing its journal or any cached data.
  void fail_power() const {
    constexpr auto shutdown = _IOR('X', 125, std::uint32_t);  // EXT4_IOC_SHUTDOWN
    std::uint32_t without_log_flush = 2;
    {
      const Descriptor root(::open(root_.c_str(), O_RDONLY | O_CLOEXEC));
      ASSERT_EQ(::ioctl(root.get(), shutdown, &without_log_flush), 0);
    }
    ASSERT_EQ(::umount(root_.c_str()), 0);
    ASSERT_TRUE(mount());
  }

 private:
  bool shell(const std::string& command) const {
    return end_to_end::run({"/bin/sh", "-c", command}, folder_).exit_code == 0;
  }
  bool mount() const {
    return shell("mount -n -t ext4 -o loop,data=writeback,noauto_da_alloc,commit=30 image ext4");
  }

  DiskPath folder_, root_;
};

constexpr int cannot_mount_ext4 = 77;

int compare_with_ext4(const DiskPath& folder) {
  const Ext4Image ext4(folder);
  if (::unshare(CLONE_NEWNS) != 0 ||
      ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0 || !ext4.create()) {
    return cannot_mount_ext4;
  }
  const DiskPath modeled = folder / "model";
  std::filesystem::create_directory(modeled);
  NodeDisk model("n1", modeled, 1, DiskPath(end_to_end::program("faultrig")).parent_path());
  for (const CallsAfterRename& calls : calls_after_rename()) {
    SCOPED_TRACE(calls.description);
    // A sync(2) by any program on the host saves the rename once.
    EXPECT_EQ(always_keeps_rename(ext4.root(), calls, calls.keeps_rename ? 1 : 5,
                                  [&] { ext4.fail_power(); }),
              calls.keeps_rename);
    EXPECT_EQ(always_keeps_rename(modeled, calls, 20, [&] { model.fail_power(); }),
              calls.keeps_rename);
  }
  return testing::Test::HasFailure() ? 1 : 0;
}

TEST(RealExt4, commits_a_rename_after_the_same_syncs_as_the_model) {
  if (const std::string why = disks_cannot(); !why.empty()) GTEST_SKIP() << why;
  const ScratchFolder folder;
  (void)std::fflush(stdout);
  const pid_t child = ::fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    int code = 1;
    EXPECT_NO_THROW(code = compare_with_ext4(folder.path()));
    (void)std::fflush(stdout);
    ::_exit(code);
  }
  int status = 0;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  if (WIFEXITED(status) && WEXITSTATUS(status) == cannot_mount_ext4) {
    GTEST_SKIP() << "mounting an ext4 image needs root, a loop device and mkfs.ext4";
  }
  EXPECT_EQ(status, 0);
}

}  // namespace
}  // namespace faultrig::live
