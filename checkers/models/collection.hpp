// The models of queues and stacks.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/models/model.hpp"
#include "checkers/models/sequence_table.hpp"

namespace faultrig {

// The base of queues and stacks, which differ only in which value a removal returns. Each inserted
// value can be removed once.
//
// An output of nil means that the collection was empty. A removal with an unknown outcome took the
// next value, found nothing, or never happened.
//
// Dropping all operations on one element keeps a history linearizable: without the element, every
// other result in the linearization, including "empty", is still right. (An unknown removal that
// took the element then never happened.)
class CollectionModel : public AccumulatingModel {
 public:
  enum class Kind : std::uint8_t { insert, remove, remove_whatever, saw_empty };
  struct Command {
    Kind kind;
    std::uint32_t value;
    friend bool operator==(const Command&, const Command&) = default;
  };
  // The names of the model, its operations and its object.
  struct Words {
    std::string_view model;   // "fifo-queue"
    std::string_view insert;  // "enqueue"
    std::string_view remove;  // "dequeue"
    std::string_view thing;   // "queue"
  };

  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  bool is_pure(const Command& command) const { return command.kind == Kind::saw_empty; }
  // Returns the interned value that the command inserts or removes; nullopt for a removal that
  // found nothing or has an unknown outcome.
  std::optional<std::uint32_t> element(const Command& command) const;
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  // Returns the interned numbers of the values in a state.
  const SequenceTable::Sequence& content(ModelState state) const { return states_.content(state); }
  std::size_t bytes() const { return values_.bytes() + states_.bytes(); }

 protected:
  // `initial` is nil for an empty collection, or a list of values in order of insertion.
  CollectionModel(Words words, const Value& initial, bool is_sorted);

  SequenceTable states_;  // sequences of numbers from values_

 private:
  Words words_;
  ValueTable values_;
  ModelState initial_;
};

// A FIFO queue: enqueue v; dequeue -> v, or nil if it was empty. Implemented in fifo_queue.cpp.
class FifoQueueModel : public CollectionModel {
 public:
  explicit FifoQueueModel(const Value& initial)
      : CollectionModel({"fifo-queue", "enqueue", "dequeue", "queue"}, initial, false) {}
  std::optional<ModelState> step(ModelState state, const Command& command);
};

static_assert(Model<FifoQueueModel>);

// A stack: push v; pop -> v, or nil if it was empty. The last value of a state is the top.
// Implemented in stack.cpp.
class StackModel : public CollectionModel {
 public:
  explicit StackModel(const Value& initial)
      : CollectionModel({"stack", "push", "pop", "stack"}, initial, false) {}
  std::optional<ModelState> step(ModelState state, const Command& command);
};

static_assert(Model<StackModel>);

// A queue without an order (a bag): enqueue v; dequeue -> any value it holds, or nil if it was
// empty. A state is the sorted content. Implemented in unordered_queue.cpp.
//
// A dequeue with an unknown outcome takes the first value in that order. This is as good as taking
// any, since its only use is to let a later dequeue find the queue empty, and then every value must
// go. (Take a linearization in which unknown dequeues took other values. Move each to just before
// the next dequeue that finds the queue empty, or drop it if there is none. Its value stays longer,
// which hinders no dequeue of another value, and at that point the queue holds exactly the values
// that they took.)
class UnorderedQueueModel : public CollectionModel {
 public:
  explicit UnorderedQueueModel(const Value& initial)
      : CollectionModel({"unordered-queue", "enqueue", "dequeue", "queue"}, initial, true) {}
  std::optional<ModelState> step(ModelState state, const Command& command);
};

static_assert(Model<UnorderedQueueModel>);

}  // namespace faultrig
