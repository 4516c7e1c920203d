// How the programs of students ended, out of the record of a run.
#include "campaign/grade/seed_result.hpp"

#include <gtest/gtest.h>

#include "harness/plan/wrapped_commands.hpp"

namespace faultrig {
namespace {

UnexpectedExits ends_with(const std::string& death, EndCause cause = EndCause::unknown) {
  RunRecord record;
  record.nodes.resize(2);
  record.nodes[0].name = "n1";
  record.nodes[1].name = "n2";
  if (!death.empty()) record.nodes[1].deaths = {death};
  note_end(record.nodes[1], cause);
  return unexpected_exits_of(record);
}

TEST(NodeEnds, of_nodes_that_run_are_none) {
  const UnexpectedExits ends = ends_with("");
  EXPECT_FALSE(ends.any);
  EXPECT_EQ(ends.first, "");
}

TEST(NodeEnds, know_their_causes_and_the_first_in_words) {
  const UnexpectedExits killed = ends_with("it was ended by signal 9 (Killed)", EndCause::killed);
  EXPECT_EQ(killed.causes, std::set{EndCause::killed});
  const UnexpectedExits plain = ends_with("it ended with exit code 1");
  EXPECT_TRUE(plain.any);
  EXPECT_TRUE(plain.causes.empty());
  EXPECT_EQ(plain.refusal, "");
  EXPECT_EQ(plain.first, "n2 exited unexpectedly: it ended with exit code 1");
}

TEST(NodeEnds, of_go_programs_have_a_kind_and_lead_with_the_message) {
  const std::string death = "it threw at step 5: it ended with exit code 2; its last words: ";
  const UnexpectedExits panic = ends_with(death + "panic: deadlock at raft.go:7");
  EXPECT_EQ(panic.kind, "panic");
  EXPECT_EQ(panic.first, "n2 exited unexpectedly: panic: deadlock at raft.go:7");
  EXPECT_EQ(ends_with(death + "deadlock: GetState has not returned").kind, "deadlock");
  EXPECT_EQ(ends_with(death + "busy loop: a goroutine computed").kind, "busy loop");
  EXPECT_EQ(ends_with(death + "fatal error: runtime: out of memory").kind, "out of memory");
  EXPECT_EQ(ends_with(death + "no; log.Fatal or os.Exit(1) was called").kind, "log.Fatal");
  EXPECT_EQ(ends_with(death + "KeyError: 3").kind, "");
}

TEST(NodeEnds, tell_what_the_machine_refused) {
  const std::string refusal = confinement_error_prefix() + "make a namespace";
  EXPECT_EQ(ends_with("its last words: " + refusal + "\nmore").refusal, refusal);
}

}  // namespace
}  // namespace faultrig
