#include "checkers/history/compact/regular_events.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>
#include <vector>

#include "checkers/history/compact/compact_keys.hpp"
#include "checkers/history/compact/event_values.hpp"
#include "checkers/history/compact/large_pages.hpp"
#include "checkers/history/foreign/operation_names.hpp"

namespace faultrig {
namespace {

// What the general reader makes of an operation's name.
struct NameRules {
  ValueCell f;  // nil until the rules have been looked up
  bool is_lock = false;
  bool is_blind_write = false;
  bool is_register_write = false;
  bool asks_for_a_value = false;
};

NameRules rules_of_name(ValueCell f, CompactValues& values) {
  Event event;
  event.type = EventType::ok;
  event.f = values.value_of(f).as_string();
  event.value = 1;
  const bool is_register_write = completes_with_other_value(event, 2);
  event.value = false;
  normalize_try_lock(event);
  return {values.add_text(event.f), event.type == EventType::fail, is_blind_write(event.f),
          is_register_write, asks_for_a_value(event.f)};
}

// Each member that returns a bool returns false once the history is not regular.
class RegularHistory final : public PieceReader {
 public:
  explicit RegularHistory(EventSyntax syntax) : syntax_(syntax) {}

  // For maps, the last brace at the end of a line, or else the last brace.
  std::size_t likely_end(std::string_view text) const override {
    if (syntax_ == EventSyntax::log) return end_of_last_line(text);
    const std::size_t last = text.rfind('}');
    for (std::size_t at = last; at != text.npos && at > 0; at = text.rfind('}', at - 1)) {
      const std::size_t next = text.find_first_not_of(",\r", at + 1);
      if (next != text.npos && text[next] == '\n') return at + 1;
      if (last - at > longest_line) break;
    }
    return last == text.npos ? 0 : last + 1;
  }

  std::size_t scan(std::string_view piece, std::size_t slot) override {
    if (!pieces_[slot]) pieces_[slot].emplace();
    return scan_events(piece, syntax_, *pieces_[slot]);
  }

  bool merge(std::size_t slot) override {
    const ScannedPiece& piece = *pieces_[slot];
    values_.start_piece(piece.values);
    for (const ScannedEvent& event : piece.events) {
      if (!(event.bracket != 0 ? add_bracket(event.bracket) : add(event, piece))) return false;
    }
    line_ += piece.lines;
    for (const SkippedField& field : piece.skipped) add_skipped(field);
    return true;
  }

  void reserve_for(double factor) override {
    const auto scaled = [&](std::size_t count) {
      return static_cast<std::size_t>(factor * static_cast<double>(count));
    };
    reserve_large(history_.operations, scaled(history_.operations.size()));
    reserve_large(history_.steps, scaled(history_.steps.size()));
    history_.values.reserve_list_cells(scaled(history_.values.list_cells()));
  }

  std::optional<CompactHistory> finish(const std::string& name, Keyed keyed) {
    const bool is_cut_off = syntax_ == EventSyntax::edn && closing_ != 0 && !is_closed_;
    if (is_cut_off || history_.operations.empty() || !ignored_.versions().empty() ||
        !split_compact_keys(history_, keyed) || !settle_names() || !settle_unknown_fields(keyed)) {
      return std::nullopt;
    }
    ignored_.warn_of_differing(name, history_.file.warnings);
    return std::move(history_);
  }

 private:
  static constexpr std::size_t longest_line = 16'384;  // to look back for the end of a line
  // The states of a process that has no operation in flight.
  static constexpr std::uint32_t idle = CompactOperation::no_event, retired = idle - 1;

  bool add_bracket(char bracket) {
    if (bracket == closing_) return !std::exchange(is_closed_, true);
    if (closing_ != 0 || events_ > 0 || (bracket != '[' && bracket != '(')) return false;
    closing_ = bracket == '[' ? ']' : ')';
    return true;
  }

  void add_skipped(const SkippedField& field) {
    for (const Value* value : {&field.first, &field.other}) {
      if (value->is_nil()) continue;
      ignored_.add(0, field.name, *value, true);
      if (!field.is_unknown) continue;
      UnknownField& unknown = unknown_.try_emplace(field.name, UnknownField{*value}).first->second;
      unknown.differs = unknown.differs || *value != unknown.first;
      unknown.holds_names = unknown.holds_names && (value->is_integer() || value->is_string());
    }
  }

  bool add(const ScannedEvent& event, const ScannedPiece& piece) {
    Origin& origin = *history_.origin;
    const std::int64_t line = line_ + event.line;
    const bool has_index = event.index != ScannedEvent::absent;
    const bool has_time = event.time != ScannedEvent::absent;
    if (events_ == 0) {
      origin.counts = has_index ? Origin::Counts::events : Origin::Counts::lines;
      origin.has_times = has_time;
      origin.zero = has_time ? zero_of_clock(Time(event.time)) : Time{};
      origin.first_line = line;
    }
    origin.last_line = line;
    if (has_index != (origin.counts == Origin::Counts::events) || has_time != origin.has_times ||
        (has_index && event.index <= last_index_) || event.time < last_time_ || is_closed_ ||
        history_.events == retired) {
      return false;
    }
    last_index_ = event.index;
    last_time_ = event.time;
    const Time time = has_time ? Time(event.time) - origin.zero : Time(events_);
    ++events_;
    if (event.is_nemesis) {
      history_.file.nemesis.push_back({"nemesis", piece.values.value_of(event.f).as_string(),
                                       piece.values.value_of(event.value), time, line});
      return true;
    }
    const std::int64_t in_file = has_index ? event.index : line;
    return event.type == EventType::invoke ? invoke(event, time, in_file)
                                           : complete(event, time, in_file);
  }

