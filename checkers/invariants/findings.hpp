// Shared parts of the invariant checkers. Each checker examines one key at a time, describes the
// first few violations of each property, counts the rest, and combines them into one verdict.
//
// The verdict is invalid if there is any finding. Otherwise it is unknown if something could not be
// decided (a history that tests nothing, malformed values, an exhausted budget), and else valid.
// Cost: only the findings that are kept are formatted.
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

// Groups the operations by key, sorted by key. Cost: O(n log keys).
std::vector<ObjectOperations> objects_of(const History& history);

// Formats a duration: "2.5 ms", "1.204 s".
std::string short_time(Duration duration);
// Formats a delay as "2.5 ms later", or as "after that" if the operation's history has no times.
std::string how_much_later(const Operation& told, Duration later);
// Returns the operation's node, or its process if the node is unknown: "n3", "process 3".
std::string who_answered(const Operation& operation);
// Returns a count with its noun: "1 read", "3 reads".
std::string count_of(std::uint64_t count, std::string_view noun);

// Returns whether this is a final read, which has the input "final". Final reads are made after
// faults are healed and replicas have had time to converge, so they show a node's final state.
bool is_final_read(const Operation& read);

// Returns a copy of a read whose output keeps only the occurrences of `element`.
Operation projected_on(const Operation& read, const Value& element);

// The description of a finding and the operations that prove it. See BrokenProperties::Finding.
struct Told {
  std::string words;
  std::vector<Operation> operations;
  std::string versions = {};
};

// Collects a checker's violations by property, such as "lost", and turns them into a verdict.
class PropertyFindings {
 public:
  using Finding = BrokenProperties::Finding;
  static constexpr std::size_t kept_of_each = 8;  // findings described for each property

  // A representative operation of a finding, used to summarize all findings of a property: "all
  // 1691 were acknowledged by n1 between 19.012 s and 31.998 s". It must outlive the findings.
  struct Mark {
    std::string_view what;       // "were acknowledged by"
    const Operation* operation;  // nullptr: none
  };
  // Counts a violation of `property`. `make` is called only if the finding is kept, and returns a
  // `Told` or a pair of text and operations.
  template <typename Make>
  void add(std::string_view property, const std::optional<Value>& key, Make make, Mark mark = {}) {
    Group& group = group_of(property);
    if (mark.operation != nullptr) take(group, mark);
    if (group.count++ >= kept_of_each) return;
    keep(group, key, make());
  }
  // Records a reason why the verdict cannot be valid, only unknown. The first few are reported.
  void leave_open(std::string reason);
  // Declares that the reads in findings show only the relevant element (see `projected_on`).
  void reads_are_projected() { reads_are_projected_ = true; }
  // Declares that the operations of each finding fail `checker` on their own, so that reports can
  // draw them as a test case.
  void stand_alone_for(std::string checker) { stand_alone_for_ = std::move(checker); }

  std::uint64_t count(std::string_view property) const;
  // Builds the verdict. Findings appear in the order in which their property was first added.
  Verdict verdict(std::string checker, std::string procedure,
                  std::vector<std::pair<std::string, std::string>> statistics) &&;

 private:
  struct Group {
    std::string property;
    std::uint64_t count = 0;
    std::vector<Finding> kept;
    std::string_view mark;  // what the operations below have in common
    std::map<std::string, std::uint64_t> nodes;
    const Operation* first = nullptr;  // the first and last marked operations, by completion
    const Operation* last = nullptr;
  };
  // Adds the marked operation to the group's counts by node and to its range of time.
  static void take(Group& group, const Mark& mark);
  // Returns how many of the group's findings came with a representative operation (a Mark).
  static std::uint64_t marked_in(const Group& group);
  // Returns the summary of a group: "all 7 were acknowledged by n1 ...", or "3 of these 7 ...".
  static std::string marks_of(const Group& group);
  // Returns the findings of this property, adding an empty group if there are none yet.
  Group& group_of(std::string_view property);
  // Stores a finding for the report, with its operations sorted by invocation and deduplicated.
  static void keep(Group& group, const std::optional<Value>& key, Told told);
  // Stores a finding for the report, given only its description and its operations.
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

// Assigns dense numbers 0, 1, 2 ... to the elements of one object, for use as vector indices.
//
// Small integers, which nearly every workload writes, are looked up in a table without hashing,
// because the reads of a set contain far more elements than there are operations. Cost: constant
// for each lookup; memory is linear in the elements and the table's limit.
class ElementNumbers {
 public:
  static constexpr std::uint32_t none = static_cast<std::uint32_t>(-1);

  // Integers in [0, table_limit) use the table, which grows on demand.
  explicit ElementNumbers(std::size_t table_limit) : table_limit_(table_limit) {}

  // Returns the element's dense number, and assigns the next one if the element is new.
  std::uint32_t number_of(const Value& element) {
    std::uint32_t& number = slot_for(element);
    if (number == none) {
      number = static_cast<std::uint32_t>(elements_.size());
      elements_.push_back(element);
    }
    return number;
  }
  const Value& element(std::uint32_t number) const { return elements_[number]; }
  std::size_t size() const { return elements_.size(); }

 private:
  // Returns the entry that holds the element's number, creating it as `none` if necessary.
  std::uint32_t& slot_for(const Value& element) {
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
