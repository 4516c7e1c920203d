#include "checkers/history/foreign_events.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/foreign/incomplete.hpp"
#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/foreign/order.hpp"
#include "checkers/history/reading_time.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

constexpr std::string_view nemesis_name = "nemesis";

std::string plain_text(const Value& value) {
  return value.is_string() ? value.as_string() : value.to_string();
}

// JSON writes the keyword :nemesis as ":nemesis" where somebody printed it.
std::string name_in(const Value& process) {
  std::string name = plain_text(process);
  if (name.starts_with(':')) name.erase(0, 1);
  return name;
}

// A number that stands in quotes is that number.
std::optional<ProcessId> number_in(const std::string& name) {
  const auto number = whole<ProcessId>(name);
  const bool is_plain = number && *number >= 0 && (name.size() == 1 || name[0] != '0');
  return is_plain ? number : std::nullopt;
}

}  // namespace

Time zero_of_clock(Time first) {
  constexpr Time longest_run = std::chrono::hours(24 * 365);
  return first > longest_run ? first : Time{};
}

Event event_of(const ToldFields& told) {
  Event event;
  const bool begins = told.half == Half::invocation;
  event.type = begins                           ? EventType::invoke
               : told.ending <= Ending::absent  ? EventType::ok
               : told.ending == Ending::refused ? EventType::fail
                                                : EventType::info;
  event.f = told.f;
  event.key = told.key;
  event.error = told.error;
  event.value = begins || !told.has_answer ? told.argument : told.answer;
  if (told.place.is_string()) event.node = told.place.as_string();
  return event;
}

bool marks_final_operation(std::string_view field) {
  return field == "final?" || field == "final" || field == "seek-to-beginning?";
}

bool records_rebalance(std::string_view field, const Value& value) {
  return field == "rebalance-log" && value.is_list() && !value.as_list().empty();
}

void ForeignEvents::refuse(std::int64_t line, std::string rule) const {
  throw HistoryError(source_, line, std::move(rule));
}

ProcessId ForeignEvents::number_of(const Value& process, int lane) {
  if (lane == 0 && process.is_integer() && process.as_integer() >= 0) return process.as_integer();
  std::string name = process.is_nil() ? "0" : name_in(process);
  const auto number = lane == 0 ? number_in(name) : std::nullopt;
  if (number) return *number;
  const std::string told_apart = lane == 0 ? name : fmt::format("{}\n{}", name, lane);
  const auto [known, is_new] =
      number_of_name_.try_emplace(told_apart, -static_cast<ProcessId>(names_.size()) - 1);
  if (is_new) names_.push_back(std::move(name));
  return known->second;
}

// A number that the file does not use.
ProcessId ForeignEvents::new_process(std::string name) {
  while (!numbers_.insert(next_number_).second) ++next_number_;
  origin_->process_names.emplace(next_number_, std::move(name));
  return next_number_;
}

std::string ForeignEvents::name_of(ProcessId process) const {
  const auto name = origin_->process_names.find(process);
  return name == origin_->process_names.end() ? std::to_string(process) : name->second;
}

std::int64_t ForeignEvents::add(Event event, std::int64_t line, const Told& told) {
  ReadingTime::ask();
  ForeignEvent one{std::move(event), line, told.index};
  one.event.process = number_of(told.process, told.lane);
  if (one.event.process >= 0) numbers_.insert(one.event.process);
  one.has_time = told.time.has_value();
  one.event.time = told.time.value_or(Time{});
  one.number = static_cast<std::int64_t>(events_.size());
  events_.push_back(std::move(one));
  return events_.back().number;
}

