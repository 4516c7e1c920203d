#include "checkers/transactions/version_table.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "checkers/history/compact/large_pages.hpp"
#include "checkers/transactions/access_text.hpp"

namespace faultrig {

constexpr std::size_t min_slots = 64;

std::uint32_t& KeyNumbers::slot_for(const Value& name) {
  const bool is_small = name.is_integer() && name.as_integer() >= 0 &&
                        name.as_integer() < static_cast<std::int64_t>(max_small);
  if (!is_small) return others_[name];
  const auto at = static_cast<std::size_t>(name.as_integer());
  if (at >= small_.size()) small_.resize(std::max(at + 1, small_.size() * 2), 0);
  return small_[at];
}

std::uint32_t KeyNumbers::number_of(const Value& key) {
  std::uint32_t& place = key.is_integer() ? slot_for(key) : slot_for(canonical_key(key));
  if (place == 0) place = ++next_;
  return place - 1;
}

VersionTable::Hash VersionTable::hash_of(std::uint32_t key, const Value& value) {
  std::uint64_t start = (std::uint64_t{key} + 1) * 0x9e3779b97f4a7c15ULL;
  start = (start ^ (start >> 32)) * 0xd6e8feb86659fd93ULL;
  const std::uint64_t of_value =
      value.is_integer() ? static_cast<std::uint64_t>(value.as_integer()) : value.hash();
  std::uint64_t mixed = of_value + start;
  mixed = (mixed ^ (mixed >> 32)) * 0xd6e8feb86659fd93ULL;
  return {static_cast<std::uint32_t>((start >> 32) + of_value),
          static_cast<std::uint32_t>(mixed >> 32)};
}

std::size_t VersionTable::slot_of(std::uint32_t key, const Value& value, Hash hash) const {
  const std::size_t mask = slots_.size() - 1;
  for (std::size_t slot = hash.place & mask;; slot = (slot + 1) & mask) {
    if (slots_[slot].number == none) return slot;
    if (slots_[slot].tag != hash.tag) continue;
    const Entry& entry = entries_[slots_[slot].number];
    if (entry.key == key && *entry.value == value) return slot;
  }
}

void VersionTable::reserve(std::size_t values) {
  reserve_large(entries_, values);
  const std::size_t slots = std::max(min_slots, std::bit_ceil(values * 2 + 1));
  if (slots > slots_.size()) resize(slots);
}

void VersionTable::resize(std::size_t slots) {
  const std::vector<Slot> before = std::exchange(slots_, {});
  reserve_large(slots_, slots);
  slots_.resize(slots);
  const std::size_t mask = slots_.size() - 1;
  for (const Slot& known : before) {
    if (known.number == none) continue;
    std::size_t slot = entries_[known.number].place & mask;
    while (slots_[slot].number != none) slot = (slot + 1) & mask;
    slots_[slot] = known;
  }
}

VersionTable::Found VersionTable::insert(std::uint32_t key, const Value& value) {
  if (entries_.size() * 2 >= slots_.size()) resize(std::max(min_slots, slots_.size() * 2));
  const Hash hash = hash_of(key, value);
  Slot& slot = slots_[slot_of(key, value, hash)];
  if (slot.number != none) return {slot.number, false};
  slot = {static_cast<std::uint32_t>(entries_.size()), hash.tag};
  entries_.push_back({&value, key, hash.place});
  return {slot.number, true};
}

std::uint32_t VersionTable::find(std::uint32_t key, const Value& value) const {
  return slots_.empty() ? none : slots_[slot_of(key, value, hash_of(key, value))].number;
}

}  // namespace faultrig
