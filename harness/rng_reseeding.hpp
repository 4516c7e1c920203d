// Reseeds all random streams in the middle of a run, so that the run branches at that point.
// Earlier draws are unchanged.
//
// Nodes, disks and clients each own their streams, so these cannot be reseeded directly. But every
// draw passes through a DrawLog (harness/random.hpp), which can replace its value.
#pragma once

#include <cstdint>
#include <string_view>

#include "checkers/history/event.hpp"
#include "harness/random.hpp"

namespace faultrig {

class RngReseeding final : public DrawLog {
 public:
  // Changes no draws until `reseed` is called.
  RngReseeding() = default;
  // Reseeds automatically once `clock` reaches `at`. All draws are forwarded to `then`, unless it
  // is null. `clock` and `then` must outlive this.
  RngReseeding(const Time& clock, Time at, std::uint64_t seed, DrawLog* then)
      : clock_(&clock), at_(at), seed_(seed), then_(then) {}

  // Reseeds all streams now.
  void reseed(std::uint64_t seed) {
    seed_ = seed;
    clock_ = &at_;
  }
  // Returns a random draw unchanged before the time of reseeding, and mixed with the new seed after
  // it.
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