  // The index of the operation that the process has in flight, or else `idle` or `retired`.
  std::uint32_t& state_of(ValueCell process) {
    const std::uint32_t number = processes_.number_of(process);
    if (number == states_.size()) states_.push_back(idle);
    return states_[number];
  }

  bool invoke(const ScannedEvent& event, Time time, std::int64_t in_file) {
    const ValueCell process = values_.add(event.process);
    std::uint32_t& state = state_of(process);
    if (state != idle) return false;
    state = static_cast<std::uint32_t>(history_.operations.size());
    CompactOperation& operation = history_.operations.emplace_back();
    operation.process = process;
    operation.f = values_.add(event.f);
    operation.key = values_.add(event.key);
    operation.input = values_.add_input(event.value);
    operation.node = values_.add(event.node);
    operation.invoked_at = history_.events++;
    operation.invoke_time = time;
    operation.invoked_in_file = in_file;
    if (!event.is_final) return true;
    history_.file.final_reads.push_back(operation.invoked_at);
    return history_.value_of(operation.f) != Value("assign");
  }

  bool complete(const ScannedEvent& event, Time time, std::int64_t in_file) {
    std::uint32_t& state = state_of(values_.add(event.process));
    if (state >= retired) return false;
    CompactOperation& operation = history_.operations[state];
    state = event.type == EventType::info ? retired : idle;
    if (values_.add(event.f) != operation.f || !values_.repeats(event.key, operation.key)) {
      return false;
    }
    if (event.type == EventType::ok) {
      operation.outcome = Outcome::ok;
      operation.output = values_.add_output(event.value, operation.input);
    } else if (event.type == EventType::fail) {
      operation.outcome = Outcome::fail;
    } else if (operation.input.is_list() && !values_.repeats(event.value, operation.input)) {
      operation.output = values_.add(event.value);  // HistoryBuilder looks for Kafka's offsets
    }
    if (!event.node.is_nil()) operation.node = values_.add(event.node);
    operation.error = values_.add(event.error);
    operation.ended_at = history_.events++;
    operation.complete_time = time;
    operation.completed_in_file = in_file;
    return true;
  }

  // The general reader has to find out which value such a write stored.
  bool is_doubtful_write(const CompactOperation& operation, const NameRules& rules) const {
    if (rules.is_blind_write && operation.input.is_nil()) return true;
    const ValueCell output = operation.output;
    return rules.is_register_write && operation.outcome == Outcome::ok &&
           output != operation.input && !output.is_nil() && output != cells::no &&
           output != cells::yes && history_.value_of(output) != history_.value_of(operation.input);
  }

  bool settle_names() {
    std::vector<NameRules> all_rules(history_.values.constants().size());
    for (CompactOperation& operation : history_.operations) {
      NameRules& rules = all_rules[operation.f.index()];
      if (rules.f.is_nil()) rules = rules_of_name(operation.f, history_.values);
      operation.f = rules.f;
      if (is_doubtful_write(operation, rules)) return false;
      if (operation.outcome != Outcome::ok) continue;
      if (rules.is_lock && operation.output == cells::no) operation.outcome = Outcome::fail;
      has_read_ = has_read_ || rules.asks_for_a_value;
      has_read_value_ = has_read_value_ || (rules.asks_for_a_value && !operation.output.is_nil());
    }
    return true;
  }

  // An unknown field may hold what the reads returned, or name the object (ambiguities.hpp).
  bool settle_unknown_fields(Keyed keyed) {
    if (unknown_.empty() || !history_.steps.empty()) return true;
    for (const auto& [name, field] : unknown_) {
      if (keyed == Keyed::find_out && field.differs && field.holds_names) {
        history_.may_have_other_keys = true;
      }
    }
    return !has_read_ || has_read_value_;
  }

  struct UnknownField {
    Value first;
    bool differs = false;
    bool holds_names = true;  // as far as its values were looked at
  };

  const EventSyntax syntax_;
  std::array<std::optional<ScannedPiece>, slots> pieces_;
  CompactHistory history_;
  EventValues values_{history_};
  CellNumbers processes_;
  std::vector<std::uint32_t> states_;  // for each process
  OpenFields ignored_;
  std::map<std::string, UnknownField> unknown_;
  std::int64_t line_ = 1;    // on which the current piece starts
  std::int64_t events_ = 0;  // including the nemesis
  std::int64_t last_index_ = ScannedEvent::absent, last_time_ = ScannedEvent::absent;
  char closing_ = 0;  // of the list around the events
  bool is_closed_ = false;
  bool has_read_ = false, has_read_value_ = false;
};

}  // namespace

std::optional<CompactHistory> read_regular_events(const TextSource& source, EventSyntax syntax,
                                                  const std::string& name, Keyed keyed) {
  RegularHistory history(syntax);
  return read_in_pieces(source, history) ? history.finish(name, keyed) : std::nullopt;
}

}  // namespace faultrig
