#include "checkers/history/pasted/wrapped_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "checkers/history/any_history.hpp"
#include "checkers/history/event.hpp"
#include "checkers/history/imports/format_readers.hpp"
#include "checkers/history/imports/jepsen_log.hpp"
#include "checkers/history/imports/lincheck_table.hpp"
#include "checkers/history/imports/session_histories.hpp"
#include "checkers/history/pasted/cleanup.hpp"
#include "checkers/history/pasted/found_maps.hpp"
#include "checkers/history/pasted/found_table.hpp"
#include "checkers/history/pasted/history_boundaries.hpp"
#include "checkers/history/pasted/no_history.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/timeline.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {

// Sorts completions by index, if each has a unique one and the times do not disagree. Completions
// that were collected by hand or printed by Elle may come in any order, whereas a file that also
// has invocations must be in order. Cost: O(n log n).
void order_by_index(std::vector<FoundMap>& events, const std::string& source,
                    std::vector<std::string>& warnings);

// Elle names one transaction in every cycle that it is part of.
void drop_repeated(std::vector<FoundMap>& events);

// The lines of a line-based history, without their prefixes and the surrounding text:
//
//   3  :invoke  :cas  [2 4]            Jepsen's history.txt
//   INFO  jepsen.util - 3 :invoke ...  its console of 2014
//   [1] call enq(5)                    LiMo
//   p0  |---write 1---|                a drawing
//   r(1,5,0,3)   r 1 5   [x:=5]        sessions
//
// A malformed line that resembles an operation is kept, so that the parser rejects it.
struct FoundLines {
  HistoryFormat format = HistoryFormat::jepsen_log;
  std::string text;                 // all other lines are empty
  std::vector<std::int64_t> lines;  // the numbers of the lines with operations
};

// Extracts a line-based history. Returns nullopt if there is none. Cost: linear.
std::optional<FoundLines> find_lines(std::string_view text);

namespace {

std::int64_t index_of(const FoundMap& one) { return one.map.integer_or("index", -1); }

bool is_before(const FoundMap& a, const FoundMap& b) { return index_of(a) < index_of(b); }

// Within a second, since they may come from several clocks.
bool times_agree(const std::vector<FoundMap>& events) {
  constexpr std::int64_t second = 1'000'000'000;
  std::int64_t latest = -1;
  for (const FoundMap& one : events) {
    const std::int64_t time = one.map.integer_or("time", -1);
    if (time >= 0 && time < latest - second) return false;
    latest = std::max(latest, time);
  }
  return true;
}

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

using Histories = std::vector<AnyHistory>;

constexpr std::size_t max_histories = 1000;  // in one text
constexpr const char* too_many = "this text appears to contain more than 1,000 histories";

// Elle shows only completions, and names the invocations on which a real-time edge depends.
void add_stated_invocations(std::vector<FoundMap>& events) {
  if (!std::ranges::is_sorted(events, is_before)) return;
  std::vector<FoundMap> invocations;
  for (const FoundMap& one : events) {
    if (one.invoked_at < 0 || one.invoked_at >= index_of(one)) continue;
    Value::Map fields = {{"type", "invoke"}, {"index", one.invoked_at}};
    for (const char* name : {"process", "f", "value"}) {
      if (const Value* field = one.map.find(name)) fields.emplace_back(name, *field);
    }
    invocations.push_back({Value(std::move(fields)), one.line, one.is_edn, false, true});
  }
  events.insert(events.end(), invocations.begin(), invocations.end());
  std::ranges::stable_sort(events, is_before);
}

AnyHistory read_maps(std::vector<FoundMap> events, const std::string& source,
                     const ReadOptions& options) {
  AnyHistory result{HistoryFormat::json, {}, {}, {}, {}, {}, {}, true, {}};
  if (events.front().is_edn) result.format = HistoryFormat::edn;
  result.is_excerpt = events.front().is_named;
  order_by_index(events, source, result.warnings);
  if (result.is_excerpt) add_stated_invocations(events);
  MapEvents maps(source, record_options(options));
  for (const FoundMap& one : events) maps.add(one.map, one.line);
  finish_maps(maps, options, result);
  if (result.is_excerpt) result.skipped.add("the transactions that Elle's explanation omits", 0);
  return result;
}

std::string name_of_part(const std::string& name, std::int64_t line) {
  return name.empty() ? fmt::format("from line {}", line)
                      : fmt::format("{}, from line {}", name, line);
}

class WrappedText {
 public:
  WrappedText(std::string_view text, const std::string& source, const ReadOptions& options,
              std::optional<HistoryError> refusal)
      : text_(text), source_(source), options_(options), refusal_(std::move(refusal)) {
    plain_ = without_line_prefixes(text);
  }

