// The set of rules `raft` and the plans of docs/raft-plans, on a Raft as students write it.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct RaftMistake {
  const char *name, *plan;
  const char *right, *wrong;  // a piece of the right solution, and what takes its place
  const char* rule;           // that it breaks
};

// The right solution of lab `raft` with that change, and with the events that the rules ask for.
Result run_changed_raft(const RaftMistake& mistake, const std::string& seeds) {
  const std::filesystem::path source = FAULTRIG_SOURCE_DIR;
  const ScratchFolder scratch;
  for (const char* file : {"kits/python/faultrig.py", "tests/end_to_end/student_raft/observed.py",
                           "tests/end_to_end/student_raft/target.toml"}) {
    std::filesystem::copy(source / file, scratch.path());
  }
  std::string text = read_file(source / "labs/raft/solutions/right/raft.py");
  text.replace(text.find(mistake.right), std::string_view(mistake.right).size(), mistake.wrong);
  scratch.write("raft.py", text);
  const std::string plan = source / "docs/raft-plans" / (std::string(mistake.plan) + ".toml");
  return faultrig({"run", "./target.toml", "--plan", plan, "--seeds", seeds, "--until-anomaly",
                   "--threads", "1"},
                  scratch.path());
}

class StudentsRaft : public testing::TestWithParam<RaftMistake> {};

TEST_P(StudentsRaft, is_convicted_by_a_rule) {
  const Result result = run_changed_raft(GetParam(), "1..30");
  EXPECT_EQ(result.exit_code, 1) << result.output;
  const std::string rule = std::string("rule `raft: ") + GetParam().rule + "`";
  EXPECT_NE(result.output.find(rule), std::string::npos) << result.output;
}

INSTANTIATE_TEST_SUITE_P(
    Mistakes, StudentsRaft,
    testing::Values(RaftMistake{"votes_twice", "late-messages",
                                " or self.voted_for not in (None, candidate)", "",
                                "one vote a term"},
                    RaftMistake{"counts_old_votes", "late-messages",
                                R"(count_vote(reply["body"]["term"])", "count_vote(self.term",
                                "a majority elects"},
                    RaftMistake{"cuts_at_every_append", "lost-entries",
                                "if at >= len(self.log) or self.log[at][0] != entry[0]:",
                                "if True:", "leaders have what was committed"}),
    [](const auto& given) { return given.param.name; });

TEST(RightRaft, keeps_every_rule_under_each_plan) {
  for (const char* plan : {"late-messages", "lost-entries", "old-answers"}) {
    const Result result = run_changed_raft({"right", plan, "", "", ""}, "2..2");
    EXPECT_EQ(result.exit_code, 0) << plan << "\n" << result.output;
  }
}

}  // namespace
}  // namespace faultrig::end_to_end
