#include "harness/generators/combinators.hpp"

#include <algorithm>
#include <stdexcept>

#include "harness/generators/wrapper.hpp"

namespace faultrig {
namespace {

class Stagger final : public Wrapper {
 public:
  Stagger(Duration longest, GeneratorPtr inner) : Wrapper(std::move(inner)), longest_(longest) {}

  Offer offer(const GeneratorContext& context) override {
    Offer offer = inner().offer(context);
    if (auto* offered = std::get_if<OfferedOperation>(&offer)) {
      if (next_) offered->time = std::max(offered->time, *next_);
      after_next_ = offered->time + context.random->between(Duration::zero(), longest_);
    }
    return offer;
  }
  void take() override {
    next_ = after_next_;
    Wrapper::take();
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Stagger>(*this); }

 private:
  Duration longest_;
  std::optional<Time> next_;  // empty before the first operation, which is not held back
  Time after_next_{};         // once the operation on offer is taken
};

class Delay final : public Wrapper {
 public:
  Delay(Duration gap, GeneratorPtr inner) : Wrapper(std::move(inner)), gap_(gap) {}

  Offer offer(const GeneratorContext& context) override {
    Offer offer = inner().offer(context);
    if (auto* offered = std::get_if<OfferedOperation>(&offer)) {
      const Time due = next_.value_or(offered->time);
      offered->time = std::max(offered->time, due);
      after_next_ = due + gap_;
    }
    return offer;
  }
  void take() override {
    next_ = after_next_;
    Wrapper::take();
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Delay>(*this); }

 private:
  Duration gap_;
  std::optional<Time> next_;
  Time after_next_{};  // once the operation on offer is taken
};

class Sleep final : public Generator {
 public:
  explicit Sleep(Duration length) : length_(length) {}
  Offer offer(const GeneratorContext& context) override {
    if (!ends_) ends_ = context.now + length_;
    if (context.now >= *ends_) return Exhausted{};
    return Pending{ends_};
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Sleep>(*this); }

 private:
  Duration length_;
  std::optional<Time> ends_;  // empty before it is first asked
};

void check_not_negative(Duration length, const char* who) {
  if (length < Duration::zero()) {
    throw std::logic_error(std::string(who) + " needs a time of 0 or more");
  }
}

}  // namespace

GeneratorPtr stagger(Duration mean, GeneratorPtr inner) {
  check_not_negative(mean, "stagger");
  return std::make_unique<Stagger>(2 * mean, std::move(inner));
}

GeneratorPtr delay(Duration gap, GeneratorPtr inner) {
  check_not_negative(gap, "delay");
  return std::make_unique<Delay>(gap, std::move(inner));
}

GeneratorPtr sleep(Duration length) {
  check_not_negative(length, "sleep");
  return std::make_unique<Sleep>(length);
}

}  // namespace faultrig
