// More that can be a field of a message or a record (fields.hpp):
// - a tuple, said as a list of its parts;
// - a struct with fields that says `static constexpr bool is_row = true;`, said likewise: [7, 2];
// - a class that says itself as a Value. It has `Value to_value() const`, `static std::optional<T>
//   from_value(const Value&)`, which gives nothing for what to_value never says, and `std::uint64_t
//   digest() const`, equal for equal contents.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <tuple>
#include <utility>

#include "targets/kit/fields.hpp"

namespace faultrig {

// A part of a list, with the bounds of its numbers.
template <typename T>
struct ListPart {
  T& part;
  std::int64_t low;
  std::int64_t high;
  bool take(const Value& value) const {
    std::optional<T> read = field_from<T>(value, low, high);
    if (!read) return false;
    part = *std::move(read);
    return true;
  }
};
// False when the value is no list of just these parts.
template <typename... Parts>
bool take_list(const Value& value, const ListPart<Parts>&... parts) {
  if (!value.is_list() || value.as_list().size() != sizeof...(Parts)) return false;
  const Value* next = value.as_list().data();
  return (parts.take(*next++) && ...);
}

template <typename... Parts>
struct FieldForm<std::tuple<Parts...>> {
  using Tuple = std::tuple<Parts...>;
  static Value to(const Tuple& tuple) {
    const auto list = [](const Parts&... part) { return Value::list({field_value(part)...}); };
    return std::apply(list, tuple);
  }
  static std::optional<Tuple> from(const Value& value, std::int64_t low, std::int64_t high) {
    Tuple tuple;
    const auto take = [&](Parts&... part) {
      return take_list(value, ListPart<Parts>{part, low, high}...);
    };
    return std::apply(take, tuple) ? std::optional(std::move(tuple)) : std::nullopt;
  }
  static std::uint64_t digest(const Tuple& tuple) {
    std::uint64_t sum = 0;
    std::apply([&](const Parts&... part) { ((sum = combine(sum, field_digest(part))), ...); },
               tuple);
    return sum;
  }
};

template <typename T>
concept IsRow = HasFields<T> && T::is_row;

template <IsRow T>
struct FieldForm<T> {
  static Value to(const T& content) { return field_value(parts_of(content)); }
  static std::optional<T> from(const Value& value, std::int64_t = 0, std::int64_t = 0) {
    T content;
    const auto take = [&]<typename... M>(const FieldOf<T, M>&... each) {
      return take_list(value, ListPart<M>{content.*each.member, each.low, each.high}...);
    };
    return std::apply(take, T::fields) ? std::optional(std::move(content)) : std::nullopt;
  }
  static std::uint64_t digest(const T& content) { return field_digest(parts_of(content)); }

 private:
  static auto parts_of(const T& content) {
    return std::apply([&](const auto&... each) { return std::tuple(content.*each.member...); },
                      T::fields);
  }
};

template <typename T>
concept ValueClass = requires(const T& content, const Value& value) {
  { content.to_value() } -> std::same_as<Value>;
  { T::from_value(value) } -> std::same_as<std::optional<T>>;
  { content.digest() } -> std::same_as<std::uint64_t>;
};

template <ValueClass T>
struct FieldForm<T> {
  static Value to(const T& content) { return content.to_value(); }
  static std::optional<T> from(const Value& value, std::int64_t, std::int64_t) {
    return T::from_value(value);
  }
  static std::uint64_t digest(const T& content) { return content.digest(); }
};

}  // namespace faultrig
