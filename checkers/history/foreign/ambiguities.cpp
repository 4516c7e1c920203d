#include "checkers/history/foreign/ambiguities.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <span>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/history/foreign/fields.hpp"
#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/short_text.hpp"

namespace faultrig {
namespace {

// The two events of an operation; the second is nullptr where there is none.
struct Ends {
  const ForeignEvent* first;
  const ForeignEvent* second;
};

std::vector<Ends> ends_of(const std::vector<ForeignEvent>& events) {
  std::vector<Ends> all;
  std::unordered_map<ProcessId, std::size_t> last_of;
  for (const ForeignEvent& told : events) {
    if (told.event.type == EventType::invoke) {
      last_of[told.event.process] = all.size();
      all.push_back({&told, nullptr});
    } else if (const auto last = last_of.find(told.event.process); last != last_of.end()) {
      all[last->second].second = &told;
    }
  }
  return all;
}

// Changes some operations and puts them together again.
template <typename Change>
std::function<History(const History&)> with(Change change) {
  return [change = std::move(change)](const History& history) {
    std::vector<Operation> operations(history.operations().begin(), history.operations().end());
    change(operations);
    return history_of(operations);
  };
}

// In words, the unknown fields in which `what` might stand.
std::string hint_at(const std::vector<std::string>& names) {
  if (names.empty())
    return "each event or record must give it in the field \"value\" or \"result\"";
  return fmt::format("if it is in \"{}\", rename that field to \"value\"",
                     fmt::join(names, "\" or \""));
}

// Reads that were completed, and what they tell.
struct CompletedReads {
  std::vector<std::size_t> untold;  // places among the operations
  std::unordered_set<std::int64_t> events;
  bool is_any_told = false;   // some read says what came back
  bool is_any_value = false;  // and that is more than nil
  std::int64_t line = 0;      // of the first that does not

