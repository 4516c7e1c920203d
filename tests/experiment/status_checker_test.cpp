#include "experiment/status_checker.hpp"

#include <gtest/gtest.h>

#include "experiment/election_watch.hpp"
#include "experiment/log_watch.hpp"
#include "experiment/membership_outcome.hpp"
#include "experiment/role_proposals.hpp"
#include "experiment/status_watch.hpp"
#include "harness/cut_line.hpp"
#include "harness/errors.hpp"

namespace faultrig {
namespace {

using Properties = std::vector<std::string>;

constexpr const char* only_leader_log = R"(leader_log = 'became leader at term (\d+)')";
constexpr const char* all_status_logs = R"(leader_log = 'became leader at term (\d+)'
term_log = '^term (\d+)'
vote_log = 'voted for (?<vote>\S+) in (?<term>\d+)'
state_log = 'applied (?<index>\d+) hash (?<hash>\w+)')";

TargetManifest manifest_with_roles(const std::string& roles) {
  return read_manifest(
      "name = 'kv'\nworkloads = ['register']\nnode.command = ['kv']\n[roles]\n" + roles,
      "target.toml");
}

// A step is a line that n1 logs, "n2: LINE", or "restart", "wipe", "wait", "later", "alone" or
// "write".
RunRecord record_after(const std::string& roles, const std::vector<std::string>& steps) {
  StatusChecker checker(manifest_with_roles(roles));
  Time now{};
  for (const std::string& step : steps) {
    now += std::chrono::milliseconds(1);
    if (step == "wait") checker.note_running("n1", StatusChecker::time_to_persist);
    if (step == "later") now += std::chrono::seconds(1);
    if (step == "alone") checker.note_sole_voter(true);
    if (step == "write") checker.note_write("n1", now);
    if (step == "wipe") checker.forget("n1");
    if (step == "restart" || step == "wipe") checker.note_restart("n1", now, now);
    if (step == "remote restart") checker.note_restart("n1", now, now + std::chrono::seconds(2));
    const bool is_other = step.starts_with("n2: ");
    checker.take(is_other ? "n2" : "n1", step.substr(is_other ? 4 : 0), now);
  }
  RunRecord record;
  record.ready = Time{};
  checker.note_in(record);
  return record;
}

Properties broken_by(const std::string& roles, const std::vector<std::string>& steps) {
  Properties properties;
  for (const BrokenInvariant& broken : record_after(roles, steps).broken_invariants) {
    properties.push_back(broken.property);
  }
  return properties;
}

TEST(StatusChecker, the_term_of_an_entry_is_not_that_of_its_node) {
  const std::string roles = R"(term_log = 'term:? (\d+)')";
  EXPECT_EQ(broken_by(roles, {"term 2", "[logterm: 1] votes at term 2"}), Properties());
  EXPECT_EQ(broken_by(roles, {"term 2", "[logterm: 2] votes at term 1"}),
            Properties{"monotonic-term"});
}

TEST(StatusChecker, a_lower_term_in_a_line_about_an_entry_is_doubted) {
  const std::string roles = R"(term_log = 'term (\d+)')";
  const RunRecord record = record_after(roles, {"entered term 2", "applied 7, entry of term 1"});
  EXPECT_TRUE(record.broken_invariants.empty());
  EXPECT_EQ(record.status->not_checked.size(), 1U);
  EXPECT_EQ(broken_by(roles, {"term 2, commit 7", "term 1, commit 8"}),
            Properties{"monotonic-term"});
}

TEST(StatusChecker, a_number_with_a_unit_is_not_a_term) {
  const std::string roles = R"(term_log = 't:(\d+)')";
  EXPECT_EQ(broken_by(roles, {"timeout:1261ms", "timeout:1064ms"}), Properties());
  EXPECT_EQ(broken_by(roles, {"t:3 after 20ms", "t:2 after 2 ms"}), Properties{"monotonic-term"});
}

TEST(StatusChecker, a_pattern_that_captures_a_word_or_a_time_is_doubted) {
  std::vector<std::string> lines = {"term 1", "voted for myself in 1", "voted for n1 in 1"};
  for (int index = 1; index <= 8; ++index) {
    lines.push_back("applied " + std::to_string(index) + " hash a_3ms");
    lines.push_back("n2: applied " + std::to_string(index) + " hash a_4ms");
  }
  const RunRecord record = record_after(all_status_logs, lines);
  EXPECT_TRUE(record.broken_invariants.empty());
  EXPECT_EQ(record.status.value_or(StatusRecord()).not_checked.size(), 2U);
  lines.insert(lines.begin(), {"applied 0 hash b", "n2: applied 0 hash b"});
  EXPECT_EQ(broken_by(all_status_logs, lines), Properties{"state-machine-safety"});
}

TEST(StatusChecker, a_falling_term_is_reported_with_both_lines) {
  const RunRecord record = record_after(all_status_logs, {"term 7", "n2: term 1", "term 4"});
  ASSERT_EQ(record.broken_invariants.size(), 1U);
  const BrokenInvariant& broken = record.broken_invariants.front();
  EXPECT_EQ(broken.headline, "The term of n1 fell from 7 to 4");
  EXPECT_EQ(broken.events.at(0).words, "`term 7`");
  EXPECT_EQ(broken.events.at(1).words, "`term 4`");
}

TEST(StatusChecker, a_violation_cannot_rest_on_a_line_about_a_peer) {
  const RunRecord record =
      record_after(R"(vote_log = 'granted: from=(?<vote>\S+) term=(?<term>\d+)')",
                   {"granted: from=n1 term=2", "granted: from=n2 term=2"});
  EXPECT_TRUE(record.broken_invariants.empty());
  EXPECT_EQ(record.status.value().not_checked.size(), 1U);
}

TEST(StatusChecker, pre_votes_and_refusals_are_no_votes) {
  for (const char* other :
       {"PRE_VOTE: voted for n3 in 1", "voted for n3 in 1, granted=false",
        "rejected: voted for n3 in 1 (pre-vote)", "voted for n3 in 1 was denied"}) {
    EXPECT_EQ(broken_by(all_status_logs, {"voted for n2 in 1", other}), Properties()) << other;
  }
  for (const char* other :
       {"voted for n3 in 1, prevote=false", "voted for n3 in 1, rejected=false"}) {
    EXPECT_EQ(broken_by(all_status_logs, {"voted for n2 in 1", other}), Properties{"single-vote"})
        << other;
  }
}

TEST(StatusChecker, a_pattern_that_captures_a_part_of_a_number_checks_nothing) {
  const RunRecord record =
      record_after(R"(term_log = 'term (\d)')", {"term 09", "term 9", "term 10"});
  EXPECT_TRUE(record.broken_invariants.empty());
  EXPECT_EQ(record.status.value().not_checked.size(), 1U);
  EXPECT_EQ(broken_by(R"(term_log = 'term (\d+)')", {"term 010", "term 009"}),
            Properties{"monotonic-term"});
}

TEST(StatusChecker, a_late_line_of_another_source_is_no_fall) {
  EXPECT_EQ(broken_by(all_status_logs, {"term 7", "became leader at term 6"}), Properties());
  EXPECT_EQ(broken_by(all_status_logs, {"term 7", "faultrig: status {\"term\":6}"}), Properties());
}

TEST(StatusChecker, a_restart_may_lose_only_what_was_logged_just_before) {
  const Properties lost = {"durable-term"};
  EXPECT_EQ(broken_by(all_status_logs, {"term 6", "wait", "term 7", "restart", "term 6"}),
            Properties());
  EXPECT_EQ(broken_by(all_status_logs, {"term 6", "wait", "term 7", "restart", "term 5"}), lost);
  EXPECT_EQ(broken_by(all_status_logs, {"became leader at term 7", "restart", "term 6"}), lost);
  EXPECT_EQ(broken_by(all_status_logs, {"term 7", "wait", "restart", "term 0", "term 7"}),
            Properties());
  EXPECT_EQ(broken_by(all_status_logs, {"term 7", "wait", "wipe", "term 1"}), Properties());
}

TEST(StatusChecker, a_node_may_replay_all_its_old_terms_at_once) {
  const auto after_restart = [](const std::vector<std::string>& lines) {
    std::vector<std::string> steps = {"term 1", "term 2", "term 4", "wait", "restart"};
    steps.insert(steps.end(), lines.begin(), lines.end());
    return broken_by(all_status_logs, steps);
  };
  const Properties lost = {"durable-term"};
  EXPECT_EQ(after_restart({"term 1", "term 2", "term 4", "later", "term 5"}), Properties());
  EXPECT_EQ(after_restart({"term 1", "term 4"}), lost);
  EXPECT_EQ(after_restart({"term 1", "term 2"}), lost);
  EXPECT_EQ(after_restart({"term 2", "later", "term 4"}), lost);
  EXPECT_EQ(after_restart({"term 3", "term 4"}), lost);
  EXPECT_EQ(after_restart({"term 2 received from n2"}), Properties());
}

TEST(ElectionWatch, tells_a_line_about_another_leader) {
  const auto is_hearsay = [](const char* line) {
    return is_about_other_leader(line, "n1", {"n1", "n2", "n3"});
  };
  for (const char* line :
       {"n3 is the leader at term 1", "[n1] term 1: leader=n2",
        "raft.node: 8e9e elected leader 91bc at term 2", "following 10.0.0.3, the leader at term 2",
        "change Leader from null to n3 at term 1", "leader changed: n1 -> n2"}) {
    EXPECT_TRUE(is_hearsay(line)) << line;
  }
  for (const char* line :
       {"became leader at term 1", "n1 is the leader at term 1",
        "n1 became leader at term 2 with the vote of n2", "elected leader for term 3",
        "new leader: n1 in term 2", "change Leader from n2 to n1 at term 2"}) {
    EXPECT_FALSE(is_hearsay(line)) << line;
  }
}

TEST(StatusChecker, a_sole_voter_is_held_to_its_term_once_it_has_served) {
  const std::string leader = "became leader at term 7";
  EXPECT_EQ(broken_by(all_status_logs, {"alone", "write", leader, "wait", "restart", "term 6"}),
            Properties());
  EXPECT_EQ(broken_by(all_status_logs, {"alone", leader, "write", "restart", "term 6"}),
            Properties{"durable-term"});
}

TEST(StatusChecker, a_fall_to_term_zero_is_a_restart_within_the_process) {
  EXPECT_EQ(broken_by(all_status_logs, {"term 6", "wait", "term 7", "term 0", "term 6"}),
            Properties());
  EXPECT_EQ(broken_by(all_status_logs, {"term 6", "wait", "term 0", "term 1"}),
            Properties{"durable-term"});
}

TEST(StatusChecker, the_last_lines_of_a_remote_process_may_arrive_after_its_restart) {
  EXPECT_EQ(broken_by(all_status_logs, {"remote restart", "term 7", "term 6"}), Properties());
}

TEST(StatusChecker, a_node_votes_once_in_a_term) {
  const std::string first = "voted for n2 in 3", second = "voted for n3 in 3";
  EXPECT_EQ(broken_by(all_status_logs, {first, second}), Properties{"single-vote"});
  EXPECT_EQ(broken_by(all_status_logs, {first, "wait", "restart", second}),
            Properties{"durable-vote"});
  EXPECT_EQ(broken_by(all_status_logs, {first, "restart", second}), Properties());
  EXPECT_EQ(broken_by(all_status_logs, {"voted for -1 in 3", first, first, "n2: " + second}),
            Properties());
}

TEST(StatusChecker, equal_indexes_have_equal_states) {
  EXPECT_EQ(broken_by(all_status_logs, {"applied 4 hash a", "n2: applied 5 hash b"}), Properties());
  EXPECT_EQ(broken_by(all_status_logs, {"applied 4 hash a", "n2: applied 4 hash b"}),
            Properties{"state-machine-safety"});
  EXPECT_EQ(broken_by("status = { type = 'status' }",
                      {R"(faultrig: status n1 | {"index":4,"hash":1})",
                       R"(n2: faultrig: status n2 | {"index":"4","hash":2})"}),
            Properties{"state-machine-safety"});
}

TEST(StatusChecker, groups_have_their_own_terms) {
  EXPECT_EQ(broken_by(R"(term_log = '(?<group>\w+) term (?<term>\d+)')", {"a term 7", "b term 2"}),
            Properties());
}

TEST(StatusChecker, terms_are_inferred_only_where_that_is_safe) {
  const std::string leader = "n2: became leader at term 2", high = "became candidate at term 7";
  const std::string low = "became follower at term 4";
  EXPECT_EQ(broken_by(only_leader_log, {leader, high, low}), Properties{"monotonic-term"});
  EXPECT_EQ(broken_by(only_leader_log, {leader, high, "became follower at term 6"}), Properties());
  EXPECT_EQ(broken_by(only_leader_log, {leader, high, "wait", "restart", low}), Properties());
  EXPECT_EQ(broken_by(only_leader_log, {high, low}), Properties());
  EXPECT_EQ(broken_by(R"(leader_log = 'meta became leader at term (\d+)')",
                      {"meta became leader at term 2", high, low, "became leader at term 5"}),
            Properties());
  EXPECT_EQ(broken_by(only_leader_log + std::string("\nterm_log = ''"), {leader, high, low}),
            Properties());
}

TEST(StatusChecker, a_pattern_that_never_matches_is_not_a_pass) {
  EXPECT_EQ(record_after(all_status_logs, {"term 1"}).status.value().not_checked,
            Properties{"no line matched `roles.state_log`"});
}

TEST(StatusChecker, an_explicit_check_of_leaders_needs_a_line) {
  EXPECT_FALSE(record_after(only_leader_log, {"hello"}).status);
  const std::string roles = std::string(only_leader_log) + "\none_leader_per_term = true";
  EXPECT_EQ(record_after(roles, {"hello"}).status.value_or(StatusRecord()).not_checked,
            Properties{"no line matched `roles.leader_log`"});
}

TEST(StatusChecker, a_pattern_without_its_groups_is_refused) {
  EXPECT_THROW(manifest_with_roles("term_log = 'term'"), UsageError);
  EXPECT_THROW(manifest_with_roles("leader_log = 'I lead'\none_leader_per_term = true"),
               UsageError);
  EXPECT_THROW(manifest_with_roles(R"(vote_log = 'voted for (\d+) in (\d+)')"), UsageError);
}

TEST(RoleProposals, are_made_of_the_words_in_the_logs) {
  const std::map<std::string, std::string> logs = {
      {"n1",
       "12:00 a1 became follower at term 1\nb2 became leader at term 2\napplied 3 crc=9f\n"
       "applied 4 crc=2c\n"},
      {"n2",
       "c3 cast MsgVoteResp for b2 [logterm: 1, index: 3] at term 2\napplied 3\napplied 4\n"}};
  std::map<std::string, std::string> patterns;
  for (const RoleProposal& proposal : propose_roles(manifest_with_roles(""), logs)) {
    patterns[proposal.key] = proposal.pattern;
    EXPECT_TRUE(LogExpression(proposal.pattern).matches_line(proposal.example)) << proposal.pattern;
  }
  EXPECT_EQ(patterns.size(), 5U);
  EXPECT_EQ(patterns["leader_log"], R"(became leader at term (?<term>\d+))");
  EXPECT_EQ(patterns["state_log"], R"(applied (?<index>\d+) crc=(?<hash>\w+))");
}

TEST(RoleProposals, leave_out_what_a_run_without_faults_violates) {
  const std::string log = "n1 is now leader in term 2\nnew term 5\nnew term 3\n";
  EXPECT_TRUE(propose_roles(manifest_with_roles(""), {{"n1", log}, {"n2", log}}).empty());
}

TEST(RoleProposals, find_a_term_that_precedes_the_role) {
  const auto proposals =
      propose_roles(manifest_with_roles(""), {{"n1", "INFO|term 4: elected leader by 2 of 3\n"},
                                              {"n2", "INFO|term 4: n1 is now leader\n"}});
  ASSERT_EQ(proposals.size(), 1U);
  EXPECT_EQ(proposals.front().pattern, R"(term (?<term>\d+): elected leader)");
}

TEST(RoleProposals, are_not_made_for_several_groups) {
  const std::string leads = "[shard 1] became leader at term 1\n";
  const std::string follows = "[shard 2] became follower at term 1\n";
  const auto count = [](const std::string& first, const std::string& second) {
    return propose_roles(manifest_with_roles(""), {{"n1", first}, {"n2", second}}).size();
  };
  EXPECT_EQ(count(leads, follows), 2U);
  EXPECT_EQ(count(leads + follows, leads + follows), 0U);
  EXPECT_EQ(count(leads + leads, follows + follows), 0U);
}

TEST(RoleProposals, a_position_must_follow_every_change_on_every_node) {
  const auto is_proposed = [](const std::string& second) {
    return !propose_roles(manifest_with_roles(""),
                          {{"n1", "applied 1\napplied 2\n"}, {"n2", second}})
                .empty();
  };
  EXPECT_TRUE(is_proposed("applied 0\napplied 1\n"));
  EXPECT_FALSE(is_proposed("applied 0\n"));
  EXPECT_FALSE(is_proposed("applied 50\napplied 100\n"));
  EXPECT_FALSE(is_proposed(""));
}

TEST(LogWatch, joins_a_line_that_the_runner_has_split_and_drops_one_that_was_cut) {
  LogWatch logs(manifest_with_roles(""));
  std::vector<std::string> lines;
  logs.on_line([&](const NodeName&, const std::string& line) { lines.push_back(line); });
  logs.take_line("n1", "hash 2afaultrig: position 3");
  logs.take_line("n1", "75");
  logs.take_line("n1", "hash 3b" + std::string(cut_line_mark));
  logs.take_line("n1", "hash 4cfaultrig: position 4");
  logs.note_restart("n1");
  logs.take_line("n1", "starting");
  EXPECT_EQ(lines,
            (Properties{"faultrig: position 3", "hash 2a75", "faultrig: position 4", "starting"}));
}

TEST(MembershipOutcome, a_node_that_left_must_also_have_come_back) {
  RunRecord record;
  EXPECT_EQ(membership_outcome(record), MembershipOutcome::not_tried);
  FaultRecord& fault = record.faults.emplace_back();
  fault.family = "membership";
  fault.kind = "leave";
  fault.targets = {"n3"};
  fault.took_effect = true;
  EXPECT_EQ(membership_outcome(record), MembershipOutcome::never_worked);
  record.connected = Time{};
  EXPECT_EQ(membership_outcome(record), MembershipOutcome::worked);
}

}  // namespace
}  // namespace faultrig
