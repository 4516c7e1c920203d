#include "harness/generators/combinators.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>

#include "harness/generators/wrapper.hpp"

namespace faultrig {
namespace {

enum class Side : std::uint8_t { clients, nemesis };

GeneratorContext narrowed_to(Side side, const GeneratorContext& context) {
  const bool is_clients = side == Side::clients;
  return {context.now, is_clients ? context.free.clients() : context.free.nemesis(),
          is_clients ? context.all.clients() : context.all.nemesis(), context.random,
          context.facts};
}

Side side_of(const GeneratorEvent& event) {
  return event.worker == nemesis_worker ? Side::nemesis : Side::clients;
}

// Only the clients, and only their events.
class OnClients final : public Wrapper {
 public:
  using Wrapper::Wrapper;
  Offer offer(const GeneratorContext& context) override {
    const GeneratorContext own = narrowed_to(Side::clients, context);
    if (own.all.empty()) return Exhausted{};
    return inner().offer(own);
  }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    if (side_of(event) != Side::clients) return;
    Wrapper::update(narrowed_to(Side::clients, context), event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<OnClients>(*this); }
};

class BothSides final : public Generator {
 public:
  BothSides(GeneratorPtr for_clients, GeneratorPtr for_nemesis)
      : sides_{std::move(for_clients), std::move(for_nemesis)} {}

  Offer offer(const GeneratorContext& context) override {
    Soonest soonest(context.random);
    for (const Side side : {Side::clients, Side::nemesis}) {
      GeneratorPtr& generator = sides_[static_cast<std::size_t>(side)];
      if (generator == nullptr || soonest.may_skip(generator)) continue;
      const GeneratorContext own = narrowed_to(side, context);
      Offer offer = own.all.empty() ? Offer(Exhausted{}) : generator.offer(own);
      if (std::holds_alternative<Exhausted>(offer)) generator = nullptr;
      if (soonest.add(std::move(offer))) chosen_ = side;
    }
    return std::move(soonest).answer();
  }
  void take() override { sides_[static_cast<std::size_t>(chosen_)].take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    const Side side = side_of(event);
    sides_[static_cast<std::size_t>(side)].update(narrowed_to(side, context), event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<BothSides>(*this); }

 private:
  std::array<GeneratorPtr, 2> sides_;  // by Side
  Side chosen_ = Side::clients;        // whose operation is on offer
};

GeneratorContext alone(const GeneratorContext& context, WorkerId worker) {
  return {context.now, context.free.only(worker), context.all.only(worker), context.random,
          context.facts};
}

class EachWorker final : public Generator {
 public:
  explicit EachWorker(GeneratorPtr fresh) : fresh_(std::move(fresh)) {}

  Offer offer(const GeneratorContext& context) override {
    Soonest soonest(context.random);
    for (const WorkerId worker : context.free) {
      GeneratorPtr& own = copy_of(worker);
      if (own == nullptr || soonest.may_skip(own)) continue;
      Offer offer = own.offer(alone(context, worker));
      if (std::holds_alternative<Exhausted>(offer)) own = nullptr;
      if (soonest.add(std::move(offer))) chosen_ = worker;
    }
    Offer offer = std::move(soonest).answer();
    if (std::holds_alternative<Exhausted>(offer) && some_busy_one_goes_on(context)) {
      return Pending{};
    }
    return offer;
  }
  void take() override { copy_of(chosen_).take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    copy_of(event.worker).update(alone(context, event.worker), event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<EachWorker>(*this); }

 private:
  GeneratorPtr& copy_of(WorkerId worker) {
    return copies_.try_emplace(worker, fresh_).first->second;
  }

  // A busy worker may still have operations.
  bool some_busy_one_goes_on(const GeneratorContext& context) {
    return std::any_of(context.all.begin(), context.all.end(), [&](WorkerId worker) {
      return !context.free.contains(worker) && copy_of(worker) != nullptr;
    });
  }

  GeneratorPtr fresh_;
  std::map<WorkerId, GeneratorPtr> copies_;
  WorkerId chosen_ = 0;  // whose operation is on offer
};

}  // namespace

GeneratorPtr clients(GeneratorPtr inner) {
  if (inner == nullptr) return nullptr;
  return std::make_unique<OnClients>(std::move(inner));
}

GeneratorPtr clients_and_nemesis(GeneratorPtr for_clients, GeneratorPtr for_nemesis) {
  return std::make_unique<BothSides>(std::move(for_clients), std::move(for_nemesis));
}

GeneratorPtr each_thread(GeneratorPtr inner) {
  return std::make_unique<EachWorker>(std::move(inner));
}

}  // namespace faultrig
