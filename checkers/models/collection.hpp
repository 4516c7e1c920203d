// The models of queues and stacks.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/models/model.hpp"
#include "checkers/models/sequence_table.hpp"

namespace faultrig {

// What queues and stacks share: values go in, come out once, and an empty one says so. They differ
// only in which value comes out.
//
// An output of nil is "was empty". A removal whose outcome is unknown took whatever was its turn,
// or found nothing, or never happened.
//
// Leaving out all that is about one element keeps a history linearizable: take its linearization
// and leave the element out; what comes out before or after it, and when it is empty, stays right.
// (An unknown removal that took the element then never happened.)

class CollectionModel : public AccumulatingModel {
 public:
  enum class Kind : std::uint8_t { insert, remove, remove_whatever, saw_empty };
  struct Command {
    Kind kind;
    std::uint32_t value;
    friend bool operator==(const Command&, const Command&) = default;
  };
  // How this collection calls its operations.
  struct Words {
    std::string_view model;   // "fifo-queue"
    std::string_view insert;  // "enqueue"
    std::string_view remove;  // "dequeue"
    std::string_view thing;   // "queue"
  };

  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  bool is_pure(const Command& command) const { return command.kind == Kind::saw_empty; }
  std::optional<std::uint32_t> element(const Command& command) const;
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  // Numbers of the values that a state holds.
  const SequenceTable::Sequence& content(ModelState state) const { return states_.content(state); }
  std::size_t bytes() const { return values_.bytes() + states_.bytes(); }

 protected:
  // `initial`: nil for empty, or a list of values, the first in first.
  CollectionModel(Words words, const Value& initial, bool is_sorted);

  SequenceTable states_;  // of numbers of values

 private:
  Words words_;
  ValueTable values_;
  ModelState initial_;
};

// A queue: what went in first comes out first. enqueue v; dequeue -> v, or nil when it was empty.
// Implemented in fifo_queue.cpp.

class FifoQueueModel : public CollectionModel {
 public:
  explicit FifoQueueModel(const Value& initial)
      : CollectionModel({"fifo-queue", "enqueue", "dequeue", "queue"}, initial, false) {}
  std::optional<ModelState> step(ModelState state, const Command& command);
};

static_assert(Model<FifoQueueModel>);

// A stack: what went in last comes out first. push v; pop -> v, or nil when it was empty. The last
// value of a state is the top.
// Implemented in stack.cpp.

class StackModel : public CollectionModel {
 public:
  explicit StackModel(const Value& initial)
      : CollectionModel({"stack", "push", "pop", "stack"}, initial, false) {}
  std::optional<ModelState> step(ModelState state, const Command& command);
};

static_assert(Model<StackModel>);

// A queue that keeps no order (a bag): enqueue v; dequeue -> any value it holds, or nil when it was
// empty. A state is the sorted content.
//
// A dequeue with unknown outcome takes the first value in that order, which is as good as taking
// any: all it can be good for is to let somebody find the queue empty, and then everything in it
// must go. (Take an order in which unknown dequeues took other values, and move each of them to
// right before the next time that somebody finds the queue empty, or leave it out if nobody does:
// what it took stays a little longer, which hinders no dequeue of another value; and there all that
// is left is exactly what they took.)
// Implemented in unordered_queue.cpp.

class UnorderedQueueModel : public CollectionModel {
 public:
  explicit UnorderedQueueModel(const Value& initial)
      : CollectionModel({"unordered-queue", "enqueue", "dequeue", "queue"}, initial, true) {}
  std::optional<ModelState> step(ModelState state, const Command& command);
};

static_assert(Model<UnorderedQueueModel>);

}  // namespace faultrig
