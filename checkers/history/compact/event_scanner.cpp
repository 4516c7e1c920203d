#include "checkers/history/compact/event_scanner.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "checkers/history/compact/plain_tokens.hpp"
#include "checkers/history/edn.hpp"
#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/foreign_events.hpp"
#include "checkers/history/imports/etcd_report.hpp"
#include "checkers/history/imports/map_events.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/pasted/cleanup.hpp"
#include "checkers/history/text_lines.hpp"

namespace faultrig {
namespace {

enum class PlainField : std::uint8_t {
  type,
  f,
  process,
  value,
  time,
  index,
  key,
  node,
  error,
  duration,
  skipped,
};

// In the order of PlainField.
constexpr std::array<std::string_view, 9> plain_field_names = {
    "type", "f", "process", "value", "time", "index", "key", "node", "error"};

// What stood between the previous value and a field's value, such as `, :time `.
struct FieldPrefix {
  std::array<std::uint64_t, 2> start{1, 0}, mask{};  // its first 16 bytes; at first nothing matches
  std::string_view text;
  PlainField field = PlainField::type;
  TimeUnit unit = TimeUnit::unsaid;  // of a duration
  std::size_t skipped = 0;           // the index of a skipped field

  void remember(std::string_view prefix) {
    text = prefix;
    start = mask = {};
    const std::size_t size = std::min(prefix.size(), sizeof start);
    std::memcpy(start.data(), prefix.data(), size);
    std::memset(mask.data(), 0xFF, size);
  }
  bool is_at(const char* at, const char* end) const {
    if ((word_at<std::uint64_t>(at) & mask[0]) != start[0] ||
        (word_at<std::uint64_t>(at + 8) & mask[1]) != start[1]) {
      return false;
    }
    return text.size() <= sizeof start || std::string_view(at, end).starts_with(text);
  }
};

// Whether the repairs for pasted text would change this event, or split the history at it.
bool needs_repair(std::string_view event, bool is_edn) {
  if (!is_edn) return false;  // JSON has room for neither outside of its strings
  std::string storage;
  if (plain_characters(event, storage) != event) return true;
  return event.find('\n') != event.npos &&
         (event.find("\n;") != event.npos || !lines_left_out(event).empty());
}

// The members that take a position return the one after what they read, or nullptr if the text is
// not plain.
template <bool is_edn>
class JepsenEventScanner {
 public:
  JepsenEventScanner(std::string_view piece, ScannedPiece& result)
      : begin_(piece.data()), end_(begin_ + piece.size()), result_(result), values_(result.values) {
    values_.clear();
    result_.events.clear();
    result_.skipped.clear();
    result_.lines = 0;
  }

  std::size_t scan() {
    const char* at = begin_;
    while (true) {
      at = skip_separators(at);
      if (at == end_) break;
      ScannedEvent& event = result_.events.emplace_back();
      const std::int64_t line = event.line = line_;
      const char* after = plain_event(at, event);
      if (after == nullptr) {
        event = {};
        event.line = line_ = line;
        after = other_event(at, event);
      }
      if (after == nullptr) {
        result_.events.pop_back();
        break;
      }
      at = after;
    }
    result_.lines = line_;
    return static_cast<std::size_t>(at - begin_);
  }

  std::size_t scan_log() {
    const char* at = begin_;
    while (at != end_) {
      ScannedEvent event;
      event.line = result_.lines;
      const char* const after = log_line(at, event);
      if (after == nullptr || line_ != 0) break;  // a list must end on its line
      result_.events.push_back(event);
      ++result_.lines;
      at = after;
    }
    return static_cast<std::size_t>(at - begin_);
  }

 private:
  static constexpr int max_depth = 8;
  static constexpr std::size_t max_fields = 24;
  static constexpr std::size_t max_skipped_fields = 64;
  static constexpr char separator = is_edn ? ' ' : ',';
  static constexpr std::string_view nil = is_edn ? "nil" : "null";

