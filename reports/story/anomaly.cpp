#include "reports/story/anomaly.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "checkers/history/type_difference.hpp"
#include "checkers/initial_values.hpp"
#include "checkers/models/locks.hpp"
#include "reports/story/operation_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// The fallback if no pattern fits: lists the operations near the failure, with their outcomes.
Anomaly unexplained(const NotLinearizable& evidence) {
  Anomaly anomaly;
  anomaly.title = "An impossible order";
  const std::span<const Operation> nearby = operations_near_failure(evidence);
  if (nearby.size() < evidence.core.size()) {
    if (!evidence.refused.empty()) {
      const NotLinearizable::Refused& refused = evidence.refused.front();
      anomaly.sentences.push_back(outcome_sentence(refused.operation));
      anomaly.sentences.emplace_back(
          fmt::format("No order got past this operation: {}.", shown(refused.reason, 400)));
    }
    anomaly.sentences.emplace_back(
        fmt::format("These are the {} operations around it.", nearby.size()));
  }
  for (const Operation& operation : nearby)
    anomaly.sentences.push_back(outcome_sentence(operation));
  return anomaly;
}

// An index of lock releases, which finds the earliest invocation among those that completed after a
// given event. Cost: O(n log n) once, then O(log n).
class ReleaseIndex {
 public:
  void add(const Operation& release) {
    by_end_.push_back({release.completed_at, release.invoked_at});
  }

  // Call it after the last `add`.
  void sort() {
    std::sort(by_end_.begin(), by_end_.end());
    for (std::size_t i = by_end_.size(); i-- > 1;) {
      by_end_[i - 1].earliest = std::min(by_end_[i - 1].earliest, by_end_[i].earliest);
    }
  }

  std::int64_t earliest_ending_after(std::int64_t moment) const {
    const auto at =
        std::upper_bound(by_end_.begin(), by_end_.end(), Release{moment, Operation::never});
    return at == by_end_.end() ? Operation::never : at->earliest;
  }

 private:
  struct Release {
    std::int64_t completed_at;
    std::int64_t earliest;  // the first invocation among this release and all that ended later
    auto operator<=>(const Release&) const = default;
  };
  std::vector<Release> by_end_;
};

bool is_fenced_lock(const std::string& model) { return model.ends_with("fenced-lock"); }

// Finds two clients that had both acquired a lock before either began to release it.
class LockAnomalyFinder {
 public:
  LockAnomalyFinder(const NotLinearizable& evidence, std::span<const Operation> operations)
      : evidence_(evidence),
        has_owners_(evidence.model == "reentrant-lock" || is_fenced_lock(evidence.model)) {
    for (const Operation& operation : operations) {
      if (operation.key == evidence.key && operation.outcome != Outcome::fail) add(operation);
    }
    for (auto& [name, owner] : owners_) owner.releases.sort();
    releases_for_others_.sort();
    std::ranges::sort(acquires_, {}, &Operation::completed_at);
  }

  // A client holds the lock at least from the end of its acquire to the start of its release.
  Anomaly recognise() const {
    const Operation* holder = nullptr;
    std::int64_t held_until = 0;
    for (const Operation* acquire : acquires_) {
      const std::int64_t until = std::min(
          owners_.at(owner_of(*acquire)).releases.earliest_ending_after(acquire->invoked_at),
          releases_for_others_.earliest_ending_after(acquire->invoked_at));
      if (until < acquire->completed_at) continue;
      const bool is_held = holder != nullptr && acquire->completed_at < held_until;
      if (is_held && (!has_owners_ || owner_of(*holder) != owner_of(*acquire))) {
        return describe_holders(*holder, *acquire);
      }
      if (until <= held_until) continue;
      holder = acquire;
      held_until = until;
    }
    return is_fenced_lock(evidence_.model) ? find_stale_token() : Anomaly();
  }

 private:
  struct Owner {
    std::int64_t depth = 0;  // its acknowledged acquires that it has not tried to release
    ReleaseIndex releases;   // those of its releases that may have freed the lock
  };
  struct Release {
    const Operation* operation;
    bool is_by_holder;
  };

