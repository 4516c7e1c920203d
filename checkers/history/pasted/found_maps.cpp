#include "checkers/history/pasted/found_maps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <map>
#include <optional>
#include <utility>

#include "checkers/history/edn.hpp"
#include "checkers/history/event.hpp"
#include "checkers/history/foreign/fields.hpp"
#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/imports/etcd_report.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/history/text/loose_json.hpp"
#include "checkers/history/text_lines.hpp"

namespace faultrig {
namespace {

constexpr std::string_view all_blanks = " \t\r\n,";

bool has_any(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::any_of(words.begin(), words.end(),
                     [&](std::string_view word) { return text.find(word) != text.npos; });
}

// Two of: who, what kind of event, which operation. What a logger writes as a map has one at most.
bool is_event(const Value& map) {
  if (!map.is_map() || map.as_map().empty()) return false;
  if (is_record(map) || is_etcd_watch(map)) return true;
  const Value* kind = find_loosely(map, {"kind"});  // of Porcupine's events, which need no client
  if (kind != nullptr && kind->kind() == Value::Kind::boolean && find_loosely(map, {"id"}))
    return true;
  const bool says_who = find_loosely(map, {"process", "client", "clientid", "thread", "worker"});
  const bool says_kind = find_loosely(map, {"type", "event", "kind", "status"});
  const bool says_what = find_loosely(map, {"f", "op", "operation", "input"});
  return says_who + says_kind + says_what >= 2;
}

bool names_an_operation(const Value& map) {
  const Value* name = find_loosely(map, {"f", "op", "operation"});
  if (name == nullptr || !name->is_string()) return false;
  const std::string& f = name->as_string();
  const bool has_value = find_loosely(map, {"value", "result", "output"}) != nullptr;
  return has_value && (asks_for_a_value(f) || requires_argument(f) || f == "cas" || f == "txn");
}

const Value::List* events_within(const Value& map) {
  for (const std::string_view name : {"history", "events", "operations", "ops"}) {
    const Value* const field = map.find(name);
    const bool is_list = field != nullptr && field->is_list() && !field->as_list().empty();
    if (is_list && is_event(field->as_list().front())) return &field->as_list();
  }
  return nullptr;
}

enum class Notation { none, edn, json, escaped_json };

// By the first key of a map that begins at `text`.
Notation notation_of(std::string_view text) {
  const std::size_t at = text.find_first_not_of(all_blanks, 1);
  if (at == text.npos) return Notation::none;
  const char first = text[at];
  if (first == ':')
    return at + 1 < text.size() && is_ascii_letter(text[at + 1]) ? Notation::edn : Notation::none;
  if (first == '\\') return text.substr(at, 2) == "\\\"" ? Notation::escaped_json : Notation::none;
  std::size_t end = at + 1;
  if (first == '"' || first == '\'') {
    end = text.find(first, end);
    if (end == text.npos) return Notation::json;  // cut off
    ++end;
  } else if (is_ascii_letter(first)) {
    while (end < text.size() && (is_ascii_letter(text[end]) || text[end] == '_')) ++end;
  } else {
    return Notation::none;
  }
  const std::size_t colon = text.find_first_not_of(all_blanks, end);
  if (colon == text.npos || text[colon] != ':') {
    return first == '"' && colon != text.npos ? Notation::edn : Notation::none;
  }
  const bool is_keyword =
      colon > end && colon + 1 < text.size() && is_ascii_letter(text[colon + 1]);
  return is_keyword && first == '"' ? Notation::edn : Notation::json;
}

// Whether the line is the beginning or the end of an event like `example`.
bool is_fragment(std::string_view line, std::string_view example) {
  constexpr std::size_t telling_length = 6;
  line = without_blanks(line);
  if (line.empty() || example.empty()) return false;
  const auto opened = std::ranges::count(line, '{') - std::ranges::count(line, '}');
  if (opened > 0) return example.starts_with(line.substr(0, telling_length));
  return opened < 0 && line.ends_with('}') &&
         has_any(line, {":value ", ":process ", ":index ", ":time ",
                        "\"value\":", "\"process\":", "\"index\":", "\"time\":"});
}

class MapFinder {
 public:
  MapFinder(std::string_view text, const std::string& source, std::int64_t line)
      : text_(text), source_(source), line_(line) {}

