#include "workloads/queue.hpp"

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/total_queue.hpp"
#include "harness/generators/basics.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"
#include "workloads/queue_backlog.hpp"

namespace faultrig {
namespace {

struct QueueOptions {
  std::vector<KindWeight> kinds;
  bool at_least_once = false;
  Duration quiet{};
  bool is_drained = true;
  Duration within{};  // for an acknowledged element to appear
};

QueueOptions read_queue_options(const Options& given) {
  const DeclaredOptions options = options_of_workload("queue", given);
  return {read_weights(options, {"enqueue", "dequeue"}), options.boolean("at_least_once"),
          read_quiet(options), options.boolean("drain") && read_final_reads(options),
          options.milliseconds("within_ms")};
}

GeneratorPtr queue_load(const std::vector<KindWeight>& kinds) {
  return from_state(std::int64_t{1}, [kinds](std::int64_t& next, const GeneratorContext& context) {
    const std::string& kind = draw_kind(kinds, *context.random);
    const Value element = kind == "dequeue" ? Value() : Value(next++);
    return std::optional(OperationSpec{kind, element});
  });
}

}  // namespace

Value QueueCodec::request(const Invocation& invocation) const {
  Value::Map body{{"type", invocation.f}};
  if (invocation.f == "enqueue") body.emplace_back("value", invocation.value);
  return Value(std::move(body));
}

Completion QueueCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless(invocation.f + "_ok", *this, invocation, body);
  if (refused) return *refused;
  if (invocation.f == "enqueue") return {Outcome::ok, invocation.value, std::nullopt};
  const Value* value = body.find("value");
  if (value == nullptr) return wrong_shape("dequeue_ok with a value", body);
  return {Outcome::ok, *value, std::nullopt};
}

WorkloadMaker read_queue_workload(const RunPlan& plan) {
  return [queue = read_queue_options(plan.workload_options), is_sifted = plan.keep_last.count() > 0,
          is_long = plan.duration >= min_duration_for_watch,
          settings = read_workload_settings(plan, {"enqueue", "dequeue"})] {
    Workload workload;
    workload.is_hard_to_order = true;
    workload.model = "unordered-queue";
    workload.codec = std::make_unique<QueueCodec>();
    workload.main = main_phase(settings, queue_load(queue.kinds));
    workload.probe = probe_with({"dequeue"});
    FinalPhase drain;
    drain.steps = [](std::size_t, std::size_t) { return std::vector<OperationSpec>{{"dequeue"}}; };
    drain.is_done = [](const Event& event) { return event.value.is_nil(); };
    drain.quiet = queue.quiet;
    drain.patience = settings.settle;
    if (queue.is_drained && queue.within > Duration{}) {
      const Duration watch = is_long && !queue.at_least_once ? queue.within : Duration{};
      drain_with_backlog(std::move(drain), queue.within, watch, workload);
    } else if (queue.is_drained) {
      workload.final = final_operations(std::move(drain));
    }
    workload.sieve = queue_sieve(queue.at_least_once);
    workload.checkers.push_back(
        make_total_queue_checker({.at_least_once = queue.at_least_once, .is_sifted = is_sifted}));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, queue.kinds)));
    return workload;
  };
}

}  // namespace faultrig
