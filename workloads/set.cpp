#include "workloads/set.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/capped_list.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

struct SetOptions {
  bool is_broadcast = false;
  Promise promise = Promise::eventual;
  Duration quiet{};
  Duration within{};  // for a missing element to appear
  bool has_final_reads = true;
  bool whole_reads = true;
  bool may_lag = false;           // nothing says how soon the nodes agree
  std::vector<KindWeight> kinds;  // the word for adding, and "read"
  const std::string& add() const { return kinds.front().f; }
};

SetOptions read_set_options(const Options& given) {
  const DeclaredOptions options = options_of_workload("set", given);
  SetOptions set;
  const std::string bodies = options.text("bodies");
  if (bodies != "g-set" && bodies != "broadcast") {
    throw options.error("bodies", "unknown value for bodies: `" + bodies + "`",
                        "write g-set or broadcast");
  }
  set.is_broadcast = bodies == "broadcast";
  set.promise = read_promise(options, Promise::eventual);
  set.quiet = read_quiet(options);
  set.within = options.milliseconds("within_ms");
  set.has_final_reads = read_final_reads(options);
  set.whole_reads = options.boolean("whole_reads");
  set.may_lag = set.promise == Promise::eventual && !options.has("quiet_ms");
  set.kinds = read_weights(options, {"add", "read"});
  if (set.is_broadcast) set.kinds.front().f = "broadcast";
  return set;
}

GeneratorPtr set_load(const SetOptions& set) {
  return from_state(std::int64_t{0}, [set](std::int64_t& next, const GeneratorContext& context) {
    const std::string& kind = draw_kind(set.kinds, *context.random);
    const Value element = kind == "read" ? Value() : Value(next++);
    return std::optional(OperationSpec{kind, element});
  });
}

// Once every node shows all that clients know of, there is nothing to wait for.
auto shows_all(std::shared_ptr<const KnownElements> known) {
  return [known = std::move(known)](const LastAnswers& answers) {
    return std::ranges::all_of(answers, [&](const std::vector<Value>& of_node) {
      return std::ranges::all_of(of_node,
                                 [&](const Value& elements) { return known->are_in(elements); });
    });
  };
}

// Where the nodes promise to agree, a first round shows that clients are served before the wait.
GeneratorPtr final_reads(const WorkloadSettings& settings, const SetOptions& set,
                         std::shared_ptr<const KnownElements> known) {
  FinalPhase last;
  last.steps = [](std::size_t, std::size_t) {
    return std::vector<OperationSpec>{{"read", Value("final")}};
  };
  last.quiet = std::max(set.quiet, Duration(settings.convergence));
  // Polling needs a wait that is not zero.
  if (set.within > Duration{})
    last.quiet = std::max<Duration>(last.quiet, std::chrono::milliseconds(1));
  last.max_lag = set.within;
  last.ignores_order = true;
  last.patience = settings.settle;
  if (known != nullptr) last.nothing_is_missing = shows_all(std::move(known));
  if (settings.convergence.count() == 0) return final_operations(std::move(last));
  FinalPhase first;
  first.steps = [](std::size_t, std::size_t) { return std::vector<OperationSpec>{{"read"}}; };
  first.patience = settings.settle;
  return phases({final_operations(std::move(first)), final_operations(std::move(last))});
}

}  // namespace

Value SetCodec::request(const Invocation& invocation) const {
  Value::Map body{{"type", invocation.f}};
  if (invocation.f == "add") body.emplace_back("element", invocation.value);
  if (invocation.f == "broadcast") body.emplace_back("message", invocation.value);
  return Value(std::move(body));
}

Completion SetCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless(invocation.f + "_ok", *this, invocation, body);
  if (refused) return *refused;
  if (invocation.f != "read") {
    if (known_ != nullptr) known_->know(invocation.value);
    return {Outcome::ok, invocation.value, std::nullopt};
  }
  const Value* elements = body.find(elements_field_);
  if (accepts_null_ && elements != nullptr && elements->is_nil())
    return {Outcome::ok, Value::list({}), std::nullopt};
  if (elements == nullptr || !elements->is_list()) {
    return wrong_read_value("a list", elements_field_, body);
  }
  if (known_ != nullptr) known_->know_all(*elements);
  return {Outcome::ok, *elements, std::nullopt};
}

double bytes_of_long_set(const RunPlan& plan, std::int64_t rate) {
  constexpr double bytes_of_add = 1'400, bytes_of_shown_element = 30;  // docs/long-runs.md
  const std::vector<KindWeight> kinds = read_set_options(plan.workload_options).kinds;
  const auto made_in = [&](std::chrono::duration<double> time, const KindWeight& kind) {
    return time.count() * static_cast<double>(rate) * static_cast<double>(kind.weight) /
           static_cast<double>(kinds.front().weight + kinds.back().weight);
  };
  const double kept_reads = made_in(std::min(plan.duration, 2 * plan.keep_last), kinds.back());
  return made_in(plan.duration, kinds.front()) *
         (bytes_of_add + kept_reads * bytes_of_shown_element);
}

WorkloadMaker read_set_workload(const RunPlan& plan) {
  const SetOptions read = read_set_options(plan.workload_options);
  return [set = read, is_program = plan.is_program(),
          settings = read_workload_settings(plan, {read.add(), "read"})] {
    const bool may_lag = set.may_lag && settings.convergence.count() == 0;
    const auto known = may_lag ? std::make_shared<KnownElements>() : nullptr;
    Workload workload;
    workload.has_promise_option = true;
    workload.model = "set";
    workload.may_have_pages = !set.whole_reads;
    workload.codec = std::make_unique<SetCodec>(set.is_broadcast ? "messages" : "value", known,
                                                is_program || set.is_broadcast);
    workload.main = main_phase(settings, set_load(set));
    workload.probe = probe_with({"read"});
    if (set.has_final_reads) workload.final = final_reads(settings, set, known);
    workload.final_wait = 3 * set.within;  // as long as the nodes may go on changing
    workload.sieve = set_sieve();
    std::unique_ptr<Checker> checker = make_invariant_checker("set-full", set.promise);
    if (!set.whole_reads) checker = allowing_for_pages(std::move(checker));
    workload.checkers.push_back(std::move(checker));
    judge_agreement(settings, workload);
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, set.kinds)));
    return workload;
  };
}

}  // namespace faultrig
