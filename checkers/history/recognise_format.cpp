// Which format a text is in, by looking at it (any_history.hpp).
#include <algorithm>

#include "checkers/history/any_history.hpp"
#include "checkers/history/jepsen_log.hpp"
#include "checkers/history/session_histories.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/timeline.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

// #{...}, #_, #jepsen.history.Op{...} and the like, where # begins no comment.
bool is_tagged(std::string_view text) {
  if (text.size() < 2 || text[0] != '#') return false;
  if (text[1] == '{' || text[1] == '_') return true;
  const std::size_t end = text.find_first_of(" \t\r\n{[\"", 1);
  return end != text.npos && end > 1 && (text[end] == '{' || text[end] == '[');
}

// Without leading blanks, and without comment lines: # of LiMo logs and drawings, ; of EDN.
std::string_view without_comments(std::string_view text) {
  while (true) {
    const std::size_t begin = text.find_first_not_of(" \t\r\n");
    if (begin == std::string_view::npos) return {};
    text.remove_prefix(begin);
    const bool is_comment = text[0] == ';' || (text[0] == '#' && !is_tagged(text)) ||
                            strings::first_line(text).find("@object") != text.npos;
    if (!is_comment) return text;
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return {};
    text.remove_prefix(end);
  }
}

// `INFO  jepsen.util - 3 :invoke`: later versions say more between the first two words.
bool is_old_console(std::string_view line) {
  const std::string_view before = line.substr(0, line.find("jepsen.util"));
  return before.size() < line.size() && without_blanks(before).ends_with("INFO");
}

std::optional<HistoryFormat> format_of_maps(std::string_view text) {
  const std::size_t inside = text.find_first_not_of("[( \t\r\n");
  const std::string_view content = inside == text.npos ? std::string_view() : text.substr(inside);
  if (is_tagged(content) || content.starts_with(';')) return HistoryFormat::edn;
  // An empty list is a history without events.
  if (content.starts_with(']') || content.starts_with(')')) return HistoryFormat::edn;
  if (!content.starts_with('{')) return std::nullopt;
  const std::size_t key = content.find_first_not_of(" \t\r\n", 1);
  if (key == content.npos) return std::nullopt;
  if (content[key] != '"') return HistoryFormat::edn;
  const std::string_view first = content.substr(0, content.find('}'));
  const bool is_ours = text.starts_with('{') && first.find("\"index\"") != first.npos &&
                       first.find("\"time\"") != first.npos;
  return is_ours ? HistoryFormat::jsonl : HistoryFormat::json;
}

}  // namespace

std::optional<HistoryFormat> recognise_format(std::string_view whole) {
  const std::string_view text = without_comments(whole);
  const std::string_view line = strings::first_line(text);
  if (text.empty()) return std::nullopt;
  if (is_named_row(line) || line.starts_with("check ") ||
      (line.starts_with('p') && line.find('|') != line.npos)) {
    return HistoryFormat::drawing;
  }
  if (looks_like_sessions(text)) return HistoryFormat::sessions;
  std::string_view words = line;
  if (take_word(words) == "INFO" && take_word(words) == "jepsen.util") {
    return HistoryFormat::etcd_log;
  }
  if (line.find("] call ") != line.npos) return HistoryFormat::limo;
  if (const auto format = format_of_maps(text)) return format;
  const auto operation = jepsen_line_in(line);
  if (operation && !operation->is_logged) return HistoryFormat::jepsen_log;
  const std::string_view logged = operation ? line : first_logged_operation(text);
  if (!logged.empty()) {
    return is_old_console(logged) ? HistoryFormat::etcd_log : HistoryFormat::jepsen_log;
  }
  return std::nullopt;
}

}  // namespace faultrig
