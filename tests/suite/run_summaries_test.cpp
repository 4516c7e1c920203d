#include "cli/runs_site.hpp"

#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

TEST(RunSummaries, list_the_runs_of_searches_but_no_other_folders) {
  const end_to_end::ScratchFolder runs;
  const std::filesystem::path found = runs.path() / "searches/0001-kv/7/0001-kv";
  for (const auto& folder : {runs.path() / "0001-try", found}) {
    std::filesystem::create_directories(folder);
    write_file(folder / "plan.toml", "run.target = 'kv'");
  }
  write_file(found / "verdict.json", R"({"validity":"invalid"})");
  RunSummaries summaries(runs.path());
  const std::vector<RunSummary> all = summaries.all();
  ASSERT_EQ(all.size(), 1u);
  EXPECT_EQ(all[0].state, "invalid");
  EXPECT_EQ(summaries.folder_of(all[0].folder), found);
  EXPECT_EQ(summaries.folder_of("searches:..:.."), "");
}

}  // namespace
}  // namespace faultrig