  Value owner_of(const Operation& operation) const {
    return has_owners_ ? lock_owner_of(operation) : Value(operation.process);
  }

  // Any client may release a lock without owners, but one that holds it is assumed to release its
  // own hold.
  void add(const Operation& operation) {
    const LockCall call = lock_call_or_refused(operation);
    Owner& owner = owners_[owner_of(operation)];
    if (call == LockCall::acquire && operation.outcome == Outcome::ok) {
      acquires_.push_back(&operation);
      owner.depth = evidence_.model == "reentrant-lock" ? owner.depth + 1 : 1;
    } else if (call == LockCall::release) {
      if (owner.depth == 0 && !has_owners_) releases_for_others_.add(operation);
      if (has_owners_ && operation.outcome == Outcome::ok)
        releases_.push_back({&operation, owner.depth > 0});
      if (owner.depth <= 1) owner.releases.add(operation);
      if (owner.depth > 0) --owner.depth;
    }
  }

  Anomaly find_stale_token() const {
    const Operation* highest = nullptr;
    for (const Operation* acquire : acquires_) {
      if (!acquire->output.is_integer() || acquire->output == Value(0)) continue;
      if (highest == nullptr || acquire->output > highest->output) highest = acquire;
      // A holder that asks again may get its own token.
      const bool is_repeat =
          acquire->output == highest->output && owner_of(*acquire) == owner_of(*highest);
      if (is_repeat || highest->completed_at > acquire->invoked_at) continue;
      return anomaly_of(Shape::stale_token, "A lock's token did not increase",
                        {outcome_sentence(*highest), outcome_sentence(*acquire),
                         fmt::format("So token {} was granted after token {}.",
                                     value_words(acquire->output), value_words(highest->output))},
                        *acquire);
    }
    return {};
  }

  // Returns another client's release that may have taken effect between the two acquires. That of
  // the previous holder often overlaps the first, and says nothing.
  const Operation* find_other_release(const Operation& first, const Operation& second) const {
    const Operation* overlapping = nullptr;
    for (const auto& [release, is_by_holder] : releases_) {
      if (owner_of(*release) == owner_of(first) || release->completed_at < first.invoked_at ||
          release->invoked_at > second.completed_at) {
        continue;
      }
      const bool follows_first = release->invoked_at > first.completed_at;
      if (follows_first && release->completed_at < second.completed_at) return release;
      if (follows_first || !is_by_holder) overlapping = release;
    }
    return overlapping;
  }

  Anomaly describe_holders(const Operation& first, const Operation& second) const {
    std::vector<Sentence> sentences = {
        outcome_sentence(first), outcome_sentence(second),
        fmt::format("Neither had begun to release {} by then.", describe_object(evidence_))};
    // A lower token shows that the second acquire came first, and only its response was late.
    if (is_fenced_lock(evidence_.model) && second.output.is_integer()) {
      const bool was_delayed =
          second.output < first.output && second.invoked_at < first.completed_at;
      const Operation &holder = was_delayed ? second : first,
                      &intruder = was_delayed ? first : second;
      sentences.emplace_back(
          fmt::format("So client {} still held the lock when client {} acquired it, with token {}.",
                      value_words(owner_of(holder)), value_words(owner_of(intruder)),
                      value_words(intruder.output)));
    }
    if (const Operation* const release = find_other_release(first, second)) {
      sentences.emplace_back(fmt::format(
          "A release by client {} ran meanwhile, but it must not free another client's lock.",
          value_words(owner_of(*release))));
    }
    const bool are_named = !first.input.is_nil() && !second.input.is_nil();
    if (evidence_.model == "mutex" && are_named && first.input != second.input) {
      sentences.emplace_back(fmt::format(
          "The mutex model describes one lock and ignores values. If {} and {} are different "
          "locks, this is not an anomaly: set each operation's `key` to its lock.",
          value_words(first.input), value_words(second.input)));
    }
    Anomaly anomaly = anomaly_of(Shape::held_by_two, "Two clients held the same lock",
                                 std::move(sentences), second);
    anomaly.proof = {first, second};
    std::ranges::sort(anomaly.proof, {}, &Operation::invoked_at);
    return anomaly;
  }

