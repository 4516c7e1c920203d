#include "checkers/transactions/serial_schedule.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {

// When each transaction can have taken effect, as event indices. A reader follows the writer of its
// version, which narrows both. These bounds let real time alone order most versions. Cost: O(n log
// n).
struct TimeBounds {
  struct Span {
    std::int64_t earliest;  // nothing of it lies before; of a version: something lies after
    std::int64_t latest;    // nothing of it lies after; of a version: something lies before
  };
  std::vector<Span> of_transaction, of_version;

  TimeBounds(const TransactionHistory& history, const TransactionEffects& effects);

  // An order of the two that time alone tells.
  bool is_before(std::uint32_t version, std::uint32_t other) const {
    return of_version[version].latest < of_version[other].earliest;
  }
};

// Versions that transactions left behind, by key, those first that have to be there first.
struct KeyVersions {
  std::vector<std::uint32_t> begin, versions;
  std::vector<std::uint32_t> place;  // of a version, in `versions`

  KeyVersions(const TransactionHistory& history, const TransactionEffects& effects,
              const TimeBounds& bounds);
};

namespace {

using transaction_numbers::none;

class SerialScheduler {
 public:
  SerialScheduler(const TransactionHistory& history, const TransactionEffects& effects,
                  std::uint64_t& steps)
      : history_(history),
        effects_(effects),
        bounds_(history, effects),
        keys_(history, effects, bounds_),
        readers_(history, effects),
        place_(history.size(), none),
        current_(history.keys.size()),
        first_open_(keys_.begin.begin(), keys_.begin.end() - 1),
        missing_readers_(history.versions.size() + history.keys.size()),
        has_learnt_(history.size(), false),
        is_waiting_(history.size(), false),
        held_up_by_(history.size(), none),
        held_up_since_(history.size(), none),
        before_(history.size(), none),
        after_(history.size(), none),
        steps_(steps) {
    for (std::uint32_t key = 0; key < current_.size(); ++key) {
      current_[key] = static_cast<std::uint32_t>(history.versions.size()) + key;
    }
    for (std::uint32_t version = 0; version < missing_readers_.size(); ++version) {
      missing_readers_[version] = static_cast<std::uint32_t>(readers_.of(version).size());
    }
    for (const TransactionBoundary& moment : transaction_boundaries(history)) {
      if (moment.is_end) ends_.push_back(moment.transaction);
    }
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      if (history.is_committed[i] && end_of(i) == Operation::never) ends_.push_back(i);
    }
    end_place_.assign(history.size(), none);
    for (std::uint32_t i = 0; i < ends_.size(); ++i) end_place_[ends_[i]] = i;
    std::unordered_map<ProcessId, std::uint32_t> last;
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      if (!history.is_committed[i]) continue;
      before_[i] =
          std::exchange(last.try_emplace(history.intervals[i].process, none).first->second, i);
      if (before_[i] != none) after_[before_[i]] = i;
    }
  }

  std::optional<std::vector<std::uint32_t>> find() {
    while (order_.size() < ends_.size()) {
      if (steps_ == 0) return std::nullopt;
      admit();
      spend(waiting_.size() / waiting_a_step);
      const auto next = std::ranges::find_if(
          waiting_, [&](std::uint32_t one) { return !is_held_up(one) && can_be_next(one); });
      if (next != waiting_.end()) {
        const std::uint32_t chosen = *next;
        waiting_.erase(next);
        is_waiting_[chosen] = false;
        execute(chosen);
      } else if (!learn()) {
        return std::nullopt;
      }
    }
    return std::move(order_);
  }

 private:
  static constexpr std::size_t waiting_a_step = 16;  // looked at
  // That `earlier` comes before `later`, though nothing says so for certain.
  struct Choice {
    std::uint32_t earlier, later;
    friend bool operator==(const Choice&, const Choice&) = default;
  };
  // Somebody comes after one of `others`, as long as the order is that of the choices.
  struct Wait {
    std::vector<std::uint32_t> others;
    std::vector<Choice> choices;
  };

  std::int64_t end_of(std::uint32_t one) const { return history_.intervals[one].end; }
  std::uint32_t writer_of(std::uint32_t version) const { return history_.versions[version].writer; }
  bool is_over(std::uint32_t one) const { return place_[one] != none; }
  void spend(std::size_t steps) { steps_ -= std::min<std::uint64_t>(steps_, steps); }
  bool is_initial(std::uint32_t version) const { return version >= history_.versions.size(); }

  bool has_to_wait_for_session(std::uint32_t one) const {
    return before_[one] != none && !is_over(before_[one]);
  }

  // A transaction may be next if it began before the first end to come and its session has reached
  // it.
  void admit() {
    while (is_over(ends_[next_end_])) ++next_end_;
    horizon_ = end_of(ends_[next_end_]);
    for (; admitted_ < history_.size() && history_.intervals[admitted_].begin < horizon_;
         ++admitted_) {
      if (history_.is_committed[admitted_]) wait(admitted_);
    }
  }

  void wait(std::uint32_t one) {
    if (has_to_wait_for_session(one) || is_waiting_[one]) return;
    is_waiting_[one] = true;
    const auto latest = [&](std::uint32_t other) { return bounds_.of_transaction[other].latest; };
    waiting_.insert(std::upper_bound(waiting_.begin(), waiting_.end(), one,
                                     [&](auto a, auto b) { return latest(a) < latest(b); }),
                    one);
  }

  bool reads(std::uint32_t one, std::uint32_t key) const {
    const auto all = effects_.reads_of(one);
    return std::any_of(all.begin(), all.end(), [&](const auto& read) { return read.key == key; });
  }

  // Most of those who wait are held up by one transaction, and need not be looked at before it is
  // over. What is taken back may have held up others, or nobody.
  bool is_held_up(std::uint32_t one) const {
    return held_up_since_[one] == times_taken_back_ && !is_over(held_up_by_[one]);
  }
  bool hold_up(std::uint32_t one, std::uint32_t by) {
    held_up_by_[one] = by;
    held_up_since_[one] = times_taken_back_;
    return false;
  }

  bool can_be_next(std::uint32_t one) {
    spend(1);
    if (bounds_.of_transaction[one].earliest >= horizon_) return hold_up(one, ends_[next_end_]);
    if (has_to_wait_for_session(one)) return hold_up(one, before_[one]);
    for (const KeyVersion& read : effects_.reads_of(one)) {
      if (current_[read.key] == read.version) continue;
      return is_initial(read.version) ? false : hold_up(one, writer_of(read.version));
    }
    for (const KeyVersion& write : effects_.writes_of(one)) {
      const std::uint32_t left = missing_readers_[current_[write.key]];
      if (left > 1 || (left == 1 && !reads(one, write.key))) {
        return hold_up(one, missing_reader(write.key, one));
      }
      const std::uint32_t earlier = earlier_writer(write);
      if (earlier != none) return hold_up(one, earlier);
    }
    return !has_learnt_[one] || active_lesson(one) == nullptr;
  }

  // Somebody other than `one` who still has to read what the key has.
  std::uint32_t missing_reader(std::uint32_t key, std::uint32_t one) {
    const auto readers = readers_.of(current_[key]);
    spend(readers.size() / waiting_a_step);
    return *std::ranges::find_if(
        readers, [&](std::uint32_t reader) { return reader != one && !is_over(reader); });
  }

  // The transactions that must write the key before that, for reasons of time.
  std::uint32_t earlier_writer(const KeyVersion& write) {
    std::uint32_t& first = first_open_[write.key];
    const std::uint32_t end = keys_.begin[write.key + 1];
    while (first < end && is_over(writer_of(keys_.versions[first]))) ++first;
    for (std::uint32_t i = first; i < end; ++i) {
      spend(1);
      const std::uint32_t other = keys_.versions[i];
      if (!bounds_.is_before(other, write.version)) return none;
      if (other != write.version && !is_over(writer_of(other))) return writer_of(other);
    }
    return none;
  }

  void execute(std::uint32_t one) {
    place_[one] = static_cast<std::uint32_t>(order_.size());
    order_.push_back(one);
    for (const KeyVersion& read : effects_.reads_of(one)) --missing_readers_[read.version];
    for (const KeyVersion& write : effects_.writes_of(one)) {
      overwritten_.push_back(std::exchange(current_[write.key], write.version));
    }
    if (after_[one] < admitted_) wait(after_[one]);
  }

  void take_back_to(std::uint32_t size) {
    ++times_taken_back_;
    while (order_.size() > size) {
      const std::uint32_t one = order_.back();
      order_.pop_back();
      place_[one] = none;
      for (const KeyVersion& read : effects_.reads_of(one)) ++missing_readers_[read.version];
      const auto writes = effects_.writes_of(one);
      for (auto write = writes.rbegin(); write != writes.rend(); ++write) {
        current_[write->key] = overwritten_.back();
        overwritten_.pop_back();
        first_open_[write->key] = std::min(first_open_[write->key], keys_.place[write->version]);
      }
      next_end_ = std::min(next_end_, end_place_[one]);
      wait(one);
      spend(1);
    }
  }

  bool holds(const Choice& choice) const {
    return is_over(choice.earlier) && place_[choice.earlier] < place_[choice.later];
  }

  const Wait* active_lesson(std::uint32_t one) {
    for (const Wait& lesson : learnt_.at(one)) {
      spend(lesson.others.size() + lesson.choices.size());
      const bool is_done = std::any_of(lesson.others.begin(), lesson.others.end(),
                                       [&](std::uint32_t other) { return is_over(other); });
      const bool counts = std::all_of(lesson.choices.begin(), lesson.choices.end(),
                                      [&](const Choice& choice) { return holds(choice); });
      if (!is_done && counts) return &lesson;
    }
    return nullptr;
  }

  // Why one that cannot be next has to wait; something certain, if there is.
  Wait wait_of(std::uint32_t one) {
    if (bounds_.of_transaction[one].earliest >= horizon_) return {{ends_[next_end_]}, {}};
    if (has_to_wait_for_session(one)) return {{before_[one]}, {}};
    for (const KeyVersion& read : effects_.reads_of(one)) {
      if (current_[read.key] != read.version) return {{writer_of(read.version)}, {}};
    }
    Wait by_choice;
    for (const KeyVersion& write : effects_.writes_of(one)) {
      const std::uint32_t earlier = earlier_writer(write);
      if (earlier != none) return {{earlier}, {}};
      const std::uint32_t current = current_[write.key];
      for (const std::uint32_t reader : readers_.of(current)) {
        spend(1);
        if (reader == one || is_over(reader)) continue;
        const bool is_certain = is_initial(current) || reads(one, write.key) ||
                                bounds_.is_before(current, write.version);
        if (is_certain) return {{reader}, {}};
        by_choice = {{reader}, {{writer_of(current), one}}};
        break;
      }
    }
    const Wait* lesson = has_learnt_[one] ? active_lesson(one) : nullptr;
    const bool is_better =
        lesson != nullptr && (by_choice.others.empty() || lesson->choices.empty());
    return is_better ? *lesson : by_choice;
  }

  // Everybody waits. False when no choice is to blame, or that cannot be told.
  bool learn() {
    constexpr std::size_t limit = 1000;
    std::vector<std::uint32_t> path{waiting_.front()};
    std::vector<Wait> waits;
    std::size_t begin = 0;  // of the cycle, as long as everybody waits for one alone
    bool is_alone = true;
    for (std::size_t i = 0; i < path.size(); ++i) {
      waits.push_back(wait_of(path[i]));
      if (waits.back().others.empty() || path.size() > limit || steps_ == 0) return false;
      spend(waits.back().others.size() * path.size());
      is_alone = is_alone && waits.back().others.size() == 1;
      for (const std::uint32_t other : waits.back().others) {
        begin = static_cast<std::size_t>(std::find(path.begin(), path.end(), other) - path.begin());
        if (begin == path.size()) path.push_back(other);
      }
    }
    std::vector<Choice> choices;
    for (std::size_t i = is_alone ? begin : 0; i < waits.size(); ++i) {
      for (const Choice& choice : waits[i].choices) {
        if (std::find(choices.begin(), choices.end(), choice) == choices.end()) {
          choices.push_back(choice);
        }
      }
    }
    if (choices.empty()) return false;
    const std::uint32_t last =
        std::max_element(choices.begin(), choices.end(), [&](const Choice& a, const Choice& b) {
          return place_[a.earlier] < place_[b.earlier];
        })->earlier;
    Wait lesson;
    for (const Choice& choice : choices) {
      if (choice.earlier == last) {
        lesson.others.push_back(choice.later);
      } else {
        lesson.choices.push_back(choice);
      }
    }
    take_back_to(place_[last]);
    learnt_[last].push_back(std::move(lesson));
    has_learnt_[last] = true;
    return true;
  }

  const TransactionHistory& history_;
  const TransactionEffects& effects_;
  const TimeBounds bounds_;
  const KeyVersions keys_;
  const VersionReaders readers_;
  std::vector<std::uint32_t> order_;
  std::vector<std::uint32_t> place_;             // of a transaction in it; `none` before it is over
  std::vector<std::uint32_t> current_;           // of a key: the version that it has
  std::vector<std::uint32_t> overwritten_;       // by the writes of the order
  std::vector<std::uint32_t> first_open_;        // of a key, in keys_: those before are written
  std::vector<std::uint32_t> missing_readers_;   // of a version
  std::vector<std::uint32_t> waiting_;           // have begun; who has to be over first comes first
  std::uint32_t admitted_ = 0;                   // transactions below have been in `waiting_`
  std::vector<std::uint32_t> ends_, end_place_;  // transactions as they ended
  std::uint32_t next_end_ = 0;
  std::int64_t horizon_ = 0;  // the end of the first one that is not over
  std::vector<bool> has_learnt_;
  std::vector<bool> is_waiting_;
  std::vector<std::uint32_t> held_up_by_, held_up_since_;  // the latter in times_taken_back_
  std::uint32_t times_taken_back_ = 0;
  std::vector<std::uint32_t> before_, after_;  // of a transaction in its session
  std::unordered_map<std::uint32_t, std::vector<Wait>> learnt_;
  std::uint64_t& steps_;
};

