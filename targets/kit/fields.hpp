// Serialisation for messages and log records. A struct lists its fields once, and that list defines
// its JSON in a live run, the validation of input, and its digest in a simulated run:
//
//   struct Ack {
//     static constexpr std::string_view type = "ack";  // messages have one; nested structs do not
//     std::int64_t number = 0;
//     static constexpr auto fields = std::tuple(field("number", &Ack::number));
//   };
//   using PeerMessage = std::variant<Ack, ...>;
//
// A field can be:
// - a bool, an integer, a string, a Value or another such struct;
// - a vector, set, map, pair, tuple or optional of these;
// - a class that encodes itself (see ValueClass).
//
// Integers range from 0 to `largest_field` unless the field sets other bounds. Decoding is safe for
// any input, and returns nullopt if it is invalid. A struct may check conditions across its fields
// in `bool is_sound() const`, and may define its own `digest()`. Cost: linear in the content.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <typeinfo>
#include <utility>
#include <variant>
#include <vector>

#include "harness/node/hashing.hpp"
#include "harness/node/message.hpp"

namespace faultrig {

inline constexpr std::int64_t largest_field = std::int64_t{1} << 62;

template <typename Struct, typename T>
struct FieldOf {
  std::string_view name;
  T Struct::*member;
  std::int64_t low = 0;  // inclusive bounds for integers
  std::int64_t high = largest_field;
};

// Declares a member to serialise under `name`. Decoding rejects integers outside [low, high].
template <typename Struct, typename T>
constexpr FieldOf<Struct, T> field(std::string_view name, T Struct::*member, std::int64_t low = 0,
                                   std::int64_t high = largest_field) {
  return {name, member, low, high};
}

template <typename T>
concept HasFields = requires {
  T::fields;
};

// Encodes a type as a Value (`to`), decodes it (`from`) and hashes it (`digest`). `low` and `high`
// bound integers, including those inside a list.
template <typename T>
struct FieldForm;

// Encodes `content` as a Value.
template <typename T>
Value field_value(const T& content) {
  return FieldForm<T>::to(content);
}
// Decodes a T. Returns nullopt if `value` is not a valid one.
template <typename T>
std::optional<T> field_from(const Value& value, std::int64_t low = 0,
                            std::int64_t high = largest_field) {
  return FieldForm<T>::from(value, low, high);
}
// Returns a hash of `content` that is the same in every run.
template <typename T>
std::uint64_t field_digest(const T& content) {
  return FieldForm<T>::digest(content);
}

template <>
struct FieldForm<Value> {
  static Value to(const Value& value) { return value; }
  static std::optional<Value> from(const Value& value, std::int64_t, std::int64_t) { return value; }
  static std::uint64_t digest(const Value& value) { return stable_hash(value); }
};

template <>
struct FieldForm<bool> {
  static Value to(bool value) { return value; }
  static std::optional<bool> from(const Value& value, std::int64_t, std::int64_t) {
    if (value.kind() != Value::Kind::boolean) return std::nullopt;
    return value.as_boolean();
  }
  static std::uint64_t digest(bool value) { return value ? 1 : 0; }
};

template <std::integral T>
struct FieldForm<T> {
  static Value to(T value) { return value; }
  static std::optional<T> from(const Value& value, std::int64_t low, std::int64_t high) {
    if (!value.is_integer() || value.as_integer() < low || value.as_integer() > high) {
      return std::nullopt;
    }
    return static_cast<T>(value.as_integer());
  }
  static std::uint64_t digest(T value) { return static_cast<std::uint64_t>(value); }
};

template <>
struct FieldForm<std::string> {
  static Value to(const std::string& text) { return text; }
  static std::optional<std::string> from(const Value& value, std::int64_t, std::int64_t) {
    if (!value.is_string()) return std::nullopt;
    return value.as_string();
  }
  static std::uint64_t digest(const std::string& text) {
    return stable_hash(std::string_view(text));
  }
};

// An empty optional is encoded as nil, so the content must never be nil itself.
template <typename T>
struct FieldForm<std::optional<T>> {
  static Value to(const std::optional<T>& held) { return held ? field_value(*held) : Value(); }
  static std::optional<std::optional<T>> from(const Value& value, std::int64_t low,
                                              std::int64_t high) {
    if (value.is_nil()) return std::optional<T>();
    std::optional<T> held = field_from<T>(value, low, high);
    if (!held) return std::nullopt;
    return held;
  }
  static std::uint64_t digest(const std::optional<T>& held) {
    return held ? combine(1, field_digest(*held)) : 0;
  }
};

template <typename A, typename B>
struct FieldForm<std::pair<A, B>> {
  static Value to(const std::pair<A, B>& pair) {
    return Value::list({field_value(pair.first), field_value(pair.second)});
  }
  static std::optional<std::pair<A, B>> from(const Value& value, std::int64_t low,
                                             std::int64_t high) {
    if (!value.is_list() || value.as_list().size() != 2) return std::nullopt;
    std::optional<A> first = field_from<A>(value.as_list()[0], low, high);
    std::optional<B> second = field_from<B>(value.as_list()[1], low, high);
    if (!first || !second) return std::nullopt;
    return std::pair<A, B>(std::move(*first), std::move(*second));
  }
  static std::uint64_t digest(const std::pair<A, B>& pair) {
    return combine(field_digest(pair.first), field_digest(pair.second));
  }
};

// Vectors, sets and maps: a list of their items, in their order.
template <typename Range, typename Item>
struct FieldFormOfRange {
  static Value to(const Range& range) {
    Value::List items;
    items.reserve(range.size());
    for (const auto& item : range) items.push_back(field_value<Item>(item));
    return items;
  }
  static std::optional<Range> from(const Value& value, std::int64_t low, std::int64_t high) {
    if (!value.is_list()) return std::nullopt;
    Range range;
    for (const Value& each : value.as_list()) {
      std::optional<Item> item = field_from<Item>(each, low, high);
      if (!item) return std::nullopt;
      range.insert(range.end(), std::move(*item));
    }
    return range;
  }
  static std::uint64_t digest(const Range& range) {
    std::uint64_t sum = range.size();
    for (const auto& item : range) sum = combine(sum, field_digest<Item>(item));
    return sum;
  }
};
template <typename T>
struct FieldForm<std::vector<T>> : FieldFormOfRange<std::vector<T>, T> {};
template <typename T>
struct FieldForm<std::set<T>> : FieldFormOfRange<std::set<T>, T> {};
template <typename K, typename V>
struct FieldForm<std::map<K, V>> : FieldFormOfRange<std::map<K, V>, std::pair<K, V>> {};

template <HasFields T>
struct FieldForm<T> {
  static Value to(const T& content) { return Value(map_of(content)); }
  // Encodes each declared field of the struct under its name.
  static Value::Map map_of(const T& content) {
    Value::Map map;
    map.reserve(std::tuple_size_v<decltype(T::fields)> + 1);  // one more for `type`
    std::apply(
        [&](const auto&... each) {
          (map.emplace_back(std::string(each.name), field_value(content.*each.member)), ...);
        },
        T::fields);
    return map;
  }
  // Decodes the struct from a map. Returns nullopt if a field is missing or invalid, or if the
  // struct's own `is_sound` rejects it.
  static std::optional<T> from(const Value& value, std::int64_t = 0, std::int64_t = 0) {
    T content;
    const bool is_good = std::apply(
        [&](const auto&... each) { return (take(content, value, each) && ...); }, T::fields);
    if (!is_good) return std::nullopt;
    if constexpr (requires { content.is_sound(); }) {
      if (!content.is_sound()) return std::nullopt;
    }
    return content;
  }
  static std::uint64_t digest(const T& content) {
    if constexpr (requires { content.digest(); }) return content.digest();
    std::uint64_t sum = 0;
    std::apply(
        [&](const auto&... each) {
          ((sum = combine(sum, field_digest(content.*each.member))), ...);
        },
        T::fields);
    return sum;
  }