  const NotLinearizable& evidence_;
  bool has_owners_;
  std::vector<const Operation*> acquires_;  // acknowledged, by completion
  std::vector<Release> releases_;           // acknowledged; only of a lock with owners
  std::map<Value, Owner> owners_;
  ReleaseIndex releases_for_others_;
};

using Operations = std::vector<const Operation*>;

bool is_pair(const Value& value) { return value.is_list() && value.as_list().size() == 2; }
bool is_write(const Operation& operation) { return operation.f == "write" || operation.f == "put"; }
bool is_cas(const Operation& operation) { return operation.f == "cas" && is_pair(operation.input); }

// Returns the value that an operation writes to the register, if any.
std::optional<Value> written(const Operation& operation) {
  if (is_write(operation)) return operation.input;
  if (is_cas(operation)) return operation.input.as_list()[1];
  if (operation.f == "delete") return Value();
  return std::nullopt;
}

// Returns the value that an operation proves the register to have held, if any.
std::optional<Value> seen(const Operation& operation) {
  if (operation.outcome != Outcome::ok) return std::nullopt;
  if (only_reads(operation)) return operation.output;
  if (is_cas(operation)) return operation.input.as_list()[0];
  return std::nullopt;
}

bool precedes(const Operation& a, const Operation& b) {
  return a.outcome != Outcome::info && a.completed_at < b.invoked_at;
}
bool began_before_end_of(const Operation& a, const Operation& b) {
  return a.invoked_at < b.completed_at;
}
// Operations are identified by their invocation, because the core holds copies.
bool same(const Operation& a, const Operation& b) { return a.invoked_at == b.invoked_at; }

// Classifies the violation of a register. It considers every write that could explain a value,
// including repeated values, so that the reported kind is certain. Each `find_` method returns
// whether it found its anomaly, which it stores in `found_`.
class RegisterAnomalyFinder {
 public:
  RegisterAnomalyFinder(const NotLinearizable& evidence, std::span<const Operation> operations)
      : evidence_(evidence), object_(describe_object(evidence)) {
    for (const Operation& operation : operations) {
      if (operation.key == evidence.key) all_.push_back(&operation);
    }
    for (const Operation& operation : evidence.core) core_.push_back(&operation);
    if (all_.empty()) all_ = core_;
    // A mismatch writes nothing, and does not show which value it found.
    const auto is_mismatch = [](const Operation* operation) { return is_cas_mismatch(*operation); };
    std::erase_if(all_, is_mismatch);
    std::erase_if(core_, is_mismatch);
    std::sort(core_.begin(), core_.end(),
              [](const Operation* a, const Operation* b) { return a->invoked_at < b->invoked_at; });
  }

  Anomaly recognise() {
    const bool has_only_register_operations = std::all_of(
        all_.begin(), all_.end(),
        [](const Operation* operation) { return only_reads(*operation) || written(*operation); });
    if (has_only_register_operations)
      find_impossible_value() || find_double_cas() || find_overwritten_read() ||
          find_value_regression();
    return found_;
  }

 private:
  bool report(Shape shape, std::string title, std::vector<Sentence> sentences,
              const Operation& culprit) {
    found_ = anomaly_of(shape, std::move(title), std::move(sentences), culprit);
    return true;
  }

  // Returns a clause like "process 7 read 38 from key 17 on n2 at 4.125 s (event 4)".
  std::string observation_clause(const Operation& operation) const {
    if (!is_cas(operation)) {
      return describe_invocation(
          operation, fmt::format("read {} from {}", value_words(*seen(operation)), object_));
    }
    return describe_invocation(
        operation, fmt::format("successfully changed {} from {} to {}", object_,
                               value_words(*seen(operation)), value_words(*written(operation))));
  }

