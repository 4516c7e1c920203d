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

// One number for a whole simulated run, folded over (time, node, effect): two runs with one digest
// did the same things in the same order. A digest, not a proof: 64 bits, not cryptographic.

class TraceDigest {
 public:
  void fold(std::uint64_t word) {
    state_ = (state_ ^ word) * 0x9e3779b97f4a7c15ULL;
    state_ ^= state_ >> 29;
  }
  // Eight bytes a step; the length takes part, so that "a" "b" and "ab" differ.
  void fold(std::string_view bytes) {
    fold(static_cast<std::uint64_t>(bytes.size()));
    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): it reads exactly eight bytes.
    for (; bytes.size() >= 8; bytes.remove_prefix(8)) fold(word_at<std::uint64_t>(bytes.data()));
    if (!bytes.empty()) fold(few_bytes(bytes.data(), bytes.size()));
  }
  void fold(const Value& value);
  void fold(const Message& message);
  // `nodes`: Start::nodes, by whose places a node names its peers in short. An effect counts the
  // same in either form.
  void fold(const Effect& effect, const std::vector<NodeName>& nodes = {});
  std::uint64_t value() const { return state_; }
  // Sixteen hexadecimal digits.
  std::string text() const;

 private:
  std::uint64_t state_ = 0xcbf29ce484222325ULL;
};

// Why two runs of one seed differ: both are recorded step by step and draw by draw, and compared.
//
// A node that iterates over a hashed container, looks at an address or at a real clock gives other
// effects for the same input; the step at which that happens first names it. A draw that differs
// while all steps before agree names a stream of chance that something else disturbed. Cost: 24
// bytes a step, 16 a draw.
// Implemented in double_run.cpp.

// One step of a node, as digests.
struct StepTrace {
  std::chrono::nanoseconds at{};
  std::uint32_t node = 0;
  std::uint64_t input = 0;
  std::uint64_t effects = 0;
  friend bool operator==(const StepTrace&, const StepTrace&) = default;
};

class RunTrace final : public DrawLog {
 public:
  void on_step(const StepTrace& step) { steps_.push_back(step); }
  void on_fork(std::uint64_t parent, std::string_view name, std::uint64_t child) override;
  void on_draw(std::uint64_t stream, std::uint64_t value) override;

  const std::vector<StepTrace>& steps() const { return steps_; }

  // Empty when the runs are the same. Otherwise the first step and the first draw that differ, in
  // words: "step 4711, node n2 at 1.203 s: the same input, other effects".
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
  std::map<std::uint64_t, std::string> names_;  // of streams: "run/node n2/0"
};

std::string first_difference(const RunTrace& a, const RunTrace& b);

}  // namespace faultrig::sim
