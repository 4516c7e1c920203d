// Finds what another tool's file leaves ambiguous, and offers the alternative readings.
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

// Fields that were not used, and what they might mean all the same.
//
// A field that is the same in every event says nothing. One that differs is named in a warning,
// whatever it is. It may change the verdict only if its name is unknown and it could tell objects
// apart: short values, of which some come again (a trace id never does). Memory: those values.

class OpenFields {
 public:
  struct Unheard {
    std::string name;
    const std::unordered_map<std::int64_t, Value>* values;  // by number of the event
  };

  // `event`: its number. `is_known`: the name is, and what it means changes nothing.
  void add(std::int64_t event, const std::string& name, const Value& value, bool is_known);
  // They joined the events of operations, and say nothing more.
  void forget_ids();
  bool empty() const { return fields_.empty(); }
  // Names of those that differ from event to event, in quotes, with commas; empty for none.
  std::string differing() const;
  void warn_of_differing(const std::string& source, std::vector<std::string>& warnings) const;
  // The names of those that hold a version or a condition, which a plain register ignores.
  std::vector<std::string> versions() const;
  // Those whose names nobody knows. They live as long as this.
  std::vector<Unheard> unheard() const;
  // The fields among these that may name an object.
  std::vector<Unheard> possible_keys() const;

 private:
  struct Field {
    Value first;
    bool differs = false;
    bool is_known = false;
    std::unordered_map<std::int64_t, Value> values;  // of unknown names
  };
  std::map<std::string, Field> fields_;
};

// What another program's file leaves open, as other readings of its history (other_reading.hpp):
//
//   a field that was not used and could name the object      the same operations on several objects
//   a completed read that does not say what came back        the read claims nothing
//   no completed read, or no write, tells a value            nobody can check it
//   a write that does not say what it wrote                  nobody can call it wrong
//   an outcome like "aborted", outside of Jepsen's types     nothing was done; nobody knows
//   an outcome in a word that nobody here knows              it was done
//   times tell another order than lines that may be right    the order of the lines
//   an excerpt does not show what its objects held before    nobody can call it wrong
//
// Cost: linear, and nothing where all is clear.

struct ForeignDoubts {
  FoundOrder order;
  bool is_beginning_known = true;   // false: an excerpt, and nobody knows what the objects held
  bool may_have_other_keys = true;  // false: the user said what the keys are
  // Another order that the file may mean: places by number of the event; empty for none.
  std::vector<std::int64_t> other_places;
  std::string other_order;  // in words
  std::string refusal;      // the first word that says that nothing was done; empty for none
};

// `events` as they became the history, which has an operation for each invocation, in order.
void add_doubts(const ForeignDoubts& doubts, const std::vector<ForeignEvent>& events,
                const OpenFields& open, History& history);

}  // namespace faultrig
