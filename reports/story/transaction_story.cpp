#include "reports/story/transaction_story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "checkers/transactions/isolation_checker.hpp"
#include "checkers/transactions/isolation_evidence.hpp"
#include "checkers/transactions/predicate.hpp"
#include "reports/story/chapters.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

using IsolationAnomaly = NotIsolated::Anomaly;
using CycleStep = NotIsolated::Step;
using CycleReason = NotIsolated::Reason;

// What people call those that have a name of their own beside the literature's.
constexpr std::array<std::pair<std::string_view, std::string_view>, 18> titles_without_cycle = {{
    {"unwritten-read", "A read of a value that was never written"},
    {"cyclic-versions", "A cyclic version order"},
    {"duplicate-elements", "A duplicate element in a list"},
    {"no-order", "No order of the writes explains the reads"},
    {"no-version", "No other version explains the missing rows"},
    {"torn-writes", "A transaction whose appends are missing or out of order"},
    {"incompatible-order", "Incompatible orders of one list"},
    {"G1a", "An aborted read"},
    {"G1b", "An intermediate read"},
    {"dirty-update", "A dirty update"},
    {"future-read", "A transaction that read its own later write"},
    {"internal", "An internally inconsistent transaction"},
    {"predicate-read-miss", "A predicate read that missed a key"},
    {"predicate-mismatch", "A predicate read that returned a row that does not match"},
    {"lost-update", "A lost update"},
    {"observed-transaction-vanishes", "A transaction seen and then missed"},
    {"fractured-read", "A fractured read"},
    {"session-write-missed", "A client that did not see its own write"},
}};

std::string transaction_name(std::size_t index) { return fmt::format("T{}", index + 1); }

std::size_t steps_by(const IsolationAnomaly& anomaly, CycleReason reason) {
  return static_cast<std::size_t>(
      std::count_if(anomaly.circle.begin(), anomaly.circle.end(),
                    [&](const CycleStep& step) { return step.reason == reason; }));
}

bool is_about_one_key(const IsolationAnomaly& anomaly) {
  return std::all_of(anomaly.circle.begin(), anomaly.circle.end(), [&](const CycleStep& step) {
    return step.reason != CycleReason::session && step.reason != CycleReason::real_time &&
           step.key == anomaly.circle.front().key;
  });
}

// Whether each transaction that missed a write had read from the one before it in the cycle.
bool misses_follow_reads(const IsolationAnomaly& anomaly) {
  CycleReason before = anomaly.circle.back().reason;
  for (const CycleStep& step : anomaly.circle) {
    if (step.reason == CycleReason::missed_it && before != CycleReason::read_it) return false;
    before = step.reason;
  }
  return true;
}

struct CycleName {
  std::string_view title;
  std::string_view meaning = {};  // empty where the title speaks for itself
};

CycleName cycle_title(const IsolationAnomaly& anomaly) {
  constexpr CycleName lost_update{"A lost update", "two transactions changed the same version"};
  const std::size_t missed = steps_by(anomaly, CycleReason::missed_it);
  const bool is_pair = anomaly.circle.size() == 2;
  const bool has_time = steps_by(anomaly, CycleReason::real_time) > 0;
  if (has_time || steps_by(anomaly, CycleReason::session) > 0) {
    if (missed == 1 && is_pair) {
      return {"A stale read", "a transaction missed a write that was acknowledged before it began"};
    }
    return {has_time ? "A violation of real-time order" : "A violation of session order"};
  }
  if (missed == 0) {
    const std::size_t reads = steps_by(anomaly, CycleReason::read_it);
    if (reads == 0) return {"Writes in two orders (dirty write)"};
    return {reads == anomaly.circle.size() ? "Transactions that saw each other"
                                           : "Circular information flow"};
  }
  if (missed == 1) {
    const bool overwrites = steps_by(anomaly, CycleReason::wrote_next) == 1;
    if (is_pair && overwrites && is_about_one_key(anomaly)) return lost_update;
    return {"Read skew", misses_follow_reads(anomaly)
                             ? "a transaction saw one write and missed another that was committed "
                               "with it or earlier"
                             : "a transaction wrote after one write and missed another that was "
                               "committed with it or earlier"};
  }
  if (anomaly.name.starts_with("G-nonadjacent") && anomaly.circle.size() == 4 &&
      misses_follow_reads(anomaly)) {
    return {"A long fork", "two readers saw two writes in opposite orders"};
  }
  if (is_pair && is_about_one_key(anomaly)) return lost_update;
  if (missed != anomaly.circle.size()) return {"A cycle of missed writes"};
  return {"Write skew", "each transaction missed what another one wrote"};
}

