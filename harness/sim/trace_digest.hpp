// Checks that a simulation is deterministic: a digest of each run, and a comparison of two runs
// that differ.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/short_text.hpp"
#include "harness/node/node.hpp"
#include "harness/random.hpp"

namespace faultrig::sim {

// A running hash of every (time, node, effect) in a simulated run. Runs with equal digests almost
// certainly did the same things in the same order. It has 64 bits, and is not cryptographic.
class TraceDigest {
 public:
  // Mixes the argument into the running hash, as do all overloads.
  void fold(std::uint64_t word) {
    state_ = (state_ ^ word) * 0x9e3779b97f4a7c15ULL;
    state_ ^= state_ >> 29;
  }
  // Hashes eight bytes at a time, and the length, so that "a" "b" differs from "ab".
  void fold(std::string_view bytes) {
    fold(static_cast<std::uint64_t>(bytes.size()));
    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): it reads exactly eight bytes.
    for (; bytes.size() >= 8; bytes.remove_prefix(8)) fold(word_at<std::uint64_t>(bytes.data()));
    if (!bytes.empty()) fold(load_bytes(bytes.data(), bytes.size()));
  }
  void fold(const Value& value);
  void fold(const Message& message);
  // Mixes a node's effect into the running hash. `nodes` is Start::nodes, which resolves the
  // indices in a PeerSendEffect. The fast and the ordinary form of an effect hash equally.
  void fold(const Effect& effect, const std::vector<NodeName>& nodes = {});
  std::uint64_t value() const { return state_; }
  // Sixteen hexadecimal digits.
  std::string text() const;

 private:
  std::uint64_t state_ = 0xcbf29ce484222325ULL;
};

// One step of a node, as digests.
struct StepTrace {
  std::chrono::nanoseconds at{};
  std::uint32_t node = 0;
  std::uint64_t input = 0;
  std::uint64_t effects = 0;
  friend bool operator==(const StepTrace&, const StepTrace&) = default;
};

// Records every step and random draw of a run, to find out why two runs with one seed differ.
//
// A node that depends on hash order, on addresses or on a real clock gives different effects for
// the same input, and the first such step identifies it. If a draw differs while all earlier steps
// agree, something else has used that random stream.
//
// Cost: 32 bytes for each step, and 16 for each draw. Implemented in double_run.cpp.
class RunTrace final : public DrawLog {
 public:
  void on_step(const StepTrace& step) { steps_.push_back(step); }
  void on_fork(std::uint64_t parent, std::string_view name, std::uint64_t child) override;
  void on_draw(std::uint64_t stream, std::uint64_t value) override;

  const std::vector<StepTrace>& steps() const { return steps_; }

  friend std::string first_difference(const RunTrace& a, const RunTrace& b);

 private:
  struct Draw {
    std::uint64_t stream = 0;
    std::uint64_t value = 0;
    friend bool operator==(const Draw&, const Draw&) = default;
  };
  std::string name_of(std::uint64_t stream) const;

  std::vector<StepTrace> steps_;
  std::vector<Draw> draws_;
  std::map<std::uint64_t, std::string> names_;  // the streams' names, such as "run/node n2/0"
};

// Describes the first step and the first draw that differ, as in "first step that differs: step
// 4711, node n2 at 1.203000 s: a different input". Returns "" if the runs are identical.
std::string first_difference(const RunTrace& a, const RunTrace& b);

}  // namespace faultrig::sim
