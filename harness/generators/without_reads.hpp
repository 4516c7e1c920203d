// Leaves the reads out of a random load, by drawing again whenever it offers one.
#pragma once

#include <memory>
#include <utility>

#include "harness/generators/generator.hpp"

namespace faultrig {

class WithoutReads final : public Generator {
 public:
  explicit WithoutReads(GeneratorPtr load) : load_(std::move(load)) {}

  // Returns the wrapped generator's first offer that is not a read, or Exhausted after 1,000 reads.
  Offer offer(const GeneratorContext& context) override {
    constexpr int max_draws = 1'000;
    for (int draw = 0; draw < max_draws; ++draw) {
      Offer offer = load_.offer(context);
      const auto* const operation = std::get_if<OfferedOperation>(&offer);
      if (operation == nullptr || operation->f != "read") return offer;
    }
    return Exhausted{};
  }
  // Commits the wrapped generator to the operation that it offered last.
  void take() override { load_.take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    load_.update(context, event);
  }
  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<WithoutReads>(*this);
  }

 private:
  GeneratorPtr load_;
};

}  // namespace faultrig
