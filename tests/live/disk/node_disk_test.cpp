// A disk that can fail, as programs see it: through the kernel.
#include "live/disk/node_disk.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <fstream>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {
namespace {

class NodeDiskTest : public testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = disks_cannot(); !why.empty()) GTEST_SKIP() << why;
  }
  // With the disk mounted over the folder.
  void with_disk(const std::function<void(NodeDisk&)>& body) {
    in_sandbox([&] {
      NodeDisk disk("n1", folder_.path(), 1,
                    std::filesystem::path(end_to_end::program("faultrig")).parent_path());
      body(disk);
    });
  }
  std::filesystem::path file(const std::string& name) const { return folder_.path() / name; }
  ScratchFolder folder_;
};

void append(const std::filesystem::path& path, const std::string& text, bool synced) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  ASSERT_EQ(::write(file.get(), text.data(), text.size()), static_cast<ssize_t>(text.size()));
  if (synced) {
    ASSERT_EQ(::fsync(file.get()), 0);
  }
}

TEST_F(NodeDiskTest, keeps_what_was_synced) {
  with_disk([&](NodeDisk& disk) {
    append(file("log"), "safe", true);
    PowerLoss loss;
    // Sometimes what was not synced survives.
    for (int tries = 0; loss.lost_writes == 0 && tries < 100; ++tries) {
      append(file("log"), " lost", false);
      EXPECT_EQ(read_file(file("log")).substr(0, 9), "safe lost");
      loss = disk.fail_power();
      if (loss.lost_writes == 0) std::filesystem::resize_file(file("log"), 4);
    }
    EXPECT_EQ(loss.lost_writes, 1u);
    EXPECT_EQ(loss.lost_bytes, 5u);
    EXPECT_EQ(read_file(file("log")), "safe");
  });
  EXPECT_EQ(read_file(file("log")), "safe") << "the folder is given back as it is";
}

TEST_F(NodeDiskTest, gives_back_what_opening_a_file_has_cut_off) {
  with_disk([&](NodeDisk& disk) {
    append(file("log"), "a long line", true);
    PowerLoss loss;
    for (int tries = 0; loss.lost_writes == 0 && tries < 100; ++tries) {
      { const Descriptor cut(::open(file("log").c_str(), O_WRONLY | O_TRUNC | O_CLOEXEC)); }
      EXPECT_EQ(read_file(file("log")), "");
      loss = disk.fail_power();
      if (loss.lost_writes == 0) append(file("log"), "a long line", true);
    }
    EXPECT_EQ(loss.lost_writes, 1u);
    EXPECT_EQ(read_file(file("log")), "a long line");
  });
}

TEST_F(NodeDiskTest, serves_what_programs_do_with_files) {
  with_disk([&](NodeDisk& disk) {
    namespace fs = std::filesystem;
    fs::create_directories(file("a/b"));
    append(file("a/b/one"), std::string(10'000, 'x'), false);
    fs::rename(file("a/b/one"), file("a/two"));
    fs::create_symlink("two", file("a/link"));
    EXPECT_EQ(read_file(file("a/link")).size(), 10'000u);
    fs::resize_file(file("a/two"), 5);
    const Descriptor mapped(::open(file("a/two").c_str(), O_RDWR | O_CLOEXEC));
    auto* bytes =
        static_cast<char*>(::mmap(nullptr, 5, PROT_READ | PROT_WRITE, MAP_SHARED, mapped.get(), 0));
    ASSERT_NE(bytes, MAP_FAILED);
    bytes[0] = 'y';
    EXPECT_EQ(::msync(bytes, 5, MS_SYNC), 0);
    ::munmap(bytes, 5);
    EXPECT_EQ(read_file(file("a/two")), "yxxxx");
    fs::remove(file("a/two"));
    EXPECT_FALSE(fs::exists(file("a/two")));
    EXPECT_EQ(fs::remove_all(file("a")), 3u);
    EXPECT_GE(disk.counters().synced, 1u);
  });
}

TEST_F(NodeDiskTest, is_slow_when_told) {
  with_disk([&](NodeDisk& disk) {
    disk.set({std::chrono::milliseconds(20)});
    append(file("log"), "x", true);
    EXPECT_EQ(disk.counters().delayed, 1u);
    disk.set({});
    append(file("log"), "x", true);
    EXPECT_EQ(disk.counters().delayed, 1u);
  });
}

TEST_F(NodeDiskTest, is_full_or_broken_when_told) {
  with_disk([&](NodeDisk& disk) {
    append(file("log"), "x", true);
    const Descriptor log(::open(file("log").c_str(), O_RDWR | O_CLOEXEC));
    const auto error_of = [](ssize_t result) { return result < 0 ? errno : 0; };
    disk.set({{}, true, false});
    EXPECT_EQ(error_of(::pwrite(log.get(), "more", 4, 1)), ENOSPC);
    EXPECT_EQ(error_of(::pwrite(log.get(), "y", 1, 0)), 0) << "what is there may change";
    disk.set({{}, false, true});
    EXPECT_EQ(error_of(::pwrite(log.get(), "z", 1, 0)), EIO);
    EXPECT_EQ(error_of(::fsync(log.get())), EIO);
    disk.set({});
    EXPECT_EQ(error_of(::pwrite(log.get(), "more", 4, 1)), 0);
    EXPECT_EQ(disk.counters().refused, 3u);
  });
}

bool is_mounted(const std::filesystem::path& folder) {
  struct statfs about {};
  return ::statfs(folder.c_str(), &about) != 0 || about.f_type == FUSE_SUPER_MAGIC;
}

// The process that holds the disks of a run may be killed at any time, and cannot tidy up then.
TEST_F(NodeDiskTest, gives_the_folder_back_when_its_run_is_killed) {
  in_sandbox([&] {
    int ends[2];
    ASSERT_EQ(::pipe2(ends, O_CLOEXEC), 0);
    const Descriptor told(ends[0]);
    Descriptor tells(ends[1]);
    const pid_t run = ::fork();
    if (run == 0) {
      NodeDisk disk("n1", folder_.path(), 1,
                    std::filesystem::path(end_to_end::program("faultrig")).parent_path());
      append(file("log"), "safe", true);
      (void)!::write(tells.get(), "x", 1);
      while (true) ::pause();
    }
    tells.reset();
    char byte = 0;
    ASSERT_EQ(::read(told.get(), &byte, 1), 1) << "the disk was not made";
    ASSERT_TRUE(is_mounted(folder_.path()));
    ::kill(run, SIGKILL);
    ::waitpid(run, nullptr, 0);
    ASSERT_TRUE(await([&] { return !is_mounted(folder_.path()); }));
    EXPECT_EQ(read_file(file("log")), "safe");
    EXPECT_TRUE(await([&] { return end_to_end::processes_with(folder_.path()).empty(); }));
  });
}

}  // namespace
}  // namespace faultrig::live