bool is_in_order_of_begin(const TransactionHistory& history) {
  return std::is_sorted(history.intervals.begin(), history.intervals.end(),
                        [](const auto& a, const auto& b) { return a.begin < b.begin; });
}

// Only transactions that have an end count.
std::uint64_t max_in_flight(const TransactionHistory& history) {
  std::uint64_t limit = 0, now = 0;
  for (const TransactionBoundary& moment : transaction_boundaries(history)) {
    if (moment.transaction == none || history.intervals[moment.transaction].end == Operation::never)
      continue;
    now = moment.is_end ? now - 1 : now + 1;
    limit = std::max(limit, now);
  }
  return limit;
}

// Carries all of them out again, without a thought.
bool explains(const TransactionHistory& history, const TransactionEffects& effects,
              const std::vector<std::uint32_t>& order) {
  std::vector<std::uint32_t> current(history.keys.size());
  for (std::uint32_t key = 0; key < current.size(); ++key) {
    current[key] = static_cast<std::uint32_t>(history.versions.size()) + key;
  }
  std::int64_t latest_begin = -1;
  std::unordered_map<ProcessId, std::uint32_t> last;
  std::vector<bool> is_missing = history.is_committed;
  for (const std::uint32_t one : order) {
    if (!is_missing[one]) return false;
    is_missing[one] = false;
    const auto [before, is_first] = last.try_emplace(history.intervals[one].process, one);
    if (!is_first && std::exchange(before->second, one) > one) return false;
    latest_begin = std::max(latest_begin, history.intervals[one].begin);
    if (history.intervals[one].end < latest_begin) return false;
    for (const KeyVersion& read : effects.reads_of(one)) {
      if (current[read.key] != read.version) return false;
    }
    for (const KeyVersion& write : effects.writes_of(one)) current[write.key] = write.version;
  }
  return std::find(is_missing.begin(), is_missing.end(), true) == is_missing.end();
}

}  // namespace