  Sentence observation_sentence(const Operation& witness) const {
    return {capital(observation_clause(witness)) + ".", {witness.invoked_at}};
  }

  // Returns the operations that may have written `value` before `witness` completed.
  Operations possible_writers(const Value& value, const Operation& witness) const {
    Operations writers;
    for (const Operation* operation : all_) {
      if (operation->outcome == Outcome::fail || written(*operation) != value) continue;
      if (!same(*operation, witness) && began_before_end_of(*operation, witness)) {
        writers.push_back(operation);
      }
    }
    return writers;
  }

  // Looks for a value in the core that no operation can have written in time.
  bool find_impossible_value() {
    for (const Operation* witness : core_) {
      const std::optional<Value> value = seen(*witness);
      if (!value || *value == evidence_.initial) continue;
      if (!possible_writers(*value, *witness).empty()) continue;
      return find_failed_write(*witness) || find_future_value(*witness) ||
             find_phantom_value(*witness);
    }
    return false;
  }

  bool find_failed_write(const Operation& witness) {
    for (const Operation* writer : all_) {
      if (writer->outcome != Outcome::fail || written(*writer) != seen(witness)) continue;
      if (!began_before_end_of(*writer, witness)) continue;
      return report(Shape::failed_write, "A write that was reported as failed took effect",
                    {outcome_sentence(*writer),
                     {fmt::format("Yet {}.", observation_clause(witness)), {witness.invoked_at}}},
                    witness);
    }
    return false;
  }

  // Returns whether every observation of the value may have preceded the first write.
  bool may_be_initial(const Value& value) const {
    return std::none_of(all_.begin(), all_.end(), [&](const Operation* witness) {
      return seen(*witness) == value &&
             std::any_of(all_.begin(), all_.end(), [&](const Operation* writer) {
               return writer->outcome == Outcome::ok && written(*writer) &&
                      precedes(*writer, *witness);
             });
    });
  }
  std::string initial_value_hint(const Value& value) const {
    const std::string text = value_words(value);
    const char* quote = value.is_integer() ? "" : "'";
    return fmt::format(
        "If {} held {} from the start, this is not an anomaly. Check the history with `faultrig "
        "check --model {} --initial {}{}{}`.",
        object_, text, evidence_.model, quote, text, quote);
  }

  bool find_future_value(const Operation& witness) {
    const Value value = *seen(witness);
    const auto first = std::find_if(all_.begin(), all_.end(), [&](const Operation* writer) {
      return writer->outcome != Outcome::fail && written(*writer) == value &&
             !same(*writer, witness);
    });
    if (first == all_.end()) return false;
    std::vector<Sentence> sentences = {
        observation_sentence(witness),
        {fmt::format("The first {} of {} was not invoked until later{}.", (*first)->f,
                     value_words(value), invocation_time_text(**first)),
         {(*first)->invoked_at}}};
    if (is_zero_value(value) && may_be_initial(value))
      sentences.push_back(initial_value_hint(value));
    return report(Shape::future_value, "A value from the future", std::move(sentences), witness);
  }

  bool find_phantom_value(const Operation& witness) {
    const Value value = *seen(witness);
    const bool is_written_later = std::any_of(
        all_.begin(), all_.end(), [&](const Operation* each) { return written(*each) == value; });
    const char* when =
        is_written_later ? "At that point, no client had written" : "No client ever wrote";
    std::vector<Sentence> sentences = {
        observation_sentence(witness),
        fmt::format("{} {} to {}.", when, value_words(value), object_)};
    const std::string type_mismatch = difference_in_type(value, all_values());
    if (!type_mismatch.empty()) sentences.push_back(type_mismatch);
    if (type_mismatch.empty() && may_be_initial(value))
      sentences.push_back(initial_value_hint(value));
    return report(Shape::phantom_value, "A value that was never written", std::move(sentences),
                  witness);
  }

  // Returns the initial value and every value that a client tried to write.
  std::vector<Value> all_values() const {
    std::vector<Value> values = {evidence_.initial};
    for (const Operation* operation : all_) {
      if (const auto value = written(*operation)) values.push_back(*value);
    }
    return values;
  }

