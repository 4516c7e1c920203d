#include "workloads/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "checkers/invariants/shown.hpp"
#include "harness/generators/run_facts.hpp"
#include "harness/random.hpp"
#include "workloads/workload_keys.hpp"

namespace faultrig {
namespace {

std::optional<Bursts> read_bursts(const Options& options) {
  const Key& keys = declared::any_workload();
  const std::string load = keys.at("load").text(options);
  if (load != "steady" && load != "bursts") {
    throw options.error("load", fmt::format("unknown load `{}`", load), "write steady or bursts");
  }
  const Bursts bursts{keys.at("burst_size").integer(options),
                      keys.at("silence_ms").milliseconds(options)};
  return load == "bursts" ? std::optional(bursts) : std::nullopt;
}

constexpr std::int64_t min_burst_size = 10;
constexpr std::int64_t min_silence_ms = 200;
constexpr Duration gap_after_burst = std::chrono::milliseconds(10);

class InBursts final : public Generator {
 public:
  InBursts(const Bursts& bursts, GeneratorPtr load) : bursts_(bursts), load_(std::move(load)) {}

  Offer offer(const GeneratorContext& context) override {
    const std::size_t faults = context.facts == nullptr ? 0 : context.facts->faults_started;
    if (std::exchange(faults_seen_, faults) != faults) {
      begin_burst(*context.random);
      left_ = std::max(left_, static_cast<std::int64_t>(context.all.size()));
    } else if (left_ <= 0 && has_succeeded_) {
      if (!silent_until_) silent_until_ = context.now + draw_silence(*context.random);
      if (context.now < *silent_until_) return Pending{silent_until_};
      begin_burst(*context.random);
    }
    Offer offer = load_.offer(context);
    if (auto* const operation = std::get_if<OfferedOperation>(&offer)) {
      if (left_ <= 0) operation->time = std::max(operation->time, last_ + gap_after_burst);
      offered_at_ = operation->time;
    }
    return offer;
  }
  void take() override {
    --left_;
    last_ = offered_at_;
    load_.take();
  }
  void update(const GeneratorContext& context, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    if (event.type == EventType::ok && role_of(event.f).changes) has_succeeded_ = true;
    load_.update(context, happened);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<InBursts>(*this); }

 private:
  void begin_burst(Random& rng) {
    left_ = log_uniform(std::min(min_burst_size, bursts_.max_size), bursts_.max_size, rng);
    has_succeeded_ = false;
    silent_until_.reset();
  }
  Duration draw_silence(Random& rng) const {
    const std::int64_t max = bursts_.max_silence.count();
    return std::chrono::milliseconds(log_uniform(std::min(min_silence_ms, max), max, rng));
  }

  Bursts bursts_;
  GeneratorPtr load_;
  std::int64_t left_ = 0;  // operations of this burst
  bool has_succeeded_ = true;
  std::optional<Time> silent_until_ = Time::min();  // the run begins with a burst
  std::size_t faults_seen_ = 0;
  Time last_{}, offered_at_{};
};

}  // namespace

bool compares_final_values(const RunPlan& plan) {
  return (plan.workload == "counter" || plan.workload == "bank") && plan.has_own_system() &&
         plan.convergence.count() > 0 && plan.nodes > 1 && plan.workload_script.empty();
}

WorkloadSettings read_workload_settings(const RunPlan& plan,
                                        const std::vector<std::string>& kinds) {
  return {plan.nodes,
          plan.clients,
          plan.rate,
          plan.settle,
          plan.convergence,
          read_operation_script(plan.workload_script, kinds, plan.clients),
          read_bursts(plan.workload_options),
          compares_final_values(plan)};
}

std::vector<std::int64_t> scripted_keys(const WorkloadSettings& settings) {
  std::set<std::int64_t> keys;
  for (const ScriptedOperation& step : settings.script) {
    if (step.key && step.key->is_integer()) keys.insert(step.key->as_integer());
  }
  return {keys.begin(), keys.end()};
}

GeneratorPtr in_bursts(const Bursts& bursts, GeneratorPtr load) {
  return std::make_unique<InBursts>(bursts, std::move(load));
}

}  // namespace faultrig
