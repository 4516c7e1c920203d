#include "targets/crdt_store/objects.hpp"

#include <algorithm>

namespace faultrig::crdt_store {
namespace {

// What a sum that went wrong may come to, far from overflow.
constexpr std::int64_t max_counted = std::int64_t{1} << 50;

void merge_slots(ReplicaCounts& mine, const ReplicaCounts& theirs, bool sums) {
  for (const auto& [place, count] : theirs) {
    std::int64_t& own = mine[place];
    own = sums ? std::min(own + count, max_counted) : std::max(own, count);
  }
}

ReplicaCounts new_slots(const ReplicaCounts& theirs, const ReplicaCounts& mine, bool sums) {
  ReplicaCounts news;
  for (const auto& [place, count] : theirs) {
    if (sums || count > slot(mine, place)) news.emplace(place, count);
  }
  return news;
}

bool is_before(const Version& a, const Version& b) {
  return std::pair(a.written.second, a.written.first) <
         std::pair(b.written.second, b.written.first);
}

bool is_covered(const Version& version, const Register& by, const MergeRules& rules) {
  return std::any_of(by.begin(), by.end(), [&](const Version& other) {
    if (other.written == version.written) return true;
    return rules.keeps_all_versions
               ? slot(other.seen, version.written.first) >= version.written.second
               : is_before(version, other);
  });
}

void merge_register(Register& mine, const Register& theirs, const MergeRules& rules) {
  for (const Version& version : theirs) {
    if (is_covered(version, mine, rules)) continue;
    std::erase_if(mine, [&](const Version& old) { return is_covered(old, {version}, rules); });
    mine.insert(std::upper_bound(mine.begin(), mine.end(), version, is_before), version);
  }
}

void merge_bag(OrSet& mine, const OrSet& theirs, const MergeRules& rules) {
  if (rules.removes_unobserved && !theirs.removed.empty()) {
    for (const auto& [tag, element] : mine.present) mine.removed.insert(tag);
  }
  mine.removed.insert(theirs.removed.begin(), theirs.removed.end());
  for (const auto& [tag, element] : theirs.present) {
    if (!mine.removed.contains(tag)) mine.present.emplace(tag, element);
  }
  std::erase_if(mine.present, [&](const auto& item) { return mine.removed.contains(item.first); });
}

OrSet new_in_bag(const OrSet& theirs, const OrSet& mine) {
  OrSet news;
  for (const auto& [tag, element] : theirs.present) {
    if (!mine.present.contains(tag) && !mine.removed.contains(tag)) {
      news.present.emplace(tag, element);
    }
  }
  std::set_difference(theirs.removed.begin(), theirs.removed.end(), mine.removed.begin(),
                      mine.removed.end(), std::inserter(news.removed, news.removed.end()));
  return news;
}

std::int64_t sum_of(const ReplicaCounts& slots) {
  std::int64_t sum = 0;
  for (const auto& [place, count] : slots) sum += count;
  return sum;
}

}  // namespace

std::int64_t slot(const ReplicaCounts& slots, Place place) {
  const auto at = slots.find(place);
  return at == slots.end() ? 0 : at->second;
}

std::int64_t Counter::value() const { return sum_of(up) - sum_of(down); }

bool Objects::is_empty() const {
  return counter.up.empty() && counter.down.empty() && elements.empty() && registers.empty() &&
         deleted.empty() && or_sets.empty();
}

void merge(Objects& mine, const Objects& theirs, const MergeRules& rules) {
  merge_slots(mine.counter.up, theirs.counter.up, rules.sums_slots);
  merge_slots(mine.counter.down, theirs.counter.down, rules.sums_slots);
  mine.elements.insert(theirs.elements.begin(), theirs.elements.end());
  mine.deleted.insert(theirs.deleted.begin(), theirs.deleted.end());
  for (const Value& key : theirs.deleted) mine.registers.erase(key);
  for (const auto& [key, versions] : theirs.registers) {
    if (!mine.deleted.contains(key)) merge_register(mine.registers[key], versions, rules);
  }
  for (const auto& [key, bag] : theirs.or_sets) merge_bag(mine.or_sets[key], bag, rules);
}

Objects missing_delta(const Objects& theirs, const Objects& mine, const MergeRules& rules) {
  Objects news;
  news.counter.up = new_slots(theirs.counter.up, mine.counter.up, rules.sums_slots);
  news.counter.down = new_slots(theirs.counter.down, mine.counter.down, rules.sums_slots);
  std::set_difference(theirs.elements.begin(), theirs.elements.end(), mine.elements.begin(),
                      mine.elements.end(), std::inserter(news.elements, news.elements.end()));
  std::set_difference(theirs.deleted.begin(), theirs.deleted.end(), mine.deleted.begin(),
                      mine.deleted.end(), std::inserter(news.deleted, news.deleted.end()));
  for (const auto& [key, versions] : theirs.registers) {
    if (mine.deleted.contains(key)) continue;
    const auto own = mine.registers.find(key);
    Register left = versions;
    if (own != mine.registers.end()) {
      std::erase_if(left, [&](const Version& v) { return is_covered(v, own->second, rules); });
    }
    if (!left.empty()) news.registers.emplace(key, std::move(left));
  }
  for (const auto& [key, bag] : theirs.or_sets) {
    const auto own = mine.or_sets.find(key);
    OrSet left = new_in_bag(bag, own == mine.or_sets.end() ? OrSet() : own->second);
    if (!left.present.empty() || !left.removed.empty()) news.or_sets.emplace(key, std::move(left));
  }
  return news;
}

}  // namespace faultrig::crdt_store
