#include "checkers/transactions/assumptions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {
namespace {

using transaction_numbers::none;
constexpr std::uint32_t before_all = TransactionHistory::initial;

// What a transaction showed of a key to the others: the version it met, and the one it left.
struct Meeting {
  std::uint32_t key;
  std::uint32_t first;
  std::uint32_t last;
};

class OrderAssumer {
 public:
  explicit OrderAssumer(const TransactionHistory& history) : history_(history) {
    begin_.reserve(history.size() + 1);
    for (std::uint32_t i = 0; i < history.size(); ++i) {
      begin_.push_back(static_cast<std::uint32_t>(meetings_.size()));
      if (history.is_committed[i]) add_meetings(i);
    }
    begin_.push_back(static_cast<std::uint32_t>(meetings_.size()));
  }

  void follow_reads() {
    for (const Meeting& meeting : meetings_) put_before(meeting.first, meeting.last);
  }

  void follow_sessions() {
    std::unordered_map<ProcessId, std::unordered_map<std::uint32_t, std::uint32_t>> left;
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      for (const Meeting& meeting : meetings_of(i)) {
        auto& seen = left[history_.intervals[i].process];
        const auto [last, is_first] = seen.try_emplace(meeting.key, meeting.last);
        if (!is_first) put_before(std::exchange(last->second, meeting.last), meeting.first);
      }
    }
  }

  // On each key, a meeting counts if it ended before this one began and no other such meeting
  // follows it.
  void follow_time() {
    struct Ended {
      std::uint32_t transaction;
      std::uint32_t last;
    };
    std::unordered_map<std::uint32_t, std::vector<Ended>> front;           // of a key
    std::unordered_map<std::uint64_t, std::vector<std::uint32_t>> passed;  // by who met which key
    for (const TransactionBoundary& moment : transaction_boundaries(history_)) {
      if (moment.transaction == none) continue;
      for (const Meeting& meeting : meetings_of(moment.transaction)) {
        std::vector<Ended>& ended = front[meeting.key];
        const std::uint64_t here = std::uint64_t{meeting.key} << 32 | moment.transaction;
        if (!moment.is_end) {
          auto& before = passed[here];
          for (const Ended& other : ended) {
            put_before(other.last, meeting.first);
            before.push_back(other.transaction);
          }
          continue;
        }
        const std::vector<std::uint32_t> before = std::move(passed[here]);
        passed.erase(here);
        std::erase_if(ended, [&](const Ended& other) {
          return std::find(before.begin(), before.end(), other.transaction) != before.end();
        });
        ended.push_back({moment.transaction, meeting.last});
      }
    }
  }