 private:
  // Decodes one field from `map` into `content`. Returns false if it is missing or invalid.
  template <typename M>
  static bool take(T& content, const Value& map, const FieldOf<T, M>& one) {
    const Value* value = map.find(one.name);
    if (value == nullptr) return false;
    std::optional<M> read = field_from<M>(*value, one.low, one.high);
    if (!read) return false;
    content.*one.member = std::move(*read);
    return true;
  }
};

// Encodes a message as a body whose `type` identifies the struct.
template <HasFields... Structs>
Value body_of(const std::variant<Structs...>& message) {
  return std::visit(
      []<typename T>(const T& content) {
        Value::Map map = FieldForm<T>::map_of(content);
        map.emplace_back("type", T::type);
        return Value(std::move(map));
      },
      message);
}

// Decodes a message body. read() returns nullopt unless it is a valid encoding of an alternative.
template <typename PeerMessage>
struct BodyReader;
template <HasFields... Structs>
struct BodyReader<std::variant<Structs...>> {
  using PeerMessage = std::variant<Structs...>;
  // Decodes the struct that the body's `type` names. Returns nullopt if it is unknown or invalid.
  static std::optional<PeerMessage> read(const Value& body) {
    std::optional<PeerMessage> message;
    const std::string type = body.string_or("type", "");
    const auto attempt = [&]<typename T>(std::type_identity<T>) {
      if (type != T::type) return false;
      if (std::optional<T> content = field_from<T>(body)) message.emplace(std::move(*content));
      return true;
    };
    static_cast<void>((attempt(std::type_identity<Structs>{}) || ...));
    return message;
  }
};

// A message body that holds the struct itself, so that a simulation need not encode it.
template <typename PeerMessage>
class StructBody final : public NativeBody {
 public:
  explicit StructBody(PeerMessage message)
      : message_(std::move(message)),
        digest_(combine(
            message_.index(),
            std::visit([]<typename T>(const T& content) { return FieldForm<T>::digest(content); },
                       message_))) {}
  // Avoids the visit when the caller knows which alternative it has.
  template <typename T>
  StructBody(std::in_place_type_t<T> kind, std::type_identity_t<T>&& content)
      : message_(kind, std::move(content)),
        digest_(combine(message_.index(), FieldForm<T>::digest(std::get<T>(message_)))) {}
  const PeerMessage& message() const { return message_; }
  Value to_value() const override { return body_of(message_); }
  std::uint64_t digest() const override { return digest_; }

