// Reseeds the random streams in the middle of a run: what was drawn before stays as it was, and
// from a moment on every stream draws what another seed would have given.
//
// Idea: streams are spread over nodes, disks and clients, each with a copy of its own. All of them
// report their draws (harness/random.hpp), so that is where a draw can be turned into another.
#pragma once

#include <cstdint>
#include <string_view>

#include "checkers/history/event.hpp"
#include "harness/random.hpp"

namespace faultrig {

class RngReseeding final : public DrawLog {
 public:
  // Nothing turns before `turn` is called.
  RngReseeding() = default;
  // By itself, once `clock` shows `at`. `then` is told of all draws, unless it is nullptr. Both are
  // borrowed.
  RngReseeding(const Time& clock, Time at, std::uint64_t seed, DrawLog* then)
      : clock_(&clock), at_(at), seed_(seed), then_(then) {}

  void turn(std::uint64_t seed) {
    seed_ = seed;
    clock_ = &at_;
  }
  std::uint64_t turned(std::uint64_t stream, std::uint64_t value) const override {
    const bool has_turned = clock_ != nullptr && *clock_ >= at_;
    return has_turned ? mix64(value ^ mix64(stream ^ mix64(seed_))) : value;
  }

  void on_fork(std::uint64_t parent, std::string_view name, std::uint64_t child) override {
    if (then_ != nullptr) then_->on_fork(parent, name, child);
  }
  void on_draw(std::uint64_t stream, std::uint64_t value) override {
    if (then_ != nullptr) then_->on_draw(stream, value);
  }

 private:
  const Time* clock_ = nullptr;
  Time at_{};
  std::uint64_t seed_ = 0;
  DrawLog* then_ = nullptr;
};

}  // namespace faultrig
