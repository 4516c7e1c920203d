#include "checkers/history/imports/regular_events.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/history/edn.hpp"
#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/imports/etcd_report.hpp"
#include "checkers/history/imports/map_events.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/history/text/plain_scanner.hpp"

namespace faultrig {
namespace {

// Each member that returns a bool returns false once the history is not regular.
class RegularHistory {
 public:
  RegularHistory(const std::string& source, Keyed keyed, bool splits_keys)
      : source_(source), keyed_(keyed), splits_keys_(splits_keys), builder_(source, origin_) {}

  bool read(std::string_view text, EventSyntax syntax, AnyHistory& result) {
    builder_.expect(expected_operations(text, '\n'));
    JepsenEventScanner scanner(text, syntax);
    for (ScannedEvent scanned;;) {
      using Found = JepsenEventScanner::Found;
      const Found found = scanner.next(scanned);
      if (found == Found::end) return finish(result);
      if (found == Found::something_else) return false;
      is_final_ = false;
      if (found == Found::map && !interpret_map(scanned)) return false;
      if (!add(scanned)) return false;
    }
  }

  // Reading stopped because values turned out to be pairs of a key and a value.
  bool needs_key_split() const {
    return keyed_ == Keyed::find_out && !splits_keys_ && keys_.suggests_keys();
  }

 private:
  // Fills in `scanned.event` from a map with other fields or values than the scanner knows.
  bool interpret_map(ScannedEvent& scanned) {
    const Value& map = scanned.map;
    if (map.find("type") == nullptr || map.find("f") == nullptr || is_etcd_watch(map)) return false;
    const ToldFields told = fields_.read(map);
    const bool begins = told.half == Half::invocation;
    const bool is_complete = begins ? told.has_argument
                                    : told.is_certain && told.odd_word.empty() &&
                                          (told.has_answer || !asks_for_a_value(told.f));
    const bool has_plain_time = told.time && told.time->is_plain && told.time->time >= Time(0);
    if (told.shape != ToldFields::Shape::event || !is_complete || told.f.empty() ||
        told.has_key_parts || told.start || told.end || (told.time && !has_plain_time)) {
      return false;
    }
    scanned.is_nemesis = told.process.is_string() && told.process.as_string() == "nemesis";
    if (!scanned.is_nemesis && !told.process.is_integer()) return false;
    scanned.event = event_of(told);
    scanned.event.process = scanned.is_nemesis ? 0 : told.process.as_integer();
    scanned.event.index = std::max(told.index, ScannedEvent::absent);
    scanned.event.time = told.time ? told.time->time : Time(ScannedEvent::absent);
    for (const ToldFields::Rest& rest : told.rest) {
      if (marks_final_operation(*rest.name)) {
        is_final_ = *rest.value == Value(true);
      } else if (rest.may_matter || records_rebalance(*rest.name, *rest.value)) {
        return false;
      } else {
        ignored_.add(events_, *rest.name, *rest.value, true);
      }
    }
    return true;
  }

  bool add(ScannedEvent& scanned) {
    Event& event = scanned.event;
    const bool has_index = event.index != ScannedEvent::absent;
    const bool has_time = event.time != Time(ScannedEvent::absent);
    if (events_ == 0) {
      origin_->counts = has_index ? Origin::Counts::events : Origin::Counts::lines;
      origin_->has_times = has_time;
      origin_->zero = has_time ? zero_of_clock(event.time) : Time{};
      origin_->first_line = scanned.line;
    }
    origin_->last_line = scanned.line;
    if (has_index != (origin_->counts == Origin::Counts::events) ||
        has_time != origin_->has_times || (has_index && event.index <= last_index_) ||
        event.time < last_time_) {
      return false;
    }
    last_index_ = event.index;
    last_time_ = event.time;
    event.time = has_time ? event.time - origin_->zero : Time(events_);
    ++events_;
    if (scanned.is_nemesis) {
      nemesis_.push_back({"nemesis", event.f, event.value, event.time, scanned.line});
      return true;
    }
    if (!(event.type == EventType::invoke ? invoke(event, scanned.line) : complete(event))) {
      return false;
    }
    settle_lock(event);
    event.index = client_events_++;
    builder_.add(event, scanned.line, has_index ? last_index_ : scanned.line);
    return true;
  }

  bool invoke(Event& event, std::int64_t line) {
    keys_.add_event(event, line);
    if (needs_key_split()) return false;
    Event& invocation = invocations_[event.process];
    invocation.f = event.f;
    invocation.value = event.value;
    if (splits_keys_ && (event.key || !split_key(event))) return false;
    invocation.key = event.key;
    if (is_final_) final_reads_.push_back(client_events_);
    // The general reader looks for the value of such a write in its completion.
    const bool is_silent_write = event.value.is_nil() && is_blind_write(event.f);
    return !is_silent_write && !(is_final_ && event.f == "assign");
  }

  bool complete(Event& event) {
    const Event& invocation = invocations_[event.process];
    keys_.add_event(event, 0);
    if (event.type == EventType::ok) keys_.add_answer(invocation, event);
    // The general reader finds out which of the two values was written.
    if (completes_with_other_value(event, invocation.value)) return false;
    if (!splits_keys_) return true;
    if (event.key || !invocation.key) return false;
    give_key_of(invocation, event);
    return true;
  }

  bool finish(AnyHistory& result) {
    const KeyedLook look = keys_.look();
    const bool are_keys_settled =
        keyed_ != Keyed::find_out || (look.is_keyed == splits_keys_ && look.odd_line == 0);
    if (client_events_ == 0 || !are_keys_settled || !ignored_.versions().empty()) return false;
    result.history = builder_.finish();
    result.nemesis = std::move(nemesis_);
    result.final_reads = std::move(final_reads_);
    ignored_.warn_of_differing(source_, result.warnings);
    return true;
  }

  const std::string& source_;
  const Keyed keyed_;
  const bool splits_keys_;
  const std::shared_ptr<Origin> origin_ = std::make_shared<Origin>();
  HistoryBuilder builder_;
  FieldReader fields_;
  OpenFields ignored_;
  KeyEvidence keys_;
  // The last invocation of each process: its f, its value as the file has it, and its key.
  std::unordered_map<ProcessId, Event> invocations_;
  std::vector<NemesisEvent> nemesis_;
  std::vector<std::int64_t> final_reads_;
  bool is_final_ = false;  // of the current event
  std::int64_t events_ = 0;
  std::int64_t client_events_ = 0;
  std::int64_t last_index_ = ScannedEvent::absent;
  Time last_time_{ScannedEvent::absent};
};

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

bool read_regular_events(std::string_view text, EventSyntax syntax, const std::string& source,
                         Keyed keyed, AnyHistory& result) {
  try {
    {
      RegularHistory history(source, keyed, keyed == Keyed::yes);
      if (history.read(text, syntax, result)) return true;
      if (!history.needs_key_split()) return false;
    }
    return RegularHistory(source, keyed, true).read(text, syntax, result);
  } catch (const HistoryError&) {
    return false;
  } catch (const EdnError&) {
    return false;
  } catch (const JsonError&) {
    return false;
  }
}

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