  // Returns how often the register can have been set to `value`, counting its initial state.
  std::size_t write_count(const Value& value) const {
    const auto puts = std::count_if(all_.begin(), all_.end(), [&](const Operation* operation) {
      return operation->outcome != Outcome::fail && written(*operation) == value;
    });
    return static_cast<std::size_t>(puts) + (value == evidence_.initial ? 1 : 0);
  }

  bool find_double_cas() {
    for (std::size_t i = 0; i < core_.size(); ++i) {
      for (std::size_t j = i + 1; j < core_.size(); ++j) {
        const Operation& first = *core_[i];
        const Operation& second = *core_[j];
        if (!is_cas(first) || !is_cas(second) || !seen(first)) continue;
        if (seen(first) != seen(second) || write_count(*seen(first)) > 1) continue;
        return report(Shape::double_cas, "One value was replaced twice",
                      {outcome_sentence(first), outcome_sentence(second),
                       fmt::format("Both found {} in {}, but it was written only once, and the "
                                   "first to succeed replaced it.",
                                   value_words(*seen(first)), object_)},
                      second);
      }
    }
    return false;
  }

  // Returns an operation that observed `value` before `newer` was invoked, or nullptr.
  const Operation* seen_before(const Value& value, const Operation& newer) const {
    const auto found = std::find_if(all_.begin(), all_.end(), [&](const Operation* witness) {
      return seen(*witness) == value && precedes(*witness, newer);
    });
    return found == all_.end() ? nullptr : *found;
  }

  // Returns whether every write of `value` that `witness` could have observed certainly took effect
  // before `newer`.
  bool is_older(const Value& value, const Operation& newer, const Operation& witness) const {
    const Operations writers = possible_writers(value, witness);
    const bool was_initial = value == evidence_.initial;
    if (writers.empty()) return was_initial;
    if (writers.size() == 1 && !was_initial &&
        (seen(newer) == value || seen_before(value, newer) != nullptr)) {
      return true;
    }
    return std::all_of(writers.begin(), writers.end(),
                       [&](const Operation* writer) { return precedes(*writer, newer); });
  }

  // Looks for a read of an old value that began after a newer write was acknowledged.
  bool find_overwritten_read() {
    for (const Operation* reader : core_) {
      const std::optional<Value> value = seen(*reader);
      if (!value) continue;
      const Operation* newer = nullptr;
      for (const Operation* candidate : core_) {
        if (candidate->outcome != Outcome::ok || !written(*candidate)) continue;
        if (same(*candidate, *reader) || written(*candidate) == value) continue;
        if (!precedes(*candidate, *reader)) continue;
        if (is_older(*value, *candidate, *reader)) newer = candidate;
      }
      if (newer != nullptr) return report_stale_or_lost(*reader, *newer);
    }
    return false;
  }

  bool report_stale_or_lost(const Operation& reader, const Operation& newer) {
    const Value new_value = *written(newer);
    std::vector<Sentence> sentences;
    const Operations old_writers = possible_writers(*seen(reader), reader);
    if (!old_writers.empty()) {
      const Operation& old_writer = *old_writers.back();
      sentences.push_back(outcome_sentence(old_writer));
      const Operation* const earlier = seen_before(*seen(reader), newer);
      if (!precedes(old_writer, newer) && earlier != nullptr) {
        sentences.push_back(observation_sentence(*earlier));
      }
    }
    sentences.push_back(outcome_sentence(newer));
    sentences.push_back(
        {fmt::format("{}, {}{}.", capital(describe_gap(newer, reader)), observation_clause(reader),
                     old_writers.empty() ? ", as if nothing had been written" : ""),
         {reader.invoked_at}});
    const MissedWrite missed = analyze_missed_write(reader, newer);
    if (missed.is_lost) {
      sentences.push_back(fmt::format(
          "No later operation saw {}, and nothing overwrote it. {} all returned older values, "
          "including the node that acknowledged the write, so the write was lost.",
          value_words(new_value), listed(missed.stale_nodes)));
      return report(Shape::lost_write, "An acknowledged write was lost", sentences, reader);
    }
    sentences.push_back(
        fmt::format("A {} that starts after {} was acknowledged must {} {} or a later value.",
                    reader.f == "cas" ? "compare-and-set" : "read", operation_words(newer),
                    reader.f == "cas" ? "find" : "return", value_words(new_value)));
    if (missed.was_never_seen && !missed.may_be_overwritten && missed.stale_nodes.size() > 1) {
      sentences.push_back(
          fmt::format("No operation ever saw {}, and {} returned older values, so the write may "
                      "have been lost.",
                      value_words(new_value), listed(missed.stale_nodes)));
    }
    return report(Shape::stale_read, "A stale read", sentences, reader);
  }

