#include "reports/page_payload.hpp"

#include <algorithm>
#include <chrono>
#include <set>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/archives.hpp"
#include "reports/page_columns.hpp"
#include "reports/page_packing.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t longest_payload_text = 400;

Value seconds_value(Time time) { return {std::chrono::duration<double>(time).count()}; }
Value seconds_value(const std::optional<Time>& time) {
  return time ? seconds_value(*time) : Value();
}

Value text_list(const std::vector<std::string>& all) {
  Value::List list;
  list.reserve(all.size());
  for (const std::string& text : all) list.emplace_back(shown(text, longest_payload_text));
  return {std::move(list)};
}

Value faults_of(const RunRecord& record) {
  Value::List faults;
  for (const FaultRecord& fault : record.faults) {
    faults.push_back(Value::map({{"id", fault.id},
                                 {"family", fault.family},
                                 {"kind", shown(fault.kind, longest_payload_text)},
                                 {"detail", shown(fault.detail, longest_payload_text)},
                                 {"targets", text_list(fault.targets)},
                                 {"from", seconds_value(fault.started)},
                                 {"to", seconds_value(fault.ended)},
                                 {"bit", fault.took_effect}}));
  }
  return {std::move(faults)};
}

Value broken_in(const RunRecord& record) {
  Value::List all;
  for (const BrokenInvariant& broken : record.broken_invariants) {
    if (!broken.events.empty()) {  // the first event of a conflict is half of its proof
      const BrokenInvariant::LoggedEvent& first = broken.events.front();
      all.push_back(Value::map(
          {{"at", seconds_value(first.at)},
           {"node", first.node},
           {"property", shown(broken.property, longest_payload_text)},
           {"what", shown(first.node + " logged " + first.words, longest_payload_text)}}));
    }
    all.push_back(Value::map({{"at", seconds_value(broken.at)},
                              {"node", broken.node},
                              {"property", shown(broken.property, longest_payload_text)},
                              {"what", shown(broken.what, longest_payload_text)}}));
  }
  return {std::move(all)};
}

Value clocks_of(const RunRecord& record) {
  Value::List readings;
  for (const ClockReading& reading : record.clocks) {
    Value::Map offsets;
    for (const auto& [node, offset] : reading.offsets)
      offsets.emplace_back(node, seconds_value(offset));
    readings.push_back(
        Value::map({{"at", seconds_value(reading.at)}, {"offsets", Value(std::move(offsets))}}));
  }
  return {std::move(readings)};
}

Value leaders_in(const NodeLogs& logs) {
  Value::List all;
  for (const LeaderChange& change : logs.leaders) {
    all.push_back(Value::map(
        {{"at", seconds_value(change.at)}, {"node", change.node}, {"term", change.term}}));
  }
  return {std::move(all)};
}

// In columns, since there are many.
Value logs_of(const NodeLogs& logs) {
  Value::List times, nodes, texts;
  for (const LogLine& line : logs.lines) {
    times.push_back(seconds_value(line.at));
    nodes.emplace_back(line.node);
    texts.emplace_back(shown(line.text, longest_payload_text));
  }
  return Value::map({{"at", Value(std::move(times))},
                     {"node", Value(std::move(nodes))},
                     {"text", Value(std::move(texts))},
                     {"left_out", logs.left_out}});
}

// Event indices of the operations that show something wrong.
Value proof_of(const std::vector<Chapter>& chapters) {
  std::set<std::int64_t> events;
  for (const Chapter& chapter : chapters) {
    if (chapter.validity != Validity::invalid) continue;
    for (const Operation& operation : chapter.operations) events.insert(operation.invoked_at);
    events.insert(chapter.others.begin(), chapter.others.end());
    for (const Sentence& line : chapter.steps) {
      events.insert(line.operations.begin(), line.operations.end());
    }
  }
  return {Value::List(events.begin(), events.end())};
}

Value impossible_of(const std::vector<Chapter>& chapters) {
  Value::List events;
  for (const Chapter& chapter : chapters) {
    if (chapter.impossible >= 0) events.emplace_back(chapter.impossible);
  }
  return {std::move(events)};
}

Value::Map facts_of(const Report& report, const std::vector<Chapter>& chapters) {
  const bool is_timed = report.operations.empty() || has_times(report.operations.front());
  const bool by_line =
      !report.operations.empty() && invocation_place(report.operations.front()).starts_with("line");
  Value::Map facts{{"format", 1},
                   {"count", report.operations.size()},
                   {"has_times", is_timed},
                   {"by_line", by_line},
                   {"proof", proof_of(chapters)},
                   {"impossible", impossible_of(chapters)}};
  if (report.logs != nullptr && !report.logs->lines.empty()) {
    facts.emplace_back("logs", logs_of(*report.logs));
    facts.emplace_back("leaders", leaders_in(*report.logs));
  }
  if (report.record == nullptr) return facts;
  std::vector<std::string> nodes;
  for (const NodeRecord& node : report.record->nodes) nodes.push_back(node.name);
  facts.emplace_back("all_nodes", text_list(nodes));
  facts.emplace_back("faults", faults_of(*report.record));
  facts.emplace_back("broken", broken_in(*report.record));
  facts.emplace_back("clocks", clocks_of(*report.record));
  facts.emplace_back("healed", seconds_value(report.record->healed));
  facts.emplace_back("ended", seconds_value(report.record->ended));
  return facts;
}

std::string length_word(std::size_t length) {
  std::string word;
  for (unsigned shift = 0; shift < 32; shift += 8) {
    word += static_cast<char>(length >> shift & 255U);
  }
  return word;
}

}  // namespace

std::string page_payload(const Report& report, const std::vector<Chapter>& chapters) {
  PageColumns columns = columns_of(report.operations);
  Value::Map facts = facts_of(report, chapters);
  facts.emplace_back("nanoseconds", columns.nanoseconds);
  facts.emplace_back("short_texts", columns.has_short_texts);
  facts.emplace_back("kinds", text_list(columns.kinds));
  facts.emplace_back("keys", text_list(columns.keys));
  facts.emplace_back("nodes", text_list(columns.nodes));
  facts.emplace_back("processes", text_list(columns.processes));
  facts.emplace_back("texts", text_list(columns.texts));
  Value::List lengths;
  for (const auto& [name, bytes] : columns.columns) {
    lengths.push_back(Value::list({Value(name), Value(bytes.size())}));
  }
  facts.emplace_back("columns", Value(std::move(lengths)));
  const std::string json = to_json(Value(std::move(facts)));
  std::string bytes = length_word(json.size()) + json;
  for (const auto& [name, column] : columns.columns) bytes += column;
  return to_base64(gzipped(bytes));
}

}  // namespace faultrig