  Histories read() {
    for (const auto reader :
         {&WrappedText::read_lincheck_results, &WrappedText::read_events, &WrappedText::read_rows,
          &WrappedText::read_sessions_in_json, &WrappedText::read_lines}) {
      for (const std::string_view text : {std::string_view(plain_), text_}) {
        if (Histories found = tried(reader, text); !found.empty()) return found;
        if (plain_ == text_) break;
      }
      // What has events and cannot be read is no history of another kind.
      if (has_events_) break;
    }
    if (has_events_ || (refusal_ && options_.format)) throw HistoryError(*refusal_);
    throw HistoryError(source_, 1, why_no_history(text_));
  }

 private:
  using Reader = Histories (WrappedText::*)(std::string_view);

  Histories tried(Reader reader, std::string_view text) {
    try {
      return (this->*reader)(text);
    } catch (const HistoryError& error) {
      has_events_ = true;
      if (!refusal_ || error.line > refusal_->line) refusal_ = error;
    }
    return {};
  }

  bool is_asked_for(std::initializer_list<HistoryFormat> formats) const {
    return !options_.format ||
           std::find(formats.begin(), formats.end(), *options_.format) != formats.end();
  }

  Histories read_lincheck_results(std::string_view text) {
    if (!is_asked_for({HistoryFormat::lincheck})) return {};
    return read_lincheck_tables(text, source_, options_.model);
  }

  Histories read_events(std::string_view text) {
    using enum HistoryFormat;
    if (!is_asked_for({jsonl, json, edn})) return {};
    if (!options_.format && begins_with_table(text)) return {};
    FoundMaps found = find_maps(text, source_);
    if (found.events.empty()) return {};
    const bool is_ours_alone = found.is_bare && refusal_ && is_spelled_as_ours(text);
    std::vector<std::string> warnings;
    if (found.is_elle) drop_repeated(found.events);
    if (!found.is_elle && found.first_dropped > 0) {
      warnings.push_back(fmt::format("{}:{}: other text among the events was ignored", source_,
                                     found.first_dropped));
    }
    if (found.commented_line > 0) {
      warnings.push_back(commented_out_warning(source_, found.commented_line));
    }
    if (found.cut_off_line > 0) warnings.push_back(cut_off_warning(source_, found.cut_off_line));
    const bool lacks_a_record = found.cut_off_line > 0 && is_record(found.events.back().map);
    Histories histories = one_by_one(std::move(found.events), std::move(warnings));
    if (lacks_a_record) {
      histories.back().skipped.add("a truncated record", found.cut_off_line,
                                   SkippedInput::Risk::explains_anomaly);
    }
    for (AnyHistory& one : histories) {
      for (const std::int64_t line : found.incomplete_lines) {
        one.skipped.add("maps that name an operation, but no process or outcome", line,
                        SkippedInput::Risk::explains_anomaly);
      }
      for (const std::int64_t line : found.damaged_lines) {
        one.skipped.add("lines with only a part of an event", line,
                        SkippedInput::Risk::explains_anomaly);
      }
    }
    // What is wrong with a history of ours is not forgiven, as it would be in another tool's.
    if (is_ours_alone && histories.size() == 1) throw HistoryError(*refusal_);
    return histories;
  }

