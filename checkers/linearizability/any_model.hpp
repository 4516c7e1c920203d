// A model that is chosen at run time; checkers/models/model.hpp says what each function means.
//
// All that checks objects is written for this one type, so it is compiled once and not for each
// model. A command travels as plain words, which only its model can read (model_behind.hpp).
// Cost: a virtual call a step, some nanoseconds.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/linearizability/fast/collection_operation.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

// Models that fast/ has a procedure for.
enum class CollectionKind { none, fifo_queue, stack, unordered_queue, list, set };

class AnyModel {
 public:
  struct Command {
    std::array<std::uint64_t, 2> words;
    // Whether two commands of one model are the same.
    friend bool operator==(const Command&, const Command&) = default;
  };

  virtual ~AnyModel() = default;
  virtual Command compile(const Operation& operation) = 0;
  virtual ModelState initial() const = 0;
  virtual std::optional<ModelState> step(ModelState state, const Command& command) = 0;
  // A step of an object that knows of time. The operation began at `invoked_at`, and some unplaced
  // operation ends at `deadline`. Others just take the step.
  virtual std::optional<ModelState> step_within(ModelState state, const Command& command,
                                                std::int64_t invoked_at, std::int64_t deadline) = 0;
  // Whether such an object tells equal operations apart by when they began.
  virtual bool cares_when() const = 0;
  virtual bool is_pure(const Command& command) const = 0;
  virtual bool is_blind(const Command& command) const = 0;
  virtual bool remembers_only_last_write() const = 0;
  virtual std::optional<ModelState> observed(const Command& command) const = 0;
  virtual std::optional<ModelState> written(const Command& command) const = 0;
  virtual std::optional<std::uint32_t> element(const Command& command) const = 0;
  virtual std::string refusal(ModelState state, const Command& command) const = 0;
  virtual std::string describe(ModelState state) const = 0;
  virtual std::size_t bytes() const = 0;

  // The state in which a look that saw "anything but" is impossible; nothing for all others.
  virtual std::optional<ModelState> excluded(const Command& command) const = 0;
  // For a register that is appended to: the number of what a command appends, and the value that
  // such a number or a state stands for.
  virtual std::optional<ModelState> appended(const Command& command) const = 0;
  virtual const Value& value_of(ModelState state) const = 0;
  // What is wrong with answers that could be read only in part; asked when all are compiled.
  virtual std::string complaint() const = 0;

  // Asked when all commands are compiled.
  virtual ObjectParts parts() const = 0;
  // For those objects: appends what a command does to each part.
  virtual void add_accesses(const Command& command, std::vector<PartAccess>& accesses) const = 0;
  // What a part that is written holds.
  virtual std::int64_t part_in(ModelState state, std::uint32_t part) const = 0;

  virtual CollectionKind collection() const = 0;
  // For collections: whether it starts empty, and a command without its interval.
  virtual bool starts_empty() const = 0;
  // For collections: the numbers of the values that a state holds. Valid until the model is asked
  // to step or compile.
  virtual std::span<const std::uint32_t> contents(ModelState state) const = 0;
  virtual CollectionOperation as_collection(const Command& command) const = 0;
};

// Throws ModelMismatch for an initial value that the model cannot have.
using ModelMaker = std::unique_ptr<AnyModel> (*)(const std::string& name, const Value& initial);

// Makes models of one kind.
struct ModelFactory {
  std::string name;  // of a script: its file
  Value initial;
  ModelMaker make;

  std::unique_ptr<AnyModel> fresh() const { return make(name, initial); }
};

}  // namespace faultrig
