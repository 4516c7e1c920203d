#include "checkers/history/event_scanner.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "checkers/history/edn.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/json_maps.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/history/take_from.hpp"

namespace faultrig {
namespace {

enum CharacterClass : std::uint8_t { in_keyword = 1, in_quotes = 2, after_token = 4 };

constexpr std::array<std::uint8_t, 256> character_classes = [] {
  std::array<std::uint8_t, 256> classes{};
  for (std::size_t c = ' '; c <= '~'; ++c) classes[c] = in_keyword | in_quotes;
  for (const char c : std::string_view(" \t\r\n,()[]{}\";")) {
    std::uint8_t& of_c = classes[static_cast<unsigned char>(c)];
    of_c = static_cast<std::uint8_t>((of_c & in_quotes) | after_token);
  }
  classes['"'] = after_token;
  classes['\\'] = 0;
  return classes;
}();

bool is_in_class(char c, CharacterClass wanted) {
  return (character_classes[static_cast<unsigned char>(c)] & wanted) != 0;
}

const char* end_of_class(const char* at, const char* end, CharacterClass wanted) {
  while (at != end && is_in_class(*at, wanted)) ++at;
  return at;
}

// In the order of JepsenEventScanner::Field.
constexpr std::array<std::string_view, 8> plain_fields = {"type", "f",     "process", "value",
                                                          "time", "index", "key",     "node"};

}  // namespace

JepsenEventScanner::JepsenEventScanner(std::string_view text, EventSyntax syntax)
    : at_(text.data()), end_(at_ + text.size()), is_edn_(syntax == EventSyntax::edn) {
  if (!is_edn_ || !skip_blanks()) return;
  if (take('[')) {
    closing_ = ']';
  } else if (take('(')) {
    closing_ = ')';
  }
}

JepsenEventScanner::Found JepsenEventScanner::next(ScannedEvent& scanned) {
  while (skip_blanks() && !is_edn_ && (take(',') || take('[') || take(']'))) continue;
  if (at_ == end_) return closing_ == 0 ? Found::end : Found::something_else;
  if (closing_ != 0 && take(closing_)) return skip_blanks() ? Found::something_else : Found::end;
  const char* const begin = at_;
  scanned.line = line_;
  if (plain_event(scanned)) return Found::plain_event;
  at_ = begin;
  line_ = scanned.line;
  items_.clear();
  return any_map(scanned);
}

bool JepsenEventScanner::plain_event(ScannedEvent& scanned) {
  Event& event = scanned.event;
  event.index = ScannedEvent::absent;
  event.time = Time(ScannedEvent::absent);
  event.key.reset();
  event.error.reset();
  event.node.clear();
  if (is_edn_ && *at_ == '#' && !literal("#jepsen.history.Op")) return false;
  if (!take('{')) return false;
  unsigned seen = 0;
  for (FieldPrefix& prefix : layout_) {
    if (take('}')) break;
    const std::string_view next = std::string_view(at_, end_).substr(0, prefix.text.size());
    if (!next.empty() && is_same_text(next, prefix.text)) {
      at_ += next.size();
    } else {
      const char* const begin = at_;
      const std::int64_t line = line_;
      if (!skip_blanks()) return false;
      if (take('}')) break;
      if (!field_name(seen == 0, prefix.field)) return false;
      const bool can_repeat = line_ == line && (!is_edn_ || at_[-1] == ' ');
      prefix.text = can_repeat ? std::string_view(begin, at_) : std::string_view();
    }
    if (&prefix == &layout_.back() || !skip_blanks() || !field(prefix.field, scanned)) return false;
    seen |= 1U << static_cast<unsigned>(prefix.field);
  }
  constexpr unsigned required = 0b1111;  // the first four
  return (seen & required) == required;
}

bool JepsenEventScanner::field_name(bool is_first, Field& field) {
  std::string_view name;
  const bool is_named = is_edn_ ? keyword(name)
                                : (is_first || (take(',') && skip_blanks())) && quoted(name) &&
                                      skip_blanks() && take(':');
  const auto* const known = std::ranges::find(plain_fields, name);
  if (!is_named || known == plain_fields.end() || !skip_blanks()) return false;
  field = static_cast<Field>(known - plain_fields.begin());
  return true;
}

// If a field is there twice, the last one counts, as in the parsers.
bool JepsenEventScanner::field(Field which, ScannedEvent& scanned) {
  Event& event = scanned.event;
  std::string_view text;
  std::int64_t time = 0;
  switch (which) {
    case Field::type: {
      const std::optional<EventType> type = word(text) ? event_type_from(text) : std::nullopt;
      return type && (event.type = *type, true);
    }
    case Field::f:
      if (!word(text) || text.empty() || text.front() == ':') return false;
      return is_same_text(event.f, text) || (event.f = text, true);
    case Field::process:
      scanned.is_nemesis = *at_ == ':' || *at_ == '"';
      return scanned.is_nemesis ? word(text) && text == "nemesis" : natural(event.process);
    case Field::value:
      return value(event.value, 0);
    case Field::time:
      return natural(time) && (event.time = Time(time), true);
    case Field::index:
      return natural(event.index);
    case Field::key:
      return value(event.key.emplace(), 0) && !event.key->is_nil();
    case Field::node:
      return quoted(text) && (event.node = text, true);
  }
  return false;
}

JepsenEventScanner::Found JepsenEventScanner::any_map(ScannedEvent& scanned) {
  const std::string_view rest(at_, static_cast<std::size_t>(end_ - at_));
  const bool is_tagged = is_edn_ && rest.starts_with("#jepsen.");
  if (!rest.starts_with('{') && !is_tagged) return Found::something_else;
  std::size_t size = 0;
  if (is_edn_) {
    EdnReader reader(rest);
    scanned.map = reader.next().value_or(Value());
    size = reader.position();
  } else {
    const std::string_view map = JsonMaps(rest).next();
    scanned.map = parse_json(map);
    size = map.size();
  }
  line_ += std::count(at_, at_ + size, '\n');
  at_ += size;
  return scanned.map.is_map() ? Found::map : Found::something_else;
}

bool JepsenEventScanner::value(Value& out, int depth) {
  std::string_view text;
  std::int64_t number = 0;
  switch (*at_) {
    case '[':
      return list(out, depth);
    case '"':
      return quoted(text) && (out = text_value(text, false), true);
    case ':':
      return is_edn_ && keyword(text) && (out = text_value(text, true), true);
    case 'n':
      return literal(is_edn_ ? "nil" : "null") && (out = Value(), true);
    case 't':
      return literal("true") && (out = true, true);
    case 'f':
      return literal("false") && (out = false, true);
    default:
      return integer(number) && (out = number, true);
  }
}

bool JepsenEventScanner::list(Value& out, int depth) {
  constexpr int max_depth = 8;
  if (depth == max_depth) return false;
  ++at_;
  const std::size_t first = items_.size();
  while (true) {
    if (!skip_blanks()) return false;
    if (take(']')) break;
    if (!is_edn_ && items_.size() > first && !(take(',') && skip_blanks())) return false;
    Value item;
    if (!value(item, depth + 1)) return false;
    items_.push_back(std::move(item));
  }
  if (items_.size() == first + 3 && is_edn_step_word(items_[first])) {
    for (Value* item : {&items_[first], &items_[first + 1]}) {
      if (item->is_keyword()) *item = text_value(item->as_string(), false);
    }
  }
  out = Value(take_from(items_, first));
  return true;
}

bool JepsenEventScanner::integer(std::int64_t& out) {
  constexpr std::ptrdiff_t max_digits = 19;  // as many as nanoseconds since 1970 have
  const bool is_negative = take('-');
  const char* const begin = at_;
  const char* at = begin;
  std::uint64_t number = 0;
  for (; at != end_ && *at >= '0' && *at <= '9'; ++at) {
    number = number * 10 + static_cast<std::uint64_t>(*at - '0');
  }
  at_ = at;
  const std::ptrdiff_t digits = at - begin;
  if (digits == 0 || digits > max_digits || number > INT64_MAX) return false;
  out = is_negative ? -static_cast<std::int64_t>(number) : static_cast<std::int64_t>(number);
  return (*begin != '0' || (digits == 1 && !is_negative)) && ends_token();
}

bool JepsenEventScanner::quoted(std::string_view& out) {
  if (!take('"')) return false;
  const char* const begin = std::exchange(at_, end_of_class(at_, end_, in_quotes));
  out = {begin, at_};
  return take('"');
}

bool JepsenEventScanner::keyword(std::string_view& out) {
  if (!take(':')) return false;
  const char* const begin = std::exchange(at_, end_of_class(at_, end_, in_keyword));
  out = {begin, at_};
  return !out.empty() && ends_token();
}

bool JepsenEventScanner::literal(std::string_view expected) {
  if (!std::string_view(at_, end_).starts_with(expected)) return false;
  at_ += expected.size();
  return ends_token();
}

bool JepsenEventScanner::take(char expected) {
  if (at_ == end_ || *at_ != expected) return false;
  ++at_;
  return true;
}

bool JepsenEventScanner::skip_any_blanks() {
  for (; at_ != end_; ++at_) {
    const char c = *at_;
    if (c == '\n') {
      ++line_;
    } else if (c != ' ' && c != '\t' && c != '\r' && (c != ',' || !is_edn_)) {
      return true;
    }
  }
  return false;
}

bool JepsenEventScanner::ends_token() const {
  return at_ != end_ && is_in_class(*at_, after_token);
}

const Value& JepsenEventScanner::text_value(std::string_view text, bool is_keyword) {
  const std::size_t ends = text.empty() ? 0
                                        : 3U * static_cast<unsigned char>(text.front()) +
                                              static_cast<unsigned char>(text.back());
  const std::size_t slot = (2 * (ends + text.size()) + (is_keyword ? 1 : 0)) % recent_texts_.size();
  Value& recent = recent_texts_[slot];
  if (!recent.is_string() || !is_same_text(recent.as_string(), text)) {
    recent = is_keyword ? Value::keyword(std::string(text)) : Value(text);
  }
  return recent;
}

}  // namespace faultrig
