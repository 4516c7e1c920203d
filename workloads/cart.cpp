#include "workloads/eventual.hpp"

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/convergence.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/generators/run_facts.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t missing_cart = 20;

CartLoadOptions read_cart_options(const Options& given) {
  const DeclaredOptions options = options_of_workload("cart", given);
  CartLoadOptions load;
  load.carts = options.small_integer("carts");
  load.operations_per_cart = options.small_integer("operations_per_cart");
  load.add_weight = read_weight(options, "add");
  load.read_weight = read_weight(options, "read");
  load.delete_weight = read_weight(options, "delete");
  if (load.add_weight == 0) {
    throw options.error("add_weight", "nothing is ever added, so nothing can be missing",
                        "give add_weight a value above 0");
  }
  return load;
}

// The first round shows that clients are served, also without a minority; what it sees may be old.
// Then there is time for what the target promises, and only the second round is judged.
GeneratorPtr reads_after_convergence(const std::shared_ptr<UsedKeys>& used,
                                     const WorkloadSettings& settings, Duration wait) {
  GeneratorPtr (*const pause)(Duration) = &sleep;
  return phases({register_final_reads(used, settings.settle), pause(wait),
                 f_map({{"read", final_read}}, register_final_reads(used, settings.settle))});
}

bool is_read(const Invocation& invocation) {
  return invocation.f == "read" || invocation.f == final_read;
}

}  // namespace

Value CartCodec::request(const Invocation& invocation) const {
  Value::Map body{{"type", is_read(invocation) ? std::string("read") : invocation.f},
                  {"key", invocation.key.value_or(Value())}};
  if (invocation.f == "add") body.emplace_back("element", invocation.value);
  return Value(std::move(body));
}

Completion CartCodec::reply(const Invocation& invocation, const Value& body) const {
  const std::string type = body.string_or("type", "");
  if (type == "error") {
    const bool is_missing = body.integer_or("code", 13) == missing_cart;
    if (is_read(invocation) && is_missing) return {Outcome::ok, Value(Value::List()), std::nullopt};
    return completion_of_error(*this, invocation, body);
  }
  const std::string expected = is_read(invocation) ? "read_ok" : invocation.f + "_ok";
  if (type != expected) return wrong_shape(expected, body);
  if (!is_read(invocation)) return {Outcome::ok, invocation.value, std::nullopt};
  const Value* value = body.find("value");
  if (value == nullptr || !value->is_list()) return wrong_shape("read_ok with a list", body);
  return {Outcome::ok, *value, std::nullopt};
}

bool CartCodec::is_idempotent(const Invocation& invocation) const { return is_read(invocation); }

WorkloadMaker read_cart_workload(const RunPlan& plan) {
  // Replicas need time to converge even if their manifest does not say how much.
  const bool needs_default = plan.convergence.count() == 0 && plan.has_own_manifest() &&
                             plan.nodes > 1 && !traits_of(plan.backend).is_simulated;
  const Duration wait = needs_default ? facts_of(plan).unrest : Duration(plan.convergence);
  return [wait, load = read_cart_options(plan.workload_options),
          has_final_reads = read_final_reads(plan.workload_options),
          settings = read_workload_settings(plan, {"add", "read", "delete"})] {
    const auto used = std::make_shared<UsedKeys>();
    Workload workload;
    workload.model = "set";
    workload.codec = std::make_unique<CartCodec>();
    workload.main = main_phase(settings, cart_load(load, used));
    used->live = scripted_keys(settings);
    if (has_final_reads) workload.final = clients(reads_after_convergence(used, settings, wait));
    workload.checkers.push_back(std::make_unique<CartChecker>());
    judge_agreement(settings, workload);
    std::vector<std::string> kinds = required_kinds(
        settings,
        {{"add", load.add_weight}, {"read", load.read_weight}, {"delete", load.delete_weight}});
    if (workload.final != nullptr) kinds.push_back(final_read);
    workload.checkers.push_back(std::make_unique<ActivityChecker>(std::move(kinds)));
    return workload;
  };
}

}  // namespace faultrig
