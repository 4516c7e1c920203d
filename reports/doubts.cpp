#include <fmt/format.h>

#include "reports/chapters.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

struct Doubtful {
  std::uint64_t failed = 0;
  std::uint64_t unknown = 0;
};

Doubtful count_doubtful(const Report& report, const std::optional<Value>& key) {
  Doubtful counts;
  for (const Operation& operation : report.operations) {
    if (operation.outcome == Outcome::ok || (key && operation.key != key)) continue;
    if (only_reads(operation)) continue;  // whether it happened makes no difference
    ++(operation.outcome == Outcome::fail ? counts.failed : counts.unknown);
  }
  return counts;
}

std::string about_failures(const Doubtful& counts, const std::string& where) {
  if (counts.failed == 0) return fmt::format("no, nothing{} was reported as failed.", where);
  return fmt::format(
      "{}{} reported as failed. If any of these took effect anyway, the client misreported it.",
      counted(counts.failed, "change"), where + (counts.failed == 1 ? " was" : " were"));
}

}  // namespace

std::vector<FalseAlarm> doubts_about(const Report& report, const std::optional<Value>& key) {
  const std::string where = key ? " on key " + value_words(*key) : "";
  const Doubtful counts = count_doubtful(report, key);
  std::vector<FalseAlarm> doubts = {{"Wrong error codes", about_failures(counts, where)}};
  if (counts.unknown > 0) {
    doubts.push_back({"Timeouts", fmt::format("no, {}{} with an unknown outcome may take effect at "
                                              "any time or never, and the check allows for that.",
                                              counted(counts.unknown, "change"), where)});
  }
  if (report.record == nullptr) {
    doubts.push_back({"Order",
                      "the events in the file must be in their true order. If several recordings "
                      "were merged, their clocks must have been in sync."});
  } else {
    doubts.push_back(
        {"Clocks", "no, one recorder saw all events, so the nodes' clocks do not matter."});
  }
  const bool is_simulated = report.record != nullptr && report.record->simulation.has_value();
  if (!is_simulated) {
    doubts.push_back({"Client retries",
                      "a client library that retries requests automatically can cause the same "
                      "result. Check its settings."});
  }
  return doubts;
}

}  // namespace faultrig
