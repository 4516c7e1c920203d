#include "checkers/revisions/revision_store.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::revisions {
namespace {

// The finalizer of SplitMix64.
std::uint64_t scramble(std::uint64_t bits) {
  bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9ULL;
  bits = (bits ^ (bits >> 27)) * 0x94d049bb133111ebULL;
  return bits ^ (bits >> 31);
}

const Operation* writer_of(const StoredValue* stored) {
  return stored == nullptr ? nullptr : stored->writer;
}

}  // namespace

void Fingerprint::toggle(std::initializer_list<std::int64_t> item) {
  std::uint64_t first = 0x9e3779b97f4a7c15ULL, second = 0xc2b2ae3d27d4eb4fULL;
  for (const std::int64_t word : item) {
    first = scramble(first + static_cast<std::uint64_t>(word));
    second = scramble(second ^ static_cast<std::uint64_t>(word)) + first;
  }
  low ^= first;
  high ^= second;
}

RevisionStore::RevisionStore(const RevisionHistory& history, std::vector<bool> is_value_seen)
    : history_(history),
      is_value_seen_(std::move(is_value_seen)),
      counts_(history.keys.size() + 1) {}

const StoredValue* RevisionStore::find(KeyId key) const {
  const auto found = values_.find(key);
  return found == values_.end() ? nullptr : &found->second;
}

bool RevisionStore::matches(const KeyValue& seen, const StoredValue& stored) {
  return seen.revision == stored.revision && seen.value.value_or(stored.value) == stored.value &&
         (seen.version == 0 || seen.version == stored.version);
}

std::string RevisionStore::describe(const KeyValue& seen) const {
  return fmt::format("{} (revision {}{})",
                     seen.value ? history_.values.value_of(*seen.value).to_string() : "a value",
                     seen.revision,
                     seen.version == 0 ? "" : fmt::format(", version {}", seen.version));
}

std::string RevisionStore::describe(const StoredValue* stored) const {
  if (stored == nullptr) return "nothing";
  return describe(KeyValue{0, stored->value, stored->revision, stored->version});
}

void RevisionStore::account_for(KeyId key, const StoredValue& stored, int sign) {
  for (std::size_t i = std::size_t{key} + 1; i < counts_.size(); i += i & (0 - i)) {
    counts_[i] += sign;
  }
  if (stored.lease != 0 && sign > 0) attached_.emplace(stored.lease, key);
  if (stored.lease != 0 && sign < 0) attached_.erase({stored.lease, key});
  fingerprint_.toggle({key, is_value_seen_[stored.value] ? std::int64_t{stored.value} : -1,
                       stored.revision, stored.version, stored.lease});
}

std::int64_t RevisionStore::keys_below(KeyId end) const {
  std::int64_t count = 0;
  for (std::size_t i = end; i > 0; i &= i - 1) count += counts_[i];
  return count;
}

void RevisionStore::assign(KeyId key, const std::optional<StoredValue>& value) {
  if (const StoredValue* old = find(key)) account_for(key, *old, -1);
  if (value) {
    values_[key] = *value;
    account_for(key, *value, 1);
  } else {
    values_.erase(key);
  }
}

void RevisionStore::change(KeyId key, const std::optional<StoredValue>& after,
                           std::vector<KeyChange>& changes) {
  const StoredValue* old = find(key);
  const auto before = old == nullptr ? std::nullopt : std::optional(*old);
  undo_.push_back({key, before, 0});
  changes.push_back({key, before, after});
  assign(key, after);
}

void RevisionStore::undo_to(std::size_t mark) {
  for (; undo_.size() > mark; undo_.pop_back()) {
    const Undo& undo = undo_.back();
    if (undo.revoked_lease == 0) {
      assign(undo.key, undo.before);
    } else {
      revoked_.erase(undo.revoked_lease);
      fingerprint_.toggle({undo.revoked_lease});
    }
  }
}

void RevisionStore::revoke(const Request& request, std::vector<KeyChange>& changes) {
  const std::int64_t lease = request.revoked_lease;
  for (auto next = attached_.lower_bound({lease, 0});
       next != attached_.end() && next->first == lease; next = attached_.lower_bound({lease, 0})) {
    change(next->second, std::nullopt, changes);
  }
  if (request.is_revocation_final && revoked_.insert(lease).second) {
    undo_.push_back({0, std::nullopt, lease});
    fingerprint_.toggle({lease});
  }
}

