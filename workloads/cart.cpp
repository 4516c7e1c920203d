#include "workloads/eventual.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/convergence.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/combinators.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/on_event.hpp"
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

// What the final reads should show. A cart that a client has tried to delete may lack elements.
struct ExpectedCarts {
  std::map<Value, std::set<Value>> elements;  // acknowledged, for every cart that was used
  std::set<Value> deleted;

  void note(const Event& event) {
    if (!event.key) return;
    std::set<Value>& cart = elements[*event.key];
    if (event.f == "delete") deleted.insert(*event.key);
    if (event.f == "add" && event.type == EventType::ok) cart.insert(event.value);
  }
  bool is_stale(const Value& key, const Value& read) const {
    const std::set<Value> shown(read.as_list().begin(), read.as_list().end());
    return !deleted.contains(key) && !std::ranges::includes(shown, elements.at(key));
  }
};

// Returns a generator that reads all carts on each node until they have stopped changing.
GeneratorPtr await_carts(const WorkloadSettings& settings, Workload& workload) {
  const auto carts = std::make_shared<ExpectedCarts>();
  workload.main = std::make_unique<OnEvent>(
      std::move(workload.main),
      [carts](const GeneratorEvent& happened) { carts->note(happened.event); });
  FinalPhase phase;
  phase.steps = [carts, nodes = settings.nodes](std::size_t place, std::size_t) {
    std::vector<OperationSpec> reads;
    if (std::cmp_greater_equal(place, nodes)) return reads;
    for (const auto& [key, cart] : carts->elements) reads.push_back({"read", Value("final"), key});
    return reads;
  };
  phase.quiet = std::chrono::milliseconds(100);
  phase.patience = settings.settle;
  phase.is_stale = [carts](const Value& key, const Value& read) {
    return carts->is_stale(key, read);
  };
  phase.nothing_is_missing = [carts](const LastAnswers& answers) {
    for (const std::vector<Value>& of_node : answers) {
      auto cart = carts->elements.begin();
      for (const Value& read : of_node) {
        if (carts->is_stale((cart++)->first, read)) return false;
      }
    }
    return carts->deleted.empty();
  };
  return final_operations(std::move(phase));
}

// The first round shows that clients are served, also without a minority; what it sees may be old.
// Then the replicas get time to converge, and only the second round is checked.
GeneratorPtr reads_after_convergence(const std::shared_ptr<UsedKeys>& used,
                                     const WorkloadSettings& settings, GeneratorPtr wait) {
  return phases({register_final_reads(used, settings.settle), std::move(wait),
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
  const bool polls = plan.convergence.count() == 0 && plan.has_own_system() &&
                     !traits_of(plan.backend).is_simulated;
  return [polls, load = read_cart_options(plan.workload_options),
          has_final_reads = read_final_reads(plan.workload_options),
          settings = read_workload_settings(plan, {"add", "read", "delete"})] {
    const auto used = std::make_shared<UsedKeys>();
    Workload workload;
    workload.model = "set";
    workload.codec = std::make_unique<CartCodec>();
    workload.main = main_phase(settings, cart_load(load, used));
    used->live = scripted_keys(settings);
    if (has_final_reads) {
      GeneratorPtr (*const pause)(Duration) = &sleep;
      GeneratorPtr wait = polls ? await_carts(settings, workload) : pause(settings.convergence);
      workload.final = clients(reads_after_convergence(used, settings, std::move(wait)));
    }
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
