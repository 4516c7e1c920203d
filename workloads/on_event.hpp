// Lets a workload watch its own operations. Unlike a codec, it also sees those without a response.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "harness/generators/generator.hpp"

namespace faultrig {

// Behaves like the generator `inner`, and calls `listener` with each of its events.
class OnEvent final : public Generator {
 public:
  using Listener = std::function<void(const GeneratorEvent&)>;
  OnEvent(GeneratorPtr inner, Listener listener)
      : inner_(std::move(inner)), listener_(std::move(listener)) {}

  Offer offer(const GeneratorContext& context) override { return inner_.offer(context); }
  // Commits the wrapped generator to the operation that it offered last.
  void take() override { inner_.take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& happened) override {
    listener_(happened);
    inner_.update(context, happened);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<OnEvent>(*this); }

 private:
  GeneratorPtr inner_;
  Listener listener_;
};

}  // namespace faultrig
