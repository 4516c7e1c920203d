#include "workloads/counter.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "checkers/invariants/activity.hpp"
#include "harness/generators/basics.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

struct Deltas {
  std::int64_t most = 0;
  bool negative = false;
};

struct CounterOptions {
  std::vector<KindWeight> kinds;
  Deltas deltas;
  Promise promise = Promise::eventual;
  Duration quiet{};
  bool has_final_reads = true;
  Duration within{};  // for an acknowledged delta to appear
};

CounterOptions read_counter_options(const Options& given) {
  const DeclaredOptions options = options_of_workload("counter", given);
  return {read_weights(options, {"add", "read"}),
          {options.integer(options.has("max") ? "max" : "most"), options.boolean("negative")},
          read_promise(options, Promise::eventual),
          read_quiet(options),
          read_final_reads(options),
          options.milliseconds("within_ms")};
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

// Adds up the deltas that were acknowledged.
class SummingCodec final : public ClientCodec {
 public:
  explicit SummingCodec(std::shared_ptr<std::int64_t> sum) : sum_(std::move(sum)) {}

  Value request(const Invocation& invocation) const override { return inner_.request(invocation); }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = inner_.reply(invocation, body);
    if (invocation.f == "add" && completion.outcome == Outcome::ok) {
      *sum_ += invocation.value.as_integer();
    }
    return completion;
  }
  bool is_idempotent(const Invocation& invocation) const override {
    return inner_.is_idempotent(invocation);
  }

 private:
  CounterCodec inner_;
  std::shared_ptr<std::int64_t> sum_;
};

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
    return wrong_read_value("an integer", "value", body);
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
    if (counter.within > Duration{} && settings.script.empty()) {
      const auto sum = std::make_shared<std::int64_t>(0);
      workload.codec = std::make_unique<SummingCodec>(sum);
      workload.final_wait = 3 * counter.within;  // as long as the nodes may go on changing
      last.quiet = std::max<Duration>(last.quiet, std::chrono::milliseconds(1));  // or nobody polls
      last.max_lag = counter.within;
      last.is_behind = [sum, can_fall = counter.deltas.negative](const LastAnswers& answers) {
        return std::ranges::any_of(answers, [&](const std::vector<Value>& of_node) {
          const std::int64_t read = of_node.front().as_integer();
          return can_fall ? read != *sum : read < *sum;
        });
      };
    }
    if (counter.has_final_reads) set_final_value_reads(settings, std::move(last), workload);
    workload.checkers.push_back(make_invariant_checker("counter", counter.promise));
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, counter.kinds)));
    return workload;
  };
}

}  // namespace faultrig