  // A carriage return alone may be the end of a line, which is left to the general reader.
  const char* skip_separators(const char* at) {
    for (;; ++at) {
      if (*at == '\n') {
        ++line_;
      } else if (*at != ' ' && *at != ',' && *at != '\t' && (*at != '\r' || at[1] != '\n')) {
        return at;
      }
    }
  }

  [[gnu::always_inline]] const char* skip_blanks(const char* at) {
    for (; *at <= ','; ++at) {
      if (*at == ' ') continue;
      if (*at == '\n') {
        ++line_;
      } else if (*at != '\t' && *at != '\r' && (*at != ',' || !is_edn)) {
        break;
      }
    }
    return at;
  }

  // Skips the comma that JSON has before each item but the first.
  [[gnu::always_inline]] const char* next_item(const char* at, bool is_first) {
    if (is_edn || is_first) return at;
    return *at == ',' ? skip_blanks(at + 1) : nullptr;
  }

  const char* plain_event(const char* at, ScannedEvent& event) {
    if (is_edn && *at == '#') at = plain_tokens::literal(at, "#jepsen.history.Op");
    if (at == nullptr || *at != '{') return nullptr;
    ++at;
    item_count_ = 0;
    skipped_values_.clear();
    unsigned seen = 0;
    for (FieldPrefix& prefix : layout_) {
      if (prefix.is_at(at, end_)) {
        at += prefix.text.size();
      } else {
        const char* const begin = at;
        const std::int64_t line = line_;
        at = skip_blanks(at);
        if (*at == '}') return is_whole(event, seen) ? at + 1 : nullptr;
        prefix = {};
        at = field_name(next_item(at, seen == 0), prefix);
        if (at == nullptr) return nullptr;
        if (line_ == line && (!is_edn || at[-1] == ' ')) prefix.remember({begin, at});
      }
      const unsigned bit = 1U << static_cast<unsigned>(prefix.field);
      if ((seen & bit) != 0 && prefix.field != PlainField::skipped) return nullptr;
      seen |= bit;
      at = field(skip_blanks(at), prefix, event);
      if (at == nullptr) return nullptr;
    }
    return nullptr;
  }

  const char* log_line(const char* at, ScannedEvent& event) {
    constexpr std::string_view start = "INFO  jepsen.util -";
    at = plain_tokens::literal(at, start);
    FieldPrefix column;
    for (const PlainField which :
         {PlainField::process, PlainField::type, PlainField::f, PlainField::value}) {
      if (at == nullptr || (*at != ' ' && *at != '\t')) return nullptr;
      while (*at == ' ' || *at == '\t') ++at;
      if (*at == '"' && which != PlainField::value) return nullptr;
      column.field = which;
      item_count_ = 0;
      at = field(at, column, event);
    }
    if (at == nullptr) return nullptr;
    const Value* const word = event.value.is(ValueCell::Tag::constant)
                                  ? &values_.constants()[event.value.index()]
                                  : nullptr;
    if (word != nullptr && word->is_keyword() && word->as_string() == "timed-out") {
      event.value = ValueCell();
      event.error = values_.add_text("timed out");
    } else if (event.type == EventType::fail && event.f == cells::cas) {
      event.type = EventType::ok;
      event.value = cells::no;
    }
    while (*at == ' ' || *at == '\t' || *at == '\r') ++at;
    return *at == '\n' ? at + 1 : nullptr;
  }

  // Also notes the values of the event's skipped fields.
  bool is_whole(const ScannedEvent& event, unsigned seen) {
    constexpr unsigned required = 0b1111;  // the first four
    constexpr unsigned duration = 1U << static_cast<unsigned>(PlainField::duration);
    // Before the first invocation, a map with a duration is a record of a whole operation.
    if ((seen & required) != required || (event.is_nemesis && (seen & duration) != 0)) return false;
    std::uint64_t seen_skipped = 0;
    for (const auto& [index, text] : skipped_values_) {
      if ((seen_skipped >> index & 1) != 0) return false;
      seen_skipped |= std::uint64_t{1} << index;
    }
    for (const auto& [index, text] : skipped_values_) {
      if (!result_.skipped[index].other.is_nil() || text == last_skipped_[index]) continue;
      last_skipped_[index] = text;
      note_skipped(result_.skipped[index], is_edn ? parse_edn(text) : parse_json(text));
    }
    return true;
  }

