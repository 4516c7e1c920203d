#include "checkers/history/pasted/found_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/edn.hpp"
#include "checkers/history/event.hpp"
#include "checkers/history/foreign/fields.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/pasted/table_times.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text/loose_json.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

using Cells = std::vector<std::string>;

constexpr std::string_view separators = ",;\t|";
constexpr std::size_t lines_before_header = 200;  // of prose

// Columns by what they are in an event; the first name is ours.
constexpr std::array<std::string_view, 7> names_of_process = {
    "process", "client", "clientid", "thread", "worker", "session", "pid"};
constexpr std::array<std::string_view, 7> names_of_type = {"type",    "event", "status", "kind",
                                                           "outcome", "phase", "state"};
constexpr std::array<std::string_view, 8> names_of_f = {"f",      "op",     "operation", "function",
                                                        "method", "action", "command",   "type"};
constexpr std::array<std::string_view, 4> names_of_value = {"value", "val", "arg", "argument"};
constexpr std::array<std::string_view, 16> other_names = {
    "key",  "time",   "timestamp", "index", "error",  "node",  "input",    "output",
    "call", "return", "start",     "end",   "result", "begin", "response", "finish"};

bool is_known(std::string_view name) {
  return strings::is_among(name, names_of_process) || strings::is_among(name, names_of_type) ||
         strings::is_among(name, names_of_f) || strings::is_among(name, names_of_value) ||
         strings::is_among(name, other_names);
}

// A cell in quotes may hold separators, and two quotes for one.
Cells cells_of(std::string_view line, char separator) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (separator == '|') {  // of Markdown
    line = without_blanks(line);
    if (line.starts_with('|')) line.remove_prefix(1);
    if (line.ends_with('|')) line.remove_suffix(1);
  }
  Cells cells(1);
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    std::string& cell = cells.back();
    if (quote != 0) {
      const bool is_doubled = c == quote && i + 1 < line.size() && line[i + 1] == quote;
      if (c != quote || is_doubled) cell += c;
      if (is_doubled) ++i;
      if (c == quote && !is_doubled) quote = 0;
    } else if (c == '"' && without_blanks(cell).empty()) {
      quote = c;
      cell.clear();
    } else if (c == separator) {
      cells.emplace_back();
    } else {
      cell += c;
    }
  }
  for (std::string& cell : cells) cell = std::string(without_blanks(cell));
  return cells;
}

// Takes the next row off the text. A cell in quotes may span lines, if its quotes are ever closed.
std::string_view take_row(std::string_view& text, char separator) {
  bool is_quoted = false, may_open = true;
  std::size_t end = 0;
  for (; end < text.size() && separator != '|' && (is_quoted || text[end] != '\n'); ++end) {
    const char c = text[end];
    if (c == '"' && (is_quoted || may_open)) {
      is_quoted = !is_quoted;
      may_open = true;  // two quotes stand for one
    } else if (!is_quoted) {
      may_open = c == separator || (may_open && c == ' ');
    }
  }
  if (is_quoted || separator == '|') end = std::min(text.find('\n'), text.size());
  const std::string_view row = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return row;
}

// Whether it is Markdown's line below the column names: |---|:--:|
bool is_rule(std::string_view line) {
  return line.find("--") != line.npos && line.find_first_not_of("|-: \t\r+") == line.npos;
}

std::string column_name(std::string_view cell) {
  cell = cell.substr(std::min(cell.find_first_not_of(":*_ \""), cell.size()));
  std::string name = loosely_spelled(cell.substr(0, cell.find_last_not_of("*_ \"") + 1));
  // "Start Time (ms)" is start_time_ms.
  std::string joined = name.ends_with("(s)") ? name.substr(0, name.size() - 3) + "sec" : name;
  std::erase_if(joined, [](char c) { return c == ' ' || c == '(' || c == ')'; });
  return meaning_of(joined).kind == FieldKind::unheard ? name : joined;
}

