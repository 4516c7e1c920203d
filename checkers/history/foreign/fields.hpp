// Interprets the fields of one map in another tool's history: collects them by meaning, then
// decides which event they describe.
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

// What one map of another program's history says, whatever it calls its fields: an event, one half
// of an operation, or a record of a whole one.
//
// Names decide (vocabulary.hpp), and where a name may mean two things, what stands there: "call"
// is a time, or the name of a method; "response" is the time of the end where the file has no other
// one, else what came back. What was asked and answered may stand in maps of their own (input,
// output). Fields that were not understood or not needed are handed on. Cost: linear in the fields.

// Points into the map it was read from.
struct ToldFields {
  enum class Shape : std::uint8_t { event, record, neither };
  struct Rest {
    const std::string* name;
    const Value* value;
    bool may_matter;  // false: known to be for people, or said by another field too
  };

  Shape shape = Shape::neither;
  Half half = Half::unsaid;  // of an event
  Ending ending = Ending::unsaid;
  bool is_certain = false;  // the type of an event told its ending, as Jepsen's do
  std::string odd_word;     // an outcome that is in no table
  std::string refusal;      // what says that nothing was done, if nothing says otherwise: "aborted"
  std::string odd_time;     // a text in the place of a time, and none
  std::string f;            // empty: not said
  Value process;            // nil: not said
  Value place;
  Value call_id;
  std::optional<Value> key;
  bool has_key_parts = false;  // the key is a map of them, by the names of their fields
  Value argument;              // of a cas [from, to]
  bool has_argument = false;   // false: no field says what was asked for
  Value answer;
  bool has_answer = false;  // false: no field says what came back
  std::optional<ToldTime> time;
  std::optional<ToldTime> start;
  std::optional<ToldTime> end;
  std::optional<ToldTime> duration;
  std::int64_t index = -1;
  std::optional<std::string> error;
  std::vector<Rest> rest;
};

class FieldReader {
 public:
  // Requires a map, which must outlive the result.
  ToldFields read(const Value& map);

 private:
  FieldMeanings meanings_;
  bool has_halves_ = false;    // some map was the half of an operation
  bool has_real_end_ = false;  // some record calls its end by a name that means nothing else
};

// Whether the map alone tells of a whole operation.
bool is_record(const Value& map);

// The fields of one map by what they mean, before anybody says what they mean together:
// the surest of each kind, labels, keys, and what the map tells of times and
// outcomes. Points into the map. Cost: linear in the fields.

struct FieldSlot {
  const std::string* name = nullptr;
  const Value* value = nullptr;
  std::uint8_t rank = 255;
};

struct FieldLabel {
  const std::string* name;
  const Value* value;
  bool may_be_operation;
};

bool is_one_of_names(std::string_view word, std::initializer_list<std::string_view> names);

class GatheredFields {
 public:
  GatheredFields(FieldMeanings& meanings, ToldFields& told) : meanings_(meanings), told_(told) {}

  enum class Part : std::uint8_t { whole, asked, answered };

  void gather(const Value& map, Part part);
  const Value* value_of(FieldKind kind) const { return slot(kind).value; }
  const FieldSlot& slot(FieldKind kind) const { return slots_[static_cast<std::size_t>(kind)]; }
  bool is_there(FieldKind kind) const { return is_there_[static_cast<std::size_t>(kind)]; }
  void take_late_answer() { offer(*late_name_, *late_answer, {FieldKind::answer, 1}); }
  // What a cas expects; of any other operation what it found there.
  void take_old_value(FieldKind kind);
  // What an outcome says of a refusal.
  void hear(const std::string& name, const Value& value, FieldKind kind);

  std::vector<FieldLabel> labels;
  std::vector<std::pair<const std::string*, const Value*>> keys;
  const Value* late_answer = nullptr;  // which may be the time of the end
  Ending trouble = Ending::unsaid;
  bool is_refusal_denied = false;

 private:
  void leave(const std::string& name, const Value& value, bool may_matter);
  void offer(const std::string& name, const Value& value, FieldMeaning meaning);
  // {"op": "put", "key": "k", "value": 1}: a map whose fields speak of an operation. A map that is
  // itself called a value must clearly be none: it has a key, and at most a value.
  bool speaks(const Value& map, bool is_itself);
  bool tells(const Value& map);
  void take_time(const std::string& name, const Value& value, FieldMeaning meaning);
  void take_outcome(const std::string& name, const Value& value, FieldMeaning meaning);
  void take_value(const std::string& name, const Value& value, FieldMeaning meaning);
  void take_answer(const std::string& name, const Value& value, FieldMeaning meaning);
  void take(const std::string& name, const Value& value, FieldMeaning meaning);

  FieldMeanings& meanings_;
  ToldFields& told_;
  std::array<FieldSlot, field_kinds> slots_;
  std::array<bool, field_kinds> is_there_{};
  const std::string* late_name_ = nullptr;
  std::pair<const std::string*, const Value*> old_value_{nullptr, nullptr};
};

}  // namespace faultrig
