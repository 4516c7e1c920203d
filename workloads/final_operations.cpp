#include "workloads/final_operations.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/generators/combinators.hpp"
#include "workloads/on_event.hpp"

namespace faultrig {
namespace {

constexpr Duration pause_after_failure = std::chrono::milliseconds(100);

using SharedPhase = std::shared_ptr<const FinalPhase>;

class FinalOperations final : public Generator {
 public:
  explicit FinalOperations(SharedPhase phase) : phase_(std::move(phase)) {}

  Offer offer(const GeneratorContext& context) override {
    if (!has_begun_) begin(context);
    if (context.now >= deadline_ || all_done()) return Exhausted{};
    const Plan* soonest = nullptr;
    OfferedOperation operation;
    for (WorkerId worker : context.free.clients()) {
      const Plan& plan = plans_.at(worker);
      if (plan.next >= plan.steps.size()) continue;
      const Time at = std::max(context.now, plan.not_before);
      if (soonest != nullptr && operation.time <= at) continue;
      soonest = &plan;
      operation.worker = worker;
      operation.time = at;
    }
    if (soonest == nullptr) return Pending{};
    const OperationSpec& step = soonest->steps[soonest->next];
    operation.f = step.f;
    operation.key = step.key;
    operation.value = step.value;
    return operation;
  }
  void take() override { has_begun_ = true; }

  void update(const GeneratorContext&, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    const auto plan = plans_.find(happened.worker);
    if (event.type == EventType::invoke || plan == plans_.end()) return;
    if (event.type != EventType::ok) {
      plan->second.not_before = event.time + pause_after_failure;
    } else if (phase_->is_done(event)) {
      ++plan->second.next;
    }
  }
  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<FinalOperations>(*this);
  }

 private:
  struct Plan {
    std::vector<OperationSpec> steps;
    std::size_t next = 0;  // index of the step it is at
    Time not_before{};
  };

  void begin(const GeneratorContext& context) {
    const Time first = context.now + phase_->quiet;
    deadline_ = first + phase_->patience;
    const Workers workers = context.all.clients();
    for (std::size_t i = 0; i < workers.size(); ++i) {
      plans_[workers[i]] = {phase_->steps(i, workers.size()), 0, first};
    }
  }

  bool all_done() const {
    return std::all_of(plans_.begin(), plans_.end(), [](const auto& entry) {
      return entry.second.next >= entry.second.steps.size();
    });
  }

  SharedPhase phase_;
  bool has_begun_ = false;  // with its first operation; until then every offer begins it anew
  Time deadline_{};
  std::map<WorkerId, Plan> plans_;
};

// Finds out first when the nodes are at rest, where the run does not know.
class AtRest final : public Generator {
 public:
  explicit AtRest(SharedPhase phase) : phase_(std::move(phase)) {}
  Offer offer(const GeneratorContext& context) override {
    if (inner_ == nullptr && has_to_settle(*phase_, context)) {
      inner_ = settle_before(phase_, context);
    } else if (inner_ == nullptr) {
      inner_ = std::make_unique<FinalOperations>(phase_);
    }
    return inner_.offer(context);
  }
  void take() override { inner_.take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    inner_.update(context, event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<AtRest>(*this); }

 private:
  SharedPhase phase_;
  GeneratorPtr inner_;  // nullptr before it is first asked
};

}  // namespace

GeneratorPtr final_operations(FinalPhase phase) {
  return std::make_unique<AtRest>(std::make_shared<const FinalPhase>(std::move(phase)));
}

GeneratorPtr final_reads_repeated_on_disagreement(FinalPhase phase, Duration deadline) {
  const auto values = std::make_shared<std::set<Value>>();
  FinalPhase again;
  again.steps = [values, steps = phase.steps](std::size_t place, std::size_t workers) {
    return values->size() > 1 ? steps(place, workers) : std::vector<OperationSpec>();
  };
  again.quiet = deadline;
  again.patience = phase.patience;
  const auto note_value = [values](const GeneratorEvent& happened) {
    if (happened.event.type == EventType::ok) values->insert(happened.event.value);
  };
  return phases({std::make_unique<OnEvent>(final_operations(std::move(phase)), note_value),
                 final_operations(std::move(again))});
}

GeneratorPtr probe_with(OperationSpec operation) {
  FinalPhase phase;
  phase.steps = [operation = std::move(operation)](std::size_t, std::size_t) {
    return std::vector<OperationSpec>{operation};
  };
  phase.patience = std::chrono::hours(24);
  return final_operations(std::move(phase));
}

}  // namespace faultrig
