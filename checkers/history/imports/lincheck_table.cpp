#include "checkers/history/imports/lincheck_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "checkers/history/foreign/fields.hpp"
#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

// The search over interleavings recurses once for each operation.
constexpr std::size_t max_lincheck_calls = 1000;

// Splits at the marks that are outside brackets.
std::vector<std::string_view> split_outside_brackets(std::string_view text, char mark) {
  std::vector<std::string_view> pieces;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t i = 0; i <= text.size(); ++i) {
    const char c = i < text.size() ? text[i] : mark;
    if (c == '(' || c == '[' || c == '{') ++depth;
    if (c == ')' || c == ']' || c == '}') --depth;
    if (c != mark || (depth > 0 && i < text.size())) continue;
    pieces.push_back(without_blanks(text.substr(begin, i - begin)));
    begin = i + 1;
  }
  return pieces;
}

Value java_value(std::string_view text) {
  try {
    return text == "void" ? Value() : parse_json(text);
  } catch (const JsonError&) {
    return Value(text);
  }
}

bool names_only_threads(std::string_view line) {
  if (line.size() < 3 || !line.starts_with('|') || !line.ends_with('|')) return false;
  return std::ranges::all_of(split_outside_brackets(line.substr(1, line.size() - 2), '|'),
                             [](std::string_view cell) { return cell.starts_with("Thread "); });
}

struct LincheckCall {
  std::size_t part = 0, thread = 0;
  std::int64_t line = 0;
  std::string method;
  Value::List arguments;
  std::string result;
  std::vector<std::size_t> clock;  // by thread
};

// A method that adds to a counter and returns its value.
struct CounterUpdate {
  std::int64_t before, after;
  bool is_ambiguous;  // it may return the old value instead of the new one
};

std::optional<CounterUpdate> counter_update(const LincheckCall& call) {
  std::string name = loosely_spelled(call.method);
  const bool returns_old = name.starts_with("getand"), returns_new = name.ends_with("andget");
  if (returns_old) name.erase(0, 6);
  if (returns_new && name.size() >= 6) name.resize(name.size() - 6);
  const auto result = whole<std::int32_t>(call.result);
  std::optional<std::int32_t> amount;
  if (call.arguments.empty() && is_one_of_names(name, {"inc", "increment"})) amount = 1;
  if (call.arguments.empty() && is_one_of_names(name, {"dec", "decrement"})) amount = -1;
  if (call.arguments.size() == 1 && name == "add" && (returns_old || returns_new)) {
    amount = whole<std::int32_t>(call.arguments[0].to_string());
  }
  if (!amount || !result) return std::nullopt;
  const std::int64_t before = std::int64_t{*result} - (returns_old ? 0 : *amount);
  return CounterUpdate{before, before + *amount, !returns_old && !returns_new};
}

class LincheckTable {
 public:
  LincheckTable(const std::string& source, const std::string& model)
      : source_(source), model_(model) {}

  // Returns false for the first line after the table.
  bool read(std::string_view line, std::int64_t number) {
    line = without_blanks(line);
    const std::size_t bar = line.find('|');
    const bool is_rule = line.find("---") != line.npos && line.find('(') == line.npos;
    if (line.ends_with(" part:") || (is_rule && bar != line.npos)) {
      ++part_;
      has_rules_ = is_rule;
      unclosed_line_ = 0;
    } else if (bar != line.npos && line.ends_with('|') && bar + 1 < line.size()) {
      const auto cells = split_outside_brackets(line.substr(bar + 1, line.size() - bar - 2), '|');
      for (std::size_t i = 0; i < cells.size(); ++i) add(cells[i], i, cells.size(), number);
      if (has_rules_) unclosed_line_ = number;
    } else if (line.starts_with('[') && line.ends_with(']') && part_ > 0) {
      for (const auto cell : split_outside_brackets(line.substr(1, line.size() - 2), ',')) {
        add(cell, 0, 0, number);
      }
    } else if (!line.empty() && !line.starts_with("STATE:")) {
      return calls_.empty();
    }
    return true;
  }

  bool empty() const { return calls_.empty(); }

