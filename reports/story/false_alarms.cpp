// Lists what could make a correct system look wrong, such as a client's retries, and whether each
// applies to the run.
#include <fmt/format.h>

#include "reports/story/chapters.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

struct UnacknowledgedWrites {
  std::uint64_t failed = 0;
  std::uint64_t unknown = 0;
};

UnacknowledgedWrites count_unacknowledged(const Report& report, const std::optional<Value>& key) {
  UnacknowledgedWrites counts;
  for (const Operation& operation : report.operations) {
    if (operation.outcome == Outcome::ok || (key && operation.key != key)) continue;
    if (only_reads(operation)) continue;  // whether it happened makes no difference
    ++(operation.outcome == Outcome::fail ? counts.failed : counts.unknown);
  }
  return counts;
}

std::string describe_failed_writes(const UnacknowledgedWrites& counts, const std::string& where) {
  if (counts.failed == 0) return fmt::format("no, nothing{} was reported as failed.", where);
  return fmt::format(
      "{}{} reported as failed. If any of these took effect anyway, the client misreported it.",
      counted(counts.failed, "change"), where + (counts.failed == 1 ? " was" : " were"));
}

}  // namespace

ClientCauses client_causes_of(Shape shape) {
  switch (shape) {
    case Shape::phantom_value:
    case Shape::future_value:
      return {false, false};
    case Shape::failed_write:
      return {true, true};  // the first try may have worked, and the retry failed
    case Shape::stale_read:
    case Shape::value_went_back:
    case Shape::lost_write:
    case Shape::double_cas:
      return {false, true};  // a write that is applied again brings an old value back
    default:
      return {};
  }
}

ClientCauses client_causes_of(const Verdict& verdict) {
  if (const auto* const causal = std::get_if<NotCausal>(&verdict.evidence)) {
    return {causal->pattern == "AbortedRead", causal->pattern != "ThinAirRead"};
  }
  const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
  if (broken == nullptr || broken->findings.empty()) return {};
  const std::string& property = broken->findings.front().property;
  const std::string& check = verdict.checker;
  // No request, repeated or misreported, makes two IDs equal or two replicas differ for good.
  if (check == "unique-ids" || property == "disagreement" || property.ends_with("fork")) {
    return {false, false};
  }
  // An element can be taken by a dequeue or a deletion, but not from a set that only grows.
  const bool only_grows =
      check.starts_with("set") || check == "delivery" || check == "exactly-once";
  const bool is_missing =
      property == "lost" || property == "stale" || property == "stalled" || property == "late";
  if (only_grows && is_missing) return {false, false};
  if (check == "durability" && property == "lost") return {true, false};  // a failed deletion
  if (property == "unexpected") return {true, false};
  if (property == "lost write" || property == "came back" || property == "stale") {
    return {false, true};
  }
  return {};
}

std::vector<FalseAlarm> possible_false_alarms(const Report& report, const std::optional<Value>& key,
                                              ClientCauses causes) {
  const std::string where = key ? " on key " + value_words(*key) : "";
  const UnacknowledgedWrites counts = count_unacknowledged(report, key);
  std::vector<FalseAlarm> alarms;
  if (causes.misreported_failure) {
    alarms.push_back({"Wrong error codes", describe_failed_writes(counts, where)});
  }
  if (counts.unknown > 0) {
    alarms.push_back({"Timeouts", fmt::format("no, {}{} with an unknown outcome may take effect at "
                                              "any time or never, and the check allows for that.",
                                              counted(counts.unknown, "change"), where)});
  }
  if (report.record == nullptr) {
    alarms.push_back({"Order",
                      "the events in the file must be in their true order. If several recordings "
                      "were merged, their clocks must have been in sync."});
  } else {
    alarms.push_back(
        {"Clocks",
         "no, one recorder saw all events, so the check does not rely on the nodes' clocks."});
  }
  // faultrig's own clients, those of a simulation and of a bundled system, never retry.
  const RunRecord* const record = report.record;
  const bool has_user_clients =
      record == nullptr || (!record->simulation && (record->plan.has_own_system() ||
                                                    record->plan.client_options.has("command")));
  if (causes.retry && has_user_clients) {
    alarms.push_back({"Client retries",
                      "a client library that retries requests automatically can cause the same "
                      "result. Check its settings."});
  }
  return alarms;
}

}  // namespace faultrig