std::string version_words(const Value& value) {
  return value == deleted_row() ? "deletion" : value_words(value);
}

// How the order of two versions is known, where the two transactions do not show it.
std::string witness_words(const CycleStep& step) {
  if (step.shown_by.empty()) return step.is_inferred ? " (no other order of the two fits)" : "";
  const std::string shown = version_words(step.shown);
  if (!step.is_inferred) {
    return fmt::format(" ({} read that key as {})", transaction_name(step.shown_by.back()), shown);
  }
  std::vector<std::string> way;
  std::string before = step.reason == CycleReason::missed_it ? "" : transaction_name(step.from);
  for (const std::size_t one : step.shown_by) {
    const std::string name = transaction_name(one);
    way.push_back(before.empty() ? fmt::format("{} wrote {}", name, version_words(step.read))
                                 : fmt::format("{} came after {}", name, before));
    before = name;
  }
  if (!step.shown.is_nil()) way.push_back("still read " + shown);
  return fmt::format(" ({})", listed(way));
}

DetailSection further(const IsolationAnomaly& anomaly) {
  const std::string all =
      anomaly.count > 1 ? fmt::format(", the first of {}", anomaly.count) : std::string();
  DetailSection exhibit{"Also found: " + anomaly_title(anomaly) + all, anomaly.operations};
  exhibit.items = explain_isolation_anomaly(anomaly);
  return exhibit;
}

DetailSection levels_of(const NotIsolated& evidence) {
  DetailSection levels{"Consistency models"};
  levels.items.emplace_back(
      fmt::format("Violated: {}{}.", listed(evidence.broken),
                  evidence.broken.empty() ? "" : ", and every stronger model"));
  levels.items.emplace_back(evidence.kept.empty()
                                ? std::string("No isolation level was shown to hold.")
                                : fmt::format("Still holds: {}.", listed(evidence.kept)));
  return levels;
}

// The anomalies that this level is the weakest to forbid, or what it contains that is broken.
std::string why_broken(const NotIsolated& evidence, IsolationLevel level) {
  std::vector<std::string> names;
  for (const IsolationAnomaly& anomaly : evidence.anomalies) {
    if (anomaly.forbidden == to_string(level)) names.push_back(anomaly_title(anomaly));
  }
  if (!names.empty()) return ": " + listed(names);
  for (const std::string& weaker : evidence.broken) {
    const auto broken = isolation_from(weaker);
    if (broken && *broken != level && implies(level, *broken)) names.push_back(weaker);
  }
  return names.empty() ? "" : ", as it contains " + listed(names);
}

constexpr std::size_t max_action_name = 40;

bool is_action(const Value& action) {
  return action.is_list() && action.as_list().size() == 3 && action.as_list()[0].is_string();
}

bool is_read_action(const Value& action) {
  const std::string& f = action.as_list()[0].as_string();
  return f == "r" || f == "read";
}

// What was done, one action after the other; nullptr for what is no transaction.
const Value::List* actions_of(const Operation& operation) {
  const bool is_answered = operation.outcome == Outcome::ok && operation.output.is_list();
  const Value& actions = is_answered ? operation.output : operation.input;
  const bool are_actions = actions.is_list() && !actions.as_list().empty() &&
                           std::ranges::all_of(actions.as_list(), is_action);
  return are_actions ? &actions.as_list() : nullptr;
}

