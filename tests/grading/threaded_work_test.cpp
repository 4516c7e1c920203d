// Work with threads of its own, as far as no machine is needed: goroutines_graded starts those.
#include "campaign/grade/threaded_work.hpp"

#include <gtest/gtest.h>

#include <filesystem>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using end_to_end::Result;

constexpr const char* lab_with_threads = R"([lab]
name = "ids"
seeds = "1..9"
[[program]]
file = "ids.py"
kit = "python"
command = ["python3", "ids.py"]
[[program]]
file = "ids.py"
kit = "python-threads"
threads = true
command = ["python3", "ids.py"]
[run]
workload = "unique_ids"
nodes = 2
clients = 2
duration_ms = 300
rate = 20
timeout_ms = 20000
[workload]
final_ids = 2
[sim]
latency_min_us = 2000
latency_max_us = 6000
[[item]]
id = "once"
guarantee = "safe"
points = 10
)";

TEST(WorkWithThreads, gets_public_and_hidden_seeds) {
  const Lab lab = read_lab(lab_with_threads, "here", "seeds = \"101..109\"");
  EXPECT_EQ(seeds_for_threads(lab), (std::vector<std::uint64_t>{1, 2, 108, 109}));
}

TEST(WorkWithThreads, meets_the_mean_latency_of_the_simulation) {
  const RunPlan plan = plan_for_threads(read_lab(lab_with_threads, "here").items[0].plan, false);
  EXPECT_EQ(plan.backend, "machine");
  EXPECT_EQ(plan.latency.count(), 4);
  EXPECT_FALSE(plan.backend_options.contains("sim"));
}

class GradedThreads : public ::testing::Test {
 protected:
  GradedThreads() {
    fs::create_directories(folder_.path() / "lab");
    folder_.write("lab/lab.toml", lab_with_threads);
    end_to_end::faultrig({"init", "python-threads", "work"}, folder_.path());
  }
  Result grade(std::vector<std::string> before, const std::vector<std::string>& flags) const {
    before.insert(before.end(), {end_to_end::program("faultrig"), "grade", "./lab", "work"});
    before.insert(before.end(), flags.begin(), flags.end());
    return end_to_end::run(before, folder_.path());
  }

  end_to_end::ScratchFolder folder_;
};

TEST_F(GradedThreads, stop_the_grader_where_no_machine_can_start) {
  const Result result = grade({"env", "PATH=/nowhere"}, {});
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_NE(result.output.find("qemu-system-x86"), std::string::npos) << result.output;
  EXPECT_FALSE(fs::exists(folder_.path() / "grades"));
}

TEST_F(GradedThreads, are_told_from_stepped_work_by_their_kit) {
  fs::remove(folder_.path() / "work/faultrig_threads.py");
  const Result result = grade({"env", "PATH=/nowhere"}, {});
  EXPECT_NE(result.output.find("No module named 'faultrig_threads'"), std::string::npos)
      << result.output;
}

TEST_F(GradedThreads, show_their_last_output_and_leave_a_missing_module_to_the_staff) {
  folder_.write("work/ids.py", "import not_on_this_host\n");
  const Result result = grade({}, {"--live", "--seeds", "1..1"});
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_NE(result.output.find("No module named 'not_on_this_host'"), std::string::npos)
      << result.output;
}

TEST_F(GradedThreads, keep_their_points_live_and_lose_them_by_what_repeats) {
  const Result right = grade({}, {"--live", "--seeds", "1..1"});
  EXPECT_NE(right.output.find("10 of 10 points"), std::string::npos) << right.output;
  std::string text = read_file(folder_.path() / "work/ids.py");
  folder_.write("work/ids.py", text.replace(text.find(" + 1"), 4, ""));
  const Result wrong = grade({}, {"--live", "--seeds", "1..1"});
  EXPECT_NE(wrong.output.find("0 of 10 points, 1 item invalid"), std::string::npos) << wrong.output;
  EXPECT_NE(wrong.output.find("--item once --seed 1 --live"), std::string::npos) << wrong.output;
}

}  // namespace
}  // namespace faultrig
