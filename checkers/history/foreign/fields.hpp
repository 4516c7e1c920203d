// Interprets one map of another tool's history as an event, or as a record of a whole operation.
//
// The fields are first collected by meaning, which follows from their names (vocabulary.hpp). If a
// name is ambiguous, its value decides: "call" is a time or the name of a method, and "response" is
// the end time if the file has no other, and otherwise the result. The request and the response may
// be nested maps (input, output). Unused fields are passed on to the caller. Cost: linear in the
// fields.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/foreign/times.hpp"
#include "checkers/history/foreign/vocabulary.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// The content of one map, independent of what the tool calls its fields. It points into that map.
struct ToldFields {
  // A record describes a whole operation, and an event only its invocation or completion.
  enum class Shape : std::uint8_t { event, record, neither };
  // A field that was not used.
  struct Rest {
    const std::string* name;
    const Value* value;
    bool may_matter;  // false if it is only informational, or duplicates another field
  };

  Shape shape = Shape::neither;
  Half half = Half::unsaid;  // whether an event is an invocation or a completion
  Ending ending = Ending::unsaid;
  bool is_certain = false;  // the outcome comes from the event's type, as in Jepsen
  std::string odd_word;     // the outcome if it was not recognized; otherwise empty
  std::string refusal;      // an uncontradicted claim of no effect, like "aborted"; or empty
  std::string odd_time;     // the text of a time field that could not be parsed, or empty
  std::string f;            // empty if absent
  Value process;            // nil if absent
  Value place;              // the node that got the request; nil if absent
  Value call_id;            // links an invocation to its completion; nil if absent
  std::optional<Value> key;
  bool has_key_parts = false;  // the key is composite: a map of several fields by name
  Value argument;              // [from, to] for a cas
  bool has_argument = false;   // false if no field holds an argument
  Value answer;                // the result
  bool has_answer = false;     // false if no field holds a result
  std::optional<ToldTime> time;
  std::optional<ToldTime> start;
  std::optional<ToldTime> end;
  std::optional<ToldTime> duration;
  std::int64_t index = -1;
  std::optional<std::string> error;
  std::vector<Rest> rest;
};

// Interprets the maps of one file in order. Earlier maps help to resolve ambiguous field names.
class FieldReader {
 public:
  // Interprets `map`, which must be a map and outlive the result.
  ToldFields read(const Value& map);

 private:
  FieldMeanings meanings_;
  bool has_halves_ = false;    // an earlier map was an invocation or a completion
  bool has_real_end_ = false;  // an earlier record had an unambiguous field for its end time
};

// Returns whether the map describes a whole operation, as opposed to one event.
bool is_record(const Value& map);

// The best field found so far for one FieldKind. The pointers are null if there is none.
struct FieldSlot {
  const std::string* name = nullptr;
  const Value* value = nullptr;
  std::uint8_t rank = 255;  // see FieldMeaning::rank
};

// A field such as `type` or `kind`, whose value may name an operation, an outcome or an event type.
struct FieldLabel {
  const std::string* name;
  const Value* value;
  bool may_be_operation;
};

bool is_one_of_names(std::string_view word, std::initializer_list<std::string_view> names);

// Sorts the fields of one map by meaning, before they are interpreted together. It keeps the best
// field of each kind, all labels and keys, and the times and outcomes. It points into the map.
class GatheredFields {
 public:
  GatheredFields(FieldMeanings& meanings, ToldFields& told) : meanings_(meanings), told_(told) {}

  // Whether a map is the outermost one, a nested request or a nested response.
  enum class Part : std::uint8_t { whole, asked, answered };

  // Records each field of the map under the meaning of its name, descending into a nested request
  // or response. `part` says which of these the map itself is.
  void gather(const Value& map, Part part);
  const Value* value_of(FieldKind kind) const { return slot(kind).value; }
  const FieldSlot& slot(FieldKind kind) const { return slots_[static_cast<std::size_t>(kind)]; }
  // Returns whether the map has a field of this kind, even one whose value is nil.
  bool is_there(FieldKind kind) const { return is_there_[static_cast<std::size_t>(kind)]; }
  // Records an ambiguous field like "response" as the operation's result, and not as its end time.
  // Requires that `late_answer` is set.
  void take_late_answer() { offer(*late_name_, *late_answer, {FieldKind::answer, 1}); }
  // Files the "old value" field, if any, under `kind`: it is the expected value of a cas, and the
  // result of any other operation.
  void take_old_value(FieldKind kind);
  // Records whether an outcome field claims, or denies, that the operation had no effect.
  void hear(const std::string& name, const Value& value, FieldKind kind);

  std::vector<FieldLabel> labels;
  std::vector<std::pair<const std::string*, const Value*>> keys;
  const Value* late_answer = nullptr;  // a field like "response": the result or the end time
  Ending trouble = Ending::unsaid;     // the outcome that error fields imply
  bool is_refusal_denied = false;      // some field says that the outcome is unknown

 private:
  // Records the field as unused, in ToldFields::rest.
  void leave(const std::string& name, const Value& value, bool may_matter);
  // Keeps the field if it outranks the current one of its kind. The loser counts as unused.
  void offer(const std::string& name, const Value& value, FieldMeaning meaning);
  // Returns whether a nested map describes a request, like {"op": "put", "key": "k", "value": 1}.
  // If its field is itself called a value (`is_itself`), it must have a key and at most a value.
  bool speaks(const Value& map, bool is_itself);
  // Returns whether a nested map describes a response, and is not just the returned value.
  bool tells(const Value& map);
  // Records a field as a timestamp or duration. A value that is not a time may count as a nested
  // request or response, an operation name or a success flag; otherwise the field is unused.
  void take_time(const std::string& name, const Value& value, FieldMeaning meaning);
  // Updates the operation's outcome and error text from a status, error or "found" field. A status
  // that is a string is only added to `labels`, to be interpreted later.
  void take_outcome(const std::string& name, const Value& value, FieldMeaning meaning);
  // Records a field as a candidate for the operation's value, or descends into it if it is a nested
  // request. An argument list with one element is unwrapped.
  void take_value(const std::string& name, const Value& value, FieldMeaning meaning);
  // Records a field as a candidate for the operation's result, or descends into it if it is a
  // nested response. A field that could also be the end time is set aside in `late_answer`.
  void take_answer(const std::string& name, const Value& value, FieldMeaning meaning);
  // Files a non-nil field under its meaning, descending into a nested request or response.
  void take(const std::string& name, const Value& value, FieldMeaning meaning);

  FieldMeanings& meanings_;
  ToldFields& told_;
  std::array<FieldSlot, field_kinds> slots_;
  std::array<bool, field_kinds> is_there_{};
  const std::string* late_name_ = nullptr;
  std::pair<const std::string*, const Value*> old_value_{nullptr, nullptr};
};

}  // namespace faultrig