  Histories read_rows(std::string_view text) {
    if (!is_asked_for({HistoryFormat::csv})) return {};
    auto rows = find_table(text, source_);
    if (!rows || rows->empty()) return {};
    Histories histories = one_by_one(std::move(*rows), {});
    for (AnyHistory& one : histories) one.format = HistoryFormat::csv;
    return histories;
  }

  Histories one_by_one(std::vector<FoundMap> events, std::vector<std::string> warnings) {
    const auto beginnings = find_history_starts(events, find_history_marks(plain_), source_);
    if (beginnings.size() > max_histories) {
      throw HistoryError(source_, events[beginnings[1].event].line, too_many);
    }
    Histories histories;
    for (std::size_t i = 0; i < beginnings.size(); ++i) {
      const auto begin = events.begin() + static_cast<std::ptrdiff_t>(beginnings[i].event);
      const auto end = i + 1 < beginnings.size()
                           ? events.begin() + static_cast<std::ptrdiff_t>(beginnings[i + 1].event)
                           : events.end();
      const std::int64_t line = begin->line;
      AnyHistory one = read_maps({std::make_move_iterator(begin), std::make_move_iterator(end)},
                                 source_, options_);
      if (beginnings.size() > 1) one.part = name_of_part(beginnings[i].name, line);
      histories.push_back(std::move(one));
    }
    histories.front().warnings.insert(histories.front().warnings.begin(), warnings.begin(),
                                      warnings.end());
    return histories;
  }

  // [[{"events": ...}]] within something else.
  Histories read_sessions_in_json(std::string_view text) {
    if (!is_asked_for({HistoryFormat::sessions})) return {};
    const std::size_t events = text.find("\"events\"");
    if (events == text.npos) return {};
    for (std::size_t at = 0; (at = text.find_first_of("[{", at)) < events; ++at) {
      const std::string_view rest = text.substr(at);
      const std::size_t next = rest.find_first_not_of(" \t\r\n", 1);
      const char expected = rest[0] == '{' ? '"' : '[';
      if (next == rest.npos || rest[next] != expected || !looks_like_sessions(rest)) continue;
      const auto begin = text.begin();
      const auto lines = std::count(begin, begin + static_cast<std::ptrdiff_t>(at), '\n');
      std::string alone(static_cast<std::size_t>(lines), '\n');
      alone += rest.substr(0, length_of_json(rest));
      return {read_alone(HistoryFormat::sessions, alone)};
    }
    return {};
  }

  // Up to the bracket that closes the first one.
  static std::size_t length_of_json(std::string_view text) {
    int depth = 0;
    bool is_quoted = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
      const char c = text[i];
      if (is_quoted && c == '\\') ++i;
      if (c == '"') is_quoted = !is_quoted;
      if (is_quoted) continue;
      if (c == '[' || c == '{') ++depth;
      if ((c == ']' || c == '}') && --depth == 0) return i + 1;
    }
    return text.size();
  }

  AnyHistory read_alone(HistoryFormat format, std::string_view text) const {
    AnyHistory result{format, {}, {}, {}, {}, {}, {}, true, {}};
    read_as(format, text, source_, options_, result);
    return result;
  }

  Histories read_lines(std::string_view text) {
    const auto all = find_lines(text);
    if (!all || !is_asked_for({all->format})) return {};
    const std::vector<HistoryMark> marks = find_history_marks(plain_);
    std::vector<const HistoryMark*> cuts = {nullptr};
    for (std::size_t i = 1; i < all->lines.size(); ++i) {
      const HistoryMark* const mark = mark_between(marks, all->lines[i - 1], all->lines[i]);
      if (mark == nullptr) continue;
      if (!mark->is_sure && all->format != HistoryFormat::drawing) {
        throw HistoryError(source_, mark->line, std::string(one_or_two));
      }
      cuts.push_back(mark);
    }
    if (cuts.size() == 1) return {read_alone(all->format, all->text)};
    if (cuts.size() > max_histories) throw HistoryError(source_, cuts[1]->line, too_many);
    Histories histories;
    for (std::size_t i = 0; i < cuts.size(); ++i) {
      const std::int64_t begin = i == 0 ? 1 : cuts[i]->line;
      const std::int64_t end = i + 1 < cuts.size() ? cuts[i + 1]->line : 0;
      const auto found = find_lines(extract_line_range(text, begin, end));
      if (!found) throw HistoryError(source_, begin, "no operation below can be read");
      const HistoryMark* const mark = i == 0 ? mark_between(marks, 0, all->lines.front()) : cuts[i];
      histories.push_back(read_alone(found->format, found->text));
      histories.back().part = name_of_part(mark == nullptr ? "" : mark->name, found->lines.front());
    }
    return histories;
  }