  FoundMaps find() {
    while (at_ < text_.size()) {
      const char c = text_[at_];
      if (c == '\n') {
        end_line();
        ++at_;
      } else if (c == '{') {
        take_brace();
      } else if (!skip_comment()) {
        ++at_;
      }
    }
    end_line();
    settle_names();
    return std::move(found_);
  }

 private:
  // Elle shows transactions of a history that may stand beside her text.
  void settle_names() {
    const auto is_named = [](const FoundMap& one) { return one.is_named; };
    const auto named = std::count_if(found_.events.begin(), found_.events.end(), is_named);
    found_.is_elle = named > 0 && static_cast<std::size_t>(named) == found_.events.size();
    if (!found_.is_elle) std::erase_if(found_.events, is_named);
  }

  [[noreturn]] void refuse(const std::string& rule) const {
    throw HistoryError(source_, line_, rule);
  }

  // What stood between the last event, or the beginning of the line, and here.
  std::string_view outside() const { return text_.substr(outside_from_, at_ - outside_from_); }

  void check_outside() {
    found_.is_bare = found_.is_bare && outside().find_first_not_of("[](), \t\r") == text_.npos;
    if (looks_like_event(outside())) {
      refuse("this looks like an event, but could not be parsed");
    }
  }

  // "... 0.600 seconds before the invocation of T1, at index 9032"
  void take_real_time_edge() {
    constexpr std::string_view before = "before the invocation of ", between = ", at index ";
    if (transactions_.empty()) return;
    std::string_view text = outside();
    const std::size_t start = text.find(before);
    if (start == text.npos) return;
    text.remove_prefix(start + before.size());
    const std::size_t end = text.find(between);
    const auto named = transactions_.find(text.substr(0, end));
    if (end == text.npos || named == transactions_.end()) return;
    text.remove_prefix(end + between.size());
    std::from_chars(text.data(), text.data() + text.size(),
                    found_.events[named->second].invoked_at);
  }

  void end_line() {
    check_outside();
    take_real_time_edge();
    const bool says_something = outside().find_first_not_of(" \t\r,[](){};`~'") != text_.npos;
    if (says_something && !has_event_in_line_ && !found_.events.empty() && dropped_ == 0) {
      dropped_ = line_;
    }
    if (!has_event_in_line_ && is_fragment(outside(), bare_event_)) fragments_.push_back(line_);
    outside_from_ = at_ + 1;
    has_event_in_line_ = false;
    ++line_;
  }

  // ; {...}   // {...}   # {...}   #_ {...}
  bool skip_comment() {
    const std::string_view rest = text_.substr(at_);
    const bool begins_line = without_blanks(outside()).empty() && !has_event_in_line_;
    if (rest.starts_with("#_")) {
      const std::size_t form = rest.find_first_not_of(all_blanks, 2);
      if (form == rest.npos || rest[form] != '{') return false;
      const std::int64_t line = line_;
      note_comment(rest.substr(0, rest.find('\n')));
      at_ += form;
      skip_map(Notation::edn);
      return line_ >= line;
    }
    const bool is_mark = rest.starts_with(';') || (rest.starts_with("//") && begins_line) ||
                         (rest.starts_with("# ") && begins_line);
    if (!is_mark) return false;
    const std::size_t after = rest.find_first_not_of(" ;/#");
    const bool hides_map = after != rest.npos && (rest[after] == '{' || rest[after] == '[');
    if (!begins_line && !has_event_in_line_ && !hides_map) return false;
    const std::string_view comment = rest.substr(0, rest.find('\n'));
    note_comment(comment);
    at_ += comment.size();
    outside_from_ = at_;
    return true;
  }

