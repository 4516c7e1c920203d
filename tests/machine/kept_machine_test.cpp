// What a kept machine is made of: changes of a memory, and the course that leads to it.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "harness/random.hpp"
#include "harness/store.hpp"
#include "live/machine/machine.hpp"
#include "live/machine/memory_changes.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr std::int64_t memory_size = std::int64_t{16} * 4096;

// A few stretches get other bytes, or zeros.
void scribble(std::string& memory, Random& random) {
  for (std::int64_t left = random.between(0, 6); left > 0; --left) {
    const std::int64_t at = random.between(0, memory_size - 1);
    const std::int64_t size = std::min(random.between(1, 6'000), memory_size - at);
    const auto byte = static_cast<char>(random.between(0, 2));
    std::fill_n(memory.begin() + at, size, byte);
  }
}

TEST(MemoryChanges, all_changes_in_their_order_give_the_last_memory) {
  const end_to_end::ScratchFolder scratch;
  const fs::path first = scratch.path() / "first", now = scratch.path() / "now";
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    Random random(seed);
    std::string memory(memory_size, '\0');
    scribble(memory, random);
    std::fill(memory.begin() + memory_size / 2, memory.end(), '\0');
    write_file(first, memory.substr(0, memory_size / 2));
    fs::resize_file(first, memory_size);  // a hole
    std::string restored = memory;
    std::vector<fs::path> earlier;
    while (earlier.size() < 3) {
      scribble(memory, random);
      write_file(now, memory);
      const fs::path changes = scratch.path() / std::to_string(earlier.size());
      write_changes(first, earlier, now, changes);
      earlier.push_back(changes);
      ASSERT_TRUE(apply_changes_in(changes.c_str(), restored));
      ASSERT_TRUE(restored == memory) << "seed " << seed;
    }
  }
}

TEST(MemoryChanges, a_small_change_is_a_small_file_and_a_damaged_one_is_refused) {
  const end_to_end::ScratchFolder scratch;
  std::string memory(memory_size, 'a');
  const fs::path first = scratch.write("first", memory), file = scratch.path() / "changes";
  memory.back() = 'b';
  write_changes(first, {}, scratch.write("now", memory), file);
  const std::string changes = read_file(file);
  EXPECT_LT(changes.size(), 200u);
  for (std::size_t size = 1; size < changes.size(); ++size) {
    EXPECT_FALSE(apply_changes({changes.data(), size}, memory)) << size;
  }
  EXPECT_FALSE(apply_changes(changes, {memory.data(), memory.size() - 1}));
  EXPECT_FALSE(apply_changes_in((scratch.path() / "missing").c_str(), memory));
}

TEST(MachineCourses, a_past_ends_in_the_stage_that_reaches_its_moment) {
  const auto stage = [](std::uint64_t seed, SnapshotTime moment) {
    return text_of(VmBranchRequest{seed, R"(label = '"moment":"9"')", "", moment});
  };
  const std::chrono::seconds second(1);
  const RequestLog course = {stage(1, {}), stage(2, 5 * second), stage(3, SnapshotTime::max())};
  EXPECT_EQ(request_log_until(course, {}), RequestLog{course[0]});
  EXPECT_EQ(request_log_until(course, second), (RequestLog{course[0], stage(2, second)}));
  EXPECT_EQ(request_log_until(course, 5 * second), (RequestLog{course[0], course[1]}));
  EXPECT_EQ(request_log_until(course, 12 * second),
            (RequestLog{course[0], course[1], stage(3, 12 * second)}));
}

TEST(MachineImages, runs_beside_a_manifest_do_not_go_along) {
  const end_to_end::ScratchFolder scratch;
  const fs::path manifest = scratch.write("target.toml", "");
  for (const char* runs : {"runs", "other"}) {
    fs::create_directories(scratch.path() / runs / "latest");
    write_file(scratch.path() / runs / "latest/plan.toml", "");
  }
  EXPECT_EQ(files_for_image(scratch.path()), std::vector<fs::path>{manifest});
}

// Else every clone would have an image of its own, in which a seed takes another course.
TEST(MachineImages, no_program_in_them_knows_where_it_was_built) {
  for (const char* name :
       {"faultrig", "faultrig_nodes", "faultrig_agent", "faultrig_stdio", "faultrig_guest"}) {
    const std::string bytes = read_file(end_to_end::program(name));
    if (bytes.find(".debug_line") != std::string::npos) {
      GTEST_SKIP() << "NOT TESTED: a build for a debugger names its sources";
    }
    for (const auto& entry : fs::directory_iterator(FAULTRIG_SOURCE_DIR)) {
      if (!entry.is_directory()) continue;
      EXPECT_EQ(bytes.find(entry.path().string() + "/"), std::string::npos)
          << name << " names " << entry.path();
    }
  }
}

}  // namespace
}  // namespace faultrig::live
