// A value as a client wrote or read it, and the body of a message: the JSON data model.
//
// Idea: one small, immutable, totally ordered, hashable type for all data that components exchange
// (histories, messages, evidence), so that checkers and nodes never see a JSON library. Strings,
// lists and maps are shared, so a copy is cheap and a value takes 16 bytes. Maps are sorted by key.
//
// Numbers are exact and compare by value, not by type: 2, 2.0 and 4/2 are equal. A double
// represents the shortest decimal that reads back as it, so 0.1 is a tenth. A number that fits
// neither a 64-bit integer nor a double keeps all its digits (numbers/number.hpp).
//
// An EDN keyword is a special string: `:a` differs from "a" and equals ":a", its JSON form. Its
// name is "a".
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

  // The type of a value. A real is any number that is not a 64-bit integer, or was not written as
  // one (2.0).
  enum class Kind { nil, boolean, integer, real, string, list, map };

  Value() = default;  // nil
  Value(const Value& other) noexcept : held_(other.held_), tag_(other.tag_) {
    if (is_shared()) held_.shared->add_owner();
  }
  Value(Value&& other) noexcept : held_(other.held_), tag_(std::exchange(other.tag_, Tag::nil)) {}
  Value& operator=(const Value& other) noexcept { return *this = Value(other); }
  Value& operator=(Value&& other) noexcept {
    Value taken(std::move(other));  // safe for self-assignment
    std::swap(held_, taken.held_);
    std::swap(tag_, taken.tag_);
    return *this;
  }
  // Always inlined, because most values own no memory.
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
  // Sorts the fields. If a key is repeated, the last field wins, as in JSON parsers.
  Value(Map fields);

  static Value list(std::initializer_list<Value> items) { return Value(List(items)); }
  static Value map(std::initializer_list<Field> fields) { return Value(Map(fields)); }

  // Returns a map that is never freed and not reference-counted, for constants that all threads
  // copy often.
  static Value lasting(Map fields);
  // Returns an EDN keyword. `name` has no colon.
  static Value keyword(std::string name);
  // Wraps a number of arbitrary precision. It is meant for numbers/number.hpp, which decides when
  // one is needed.
  static Value exact(ExactNumber number);

  Kind kind() const {
    return tag_ < Tag::keyword    ? static_cast<Kind>(tag_)
           : tag_ == Tag::keyword ? Kind::string
                                  : Kind::real;
  }
  bool is_nil() const { return kind() == Kind::nil; }
  // Returns whether this is a number with a 64-bit integer value, including a real like 2.0.
  bool is_integer() const {
    return tag_ == Tag::integer || (tag_ == Tag::real && whole_real().has_value());
  }
  bool is_number() const { return kind() == Kind::integer || kind() == Kind::real; }
  bool is_string() const { return kind() == Kind::string; }  // keywords too
  bool is_keyword() const { return tag_ == Tag::keyword; }
  bool is_list() const { return kind() == Kind::list; }
  bool is_map() const { return kind() == Kind::map; }

  // The `as_` accessors throw std::bad_variant_access if the value has another type.
  bool as_boolean() const {
    expect(tag_ == Tag::boolean);
    return held_.boolean;
  }
  std::int64_t as_integer() const {
    return tag_ == Tag::integer ? held_.integer : integer_of_real();
  }
  // Returns the double nearest to a real; infinite if it is out of range. Throws for Kind::integer.
  double as_real() const;
  // Returns a string, or the name of a keyword.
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
  // Extracts the fields of a map for modification. They are moved if this is the only owner, and
  // otherwise copied with capacity for `more` additional fields.
  Map take_map(std::size_t more = 0) &&;
  // Returns the digits of a real that no double represents; nullptr for any other value.
  const ExactNumber* as_exact() const { return tag_ == Tag::number ? exact_number() : nullptr; }

  // Returns a field of a map; nullptr if this is not a map or has no such field.
  const Value* find(std::string_view key) const;
  // These return a field, or `fallback` if it is absent or has another type.
  std::int64_t integer_or(std::string_view key, std::int64_t fallback) const;
  std::string string_or(std::string_view key, std::string_view fallback) const;
  // These return a field, or nil or an empty list if it is absent or has another type.
  const Value& field_or_nil(std::string_view key) const;
  const List& list_or_empty(std::string_view key) const;

  // Returns one line of JSON without control characters: `[1,"a",null]`. Equal values print alike,
  // except for numbers of different kinds (2 and 2.0).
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
  // The first seven match Kind; a keyword is a string and a number is a real. Values from `text` on
  // are reference-counted.
  enum class Tag : std::uint8_t { nil, boolean, integer, real, text, list, map, keyword, number };
  union Held {
    std::int64_t integer;
    bool boolean;
    double real;
    const Counted* shared;
  };

  Value(const Counted* shared, Tag tag) : held_{.shared = shared}, tag_(tag) {}

  // Returns whether the value's type keeps its data in reference-counted memory.
  bool is_shared() const { return tag_ >= Tag::text; }
  // Returns the shared data. T must be the type that the tag indicates.
  template <typename T>
  const T& shared() const {
    return static_cast<const Shared<T>*>(held_.shared)->value;
  }
  void give_up() const;  // releases this value's reference to the shared data
  void destroy() const;  // frees the shared data after its last reference
  // Compares two values: numbers by their value, and all others by kind and then by content.
  static std::strong_ordering order_of(const Value& a, const Value& b);

  // Throws std::bad_variant_access if `is_such`, an accessor's test of the type, is false.
  static void expect(bool is_such) {
    if (!is_such) refuse_access();
  }
  // Throws std::bad_variant_access, for an accessor that was called on a value of another type.
  [[noreturn]] static void refuse_access();
  const ExactNumber* exact_number() const;
  // Returns the value of a double such as 2.0 as an integer; nullopt for anything else.
  std::optional<std::int64_t> whole_real() const;
  // Converts a double such as 2.0 to an integer. Throws std::bad_variant_access for anything else.
  std::int64_t integer_of_real() const;

  Held held_{.integer = 0};
  Tag tag_ = Tag::nil;
};

// Returns the name of a kind, for messages: "nil", "integer", "list" ...
std::string_view to_string(Value::Kind kind);

}  // namespace faultrig

template <>
struct std::hash<faultrig::Value> {
  std::size_t operator()(const faultrig::Value& value) const { return value.hash(); }
};