// "[1,(4 more),6,7]": a list grows at its end, so that is where lists differ.
std::string last_elements(const Value& value) {
  constexpr std::size_t most = 5;
  if (!value.is_list() || value.as_list().size() <= most) return value_words(value);
  const Value::List& list = value.as_list();
  return fmt::format("[{},({} more),{},{}]", value_words(list.front()), list.size() - 3,
                     value_words(list[list.size() - 2]), value_words(list.back()));
}

std::string action_words(const Value& action, bool is_answered) {
  const std::string key = value_words(action.as_list()[1]);
  const Value& value = action.as_list()[2];
  const std::string& f = action.as_list()[0].as_string();
  if (f == "rp") return "read where " + key + (is_answered ? " -> " + value_words(value) : "");
  if (f == "delete") return "delete key " + key;
  if (f == "insert") return fmt::format("insert key {} with {}", key, value_words(value));
  if (is_read_action(action)) {
    return "read key " + key + (is_answered ? " -> " + last_elements(value) : "");
  }
  return fmt::format("{} {} to key {}", f == "w" ? "write" : shown(f, max_action_name),
                     value_words(value), key);
}

// The first of the writer's writes that a read of the reader shows; nullptr if there is none.
const Value::List* first_seen_write(const NotIsolated::Anomaly& anomaly) {
  if (!anomaly.writer) return nullptr;
  const Value::List* reads = actions_of(anomaly.operations[anomaly.reader]);
  const Value::List* writes = actions_of(anomaly.operations[*anomaly.writer]);
  if (reads == nullptr || writes == nullptr) return nullptr;
  for (const Value& read : *reads) {
    if (!is_read_action(read)) continue;
    const Value& result = read.as_list()[2];
    for (const Value& action : *writes) {
      const Value::List& write = action.as_list();
      if (is_read_action(action) || write[1] != read.as_list()[1]) continue;
      if (result == write[2]) return &write;
      if (result.is_list() && std::ranges::count(result.as_list(), write[2]) > 0) return &write;
    }
  }
  return nullptr;
}

std::vector<Value> keys_of(const NotIsolated::Anomaly& anomaly) {
  if (anomaly.circle.empty()) {
    const bool is_partly_seen =
        anomaly.name == "fractured-read" || anomaly.name == "observed-transaction-vanishes";
    const Value::List* seen = is_partly_seen ? first_seen_write(anomaly) : nullptr;
    if (seen == nullptr) return {anomaly.key};
    return {anomaly.key, (*seen)[1]};
  }
  // How a witness came after somebody may be told by any key.
  const bool has_witnesses =
      std::ranges::any_of(anomaly.circle, [](const auto& step) { return !step.shown_by.empty(); });
  if (has_witnesses) return {};
  std::vector<Value> keys;
  for (const NotIsolated::Step& step : anomaly.circle) {
    if (!step.key.is_nil()) keys.push_back(step.key);
  }
  return keys;
}

std::vector<const Value::List*> lists_read(const Operation& operation, const Value& key) {
  std::vector<const Value::List*> lists;
  const Value::List* actions = operation.outcome == Outcome::ok ? actions_of(operation) : nullptr;
  if (actions == nullptr) return lists;
  for (const Value& action : *actions) {
    const Value& value = action.as_list()[2];
    if (is_read_action(action) && action.as_list()[1] == key && value.is_list()) {
      lists.push_back(&value.as_list());
    }
  }
  return lists;
}

// A list with the earlier element and without the later one does not show that the later one was
// ever appended. Empty if a read of the anomaly shows both.
std::string missing_append_words(const IsolationAnomaly& anomaly, const CycleStep& step) {
  std::string words;
  for (std::size_t reader = 0; reader < anomaly.operations.size(); ++reader) {
    for (const Value::List* list : lists_read(anomaly.operations[reader], step.key)) {
      if (std::ranges::count(*list, step.later) > 0) return "";
      const bool is_witness = step.shown_by.empty() || reader == step.shown_by.back();
      if (!is_witness || std::ranges::count(*list, step.earlier) == 0) continue;
      words = fmt::format(
          "its {} is missing from key {}, which {} read as {}, so that append was lost or followed "
          "{}'s {}",
          version_words(step.later), value_words(step.key), transaction_name(reader),
          version_words(Value(*list)), transaction_name(step.from), version_words(step.earlier));
    }
  }
  return words;
}

}  // namespace

