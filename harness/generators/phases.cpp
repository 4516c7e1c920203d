#include "harness/generators/combinators.hpp"

#include <algorithm>

#include "harness/generators/basics.hpp"
#include "harness/generators/wrapper.hpp"

namespace faultrig {
namespace {

class Synchronize final : public Wrapper {
 public:
  using Wrapper::Wrapper;
  Offer offer(const GeneratorContext& context) override {
    if (!has_begun_ && context.free.size() < context.all.size()) return Pending{};
    has_begun_ = true;
    return inner().offer(context);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Synchronize>(*this); }

 private:
  bool has_begun_ = false;
};

class UntilOk final : public Wrapper {
 public:
  using Wrapper::Wrapper;
  Offer offer(const GeneratorContext& context) override {
    if (is_done_) return Exhausted{};
    Offer offer = inner().offer(context);
    if (const auto* offered = std::get_if<OfferedOperation>(&offer)) asked_ = offered->worker;
    return offer;
  }
  void take() override {
    busy_.push_back(asked_);
    Wrapper::take();
  }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    const auto own = std::find(busy_.begin(), busy_.end(), event.worker);
    if (own != busy_.end() && event.event.type != EventType::invoke) {
      busy_.erase(own);
      is_done_ = is_done_ || event.event.type == EventType::ok;
    }
    Wrapper::update(context, event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<UntilOk>(*this); }

 private:
  std::vector<WorkerId> busy_;  // with an operation of ours in flight
  WorkerId asked_ = 0;          // the operation on offer
  bool is_done_ = false;
};

}  // namespace

GeneratorPtr synchronize(GeneratorPtr inner) {
  return std::make_unique<Synchronize>(std::move(inner));
}

GeneratorPtr phases(std::vector<GeneratorPtr> parts) {
  for (GeneratorPtr& part : parts) part = synchronize(std::move(part));
  return sequence(std::move(parts));
}

GeneratorPtr until_ok(GeneratorPtr inner) { return std::make_unique<UntilOk>(std::move(inner)); }

}  // namespace faultrig