  // What the rest of the history shows about a write that a read missed.
  struct MissedWrite {
    bool was_never_seen = true;
    bool may_be_overwritten = false;       // before the read ended
    bool is_lost = true;                   // the write is certainly lost
    std::vector<std::string> stale_nodes;  // the nodes that returned the older value; sorted
  };

  // To its clients, a lagging replica looks like a lost write. So the write counts as lost only if
  // every node that responds, including the one that acknowledged it, stays stale to the end, and
  // no other write can have replaced it.
  MissedWrite analyze_missed_write(const Operation& reader, const Operation& newer) const {
    MissedWrite missed;
    std::set<std::string> stale_nodes, responding_nodes;
    for (const Operation* other : all_) {
      const bool may_replace = other->outcome != Outcome::fail && written(*other) &&
                               !same(*other, newer) && !precedes(*other, newer);
      if (may_replace) missed.is_lost = false;
      if (may_replace && began_before_end_of(*other, reader)) missed.may_be_overwritten = true;
      if (other->outcome == Outcome::ok) responding_nodes.insert(other->node);
      const std::optional<Value> value = seen(*other);
      if (!value || same(*other, newer)) continue;
      if (value == written(newer)) {
        missed.was_never_seen = false;
        if (began_before_end_of(reader, *other)) missed.is_lost = false;
      } else if (value == seen(reader) && precedes(newer, *other)) {
        stale_nodes.insert(other->node);
      }
    }
    missed.stale_nodes.assign(stale_nodes.begin(), stale_nodes.end());
    if (stale_nodes.size() < 2 || stale_nodes != responding_nodes || stale_nodes.contains(""))
      missed.is_lost = false;
    if (stale_nodes.contains("")) missed.stale_nodes.clear();
    return missed;
  }

  // Looks for a read of a newer value that is followed by a read of an older one.
  bool find_value_regression() {
    for (const Operation* first : core_) {
      for (const Operation* second : core_) {
        if (!seen(*first) || !seen(*second) || !precedes(*first, *second)) continue;
        const Value newer = *seen(*first);
        const Value older = *seen(*second);
        if (newer == older || !was_before(older, newer, *first, *second)) continue;
        return report(
            Shape::value_went_back, "A value went back",
            {{fmt::format("{}, and the response arrived{}.", capital(observation_clause(*first)),
                          completion_time_text(*first)),
              {first->invoked_at}},
             {fmt::format("{}, {}.", capital(describe_gap(*first, *second)),
                          observation_clause(*second)),
              {second->invoked_at}},
             fmt::format("Once {} has been seen, the older value {} must not be returned again.",
                         value_words(newer), value_words(older))},
            *second);
      }
    }
    return false;
  }

  // Returns whether `older`, which `second` saw, was certainly written before `newer`, which
  // `first` saw.
  bool was_before(const Value& older, const Value& newer, const Operation& first,
                  const Operation& second) const {
    // All possible writes of `older` ended before `first` began, and `first` saw another value.
    if (is_older(older, first, second) && seen(first) != older) return true;
    const Operations new_writers = possible_writers(newer, first);
    return new_writers.size() == 1 && newer != evidence_.initial &&
           is_older(older, *new_writers.front(), second);
  }

