#include "checkers/history/found_lines.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/jepsen_log.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/timeline.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

enum class LineKind { none, operation, old_console, limo, row, access };

// A line and what there is of a history in it, which may be something that only looks like it.
struct SeenLine {
  LineKind kind = LineKind::none;
  std::string_view text;
  bool is_sure = true;  // such a line shows the format
};

// Removes Markdown's backticks: a fence may share its line with an operation, or each line is code.
std::string_view in_no_backticks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of('`'), text.size()));
  const std::string_view trimmed_end = without_blanks(text);
  const std::size_t last = trimmed_end.find_last_not_of('`');
  return last + 1 == trimmed_end.size() ? text : trimmed_end.substr(0, last + 1);
}

// `3 :invoke :cas`, from the process on.
std::string_view operation_in(std::string_view line) {
  std::string_view rest = line;
  std::string_view last = take_word(rest);
  while (!last.empty()) {
    const std::string_view word = take_word(rest);
    const bool names_f = without_blanks(rest).starts_with(':');
    if (word.starts_with(':') && names_f && event_type_from(word.substr(1))) {
      const std::string_view text =
          line.substr(static_cast<std::size_t>(last.data() - line.data()));
      return in_no_backticks(text);
    }
    last = word;
  }
  return {};
}

// `INFO  jepsen.util - 3 :invoke`, from INFO on.
std::string_view old_console_in(std::string_view line) {
  const std::size_t logger = line.find("jepsen.util -");
  const std::size_t level = logger == line.npos ? line.npos : line.rfind("INFO", logger);
  if (level == line.npos || !without_blanks(line.substr(level + 4, logger - level - 4)).empty()) {
    return {};
  }
  return line.substr(level);
}

SeenLine limo_in(std::string_view line) {
  for (const std::string_view word : {"] call", "] return"}) {
    const std::size_t at = line.find(word);
    const std::size_t opening = at == line.npos ? at : line.rfind('[', at);
    if (opening != line.npos && whole<std::int64_t>(line.substr(opening + 1, at - opening - 1))) {
      return {LineKind::limo, line.substr(opening), true};
    }
  }
  const std::size_t mark = line.find("@object");
  const std::size_t comment = mark == line.npos ? mark : line.rfind('#', mark);
  if (comment != line.npos) return {LineKind::limo, line.substr(comment), true};
  // `[1] dance`
  const std::string_view text = without_blanks(line);
  const std::size_t closing = text.find("] ");
  const bool is_thread = text.starts_with('[') && closing != text.npos &&
                         whole<std::int64_t>(text.substr(1, closing - 1)).has_value();
  return is_thread ? SeenLine{LineKind::limo, line, false} : SeenLine{};
}

bool is_row(std::string_view line) {
  if (is_named_row(line)) return true;
  std::string_view rest = line;
  const std::string_view process = take_word(rest);
  return process.size() > 1 && process[0] == 'p' && whole<std::int64_t>(process.substr(1)) &&
         without_blanks(rest).starts_with('|');
}

// r(1,5,0,3), r 1 5, [x:=5 y==7]
bool is_access(std::string_view line) {
  const std::string_view text = without_blanks(line);
  if (text.starts_with("r(") || text.starts_with("w(")) {
    return std::count(text.begin(), text.end(), ',') == 3 && text.ends_with(')');
  }
  if (text.starts_with('[')) {
    const std::size_t sign = std::min(text.find(":="), text.find("=="));
    return sign != text.npos && text.find_first_of("\"{(") > sign && text.find(']') != text.npos;
  }
  std::string_view rest = text;
  const std::string_view word = take_word(rest);
  if (word != "r" && word != "w") return false;
  const std::string_view key = take_word(rest), value = take_word(rest);
  return !key.empty() && !value.empty() && without_blanks(rest).empty();
}

