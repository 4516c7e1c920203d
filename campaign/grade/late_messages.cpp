#include "campaign/grade/late_messages.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "checkers/history/shown_text.hpp"
#include "reports/page/story_card.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr Duration min_lateness = std::chrono::milliseconds(30);
constexpr std::size_t max_late_messages = 3, max_late_fields = 8, max_late_text = 40;

struct LateMessage {
  const LoggedMessage* message;
  Time arrived;
  Duration lateness;  // how much later the newest message before it was sent
};

// Without the kits' own fields.
std::string late_message_text(const Value& body) {
  std::vector<std::string> fields;
  const std::function<void(const Value&)> collect = [&](const Value& value) {
    if (!value.is_map()) return;
    for (const auto& [name, field] : value.as_map()) {
      if (name == "type" || name == "msg_id" || name == "in_reply_to" || name == "gob") continue;
      collect(field);
      if (field.is_map() || fields.size() == max_late_fields) continue;
      fields.push_back(shown(name, max_late_text) + " " + shown(field.to_string(), max_late_text));
    }
  };
  collect(body);
  const std::string type = shown(body.string_or("type", "a message"), max_late_text);
  return fields.empty() ? type : fmt::format("{} ({})", type, fmt::join(fields, ", "));
}

std::vector<LateMessage> overtaken_messages(const MessageLog& log) {
  std::vector<LateMessage> all;
  for (const LoggedMessage& message : log.messages()) {
    const bool is_between_nodes = !message.from.starts_with('c') && !message.to.starts_with('c');
    if (message.arrived && is_between_nodes) all.push_back({&message, *message.arrived, {}});
  }
  std::ranges::stable_sort(all, {}, &LateMessage::arrived);
  std::map<std::string, Time> newest;  // by receiver
  for (LateMessage& one : all) {
    Time& sent = newest[one.message->to];
    sent = std::max(sent, one.message->sent);
    one.lateness = sent - one.message->sent;
  }
  std::erase_if(all, [](const LateMessage& one) { return one.lateness < min_lateness; });
  return all;
}

}  // namespace

std::vector<std::string> late_messages(const MessageLog& log) {
  std::vector<LateMessage> late = overtaken_messages(log);
  std::ranges::stable_sort(late, std::greater<>(), &LateMessage::lateness);
  std::set<std::string> seen;
  std::vector<LateMessage> chosen;
  for (const LateMessage& one : late) {
    if (chosen.size() == max_late_messages) break;
    const LoggedMessage& message = *one.message;
    const std::string text = late_message_text(message.message.wire_body());
    if (seen.insert(message.from + message.to + text).second) chosen.push_back(one);
  }
  std::ranges::stable_sort(chosen, {}, &LateMessage::arrived);
  std::vector<std::string> sentences;
  sentences.reserve(chosen.size());
  for (const LateMessage& one : chosen) {
    const LoggedMessage& message = *one.message;
    sentences.push_back(fmt::format(
        "A late message: at {}, after newer messages, {} received {}, which {} had sent at {}.",
        seconds(one.arrived), message.to, late_message_text(message.message.wire_body()),
        message.from, seconds(message.sent)));
  }
  return sentences;
}

std::vector<std::string> late_messages(const Runner& runner, const JudgedRun& run) {
  const std::optional<ReadySimulation>& simulation = runner.experiment().simulation;
  if (!simulation || run.record.interrupted) return {};
  const std::optional<Time> until = messages_wanted_until(report_of(run));
  const auto log = until ? messages_again(*simulation, run.record, *until) : std::nullopt;
  return log ? late_messages(*log) : std::vector<std::string>();
}

}  // namespace faultrig
