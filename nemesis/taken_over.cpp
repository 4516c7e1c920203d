#include "nemesis/taken_over.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "nemesis/fault.hpp"

namespace faultrig {
namespace {

class TakenOver final : public Generator {
 public:
  TakenOver(GeneratorPtr schedule, NextSchedule next)
      : schedule_(std::move(schedule)), next_(std::move(next)) {}

  Offer offer(const GeneratorContext& context) override {
    if (!context.free.contains(nemesis_worker)) return Pending{};
    if (std::optional<GeneratorPtr> next = next_(context.now))
      go_on_with(std::move(*next), context);
    while (true) {
      Offer offer = schedule_.offer(context);
      auto* const operation = std::get_if<OfferedOperation>(&offer);
      if (std::holds_alternative<Exhausted>(offer)) {
        schedule_ = nullptr;
        return Pending{context.now + next_schedule_poll_interval};
      }
      if (operation == nullptr) return offer;
      if (inherited_ > 0 && is_past(*operation)) {
        schedule_.take();
        continue;
      }
      // What is offered is executed without another question.
      if (operation->time > context.now + next_schedule_poll_interval) {
        return Pending{context.now + next_schedule_poll_interval};
      }
      asked_at_ = context.now;
      offered_ = {operation->f, fault_order_from(operation->value).slot};
      return offer;
    }
  }

  void take() override {
    const auto& [f, slot] = offered_;
    if (f == begin_faults) begun_ = asked_at_;
    if (f.starts_with("start-")) started_.push_back({slot, true});
    if (f.starts_with("stop-")) {
      const auto open = std::ranges::find_if(
          started_, [&](const Started& one) { return one.is_open && one.slot == slot; });
      if (open != started_.end()) open->is_open = false;
    }
    schedule_.take();
  }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    schedule_.update(context, event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<TakenOver>(*this); }

 private:
  struct Started {
    std::string slot;
    bool is_open = false;
  };

  // Its times count from when faults could begin.
  void go_on_with(GeneratorPtr schedule, const GeneratorContext& context) {
    schedule_ = std::move(schedule);
    inherited_ = started_.size();
    passed_over_.clear();
    if (!begun_ || schedule_ == nullptr) return;
    GeneratorContext then = context;
    then.now = *begun_;
    if (std::holds_alternative<OfferedOperation>(schedule_.offer(then))) schedule_.take();
  }

  // Whether it is about a fault that came without this schedule and is over. One that is still in
  // force is known by another name.
  bool is_past(OfferedOperation& operation) {
    FaultOrder order = fault_order_from(operation.value);
    if (operation.f.starts_with("start-")) {
      if (passed_over_.size() == inherited_) return false;
      passed_over_.emplace(order.slot, passed_over_.size());
      return true;
    }
    const auto place = passed_over_.find(order.slot);
    if (place == passed_over_.end()) return false;
    const Started& fault = started_[place->second];
    if (!fault.is_open) return true;
    operation.value = Value::map({{"slot", fault.slot}});
    return false;
  }

  GeneratorPtr schedule_;
  NextSchedule next_;
  std::optional<Time> begun_;
  std::vector<Started> started_;
  std::size_t inherited_ = 0;                       // of them, when this schedule took over
  std::map<std::string, std::size_t> passed_over_;  // its slots for these -> places in started_
  // The operation on offer:
  Time asked_at_{};
  std::pair<std::string, std::string> offered_;  // f, slot
};

}  // namespace

GeneratorPtr replaceable_schedule(GeneratorPtr schedule, NextSchedule next) {
  return std::make_unique<TakenOver>(std::move(schedule), std::move(next));
}

}  // namespace faultrig