  void follow(const std::unordered_map<std::int64_t, std::int64_t>& order) {
    std::vector<std::pair<std::int64_t, std::uint32_t>> told;
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      const Operation& operation = history_.operations[i];
      auto place = order.find(operation.completed_in_file >= 0 ? operation.completed_in_file
                                                               : operation.completed_at);
      if (place == order.end()) {
        place = order.find(operation.invoked_in_file >= 0 ? operation.invoked_in_file
                                                          : operation.invoked_at);
      }
      if (place != order.end()) told.emplace_back(place->second, i);
    }
    std::sort(told.begin(), told.end());
    std::unordered_map<std::uint32_t, std::uint32_t> last;  // version of a key
    for (const auto& [place, transaction] : told) {
      for (const Meeting& meeting : meetings_of(transaction)) {
        if (!writes(transaction, meeting.last)) continue;
        const auto [before, is_first] = last.try_emplace(meeting.key, meeting.last);
        if (!is_first) put_before(std::exchange(before->second, meeting.last), meeting.last);
      }
    }
  }

  AssumedOrder finish() {
    std::sort(pairs_.begin(), pairs_.end());
    pairs_.erase(std::unique(pairs_.begin(), pairs_.end()), pairs_.end());
    drop_contradictory_keys();
    return {std::move(pairs_), std::move(contradictions_)};
  }

 private:
  std::span<const Meeting> meetings_of(std::uint32_t transaction) const {
    return {meetings_.data() + begin_[transaction], begin_[transaction + 1] - begin_[transaction]};
  }
  bool writes(std::uint32_t transaction, std::uint32_t version) const {
    return version < before_all && history_.versions[version].writer == transaction;
  }

  void add_meetings(std::uint32_t transaction) {
    const std::size_t own = meetings_.size();
    for (const TransactionHistory::Access& access : history_.accesses_of(transaction)) {
      if (access.version == none) continue;
      if (access.version < before_all && history_.versions[access.version].is_ambiguous) continue;
      const auto known =
          std::find_if(meetings_.begin() + static_cast<std::ptrdiff_t>(own), meetings_.end(),
                       [&](const Meeting& other) { return other.key == access.key; });
      if (known == meetings_.end()) {
        meetings_.push_back({access.key, access.version, access.version});
      } else if (access.is_write) {
        // Without a read before, only its last write is met by others.
        if (writes(transaction, known->first)) known->first = access.version;
        known->last = access.version;
      }
    }
  }

  void put_before(std::uint32_t earlier, std::uint32_t later) {
    if (earlier == later || earlier == before_all) return;
    if (later == before_all) {
      contradictory_.push_back(earlier);
    } else {
      pairs_.push_back({earlier, later});
    }
  }

  // Nothing is assumed about a key whose versions form a cycle.
  void drop_contradictory_keys() {
    std::unordered_map<std::uint32_t, std::uint32_t> missing;  // of a version: pairs before it
    for (const VersionPair& pair : pairs_) {
      ++missing[pair.later];
      missing.try_emplace(pair.earlier, 0);
    }
    std::vector<std::uint32_t> free;
    for (const auto& [version, count] : missing) {
      if (count == 0) free.push_back(version);
    }
    while (!free.empty()) {
      const std::uint32_t version = free.back();
      free.pop_back();
      auto next = std::lower_bound(pairs_.begin(), pairs_.end(), VersionPair{version, 0});
      for (; next != pairs_.end() && next->earlier == version; ++next) {
        if (--missing[next->later] == 0) free.push_back(next->later);
      }
    }
    for (const auto& [version, count] : missing) {
      if (count > 0) contradictory_.push_back(version);
    }
    std::sort(contradictory_.begin(), contradictory_.end());
    std::vector<bool> is_out(history_.keys.size(), false);
    for (const std::uint32_t version : contradictory_) {
      const std::uint32_t key = history_.versions[version].key;
      if (!is_out[key]) contradictions_.push_back(version);
      is_out[key] = true;
    }
    std::erase_if(
        pairs_, [&](const VersionPair& pair) { return is_out[history_.versions[pair.later].key]; });
  }

  const TransactionHistory& history_;
  std::vector<std::uint32_t> begin_;
  std::vector<Meeting> meetings_;
  std::vector<VersionPair> pairs_;
  std::vector<std::uint32_t> contradictory_, contradictions_;
};

}  // namespace

Assumptions assumptions_from(std::string_view words) {
  Assumptions assumptions;
  while (!words.empty()) {
    const std::string_view word = words.substr(0, words.find(','));
    words.remove_prefix(std::min(words.size(), word.size() + 1));
    if (word == "any-start") {
      assumptions.has_initial_state = false;
    } else if (word == "writes-follow-reads") {
      assumptions.writes_follow_reads = true;
    } else if (word == "sequential-keys") {
      assumptions.has_sequential_keys = true;
    } else if (word == "linearizable-keys") {
      assumptions.has_linearizable_keys = true;
    } else if (word != "initial-state") {
      throw std::invalid_argument(
          fmt::format("`{}` is not a valid assumption; expected initial-state, any-start, "
                      "writes-follow-reads, sequential-keys or linearizable-keys",
                      word));
    }
  }
  return assumptions;
}

std::vector<std::string> names_of(const Assumptions& assumptions,
                                  const TransactionHistory& history) {
  if (history.kind == TransactionHistory::Kind::lists) return {};
  std::vector<std::string> names;
  if (history.start != nullptr) {
    names.push_back(fmt::format("that keys start as {}", history.start->to_string()));
  } else if (assumptions.has_initial_state) {
    names.emplace_back("initial-state");
  }
  if (assumptions.writes_follow_reads) names.emplace_back("writes-follow-reads");
  if (assumptions.has_sequential_keys) names.emplace_back("sequential-keys");
  if (assumptions.has_linearizable_keys) names.emplace_back("linearizable-keys");
  if (!assumptions.order.empty()) names.emplace_back("transaction-order");
  return names;
}

AssumedOrder assumed_order(const TransactionHistory& history, const Assumptions& assumptions) {
  const bool assumes_any = assumptions.writes_follow_reads || assumptions.has_sequential_keys ||
                           assumptions.has_linearizable_keys || !assumptions.order.empty();
  if (!assumes_any || history.kind == TransactionHistory::Kind::lists) return {};
  OrderAssumer assumer(history);
  if (assumptions.writes_follow_reads) assumer.follow_reads();
  if (assumptions.has_sequential_keys) assumer.follow_sessions();
  if (assumptions.has_linearizable_keys) assumer.follow_time();
  if (!assumptions.order.empty()) assumer.follow(assumptions.order);
  return assumer.finish();
}

}  // namespace faultrig