TimeBounds::TimeBounds(const TransactionHistory& history, const TransactionEffects& effects)
    : of_transaction(history.size()), of_version(history.versions.size(), {0, Operation::never}) {
  const auto is_known = [&](const KeyVersion& read) { return read.version < of_version.size(); };
  for (std::uint32_t i = history.size(); i-- > 0;) {
    if (!history.is_committed[i]) continue;
    std::int64_t latest = history.intervals[i].end;
    for (const KeyVersion& write : effects.writes_of(i)) {
      latest = std::min(latest, of_version[write.version].latest);
    }
    of_transaction[i] = {history.intervals[i].begin, latest};
    for (const KeyVersion& write : effects.writes_of(i)) of_version[write.version].latest = latest;
    for (const KeyVersion& read : effects.reads_of(i)) {
      if (!is_known(read)) continue;
      Span& span = of_version[read.version];
      span.latest = std::min(span.latest, latest);
    }
  }
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    std::int64_t& earliest = of_transaction[i].earliest;
    for (const KeyVersion& read : effects.reads_of(i)) {
      if (!is_known(read)) continue;
      const std::uint32_t writer = history.versions[read.version].writer;
      earliest = std::max(earliest, of_transaction[writer].earliest);
    }
    const auto include = [&](const KeyVersion& met) {
      if (!is_known(met)) return;
      Span& span = of_version[met.version];
      span.earliest = std::max(span.earliest, earliest);
    };
    for (const KeyVersion& write : effects.writes_of(i)) include(write);
    for (const KeyVersion& read : effects.reads_of(i)) include(read);
  }
}

