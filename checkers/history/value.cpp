#include "checkers/history/value.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "checkers/history/json.hpp"
#include "checkers/history/numbers/number.hpp"
#include "checkers/history/numbers/ratio.hpp"
#include "checkers/history/short_text.hpp"

namespace faultrig {
namespace {

using Text = Shared<std::string>;

std::size_t mix(std::size_t seed, std::size_t value) {
  return seed ^ (value + 0x9e3779b97f4a7c15ULL + (seed << 6) + (seed >> 2));
}

std::size_t seed_of(Value::Kind kind) {
  return static_cast<std::size_t>(kind) * 0x9e3779b97f4a7c15ULL;
}

// Below every number, among them, above them; what is not a number comes last, so that containers
// stay sane.
int place_of(double number) {
  if (std::isnan(number)) return 2;
  return std::isinf(number) ? (number > 0 ? 1 : -1) : 0;
}

int place_of(const Value& number) {
  const bool is_double = number.kind() == Value::Kind::real && number.as_exact() == nullptr;
  return is_double ? place_of(number.as_real()) : 0;
}

ExactNumber digits_of(const Value& number) {
  if (number.kind() == Value::Kind::integer) return exact_of(number.as_integer());
  const ExactNumber* exact = number.as_exact();
  return exact != nullptr ? *exact : exact_of(number.as_real());
}

// Two doubles stand for decimals in the same order. All else that is no pair of integers is rare.
std::strong_ordering compare_numbers(const Value& a, const Value& b) {
  const int place = place_of(a);
  if (place != 0 || place_of(b) != 0) return place <=> place_of(b);
  const bool are_reals = a.kind() == Value::Kind::real && b.kind() == Value::Kind::real;
  if (are_reals && a.as_exact() == nullptr && b.as_exact() == nullptr) {
    return a.as_real() < b.as_real()   ? std::strong_ordering::less
           : a.as_real() > b.as_real() ? std::strong_ordering::greater
                                       : std::strong_ordering::equal;
  }
  if (a.is_integer() && b.is_integer()) return a.as_integer() <=> b.as_integer();
  return compare(digits_of(a), digits_of(b));
}

// Equal numbers hash alike: every whole number of 64 bits as an integer, a double between them as
// its bits, all others by their digits.
std::size_t hash_number(const Value& number) {
  if (number.is_integer()) return std::hash<std::int64_t>{}(number.as_integer());
  if (place_of(number) != 0) return static_cast<std::size_t>(place_of(number));
  if (number.as_exact() == nullptr && std::abs(number.as_real()) < 1e15) {
    return std::hash<double>{}(number.as_real());
  }
  const ExactNumber exact = digits_of(number);
  const std::size_t digits = std::hash<std::string>{}(exact.digits + '/' + exact.denominator);
  return mix(digits, static_cast<std::size_t>(exact.exponent) * 2 + (exact.is_negative ? 1 : 0));
}

// The colon of a keyword counts.
std::strong_ordering compare_texts(const Value& a, const Value& b) {
  if (a.is_keyword() == b.is_keyword()) return a.as_string() <=> b.as_string();
  if (b.is_keyword()) return 0 <=> compare_texts(b, a);
  const std::string_view text = b.as_string();
  if (!text.starts_with(':')) return std::string_view(":") <=> text;
  return std::string_view(a.as_string()) <=> text.substr(1);
}

// Texts that millions of values hold: letters, the words of transactions, and the kinds of the most
// common requests and answers.
class CommonTexts {
 public:
  CommonTexts() {
    for (int c = 0; c < 128; ++c) letters_.push_back(eternal(std::string(1, static_cast<char>(c))));
    for (const char* word :
         {"append", "read", "write", "cas", "read_ok", "write_ok", "cas_ok", "error"}) {
      words_.push_back({first_letters(word), eternal(word)});
    }
  }

  // nullptr when it is none of them.
  const Text* find(std::string_view text) const {
    if (text.size() == 1) {
      const auto letter = static_cast<unsigned char>(text[0]);
      return letter < letters_.size() ? letters_[letter] : nullptr;
    }
    if (text.size() < 3 || text.size() > 8) return nullptr;
    const std::uint64_t letters = first_letters(text);
    for (const Word& word : words_) {
      if (word.letters == letters && word.text->value.size() == text.size()) return word.text;
    }
    return nullptr;
  }

