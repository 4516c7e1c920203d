#include "checkers/history/regular_events.hpp"

#include <algorithm>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/history/edn.hpp"
#include "checkers/history/foreign_words.hpp"
#include "checkers/history/imports/etcd_report.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"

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
      } else if (rest.may_matter) {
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

}  // namespace faultrig
