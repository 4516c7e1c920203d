// Checks sequential consistency: whether the operations have a legal order that respects each
// process's own order, regardless of real time (Lamport 1979, "How to make a multiprocessor
// computer that correctly executes multiprocess programs"). Two objects can each be consistent and
// still contradict each other, so one search holds the states of all keys.
//
// The search is depth-first over (position of each process, state of each object), and visits no
// configuration twice. A legal pure operation is placed at once. Otherwise the earliest invocation
// is tried first, which leads straight through a linearizable history. Cost: NP-complete (Gibbons
// and Korach 1997); bounded by the limits.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "checkers/linearizability/configuration_set.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

class ProgramOrderSearch {
 public:
  // The intervals of each object, with the object's own model. Both must outlive the search.
  struct Object {
    AnyModel* model;
    std::span<const Interval> intervals;
  };

  ProgramOrderSearch(std::vector<Object> objects, SearchLimits limits)
      : objects_(std::move(objects)),
        limits_(std::move(limits)),
        programs_(programs_of(objects_)),
        words_(1 + (programs_.size() + objects_.size() + 1) / 2, 0),
        seen_(words_.size(), limits_.bytes) {
    words_[0] = 1;  // a configuration's first word is never 0
    for (std::size_t i = 0; i < objects_.size(); ++i) set_state(i, objects_[i].model->initial());
    for (const auto& program : programs_) {
      for (const Step& step : program) left_ += step.interval->is_certain() ? 1 : 0;
    }
  }

  // Runs the search. SearchEnd::linearizable here means sequentially consistent.
  SearchResult run() {
    place_pure_operations();
    enter();
    for (std::uint64_t turn = 0; left_ > 0 && !frames_.empty(); ++turn) {
      if (turn % 1024 == 0) update_model_bytes();
      if (steps_ > limits_.steps) return finish(SearchEnd::steps_spent);
      if (bytes() > limits_.bytes) return finish(SearchEnd::memory_spent);
      if (limits_.stop.stop_requested()) return finish(SearchEnd::stopped);
      Frame& frame = frames_.back();
      if (frame.next == frame.candidates.size()) {
        frames_.pop_back();
        if (!frames_.empty()) restore(frames_.back());
        continue;
      }
      place(frame.candidates[frame.next++]);
      place_pure_operations();
      switch (seen_.insert(words_)) {
        case ConfigurationSet::Insertion::added:
          enter();
          break;
        case ConfigurationSet::Insertion::known:
          restore(frames_.back());
          break;
        case ConfigurationSet::Insertion::full:
          return finish(SearchEnd::memory_spent);
      }
    }
    return finish(left_ == 0 ? SearchEnd::linearizable : SearchEnd::impossible);
  }

 private:
  struct Step {
    std::size_t object;
    const Interval* interval;
  };
  using Program = std::vector<Step>;
  struct Frame {
    std::vector<std::uint64_t> words;
    std::size_t left;
    std::vector<std::uint32_t> candidates;  // processes
    std::size_t next = 0;
  };

  // Groups the operations of all objects by process, each group in order of invocation.
  static std::vector<Program> programs_of(const std::vector<Object>& objects) {
    std::map<ProcessId, Program> programs;
    for (std::size_t i = 0; i < objects.size(); ++i) {
      for (const Interval& interval : objects[i].intervals) {
        programs[interval.operation->process].push_back({i, &interval});
      }
    }
    std::vector<Program> result;
    for (auto& [process, program] : programs) {
      std::sort(program.begin(), program.end(), [](const Step& a, const Step& b) {
        return a.interval->invoked_at < b.interval->invoked_at;
      });
      result.push_back(std::move(program));
    }
    return result;
  }

  // Returns a 32-bit entry of the current configuration. The processes' positions come first, and
  // then the objects' states.
  std::uint32_t get(std::size_t index) const {
    return static_cast<std::uint32_t>(words_[1 + index / 2] >> (index % 2 * 32));
  }
  // Overwrites an entry of the current configuration: a process's position or an object's state.
  void set(std::size_t index, std::uint32_t value) {
    std::uint64_t& word = words_[1 + index / 2];
    const std::size_t shift = index % 2 * 32;
    word = (word & ~(std::uint64_t{0xFFFFFFFF} << shift)) | (std::uint64_t{value} << shift);
  }
  ModelState state(std::size_t object) const { return get(programs_.size() + object); }
  void set_state(std::size_t object, ModelState state) { set(programs_.size() + object, state); }

  // Returns the process's first operation that is not ordered yet, or nullptr if it has none left.
  const Step* next_of(std::size_t process) const {
    const std::uint32_t at = get(process);
    return at < programs_[process].size() ? &programs_[process][at] : nullptr;
  }
  // Returns the object's state after the step without applying it; nullopt if it is illegal.
  std::optional<ModelState> after(const Step& step) {
    ++steps_;
    return objects_[step.object].model->step(state(step.object), step.interval->command);
  }
  // Applies the process's next operation, which must be legal, and advances the process past it.
  void place(std::size_t process) {
    const Step& step = *next_of(process);
    set_state(step.object, *after(step));
    set(process, get(process) + 1);
    left_ -= step.interval->is_certain() ? 1 : 0;
  }
  // Advances every process past its next read-only operations, for as long as they are legal.
  void place_pure_operations() {
    for (bool again = true; again;) {
      again = false;
      for (std::size_t process = 0; process < programs_.size(); ++process) {
        for (const Step* step = next_of(process); step != nullptr; step = next_of(process)) {
          const bool is_pure = objects_[step->object].model->is_pure(step->interval->command);
          if (!is_pure || !after(*step)) break;
          place(process);
          again = true;
        }
      }
    }
  }
  // Pushes a frame for the current configuration, with the processes whose next step is legal.
  void enter() {
    constexpr std::size_t words_a_step = 16;
    steps_ += words_.size() / words_a_step;
    Frame frame{words_, left_, {}, 0};
    for (std::uint32_t process = 0; process < programs_.size(); ++process) {
      const Step* step = next_of(process);
      if (step != nullptr && after(*step)) frame.candidates.push_back(process);
    }
    std::sort(frame.candidates.begin(), frame.candidates.end(),
              [&](std::uint32_t a, std::uint32_t b) {
                return next_of(a)->interval->invoked_at < next_of(b)->interval->invoked_at;
              });
    frames_.push_back(std::move(frame));
  }
  // Backtracks to the configuration that was saved in `frame`.
  void restore(const Frame& frame) {
    words_ = frame.words;
    left_ = frame.left;
  }
  SearchResult finish(SearchEnd end) const {
    SearchResult result;
    result.end = end;
    result.steps = steps_;
    result.configurations = seen_.size();
    result.bytes = bytes();
    return result;
  }
  // Estimates the memory of the visited set, the search stack and the models.
  std::size_t bytes() const {
    const std::size_t frame = sizeof(Frame) + words_.size() * 8 + programs_.size() * 4;
    return seen_.peak_bytes() + frames_.size() * frame + model_bytes_;
  }
  // Updates `model_bytes_`. It is called rarely, since there may be thousands of models.
  void update_model_bytes() {
    model_bytes_ = 0;
    for (const Object& object : objects_) model_bytes_ += object.model->bytes();
  }

  std::vector<Object> objects_;
  SearchLimits limits_;
  std::vector<Program> programs_;
  std::vector<std::uint64_t> words_;
  ConfigurationSet seen_;
  std::vector<Frame> frames_;
  std::size_t left_ = 0;  // certain operations not placed
  std::size_t model_bytes_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace faultrig
