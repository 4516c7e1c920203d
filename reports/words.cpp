#include "reports/words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/history/shown_text.hpp"
#include "harness/faults/fault_catalog.hpp"

namespace faultrig {

std::string seconds(Time time) {
  const auto milliseconds = std::chrono::round<std::chrono::milliseconds>(time).count();
  const char* sign = milliseconds < 0 ? "-" : "";
  const auto magnitude = milliseconds < 0 ? -milliseconds : milliseconds;
  return fmt::format("{}{}.{:03} s", sign, magnitude / 1000, magnitude % 1000);
}

std::string seconds_between(Time from, Time to) {
  using std::chrono::milliseconds;
  return seconds(std::chrono::round<milliseconds>(to) - std::chrono::round<milliseconds>(from));
}

std::string until(const std::optional<Time>& time) { return time ? seconds(*time) : "the end"; }

std::string counted(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string listed(const std::vector<std::string>& words) {
  if (words.empty()) return "nothing";
  if (words.size() == 1) return words.front();
  return fmt::format("{} and {}", fmt::join(words.begin(), words.end() - 1, ", "), words.back());
}

std::string value_words(const Value& value) {
  return value.is_nil() ? "nil" : shown(value.to_string(), longest_value);
}

std::string capital(std::string text) {
  const std::string first = text.substr(0, text.find(' '));
  const bool is_name = first.find_first_of("0123456789") != std::string::npos ||  // "n1"
                       first.find('.') < first.size() - 1 ||                      // "txn.vote"
                       text.starts_with(first + " logged ");                      // a service
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z' && !is_name) {
    text[0] = static_cast<char>(text[0] - 'a' + 'A');
  }
  return text;
}

std::string without_asides(std::string text) {
  while (text.ends_with(')')) {
    const std::size_t begin = text.rfind(" (");
    if (begin == std::string::npos || begin == 0) break;
    text.resize(begin);
  }
  return text;
}

std::string statistic_words(const std::string& name, const std::string& figure) {
  return fmt::format("{} {}", figure, name == "struck" ? "injected" : name);
}

std::string check_title(const std::string& check) {
  return check == "judge" ? "check_history" : check;
}

std::string verdict_word(Validity validity) {
  switch (validity) {
    case Validity::valid:
      return "VALID";
    case Validity::unknown:
      return "UNKNOWN";
    case Validity::invalid:
      return "INVALID";
  }
  return "?";
}

Time ended_at(const Operation& operation) {
  return operation.complete_time.value_or(operation.invoke_time);
}

std::string fault_clause(const FaultRecord& fault) {
  const std::string who = listed(fault.targets);
  const std::string was = fault.targets.size() == 1 ? "was" : "were";
  const std::string when = fmt::format("from {} to {}", seconds(fault.started), until(fault.ended));
  const FaultDescription* known = find_fault(fault.kind);
  if (fault.kind == "restart" && fault.targets.size() == 1) {
    return fmt::format("{} was killed and restarted at {}", who, seconds(fault.started));
  }
  if (known != nullptr && !known->phrases.state.empty()) {
    return fmt::format("{} {} {} {}", who, was, known->phrases.state, when);
  }
  return fmt::format("{} {}: {}", fault.kind, when, fault.detail);
}

std::string evidence_words(const FaultRecord& fault) {
  const std::vector<FaultEvidence>& all = fault.evidence;
  if (all.empty()) return "";
  const FaultEvidence& first = all.front();
  // What was seen of all targets comes first and sums up the rest.
  if (all.size() == 1 || first.target.empty()) return to_text(first);
  const bool are_alike = std::ranges::all_of(all, [&](const FaultEvidence& seen) {
    return !seen.target.empty() && seen.what == first.what;
  });
  if (are_alike) return fmt::format("{} nodes: {} each", all.size(), first.what);
  const auto lost = std::ranges::find_if(all, shows_lost_writes);
  return fmt::format("{}; and {} more", to_text(lost == all.end() ? first : *lost), all.size() - 1);
}

bool in_force(const FaultRecord& fault, Time from, Time to) {
  return fault.started <= to && (!fault.ended || *fault.ended >= from);
}

std::string why_unmeasured(const RunRecord& record) {
  if (record.connected && record.recovered) return "";
  if (record.interrupted) return "the run was interrupted";
  if (!record.saw_enough.empty()) return "the run ended at its first violation";
  if (record.environment_error) return "an environment error ended the run before that";
  const bool none_runs =
      !record.nodes.empty() &&
      std::all_of(record.nodes.begin(), record.nodes.end(),
                  [](const NodeRecord& node) { return !node.down_at_end.empty(); });
  return none_runs && record.connectivity.pairs == 0 ? "no node ran after healing" : "";
}

std::string wrapped(std::string_view text, std::string_view indent, std::size_t width) {
  std::string out, line(indent);
  bool is_empty = true;
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = text.find(' ', at);
    if (end == std::string_view::npos) end = text.size();
    const std::string_view word = text.substr(at, end - at);
    if (!is_empty && line.size() + 1 + word.size() > width) {
      out += line + "\n";
      line = indent;
      is_empty = true;
    }
    if (!is_empty) line += ' ';
    line += word;
    is_empty = false;
    at = end + 1;
  }
  return out + line + "\n";
}

}  // namespace faultrig
