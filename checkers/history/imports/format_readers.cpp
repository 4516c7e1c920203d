#include "checkers/history/imports/format_readers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <span>
#include <utility>

#include "checkers/history/any_history.hpp"
#include "checkers/history/compact/compact_reader.hpp"
#include "checkers/history/edn.hpp"
#include "checkers/history/imports/jepsen_log.hpp"
#include "checkers/history/imports/lincheck_table.hpp"
#include "checkers/history/imports/session_histories.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/history/log_readers.hpp"
#include "checkers/history/pasted/found_maps.hpp"
#include "checkers/history/pasted/wrapped_history.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/timeline.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

void append_warnings(const std::vector<std::string>& warnings, AnyHistory& result) {
  result.warnings.insert(result.warnings.end(), warnings.begin(), warnings.end());
}

// For text that was repaired or cut out of other text; read_any_histories tries all other text.
bool take_fast_path(HistoryFormat format, std::string_view text, const ReadOptions& options,
                    const std::string& source, AnyHistory& result) {
  if (!options.tries_fast_path) return false;
  std::optional<AnyHistory> read = read_by_fast_path(text, format, source, options.keyed);
  if (!read) return false;
  result.history = std::move(read->history);
  result.nemesis = std::move(read->nemesis);
  result.final_reads = std::move(read->final_reads);
  append_warnings(read->warnings, result);
  return true;
}

// The 2014 logs of etcd have one register. Later logs in that layout read `[key nil]`.
bool reads_by_key(std::string_view log) {
  constexpr std::string_view invoke = ":invoke";
  for (std::size_t at = log.find(invoke); at != log.npos; at = log.find(invoke, at + 1)) {
    std::string_view rest = log.substr(at + invoke.size());
    if (take_word(rest) == ":read" && take_word(rest).starts_with('[')) return true;
  }
  return false;
}

void read_edn(std::string_view text, const ReadOptions& options, const std::string& source,
              AnyHistory& result) {
  if (take_fast_path(HistoryFormat::edn, text, options, source, result)) return;
  MapEvents maps(source, record_options(options));
  EdnReader reader(text);
  try {
    reader.enter_list();
    while (const auto form = reader.next()) maps.add(*form, reader.line());
  } catch (const EdnError& error) {
    if (!error.is_cut_off) throw HistoryError(source, error.line, error.what());
    // What breaks off before its first event is no history that was cut off.
    if (maps.is_empty() || has_event_below(text, reader.line())) {
      throw HistoryError(source, reader.line(), error.what());
    }
    result.warnings.push_back(cut_off_warning(source, error.line));
    maps.skip_truncated(error.line);
  }
  const auto commented =
      std::ranges::find_if(reader.comments(), looks_like_event, &EdnReader::Comment::text);
  if (commented != reader.comments().end()) {
    result.warnings.push_back(commented_out_warning(source, commented->line));
  }
  finish_maps(maps, options, result);
}

void read_json(std::string_view text, const ReadOptions& options, const std::string& source,
               AnyHistory& result) {
  if (take_fast_path(HistoryFormat::json, text, options, source, result)) return;
  MapEvents maps(source, record_options(options));
  std::int64_t line = 1;
  if (add_json_maps(text, source, maps, line)) {
    if (has_event_below(text, line))
      throw HistoryError(source, line, "this event is not terminated");
    result.warnings.push_back(cut_off_warning(source, line));
    maps.skip_truncated(line);
  }
  finish_maps(maps, options, result);
}

