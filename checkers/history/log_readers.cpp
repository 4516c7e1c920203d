#include "checkers/history/log_readers.hpp"

#include <fmt/format.h>

#include <optional>

#include "checkers/history/edn.hpp"
#include "checkers/history/foreign_events.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

Value value_in(std::string_view text) {
  if (const auto number = whole<std::int64_t>(text)) return Value(*number);
  return Value(text);
}

// Feeds the lines; a rule broken on a last line without newline is a warning.
template <typename Line>
LogHistory read_lines(std::string_view text, const std::string& source, Line read_line) {
  LogHistory result;
  ForeignEvents events(source);
  std::int64_t number = 0;
  while (!text.empty()) {
    bool is_whole = true;
    const std::string_view line = without_blanks(take_line(text, is_whole));
    ++number;
    if (line.empty()) continue;
    const std::string rule = read_line(line, number, events, result);
    if (rule.empty()) continue;
    if (is_whole) throw HistoryError(source, number, rule);
    result.warnings.push_back(
        fmt::format("{}:{}: the last line is truncated and was ignored", source, number));
  }
  result.history = events.finish(Keyed::no);
  result.nemesis = events.nemesis();
  result.skipped = events.skipped();
  result.warnings.insert(result.warnings.end(), events.warnings().begin(), events.warnings().end());
  return result;
}

// Empty, or the rule that the line breaks.
std::string read_etcd_line(std::string_view line, std::int64_t number, ForeignEvents& events) {
  take_word(line);  // INFO
  take_word(line);  // jepsen.util
  take_word(line);  // -
  const std::string_view process = take_word(line);
  const std::string_view type = take_word(line);
  const std::string_view f = take_word(line);
  if (!type.starts_with(':') || !f.starts_with(':')) {
    return "a line of a Jepsen log must have the form `INFO  jepsen.util - process :type :f value`";
  }
  const auto known = event_type_from(type.substr(1));
  if (!known) return fmt::format("expected invoke, ok, fail or info, but found {}", type);
  Event event;
  event.type = *known;
  event.f = std::string(f.substr(1));
  const std::string_view text = without_blanks(line);
  try {
    if (!text.empty() && text != ":timed-out") event.value = parse_edn(text);
  } catch (const EdnError& error) {
    return fmt::format("the value {} is not valid EDN: {}", text, error.what());
  }
  if (text == ":timed-out") event.error = "timed out";
  // The store answered: what it found was not what the cas asked for.
  if (event.type == EventType::fail && event.f == "cas" && text != ":timed-out") {
    event.type = EventType::ok;
    event.value = Value(false);
  }
  events.add(std::move(event), number, {Value(process)});
  return "";
}

std::string name_of_method(std::string_view method, std::string_view model) {
  const bool is_stack = model.find("stack") != model.npos;
  if (method == "enq") return "enqueue";
  if (method == "deq") return "dequeue";
  if (model.find("set") != model.npos) return std::string(method);
  if (method == "add") return is_stack ? "push" : "enqueue";
  if (method == "remove") return is_stack ? "pop" : "dequeue";
  return std::string(method);
}

class LimoLines {
 public:
  explicit LimoLines(std::string_view model) : model_(model) {}

  std::string read(std::string_view line, std::int64_t number, ForeignEvents& events,
                   LogHistory& log) {
    if (line.starts_with('#')) {
      constexpr std::string_view mark = "@object";
      const std::size_t at = line.find(mark);
      if (at != std::string_view::npos) {
        log.model = model_ = std::string(without_blanks(line.substr(at + mark.size())));
      }
      return "";
    }
    const std::size_t closing = line.find(']');
    const auto thread = line.starts_with('[') && closing != std::string_view::npos
                            ? whole<std::int64_t>(without_blanks(line.substr(1, closing - 1)))
                            : std::nullopt;
    if (!thread)
      return "a line must have the form `[thread] call method(argument)` or `[thread] return "
             "value`";
    std::string_view rest = line.substr(closing + 1);
    const std::string_view what = take_word(rest);
    Event event;
    const ForeignEvents::Told told{Value(*thread)};
    if (what == "call") return call(without_blanks(rest), told, number, events);
    if (what != "return") return fmt::format("expected call or return, but found `{}`", what);
    event.type = EventType::ok;
    const std::string_view result = without_blanks(rest);
    if (!result.empty() && result != "empty") event.value = value_in(result);
    events.add(std::move(event), number, told);
    return "";
  }

 private:
  std::string call(std::string_view text, const ForeignEvents::Told& told, std::int64_t number,
                   ForeignEvents& events) const {
    Event event;
    const std::size_t end = std::min(text.find_first_of("( \t"), text.size());
    event.f = name_of_method(text.substr(0, end), model_);
    std::string_view argument = without_blanks(text.substr(end));
    if (argument.starts_with('(')) {
      if (!argument.ends_with(')')) return "the argument has no closing bracket";
      argument = without_blanks(argument.substr(1, argument.size() - 2));
    }
    if (event.f.empty()) return "the call names no method";
    if (!argument.empty()) event.value = value_in(argument);
    events.add(std::move(event), number, told);
    return "";
  }

  std::string model_;
};

}  // namespace

LogHistory read_etcd_log(std::string_view text, const std::string& source) {
  LogHistory log = read_lines(text, source,
                              [](std::string_view line, std::int64_t number, ForeignEvents& events,
                                 LogHistory&) { return read_etcd_line(line, number, events); });
  log.model = "cas-register";
  return log;
}

LogHistory read_limo_log(std::string_view text, const std::string& source, std::string_view model) {
  LimoLines lines(model);
  return read_lines(text, source,
                    [&](std::string_view line, std::int64_t number, ForeignEvents& events,
                        LogHistory& log) { return lines.read(line, number, events, log); });
}

}  // namespace faultrig
