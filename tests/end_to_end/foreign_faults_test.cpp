// What the nemesis of another tool says, as faults with a beginning and an end.
#include "cli/foreign_faults.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace faultrig::end_to_end {
namespace {

// "kill 1-4" for each fault, "kill 1-" while it is active at the end. An event a word.
std::string faults_of(const std::vector<std::string>& words) {
  std::vector<NemesisEvent> events;
  for (const std::string& word : words) {
    const auto at = static_cast<std::int64_t>(events.size());
    events.push_back({"nemesis", word, {}, Time(at), at + 1});
  }
  std::string text;
  for (const FaultRecord& fault : faults_of_nemesis(events)) {
    text += fmt::format("{} {}-{};", fault.kind, fault.started.count(),
                        fault.ended ? std::to_string(fault.ended->count()) : "");
  }
  return text;
}

TEST(ForeignFaults, last_from_what_begins_them_to_what_undoes_them) {
  EXPECT_EQ(faults_of({"start", "start", "stop", "stop"}), "start 0-3;");
  EXPECT_EQ(faults_of({"start", "stop", "start"}), "start 0-1;start 2-;");
  EXPECT_EQ(faults_of({"start-partition", "kill", "stop-partition", "start"}),
            "start-partition 0-2;kill 1-3;");
  EXPECT_EQ(faults_of({"pause", "pause", "resume", "resume"}), "pause 0-3;");
  EXPECT_EQ(faults_of({"bump-clock", "strobe-clock", "reset-clock"}),
            "bump-clock 0-2;strobe-clock 1-2;");
  EXPECT_EQ(faults_of({"partition", "heal"}), "partition 0-1;");
}

TEST(ForeignFaults, nothing_is_made_up) {
  EXPECT_EQ(faults_of({"stop", "stop-partition", "resume"}), "") << "undone once more at the end";
  EXPECT_EQ(faults_of({"check-offsets", "check-offsets"}), "check-offsets 0-1;");
}

}  // namespace
}  // namespace faultrig::end_to_end