  const NotLinearizable& evidence_;
  std::string object_;
  Operations all_;   // all operations on the key
  Operations core_;  // the counterexample, in order of invocation
  Anomaly found_;
};

}  // namespace

Anomaly anomaly_of(Shape shape, std::string title, std::vector<Sentence> sentences,
                   const Operation& culprit) {
  return {shape, std::move(title), std::move(sentences), culprit};
}

Anomaly recognise(const NotLinearizable& evidence, std::span<const Operation> operations) {
  for (const auto& recognise_in :
       {classify_collection_anomaly, classify_register_anomaly, classify_lock_anomaly}) {
    Anomaly found = recognise_in(evidence, operations);
    if (found.shape != Shape::unexplained) return found;
  }
  return unexplained(evidence);
}

std::span<const Operation> operations_near_failure(const NotLinearizable& evidence) {
  constexpr std::size_t max_operations = 40;
  std::span<const Operation> near = evidence.core;
  if (near.size() <= max_operations) return near;
  if (!evidence.refused.empty()) {
    const auto end = std::ranges::upper_bound(near, evidence.refused.front().operation.invoked_at,
                                              {}, &Operation::invoked_at);
    near = near.first(std::max(max_operations, static_cast<std::size_t>(end - near.begin())));
  }
  return near.last(max_operations);
}

std::string difference_in_type(const Value& value, const std::vector<Value>& written) {
  const auto type_mismatch = std::find_if(written.begin(), written.end(), [&](const Value& each) {
    return differs_only_in_type(value, each);
  });
  if (type_mismatch == written.end()) return "";
  return fmt::format(
      "Only the type differs between {} and {}, which was written. If the client converted one to "
      "the other, this is not an anomaly in the system.",
      shown(with_type(value), longest_value), shown(with_type(*type_mismatch), longest_value));
}

std::string describe_object(const NotLinearizable& evidence) {
  if (evidence.key) return fmt::format("key {}", value_words(*evidence.key));
  const std::string& model = evidence.model;
  if (model == "cas-register") return "the register";
  if (model == "kv-map") return "the map";
  if (model == "multi-register") return "the registers";
  if (model == "fifo-queue" || model == "unordered-queue") return "the queue";
  if (model == "reentrant-lock" || is_fenced_lock(model) || model == "mutex") return "the lock";
  return "the " + model;
}

std::string headline(const Anomaly& anomaly, const NotLinearizable& evidence) {
  std::vector<std::string> where;
  if (evidence.key) where.push_back("key " + value_words(*evidence.key));
  if (anomaly.culprit && !anomaly.culprit->node.empty()) {
    where.push_back("answered by " + anomaly.culprit->node);
  }
  std::string text = anomaly.title;
  if (anomaly.shape == Shape::unexplained && !evidence.core.empty()) {
    text = fmt::format("No order of {} explains the responses that clients received",
                       counted(evidence.core.size(), "operation"));
  }
  for (std::size_t i = 0; i < where.size(); ++i) text += (i == 0 ? ": " : ", ") + where[i];
  return text;
}

Anomaly classify_lock_anomaly(const NotLinearizable& evidence,
                              std::span<const Operation> operations) {
  const std::string& model = evidence.model;
  const bool has_one_permit = evidence.initial.is_nil() || evidence.initial == Value(1);
  const bool is_lock = model == "mutex" || model == "reentrant-lock" || is_fenced_lock(model) ||
                       (model == "semaphore" && has_one_permit);
  if (!is_lock) return {};
  return LockAnomalyFinder(evidence, operations.empty() ? evidence.core : operations).recognise();
}

Anomaly classify_register_anomaly(const NotLinearizable& evidence,
                                  std::span<const Operation> operations) {
  const std::string& model = evidence.model;
  const bool is_register = model == "register" || model == "cas-register" || model == "kv-map";
  return is_register ? RegisterAnomalyFinder(evidence, operations).recognise() : Anomaly();
}

}  // namespace faultrig
