#include "workloads/lock.hpp"

#include <optional>
#include <utility>

#include "checkers/invariants/activity.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

// Far from those of the main phase.
constexpr std::int64_t first_final_lock = 1'000'000;
constexpr std::int64_t first_probed_lock = 2'000'000;

class LockLoad final : public Generator {
 public:
  explicit LockLoad(int locks) : locks_(locks) {}

  Offer offer(const GeneratorContext& context) override {
    const Workers workers = context.free.clients();
    if (workers.empty()) return Pending{};
    Random& random = *context.random;
    OfferedOperation operation;
    operation.worker = random.pick(workers);
    operation.time = context.now;
    operation.value = Value(operation.worker);
    const std::optional<Value> held = held_by(operation.worker);
    // Now and then one that it does not hold, as far as it knows: an acquire that was given up may
    // have come through late.
    const bool releases = held || random.chance({1, 6});
    operation.f = releases ? "release" : "acquire";
    operation.key = held ? *held : Value(random.between(0, locks_ - 1));
    return operation;
  }

  void update(const GeneratorContext&, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    if (event.type == EventType::invoke || happened.worker < 0) return;
    const auto place = static_cast<std::size_t>(happened.worker);
    if (held_.size() <= place) held_.resize(place + 1);
    const bool may_hold =
        event.type == EventType::info || (event.f == "acquire" && event.type == EventType::ok);
    held_[place] = may_hold ? event.key : std::nullopt;
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<LockLoad>(*this); }

 private:
  std::optional<Value> held_by(WorkerId worker) const {
    const auto place = static_cast<std::size_t>(worker);
    return place < held_.size() ? held_[place] : std::nullopt;
  }

  std::int64_t locks_;
  std::vector<std::optional<Value>> held_;  // by worker: what it holds, or may hold
};

// Everybody gets one that nobody has used yet, which is free whatever became of the others.
GeneratorPtr fresh_locks(std::int64_t first, Duration patience) {
  FinalPhase phase;
  phase.steps = [first](std::size_t place, std::size_t) {
    const auto number = static_cast<std::int64_t>(place);
    return std::vector<OperationSpec>{{"acquire", Value(number), Value(first + number)}};
  };
  phase.patience = patience;
  return final_operations(std::move(phase));
}

}  // namespace

Value LockCodec::request(const Invocation& invocation) const {
  return Value::map({{"type", invocation.f},
                     {"key", invocation.key.value_or(Value())},
                     {"owner", invocation.value}});
}

Completion LockCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless(invocation.f + "_ok", *this, invocation, body);
  if (refused) return *refused;
  if (invocation.f == "release") return {Outcome::ok, invocation.value, std::nullopt};
  const Value* token = body.find("token");
  if (token == nullptr || !token->is_integer()) {
    return wrong_shape("acquire_ok with a token, a whole number", body);
  }
  return {Outcome::ok, *token, std::nullopt};
}

WorkloadMaker read_lock_workload(const RunPlan& plan) {
  const Options& options = plan.workload_options;
  expect_workload_options(options, {"locks", "final_reads"});  // `shrink` sets the latter
  return [locks = static_cast<int>(options.integer("locks", 3, 1, 1'000)),
          settings = read_workload_settings(plan, {"acquire", "release"})] {
    Workload workload;
    workload.model = "fenced-lock";
    workload.codec = std::make_unique<LockCodec>();
    workload.main = main_phase(settings, std::make_unique<LockLoad>(locks));
    workload.final = fresh_locks(first_final_lock, settings.settle);
    workload.probe = fresh_locks(first_probed_lock, settings.settle);
    workload.checkers.push_back(make_linearizability_checker(workload.model));
    workload.checkers.push_back(std::make_unique<ActivityChecker>(
        required_kinds(settings, {{"acquire", 1}, {"release", 1}})));
    return workload;
  };
}

}  // namespace faultrig
