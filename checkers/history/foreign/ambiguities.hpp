// Finds what is ambiguous in another tool's file, and records the alternative interpretations.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/history/foreign/event.hpp"
#include "checkers/history/foreign/order.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// Tracks the fields that the reader did not use, in case they affect the verdict.
//
// A field that is the same in every event is ignored, and one that varies is named in a warning. It
// can change the verdict only if its name is unknown and it could be a key: its values are short,
// and some of them repeat (a trace id never does). Memory: those values.
class OpenFields {
 public:
  // A field whose name is not in the vocabulary.
  struct Unheard {
    std::string name;
    const std::unordered_map<std::int64_t, Value>* values;  // by number of the event
  };

  // Records an unused field of the event with the number `event`. `is_known` means that the name is
  // recognized, and known not to matter.
  void add(std::int64_t event, const std::string& name, const Value& value, bool is_known);
  // Drops the `id` fields, once they have been used to pair invocations with completions.
  void forget_ids();
  bool empty() const { return fields_.empty(); }
  // Returns the quoted names of the fields that vary, separated by commas; empty if none does.
  std::string differing() const;
  // Appends one warning that names the ignored fields whose values vary between events, if any do.
  void warn_of_differing(const std::string& source, std::vector<std::string>& warnings) const;
  // Returns the names of the fields that hold a version or a condition, which a plain register
  // ignores.
  std::vector<std::string> versions() const;
  // Returns the fields with unknown names. The result points into this object.
  std::vector<Unheard> unheard() const;
  // Returns the unknown fields that could be the key of their operation.
  std::vector<Unheard> possible_keys() const;

 private:
  struct Field {
    Value first;
    bool differs = false;
    bool is_known = false;
    std::unordered_map<std::int64_t, Value> values;  // by event; only if the name is unknown
  };
  std::map<std::string, Field> fields_;
};

// What the reader could not determine about another tool's file.
struct ForeignDoubts {
  FoundOrder order;
  bool is_beginning_known = true;   // false for an excerpt whose initial state is unknown
  bool may_have_other_keys = true;  // false: the user said what the keys are
  // Another possible order of the events, as the position of each by its number. Empty if there is
  // none.
  std::vector<std::int64_t> other_places;
  std::string other_order;  // a description of that order
  std::string refusal;      // the first outcome that claims no effect, like "aborted"; or empty
};

// Attaches an alternative interpretation (other_reading.hpp) to `history` for each ambiguity:
//
//   an unused field could be a key                  the operations are on several objects
//   a completed read has no result                  the read constrains nothing
//   no completed read, or no write, has a value     the history cannot be checked
//   a write has no value                            a violation is uncertain
//   an outcome like "aborted", not a Jepsen type    either fail or info
//   an unrecognized outcome                         it may be ok
//   the times contradict a plausible line order     the order of the lines
//   an excerpt does not show the initial state      a violation is uncertain
//
// `history` must have one operation for each invocation in `events`, in order. Cost: linear, and
// none if nothing is ambiguous.
void add_doubts(const ForeignDoubts& doubts, const std::vector<ForeignEvent>& events,
                const OpenFields& open, History& history);

}  // namespace faultrig
