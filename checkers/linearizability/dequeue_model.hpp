// The object that queue_by_dequeues.hpp searches: a queue whose enqueues are known beforehand with
// their times, so that only dequeues happen to it. A state says which enqueues were taken.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/linearizability/patience.hpp"
#include "checkers/models/model.hpp"
#include "checkers/models/sequence_table.hpp"

namespace faultrig {

struct KnownEnqueue {
  std::uint32_t value;
  std::int64_t invoked_at;
  std::int64_t completed_at;  // Operation::never when unknown
  std::uint32_t interval;     // its number in the history; none for what was there at first
};

class DequeueModel : public AccumulatingModel {
 public:
  enum class Kind : std::uint8_t { take, take_unknown, saw_empty };
  struct Command {
    Kind kind;
    std::uint32_t value;
    friend bool operator==(const Command&, const Command&) = default;
  };
  // An enqueue that a dequeue takes, and the state afterwards.
  struct Taken {
    std::uint32_t enqueue;
    std::uint32_t unknown_used;  // dequeues, with this one
    ModelState state;
  };

  // `unknown_dequeues`: their invocations, ascending.
  DequeueModel(std::vector<KnownEnqueue> enqueues, std::vector<std::int64_t> unknown_dequeues,
               bool is_ever_empty, SearchPatience patience);

  const std::vector<KnownEnqueue>& enqueues() const { return enqueues_; }
  // In order of completion, the unknown ones last, in order of invocation.
  std::optional<Taken> take(ModelState state, const Command& command, std::int64_t invoked_at,
                            std::int64_t deadline);
  std::optional<ModelState> step_within(ModelState state, const Command& command,
                                        std::int64_t invoked_at, std::int64_t deadline);

  // Whether it matters when a dequeue began, beside when it ended.
  bool cares_when() const { return is_ever_empty_; }
  ModelState initial() const { return initial_; }
  bool is_pure(const Command& command) const { return command.kind == Kind::saw_empty; }
  std::size_t bytes() const { return states_.bytes(); }

  // Asked of models of histories only.
  Command compile(const Operation& operation);
  std::optional<ModelState> step(ModelState state, const Command& command);
  std::string refusal(ModelState, const Command&) const { return ""; }
  std::string describe(ModelState) const { return ""; }

 private:
  // How a state is kept: the time before which nothing more can be (two halves; 0 where it does not
  // matter), how many unknown dequeues were used, how many enqueues were taken without a gap, and
  // the numbers of those taken beyond.
  struct Content {
    std::int64_t now = 0;
    std::uint32_t unknown_used = 0;
    std::uint32_t gone = 0;
    std::vector<std::uint32_t> beyond;
  };
  Content content(ModelState state) const;
  ModelState number_of(Content content);
  // The first end among the enqueues that are left.
  std::int64_t first_end(std::uint32_t gone) const {
    return gone < certain_ ? enqueues_[gone].completed_at : Operation::never;
  }
  std::optional<std::uint32_t> first_that_may_leave(const Content& content, std::uint32_t value,
                                                    std::int64_t before) const;

  std::vector<KnownEnqueue> enqueues_;
  std::uint32_t certain_ = 0;                // how many of them surely happened
  std::vector<std::int64_t> earliest_from_;  // invocation among certain ones from here on
  std::vector<std::int64_t> unknown_dequeues_;
  bool is_ever_empty_;
  SearchPatience patience_;
  SequenceTable states_;
  ModelState initial_;
};

static_assert(Model<DequeueModel>);

}  // namespace faultrig