struct Header {
  char separator = 0;
  std::vector<std::string> names;
  std::size_t known = 0;
  bool is_unclear = false;  // another separator fits as well
};

std::optional<Header> header_in(std::string_view line) {
  Header best;
  for (const char separator : separators) {
    Header header{separator, {}, 0, false};
    for (const std::string& cell : cells_of(line, separator))
      header.names.push_back(column_name(cell));
    header.known =
        static_cast<std::size_t>(std::count_if(header.names.begin(), header.names.end(), is_known));
    if (header.known < 3 || header.known * 2 < header.names.size()) continue;
    if (header.known == best.known) best.is_unclear = true;
    if (header.known > best.known) best = std::move(header);
  }
  return best.known == 0 ? std::nullopt : std::optional(std::move(best));
}

std::string lower_word(std::string_view cell) {
  return strings::lower_case(cell.substr(cell.starts_with(':') ? 1 : 0));
}

Value value_of_cell(const std::string& cell) {
  constexpr std::array<std::string_view, 8> nils = {"",     "nil", "null", "None",
                                                    "NULL", "NaN", "nan",  "N/A"};
  if (strings::is_among(cell, nils)) return {};
  if (cell == "TRUE") return Value(true);
  if (cell == "FALSE") return Value(false);
  try {
    return parse_json(cell);
  } catch (const JsonError&) {
    // Not as JSON has it.
  }
  const bool is_nested = cell[0] == '[' || cell[0] == '(' || cell[0] == '{';
  try {
    std::size_t end = 0;
    const bool is_word = cell == "True" || cell == "False";
    if (is_nested || is_word) {
      Value value = read_loose_json(cell, end);
      if (end == cell.size()) return value;
    }
  } catch (const JsonError&) {
    // Perhaps EDN: [1 2].
  }
  try {
    if (is_nested || cell[0] == '#') return parse_edn(cell);
  } catch (const EdnError&) {
    // A text that begins with a bracket.
  }
  return Value(cell);
}

// 1->2, as people write what a cas is to do.
Value value_of_argument(const std::string& cell, std::string_view f) {
  const std::size_t arrow = cell.find("->");
  if (f != "cas" || arrow == cell.npos || cell[0] == '[') return value_of_cell(cell);
  const std::string_view whole = cell;
  return Value::list({value_of_cell(std::string(without_blanks(whole.substr(0, arrow)))),
                      value_of_cell(std::string(without_blanks(whole.substr(arrow + 2))))});
}

class TableReader {
 public:
  TableReader(Header header, const std::string& source, std::int64_t line)
      : header_(std::move(header)), source_(source), header_line_(line) {}

  void add(std::string_view line, std::int64_t number) {
    if (without_blanks(line).empty() || is_rule(line)) return;
    Cells cells = cells_of(line, header_.separator);
    const auto is_empty = [](const std::string& cell) { return cell.empty(); };
    if (std::all_of(cells.begin(), cells.end(), is_empty)) return;
    if (cells.size() == 1) {  // text below the table
      for (const char other : separators) {
        if (other == header_.separator || cells_of(line, other).size() != header_.names.size())
          continue;
        if (without_blanks(line).find(' ') != line.npos) continue;  // a sentence
        refuse(number, "this row uses a different separator from the header");
      }
      if (below_ == 0) below_ = number;
      return;
    }
    if (below_ != 0) refuse(below_, "this line interrupts the table and is not a valid row");
    if (cells.size() != header_.names.size()) {
      refuse(number,
             fmt::format("found {} cells, but the header has {} columns; put double quotes around "
                         "a cell that contains `{}`",
                         cells.size(), header_.names.size(),
                         header_.separator == '\t' ? "a tab" : std::string(1, header_.separator)));
    }
    rows_.emplace_back(number, std::move(cells));
  }

  char separator() const { return header_.separator; }

