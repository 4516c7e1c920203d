// From the text of a suite to its cells.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "campaign/suite/suite.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

using Ids = std::vector<std::string>;

Ids ids_of(const Suite& suite) {
  Ids ids;
  for (const Cell& cell : suite.cells) ids.push_back(cell.id);
  return ids;
}

const Cell& cell_in(const Suite& suite, const std::string& id) {
  const auto found = std::find_if(suite.cells.begin(), suite.cells.end(),
                                  [&](const Cell& cell) { return cell.id == id; });
  if (found == suite.cells.end()) throw std::out_of_range(id);
  return *found;
}

std::string refusal_of(const std::string& toml, const std::string& profile = "") {
  try {
    read_suite(toml, "s.toml", profile);
  } catch (const UsageError& error) {
    return error.what();
  }
  return "";
}

TEST(Matrix, no_id_or_digest_depends_on_a_secret) {
  const auto suite_with = [](const std::string& word) {
    std::string toml = R"(
run.client.token = "WORD0"
[matrix]
targets = "x"
seeds = "1"
options = [{ client.password = "WORD1" }, { client.password = "WORD2" },
           { set = ["target.api_key=WORD3", "target.mode=a"] },
           { client.headers = { Cookie = "WORD4" } }, { target.db = "pg://me:WORD5@db/x" }]
[[matrix.except]]
cell = "password=WORD2"
quarantine = "known"
)";
    for (std::size_t at = 0; (at = toml.find("WORD")) != toml.npos;) toml.replace(at, 4, word);
    return read_suite(toml, "s.toml");
  };
  const Suite suite = suite_with("tulip");
  EXPECT_EQ(ids_of(suite), (Ids{"x/client.password=***/seed=1", "x/client.password=***2/seed=1",
                                "x/target.api_key=***+target.mode=a/seed=1",
                                R"(x/client.headers={"Cookie":"***"}/seed=1)",
                                "x/target.db=pg://me:***@db/x/seed=1"}));
  EXPECT_EQ(digest_of(suite), digest_of(suite_with("poppy")));
  EXPECT_EQ(suite.cells[1].settings.back().reveal(), R"(client.password="tulip2")");
  EXPECT_EQ(suite.cells[0].expectation.quarantine, "");
  EXPECT_EQ(suite.cells[1].expectation.quarantine, "known");
}

TEST(Matrix, paths_keep_their_spaces_and_lists_of_faults_do_not) {
  const Suite suite = read_suite(R"(
[matrix]
targets = "./my node/target.toml"
plans = "my plans/a.toml"
workloads = "my load.lua"
faults = "partition, kill"
seeds = "1"
[[matrix.except]]
target = "./my node/target.toml"
faults = "partition,  kill"
quarantine = "known"
)",
                                 "s.toml");
  EXPECT_EQ(ids_of(suite),
            Ids{"my node/target.toml/my plans/a.toml/my load.lua/partition,kill/seed=1"});
  EXPECT_EQ(suite.cells.at(0).expectation.quarantine, "known");
}

TEST(Matrix, settings_are_spelled_as_in_a_plan_and_a_profile_overrides_single_keys) {
  const Suite suite = read_suite(R"(
run.workload.keys = 1
workload.read_weight = 2
nemesis.partition.duration_ms = 500
check.consistency = "causal"
gate.min_faults = 3
profile.p.workload.keys = 4
[matrix]
targets = "raft_kv"
options = [{ target.mode = "5" }]
seeds = "1"
)",
                                 "s.toml", "p");
  ASSERT_EQ(ids_of(suite), Ids{"raft_kv/target.mode=5/seed=1"});
  const Cell& cell = suite.cells.front();
  Ids settings;
  for (const Secret& setting : cell.settings) settings.push_back(setting.reveal());
  EXPECT_EQ(settings, (Ids{"workload.keys=4", "workload.read_weight=2",
                           "nemesis.partition.duration_ms=500", "target.mode=\"5\""}));
  EXPECT_EQ(cell.fields.at("--consistency"), "causal");
  EXPECT_EQ(cell.expectation.min_activity.faults, 3U);
  EXPECT_NE(refusal_of("matrix.targets = 'x'\nnemesis.faults = ['kill']").find("axis"),
            std::string::npos);
}

TEST(Matrix, every_combination_is_a_cell_with_a_name_of_its_own) {
  const Suite suite = read_suite(R"(
[matrix]
targets = ["raft_kv"]
faults = ["none", "partition, kill"]
backends = "sim"
options = [{ nodes = 3 }, { nodes = 5, rate = 50 }]
seeds = "1..2"
)",
                                 "nightly.toml");
  EXPECT_EQ(suite.name, "nightly");
  EXPECT_EQ(
      ids_of(suite),
      (Ids{"raft_kv/none/sim/nodes=3/seed=1", "raft_kv/none/sim/nodes=3/seed=2",
           "raft_kv/none/sim/nodes=5,rate=50/seed=1", "raft_kv/none/sim/nodes=5,rate=50/seed=2",
           "raft_kv/partition,kill/sim/nodes=3/seed=1", "raft_kv/partition,kill/sim/nodes=3/seed=2",
           "raft_kv/partition,kill/sim/nodes=5,rate=50/seed=1",
           "raft_kv/partition,kill/sim/nodes=5,rate=50/seed=2"}));
  const Cell& last = suite.cells.back();
  EXPECT_EQ(last.fields, (std::map<std::string, std::string>{{"--nodes", "5"}, {"--rate", "50"}}));
  EXPECT_EQ(last.seed, 2u);
}

