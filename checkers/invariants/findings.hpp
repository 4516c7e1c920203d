// What the checkers of this room have in common: they look at one object after the other, name
// single elements that are wrong, count the rest, and put it all in one verdict.
//
// Invalid as soon as there is a finding; else unknown when something was left open (a history that
// tests nothing, values of a wrong shape, a spent budget); else valid. Cost: a finding is put into
// words only while it is among the first of its property.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/history/value.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

// The operations on one key, in order of invocation. They point into the history.
struct ObjectOperations {
  std::optional<Value> key;
  std::vector<const Operation*> operations;
};

// In order of key. Linear, and logarithmic in the number of keys.
std::vector<ObjectOperations> objects_of(const History& history);

// "2.5 ms", "1.204 s".
std::string short_time(Duration duration);
// "2.5 ms later"; "after that" where the history has no times.
std::string how_much_later(const Operation& told, Duration later);
// The node that answered, else the process: "n3", "process 3".
std::string who_answered(const Operation& operation);
// "1 read", "3 reads".
std::string count_of(std::uint64_t count, std::string_view noun);

// Whether a read belongs to the final reads of its run, which come when faults are healed and
// replicas had time to agree: its input is "final". What such a read says is the last word of the
// node that answered it.
bool is_final_read(const Operation& read);

// A copy of a read whose output shows only `element`, as often as it does.
Operation projected_on(const Operation& read, const Value& element);

// A finding in the making; members as in BrokenProperties::Finding.
struct Told {
  std::string words;
  std::vector<Operation> operations;
  std::string versions = {};
};

class PropertyFindings {
 public:
  using Finding = BrokenProperties::Finding;
  static constexpr std::size_t kept_of_each = 8;

  // One operation of a finding, by which all findings of the property are summed up: "all 1691 were
  // acknowledged by n1 between 19.012 s and 31.998 s". It must outlive the findings.
  struct Mark {
    std::string_view what;       // "were acknowledged by"
    const Operation* operation;  // nullptr: none
  };
  // `make` gives a Told, or a pair of its words and operations.
  template <typename Make>
  void add(std::string_view property, const std::optional<Value>& key, Make make, Mark mark = {}) {
    Group& group = group_of(property);
    if (mark.operation != nullptr) take(group, mark);
    if (group.count++ >= kept_of_each) return;
    keep(group, key, make());
  }
  // What the verdict cannot be sure of; the first few are told.
  void leave_open(std::string reason);
  void reads_are_projected() { reads_are_projected_ = true; }
  // See BrokenProperties::stands_alone_for.
  void stand_alone_for(std::string checker) { stand_alone_for_ = std::move(checker); }

  std::uint64_t count(std::string_view property) const;
  // Findings in the order in which their property was first added.
  Verdict verdict(std::string checker, std::string procedure,
                  std::vector<std::pair<std::string, std::string>> statistics) &&;

 private:
  struct Group {
    std::string property;
    std::uint64_t count = 0;
    std::vector<Finding> kept;
    std::string_view mark;  // what the operations below have in common
    std::map<std::string, std::uint64_t> nodes;
    const Operation* first = nullptr;  // by their answers
    const Operation* last = nullptr;
  };
  static void take(Group& group, const Mark& mark);
  static std::uint64_t marked_in(const Group& group);
  // "all 7 were acknowledged by n1 ...", or "3 of these 7 ...".
  static std::string marks_of(const Group& group);
  Group& group_of(std::string_view property);
  static void keep(Group& group, const std::optional<Value>& key, Told told);
  // What checkers give that know of no versions.
  static void keep(Group& group, const std::optional<Value>& key,
                   std::pair<std::string, std::vector<Operation>> told) {
    keep(group, key, Told{std::move(told.first), std::move(told.second)});
  }

  std::vector<Group> groups_;
  std::vector<std::string> open_;
  std::uint64_t left_open_ = 0;
  bool reads_are_projected_ = false;
  std::string stand_alone_for_;
};

// Numbers 0, 1, 2 ... for the elements of one object, so that what is known of each is a vector's
// place. Small integers, which is what nearly every workload writes, are looked up in a table and
// not hashed: the whole reads of a set look up many times more elements than there are operations.
// Cost: constant a look-up; memory in proportion to the elements and the limit of the table.

class ElementNumbers {
 public:
  static constexpr std::uint32_t none = static_cast<std::uint32_t>(-1);

  // Integers of [0, table_limit) are in the table, which grows up to that size as they come.
  explicit ElementNumbers(std::size_t table_limit) : table_limit_(table_limit) {}

  std::uint32_t number_of(const Value& element) {
    std::uint32_t& number = place_of(element);
    if (number == none) {
      number = static_cast<std::uint32_t>(elements_.size());
      elements_.push_back(element);
    }
    return number;
  }
  const Value& element(std::uint32_t number) const { return elements_[number]; }
  std::size_t size() const { return elements_.size(); }

 private:
  std::uint32_t& place_of(const Value& element) {
    if (!element.is_integer() || element.as_integer() < 0 ||
        static_cast<std::size_t>(element.as_integer()) >= table_limit_) {
      return hashed_.try_emplace(element, none).first->second;
    }
    const auto at = static_cast<std::size_t>(element.as_integer());
    if (at >= table_.size()) {
      table_.resize(std::min(table_limit_, std::max<std::size_t>(64, at * 2 + 1)), none);
    }
    return table_[at];
  }

  std::size_t table_limit_;
  std::vector<std::uint32_t> table_;
  std::unordered_map<Value, std::uint32_t> hashed_;
  std::vector<Value> elements_;
};

}  // namespace faultrig
