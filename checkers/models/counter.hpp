// A counter: add n (also increment and decrement; nil is 1); read -> n. A read of nil saw the
// initial value: the counter did not exist yet.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/models/model.hpp"

namespace faultrig {

class CounterModel : public AccumulatingModel {
 public:
  struct Command {
    bool is_read;
    std::int64_t amount;  // the amount added, or the value read
    friend bool operator==(const Command&, const Command&) = default;
  };

  // An `initial` of nil means 0.
  explicit CounterModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command& command) const { return command.is_read || command.amount == 0; }
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  // Returns the counter's value in this state.
  std::int64_t part_in(ModelState state, std::uint32_t) const { return counts_[state]; }
  // Returns a single part, the sum.
  ObjectParts parts() const;
  // Appends to `accesses` the value that the command read, or the amount that it adds.
  void add_accesses(const Command& command, std::vector<PartAccess>& accesses) const;
  std::size_t bytes() const { return counts_.size() * 64; }

 private:
  ModelState number_of(std::int64_t count);

  std::unordered_map<std::int64_t, ModelState> numbers_;
  std::vector<std::int64_t> counts_;
  ModelState initial_;
};

static_assert(Model<CounterModel>);

}  // namespace faultrig
