// Limits a generator to its first operations, so that a test ends.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "harness/generators/generator.hpp"

namespace faultrig {

class Limited final : public Generator {
 public:
  Limited(std::int64_t count, GeneratorPtr inner) : left_(count), inner_(std::move(inner)) {}
  Offer offer(const GeneratorContext& context) override {
    if (left_ == 0) return Exhausted{};
    return inner_.offer(context);
  }
  void take() override {
    --left_;
    inner_.take();
  }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    inner_.update(context, event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Limited>(*this); }

 private:
  std::int64_t left_;
  GeneratorPtr inner_;
};

inline GeneratorPtr limit(std::int64_t count, GeneratorPtr inner) {
  return std::make_unique<Limited>(count, std::move(inner));
}

}  // namespace faultrig