 private:
  struct Word {
    std::uint64_t letters;  // all of them
    const Text* text;
  };
  static const Text* eternal(std::string text) {
    return new Text(Counted::eternal, std::move(text));
  }
  std::vector<const Text*> letters_;
  std::vector<Word> words_;
};

const Text* shared_text(std::string_view text) {
  static const CommonTexts& common = *new CommonTexts;  // never destroyed: other threads may go on
  const Text* const known = common.find(text);
  return known != nullptr ? known : new Text(1, text);
}

constexpr std::size_t few_fields = 16;
constexpr std::size_t few_letters = 16;  // beyond them a text is worth moving

// Stable. Mostly a field or two came last and belong further in front, for which the standard
// library's way, with memory set aside, is a detour.
void sort_by_key(Value::Map& fields) {
  const auto by_key = [](const Value::Field& a, const Value::Field& b) {
    return is_text_before(a.first, b.first);
  };
  if (fields.size() > few_fields) {
    std::stable_sort(fields.begin(), fields.end(), by_key);
    return;
  }
  for (auto at = std::next(fields.begin()); at != fields.end(); ++at) {
    if (!by_key(*at, *std::prev(at))) continue;
    Value::Field moved = std::move(*at);
    const auto place = std::upper_bound(fields.begin(), at, moved, by_key);
    std::move_backward(place, at, std::next(at));
    *place = std::move(moved);
  }
}

// In a map of few fields. Their names mostly differ in length.
const Value* find_among_few(const Value::Map& fields, std::string_view key) {
  for (const auto& [name, value] : fields) {
    if (is_same_text(name, key)) return &value;
  }
  return nullptr;
}

// By key, each key once; as most are.
bool is_sorted(const Value::Map& fields) {
  std::uint64_t before = 0;  // the first letters of the name before
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const std::uint64_t letters = first_letters(fields[i].first);
    if (i > 0 && letters <= before &&
        (letters < before || fields[i].first <= fields[i - 1].first)) {
      return false;
    }
    before = letters;
  }
  return true;
}

template <typename Range, typename Compare>
std::strong_ordering compare_ranges(const Range& a, const Range& b, Compare compare) {
  return std::lexicographical_compare_three_way(a.begin(), a.end(), b.begin(), b.end(), compare);
}

}  // namespace

Value::Value(std::string_view value) : Value(shared_text(value), Tag::text) {}

Value::Value(std::string value)
    : Value(value.size() < few_letters ? shared_text(value) : new Text(1, std::move(value)),
            Tag::text) {}

Value::Value(List items) : Value(new Shared<List>(1, std::move(items)), Tag::list) {}

Value::Value(Map fields) {
  if (!is_sorted(fields)) {
    sort_by_key(fields);
    // Keep the last of each run of equal keys: walk backwards, so that the last is seen first.
    auto same_key = [](const Field& a, const Field& b) { return a.first == b.first; };
    auto kept = std::unique(fields.rbegin(), fields.rend(), same_key);
    fields.erase(fields.begin(), kept.base());
  }
  held_.shared = new Shared<Map>(1, std::move(fields));
  tag_ = Tag::map;
}

Value Value::lasting(Map fields) {
  return {new Shared<Map>(Counted::eternal, Value(std::move(fields)).take_map()), Tag::map};
}

Value Value::keyword(std::string name) { return {new Text(1, std::move(name)), Tag::keyword}; }

Value Value::exact(ExactNumber number) {
  return {new Shared<ExactNumber>(1, std::move(number)), Tag::number};
}

void Value::give_up() const {
  if (held_.shared->drop_owner()) destroy();
}

void Value::destroy() const {
  switch (tag_) {
    case Tag::text:
    case Tag::keyword:
      delete static_cast<const Text*>(held_.shared);
      return;
    case Tag::list:
      delete static_cast<const Shared<List>*>(held_.shared);
      return;
    case Tag::map:
      delete static_cast<const Shared<Map>*>(held_.shared);
      return;
    case Tag::number:
      delete static_cast<const Shared<ExactNumber>*>(held_.shared);
      return;
    case Tag::nil:
    case Tag::boolean:
    case Tag::integer:
    case Tag::real:
      return;
  }
}

Value::Map Value::take_map(std::size_t more) && {
  const Map& fields = as_map();
  if (held_.shared->has_one_owner()) {
    const Value last = std::move(*this);
    return std::move(const_cast<Map&>(fields));
  }
  Map copy;
  copy.reserve(fields.size() + more);
  copy.assign(fields.begin(), fields.end());
  return copy;
}

