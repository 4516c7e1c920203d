#include "harness/generators/combinators.hpp"

#include <algorithm>

#include "harness/generators/wrapper.hpp"

namespace faultrig {
namespace {

constexpr Duration extension = std::chrono::milliseconds(50);

class TimeLimit final : public Wrapper {
 public:
  TimeLimit(Duration limit, GeneratorPtr inner, Duration more, std::function<bool()> is_missing)
      : Wrapper(std::move(inner)),
        limit_(limit),
        span_{std::nullopt, more},
        is_missing_(std::move(is_missing)) {}

  Offer offer(const GeneratorContext& context) override {
    after_ = span_;
    if (after_.ends && context.now >= *after_.ends && !extend(context.now)) return Exhausted{};
    Offer offer = inner().offer(context);
    if (std::holds_alternative<Exhausted>(offer)) return offer;
    const auto* offered = std::get_if<OfferedOperation>(&offer);
    if (!after_.ends) after_.ends = (offered ? offered->time : context.now) + limit_;
    if (*after_.ends <= context.now) return Exhausted{};
    if (offered != nullptr && offered->time < *after_.ends) return offer;
    // What is too late is no end: what comes next may be sooner, since workers get free.
    span_ = after_;
    const auto* pending = std::get_if<Pending>(&offer);
    return Pending{earlier(pending ? pending->wake : std::nullopt, span_.ends)};
  }
  void take() override {
    span_ = after_;
    Wrapper::take();
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<TimeLimit>(*this); }

 private:
  struct Span {
    std::optional<Time> ends;  // empty before the first operation
    Duration more{};           // that may be added
  };

  // Whether there is time again.
  bool extend(Time now) {
    if (after_.more <= Duration::zero() || !is_missing_()) return false;
    const Duration longer = std::min(after_.more, now - *after_.ends + extension);
    after_ = {*after_.ends + longer, after_.more - longer};
    return now < *after_.ends;
  }

  Duration limit_;
  Span span_;
  Span after_;  // once the operation on offer is taken
  std::function<bool()> is_missing_;
};

class Resumable final : public Generator {
 public:
  explicit Resumable(GeneratorPtr inner)
      : inner_(std::make_shared<GeneratorPtr>(std::move(inner))) {}

  Offer offer(const GeneratorContext& context) override { return inner_->offer(context); }
  void take() override { inner_->take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    inner_->update(context, event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Resumable>(*this); }

 private:
  std::shared_ptr<GeneratorPtr> inner_;
};

}  // namespace

GeneratorPtr resumable(GeneratorPtr inner) { return std::make_unique<Resumable>(std::move(inner)); }

GeneratorPtr time_limit(Duration limit, GeneratorPtr inner) {
  return time_limit(limit, std::move(inner), Duration::zero(), {});
}

GeneratorPtr time_limit(Duration limit, GeneratorPtr inner, Duration more,
                        std::function<bool()> is_missing) {
  return std::make_unique<TimeLimit>(limit, std::move(inner), more, std::move(is_missing));
}

}  // namespace faultrig
