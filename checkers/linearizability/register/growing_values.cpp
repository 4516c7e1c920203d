#include "checkers/linearizability/register/growing_values.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace faultrig {
namespace {

constexpr char text_kind = 't', list_kind = 'l';

}  // namespace

bool GrowingValues::can_hold(const Value& value) {
  return value.is_nil() || value.is_list() || (value.is_string() && !value.is_keyword());
}

std::string GrowingValues::item_of(const Value& value) {
  const auto next = static_cast<std::uint32_t>(items_.size());
  const std::uint32_t number = items_.try_emplace(value, next).first->second;
  std::string item(sizeof number, '\0');
  std::memcpy(item.data(), &number, sizeof number);
  return item;
}

std::string GrowingValues::encode(const Value& value) {
  if (value.is_nil()) return "";
  if (value.is_string()) return text_kind + value.as_string();
  std::string text(1, list_kind);
  for (const Value& item : value.as_list()) text += item_of(item);
  return text;
}

void GrowingValues::sort_seen() {
  texts_.emplace_back();  // that of nil, so that there is one
  std::ranges::sort(texts_);
  const auto again = std::ranges::unique(texts_);
  texts_.erase(again.begin(), again.end());
  const auto all = static_cast<std::uint32_t>(texts_.size());
  states_ = {{0, 0, 0}, {0, all, 0}};
  numbers_ = {{states_[nil], nil}};
}

std::uint32_t GrowingValues::suffix_of(const Value& appended) {
  const auto next = static_cast<std::uint32_t>(suffixes_.size());
  const auto [at, is_new] = suffix_numbers_.try_emplace(appended, next);
  if (!is_new) return at->second;
  const bool is_text = appended.is_string();
  std::string text = is_text ? appended.as_string() : "";
  if (is_text) {
    if (std::ranges::count(lengths_, text.size()) == 0) lengths_.push_back(text.size());
    suffix_texts_.emplace(text, next);
  }
  std::string item = item_of(appended);
  suffix_items_.emplace(item, next);
  suffixes_.push_back({std::move(text), std::move(item), is_text, {}});
  return next;
}

// Narrows the texts that begin with the state to those that go on with `more`.
[[gnu::noinline]] ModelState GrowingValues::extend(ModelState state, std::string_view more) {
  const Prefix& now = states_[state];
  const auto rest = [&](const std::string& text) {
    return std::string_view(text).substr(now.length, more.size());
  };
  const auto begin = texts_.begin() + now.from, end = texts_.begin() + now.to;
  const auto found = std::ranges::equal_range(begin, end, more, {}, rest);
  if (found.empty()) return RegisterOperation::lost;
  const Prefix next{static_cast<std::uint32_t>(found.begin() - texts_.begin()),
                    static_cast<std::uint32_t>(found.end() - texts_.begin()),
                    static_cast<std::uint32_t>(now.length + more.size())};
  const auto number = static_cast<ModelState>(states_.size());
  const auto [at, is_new] = numbers_.try_emplace(next, number);
  if (is_new) states_.push_back(next);
  return at->second;
}

ModelState GrowingValues::after(ModelState state, std::uint32_t number) {
  if (state == RegisterOperation::lost) return state;
  Suffix& suffix = suffixes_[number];
  if (state >= suffix.after.size()) suffix.after.resize(states_.size(), not_cached);
  if (suffix.after[state] != not_cached) return suffix.after[state];
  ModelState& next = suffix.after[state];
  if (state == nil) {
    next = extend(state, suffix.is_text ? text_kind + suffix.text : list_kind + suffix.item);
  } else {
    const bool is_list = text_of(state).front() == list_kind;
    next = extend(state, is_list ? suffix.item : suffix.text);
  }
  return next;
}

std::vector<std::uint32_t> GrowingValues::last_of(ModelState state) const {
  std::vector<std::uint32_t> last;
  if (state == RegisterOperation::lost || state == nil) return last;
  const std::string_view text = text_of(state);
  const bool is_list = text.front() == list_kind;
  const auto look = [&](const auto& suffixes, std::size_t length) {
    if (length + 1 > text.size()) return;
    const auto found = suffixes.find(text.substr(text.size() - length));
    if (found != suffixes.end()) last.push_back(found->second);
  };
  if (is_list) {
    look(suffix_items_, sizeof(std::uint32_t));
  } else {
    for (const std::size_t length : lengths_) look(suffix_texts_, length);
  }
  return last;
}

bool GrowingValues::is_prefix_of_any(ModelState state,
                                     const std::vector<std::uint32_t>& places) const {
  if (state == RegisterOperation::lost) return false;
  const auto next = std::ranges::lower_bound(places, states_[state].from);
  return next != places.end() && *next < states_[state].to;
}

bool GrowingValues::ends_with(ModelState state, std::uint32_t suffix) const {
  if (state == RegisterOperation::lost || state == nil) return false;
  const std::string_view text = text_of(state);
  const std::string& end =
      text.front() == list_kind ? suffixes_[suffix].item : suffixes_[suffix].text;
  return text.size() > end.size() && text.ends_with(end);
}

}  // namespace faultrig