std::optional<RevisionStore::Mismatch> RevisionStore::compare_range(const Step& step) const {
  const std::int64_t count = keys_below(step.keys.end) - keys_below(step.keys.begin);
  const std::int64_t expected = step.limit > 0 ? std::min(count, step.limit) : count;
  const auto missing = [&](const auto& stored) {
    return Mismatch{fmt::format("did not return {}, which held {}",
                                key_name(history_, stored.first), describe(&stored.second)),
                    stored.second.writer};
  };
  auto next = values_.lower_bound(step.keys.begin);
  std::int64_t compared = 0;
  for (const KeyValue& seen : step.found) {
    const bool is_due = compared++ < expected;
    if (is_due && next->first < seen.key) return missing(*next);
    if (is_due && next->first == seen.key && matches(seen, next->second)) {
      ++next;
      continue;
    }
    const StoredValue* stored = find(seen.key);
    if (stored != nullptr && matches(seen, *stored)) {
      return Mismatch{fmt::format("returned {} out of order, or beyond its range or limit",
                                  key_name(history_, seen.key))};
    }
    return Mismatch{fmt::format("returned {} for {}, which held {}", describe(seen),
                                key_name(history_, seen.key), describe(stored)),
                    writer_of(stored)};
  }
  if (compared < expected) return missing(*next);
  if (step.count.value_or(count) == count) return std::nullopt;
  return Mismatch{fmt::format("counted {} keys, but its range held {}", *step.count, count)};
}

std::optional<RevisionStore::Mismatch> RevisionStore::run_step(const Step& step,
                                                               const Request& request,
                                                               Revision revision,
                                                               std::vector<KeyChange>& changes) {
  if (step.kind == Step::Kind::range) {
    return request.revision == 0 ? std::nullopt : compare_range(step);
  }
  const KeyId key = step.keys.begin;
  const StoredValue* stored = find(key);
  if (step.kind == Step::Kind::put) {
    if (revoked_.contains(step.lease)) {
      return Mismatch{fmt::format("used lease {}, which had been revoked", step.lease)};
    }
    const std::int64_t version = stored == nullptr ? 1 : stored->version + 1;
    change(key, StoredValue{step.value, revision, version, step.lease, request.operation}, changes);
    return std::nullopt;
  }
  if (step.count && *step.count != (stored == nullptr ? 0 : 1)) {
    return Mismatch{fmt::format("reported {} deleted, but {} held {}", *step.count,
                                key_name(history_, key), describe(stored)),
                    writer_of(stored)};
  }
  if (stored != nullptr) change(key, std::nullopt, changes);
  return std::nullopt;
}

std::optional<RevisionStore::Mismatch> RevisionStore::run(const Request& request, Revision revision,
                                                          std::vector<KeyChange>& changes) {
  if (request.revoked_lease != 0) revoke(request, changes);
  const auto broken = std::ranges::find_if(request.conditions, [&](const Condition& condition) {
    const StoredValue* stored = find(condition.key);
    if (stored == nullptr) return condition.expected != 0;
    return condition.expected != (condition.is_on_version ? stored->version : stored->revision);
  });
  const bool holds = broken == request.conditions.end();
  if (request.revision != 0 && holds != request.succeeded) {
    if (request.conditions.empty()) return Mismatch{"failed without having a condition"};
    const Condition& condition = holds ? request.conditions.front() : *broken;
    const StoredValue* stored = find(condition.key);
    return Mismatch{fmt::format("{} on the condition that {} is at {} {}, but the key held {}",
                                holds ? "failed" : "succeeded", key_name(history_, condition.key),
                                condition.is_on_version ? "version" : "revision",
                                condition.expected, describe(stored)),
                    writer_of(stored)};
  }
  for (const Step& step : holds ? request.on_success : request.on_failure) {
    if (auto mismatch = run_step(step, request, revision, changes)) return mismatch;
  }
  return std::nullopt;
}

}  // namespace faultrig::revisions
