// The runner of a suite, on cells whose runs are small scripts.
#include <gtest/gtest.h>

#include <filesystem>

#include "campaign/suite/run.hpp"
#include "live/host/folder_lock.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

using end_to_end::ScratchFolder;

// Each script is the run of a cell.
std::vector<CellResult> results_of(const std::vector<std::string>& scripts) {
  const ScratchFolder root;
  SuiteFolder folder = SuiteFolder::create(root.path(), "small", {}, live::lock_folder);
  std::vector<PlannedCell> cells;
  for (const std::string& script : scripts) {
    PlannedCell cell;
    cell.cell.id = script;
    cell.backend = traits_of("local");
    cell.command = std::make_shared<std::vector<std::string>>(
        std::vector<std::string>{"/bin/sh", "-c", script});
    cells.push_back(cell);
  }
  SuiteRunOptions options;
  options.cores = 2;
  std::vector<CellResult> results;
  options.on_result = [&](const CellResult& result) { results.push_back(result); };
  SuiteRun(folder, cells, options).run();
  EXPECT_EQ(folder.finished().size(), scripts.size());
  return results;
}

TEST(SuiteRun, a_run_that_crashes_costs_its_cell_alone) {
  const auto results = results_of({"kill -SEGV $$", "echo no memory >&2; exit 255"});
  ASSERT_EQ(results.size(), 2u);
  for (const CellResult& result : results) {
    EXPECT_EQ(result.status, CellStatus::crashed);
    EXPECT_EQ(result.tries, 1);
  }
  EXPECT_EQ(results[0].exit_code, 128 + 11);
  EXPECT_EQ(results[1].headline, "no memory");
}

TEST(SuiteRun, what_the_machine_refuses_is_tried_twice) {
  const auto results = results_of({"echo there is no room; exit 3"});
  ASSERT_EQ(results.size(), 1u);
  EXPECT_EQ(results[0].status, CellStatus::environment);
  EXPECT_EQ(results[0].tries, 2);
}

}  // namespace
}  // namespace faultrig