  void note_comment(std::string_view comment) {
    if (found_.commented_line == 0 && looks_like_event(comment)) found_.commented_line = line_;
  }

  // Goes behind the map and counts its lines.
  void pass(std::size_t length) {
    const auto begin = text_.begin() + static_cast<std::ptrdiff_t>(at_);
    line_ += std::count(begin, begin + static_cast<std::ptrdiff_t>(length), '\n');
    at_ += length;
    outside_from_ = at_;
  }

  std::optional<Value> read(Notation notation, std::size_t& length) {
    const std::string_view rest = text_.substr(at_);
    EdnReader reader(rest);
    try {
      if (notation == Notation::json) return read_loose_json(rest, length);
      std::optional<Value> value = reader.next();
      length = reader.position();
      return value;
    } catch (const EdnError& error) {
      why_not_ = error.what();
      looked_in_vain_ += reader.position();
    } catch (const JsonError& error) {
      why_not_ = error.what();
      looked_in_vain_ += error.byte;
    }
    return std::nullopt;
  }

  void skip_map(Notation notation) {
    std::size_t length = 1;
    if (!read(notation, length)) length = 1;
    pass(length);
  }

  void take_brace() {
    const Notation notation = notation_of(text_.substr(at_));
    if (notation == Notation::none) {
      ++at_;
      return;
    }
    if (notation == Notation::escaped_json) return take_escaped();
    check_outside();
    std::size_t length = 0;
    std::optional<Value> map = read(notation, length);
    if (!map) return take_broken();
    const std::int64_t line = line_;
    const bool is_named = is_named_by_elle();
    const std::string_view name = without_blanks(outside());
    const std::size_t before = at_ == 0 ? text_.npos : text_.find_last_not_of(all_blanks, at_ - 1);
    const bool opens_list = before != text_.npos && (text_[before] == '[' || text_[before] == '(');
    const std::size_t first = found_.events.size();
    const std::string_view written = text_.substr(at_, length);
    pass(length);
    if (add(*map, line, notation == Notation::edn)) {
      const bool is_whole_line = name.empty() && line == line_;
      bare_event_ = is_whole_line ? written : std::string_view();
      found_.events[first].is_named = is_named;
      if (is_named) transactions_[name.substr(0, name.find(' '))] = first;
      found_.events[first].opens_list = opens_list;
    } else {
      if (names_an_operation(*map)) found_.incomplete_lines.push_back(line);
      look_into_log(*map, line);
    }
  }

  // `T12 = `, and a tag may follow.
  bool is_named_by_elle() const {
    std::string_view before = without_blanks(outside());
    const std::size_t equals = before.find(" =");
    before = before.substr(0, equals);
    return equals != before.npos && before.size() > 1 && before[0] == 'T' &&
           before.find_first_not_of("0123456789", 1) == before.npos;
  }

  bool add(const Value& map, std::int64_t line, bool is_edn) {
    if (const Value::List* const events = events_within(map)) {
      for (const Value& event : *events) keep(event, line, is_edn);
      return true;
    }
    if (!is_event(map)) return false;
    keep(map, line, is_edn);
    return true;
  }

  void keep(const Value& event, std::int64_t line, bool is_edn) {
    if (found_.first_dropped == 0) found_.first_dropped = dropped_;
    found_.damaged_lines.insert(found_.damaged_lines.end(), fragments_.begin(), fragments_.end());
    fragments_.clear();
    has_event_in_line_ = true;
    found_.events.push_back({event, line, is_edn, false, false});
  }

  // {"log":"{\"type\":...}\n","stream":"stdout"}
  void look_into_log(const Value& map, std::int64_t line) {
    if (!map.is_map()) return;
    for (const std::string_view name : {"log", "msg", "message", "MESSAGE", "textPayload"}) {
      const Value* const text = map.find(name);
      if (text != nullptr && text->is_string() && looks_like_event(text->as_string())) {
        take_all_of(MapFinder(text->as_string(), source_, line).find());
      }
    }
  }