void ForeignEvents::add_told(const ToldFields& told, std::int64_t line) {
  is_log_ = false;
  Event event = event_of(told);
  const bool begins = event.type == EventType::invoke;
  if (begins && event.f.empty()) {
    if (!is_transaction(event.value)) refuse(line, "the invocation has no f");
    event.f = "txn";
  }
  Told beside;
  beside.process = !told.process.is_nil()   ? told.process
                   : !told.call_id.is_nil() ? told.call_id
                                            : told.place;
  const std::optional<ToldTime> time = told.time ? told.time : told.start ? told.start : told.end;
  // Jepsen writes -1 where there is no time.
  if (time && time->time != Time(-1)) beside.time = time->time;
  beside.index = told.index;
  const std::int64_t number = add(std::move(event), line, beside);
  if (time) scale_.see(*time);
  events_.back().has_plain_time = time && time->is_plain;
  has_key_parts_ = has_key_parts_ || told.has_key_parts;
  const bool is_read = told.f.empty() || asks_for_a_value(told.f);
  if (!begins) doubt(number, !told.odd_word.empty(), told.has_answer || !is_read);
  if (!told.odd_word.empty() && !begins) events_.back().event.error = told.odd_word;
  if (begins && !told.has_argument) doubt_argument(number);
  if (!begins && !told.refusal.empty()) doubt_refusal(number, told.refusal);
  for (const ToldFields::Rest& rest : told.rest) {
    if (beside.process.is_nil() && loosely_spelled(*rest.name) == "id") ids_.push_back(*rest.value);
    if (marks_final_operation(*rest.name)) {
      events_.back().is_final = *rest.value == Value(true);
      continue;
    }
    if (records_rebalance(*rest.name, *rest.value)) events_.back().has_rebalance = true;
    leave(number, *rest.name, *rest.value, !rest.may_matter);
  }
}

void ForeignEvents::doubt(std::int64_t event, bool is_odd, bool has_answer) {
  ForeignEvent& told = events_[static_cast<std::size_t>(event)];
  told.is_odd = is_odd;
  told.has_answer = has_answer;
  is_doubtful_ = is_doubtful_ || is_odd || !has_answer;
}

void ForeignEvents::doubt_refusal(std::int64_t event, const std::string& word) {
  events_[static_cast<std::size_t>(event)].is_refused = true;
  if (doubts_.refusal.empty()) doubts_.refusal = word;
  is_doubtful_ = true;
}

void ForeignEvents::doubt_argument(std::int64_t event) {
  events_[static_cast<std::size_t>(event)].has_argument = false;
  is_doubtful_ = true;
}

void ForeignEvents::may_be_ordered(std::vector<std::int64_t> places, std::string why) {
  doubts_.other_places = std::move(places);
  doubts_.other_order = std::move(why);
  is_doubtful_ = true;
}

// A clock that counts from 1970 is set to 0 at the first event. Without times, the count of events
// keeps the order for whoever looks at times.
FoundOrder ForeignEvents::settle_order_and_times() {
  origin_->has_times = false;
  for (ForeignEvent& told : events_) {
    origin_->has_times = origin_->has_times || told.has_time;
    if (told.has_plain_time) told.event.time = scale_.settled({told.event.time, true});
  }
  const auto another = [this](ProcessId process) {
    names_.push_back(process < 0 ? names_[static_cast<std::size_t>(-process - 1)]
                                 : std::to_string(process));
    return -static_cast<ProcessId>(names_.size());
  };
  const FoundOrder found = settle_order(events_, is_log_, source_, another, warnings_);
  if (origin_->has_times) {
    origin_->zero = zero_of_clock(events_.front().event.time);
    for (ForeignEvent& told : events_) told.event.time -= origin_->zero;
    return found;
  }
  for (std::size_t i = 0; i < events_.size(); ++i) {
    events_[i].event.time = Time(static_cast<std::int64_t>(i));
  }
  return found;
}

// Where no event names a process, and no id has more than the two events of one operation.
void ForeignEvents::join_by_ids() {
  if (ids_.empty() || ids_.size() != events_.size()) return;
  struct Halves {
    int begun = 0, ended = 0;
  };
  std::unordered_map<Value, Halves> halves;
  bool is_any_whole = false;
  for (std::size_t i = 0; i < events_.size(); ++i) {
    Halves& of_id = halves[ids_[i]];
    const bool begins = events_[i].event.type == EventType::invoke;
    ++(begins ? of_id.begun : of_id.ended);
    if (of_id.begun != 1 || of_id.ended > 1) return;
    is_any_whole = is_any_whole || !begins;
  }
  if (!is_any_whole) return;
  for (std::size_t i = 0; i < events_.size(); ++i) {
    ProcessId& process = events_[i].event.process;
    process = number_of(ids_[i], 0);
    if (process >= 0) numbers_.insert(process);
  }
  open_.forget_ids();
}