KeyVersions::KeyVersions(const TransactionHistory& history, const TransactionEffects& effects,
                         const TimeBounds& bounds)
    : begin(history.keys.size() + 1, 0),
      versions(effects.writes.size()),
      place(history.versions.size(), TransactionHistory::none) {
  for (const KeyVersion& write : effects.writes) ++begin[write.key];
  std::uint32_t sum = 0;
  for (std::uint32_t& first : begin) first = sum += first;
  for (std::size_t i = effects.writes.size(); i-- > 0;) {
    versions[--begin[effects.writes[i].key]] = effects.writes[i].version;
  }
  for (std::size_t key = 0; key < history.keys.size(); ++key) {
    std::sort(versions.begin() + begin[key], versions.begin() + begin[key + 1],
              [&](std::uint32_t a, std::uint32_t b) {
                return bounds.of_version[a].latest < bounds.of_version[b].latest;
              });
  }
  for (std::uint32_t i = 0; i < versions.size(); ++i) place[versions[i]] = i;
}

std::optional<std::vector<std::uint32_t>> serial_schedule(const TransactionHistory& history,
                                                          const TransactionEffects& effects,
                                                          std::uint64_t& steps) {
  if (effects.is_contradictory || !are_writers_known(history, effects)) return std::nullopt;
  if (!is_in_order_of_begin(history)) return std::nullopt;
  // Each time that something is taken back, all who are under way are looked at again.
  const std::uint64_t each = std::max<std::uint64_t>(2000, 30 * max_in_flight(history));
  std::uint64_t share = std::min(steps / 2, each * history.size() + 10'000);
  steps -= share;
  auto order = SerialScheduler(history, effects, share).find();
  steps += share;
  if (order && !explains(history, effects, *order)) return std::nullopt;
  return order;
}

}  // namespace faultrig