void Value::refuse_access() { throw std::bad_variant_access(); }

const ExactNumber* Value::exact_number() const { return &shared<ExactNumber>(); }

double Value::as_real() const {
  if (const ExactNumber* exact = as_exact()) return exact->nearest;
  expect(tag_ == Tag::real);
  return held_.real;
}

std::optional<std::int64_t> Value::whole_real() const {
  return tag_ == Tag::real ? whole_number(held_.real) : std::nullopt;
}

std::int64_t Value::integer_of_real() const {
  const std::optional<std::int64_t> whole = whole_real();
  expect(whole.has_value());
  return *whole;
}

const Value* Value::find(std::string_view key) const {
  if (!is_map()) return nullptr;
  const Map& map = shared<Map>();
  if (map.size() <= few_fields) return find_among_few(map, key);
  const auto at =
      std::lower_bound(map.begin(), map.end(), key,
                       [](const Field& field, std::string_view k) { return field.first < k; });
  return at != map.end() && at->first == key ? &at->second : nullptr;
}

std::int64_t Value::integer_or(std::string_view key, std::int64_t fallback) const {
  const Value* field = find(key);
  return field != nullptr && field->is_integer() ? field->as_integer() : fallback;
}

const Value& Value::field_or_nil(std::string_view key) const {
  static const Value nil;
  const Value* field = find(key);
  return field != nullptr ? *field : nil;
}

const Value::List& Value::list_or_empty(std::string_view key) const {
  static const List empty;
  const Value* field = find(key);
  return field != nullptr && field->is_list() ? field->as_list() : empty;
}

std::string Value::string_or(std::string_view key, std::string_view fallback) const {
  const Value* field = find(key);
  return field != nullptr && field->is_string() ? field->as_string() : std::string(fallback);
}

std::string Value::to_string() const { return to_json(*this); }

std::size_t Value::hash() const {
  if (tag_ == Tag::integer) {
    return mix(seed_of(Kind::integer), std::hash<std::int64_t>{}(held_.integer));
  }
  const std::size_t seed = seed_of(kind());
  switch (kind()) {
    case Kind::nil:
      return seed;
    case Kind::boolean:
      return mix(seed, as_boolean() ? 1 : 0);
    case Kind::integer:
    case Kind::real:
      return mix(seed_of(Kind::integer), hash_number(*this));
    case Kind::string:
      return mix(seed, std::hash<std::string>{}(is_keyword() ? ':' + as_string() : as_string()));
    case Kind::list: {
      std::size_t result = seed;
      for (const Value& item : as_list()) result = mix(result, item.hash());
      return result;
    }
    case Kind::map: {
      std::size_t result = seed;
      for (const auto& [key, value] : as_map()) {
        result = mix(mix(result, std::hash<std::string>{}(key)), value.hash());
      }
      return result;
    }
  }
  return seed;
}

std::strong_ordering Value::order_of(const Value& a, const Value& b) {
  if (a.is_number() && b.is_number()) return compare_numbers(a, b);
  if (a.kind() != b.kind()) return a.kind() <=> b.kind();
  switch (a.kind()) {
    case Value::Kind::nil:
      return std::strong_ordering::equal;
    case Value::Kind::boolean:
      return a.as_boolean() <=> b.as_boolean();
    case Value::Kind::integer:
    case Value::Kind::real:
      return compare_numbers(a, b);
    case Value::Kind::string:
      return compare_texts(a, b);
    case Value::Kind::list:
      return compare_ranges(a.as_list(), b.as_list(),
                            [](const Value& x, const Value& y) { return x <=> y; });
    case Value::Kind::map:
      return compare_ranges(a.as_map(), b.as_map(),
                            [](const Value::Field& x, const Value::Field& y) {
                              if (auto order = x.first <=> y.first; order != 0) return order;
                              return x.second <=> y.second;
                            });
  }
  return std::strong_ordering::equal;
}

std::string_view to_string(Value::Kind kind) {
  switch (kind) {
    case Value::Kind::nil:
      return "nil";
    case Value::Kind::boolean:
      return "boolean";
    case Value::Kind::integer:
      return "integer";
    case Value::Kind::real:
      return "real";
    case Value::Kind::string:
      return "string";
    case Value::Kind::list:
      return "list";
    case Value::Kind::map:
      return "map";
  }
  return "?";
}

}  // namespace faultrig