  explicit CompletedReads(std::span<const Ends> ends) {
    for (std::size_t i = 0; i < ends.size(); ++i) {
      const ForeignEvent* end = ends[i].second;
      const bool is_read = end != nullptr && end->event.type == EventType::ok &&
                           asks_for_a_value(ends[i].first->event.f);
      if (!is_read) continue;
      events.insert({ends[i].first->number, end->number});
      is_any_told = is_any_told || end->has_answer;
      is_any_value = is_any_value || (end->has_answer && !end->event.value.is_nil());
      if (end->has_answer) continue;
      if (untold.empty()) line = end->line;
      untold.push_back(i);
    }
  }
  // Unknown fields that only these have.
  std::vector<std::string> fields_among(const std::vector<OpenFields::Unheard>& fields) const {
    std::vector<std::string> names;
    for (const OpenFields::Unheard& field : fields) {
      const bool is_theirs =
          std::all_of(field.values->begin(), field.values->end(),
                      [&](const auto& one) { return events.contains(one.first); });
      if (is_theirs) names.push_back(field.name);
    }
    return names;
  }
};

void doubt_reads(std::span<const Ends> ends, const OpenFields& open, History& history) {
  const CompletedReads reads(ends);
  if (reads.events.empty() || (reads.is_any_value && reads.untold.empty())) return;
  const std::vector<std::string> names = reads.fields_among(open.unheard());
  if (!reads.is_any_told || (!reads.is_any_value && !names.empty())) {
    history.add_reading(
        {fmt::format("no completed read says what it returned: {}", hint_at(names)), {}, false});
    return;
  }
  if (reads.untold.empty()) return;
  history.add_reading(
      {fmt::format("the read that line {} completes does not say what it returned, which need "
                   "not be nil: {}",
                   reads.line, hint_at(names)),
       with([places = reads.untold](std::vector<Operation>& operations) {
         for (const std::size_t at : places) operations[at].outcome = Outcome::fail;
       }),
       true});
}

void doubt_writes(std::span<const Ends> ends, const OpenFields& open, History& history) {
  bool is_any = false, is_any_told = false;
  const ForeignEvent* silent = nullptr;  // the first that has no field for it
  for (const Ends& one : ends) {
    const Event& event = one.first->event;
    const bool is_silent = event.value.is_nil() && !one.first->has_argument &&
                           (requires_argument(event.f) || may_need_an_amount(event.f));
    if (is_silent && silent == nullptr) silent = one.first;
    if (!is_blind_write(event.f)) continue;
    is_any = true;
    is_any_told = is_any_told || !event.value.is_nil();
  }
  std::vector<std::string> names;
  for (const OpenFields::Unheard& field : open.unheard()) names.push_back(field.name);
  if (is_any && !is_any_told && !names.empty()) {
    history.add_reading(
        {fmt::format("no write says what it wrote: {}", hint_at(names)), {}, false});
  } else if (silent != nullptr) {
    // It may stand in a field that is for people elsewhere.
    history.add_reading({fmt::format("the {} of line {} does not say its value: {}",
                                     silent->event.f, silent->line, hint_at(names)),
                         {},
                         true});
  }
}

// What failed for certain, and what nobody knows, differ in what a read may show.
void doubt_refusals(const std::string& word, std::span<const Ends> ends, History& history) {
  std::vector<std::size_t> unknown, failed;
  for (std::size_t i = 0; i < ends.size(); ++i) {
    const ForeignEvent* const end = ends[i].second;
    if (!ends[i].first->is_refused && (end == nullptr || !end->is_refused)) continue;
    (end != nullptr && end->event.type == EventType::fail ? failed : unknown).push_back(i);
  }
  if (!unknown.empty()) {
    history.add_reading({fmt::format("\"{}\" may mean that the operation definitely failed", word),
                         with([places = std::move(unknown)](std::vector<Operation>& operations) {
                           // Behind all events there are: of what was not done no end counts.
                           auto place = 2 * static_cast<std::int64_t>(operations.size());
                           for (const std::size_t at : places) {
                             operations[at].outcome = Outcome::fail;
                             operations[at].completed_at = place++;
                           }
                         }),
                         false});
  }
  if (failed.empty()) return;
  history.add_reading({fmt::format("\"{}\" may mean that the outcome is unknown", word),
                       with([places = std::move(failed)](std::vector<Operation>& operations) {
                         ProcessId another = 0;  // since nobody goes on after an unknown outcome
                         for (const Operation& one : operations) {
                           another = std::max(another, one.process + 1);
                         }
                         for (const std::size_t at : places) {
                           operations[at].outcome = Outcome::info;
                           operations[at].completed_at = Operation::never;
                           operations[at].process = another++;
                         }
                       }),
                       true});
}

void doubt_outcomes(std::span<const Ends> ends, History& history) {
  std::vector<std::pair<std::size_t, std::pair<std::int64_t, Value>>> odd;  // operation, end
  std::string word;
  for (std::size_t i = 0; i < ends.size(); ++i) {
    const ForeignEvent* end = ends[i].second;
    if (end == nullptr || !end->is_odd) continue;
    if (odd.empty()) word = end->event.error.value_or("");
    odd.push_back({i, {end->event.index, end->event.value}});
  }
  if (odd.empty()) return;
  history.add_reading(
      {fmt::format("the outcome \"{}\" may mean that the operation succeeded", word),
       with([odd = std::move(odd)](std::vector<Operation>& operations) {
         for (const auto& [at, end] : odd) {
           operations[at].outcome = Outcome::ok;
           operations[at].completed_at = end.first;
           operations[at].output = end.second;
         }
       }),
       false});
}

void doubt_keys(std::span<const Ends> ends, const OpenFields& open, History& history) {
  for (const OpenFields::Unheard& field : open.possible_keys()) {
    std::vector<std::optional<Value>> keys(ends.size());
    bool differs = false;
    for (std::size_t i = 0; i < ends.size(); ++i) {
      auto key = field.values->find(ends[i].first->number);
      if (key == field.values->end() && ends[i].second != nullptr) {
        key = field.values->find(ends[i].second->number);
      }
      if (key != field.values->end()) keys[i] = key->second;
      differs = differs || keys[i] != keys[0];
    }
    if (!differs) continue;
    history.add_reading({fmt::format("the field \"{}\" may name the object: rename it to \"key\" "
                                     "if it does, and otherwise pass --keyed no",
                                     field.name),
                         with([keys = std::move(keys)](std::vector<Operation>& operations) {
                           for (std::size_t i = 0; i < operations.size(); ++i) {
                             Value::List parts;
                             if (operations[i].key) parts.push_back(*operations[i].key);
                             parts.push_back(keys[i].value_or(Value()));
                             operations[i].key =
                                 parts.size() == 1 ? parts[0] : Value(std::move(parts));
                           }
                         }),
                         true});
  }
}

void doubt_order(const ForeignDoubts& doubts, std::span<const Ends> ends, History& history) {
  if (doubts.order.are_lines_doubtful) {
    history.add_reading(
        {"neither the timestamps nor the line order determine the order of events", {}, true});
  }
  const bool by_lines = doubts.order.may_be_by_lines;
  if (!by_lines && doubts.other_places.empty()) return;
  const auto place = [&](const ForeignEvent& told) {
    return by_lines ? told.number : doubts.other_places[static_cast<std::size_t>(told.number)];
  };
  std::vector<std::pair<std::int64_t, std::int64_t>> places;
  for (const Ends& one : ends) {
    places.emplace_back(place(*one.first),
                        one.second == nullptr ? Operation::never : place(*one.second));
  }
  history.add_reading({by_lines
                           ? "the line order disagrees with the timestamps, and either may be right"
                           : doubts.other_order,
                       with([places = std::move(places)](std::vector<Operation>& operations) {
                         for (std::size_t i = 0; i < operations.size(); ++i) {
                           Operation& operation = operations[i];
                           operation.invoked_at = places[i].first;
                           if (operation.outcome != Outcome::info)
                             operation.completed_at = places[i].second;
                         }
                       }),
                       false});
}

// Longer texts, and those of several words, are for people.
constexpr std::size_t longest_name = 40;

bool may_be_a_name(const Value& value) {
  if (value.is_integer()) return true;
  return value.is_string() && value.as_string().size() <= longest_name &&
         value.as_string().find(' ') == std::string::npos;
}

// What is called an id may be one of an event.
bool is_id(std::string_view name) { return name.ends_with("id") || name.ends_with("Id"); }

}  // namespace

void add_doubts(const ForeignDoubts& doubts, const std::vector<ForeignEvent>& events,
                const OpenFields& open, History& history) {
  const std::vector<Ends> ends = ends_of(events);
  if (ends.size() != history.operations().size()) return;
  if (!doubts.is_beginning_known) {
    history.add_reading(
        {"the file begins in the middle, and does not show the initial state", {}, true});
  }
  doubt_order(doubts, ends, history);
  doubt_outcomes(ends, history);
  doubt_refusals(doubts.refusal, ends, history);
  const bool are_transactions = std::any_of(ends.begin(), ends.end(), [](const Ends& one) {
    return is_transaction(one.first->event.value);
  });
  if (are_transactions) return;
  doubt_reads(ends, open, history);
  doubt_writes(ends, open, history);
  if (doubts.may_have_other_keys) doubt_keys(ends, open, history);
}

void OpenFields::add(std::int64_t event, const std::string& name, const Value& value,
                     bool is_known) {
  const auto [at, is_new] = fields_.try_emplace(name);
  Field& field = at->second;
  if (is_new) field.first = value;
  field.differs = field.differs || field.first != value;
  field.is_known = field.is_known || is_known;
  if (!field.is_known) field.values.emplace(event, value);
}

void OpenFields::forget_ids() {
  std::erase_if(fields_, [](const auto& field) { return loosely_spelled(field.first) == "id"; });
}

std::string OpenFields::differing() const {
  std::string names;
  for (const auto& [name, field] : fields_) {
    if (field.differs) names += (names.empty() ? "\"" : ", \"") + name + '"';
  }
  return names;
}

void OpenFields::warn_of_differing(const std::string& source,
                                   std::vector<std::string>& warnings) const {
  if (const std::string names = differing(); !names.empty()) {
    warnings.push_back(source +
                       ": these fields were ignored although they vary between events: " + names);
  }
}

std::vector<std::string> OpenFields::versions() const {
  std::vector<std::string> names;
  for (const auto& [name, field] : fields_) {
    const std::string plain = loosely_spelled(name);
    const bool is_version = plain.ends_with("version") || plain.ends_with("revision") ||
                            plain == "rev" || plain == "ver" || plain == "etag";
    const bool is_condition =
        plain == "ifmatch" || plain == "ifnonematch" || plain.ends_with("condition") ||
        (is_version && (plain.starts_with("expect") || plain.starts_with("if")));
    // A version that is a text such as "3.5.1" is that of a program.
    const bool counts = field.first.is_integer() || plain == "etag";
    if (is_condition || (is_version && counts && field.differs)) names.push_back(name);
  }
  return names;
}

std::vector<OpenFields::Unheard> OpenFields::unheard() const {
  std::vector<Unheard> found;
  for (const auto& [name, field] : fields_) {
    if (!field.is_known) found.push_back({name, &field.values});
  }
  return found;
}

std::vector<OpenFields::Unheard> OpenFields::possible_keys() const {
  constexpr std::size_t few = 8;  // events, among which chance may make all values differ
  std::vector<Unheard> found;
  for (const Unheard& field : unheard()) {
    std::unordered_set<Value> distinct;
    bool are_names = true;
    for (const auto& [event, value] : *field.values) {
      distinct.insert(value);
      are_names = are_names && may_be_a_name(value);
    }
    // Both halves of an operation may have it.
    const bool comes_again = distinct.size() * 2 < field.values->size() ||
                             (field.values->size() <= few && !is_id(field.name));
    if (are_names && distinct.size() > 1 && comes_again) found.push_back(field);
  }
  return found;
}

}  // namespace faultrig
