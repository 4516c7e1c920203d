// The cache of VM images and snapshots notices damage, and cleans up after killed processes.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "live/machine/image.hpp"
#include "live/machine/machine.hpp"
#include "live/machine/sha256.hpp"
#include "live/machine/work_folder.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

struct MachineCache : testing::Test {
  end_to_end::ScratchFolder scratch;
  fs::path cache = scratch.path();
};

TEST_F(MachineCache, an_image_of_the_right_size_and_the_wrong_content_is_removed) {
  const fs::path file = cache / "one.image";
  write_file(file, "image");
  EXPECT_TRUE(is_intact(file, sha256("image")));
  write_file(file, std::string(5, '\0'));
  EXPECT_FALSE(is_intact(file, sha256("image")));
  EXPECT_FALSE(fs::exists(file));
}

TEST_F(MachineCache, a_snapshot_loses_its_seal_when_a_file_is_truncated_or_gone) {
  write_file(cache / "state", "devices");
  write_file(cache / "changes.1", "pages");
  EXPECT_FALSE(is_sealed_snapshot(cache));
  seal_snapshot(cache);
  fs::create_directory(cache / "later.kept");
  EXPECT_TRUE(is_sealed_snapshot(cache));
  fs::resize_file(cache / "state", 3);
  EXPECT_FALSE(is_sealed_snapshot(cache));
  seal_snapshot(cache);
  fs::remove(cache / "changes.1");
  EXPECT_FALSE(is_sealed_snapshot(cache));
}

TEST_F(MachineCache, only_work_folders_without_an_owner_are_removed) {
  const WorkFolder in_use(cache);
  write_file(in_use.path() / "memory", "");
  const fs::path abandoned = cache / "machine-work-killed";
  fs::create_directory(abandoned);
  write_file(abandoned / "memory", "");
  remove_abandoned_work(cache);
  EXPECT_TRUE(fs::exists(in_use.path() / "memory"));
  EXPECT_FALSE(fs::exists(abandoned));
}

TEST_F(MachineCache, a_copy_with_holes_crosses_file_systems) {
  if (!fs::is_directory("/dev/shm")) GTEST_SKIP() << "NOT TESTED, it needs /dev/shm";
  write_file(cache / "sparse", "begin");
  fs::resize_file(cache / "sparse", 1 << 20);
  LineFile(cache / "sparse").append("end");
  const WorkFolder elsewhere("/dev/shm");
  copy_with_holes(cache / "sparse", elsewhere.path() / "copy");
  EXPECT_TRUE(read_file(elsewhere.path() / "copy") == read_file(cache / "sparse"));
}

}  // namespace
}  // namespace faultrig::live
