#include "reports/suite/json.hpp"

#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/random.hpp"

namespace faultrig {
namespace {

std::string random_text(Random& random) {
  static const std::vector<std::string> pieces = {
      "a", "seed=7", "/", " ", "\"", "\\", "\n", "\t", "\x01", "\x7f", "ü", "\xff", "{", ",", "}"};
  std::string text;
  for (std::uint64_t i = random.below(6); i > 0; --i) {
    text += pieces[random.below(random.below(3) == 0 ? pieces.size() : 4)];
  }
  return text;
}

CellResult random_cell(Random& random) {
  CellResult cell;
  for (std::string* text :
       {&cell.target, &cell.workload, &cell.faults, &cell.backend, &cell.options, &cell.seed,
        &cell.reason, &cell.fingerprint, &cell.headline, &cell.story, &cell.page, &cell.repeat_with,
        &cell.image}) {
    *text = random_text(random);
  }
  cell.id = "x" + random_text(random);
  for (std::uint64_t* count : {&cell.operations, &cell.faults_injected, &cell.faults_effective,
                               &cell.updates_under_faults}) {
    *count = random.below(std::uint64_t{1} << random.below(62));
  }
  cell.status = static_cast<CellStatus>(random.below(cell_status_count));
  cell.verdict = static_cast<Validity>(random.below(3));
  cell.exit_code = static_cast<int>(random.below(256));
  cell.tries = static_cast<int>(random.below(3));
  cell.seconds = static_cast<double>(random.below(100'000)) / 1000;
  for (std::uint64_t i = random.below(3); i > 0; --i) cell.findings.push_back(random_text(random));
  return cell;
}

CellResult stored_and_read(const CellResult& cell) {
  return cell_result_from(parse_json(to_json(to_value(cell))), "line");
}

TEST(SuiteJson, written_otherwise_reads_the_same) {
  Random random(3);
  for (const std::size_t count : {0u, 1u, 7u}) {
    SuiteResults results;
    results.suite = "nightly";
    results.digest = "d";
    results.builds = {"0a", "1b"};
    for (std::size_t i = 0; i < count; ++i) {
      results.cells.push_back(stored_and_read(random_cell(random)));
    }
    const std::string text = suite_json(results);
    EXPECT_EQ(read_suite_json(text, "suite.json"), results);
    EXPECT_EQ(read_suite_json(to_json(parse_json(text)), "suite.json"), results);
    EXPECT_THROW(read_suite_json(text.substr(0, text.size() - 4), "suite.json"), UsageError);
  }
}

TEST(SuiteJson, has_the_image_of_a_cell) {
  SuiteResults results;
  results.digest = "d";
  results.cells.emplace_back().id = "x";
  results.cells.back().image = "5e1f";
  EXPECT_EQ(read_suite_json(suite_json(results), "suite.json").cells.at(0).image, "5e1f");
}

}  // namespace
}  // namespace faultrig