void ForeignEvents::set_nemesis_apart() {
  std::vector<bool> invokes(names_.size(), false);
  const auto name_at = [](ProcessId process) { return static_cast<std::size_t>(-process - 1); };
  for (const ForeignEvent& told : events_) {
    const ProcessId process = told.event.process;
    if (process < 0 && told.event.type == EventType::invoke) invokes[name_at(process)] = true;
  }
  std::vector<ProcessId> numbers(names_.size());
  for (std::size_t i = 0; i < names_.size(); ++i) {
    if (names_[i] == nemesis_name) invokes[i] = false;
    if (invokes[i]) numbers[i] = new_process(names_[i]);
  }
  std::erase_if(events_, [&](ForeignEvent& told) {
    const ProcessId process = told.event.process;
    if (process >= 0) return false;
    told.event.process = numbers[name_at(process)];
    if (invokes[name_at(process)]) return false;
    const bool is_result = told.event.type == EventType::ok &&
                           (asks_for_a_value(told.event.f) || is_blind_write(told.event.f));
    if (is_result && names_[name_at(process)] != nemesis_name) {
      skipped_.add("results of processes that never invoke an operation", told.line,
                   asks_for_a_value(told.event.f) ? SkippedInput::Risk::hides_anomaly
                                                  : SkippedInput::Risk::explains_anomaly);
    }
    nemesis_.push_back({names_[name_at(process)], std::move(told.event.f),
                        std::move(told.event.value), told.event.time, told.line});
    return true;
  });
}

// Finds the invocation of each completion, and gives whoever goes on after an unknown outcome a new
// number. What fits nowhere is left for the contract to refuse.
void ForeignEvents::pair_events() {
  struct Client {
    ProcessId number;
    std::int64_t in_flight = -1;
    bool is_retired = false;
  };
  std::unordered_map<ProcessId, Client> clients;
  for (std::size_t i = 0; i < events_.size(); ++i) {
    ForeignEvent& told = events_[i];
    Event& event = told.event;
    Client& client = clients.try_emplace(event.process, Client{event.process}).first->second;
    if (event.type == EventType::invoke) {
      if (client.is_retired) client = {new_process(name_of(client.number))};
      event.process = client.number;
      client.in_flight = static_cast<std::int64_t>(i);
      continue;
    }
    event.process = client.number;
    if (client.in_flight < 0) continue;
    ForeignEvent& invocation = events_[static_cast<std::size_t>(client.in_flight)];
    if (event.f.empty()) event.f = invocation.event.f;
    // One of the two may leave out the key.
    if (!event.key) event.key = invocation.event.key;
    if (!invocation.event.key) invocation.event.key = event.key;
    told.partner = client.in_flight;
    invocation.partner = static_cast<std::int64_t>(i);
    client.in_flight = -1;
    client.is_retired = event.type == EventType::info;
  }
}

void ForeignEvents::settle_keys(Keyed keyed) {
  if (has_key_parts_) settle_key_parts(events_);
  if (keyed == Keyed::find_out) {
    const KeyedLook look = look_for_keys(events_);
    if (look.is_keyed && look.key_field_line > 0) {
      refuse(look.key_field_line,
             "this event has a key field, but most others have [key value] pairs; remove the "
             "field, or pass --keyed no to use values unchanged");
    }
    keyed = look.is_keyed ? Keyed::yes : Keyed::no;
    if (look.odd_line > 0) {
      warnings_.push_back(
          fmt::format("{}:{}: `{}` names no key and other operations seem to, so values are used "
                      "unchanged; pass --keyed yes to read pairs as [key, value]",
                      source_, look.odd_line, look.odd_one));
    }
  }
  if (keyed == Keyed::yes) {
    split_keys(events_, source_,
               [this](ProcessId process) { return new_process(name_of(process)); });
  }
}