// A find that does not stop at every quotation mark.
std::size_t next_place(std::string_view word, std::string_view text, std::size_t from) {
  const void* const found = from < text.size() ? ::memmem(text.data() + from, text.size() - from,
                                                          word.data(), word.size())
                                               : nullptr;
  return found == nullptr ? text.npos
                          : static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

// The nemesis of other tools counts in the index, and ours never does.
bool has_foreign_nemesis(std::string_view text) {
  constexpr std::string_view nemesis = "\"nemesis\"";
  for (std::size_t at = next_place(nemesis, text, 0); at != text.npos;
       at = next_place(nemesis, text, at + 1)) {
    const std::size_t begin = text.rfind('\n', at) + 1;  // 0 on the first line
    const std::string_view line = text.substr(begin, text.find('\n', at) - begin);
    if (line.find("\"index\"") != line.npos) return true;
  }
  return false;
}

// Our format has a field for the key, so pairs of a key and a value are another tool's.
bool has_independent_keys(std::span<const Operation> operations, Keyed keyed) {
  bool has_pair = false;
  for (const Operation& operation : operations) {
    const bool is_register_operation =
        operation.f == "read" || operation.f == "write" || operation.f == "cas";
    if (operation.key || (keyed != Keyed::yes && !is_register_operation)) return false;
    const Value& input = operation.input;
    has_pair = has_pair || (input.is_list() && input.as_list().size() == 2 &&
                            (keyed == Keyed::yes || operation.f == "read"));
  }
  return has_pair && keyed != Keyed::no;
}

// JSON lines with an index and a time may be ours, or events of another tool that has them too.
// What ours may not have is refused where it is certain that they are ours.
void read_json_lines(std::string_view text, const ReadOptions& options, const std::string& source,
                     AnyHistory& result) {
  const bool is_foreign = !options.format && has_foreign_nemesis(text);
  std::string refusal;
  try {
    if (!is_foreign) {
      JsonLinesHistory read = read_history_jsonl(text, source);
      // Events with another tool's fields have more to report than a history and warnings.
      const auto operations = read.history.operations();
      if ((!operations.empty() && operations.front().origin != nullptr) ||
          has_independent_keys(operations, options.keyed)) {
        return read_json(text, options, source, result);
      }
      result.history = std::move(read.history);
      append_warnings(read.warnings, result);
      return;
    }
  } catch (const HistoryError& error) {
    if (options.format || is_spelled_as_ours(text)) throw;
    refusal = error.what();
  }
  result.format = HistoryFormat::json;
  read_json(text, options, source, result);
  if (!refusal.empty()) {
    result.warnings.push_back(refusal + "; so it was read as another tool's history");
  }
}

void take_log(LogHistory log, AnyHistory& result) {
  result.history = std::move(log.history);
  result.model = std::move(log.model);
  result.nemesis = std::move(log.nemesis);
  result.skipped = std::move(log.skipped);
  append_warnings(log.warnings, result);
}

void read_drawing(std::string_view text, const std::string& source, AnyHistory& result) {
  Timeline drawing = parse_timeline(text, source);
  result.history = std::move(drawing.history);
  result.checker = std::move(drawing.checker);
  result.options = std::move(drawing.options);
  if (const auto model = result.options.find("model"); model != result.options.end()) {
    result.model = model->second;
  }
}

void read_lincheck(std::string_view text, const std::string& source, const ReadOptions& options,
                   AnyHistory& result) {
  std::vector<AnyHistory> tables = read_lincheck_tables(text, source, options.model);
  if (tables.size() != 1) {
    throw HistoryError(source, 1, "expected one table of Lincheck's execution results");
  }
  result = std::move(tables.front());
}

// Returns whether a leading # begins an EDN form, like #{...}, #_ or #jepsen.history.Op{...}, and
// not a comment.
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

// Processes with names are another tool's.
bool is_spelled_as_ours(std::string_view text) {
  const std::string_view first = text.substr(0, text.find('\n'));
  return (first.starts_with("{\"index\":0,\"time\":") || first.starts_with("{\"time\":")) &&
         first.find("\"process\":\"") == first.npos;
}

std::string cut_off_warning(const std::string& source, std::int64_t line) {
  return fmt::format(
      "{}:{}: the last event is truncated and was ignored; an operation it completed counts as "
      "unknown",
      source, line);
}

std::string commented_out_warning(const std::string& source, std::int64_t line) {
  return fmt::format("{}:{}: events that are commented out were ignored", source, line);
}

RecordOptions record_options(const ReadOptions& options) {
  return {options.model, options.splits_etcd_requests || !options.model.empty()};
}

// A model that was asked for checks what is there, and nothing that was put in.
void finish_maps(MapEvents& maps, const ReadOptions& options, AnyHistory& result) {
  if (!options.needs_real_time) maps.ignore_real_time();
  result.history = maps.finish(options.keyed, options.model.empty());
  result.nemesis = maps.events().nemesis();
  result.time_goes_back = maps.events().time_goes_back();
  result.model = maps.model();
  result.checker = maps.checker();
  result.skipped = maps.events().skipped();
  result.final_reads = maps.events().final_reads();
  if (!maps.initial().empty()) result.options["initial"] = maps.initial();
  append_warnings(maps.events().warnings(), result);
}

void read_as(HistoryFormat format, std::string_view text, const std::string& source,
             const ReadOptions& options, AnyHistory& result) {
  switch (format) {
    case HistoryFormat::jsonl:
      return read_json_lines(text, options, source, result);
    case HistoryFormat::json:
      return read_json(text, options, source, result);
    case HistoryFormat::edn:
      return read_edn(text, options, source, result);
    case HistoryFormat::jepsen_log:
      return take_log(read_jepsen_log(text, source, options.keyed), result);
    case HistoryFormat::etcd_log:
      if (!options.format && reads_by_key(text)) {
        return take_log(read_jepsen_log(text, source, options.keyed), result);
      }
      return take_log(read_etcd_log(text, source), result);
    case HistoryFormat::limo:
      return take_log(read_limo_log(text, source, options.model), result);
    case HistoryFormat::drawing:
      return read_drawing(text, source, result);
    case HistoryFormat::sessions:
      result.history = read_sessions(text, source);
      result.has_real_time = false;
      return;
    case HistoryFormat::csv:
      return read_table(text, source, options, result);
    case HistoryFormat::lincheck:
      return read_lincheck(text, source, options, result);
  }
}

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