TEST(Matrix, adding_values_renames_no_cell) {
  const std::string head = "[matrix]\ntargets = [\"a\", \"b\"]\n";
  const Ids few = ids_of(read_suite(head + "seeds = [3]", "s.toml"));
  const Ids many = ids_of(read_suite(head + "seeds = [\"1..4\", 9]\nfresh_seeds = 1", "s.toml"));
  for (const std::string& id : few) EXPECT_EQ(std::count(many.begin(), many.end(), id), 1) << id;
  EXPECT_EQ(many.size(), 12u);
}

TEST(Matrix, what_holds_for_all_cells_gives_way_to_what_a_cell_says) {
  const Suite suite = read_suite(R"(
[run]
nodes = 3
duration_ms = 45000
[matrix]
targets = ["a"]
options = [{ nodes = 5, bugs = "raft-x" }]
)",
                                 "s.toml");
  EXPECT_EQ(suite.cells.at(0).id, "a/bugs=raft-x,nodes=5/seed=fresh1");
  EXPECT_EQ(suite.cells.at(0).fields,
            (std::map<std::string, std::string>{{"--duration", "45s"}, {"--nodes", "5"}}));
  EXPECT_EQ(suite.cells.at(0).bugs, Ids{"raft-x"});
}

TEST(Matrix, an_exception_that_is_about_no_cell_may_be_misspelt) {
  const std::string matrix = "[matrix]\ntargets = [\"raft_kv\"]\nfaults = [\"partition\"]\n";
  const auto doubts = [&](const std::string& exception, const std::string& rest = "") {
    return read_suite(matrix + "[[matrix.except]]\n" + exception + "expect = \"invalid\"\n" + rest,
                      "s.toml")
        .warnings;
  };
  EXPECT_EQ(doubts("faults = \"partitoin\"\n"),
            Ids{"s.toml:5:1: no cell has faults = \"partitoin\"; did you mean `partition`?"});
  EXPECT_EQ(doubts("faults = \"partition\"\n"), Ids{});
  EXPECT_EQ(doubts("seed = 77\n"), Ids{"s.toml:4:1: this exception matches no cell"});
  const std::string profile = "[profile.nightly]\nmatrix.seeds = \"1..99\"\n";
  EXPECT_EQ(doubts("seed = 77\n", profile), Ids{}) << "its cells may be meant";
  EXPECT_EQ(doubts("backend = \"docker\"\n", profile),
            Ids{"s.toml:5:1: this exception matches no cell; it can name a backend only if the "
                "matrix lists them"});
}

TEST(Matrix, exceptions_are_about_the_cells_they_name) {
  const Suite suite = read_suite(R"(
[gate]
least_faults = 2
[matrix]
targets = ["a", "b"]
faults = ["kill", "clock"]
seeds = "1..2"
[[matrix.except]]
target = "b"
faults = "clock"
skip = "b has no clock"
[[matrix.except]]
target = "a"
seed = 2
expect = "invalid: stale-read"
[[matrix.except]]
cell = "b*kill"
quarantine = "being mended"
until = 2027-03-01
least_faults = 0
)",
                                 "s.toml");
  EXPECT_EQ(suite.skipped,
            (std::vector<std::pair<std::string, std::string>>{
                {"b/clock/seed=1", "b has no clock"}, {"b/clock/seed=2", "b has no clock"}}));
  EXPECT_EQ(suite.cells.size(), 6u);
  EXPECT_FALSE(cell_in(suite, "a/kill/seed=1").expectation.is_anomaly);
  EXPECT_EQ(cell_in(suite, "a/kill/seed=1").expectation.min_activity.faults, 2u);
  EXPECT_EQ(cell_in(suite, "a/kill/seed=2").expectation.anomaly, "stale-read");
  EXPECT_EQ(cell_in(suite, "b/kill/seed=2").expectation.until, "2027-03-01");
  EXPECT_EQ(cell_in(suite, "b/kill/seed=2").expectation.min_activity.faults, 0u);
}

TEST(Matrix, a_manifest_has_one_name_however_it_is_written) {
  const Suite suite = read_suite(
      "[matrix]\ntargets = \"./target.toml\"\nseeds = 1\n"
      "except = [{ target = \"target.toml\", expect = \"invalid\" }]",
      "s.toml");
  EXPECT_TRUE(cell_in(suite, "target.toml/seed=1").expectation.is_anomaly);
}