// `p1 --read 1--|`
bool looks_like_row(std::string_view line) {
  std::string_view rest = line;
  const std::string_view process = take_word(rest);
  return process.size() > 1 && process[0] == 'p' && whole<std::int64_t>(process.substr(1)) &&
         rest.find("--") != rest.npos;
}

// `r(1,5,0)`, `r 1`, `q 1 5`, `[x=5]`
bool looks_like_access(std::string_view line) {
  const std::string_view text = without_blanks(line);
  if (text.starts_with("r(") || text.starts_with("w(")) return true;
  if (text.starts_with('[')) return text.find('=') != text.npos;
  std::string_view rest = text;
  return take_word(rest).size() == 1 && is_ascii_letter(text[0]) &&
         whole<std::int64_t>(take_word(rest)).has_value();
}

SeenLine seen_in(std::string_view line) {
  if (const std::string_view text = old_console_in(line); !text.empty()) {
    return {LineKind::old_console, text, true};
  }
  if (jepsen_line_in(line) && !without_blanks(line).ends_with('`'))
    return {LineKind::operation, line, true};
  if (const std::string_view text = operation_in(line); !text.empty()) {
    return {LineKind::operation, text, true};
  }
  if (const SeenLine seen = limo_in(line); seen.kind == LineKind::limo) return seen;
  if (looks_like_operation(line)) return {LineKind::operation, line, false};
  if (is_row(line)) return {LineKind::row, line, true};
  if (is_access(line)) return {LineKind::access, line, true};
  if (looks_like_row(line)) return {LineKind::row, line, false};
  if (looks_like_access(line)) return {LineKind::access, line, false};
  return {};
}

HistoryFormat format_of(LineKind kind) {
  switch (kind) {
    case LineKind::old_console:
      return HistoryFormat::etcd_log;
    case LineKind::limo:
      return HistoryFormat::limo;
    case LineKind::row:
      return HistoryFormat::drawing;
    case LineKind::access:
      return HistoryFormat::sessions;
    case LineKind::none:
    case LineKind::operation:
      break;
  }
  return HistoryFormat::jepsen_log;
}

// What stands between the lines of a drawing or of sessions belongs to them, or is refused.
bool keeps_what_is_between(LineKind kind) {
  return kind == LineKind::row || kind == LineKind::access;
}

}  // namespace

std::optional<FoundLines> find_lines(std::string_view text) {
  std::vector<std::string_view> lines;
  std::vector<SeenLine> seen;
  std::array<std::size_t, 6> counts{};
  bool is_whole = true;
  while (!text.empty()) {
    lines.push_back(take_line(text, is_whole));
    seen.push_back(seen_in(lines.back()));
    counts[static_cast<std::size_t>(seen.back().kind)] += seen.back().is_sure;
  }
  counts[0] = 0;
  const auto most = std::max_element(counts.begin(), counts.end());
  if (*most == 0) return std::nullopt;
  const auto kind = static_cast<LineKind>(most - counts.begin());
  const auto is_of_kind = [&](const SeenLine& line) { return line.kind == kind; };
  const auto first =
      static_cast<std::size_t>(std::find_if(seen.begin(), seen.end(), is_of_kind) - seen.begin());
  const auto behind_last =
      static_cast<std::size_t>(seen.rend() - std::find_if(seen.rbegin(), seen.rend(), is_of_kind));
  FoundLines found{format_of(kind), {}, {}};
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool is_between = i > first && i < behind_last;
    const bool is_head = kind == LineKind::row && i < first && first - i <= 3 &&
                         without_blanks(lines[i]).starts_with("check ");
    if (is_of_kind(seen[i])) {
      found.text += seen[i].text;
      found.lines.push_back(static_cast<std::int64_t>(i) + 1);
    } else if (is_head || (is_between && keeps_what_is_between(kind))) {
      found.text += lines[i];
    }
    if (i + 1 < lines.size() || is_whole) found.text += '\n';
  }
  return found;
}

}  // namespace faultrig
