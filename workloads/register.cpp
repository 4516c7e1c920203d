#include "workloads/register.hpp"

#include "checkers/invariants/activity.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"
#include "checkers/linearizability/online_register.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/combinators.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t missing_key = static_cast<std::int64_t>(ErrorCode::key_does_not_exist);

RegisterLoadOptions read_register_options(const Options& given, int clients) {
  const DeclaredOptions options = options_of_workload("register", given);
  RegisterLoadOptions load;
  load.keys = options.small_integer("keys");
  load.operations_per_key = options.small_integer("operations_per_key");
  load.distinct = options.boolean("distinct");
  load.values = options.integer("values");
  load.read_weight = read_weight(options, "read");
  load.write_weight = read_weight(options, "write");
  load.cas_weight = read_weight(options, "cas");
  if (load.read_weight + load.write_weight + load.cas_weight == 0) {
    throw options.error("read_weight", "all weights are 0, so there is nothing to do",
                        "give read_weight, write_weight or cas_weight a value above 0");
  }
  // With twice as many clients as nodes, every node has one reader and one that also writes. Were
  // all of them readers, no weight would count: nothing would be written, so nothing tested.
  const bool only_reads = load.write_weight + load.cas_weight == 0;
  const int most_readers = only_reads ? clients : clients - 1;
  load.readers = static_cast<int>(options.integer("readers", clients / 2, 0, most_readers));
  return load;
}

}  // namespace

Value RegisterCodec::request(const Invocation& invocation) const {
  const std::string_view f = invocation.f;
  const bool is_cas = f == "cas";
  Value::Map body;  // in order, which spares its sorting
  body.reserve(5);  // with its msg_id
  if (is_cas) body.emplace_back("from", invocation.value.as_list().at(0));
  body.emplace_back("key", invocation.key.value_or(Value()));
  if (is_cas) body.emplace_back("to", invocation.value.as_list().at(1));
  body.emplace_back("type", invocation.f);
  if (f == "write") body.emplace_back("value", invocation.value);
  return Value(std::move(body));
}

Completion RegisterCodec::reply(const Invocation& invocation, const Value& body) const {
  const std::string_view f = invocation.f;
  if (f == "read" && body.integer_or("code", 0) == missing_key &&
      body.string_or("type", "") == "error") {
    return {Outcome::ok, Value(), std::nullopt};
  }
  auto refused = completion_unless(invocation.f + "_ok", *this, invocation, body);
  if (refused) return *std::move(refused);
  // What took effect is the argument, as Jepsen's clients return it.
  if (f != "read") return {Outcome::ok, invocation.value, std::nullopt};
  const Value* value = body.find("value");
  if (value == nullptr) return wrong_shape("read_ok with a value", body);
  return {Outcome::ok, *value, std::nullopt};
}

WorkloadMaker read_register_workload(const RunPlan& plan) {
  RegisterLoadOptions load = read_register_options(plan.workload_options, plan.clients);
  load.reread_after = plan.keep_last;
  // A deterministic run keeps the operations that its seed has always given.
  load.sends_stale_cas = !traits_of(plan.backend).is_deterministic;
  load.writes_cold_key = load.sends_stale_cas && !plan.workload_options.has("keys") &&
                         !plan.workload_options.has("operations_per_key");
  return [load, kept = KeptKeys(plan, load.operations_per_key),
          has_final_reads = read_final_reads(plan.workload_options),
          is_sifted = plan.keep_last.count() > 0,
          settings = read_workload_settings(plan, {"read", "write", "cas"})] {
    const auto used = std::make_shared<UsedKeys>();
    Workload workload;
    workload.model = "cas-register";
    workload.codec = std::make_unique<RegisterCodec>();
    workload.main = main_phase(settings, register_load(load, used));
    used->live = scripted_keys(settings);
    if (is_sifted) used->kept = kept;
    workload.sieve = register_sieve(kept);
    if (has_final_reads) workload.final = clients(register_final_reads(used, settings.settle));
    workload.checkers.push_back(make_linearizability_checker(workload.model));
    workload.online = make_online_linearizability(workload.model);
    const std::uint64_t reads = load.read_weight + static_cast<std::uint64_t>(load.readers);
    workload.checkers.push_back(std::make_unique<ActivityChecker>(required_kinds(
        settings, {{"read", reads}, {"write", load.write_weight}, {"cas", load.cas_weight}})));
    return workload;
  };
}

}  // namespace faultrig