  // {\"type\":\"ok\" ...}, within a text that a logger has quoted.
  void take_escaped() {
    std::string text;
    std::size_t end = at_;
    for (; end < text_.size() && text_[end] != '\n' && text_[end] != '"'; ++end) {
      if (text_[end] == '\\' && end + 1 < text_.size() && text_[end + 1] != 'n') ++end;
      text += text_[end];
    }
    const std::int64_t line = line_;
    pass(end - at_);
    take_all_of(MapFinder(text, source_, line).find());
  }

  void take_all_of(const FoundMaps& inner) {
    for (const FoundMap& one : inner.events) keep(one.map, one.line, one.is_edn);
  }

  // Whether a line has an event after a prefix, such as a quotation mark or a log's timestamp.
  static bool has_prefixed_event(std::string_view text) {
    for (bool is_whole = true; !text.empty();) {
      const std::string_view line = take_line(text, is_whole);
      if (looks_like_event(line.substr(std::min(line.find('{'), line.size())))) return true;
    }
    return false;
  }

  // A brace of prose, or an event that is not whole.
  void take_broken() {
    const std::string_view rest = text_.substr(at_);
    const std::string_view line = rest.substr(0, rest.find('\n'));
    // Events may take several lines, so the next map ends what there is of this one.
    const std::size_t next = std::min(rest.find("\n{"), rest.size());
    const std::string_view head = rest.substr(0, std::min<std::size_t>(next, 2000));
    if (!looks_like_event(head)) {
      looked_in_vain_ += head.size();
      if (looked_in_vain_ > 16 * text_.size() + (1 << 20)) {
        refuse("too many unclosed braces");
      }
      ++at_;
      return;
    }
    if (has_event_below(rest, 1) || has_prefixed_event(rest.substr(line.size())) ||
        without_blanks(line).ends_with('}') || found_.events.empty()) {
      refuse(why_not_);
    }
    found_.cut_off_line = line_;
    at_ = text_.size();
    outside_from_ = at_;
  }

  std::string_view text_;
  const std::string& source_;
  std::size_t at_ = 0;
  std::size_t outside_from_ = 0;
  std::int64_t line_;
  std::int64_t dropped_ = 0;
  bool has_event_in_line_ = false;
  std::string_view bare_event_;          // the last event, if it had a line to itself
  std::vector<std::int64_t> fragments_;  // the lines since then that seem to be parts of events
  std::size_t looked_in_vain_ = 0;
  std::string why_not_;
  FoundMaps found_;
  std::map<std::string_view, std::size_t>
      transactions_;  // the last event with each of Elle's names
};

}  // namespace

bool looks_like_event(std::string_view text) {
  if (!has_any(text, {"invoke", "ok", "fail", "info", "Call", "call", "start"})) return false;
  const bool says_kind = has_any(text, {":type", "\"type\"", "'type'", "type: "});
  const bool says_what = has_any(text, {":f ", "\"f\"", "'f'", "f: ", "\"op\"", "'op'", "op: "});
  const bool says_who =
      has_any(text, {":process", "\"process\"", "'process'", "process: ", "\"client\"", "'client'",
                     "client: ", "\"ClientId\""});
  return says_kind + says_what + says_who >= 2;
}

bool has_event_below(std::string_view text, std::int64_t line) {
  constexpr std::size_t longest_head = 400;
  bool is_whole = true;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    const std::string_view rest = text;
    const std::string_view start = without_blanks(take_line(text, is_whole)).substr(0, 1);
    if (number > line && (start == "{" || start == "#") &&
        looks_like_event(rest.substr(0, longest_head))) {
      return true;
    }
  }
  return false;
}

FoundMaps find_maps(std::string_view text, const std::string& source) {
  return MapFinder(text, source, 1).find();
}

}  // namespace faultrig
