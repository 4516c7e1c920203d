#include "checkers/history/wrapped_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "checkers/history/format_readers.hpp"
#include "checkers/history/found_lines.hpp"
#include "checkers/history/found_maps.hpp"
#include "checkers/history/found_table.hpp"
#include "checkers/history/history_marks.hpp"
#include "checkers/history/imports/lincheck_table.hpp"
#include "checkers/history/index_order.hpp"
#include "checkers/history/line_prefixes.hpp"
#include "checkers/history/no_history.hpp"
#include "checkers/history/session_histories.hpp"
#include "checkers/history/told_apart.hpp"

namespace faultrig {
namespace {

using Histories = std::vector<AnyHistory>;

constexpr std::size_t most_histories = 1000;  // in one text
constexpr const char* too_many = "this text appears to contain more than 1,000 histories";

AnyHistory read_maps(std::vector<FoundMap> events, const std::string& source,
                     const ReadOptions& options) {
  AnyHistory result{HistoryFormat::json, {}, {}, {}, {}, {}, {}, true, {}};
  if (events.front().is_edn) result.format = HistoryFormat::edn;
  result.is_excerpt = events.front().is_named;
  order_by_index(events, source, result.warnings);
  MapEvents maps(source, record_options(options));
  for (const FoundMap& one : events) maps.add(one.map, one.line);
  finish_maps(maps, options, result);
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
    const auto beginnings = beginnings_in(events, marks_in(plain_), source_);
    if (beginnings.size() > most_histories) {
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
    const std::vector<HistoryMark> marks = marks_in(plain_);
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
    if (cuts.size() > most_histories) throw HistoryError(source_, cuts[1]->line, too_many);
    Histories histories;
    for (std::size_t i = 0; i < cuts.size(); ++i) {
      const std::int64_t begin = i == 0 ? 1 : cuts[i]->line;
      const std::int64_t end = i + 1 < cuts.size() ? cuts[i + 1]->line : 0;
      const auto found = find_lines(part_of(text, begin, end));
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
  if (read.format == jepsen_log || read.format == drawing) return !marks_in(text).empty();
  // An index that grows to the end belongs to one history.
  const auto operations = read.history.operations();
  const bool is_counted = !operations.empty() && operations.front().origin != nullptr &&
                          operations.front().origin->counts == Origin::Counts::events;
  if (is_counted || (read.format != edn && read.format != json)) return false;
  if (read.format == edn && text.find("\n;") != text.npos && !marks_in(text).empty()) return true;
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