  std::string_view text_;
  std::string plain_;
  const std::string& source_;
  const ReadOptions& options_;
  std::optional<HistoryError> refusal_;
  bool has_events_ = false;
};

}  // namespace

void order_by_index(std::vector<FoundMap>& events, const std::string& source,
                    std::vector<std::string>& warnings) {
  const auto falls = std::is_sorted_until(events.begin(), events.end(), is_before);
  if (falls == events.end()) return;
  std::unordered_set<std::int64_t> seen;
  for (const FoundMap& one : events) {
    const bool is_question = one.map.string_or("type", "") == "invoke";
    if (is_question || index_of(one) < 0 || !seen.insert(index_of(one)).second) return;
  }
  std::vector<FoundMap> sorted = events;
  std::sort(sorted.begin(), sorted.end(), is_before);
  if (!times_agree(sorted)) return;
  warnings.push_back(
      fmt::format("{}:{}: the events are not in index order, so they were sorted by index", source,
                  falls->line));
  events = std::move(sorted);
}

void drop_repeated(std::vector<FoundMap>& events) {
  std::unordered_map<Value, std::size_t> seen;
  std::vector<FoundMap> distinct;
  for (const FoundMap& one : events) {
    const auto [first, is_new] = seen.try_emplace(one.map, distinct.size());
    if (is_new) distinct.push_back(one);
    if (one.invoked_at >= 0) distinct[first->second].invoked_at = one.invoked_at;
  }
  events = std::move(distinct);
}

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
  const auto limit = std::max_element(counts.begin(), counts.end());
  if (*limit == 0) return std::nullopt;
  const auto kind = static_cast<LineKind>(limit - counts.begin());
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

std::vector<AnyHistory> read_wrapped(std::string_view text, const std::string& source,
                                     const ReadOptions& options,
                                     std::optional<HistoryError> refusal) {
  return WrappedText(text, source, options, std::move(refusal)).read();
}

// Two arrays, one after the other.
bool has_two_arrays(std::string_view text) {
  for (std::size_t at = 0; (at = text.find("\n[", at)) != text.npos; ++at) {
    const std::size_t last = text.find_last_not_of(" \t\r\n", at);
    const std::size_t next = text.find_first_not_of(" \t\r\n", at + 2);
    if (last != text.npos && text[last] == ']' && next != text.npos && text[next] == '{') {
      return true;
    }
  }
  return false;
}

bool may_hold_several(std::string_view text, const AnyHistory& read) {
  using enum HistoryFormat;
  if (read.format == jepsen_log || read.format == drawing) return !find_history_marks(text).empty();
  // An index that grows to the end belongs to one history.
  const auto operations = read.history.operations();
  const bool is_counted = !operations.empty() && operations.front().origin != nullptr &&
                          operations.front().origin->counts == Origin::Counts::events;
  if (is_counted || (read.format != edn && read.format != json)) return false;
  if (read.format == edn && text.find("\n;") != text.npos && !find_history_marks(text).empty())
    return true;
  if (read.format == json && has_two_arrays(text)) return true;
  return read.time_goes_back;
}

void read_table(std::string_view text, const std::string& source, const ReadOptions& options,
                AnyHistory& result) {
  auto rows = find_table(text, source);
  if (!rows || rows->empty()) throw HistoryError(source, 1, std::string(columns_wanted));
  result = read_maps(std::move(*rows), source, options);
  result.format = HistoryFormat::csv;
}

}  // namespace faultrig