std::vector<Sentence> explain_isolation_anomaly(const IsolationAnomaly& anomaly) {
  const std::vector<std::int64_t> events = indices_of(anomaly.operations);
  if (anomaly.circle.empty()) {
    const std::string parting = describe_list_divergence(anomaly);
    return {{anomaly_words(anomaly) + (parting.empty() ? "" : " " + parting), events}};
  }
  std::vector<Sentence> steps;
  for (const CycleStep& step : anomaly.circle) {
    std::vector<std::int64_t> about = {events[step.from], events[step.to]};
    for (const std::size_t witness : step.shown_by) about.push_back(events[witness]);
    steps.push_back({fmt::format("{} comes after {}: {}.", transaction_name(step.to),
                                 transaction_name(step.from), step_words(anomaly, step)),
                     std::move(about)});
  }
  steps.push_back(
      {"These dependencies form a cycle, so the transactions cannot be ordered.", events});
  return steps;
}

std::string anomaly_title(const IsolationAnomaly& anomaly) {
  for (const auto& [name, title] : titles_without_cycle) {
    if (name == anomaly.name) return fmt::format("{} ({})", title, name);
  }
  return anomaly.circle.empty() ? anomaly.name
                                : fmt::format("{} ({})", cycle_title(anomaly).title, anomaly.name);
}

std::string step_words(const IsolationAnomaly& anomaly, const CycleStep& step) {
  const std::string from = transaction_name(step.from), to = transaction_name(step.to);
  const std::string key = value_words(step.key);
  switch (step.reason) {
    case CycleReason::wrote_next:
      if (std::string missing = missing_append_words(anomaly, step); !missing.empty()) {
        return missing;
      }
      return fmt::format("it wrote {} to key {} after {}'s {}{}", version_words(step.later), key,
                         from, version_words(step.earlier), witness_words(step));
    case CycleReason::read_it:
      return step.read == step.earlier
                 ? fmt::format("it read {}'s {} from key {}", from, version_words(step.earlier),
                               key)
                 : fmt::format("it read key {} as {}, with {}'s {}", key, version_words(step.read),
                               from, version_words(step.earlier));
    case CycleReason::missed_it:
      if (step.read == deleted_row()) {
        return fmt::format("{} found key {} deleted, without {}'s {}{}", from, key, to,
                           version_words(step.later), witness_words(step));
      }
      return fmt::format("{} read key {} as {}, without {}'s {}{}", from, key,
                         version_words(step.read), to, version_words(step.later),
                         witness_words(step));
    case CycleReason::session:
      return fmt::format("process {} did one after the other",
                         process_name(anomaly.operations[step.to]));
    case CycleReason::real_time:
      return fmt::format("{} was acknowledged{} before {} was invoked{}", from,
                         completion_time_text(anomaly.operations[step.from]), to,
                         invocation_time_text(anomaly.operations[step.to]));
  }
  return "?";
}

