#include "reports/story/operation_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/history/shown_text.hpp"
#include "checkers/history/timeline.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t longest_name = 40;  // of a process or a node

std::string when_and_where(const Operation& operation, Time time, const std::string& place) {
  return has_times(operation) ? fmt::format(" at {} ({})", seconds(time), place)
                              : fmt::format(" ({})", place);
}

// An empty answer to a question is still an answer.
bool is_empty_answer(const Operation& operation) {
  const std::string& f = operation.f;
  return (f == "dequeue" || f == "pop" || f == "generate") && operation.outcome == Outcome::ok &&
         operation.input.is_nil() && operation.output.is_nil();
}

// The cells of one row; empty ones are of columns that are left out.
using Row = std::vector<std::string>;

std::string places_of(const Operation& operation) {
  const auto number = [&](std::int64_t in_file, std::int64_t event) {
    return operation.origin == nullptr || in_file < 0 ? event : in_file;
  };
  const std::int64_t asked = number(operation.invoked_in_file, operation.invoked_at);
  const std::int64_t answered = number(operation.completed_in_file, operation.completed_at);
  const bool is_one = operation.completed_at == Operation::never || answered == asked;
  return is_one ? std::to_string(asked) : fmt::format("{}, {}", asked, answered);
}

bool is_placed_by_line(const Operation& operation) {
  return operation.origin != nullptr && operation.invoked_in_file >= 0 &&
         operation.origin->counts == Origin::Counts::lines;
}

std::string answered_cell(const Operation& operation) {
  if (operation.outcome == Outcome::info) return "unknown";
  return operation.complete_time ? seconds(*operation.complete_time) : "?";
}

Row row_of(const Operation& operation, const std::string& name, bool with_key) {
  const std::string what =
      with_key && operation.key ? fmt::format("[{}] ", value_words(*operation.key)) : std::string();
  const bool is_timed = has_times(operation);
  return {name,
          places_of(operation),
          is_timed ? seconds(operation.invoke_time) : "",
          is_timed ? answered_cell(operation) : "",
          shown(process_name(operation), longest_name),
          shown(operation.node, longest_name),
          what + operation_words(operation)};
}

// Whether row_of leaves out a part of a name or a value.
bool is_row_cut(const Operation& operation, bool with_key) {
  const auto is_long = [](const Value& value) {
    return needs_shortening(value.to_string(), longest_value);
  };
  return (with_key && operation.key && is_long(*operation.key)) || is_long(operation.input) ||
         (operation.outcome == Outcome::ok && is_long(operation.output)) ||
         needs_shortening(process_name(operation), longest_name) ||
         needs_shortening(operation.node, longest_name);
}

// Columns that are empty in all rows are left out; all but the last two are aligned to the right.
std::string laid_out(const Row& headings, const std::vector<Row>& rows) {
  std::vector<std::size_t> widths(headings.size());
  for (std::size_t column = 0; column < headings.size(); ++column) {
    const bool is_used =
        std::any_of(rows.begin(), rows.end(), [&](const Row& row) { return !row[column].empty(); });
    if (!is_used) continue;
    widths[column] = headings[column].size();
    for (const Row& row : rows) widths[column] = std::max(widths[column], row[column].size());
  }
  const auto line_of = [&](const Row& row) {
    std::string line;
    for (std::size_t column = 0; column + 1 < row.size(); ++column) {
      if (widths[column] == 0) continue;
      line += column + 2 < row.size() ? fmt::format("  {:>{}}", row[column], widths[column])
                                      : fmt::format("  {:<{}}", row[column], widths[column]);
    }
    return line + "  " + row.back() + "\n";
  };
  std::string text = line_of(headings);
  for (const Row& row : rows) text += line_of(row);
  return text;
}

constexpr std::size_t max_bytes = 50'000;

bool is_too_long(const std::vector<Operation>& operations) {
  std::map<ProcessId, bool> processes;
  std::size_t width = 0;
  for (const Operation& operation : operations) {
    processes[operation.process] = true;
    width += timeline_label(operation).size();
  }
  return width * processes.size() > max_bytes;
}

// Comments that say who the rows are; empty when the numbers are those of the file.
std::string number_anew(std::vector<Operation>& operations) {
  const bool is_needed =
      std::any_of(operations.begin(), operations.end(), [](const Operation& operation) {
        return process_name(operation) != std::to_string(operation.process);
      });
  if (!is_needed) return "";
  std::map<ProcessId, ProcessId> numbers;
  std::string comments;
  for (Operation& operation : operations) {
    const std::string name = process_name(operation);
    const auto [known, is_new] =
        numbers.try_emplace(operation.process, static_cast<ProcessId>(numbers.size()));
    if (is_new) comments += fmt::format("# p{}: process {}\n", known->second, shown(name, 80));
    operation.process = known->second;
  }
  return comments;
}

}  // namespace

bool only_reads(const Operation& operation) {
  return operation.f == "read" || operation.f == "get";
}