  AnyHistory finish() {
    AnyHistory read;
    read.format = HistoryFormat::lincheck;
    if (unclosed_line_ > 0) {
      read.skipped.add("the rest of a table that ends without a rule", unclosed_line_,
                       SkippedInput::Risk::explains_anomaly);
    }
    const auto uses = [&](std::initializer_list<std::string_view> names, std::size_t arguments) {
      return std::ranges::any_of(calls_, [&](const LincheckCall& call) {
        return call.arguments.size() == arguments && is_one_of_names(call.method, names);
      });
    };
    is_map_ = uses({"put", "set"}, 2);
    is_queue_ = uses({"poll", "remove", "pop", "dequeue", "take"}, 0);
    is_counter_ = model_.empty() && std::ranges::any_of(calls_, [](const LincheckCall& call) {
                    return counter_update(call).has_value();
                  });
    std::vector<Operation> operations;
    for (const LincheckCall& call : calls_) operations.push_back(operation_of(call, read.skipped));
    lay_out(operations, read);
    if (is_counter_) add_counter_model(read);
    return read;
  }

 private:
  void add(std::string_view cell, std::size_t thread, std::size_t threads, std::int64_t line) {
    if (cell.empty() || cell.starts_with("Thread ") || cell.starts_with("STATE:")) return;
    const std::size_t open = cell.find('('), close = cell.find("): ");
    if (open == 0 || close == cell.npos || open > close) {
      throw HistoryError(
          source_, line,
          fmt::format("expected a Lincheck result such as `poll(): 1`, but found `{}`",
                      shown(cell, 60)));
    }
    if (calls_.size() == max_lincheck_calls) {
      throw HistoryError(source_, line, "a Lincheck table may have at most 1,000 operations");
    }
    LincheckCall call{part_, thread, line, std::string(cell.substr(0, open)), {}, {}, {}};
    for (const auto text : split_outside_brackets(cell.substr(open + 1, close - open - 1), ',')) {
      if (!text.empty()) call.arguments.push_back(java_value(text));
    }
    std::string_view result = without_blanks(cell.substr(close + 3));
    if (const std::size_t at = result.rfind(" ["); at != result.npos && result.ends_with(']')) {
      const std::string_view counts = result.substr(at + 2, result.size() - at - 3);
      const auto clock = split_outside_brackets(counts, ',');
      if (clock.size() == threads && counts.find_first_not_of("0123456789,-") == counts.npos) {
        for (const auto count : clock) call.clock.push_back(whole<std::size_t>(count).value_or(0));
        result = without_blanks(result.substr(0, at));
      }
    }
    call.result = result;
    calls_.push_back(std::move(call));
  }

  Operation operation_of(const LincheckCall& call, SkippedInput& skipped) const {
    Operation operation;
    operation.f = call.method;
    operation.outcome = Outcome::ok;
    operation.output = java_value(call.result);
    Value::List arguments = call.arguments;
    if (is_map_ && !arguments.empty()) {
      operation.key = arguments.front();
      arguments.erase(arguments.begin());
    }
    if (!arguments.empty()) operation.input = arguments.size() == 1 ? arguments[0] : arguments;
    if (has_file_ending(model_, ".lua")) return operation;  // a script sees every result
    const std::string name = loosely_spelled(call.method);
    const bool reads = asks_for_a_value(name) || is_read_only_operation(name) ||
                       (name == "remove" && call.arguments.empty());
    const bool enqueues = is_queue_ && is_one_of_names(name, {"offer", "add", "enqueue", "push"});
    const auto has = [&](const char* word) { return call.result.find(word) != std::string::npos; };
    const auto skip = [&] {
      skipped.add(fmt::format("results of {}()", shown(call.method, 40)), call.line);
    };
    if (const auto update = is_counter_ ? counter_update(call) : std::nullopt) {
      operation.f = "cas";
      operation.input = Value::list({update->before, update->after});
      operation.output = {};
    } else if (reads && (has("NoSuchElementException") || has("EmptyStackException"))) {
      operation.output = {};
    } else if (has("Exception") || has("Error") || has("SUSPENDED") || has("CANCELLED") ||
               has("<hung>")) {
      operation.outcome = Outcome::info;
      skip();
    } else if (!reads && call.result != "void" && name != "compareandset" && name != "cas" &&
               !(enqueues && call.result == "true")) {
      if (call.result == "false") operation.outcome = Outcome::fail;
      skip();
    }
    return operation;
  }

