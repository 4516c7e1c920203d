// A value as a client wrote or read it, and the body of a message: the JSON data model.
//
// Idea: one small, immutable, totally ordered, hashable type for everything that crosses a border
// (histories, messages, evidence), so that checkers and nodes never see a JSON library. Texts,
// lists and maps are shared, so a copy is cheap and a value takes 16 bytes; maps are sorted by key.
//
// Numbers are exact and equal by what they are worth, not by their type: 2, 2.0 and 4/2 are one
// number. A double stands for the shortest decimal that reads back as it, so 0.1 is a tenth. What
// neither a 64-bit integer nor a double holds keeps its digits (number.hpp).
//
// A keyword of EDN is a text of its own: `:a` differs from "a", equals ":a" (JSON's way to write
// it), and its name is "a".
// Cost: a copy is O(1); comparison, hash and printing are linear in the size.
#pragma once

#include <compare>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>  // what wrong accesses throw
#include <vector>

#include "checkers/history/shared.hpp"

namespace faultrig {

struct ExactNumber;

class Value {
 public:
  using List = std::vector<Value>;
  using Field = std::pair<std::string, Value>;
  using Map = std::vector<Field>;  // sorted by key, keys unique

  // How a value is held: a real is every number that is no 64-bit integer, or was not written as
  // one (2.0).
  enum class Kind { nil, boolean, integer, real, string, list, map };

  Value() = default;  // nil
  Value(const Value& other) noexcept : held_(other.held_), tag_(other.tag_) {
    if (is_shared()) held_.shared->add_owner();
  }
  Value(Value&& other) noexcept : held_(other.held_), tag_(std::exchange(other.tag_, Tag::nil)) {}
  Value& operator=(const Value& other) noexcept { return *this = Value(other); }
  Value& operator=(Value&& other) noexcept {
    Value taken(std::move(other));  // which may be this one
    std::swap(held_, taken.held_);
    std::swap(tag_, taken.tag_);
    return *this;
  }
  // In place everywhere: most values that end own nothing.
  [[gnu::always_inline]] ~Value() {
    if (is_shared()) give_up();
  }

  Value(bool value) : held_{.boolean = value}, tag_(Tag::boolean) {}
  template <std::integral T>
  requires(!std::same_as<T, bool>) Value(T value)
      : held_{.integer = static_cast<std::int64_t>(value)}, tag_(Tag::integer) {}
  Value(double value) : held_{.real = value}, tag_(Tag::real) {}
  Value(std::string value);
  Value(std::string_view value);
  Value(const char* value) : Value(std::string_view(value)) {}
  Value(List items);
  // Sorts the fields; of two with one key the last wins, as in JSON readers.
  Value(Map fields);

  static Value list(std::initializer_list<Value> items) { return Value(List(items)); }
  static Value map(std::initializer_list<Field> fields) { return Value(Map(fields)); }

  // A map whose copies are not counted and which is never freed, for what all threads say all the
  // time.
  static Value lasting(Map fields);
  // Without the colon.
  static Value keyword(std::string name);
  // For number.hpp, which knows which numbers need it.
  static Value exact(ExactNumber number);

  Kind kind() const {
    return tag_ < Tag::keyword    ? static_cast<Kind>(tag_)
           : tag_ == Tag::keyword ? Kind::string
                                  : Kind::real;
  }
  bool is_nil() const { return kind() == Kind::nil; }
  // A whole number of 64 bits, whatever its kind: 2.0 is one.
  bool is_integer() const {
    return tag_ == Tag::integer || (tag_ == Tag::real && whole_real().has_value());
  }
  bool is_number() const { return kind() == Kind::integer || kind() == Kind::real; }
  bool is_string() const { return kind() == Kind::string; }  // keywords too
  bool is_keyword() const { return tag_ == Tag::keyword; }
  bool is_list() const { return kind() == Kind::list; }
  bool is_map() const { return kind() == Kind::map; }

  // Require that the value is such; throw std::bad_variant_access otherwise.
  bool as_boolean() const {
    expect(tag_ == Tag::boolean);
    return held_.boolean;
  }
  std::int64_t as_integer() const {
    return tag_ == Tag::integer ? held_.integer : integer_of_real();
  }
  // For kind real: the nearest double, infinite beyond the range of doubles.
  double as_real() const;
  // The name of a keyword.
  const std::string& as_string() const {
    expect(is_string());
    return shared<std::string>();
  }
  const List& as_list() const {
    expect(is_list());
    return shared<List>();
  }
  const Map& as_map() const {
    expect(is_map());
    return shared<Map>();
  }
  // The fields of a map, for whoever changes them: not copied where nobody else has them, and else
  // with room for some more.
  Map take_map(std::size_t more = 0) &&;
  // The digits of a number of kind real that no double stands for; else nullptr.
  const ExactNumber* as_exact() const { return tag_ == Tag::number ? exact_number() : nullptr; }

  // The field of a map; nullptr when this is no map or has no such field.
  const Value* find(std::string_view key) const;
  // The field as an integer or string; the fallback when it is absent or of another kind.
  std::int64_t integer_or(std::string_view key, std::int64_t fallback) const;
  std::string string_or(std::string_view key, std::string_view fallback) const;
  // The field; nil or empty when it is absent or of another kind.
  const Value& field_or_nil(std::string_view key) const;
  const List& list_or_empty(std::string_view key) const;

  // JSON text in one line, without control characters: `[1,"a",null]`. Equal values have one
  // spelling, but for numbers of two kinds (2 and 2.0).
  std::string to_string() const;
  std::size_t hash() const;

  friend std::strong_ordering operator<=>(const Value& a, const Value& b) {
    const bool are_integers = a.tag_ == Tag::integer && b.tag_ == Tag::integer;
    return are_integers ? a.held_.integer <=> b.held_.integer : order_of(a, b);
  }
  friend bool operator==(const Value& a, const Value& b) {
    const bool are_integers = a.tag_ == Tag::integer && b.tag_ == Tag::integer;
    if (are_integers) return a.held_.integer == b.held_.integer;
    const bool are_one = a.tag_ == b.tag_ && a.is_shared() && a.held_.shared == b.held_.shared;
    return are_one || (a <=> b) == 0;
  }

 private:
  // In the order of Kind; behind these, what shares a kind with one of them. From text on the value
  // is shared.
  enum class Tag : std::uint8_t { nil, boolean, integer, real, text, list, map, keyword, number };
  union Held {
    std::int64_t integer;
    bool boolean;
    double real;
    const Counted* shared;
  };

  Value(const Counted* shared, Tag tag) : held_{.shared = shared}, tag_(tag) {}

  bool is_shared() const { return tag_ >= Tag::text; }
  // The shared value. T is the type that the tag names.
  template <typename T>
  const T& shared() const {
    return static_cast<const Shared<T>*>(held_.shared)->value;
  }
  void give_up() const;  // what is shared
  void destroy() const;  // what nobody owns any more
  static std::strong_ordering order_of(const Value& a, const Value& b);

  static void expect(bool is_such) {
    if (!is_such) refuse_access();
  }
  [[noreturn]] static void refuse_access();
  const ExactNumber* exact_number() const;
  std::optional<std::int64_t> whole_real() const;
  std::int64_t integer_of_real() const;

  Held held_{.integer = 0};
  Tag tag_ = Tag::nil;
};

// "nil", "integer", "list" ... for messages.
std::string_view to_string(Value::Kind kind);

}  // namespace faultrig

template <>
struct std::hash<faultrig::Value> {
  std::size_t operator()(const faultrig::Value& value) const { return value.hash(); }
};