std::string operation_words(const Operation& operation) {
  Operation keyless = operation;
  keyless.key.reset();
  std::string whole = describe(keyless);
  if (is_empty_answer(operation)) whole += " -> nil";
  if (whole.size() <= longest_value) return visible_line(whole);
  // Cut value by value, so that the beginning and the end of each are seen.
  std::string text = operation.f;
  if (!operation.input.is_nil()) text += " " + value_words(operation.input);
  const bool tells_more = !operation.output.is_nil() && operation.output != operation.input;
  if (operation.outcome == Outcome::ok && tells_more)
    text += " -> " + value_words(operation.output);
  if (operation.outcome == Outcome::fail) text += " (failed)";
  if (operation.outcome == Outcome::info) text += " (unknown)";
  return text;
}

std::string invocation_time_text(const Operation& operation) {
  return when_and_where(operation, operation.invoke_time, invocation_place(operation));
}

std::string completion_time_text(const Operation& operation) {
  return when_and_where(operation, ended_at(operation), completion_place(operation));
}

std::string describe_gap(const Operation& before, const Operation& after) {
  const Time gap = after.invoke_time - ended_at(before);
  const bool is_shown =
      has_times(before) && has_times(after) && gap >= std::chrono::milliseconds(1);
  return is_shown ? seconds_between(ended_at(before), after.invoke_time) + " later" : "after that";
}

bool is_cas_mismatch(const Operation& operation) {
  return operation.f == "cas" && operation.outcome == Outcome::ok &&
         operation.output == Value(false);
}

Sentence outcome_sentence(const Operation& operation) {
  const std::vector<std::int64_t> itself = {operation.invoked_at};
  const bool is_done = operation.outcome == Outcome::ok;
  if (is_done && only_reads(operation)) {
    return {
        capital(describe_invocation(operation, "read " + value_words(operation.output), "from")) +
            ".",
        itself};
  }
  Operation asked = operation;  // what was asked for, whatever came of it
  asked.outcome = Outcome::ok;
  if (!is_done) asked.output = Value();
  const std::string what = capital(operation_words(asked));
  const std::string process = "process " + shown(process_name(operation), longest_name);
  const std::string node = shown(operation.node, longest_name);
  if (operation.outcome == Outcome::info) {
    return {
        fmt::format("{} was sent{}{} by {}, and its outcome is unknown.", what,
                    node.empty() ? "" : " to " + node, invocation_time_text(operation), process),
        itself};
  }
  const std::string error =
      operation.error ? fmt::format(": {}", shown(*operation.error)) : std::string();
  const std::string time =
      has_times(operation) ? " at " + seconds(ended_at(operation)) : std::string();
  return {fmt::format("{} was {}{}{} ({}, {}){}.", what,
                      is_cas_mismatch(operation) ? "declined"
                      : is_done                  ? "acknowledged"
                                                 : "reported as failed",
                      node.empty() ? "" : " by " + node, time, process, completion_place(operation),
                      is_done ? "" : error),
          itself};
}

std::string describe_invocation(const Operation& operation, const std::string& action,
                                const std::string& preposition) {
  const std::string node = shown(operation.node, longest_name);
  return fmt::format("process {} {}{}{}", shown(process_name(operation), longest_name), action,
                     node.empty() ? "" : " " + preposition + " " + node,
                     invocation_time_text(operation));
}

std::string format_operations_table(std::span<const Operation> operations,
                                    std::string_view numbered) {
  constexpr std::size_t most = 60;
  if (operations.empty()) return "";
  std::vector<const Operation*> ordered;
  for (const Operation& operation : operations) ordered.push_back(&operation);
  std::ranges::stable_sort(ordered, {}, &Operation::invoked_at);
  const bool has_many_keys = std::ranges::any_of(
      operations, [&](const Operation& each) { return each.key != operations.front().key; });
  std::vector<Row> rows;
  bool is_cut = false;
  for (std::size_t i = 0; i < std::min(ordered.size(), most); ++i) {
    const std::string name =
        numbered.empty() ? std::string() : fmt::format("{}{}", numbered, i + 1);
    rows.push_back(row_of(*ordered[i], name, has_many_keys));
    is_cut = is_cut || is_row_cut(*ordered[i], has_many_keys);
  }
  const bool by_line = is_placed_by_line(*ordered.front());
  std::string text = laid_out(
      {"", by_line ? "lines" : "events", "invoked", "completed", "process", "node", "operation"},
      rows);
  if (is_cut) {
    text += wrapped(
        fmt::format("Long values are shortened here. The history has them in full at these {}.",
                    by_line ? "lines" : "events"),
        "  ");
  }
  if (ordered.size() > most) text += fmt::format("  ... and {} more\n", ordered.size() - most);
  return text;
}

std::string draw_test_case(const std::string& head, std::vector<Operation> operations) {
  if (is_too_long(operations)) return "";
  const std::string comments = number_anew(operations);
  return head + "\n" + comments + draw_timeline(operations) + "----\ninvalid\n";
}

}  // namespace faultrig