void ForeignEvents::settle_final_operations() {
  std::unordered_set<ProcessId> rewinding;
  for (std::size_t i = 0; i < events_.size(); ++i) {
    Event& event = events_[i].event;
    const bool begins = event.type == EventType::invoke;
    if (event.f != "assign") {
      if (begins && events_[i].is_final) final_reads_.push_back(static_cast<std::int64_t>(i));
    } else if (begins ? events_[i].is_final : rewinding.erase(event.process) > 0) {
      if (begins) rewinding.insert(event.process);
      event.f = "assign-from-beginning";
    }
  }
}

// An operation has no place for other fields, so its name tells the checker of Kafka.
void ForeignEvents::name_rebalanced_operations() {
  for (ForeignEvent& told : events_) {
    const bool polls = told.event.f == "poll" || told.event.f == "txn";
    if (!told.has_rebalance || !polls || told.partner < 0) continue;
    told.event.f += "-with-rebalance";
    events_[static_cast<std::size_t>(told.partner)].event.f = told.event.f;
  }
}

// A register without versions would accept two updates that both succeed on one version.
void ForeignEvents::skip_versions() {
  const bool is_register = std::ranges::any_of(events_, [](const ForeignEvent& told) {
    const std::string& f = told.event.f;
    return f == "write" || f == "put" || f == "set" || f == "cas" || f == "update";
  });
  if (!is_register) return;
  for (const std::string& name : open_.versions()) {
    skipped_.add(fmt::format("the field \"{}\"; see the model versioned-register, or name another "
                             "with --model to check the values alone",
                             name),
                 0);
  }
}

History ForeignEvents::finish(Keyed keyed, bool mends) {
  join_by_ids();
  doubts_.order = settle_order_and_times();
  doubts_.may_have_other_keys = keyed == Keyed::find_out;
  for (const ForeignEvent& told : events_) {
    origin_->first_line = std::min(origin_->first_line, told.line);
    origin_->last_line = std::max(origin_->last_line, told.line);
  }
  origin_->counts = doubts_.order.is_indexed ? Origin::Counts::events : Origin::Counts::lines;
  set_nemesis_apart();
  const bool are_transactions = has_only_transactions(events_);
  if (are_transactions && mends) complete_transactions(events_, source_, warnings_);
  if (!are_transactions && !needs_real_time_) add_all_invocations(events_);
  flatten_drains(events_, [this](ProcessId process) { return new_process(name_of(process)); });
  const bool is_excerpt = !are_transactions && complete_excerpt(events_, source_, warnings_);
  pair_events();
  settle_keys(keyed);
  settle_words(events_, source_);
  const std::string other_values = settle_completed_writes(events_, source_, warnings_);
  if (is_excerpt) {
    doubts_.is_beginning_known = add_what_was_there(events_, new_process("before the excerpt"));
    is_doubtful_ = is_doubtful_ || !doubts_.is_beginning_known;
  }
  open_.warn_of_differing(source_, warnings_);
  if (mends && !open_.empty()) skip_versions();
  settle_final_operations();
  name_rebalanced_operations();
  HistoryBuilder builder(source_, origin_);
  builder.expect(events_.size() / 2);
  for (std::size_t i = 0; i < events_.size(); ++i) {
    events_[i].event.index = static_cast<std::int64_t>(i);
    builder.add(events_[i].event, events_[i].line,
                doubts_.order.is_indexed ? events_[i].index : events_[i].line);
  }
  History history = builder.finish();
  if (!other_values.empty()) history.add_reading({other_values, {}, true});
  const bool has_two_orders = doubts_.order.may_be_by_lines || doubts_.order.are_lines_doubtful;
  if (is_doubtful_ || has_two_orders || !open_.empty()) {
    add_doubts(doubts_, events_, open_, history);
  }
  return history;
}

}  // namespace faultrig