std::string anomaly_words(const IsolationAnomaly& anomaly) {
  const std::string reader = transaction_name(anomaly.reader);
  const std::string other =
      anomaly.writer ? transaction_name(*anomaly.writer) : "another transaction";
  const std::string key = value_words(anomaly.key), value = version_words(anomaly.value);
  const std::string& name = anomaly.name;
  if (name == "unwritten-read") {
    return fmt::format(
        "{} read {} from key {}, and no transaction wrote it. If the key held it from the start, "
        "specify that with --initial.",
        reader, value, key);
  }
  if (name == "cyclic-versions") {
    return fmt::format(
        "The assumptions about key {} imply that {} was written before itself. Either they do not "
        "hold, or the key went back to an older version.",
        key, value);
  }
  if (name == "duplicate-elements") {
    return fmt::format("{} read key {} with {} in it twice; it was appended once.", reader, key,
                       value);
  }
  if (name == "no-order") {
    return fmt::format(
        "The reads do not determine the order of all writes. Every order was tried, and none "
        "satisfies {}.",
        anomaly.forbidden);
  }
  if (name == "no-version") {
    return fmt::format(
        "A row can be missing because it was not yet inserted, had another value, or was deleted. "
        "This explanation assumes the likeliest cause. The others were tried too, and none "
        "satisfies {}.",
        anomaly.forbidden);
  }
  if (name == "torn-writes") {
    return fmt::format("{} read key {} with what {} appended after {}, and without {} before it.",
                       reader, key, other, value, value);
  }
  if (name == "incompatible-order") {
    return anomaly.writer
               ? fmt::format("{} and {} read key {}, and neither list is a prefix of the other.",
                             reader, other, key)
               : fmt::format("{} read key {} twice, and neither list is a prefix of the other.",
                             reader, key);
  }
  if (name == "G1a") {
    return fmt::format("{} read {} from key {}, which {} wrote, and that was reported as failed.",
                       reader, value, key, other);
  }
  if (name == "G1b") {
    return fmt::format("{} read {} from key {}, and {} wrote more to that key after it.", reader,
                       value, key, other);
  }
  if (name == "dirty-update") {
    const bool has_witness = anomaly.witness && *anomaly.witness != anomaly.reader;
    return fmt::format(
        "{} wrote to key {} after {}'s {}, and {} was reported as failed.{}", reader, key, other,
        value, other,
        has_witness ? fmt::format(" {} read both.", transaction_name(*anomaly.witness)) : "");
  }
  if (name == "future-read") {
    return fmt::format("{} read {} from key {} before it wrote that value itself.", reader, value,
                       key);
  }
  if (name == "internal") {
    return fmt::format(
        "Two of {}'s reads of key {} contradict each other, or one of them contradicts its own "
        "write.",
        reader, key);
  }
  if (name == "session-write-missed") {
    return fmt::format(
        "Process {} had written {} to key {} as {}, and read the key without it as {}.",
        process_name(anomaly.operations[anomaly.reader]), value, key, other, reader);
  }
  if (name == "predicate-read-miss") {
    return fmt::format(
        "{} ran a predicate read that matches every value of key {}, but did not see that key.",
        reader, key);
  }
  if (name == "predicate-mismatch") {
    return fmt::format("{} ran a predicate read that returned key {}, whose value does not match.",
                       reader, key);
  }
  if (name == "lost-update") {
    return fmt::format("{} and {} both read key {} at the same version, and both wrote to it.",
                       reader, other, key);
  }
  return fmt::format("{} saw {}, and read key {} without its {}.", reader,
                     describe_seen_write(anomaly), key, value);
}

std::string isolation_headline(const NotIsolated& evidence) {
  if (evidence.anomalies.empty()) return evidence.level + " does not hold";
  const IsolationAnomaly& first = evidence.anomalies.front();
  const std::string meaning(first.circle.empty() ? "" : cycle_title(first).meaning);
  return anomaly_title(first) + (meaning.empty() ? "" : ": " + meaning);
}

std::string isolation_ladder(const History& history, const Value& initial,
                             const Assumptions& assumptions, const CheckBudget& budget) {
  const TransactionHistory transactions =
      transaction_history(history.operations(), initial, assumptions.has_initial_state,
                          assumptions.has_real_time, assumptions.is_excerpt);
  const IsolationResult answer = check_isolation(transactions, budget, assumptions);
  const NotIsolated evidence =
      isolation_evidence(transactions, answer, IsolationLevel::strict_serializable);
  std::string text = fmt::format(
      "  strongest model that holds: {}\n",
      evidence.kept.empty() ? "none of these was shown to hold" : listed(evidence.kept));
  if (!evidence.broken.empty()) {
    text += wrapped("weakest model violated: " + listed(evidence.broken), "  ");
  }
  const auto& levels = isolation_levels();
  for (auto level = levels.rbegin(); level != levels.rend(); ++level) {
    const Validity validity = answer[*level];
    std::string words = validity == Validity::valid     ? "holds"
                        : validity == Validity::unknown ? "unknown: " + answer.why_unknown
                                                        : "broken";
    if (validity == Validity::invalid) words += why_broken(evidence, *level);
    text +=
        "  " +
        wrapped(fmt::format("{:<38}{}", to_string(*level), words), std::string(40, ' ')).substr(40);
  }
  return text;
}

