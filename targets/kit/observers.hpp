// Helpers for the observers that check the invariants of a simulated cluster.
#pragma once

#include <fmt/format.h>

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/node/simulated_target.hpp"

namespace faultrig {

// The first violation of each property, in the order of discovery. The parts of an observer share
// one instance.
class Findings {
 public:
  // Records the violation, unless its property has been reported before.
  void report(Violation violation) {
    if (reported_.insert(violation.property).second) violations_.push_back(std::move(violation));
  }
  // Records a violation of `property`, unless that property has been reported before.
  void report(std::string property, std::string what, std::vector<std::string> circumstances = {}) {
    report({std::move(property), std::move(what), std::move(circumstances)});
  }
  // Returns whether a violation of this property has been recorded.
  bool has(const std::string& property) const { return reported_.contains(property); }
  const std::vector<Violation>& violations() const { return violations_; }

 private:
  std::vector<Violation> violations_;
  std::set<std::string> reported_;
};

// Returns a formattable form of `part`: its name(), else its to_string(), else the value itself.
template <typename T>
auto in_words(const T& part) {
  if constexpr (requires { part.name(); }) {
    return part.name();
  } else if constexpr (requires { part.to_string(); }) {
    return part.to_string();
  } else {
    return part;
  }
}

// Returns `text` with each {} replaced by the next part, as in "{} drops {} of key {}".
template <typename... Parts>
std::string tell(std::string_view text, const Parts&... parts) {
  return fmt::format(fmt::runtime(text), in_words(parts)...);
}

// Adds a violation of `property` to `findings` unless it has one. Its message is `text` with each
// {} replaced by the next part.
template <typename... Parts>
void report(Findings& findings, std::string property, std::vector<std::string> circumstances,
            std::string_view text, const Parts&... parts) {
  findings.report(std::move(property), tell(text, parts...), std::move(circumstances));
}

// A base for observers that check only node states and ignore clients. A subclass implements
// after_step() and reports violations to findings_.
class StepObserver : public ClusterObserver {
 public:
  void on_request(const Message&) override {}
  void on_reply(const Message&) override {}
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 protected:
  Findings findings_;
};

}  // namespace faultrig
