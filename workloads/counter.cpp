#include "workloads/counter.hpp"

#include "checkers/invariants/activity.hpp"
#include "harness/generators/basics.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

struct Deltas {
  std::int64_t most = 5;
  bool negative = false;
};

struct CounterOptions {
  std::vector<KindWeight> kinds;
  Deltas deltas;
  Promise promise = Promise::eventual;
  Duration quiet{};
  bool has_final_reads = true;
};

CounterOptions read_counter_options(const Options& options) {
  expect_workload_options(options, {"max", "most", "negative", "consistency", "promise",
                                    "add_weight", "read_weight", "quiet_ms", "final_reads"});
  const Deltas usual;
  return {read_weights(options, {{"add", 2}, {"read", 1}}),
          {options.integer(options.has("max") ? "max" : "most", usual.most, 1, 1'000'000'000),
           options.boolean("negative", usual.negative)},
          read_promise(options, Promise::eventual),
          read_quiet(options),
          read_final_reads(options)};
}

std::int64_t draw_delta(const Deltas& deltas, Random& random) {
  const std::int64_t size = random.between(1, deltas.most);
  return deltas.negative && random.below(2) == 0 ? -size : size;
}

GeneratorPtr counter_load(const std::vector<KindWeight>& kinds, const Deltas& deltas) {
  return from_function(
      [kinds, deltas](const GeneratorContext& context) -> std::optional<OperationSpec> {
        const std::string& kind = draw_kind(kinds, *context.random);
        if (kind == "read") return OperationSpec{"read"};
        return OperationSpec{kind, Value(draw_delta(deltas, *context.random))};
      });
}

}  // namespace

Value CounterCodec::request(const Invocation& invocation) const {
  Value::Map body{{"type", invocation.f}};
  if (invocation.f == "add") body.emplace_back("delta", invocation.value);
  return Value(std::move(body));
}

Completion CounterCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless(invocation.f + "_ok", *this, invocation, body);
  if (refused) return *refused;
  if (invocation.f == "add") return {Outcome::ok, invocation.value, std::nullopt};
  const Value* value = body.find("value");
  if (value == nullptr || !value->is_integer()) {
    return wrong_shape("read_ok with an integer value", body);
  }
  return {Outcome::ok, *value, std::nullopt};
}

WorkloadMaker read_counter_workload(const RunPlan& plan) {
  return [counter = read_counter_options(plan.workload_options),
          settings = read_workload_settings(plan, {"add", "read"})] {
    Workload workload;
    workload.has_promise_option = true;
    workload.is_hard_to_order = true;
    workload.model = "counter";
    workload.codec = std::make_unique<CounterCodec>();
    workload.main = main_phase(settings, counter_load(counter.kinds, counter.deltas));
    workload.probe = probe_with({"read"});
    FinalPhase last;
    last.steps = [](std::size_t, std::size_t) {
      return std::vector<OperationSpec>{{"read", Value("final")}};
    };
    last.quiet = counter.quiet;
    last.patience = settings.settle;
    if (counter.has_final_reads) workload.final = final_operations(std::move(last));
    workload.checkers.push_back(make_invariant_checker("counter", counter.promise));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, counter.kinds)));
    return workload;
  };
}

}  // namespace faultrig