  static void note_skipped(SkippedField& skipped, const Value& value) {
    if (skipped.first.is_nil()) skipped.first = value;
    if (skipped.other.is_nil() && value != skipped.first) skipped.other = value;
  }

  std::size_t index_of_skipped(std::string_view name) {
    std::vector<SkippedField>& all = result_.skipped;
    const auto known = std::ranges::find(all, name, &SkippedField::name);
    if (known != all.end()) return static_cast<std::size_t>(known - all.begin());
    all.push_back({std::string(name), meaning_of(name).kind == FieldKind::unheard, {}, {}});
    return all.size() - 1;
  }

  const char* field_name(const char* at, FieldPrefix& prefix) {
    std::string_view name;
    if (at == nullptr) return nullptr;
    at = is_edn ? plain_tokens::keyword(at, name) : json_name(at, name);
    if (at == nullptr) return nullptr;
    const auto* const known = std::ranges::find(plain_field_names, name);
    if (known != plain_field_names.end()) {
      prefix.field = static_cast<PlainField>(known - plain_field_names.begin());
      return skip_blanks(at);
    }
    const FieldMeaning meaning = meanings_.of(std::string(name));
    if (meaning.kind == FieldKind::duration) {
      prefix.field = PlainField::duration;
      prefix.unit = meaning.unit;
      return skip_blanks(at);
    }
    if ((meaning.kind != FieldKind::unheard && meaning.kind != FieldKind::note) ||
        marks_final_operation(name) || name == "rebalance-log" ||
        result_.skipped.size() >= max_skipped_fields) {
      return nullptr;
    }
    prefix.field = PlainField::skipped;
    prefix.skipped = index_of_skipped(name);
    return skip_blanks(at);
  }

  const char* json_name(const char* at, std::string_view& name) {
    at = plain_tokens::quoted(at, name);
    if (at != nullptr) at = skip_blanks(at);
    return at != nullptr && *at == ':' ? at + 1 : nullptr;
  }

  static const char* word(const char* at, std::string_view& out) {
    return is_edn && *at == ':' ? plain_tokens::keyword(at, out) : plain_tokens::quoted(at, out);
  }

  // A keyword in EDN, or the same name as a string in JSON.
  [[gnu::always_inline]] static const char* known_word(const char* at, std::string_view name) {
    if (*at != (is_edn ? ':' : '"') || std::memcmp(at + 1, name.data(), name.size()) != 0) {
      return nullptr;
    }
    at += 1 + name.size();
    return is_edn ? plain_tokens::require_delimiter(at) : *at == '"' ? at + 1 : nullptr;
  }

  [[gnu::always_inline]] static const char* event_type(const char* at, EventType& type) {
    if (const char* after = known_word(at, "invoke")) return type = EventType::invoke, after;
    if (const char* after = known_word(at, "ok")) return type = EventType::ok, after;
    if (const char* after = known_word(at, "fail")) return type = EventType::fail, after;
    return type = EventType::info, known_word(at, "info");
  }

  [[gnu::always_inline]] const char* operation_name(const char* at, ValueCell& f) {
    if (const char* after = known_word(at, "txn")) return f = cells::txn, after;
    if (const char* after = known_word(at, "read")) return f = cells::read, after;
    if (const char* after = known_word(at, "write")) return f = cells::write, after;
    if (const char* after = known_word(at, "cas")) return f = cells::cas, after;
    std::string_view text;
    at = word(at, text);
    if (at == nullptr || text.empty() || text.front() == ':') return nullptr;
    f = values_.add_text(text);
    return at;
  }

