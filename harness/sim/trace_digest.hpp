// One number for a whole simulated run, folded over (time, node, effect): two runs with one digest
// did the same things in the same order. A digest, not a proof: 64 bits, not cryptographic.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/short_text.hpp"
#include "harness/node/node.hpp"

namespace faultrig::sim {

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

}  // namespace faultrig::sim