 private:
  PeerMessage message_;
  std::uint64_t digest_;
};

// Calls `handle` with the struct in the message, decoding it first if necessary. Ignores an invalid
// body, as the node contract requires.
template <typename PeerMessage, typename Handle>
void handle_message(const Message& message, const Handle& handle) {
  // No class derives from it, so this is dynamic_cast at the price of a comparison.
  const NativeBody* const native = message.native.get();
  if (native != nullptr && typeid(*native) == typeid(StructBody<PeerMessage>)) {
    return std::visit(handle, static_cast<const StructBody<PeerMessage>*>(native)->message());
  }
  const std::optional<PeerMessage> read = BodyReader<PeerMessage>::read(message.wire_body());
  if (read) std::visit(handle, *read);
}

// The destination for one element of a list that is being decoded, with the bounds for its
// integers.
template <typename T>
struct ListPart {
  T& part;
  std::int64_t low;
  std::int64_t high;
  // Decodes `value` into `part`. Returns false, and leaves `part` unchanged, if it is invalid.
  bool take(const Value& value) const {
    std::optional<T> read = field_from<T>(value, low, high);
    if (!read) return false;
    part = *std::move(read);
    return true;
  }
};
// Decodes a list into `parts`. Returns false if its length or any element is wrong.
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

// A struct that declares `static constexpr bool is_row = true;` is encoded like a tuple, as a list
// without field names: [7, 2].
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
  // Returns a tuple with copies of the struct's declared fields.
  static auto parts_of(const T& content) {
    return std::apply([&](const auto&... each) { return std::tuple(content.*each.member...); },
                      T::fields);
  }
};

// A class that encodes itself. from_value must return nullopt for anything that to_value never
// produces, and equal contents must have equal digests.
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

// A string literal as a template argument, which gives a message its `type`.
template <std::size_t size>
struct TypeName {
  char text[size] = {};
  constexpr TypeName(const char (&letters)[size]) { std::copy_n(letters, size, text); }
};

// A message that holds only a number: `using Ping = NumberMessage<"ping">;`.
template <TypeName name>
struct NumberMessage {
  static constexpr std::string_view type = name.text;
  std::int64_t number = 0;
  static constexpr auto fields = std::tuple(field("number", &NumberMessage::number));
};

// The Record type for a node that persists nothing.
struct NoRecord {
  static constexpr auto fields = std::tuple();
};

// Writes `content` to `sink` as a flat sequence without field names, for disk formats and hashes.
// It calls sink.number(n) for integers, bools and enums, sink.text(s) for strings, and sink.size(n)
// before the items of a list. Cost: linear in the content.
template <typename T, typename Sink>
void pour(const T& content, Sink& sink) {
  if constexpr (HasFields<T>) {
    std::apply([&](const auto&... each) { (pour(content.*each.member, sink), ...); }, T::fields);
  } else if constexpr (std::is_same_v<T, std::string>) {
    sink.text(content);
  } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    sink.number(static_cast<std::int64_t>(content));
  } else {
    sink.size(content.size());
    for (const auto& item : content) pour(item, sink);
  }
}

// Reads back a T that `pour` wrote. `source` provides number(low, high), text() and size(), and its
// good() is false after any error.
template <typename T, typename Source>
T draw(Source& source, std::int64_t low = 0, std::int64_t high = largest_field) {
  T content{};
  if constexpr (HasFields<T>) {
    const auto fill = [&]<typename M>(const FieldOf<T, M>& one) {
      content.*one.member = draw<M>(source, one.low, one.high);
    };
    std::apply([&](const auto&... each) { (fill(each), ...); }, T::fields);
  } else if constexpr (std::is_same_v<T, std::string>) {
    content = source.text();
  } else if constexpr (std::is_same_v<T, bool>) {
    content = source.number(0, 1) == 1;
  } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    content = static_cast<T>(source.number(low, high));
  } else {
    for (std::size_t left = source.size(); left > 0 && source.good(); --left) {
      content.push_back(draw<typename T::value_type>(source, low, high));
    }
  }
  return content;
}

}  // namespace faultrig