  [[gnu::always_inline]] const char* field(const char* at, const FieldPrefix& prefix,
                                           ScannedEvent& event) {
    using namespace plain_tokens;
    std::string_view text;
    std::int64_t number = 0;
    switch (prefix.field) {
      case PlainField::type:
        return event_type(at, event.type);
      case PlainField::f:
        return operation_name(at, event.f);
      case PlainField::process:
        event.is_nemesis = *at == ':' || *at == '"';
        if (event.is_nemesis) return at = word(at, text), text == "nemesis" ? at : nullptr;
        at = require_delimiter(natural(at, number));
        if (at != nullptr) event.process = values_.add_integer(number);
        return at;
      case PlainField::value:
        return value(at, event.value, 0);
      case PlainField::time:
        return require_delimiter(natural(at, event.time));
      case PlainField::index:
        return require_delimiter(natural(at, event.index));
      case PlainField::key:
        return value(at, event.key, 0);
      case PlainField::node:
        at = plain_tokens::quoted(at, text);
        if (at != nullptr && !text.empty()) event.node = values_.add_text(text);
        return at;
      case PlainField::error:
        return value(at, event.error, 0);
      case PlainField::duration:
        at = require_delimiter(natural(at, number));
        return time_from(number, prefix.unit) ? at : nullptr;
      case PlainField::skipped: {
        const char* const after = skip_value(at, 0);
        if (after != nullptr)
          skipped_values_.emplace_back(prefix.skipped, std::string_view(at, after));
        return after;
      }
    }
    return nullptr;
  }

  [[gnu::always_inline]] const char* value(const char* at, ValueCell& out, int depth) {
    std::int64_t number = 0;
    if (*at == '[') return list(at, out, depth);
    if (*at == 'n') return out = ValueCell(), plain_tokens::literal(at, nil);
    if (!is_ascii_digit(*at)) return other_value(at, out);
    at = plain_tokens::require_delimiter(plain_tokens::natural(at, number));
    if (at != nullptr) out = values_.add_integer(number);
    return at;
  }

  const char* other_value(const char* at, ValueCell& out) {
    using namespace plain_tokens;
    std::string_view text;
    std::int64_t number = 0;
    switch (*at) {
      case '"':
        at = plain_tokens::quoted(at, text);
        if (at != nullptr) out = values_.add_text(text);
        return at;
      case ':':
        at = is_edn ? keyword(at, text) : nullptr;
        if (at != nullptr) out = values_.add_text(text, true);
        return at;
      case 't':
        return out = cells::yes, literal(at, "true");
      case 'f':
        return out = cells::no, literal(at, "false");
      default:
        at = require_delimiter(integer(at, number));
        if (at != nullptr) out = values_.add_integer(number);
        return at;
    }
  }

  const char* list(const char* at, ValueCell& out, int depth) {
    if (depth == max_depth) return nullptr;
    if (depth == 1 && at[1] == (is_edn ? ':' : '"')) {
      if (const char* after = step(at, out)) return after;
    }
    const std::size_t first = item_count_;
    std::size_t count = first;
    for (at = skip_blanks(leading_numbers(at + 1, count)); *at != ']'; at = skip_blanks(at)) {
      ValueCell item;
      item_count_ = count;
      at = next_item(at, count == first);
      if (at != nullptr) at = value(at, item, depth + 1);
      if (at == nullptr) return nullptr;
      if (count == items_.size()) items_.resize(2 * count + 16);
      items_[count++] = item;
    }
    const std::span<ValueCell> items(items_.data() + first, count - first);
    if (is_edn && items.size() == 3) spell_as_step(items);
    out = values_.add_list(items);
    return at + 1;
  }

  // Adds the small numbers with which a list starts, and returns the position after the last one.
  [[gnu::always_inline]] const char* leading_numbers(const char* at, std::size_t& count) {
    ValueCell* const items = items_.data();
    const std::size_t room = items_.size();
    for (const char* next = at; count < room; next = at + 1) {
      std::int64_t number = 0;
      const char* const after = plain_tokens::natural(next, number);
      if (after == nullptr || !ValueCell::fits(number) || (*after != separator && *after != ']'))
        break;
      items[count++] = ValueCell::of_integer(number);
      at = after;
      if (*at == ']') break;
    }
    return at;
  }