// The first anomaly step by step; the others are exhibits.
void explain_evidence(const NotIsolated& evidence, const Verdict& verdict, const Report& /*report*/,
                      Chapter& chapter) {
  chapter.headline = isolation_headline(evidence);
  chapter.label_prefix = "T";
  if (evidence.anomalies.empty()) {
    chapter.steps.assign(verdict.reasons.begin(), verdict.reasons.end());
    return;
  }
  const IsolationAnomaly& first = evidence.anomalies.front();
  chapter.operations = first.operations;
  chapter.cycles = evidence.anomalies;
  for (std::size_t i = 0; i < first.operations.size(); ++i) {
    const std::int64_t event = first.operations[i].invoked_at;
    const std::string words = member_words(first, i);
    // Beside a cycle, which says what each did, the bars only say when.
    chapter.labels[event] = first.circle.empty() ? words : transaction_name(i);
    chapter.steps.push_back({words + (words.ends_with("...") ? "" : "."), {event}});
  }
  std::vector<Sentence> why = explain_isolation_anomaly(first);
  chapter.why_invalid = {why.back()};
  if (first.count > 1)
    chapter.why_invalid.front().text += fmt::format(" There are {} more like it.", first.count - 1);
  why.pop_back();
  std::ranges::move(why, std::back_inserter(chapter.steps));
  for (std::size_t i = 1; i < evidence.anomalies.size(); ++i) {
    chapter.details.push_back(further(evidence.anomalies[i]));
  }
  chapter.details.push_back(levels_of(evidence));
}

std::string describe_transaction(const Operation& operation, std::span<const Value> keys) {
  const Value::List* actions = actions_of(operation);
  if (actions == nullptr) return operation_words(operation);
  const auto is_told = [&](const Value& action) {
    return std::ranges::find(keys, action.as_list()[1]) != keys.end();
  };
  const bool tells_all = std::ranges::none_of(*actions, is_told);
  std::vector<std::string> told;
  for (const Value& action : *actions) {
    if (tells_all || is_told(action) || action.as_list()[0].as_string() == "rp") {
      told.push_back(action_words(action, operation.outcome == Outcome::ok));
    } else if (told.empty() || told.back() != "...") {
      told.emplace_back("...");
    }
  }
  std::string text = fmt::format("{}", fmt::join(told, ", "));
  if (operation.outcome == Outcome::fail) text += " (failed)";
  if (operation.outcome == Outcome::info) text += " (unknown)";
  return visible_line(text);
}

std::string member_words(const NotIsolated::Anomaly& anomaly, std::size_t index) {
  return fmt::format("T{}: {}", index + 1,
                     describe_transaction(anomaly.operations[index], keys_of(anomaly)));
}

std::string describe_seen_write(const NotIsolated::Anomaly& anomaly) {
  const std::size_t writer = anomaly.writer.value_or(0) + 1;
  const Value::List* write = first_seen_write(anomaly);
  if (write == nullptr) return fmt::format("a write of T{}", writer);
  return fmt::format("T{}'s {} in key {}", writer, value_words((*write)[2]),
                     value_words((*write)[1]));
}

std::string describe_list_divergence(const NotIsolated::Anomaly& anomaly) {
  if (!anomaly.circle.empty() || anomaly.operations.empty()) return "";
  const std::size_t second = anomaly.writer.value_or(anomaly.reader);
  for (const Value::List* one : lists_read(anomaly.operations[anomaly.reader], anomaly.key)) {
    for (const Value::List* other : lists_read(anomaly.operations[second], anomaly.key)) {
      const auto [here, there] = std::ranges::mismatch(*one, *other);
      if (here == one->end() || there == other->end()) continue;
      return fmt::format("At position {}, T{} read {} and T{} read {}.", here - one->begin() + 1,
                         anomaly.reader + 1, value_words(*here), second + 1, value_words(*there));
    }
  }
  return "";
}

}  // namespace faultrig