  std::vector<FoundMap> maps() {
    if (rows_.empty()) refuse(header_line_, "this table has a header but no rows");
    normalize_times(time_cells(), header_.separator, source_);
    const std::size_t type = column_of_types();
    if (type >= header_.names.size()) expect_types();
    std::vector<FoundMap> maps;
    for (const auto& [number, cells] : rows_) {
      Value map = type < header_.names.size() ? event_in(cells, type) : record_in(cells);
      if (type >= header_.names.size() && !is_record(map)) {
        const std::string time = FieldReader().read(map).odd_time;
        const bool has_start = std::ranges::any_of(header_.names, [](const std::string& name) {
          return meaning_of(name).kind == FieldKind::start;
        });
        refuse(number, !time.empty() ? cannot_read_time(time)
                       : has_start   ? "this row has no start time"
                                     : std::string(columns_wanted));
      }
      maps.push_back({std::move(map), number, false, false, false});
    }
    return maps;
  }

 private:
  [[noreturn]] void refuse(std::int64_t line, std::string rule) const {
    throw HistoryError(source_, line, std::move(rule));
  }

  std::vector<TimeCell> time_cells() {
    std::vector<FieldKind> kinds;
    for (const std::string& name : header_.names) kinds.push_back(meaning_of(name).kind);
    const auto has = [&](FieldKind kind) { return std::ranges::count(kinds, kind) > 0; };
    const bool lacks_end =
        has(FieldKind::start) && !has(FieldKind::end) && !has(FieldKind::duration);
    std::vector<TimeCell> cells;
    for (std::size_t i = 0; i < kinds.size(); ++i) {
      const std::string& name = header_.names[i];
      const bool is_time = kinds[i] == FieldKind::moment || kinds[i] == FieldKind::start ||
                           kinds[i] == FieldKind::end || kinds[i] == FieldKind::duration ||
                           (lacks_end && (name == "return" || name == "response"));
      if (!is_time) continue;
      for (auto& [number, row] : rows_) cells.push_back({&row[i], number});
    }
    return cells;
  }

  // The one in which all cells are types of events; beyond the last where there is none. A status
  // that is ok or fail belongs to a whole operation.
  std::size_t column_of_types() const {
    std::size_t found = header_.names.size();
    for (std::size_t i = 0; i < header_.names.size(); ++i) {
      const auto word_in = [&](const auto& row) { return lower_word(row.second[i]); };
      const bool fits =
          strings::is_among(header_.names[i], names_of_type) &&
          std::all_of(rows_.begin(), rows_.end(),
                      [&](const auto& row) { return event_type_from(word_in(row)).has_value(); }) &&
          std::any_of(rows_.begin(), rows_.end(),
                      [&](const auto& row) { return word_in(row) == "invoke"; });
      if (!fits) continue;
      if (found < header_.names.size()) {
        refuse(header_line_, fmt::format("both `{}` and `{}` may be the types of the events",
                                         header_.names[found], header_.names[i]));
      }
      found = i;
    }
    return found;
  }

  // Says which cell is none, where a column is called like that.
  void expect_types() const {
    const auto column = std::find(header_.names.begin(), header_.names.end(), "type");
    if (column == header_.names.end()) return;
    const auto type = static_cast<std::size_t>(column - header_.names.begin());
    for (const auto& [number, cells] : rows_) {
      const bool is_first = number == rows_.front().first;
      const bool is_event = event_type_from(lower_word(cells[type])).has_value();
      if (is_event || (is_first && is_record(record_in(cells)))) continue;
      refuse(number,
             fmt::format("the type is `{}`, and {}", shown(cells[type], 60), columns_wanted));
    }
  }

  template <typename Names>
  std::size_t column_of(const Names& names, std::size_t but) const {
    for (const std::string_view name : names) {
      for (std::size_t i = 0; i < header_.names.size(); ++i) {
        if (header_.names[i] == name && i != but) return i;
      }
    }
    return header_.names.size();
  }