  // A shortcut for the usual spelling of a step of a transaction, such as [:append 3 7].
  const char* step(const char* at, ValueCell& out) {
    std::array<ValueCell, 3> parts = {cells::r};
    const char* next = known_word(at + 1, "r");
    if (next == nullptr) next = known_word(at + 1, "append"), parts[0] = cells::append;
    if (next == nullptr) next = known_word(at + 1, "w"), parts[0] = cells::w;
    std::int64_t key = 0;
    if (next == nullptr || *next != separator) return nullptr;
    next = plain_tokens::natural(next + 1, key);
    if (next == nullptr || *next != separator) return nullptr;
    const std::int64_t line = line_;
    const std::size_t item_count = item_count_;
    next = value(next + 1, parts[2], 2);
    if (next == nullptr || *next != ']') {
      line_ = line;
      item_count_ = item_count;
      return nullptr;
    }
    parts[1] = values_.add_integer(key);
    out = values_.add_list(parts);
    return next + 1;
  }

  // The first two items of a step of a transaction are text, as in edn.hpp.
  void spell_as_step(std::span<ValueCell> items) {
    if (!items[0].is(ValueCell::Tag::constant)) return;
    const std::size_t place = items[0].index();
    if (place >= step_words_.size() || step_words_[place].is_nil()) {
      if (!is_edn_step_word(values_.constants()[place])) return;
      step_words_.resize(std::max(step_words_.size(), place + 1));
      step_words_[place] = as_text(items[0]);
    }
    items[0] = step_words_[place];
    if (items[1].is(ValueCell::Tag::constant)) items[1] = as_text(items[1]);
  }

  ValueCell as_text(ValueCell cell) {
    const Value constant = values_.value_of(cell);
    return constant.is_keyword() ? values_.add_text(constant.as_string()) : cell;
  }

  // Accepts maps, decimals, instants and the most common escapes as well.
  const char* skip_value(const char* at, int depth) {
    using namespace plain_tokens;
    std::string_view text;
    switch (*at) {
      case '[':
      case '{':
        return depth == max_depth ? nullptr : skip_collection(at, depth + 1);
      case '"':
        return skip_string(at);
      case ':':
        return is_edn ? keyword(at, text) : nullptr;
      case '#':
        at = is_edn ? literal(at, "#inst") : nullptr;
        return at != nullptr && at[0] == ' ' && at[1] == '"' ? skip_string(at + 1) : nullptr;
      case 'n':
        return literal(at, nil);
      case 't':
        return literal(at, "true");
      case 'f':
        return literal(at, "false");
      default:
        return skip_number(at);
    }
  }

  static const char* skip_string(const char* at) {
    while (true) {
      at = plain_tokens::end_of_class(at + 1, plain_tokens::in_quotes);
      if (*at == '"') return at + 1;
      if (*at != '\\') return nullptr;
      ++at;
      if (*at != '"' && *at != '\\' && *at != 'n' && *at != 't') return nullptr;
    }
  }

  static const char* skip_number(const char* at) {
    constexpr std::ptrdiff_t max_decimals = 20;
    std::int64_t number = 0;
    at = plain_tokens::integer(at, number);
    if (at == nullptr || *at != '.') return plain_tokens::require_delimiter(at);
    const char* const decimals = ++at;
    while (is_ascii_digit(*at)) ++at;
    return at == decimals || at - decimals > max_decimals ? nullptr
                                                          : plain_tokens::require_delimiter(at);
  }

  const char* skip_collection(const char* at, int depth) {
    const bool is_map = *at == '{';
    bool is_first = true;
    for (at = skip_blanks(at + 1); *at != (is_map ? '}' : ']'); at = skip_blanks(at)) {
      std::string_view name;
      at = next_item(at, std::exchange(is_first, false));
      if (at != nullptr && is_map) at = is_edn ? skip_value(at, depth) : json_name(at, name);
      if (at != nullptr) at = skip_value(skip_blanks(at), depth);
      if (at == nullptr) return nullptr;
    }
    return at + 1;
  }

