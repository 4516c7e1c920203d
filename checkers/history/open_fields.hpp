// Fields that were not used, and what they might mean all the same.
//
// A field that is the same in every event says nothing. One that differs is named in a warning,
// whatever it is. It may change the verdict only if its name is unknown and it could tell objects
// apart: short values, of which some come again (a trace id never does). Memory: those values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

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

}  // namespace faultrig