  Value event_in(const Cells& cells, std::size_t type) const {
    const std::size_t process = column_of(names_of_process, type);
    const std::size_t f = column_of(names_of_f, type);
    const std::size_t value = column_of(names_of_value, type);
    if (process == cells.size() || f == cells.size()) {
      refuse(header_line_, std::string(columns_wanted));
    }
    const std::string word(cells[f].substr(cells[f].starts_with(':') ? 1 : 0));
    Value::Map fields = {{"type", Value(lower_word(cells[type]))}, {"f", Value(word)}};
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (i == type || i == f || cells[i].empty()) continue;
      if (i == process) {
        fields.emplace_back("process", value_of_cell(cells[i]));
      } else if (i == value) {
        fields.emplace_back("value", value_of_argument(cells[i], word));
      } else if (!header_.names[i].empty()) {
        fields.emplace_back(header_.names[i], value_of_cell(cells[i]));
      }
    }
    return Value(std::move(fields));
  }

  Value record_in(const Cells& cells) const {
    const std::size_t f = column_of(names_of_f, cells.size());
    const std::string_view word = f == cells.size() ? "" : std::string_view(cells[f]);
    Value::Map fields;
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (cells[i].empty() || header_.names[i].empty()) continue;
      fields.emplace_back(header_.names[i], value_of_argument(cells[i], word));
    }
    return Value(std::move(fields));
  }

  Header header_;
  const std::string& source_;
  std::int64_t header_line_;
  std::int64_t below_ = 0;  // the first line behind the rows
  std::vector<std::pair<std::int64_t, Cells>> rows_;
};

}  // namespace

std::optional<std::vector<FoundMap>> find_table(std::string_view text, const std::string& source) {
  std::optional<TableReader> table;
  bool is_whole = true;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    if (table) {
      const std::string_view row = take_row(text, table->separator());
      table->add(row, number);
      number += std::ranges::count(row, '\n');
      continue;
    }
    const std::string_view line = take_line(text, is_whole);
    if (static_cast<std::size_t>(number) > lines_before_header) return std::nullopt;
    std::optional<Header> header = header_in(line);
    if (!header) continue;
    if (header->is_unclear) {
      throw HistoryError(source, number, "the columns may be separated by more than one character");
    }
    table.emplace(std::move(*header), source, number);
  }
  return table ? std::optional(table->maps()) : std::nullopt;
}

bool begins_with_table(std::string_view text) {
  bool is_whole = true;
  for (std::size_t i = 0; i < lines_before_header && !text.empty(); ++i) {
    const std::string_view line = take_line(text, is_whole);
    if (line.find('{') != line.npos) return false;
    const auto header = header_in(line);
    if (!header) continue;
    // Prose above a history may list its fields, too.
    const std::string_view row = without_blanks(take_row(text, header->separator));
    return !row.starts_with('{') && !row.starts_with('[') &&
           cells_of(row, header->separator).size() == header->names.size();
  }
  return false;
}

bool is_table_without_names(std::string_view text) {
  constexpr int looked_at = 20;  // lines
  for (const char separator : separators) {
    std::string_view rest = text;
    std::size_t cells = 0, events = 0, lines = 0;
    bool is_whole = true;
    for (int i = 0; i < looked_at && !rest.empty(); ++i) {
      const std::string_view line = take_line(rest, is_whole);
      if (without_blanks(line).empty() || is_rule(line)) continue;
      const Cells row = cells_of(line, separator);
      if (lines++ == 0) cells = row.size();
      if (row.size() != cells || cells < 3) {
        events = 0;
        break;
      }
      events += std::any_of(row.begin(), row.end(), [](const std::string& cell) {
        const std::string word = lower_word(cell);
        return event_type_from(word) || word == "read" || word == "write" || word == "cas";
      });
    }
    if (events > 0 && events * 2 >= lines) return true;
  }
  return false;
}

}  // namespace faultrig