  const char* other_event(const char* at, ScannedEvent& event) {
    if (*at == '[' || *at == ']' || (is_edn && (*at == '(' || *at == ')'))) {
      event.bracket = *at;
      return at + 1;
    }
    std::string_view text(at, end_);
    if (*at != '{' && !(is_edn && text.starts_with("#jepsen."))) return nullptr;
    Value map;
    try {
      if (is_edn) {
        EdnReader reader(text);
        map = reader.next().value_or(Value());
        text = text.substr(0, reader.position());
      } else {
        text = JsonMaps(text).next();
        map = parse_json(text);
      }
    } catch (const EdnError&) {
      return nullptr;
    } catch (const JsonError&) {
      return nullptr;
    }
    const bool has_hole = text.find('\0') != text.npos;
    if (has_hole || needs_repair(text, is_edn) || !interpret(map, event)) return nullptr;
    line_ += std::ranges::count(text, '\n');
    return at + text.size();
  }

  static bool is_regular(const ToldFields& told) {
    const bool is_complete = told.half == Half::invocation
                                 ? told.has_argument
                                 : told.is_certain && told.odd_word.empty() &&
                                       (told.has_answer || !asks_for_a_value(told.f));
    const bool has_odd_time = told.time && (!told.time->is_plain || told.time->time < Time(0));
    const auto can_be_skipped = [](const ToldFields::Rest& rest) {
      return !records_rebalance(*rest.name, *rest.value) &&
             (!rest.may_matter || meaning_of(*rest.name).kind == FieldKind::unheard);
    };
    return told.shape == ToldFields::Shape::event && is_complete && !told.f.empty() &&
           !told.has_key_parts && !told.start && !told.end && !has_odd_time &&
           std::ranges::all_of(told.rest, can_be_skipped);
  }

  bool interpret(const Value& map, ScannedEvent& event) {
    if (map.find("type") == nullptr || map.find("f") == nullptr || is_etcd_watch(map)) return false;
    // The merger makes sure that an invocation precedes each completion.
    if (!fields_) fields_.emplace().read(Value::map({{"type", "invoke"}}));
    const ToldFields told = fields_->read(map);
    event.is_nemesis = told.process.is_string() && told.process.as_string() == "nemesis";
    const bool is_client = told.process.is_integer() && told.process.as_integer() >= 0;
    if (!is_regular(told) || (event.is_nemesis ? told.duration.has_value() : !is_client)) {
      return false;
    }
    const Event general = event_of(told);
    event.type = general.type;
    if (is_client) event.process = values_.add_integer(told.process.as_integer());
    event.f = values_.add_text(general.f);
    event.key = values_.add(general.key.value_or(Value()));
    event.value = values_.add(general.value);
    if (!general.node.empty()) event.node = values_.add_text(general.node);
    if (general.error) event.error = values_.add_text(*general.error);
    event.index = std::max(told.index, ScannedEvent::absent);
    if (told.time) event.time = told.time->time.count();
    for (const ToldFields::Rest& rest : told.rest) {
      if (marks_final_operation(*rest.name)) {
        event.is_final = *rest.value == Value(true);
      } else {
        note_skipped(result_.skipped[index_of_skipped(*rest.name)], *rest.value);
      }
    }
    return true;
  }

  const char* const begin_;
  const char* const end_;
  ScannedPiece& result_;
  CompactValues& values_;
  std::int64_t line_ = 0;
  std::array<FieldPrefix, max_fields> layout_;  // of earlier events, which the next may repeat
  std::vector<ValueCell> items_;                // of the lists that are open, one after the other
  std::size_t item_count_ = 0;
  std::vector<ValueCell> step_words_;  // for each keyword such as :append, its text
  std::vector<std::pair<std::size_t, std::string_view>> skipped_values_;  // of the current event
  std::array<std::string_view, max_skipped_fields> last_skipped_;  // the last text of each field
  FieldMeanings meanings_;
  std::optional<FieldReader> fields_;
};

}  // namespace

std::size_t scan_events(std::string_view piece, EventSyntax syntax, ScannedPiece& result) {
  if (syntax == EventSyntax::log) return JepsenEventScanner<true>(piece, result).scan_log();
  return syntax == EventSyntax::edn ? JepsenEventScanner<true>(piece, result).scan()
                                    : JepsenEventScanner<false>(piece, result).scan();
}

}  // namespace faultrig
