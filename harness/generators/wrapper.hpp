// What combinators share: wrapping one inner generator, and choosing the soonest offer of several.
// Internal to harness/generators.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "harness/generators/generator.hpp"

namespace faultrig {

// The base of a combinator with one inner generator, to which it forwards `take` and `update`.
class Wrapper : public Generator {
 public:
  explicit Wrapper(GeneratorPtr inner) : inner_(std::move(inner)) {}
  // Commits the wrapped generator to the operation that it offered last.
  void take() override { inner_.take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    inner_.update(context, event);
  }

 protected:
  GeneratorPtr& inner() { return inner_; }

 private:
  GeneratorPtr inner_;
};

// Returns the earlier of two times, where nullopt means never.
std::optional<Time> earlier(std::optional<Time> a, std::optional<Time> b);

// Picks the earliest operation among the offers of several generators. Ties are broken uniformly at
// random.
class Soonest {
 public:
  explicit Soonest(Random* random) : random_(random) {}
  // Returns true if the generator cannot beat the best offer so far, and so need not be polled.
  bool may_skip(const GeneratorPtr& generator) const {
    return best_ && generator.quiet_until() > best_->time;
  }
  // Considers an offer, and returns true if it is now the best one.
  bool add(Offer&& offer);
  // Returns the earliest operation, or Pending if some generator wakes before then and so might
  // still offer an earlier one.
  Offer answer() &&;

 private:
  Random* random_;
  std::optional<OfferedOperation> best_;
  std::uint64_t equals_ = 0;  // the number of offers tied for earliest
  bool is_pending_ = false;
  std::optional<Time> wake_;
};

}  // namespace faultrig