TEST(Matrix, a_profile_wins_key_by_key) {
  const std::string toml = R"(
[suite]
profile = "pr"
[run]
nodes = 3
[matrix]
targets = ["a"]
seeds = "1..100"
[gate]
unknown = "pass"
[profile.pr]
budget = "9m"
[profile.pr.matrix]
seeds = "1..2"
[profile.nightly.run]
nodes = 5
)";
  const Suite pr = read_suite(toml, "s.toml");
  EXPECT_EQ(pr.cells.size(), 2u);
  EXPECT_EQ(pr.budget, std::chrono::minutes(9));
  EXPECT_TRUE(pr.gate.unknown_passes);
  const Suite nightly = read_suite(toml, "s.toml", "nightly");
  EXPECT_EQ(nightly.cells.size(), 100u);
  EXPECT_EQ(nightly.cells.at(0).fields.at("--nodes"), "5");
  EXPECT_NE(digest_of(pr), digest_of(nightly));
}

TEST(Matrix, what_cannot_be_understood_is_refused_where_it_stands) {
  const std::string head = "[matrix]\ntargets = [\"a\"]\n";
  EXPECT_EQ(refusal_of(head + "sedes = 3"),
            "s.toml:3:1: unknown key `matrix.sedes`; did you mean `seeds`?");
  EXPECT_EQ(refusal_of("[matrx]"), "s.toml:1:1: unknown table `matrx`; did you mean `matrix`?");
  EXPECT_EQ(refusal_of(head + "options = [{ noeds = 3 }]"),
            "s.toml:3:14: unknown key `matrix.options.noeds`; did you mean `nodes`?");
  EXPECT_EQ(refusal_of(head + "options = [{ nodes = 300 }]"),
            "s.toml:3:14: `run.nodes` is 300, but must be between 1 and 99");
  EXPECT_EQ(refusal_of(head + "expect = \"broken\"").substr(0, 11), "s.toml:3:1:");
  EXPECT_EQ(refusal_of(head + "until = 2027-03-01").substr(0, 11), "s.toml:3:1:");
  EXPECT_EQ(refusal_of(head + "seeds = \"9..1\"").substr(0, 11), "s.toml:3:1:");
  EXPECT_NE(refusal_of(head + "seeds = \"1..99999999999\"").find("too large a range"),
            std::string::npos);
  EXPECT_NE(refusal_of(head + "seeds = [1, 1]").find("two cells are called a/seed=1"),
            std::string::npos);
  EXPECT_NE(refusal_of(head, "nightly").find("there is no profile `nightly`"), std::string::npos);
  EXPECT_NE(refusal_of("[matrix]\nseeds = 1").find("has no targets"), std::string::npos);
  EXPECT_NE(refusal_of("").find("has no targets"), std::string::npos);
}

TEST(Matrix, too_many_cells_are_refused_before_they_are_made) {
  const std::string axis = "\"1..200000\"";
  EXPECT_NE(refusal_of("[matrix]\ntargets = [\"a\", \"b\"]\nseeds = " + axis)
                .find("more than 200000 cells"),
            std::string::npos);
}

TEST(Patterns, a_star_is_any_text) {
  EXPECT_TRUE(matches("raft/kill/seed=1", "kill"));
  EXPECT_TRUE(matches("raft/kill/seed=1", "raft*seed"));
  EXPECT_TRUE(matches("raft/kill/seed=1", ""));
  EXPECT_TRUE(matches("raft/kill/seed=1", "*"));
  EXPECT_FALSE(matches("raft/kill/seed=1", "kill*raft"));
  EXPECT_FALSE(matches("raft/kill/seed=1", "seed=12"));
}

TEST(Matrix, attempts_are_for_an_expected_anomaly) {
  const std::string matrix = "[matrix]\ntargets = [\"a\"]\nseeds = \"1..2\"\n";
  const Suite suite = read_suite(
      matrix + "expect = \"invalid\"\nattempts = 7\n[[matrix.except]]\nseed = 2\nattempts = 3\n",
      "suite.toml");
  EXPECT_EQ(suite.cells.at(0).expectation.attempts, 7u);
  EXPECT_EQ(suite.cells.at(1).expectation.attempts, 3u);
  EXPECT_THROW(read_suite(matrix + "attempts = 7\n", "suite.toml"), UsageError);
  EXPECT_THROW(read_suite(matrix + "expect = \"invalid\"\nattempts = 0\n", "suite.toml"),
               UsageError);
}

TEST(BundledSuite, has_the_plan_of_every_planted_bug) {
  namespace fs = std::filesystem;
  const fs::path folder = fs::path(FAULTRIG_SOURCE_DIR) / "targets";
  const std::string file = (folder / "suite.toml").string();
  std::set<std::string> plans;
  for (const Cell& cell : read_suite(read_file(file), file).cells) plans.insert(cell.plan);
  std::size_t count = 0;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (entry.path().parent_path().filename() != "selftest") continue;
    ++count;
    EXPECT_TRUE(plans.contains(entry.path().lexically_relative(folder).string())) << entry.path();
  }
  EXPECT_GT(count, 50u);
}

}  // namespace
}  // namespace faultrig
