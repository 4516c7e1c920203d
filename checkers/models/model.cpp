#include "checkers/models/model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultrig {
namespace {

// Integers that follow each other stay neighbours in groups of eight, which share a cache line.
std::uint32_t short_hash_of(const Value& value) {
  const std::uint64_t hash = value.hash();
  const std::uint64_t mixed = (hash >> 3) * 0x9e3779b97f4a7c15ULL;
  return static_cast<std::uint32_t>(((mixed ^ (mixed >> 32)) * 0xbf58476d1ce4e5b9ULL >> 32) ^
                                    (hash & 7));
}

}  // namespace

std::size_t ValueTable::place_of(const Value& value, std::uint32_t hash) const {
  const std::size_t mask = places_.size() - 1;
  std::size_t at = hash & mask;
  while (places_[at].number != 0 &&
         (places_[at].hash != hash || values_[places_[at].number - 1] != value)) {
    at = (at + 1) & mask;
  }
  return at;
}

void ValueTable::grow() {
  std::vector<Place> more(std::max<std::size_t>(8, 2 * places_.size()));
  for (const Place& place : places_) {
    if (place.number == 0) continue;
    std::size_t at = place.hash & (more.size() - 1);
    while (more[at].number != 0) at = (at + 1) & (more.size() - 1);
    more[at] = place;
  }
  places_ = std::move(more);
}

ModelState ValueTable::number_of(const Value& value) {
  if ((values_.size() + 1) * 3 > places_.size() * 2) grow();
  const std::uint32_t hash = short_hash_of(value);
  Place& place = places_[place_of(value, hash)];
  if (place.number == 0) {
    bytes_ += 2 * sizeof(Value) + 3 * sizeof(Place);  // both arrays have room to spare
    bytes_ += value.is_string() ? value.as_string().size() : 0;
    values_.push_back(value);
    place = {hash, static_cast<ModelState>(values_.size())};
  }
  return place.number - 1;
}

bool ValueTable::holds(const Value& value) const {
  return !places_.empty() && places_[place_of(value, short_hash_of(value))].number != 0;
}

std::string with_article(std::string_view name) {
  constexpr std::string_view vowels = "aeiou";
  const bool has_vowel = !name.empty() && vowels.find(name[0]) != vowels.npos;
  return fmt::format("{} {}", has_vowel ? "an" : "a", name);
}

void refuse_operation(const Operation& operation, std::string_view model, std::string_view has) {
  throw ModelMismatch(fmt::format("{} supports {}, but not {} ({})", with_article(model), has,
                                  operation.f, invocation_place(operation)));
}

void refuse_value(const Operation& operation, std::string_view takes, const Value& value) {
  const std::string name = operation.f.empty() ? "the operation" : operation.f;
  throw ModelMismatch(fmt::format("{} {}, not {} ({})", name, takes, value.to_string(),
                                  invocation_place(operation)));
}

std::string words_for(const Value& value) { return value.is_nil() ? "nil" : value.to_string(); }

}  // namespace faultrig
