// A disk that can fail, as programs see it: through the kernel.
#include "live/disk/node_disk.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/aio_abi.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <fstream>

#include "harness/store.hpp"
#include "live/disk/call_gate.hpp"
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
      if (read_file(file("log")) == "safe") break;
      loss = {};
      std::filesystem::resize_file(file("log"), 4);
      append(file("log"), "", true);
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

TEST_F(NodeDiskTest, has_room_in_reserved_space_when_full) {
  with_disk([&](NodeDisk& disk) {
    const Descriptor log(::open(file("log").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    ASSERT_EQ(::fallocate(log.get(), FALLOC_FL_KEEP_SIZE, 0, 8192), 0);
    disk.set({{}, true, false});
    EXPECT_EQ(::pwrite(log.get(), "x", 1, 8191), 1);
    EXPECT_EQ(::pwrite(log.get(), "x", 1, 8192), -1);
    ASSERT_EQ(::ftruncate(log.get(), 0), 0);
    EXPECT_EQ(::pwrite(log.get(), "x", 1, 0), -1) << "truncation frees the space";
  });
}

TEST_F(NodeDiskTest, counts_the_space_of_every_kind_of_fallocate) {
  with_disk([&](NodeDisk& disk) {
    const Descriptor log(::open(file("log").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    ASSERT_EQ(::fallocate(log.get(), 0, 0, 1 << 20), 0);
    struct stat about {};
    ASSERT_EQ(::fstat(log.get(), &about), 0);
    EXPECT_EQ(about.st_blocks, 2048);
    if (::fallocate(log.get(), FALLOC_FL_ZERO_RANGE | FALLOC_FL_KEEP_SIZE, 1 << 20, 4096) != 0) {
      ASSERT_EQ(errno, EOPNOTSUPP) << "only the host's file system may lack it";
      return;
    }
    disk.set({{}, true, false});
    EXPECT_EQ(::pwrite(log.get(), "x", 1, 1 << 20), 1);
  });
}

TEST_F(NodeDiskTest, keeps_times_and_attributes_when_it_undoes_changes) {
  with_disk([&](NodeDisk& disk) {
    const auto long_ago = std::filesystem::file_time_type::clock::now() - std::chrono::hours(1);
    std::filesystem::create_directory(file("old"));
    const bool has_attributes = ::setxattr(file("old").c_str(), "user.a", "1", 1, 0) == 0;
    append(file("log"), "x", true);
    int restored = 0;
    for (int round = 0; round < 40 && restored == 0; ++round) {
      if (std::filesystem::create_directory(file("old")))
        (void)!::setxattr(file("old").c_str(), "user.a", "1", 1, 0);
      disk.make_durable();
      append(file("log"), "y", false);
      std::filesystem::last_write_time(file("log"), long_ago);
      std::filesystem::remove(file("old"));
      disk.fail_power();
      EXPECT_EQ(std::filesystem::last_write_time(file("log")), long_ago);
      restored += std::filesystem::exists(file("old")) ? 1 : 0;
    }
    ASSERT_EQ(restored, 1);
    EXPECT_EQ(::getxattr(file("old").c_str(), "user.a", nullptr, 0), has_attributes ? 1 : -1);
  });
}

TEST_F(NodeDiskTest, fails_to_sync_a_directory_when_broken) {
  with_disk([&](NodeDisk& disk) {
    const Descriptor root(::open(folder_.path().c_str(), O_RDONLY | O_CLOEXEC));
    disk.set({{}, false, true});
    EXPECT_EQ(::fsync(root.get()), -1);
    EXPECT_EQ(errno, EIO);
  });
}

TEST_F(NodeDiskTest, keeps_everything_after_syncfs) {
  with_disk([&](NodeDisk& disk) {
    const Descriptor root(::open(folder_.path().c_str(), O_RDONLY | O_CLOEXEC));
    for (int round = 0; round < 50; ++round) {
      const std::filesystem::path path = file(std::to_string(round));
      for (int appends = 0; appends < 3; ++appends) {
        append(path, "x", false);
        ASSERT_EQ(::syncfs(root.get()), 0);
      }
      disk.fail_power();
      ASSERT_EQ(read_file(path), "xxx");
    }
    EXPECT_EQ(std::distance(std::filesystem::directory_iterator(folder_.path()), {}), 50);
  });
}

TEST_F(NodeDiskTest, does_not_sync_a_file_when_one_of_its_mapped_pages_is_written_back) {
  with_disk([&](NodeDisk& disk) {
    constexpr std::size_t page = 4096;
    append(file("db"), std::string(2 * page, '.'), true);
    int losses = 0;
    for (char mark = 'A'; mark < 'A' + 40; ++mark) {
      {
        const Descriptor db(::open(file("db").c_str(), O_RDWR | O_CLOEXEC));
        ASSERT_EQ(::pwrite(db.get(), &mark, 1, page), 1);
        void* header = ::mmap(nullptr, page, PROT_READ | PROT_WRITE, MAP_SHARED, db.get(), 0);
        ASSERT_NE(header, MAP_FAILED);
        *static_cast<char*>(header) = mark;
        ::munmap(header, page);
      }
      disk.fail_power();
      const std::string content = read_file(file("db"));
      EXPECT_EQ(content[0], mark);
      losses += content[page] != mark ? 1 : 0;
    }
    EXPECT_GT(losses, 0);
  });
}

TEST_F(NodeDiskTest, keeps_asynchronous_writes_with_o_dsync) {
  with_disk([&](NodeDisk& disk) {
    alignas(4096) std::array<char, 4096> page{};
    append(file("log"), std::string(page.size(), '.'), true);
    aio_context_t context = 0;
    if (::syscall(SYS_io_setup, 1, &context) != 0) return;  // this kernel has no io_submit
    const Descriptor log(::open(file("log").c_str(), O_WRONLY | O_DIRECT | O_DSYNC | O_CLOEXEC));
    iocb request{};
    request.aio_lio_opcode = IOCB_CMD_PWRITE;
    request.aio_fildes = static_cast<std::uint32_t>(log.get());
    request.aio_buf = reinterpret_cast<std::uint64_t>(page.data());
    request.aio_nbytes = page.size();
    iocb* const requests = &request;
    for (char letter = 'a'; letter <= 'z'; ++letter) {
      page.fill(letter);
      io_event event{};
      ASSERT_EQ(::syscall(SYS_io_submit, context, 1L, &requests), 1);
      ASSERT_EQ(::syscall(SYS_io_getevents, context, 1L, 1L, &event, nullptr), 1);
      disk.fail_power();
      ASSERT_EQ(read_file(file("log")), std::string(page.size(), letter));
    }
    ::syscall(SYS_io_destroy, context);
  });
}

TEST_F(NodeDiskTest, brings_back_a_removed_tree) {
  with_disk([&](NodeDisk& disk) {
    namespace fs = std::filesystem;
    PowerLoss loss;
    for (int tries = 0; loss.lost_entries != 5 && tries < 100; ++tries) {
      fs::remove_all(file("a"));
      fs::remove_all(file("moved"));
      fs::create_directories(file("a/b"));
      fs::create_symlink("b/one", file("a/link"));
      append(file("a/b/one"), "safe", true);
      fs::rename(file("a"), file("moved"));
      fs::remove_all(file("moved"));
      loss = disk.fail_power();
    }
    EXPECT_EQ(read_file(file("a/link")), "safe");
    EXPECT_EQ(fs::status(file("a/b/one")).permissions(), fs::perms(0600));
    EXPECT_FALSE(fs::exists(file("moved")));
  });
}

// Runs `body` in a process that is killed when this object is destroyed.
class DoomedProcess {
 public:
  explicit DoomedProcess(const std::function<void()>& body) : pid_(::fork()) {
    if (pid_ != 0) return;
    body();
    while (true) ::pause();
  }
  ~DoomedProcess() {
    if (pid_ < 0) return;
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
  }
  DoomedProcess(const DoomedProcess&) = delete;
  DoomedProcess& operator=(const DoomedProcess&) = delete;

 private:
  pid_t pid_;
};

TEST_F(NodeDiskTest, loses_what_an_interrupted_sync_was_writing) {
  with_disk([&](NodeDisk& disk) {
    append(file("log"), "safe", true);
    disk.set({std::chrono::hours(1)});
    std::uint64_t lost = 0;
    for (std::uint64_t round = 1; round <= 30 && lost == 0; ++round) {
      {
        const DoomedProcess node([&] { append(file("log"), "x", true); });
        EXPECT_TRUE(await([&] { return disk.counters().delayed == round; }));
        disk.begin_power_failure();
      }
      lost = disk.fail_power().lost_bytes;
    }
    EXPECT_EQ(lost, 1U);
    EXPECT_EQ(disk.counters().synced, 1U);
  });
}

TEST_F(NodeDiskTest, lets_a_file_be_written_during_its_slow_sync) {
  with_disk([&](NodeDisk& disk) {
    disk.set({std::chrono::hours(1)});
    const DoomedProcess syncer([&] {
      append(file("log"), "first", true);
      append(file("returned"), "", false);
    });
    EXPECT_TRUE(await([&] { return disk.counters().delayed == 1; }));
    const DoomedProcess writer([&] { append(file("log"), " second", false); });
    EXPECT_TRUE(await([&] { return std::filesystem::file_size(file("log")) == 12; }));
    EXPECT_FALSE(std::filesystem::exists(file("returned")));
    EXPECT_EQ(disk.counters().synced, 0U);
    disk.begin_power_failure();
  });
}

// Programs know this error from other file systems, and fall back to a named file.
TEST_F(NodeDiskTest, refuses_o_tmpfile_as_unsupported) {
  with_disk([&](NodeDisk&) {
    EXPECT_EQ(::open(folder_.path().c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600), -1);
    EXPECT_EQ(errno, EOPNOTSUPP);
  });
}

TEST_F(NodeDiskTest, stalls_exactly_at_a_crash_point) {
  with_disk([&](NodeDisk& disk) {
    const auto files_after_kill = [&](const std::string& site) {
      disk.set_crash_points({{site}, false});
      {
        const DoomedProcess node([&] {
          append(file("7.tmp"), "x", true);
          std::filesystem::rename(file("7.tmp"), file("new"));
          std::filesystem::resize_file(file("new"), 0);
          std::filesystem::remove(file("new"));
        });
        EXPECT_TRUE(await([&] { return disk.crash_points().reached == site; }));
      }
      disk.set_crash_points({});
      std::string left;
      for (const auto& entry : std::filesystem::directory_iterator(folder_.path())) {
        left += entry.path().filename().string() + "=" + read_file(entry.path());
        std::filesystem::remove(entry.path());
      }
      return left;
    };
    EXPECT_EQ(files_after_kill("before create N.tmp"), "");
    EXPECT_EQ(files_after_kill("after create N.tmp"), "7.tmp=");
    EXPECT_EQ(files_after_kill("after sync N.tmp"), "7.tmp=x");
    EXPECT_EQ(files_after_kill("before rename N.tmp"), "7.tmp=x");
    EXPECT_EQ(files_after_kill("after rename N.tmp"), "new=x");
    EXPECT_EQ(files_after_kill("after truncate new"), "new=");
    EXPECT_EQ(files_after_kill("after remove new"), "");
    EXPECT_EQ(disk.crash_points().seen.at("after create N.tmp"), 6U);
  });
}

TEST(CrashSite, has_a_path_without_numbers_and_random_parts) {
  EXPECT_EQ(normalize_site_path(""), ".");
  EXPECT_EQ(normalize_site_path("wal/000000000000000a-00000000000f3c21.wal"), "wal/N-N.wal");
  EXPECT_EQ(normalize_site_path("db/face/redo12_tmp"), "db/face/redoN_tmp");
  EXPECT_EQ(normalize_site_path("state.q3ZkTa"), "state.X");
  EXPECT_EQ(normalize_site_path("d/tmpk_3xq9_z.new"), "d/tmpX.new");
  EXPECT_EQ(normalize_site_path("a\tb\nc"), "a?b?c");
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
