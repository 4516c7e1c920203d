#include "harness/plan/keys/key.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace faultrig {
namespace {

bool may_be_table(const Key& key) {
  if (key.type == KeyType::table || key.type == KeyType::map) return true;
  return std::ranges::any_of(key.parts, may_be_table);
}

Key key_of_type(KeyType type, std::string_view name, std::string_view summary,
                std::vector<Key> parts = {}) {
  return {.name = std::string(name),
          .type = type,
          .summary = std::string(summary),
          .parts = std::move(parts)};
}

void widen(Key& key, const Key& other) {
  if (key.default_value != other.default_value || key.default_text != other.default_text) {
    key.default_value = {};
    key.default_text.clear();
  }
  key.is_required = key.is_required && other.is_required;
  key.min = std::min(key.min, other.min);
  key.max = std::max(key.max, other.max);
  if (key.choices.empty() || other.choices.empty()) {
    key.choices.clear();
  } else {
    for (const std::string& choice : other.choices) {
      if (std::ranges::count(key.choices, choice) == 0) key.choices.push_back(choice);
    }
  }
  if (key.type != other.type || key.parts != other.parts) {
    throw std::logic_error("the key `" + key.name + "` is declared with two types");
  }
}

}  // namespace

Key Key::required() const {
  Key key = *this;
  key.is_required = true;
  return key;
}

Key Key::default_is(std::string_view words) const {
  Key key = *this;
  key.default_text = words;
  return key;
}

Key Key::old_name(std::string_view old) const {
  Key key = *this;
  key.replacement = std::exchange(key.name, std::string(old));
  return key;
}

const std::vector<Key>& Key::keys() const {
  return type == KeyType::table || parts.empty() ? parts : parts.front().keys();
}

const Key* Key::find(std::string_view key) const {
  const auto found = std::ranges::find(keys(), key, &Key::name);
  return found == keys().end() ? nullptr : &*found;
}

const Key& Key::at(std::string_view key) const {
  if (const Key* found = find(key)) return *found;
  throw std::logic_error("the key `" + name + "." + std::string(key) + "` is not declared");
}

std::vector<std::string> Key::names() const {
  std::vector<std::string> all;
  for (const Key& key : keys()) all.push_back(key.name);
  return all;
}

std::vector<std::string> Key::table_names() const {
  std::vector<std::string> all;
  for (const Key& key : keys()) {
    if (may_be_table(key)) all.push_back(key.name);
  }
  return all;
}

std::int64_t Key::integer(const Options& options) const {
  return integer(options, default_value.is_nil() ? 0 : default_value.as_integer());
}

std::int64_t Key::integer(const Options& options, std::int64_t if_absent) const {
  const auto alternative = std::ranges::find(parts, KeyType::integer, &Key::type);
  const Key& range = alternative == parts.end() ? *this : *alternative;
  return options.integer(name, if_absent, range.min, range.max);
}

std::chrono::milliseconds Key::milliseconds(const Options& options) const {
  return std::chrono::milliseconds(integer(options));
}

bool Key::boolean(const Options& options) const {
  return options.boolean(name, default_value == Value(true));
}

std::string Key::text(const Options& options) const {
  return options.text(name, default_value.is_nil() ? "" : default_value.as_string());
}

namespace declared {

Key any(std::string_view name, std::string_view summary) {
  return key_of_type(KeyType::any, name, summary);
}

Key boolean(std::string_view name, bool fallback, std::string_view summary) {
  Key key = key_of_type(KeyType::boolean, name, summary);
  key.default_value = fallback;
  return key;
}

Key integer(std::string_view name, std::optional<std::int64_t> fallback, std::int64_t min,
            std::int64_t max, std::string_view summary) {
  Key key = key_of_type(KeyType::integer, name, summary);
  if (fallback) key.default_value = *fallback;
  key.min = min;
  key.max = max;
  return key;
}

Key text(std::string_view name, std::string_view fallback, std::string_view summary) {
  Key key = key_of_type(KeyType::text, name, summary);
  if (!fallback.empty()) key.default_value = fallback;
  return key;
}

Key choice(std::string_view name, std::string_view fallback, std::vector<std::string> choices,
           std::string_view summary) {
  Key key = text(name, fallback, summary);
  key.choices = std::move(choices);
  return key;
}

Key duration(std::string_view name, std::string_view fallback, std::string_view summary) {
  Key key = text(name, fallback, summary);
  key.type = KeyType::duration;
  return key;
}

Key list(std::string_view name, std::string_view summary, Key item) {
  return key_of_type(KeyType::list, name, summary, {std::move(item)});
}

Key texts(std::string_view name, std::string_view summary) { return list(name, summary, a_text()); }

Key table(std::string_view name, std::string_view summary, Keys keys) {
  return key_of_type(KeyType::table, name, summary, std::move(keys));
}

Key tables(std::string_view name, std::string_view summary, Keys keys) {
  return list(name, summary, table("", "", std::move(keys)));
}

Key map(std::string_view name, std::string_view summary, Key value) {
  return key_of_type(KeyType::map, name, summary, {std::move(value)});
}

Key one_of(std::string_view name, std::string_view summary, Keys alternatives) {
  return key_of_type(KeyType::one_of, name, summary, std::move(alternatives));
}

Key a_text() { return text("", "", ""); }

Key an_integer(std::int64_t min, std::int64_t max) { return integer("", no_default, min, max, ""); }

Key a_list_of(Key item) { return list("", "", std::move(item)); }

Key shared_table(std::string_view name, std::string_view summary) {
  Key key = table(name, summary, {});
  key.definition = name;
  return key;
}

Key shared_text(std::string_view name, std::string_view definition, std::string_view summary) {
  Key key = text(name, "", summary);
  key.definition = definition;
  return key;
}

Key one_or_more(std::string_view name, std::string_view summary) {
  return one_of(name, summary, {a_text(), a_list_of(a_text())});
}

Key seed_ranges(std::string_view name, std::string_view summary) {
  const Key seed = an_integer(0, INT64_MAX);
  return one_of(name, summary, {a_text(), seed, a_list_of(one_of("", "", {a_text(), seed}))});
}

Keys joined(std::initializer_list<Keys> lists) {
  Keys all;
  for (const Keys& keys : lists) all.insert(all.end(), keys.begin(), keys.end());
  return all;
}

Keys merged(const Keys& keys) {
  Keys all;
  for (const Key& key : keys) {
    const auto earlier = std::ranges::find(all, key.name, &Key::name);
    if (earlier == all.end()) {
      all.push_back(key);
    } else {
      widen(*earlier, key);
    }
  }
  return all;
}

}  // namespace declared
}  // namespace faultrig