  // Each operation gets a process of its own, named after its thread.
  void lay_out(std::vector<Operation>& operations, AnyHistory& read) const {
    const auto origin = std::make_shared<Origin>();
    origin->counts = Origin::Counts::lines;
    origin->has_times = false;
    read.predecessors.resize(calls_.size());
    for (std::size_t begin = 0, end = 0; begin < calls_.size(); begin = end) {
      std::map<std::size_t, std::vector<std::size_t>> threads;
      for (; end < calls_.size() && calls_[end].part == calls_[begin].part; ++end) {
        std::vector<std::size_t>& thread = threads[calls_[end].thread];
        if (!thread.empty()) read.predecessors[end].push_back(thread.back());
        thread.push_back(end);
      }
      for (std::size_t i = begin; i < end; ++i) {
        const LincheckCall& call = calls_[i];
        Operation& operation = operations[i];
        const bool is_alone = threads.size() == 1;
        operation.process = static_cast<ProcessId>(i);
        origin->process_names[operation.process] = std::to_string(call.thread + 1);
        operation.origin = origin;
        operation.invoked_in_file = operation.completed_in_file = call.line;
        operation.invoked_at = static_cast<std::int64_t>(is_alone ? 2 * i : begin + i);
        operation.completed_at = static_cast<std::int64_t>(is_alone ? 2 * i + 1 : end + i);
        operation.invoke_time = Time(operation.invoked_at);
        operation.complete_time = Time(operation.completed_at);
        for (std::size_t thread = 0; thread < call.clock.size(); ++thread) {
          if (call.clock[thread] == 0 || thread == call.thread) continue;
          const auto found = threads.find(thread);
          if (found == threads.end() || call.clock[thread] > found->second.size()) {
            throw HistoryError(
                source_, call.line,
                fmt::format("the brackets count more operations than thread {} has", thread + 1));
          }
          read.predecessors[i].push_back(found->second[call.clock[thread] - 1]);
        }
      }
    }
    read.history = history_of(operations);
  }

  // An update that returns the counter's value is a compare-and-set that succeeded.
  void add_counter_model(AnyHistory& read) const {
    read.model = "cas-register";
    read.options["initial"] = "0";
    std::vector<std::pair<std::size_t, Value>> shifted;
    for (std::size_t i = 0; i < calls_.size(); ++i) {
      const auto update = counter_update(calls_[i]);
      if (!update || !update->is_ambiguous) continue;
      shifted.emplace_back(i, Value::list({update->after, 2 * update->after - update->before}));
    }
    if (shifted.empty()) return;
    const auto reread = [shifted](const History& history) {
      std::vector<Operation> operations(history.operations().begin(), history.operations().end());
      for (const auto& [index, input] : shifted) operations[index].input = input;
      return history_of(operations);
    };
    read.history.add_reading({"the counter's updates may return its old value", reread, true});
  }

  const std::string& source_;
  const std::string& model_;
  std::vector<LincheckCall> calls_;
  std::size_t part_ = 0;
  bool has_rules_ = false;
  std::int64_t unclosed_line_ = 0;  // of the last row, until a rule follows it
  bool is_map_ = false, is_queue_ = false, is_counter_ = false;
};

}  // namespace

std::vector<AnyHistory> read_lincheck_tables(std::string_view text, const std::string& source,
                                             const std::string& model) {
  constexpr std::string_view title = "Invalid execution results";
  const bool has_title = text.find(title) != text.npos;
  if (!has_title && text.find("Thread 1") == text.npos && text.find(" part:") == text.npos) {
    return {};
  }
  std::vector<AnyHistory> histories;
  std::optional<LincheckTable> table;
  std::int64_t first_line = 0;
  const auto finish = [&] {
    if (table && !table->empty()) {
      histories.push_back(table->finish());
      histories.back().part = fmt::format("from line {}", first_line);
    }
    table.reset();
  };
  bool is_whole = true;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = without_blanks(take_line(text, is_whole));
    // Without a title only the first table counts: the later ones trace the same execution.
    const bool is_head =
        names_only_threads(line) || line == "Init part:" || line == "Parallel part:";
    if (has_title ? line.find(title) != line.npos : first_line == 0 && is_head) {
      finish();
      table.emplace(source, model);
      first_line = number;
    }
    if (table && !table->read(line, number)) finish();
  }
  finish();
  if (histories.size() == 1) histories.front().part.clear();
  return histories;
}

}  // namespace faultrig
