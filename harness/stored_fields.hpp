// One list of the fields of a stored record, which both writes it as JSON and reads it back:
//
//   static void list_fields(StoredFields& fields, CrashSite& site) {
//     fields("site", site.name);
//     fields.unless_empty("hits", site.hits);
//   }
//
// A field is a bool, a number, a duration (as its count), a string, such a record, or an optional,
// list, set or map by name of these. Other types overload to_stored and from_stored. Both the lists
// and the overloads are found by argument-dependent lookup, which skips unnamed namespaces.
//
// Reading never fails, because the file may be old or damaged: a field that is missing or has the
// wrong type keeps its value, and such an item of a list is left out. Messages between nodes need
// the strict reader of targets/kit/fields.hpp instead.
//
// Cost: linear in the content. The compiler makes two small functions for each type of field.
#pragma once

#include <cmath>
#include <concepts>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/history/value.hpp"

namespace faultrig {

// Converts a record or a field to JSON.
template <typename T>
Value to_stored(const T& content);
// Reads `content` from JSON. Returns false, and leaves it unchanged, if the value has the wrong
// type.
template <typename T>
bool from_stored(const Value& value, T& content);

// The visitor that `list_fields` gets. It either reads or writes each field that it is called with.
class StoredFields {
 public:
  StoredFields() = default;                                         // writes
  explicit StoredFields(const Value& stored) : stored_(&stored) {}  // reads

  // Reads the JSON field `name` into `member`, or writes `member` to it, depending on the mode.
  template <typename T>
  void operator()(std::string_view name, T& member) {
    if (is_reading()) {
      from_stored(stored_->field_or_nil(name), member);
    } else {
      write_only(name, member);
    }
  }
  // Lists a field that is omitted from the output if it is empty, zero or false.
  template <typename T>
  void unless_empty(std::string_view name, T& member) {
    if constexpr (requires { member.empty(); }) {
      if (is_reading() || !member.empty()) (*this)(name, member);
    } else if (is_reading() || member) {
      (*this)(name, member);
    }
  }
  // Lists a field that is stored but not read back.
  template <typename T>
  void write_only(std::string_view name, const T& content) {
    if (!is_reading()) written_.emplace_back(name, to_stored(content));
  }
  // A nested object whose fields belong to the same record. `list` takes a StoredFields.
  template <typename List>
  void group(std::string_view name, const List& list) {
    StoredFields nested = is_reading() ? StoredFields(stored_->field_or_nil(name)) : StoredFields();
    list(nested);
    write_only(name, nested.take_written());
  }

  bool is_reading() const { return stored_ != nullptr; }
  const Value& stored() const { return *stored_; }  // only while reading
  // Moves out the fields that have been written, as a JSON object.
  Value take_written() { return std::move(written_); }

 private:
  const Value* stored_ = nullptr;
  Value::Map written_;
};

template <typename T>
concept StoredRecord = requires(StoredFields& fields, T& record) {
  list_fields(fields, record);
};

template <typename T>
Value to_stored(const T& content) {
  if constexpr (StoredRecord<T>) {
    StoredFields fields;
    list_fields(fields, const_cast<T&>(content));  // writing changes nothing
    return fields.take_written();
  } else if constexpr (std::convertible_to<const T&, Value>) {
    return content;
  } else if constexpr (requires { typename T::period; }) {
    return content.count();
  } else if constexpr (requires { content.has_value(); }) {
    return content ? to_stored(*content) : Value();
  } else if constexpr (requires { content.begin()->second; }) {
    Value::Map fields;
    for (const auto& [name, item] : content) fields.emplace_back(name, to_stored(item));
    return fields;
  } else {
    Value::List items;
    for (const auto& item : content) items.push_back(to_stored(item));
    return items;
  }
}

template <typename T>
bool from_stored(const Value& value, T& content) {
  if constexpr (StoredRecord<T>) {
    if (!value.is_map()) return false;
    StoredFields fields(value);
    list_fields(fields, content);
  } else if constexpr (std::same_as<T, bool>) {
    if (value.kind() != Value::Kind::boolean) return false;
    content = value.as_boolean();
  } else if constexpr (std::integral<T>) {
    if (!value.is_integer() || !std::in_range<T>(value.as_integer())) return false;
    content = static_cast<T>(value.as_integer());
  } else if constexpr (std::same_as<T, double>) {  // JSON has no way to write NaN
    content = value.kind() == Value::Kind::real ? value.as_real() : std::nan("");
  } else if constexpr (std::same_as<T, std::string>) {
    if (!value.is_string()) return false;
    content = value.as_string();
  } else if constexpr (requires { typename T::period; }) {
    if (!value.is_integer()) return false;
    content = T(value.as_integer());
  } else if constexpr (requires { content.has_value(); }) {
    typename T::value_type held{};
    if (!from_stored(value, held)) return false;
    content = std::move(held);
  } else if constexpr (requires { typename T::mapped_type; }) {
    if (!value.is_map()) return false;
    for (const auto& [name, stored] : value.as_map()) {
      typename T::mapped_type item{};
      if (from_stored(stored, item)) content[name] = std::move(item);
    }
  } else {
    if (!value.is_list()) return false;
    for (const Value& stored : value.as_list()) {
      typename T::value_type item{};
      if (from_stored(stored, item)) content.insert(content.end(), std::move(item));
    }
  }
  return true;
}

}  // namespace faultrig
