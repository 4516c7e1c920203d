#include "workloads/lua/scripted_workload.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/findings.hpp"
#include "harness/generators/run_facts.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/lua/named_script.hpp"
#include "workloads/lua/prelude.hpp"
#include "workloads/lua/scripted_checker.hpp"
#include "workloads/parts.hpp"
#include "workloads/workload_keys.hpp"

namespace faultrig {
namespace {

constexpr const char* where_to_read = "docs/workloads-in-a-file.md shows how to write one";

struct AboutScript {
  ScriptFile file;
  std::vector<std::string> reads;
  std::vector<ScriptMetricLimit> limits;
  Duration quiet{};
  bool has_checker = false;
};

Duration read_quiet(const Value* quiet, const ScriptFile& file) {
  if (quiet == nullptr) return {};
  const double seconds = !quiet->is_number()   ? -1
                         : quiet->is_integer() ? static_cast<double>(quiet->as_integer())
                                               : quiet->as_real();
  if (seconds >= 0 && seconds <= 600) {
    return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(seconds));
  }
  throw ScriptError(file.name, 0, "`quiet` must be a time in seconds, from 0 to 600");
}

AboutScript read_about(ScriptFile file) {
  const Value said = open_script(file, lua_workload_prelude)->call("faultrig_about", {});
  if (said.field_or_nil("asks") != Value(true)) {
    throw ScriptError(
        file.name, 0,
        "it has no function `request(client)`, which generates the clients' requests");
  }
  AboutScript about;
  about.has_checker = said.field_or_nil("judges") == Value(true);
  if (const Value* reads = said.find("reads"); reads != nullptr && reads->is_list()) {
    for (const Value& type : reads->as_list()) {
      if (type.is_string()) about.reads.push_back(type.as_string());
    }
  }
  about.quiet = read_quiet(said.find("quiet"), file);
  try {
    const Value* const limits = said.find("limits");
    if (limits != nullptr) about.limits = read_limits(*limits);
  } catch (const std::invalid_argument& error) {
    throw ScriptError(file.name, 0, error.what());
  }
  about.file = std::move(file);
  return about;
}

// The load came to its end because its function failed.
class LoadChecker final : public Checker {
 public:
  explicit LoadChecker(std::shared_ptr<const ScriptedClients> clients)
      : clients_(std::move(clients)) {}
  std::string name() const override { return std::string(checks::workload); }
  Verdict check(const History&, const CheckBudget&) const override {
    PropertyFindings findings;
    if (!clients_->failure().empty()) findings.leave_open(clients_->failure());
    return std::move(findings).verdict(name(), "whether clients could keep generating requests",
                                       {});
  }

 private:
  std::shared_ptr<const ScriptedClients> clients_;
};

// What shrinking leaves of a load has words of its own.
std::vector<std::string> kinds_in_script(const RunPlan& plan) {
  std::vector<std::string> kinds;
  for (const Options& step : plan.workload_script) kinds.push_back(step.text("f", ""));
  return kinds;
}

Workload make_scripted_workload(const AboutScript& about, const WorkloadSettings& settings,
                                const RunPlan& plan) {
  Workload workload;
  workload.is_hard_to_order = true;
  workload.judges_answers = about.has_checker;
  workload.codec = std::make_unique<AnyCodec>(about.reads);
  const auto clients = std::make_shared<ScriptedClients>(about.file, plan);
  workload.main = main_phase(settings, ScriptedClients::load(clients));
  workload.probe = ScriptedClients::load(clients);
  if (read_final_reads(plan.workload_options)) {
    workload.final = ScriptedClients::final_requests(clients, about.quiet, settings.settle);
  }
  auto activity = std::make_unique<ActivityChecker>(required_kinds(settings, {}));
  if (about.has_checker) {
    workload.checkers.push_back(std::make_unique<ScriptedJudge>(about.file, about.limits));
    workload.checkers.push_back(std::move(activity));
  } else {
    workload.checkers.push_back(
        with_gap(std::move(activity), "no response was checked, because " + about.file.name +
                                          " has no function `check_history(run)`"));
  }
  workload.checkers.push_back(std::make_unique<LoadChecker>(clients));
  return workload;
}

// After a client has said that it has nothing to ask.
constexpr Duration until_asked_again = std::chrono::milliseconds(10);

// What it says beyond being the answer to such a request; nil when that is all.
Value answer_of(const std::string& type, const Value& body) {
  Value::Map fields = body.as_map();
  std::erase_if(fields, [&](const Value::Field& field) {
    const bool is_usual = field.first == "type" && field.second == Value(type + "_ok");
    return is_usual || field.first == "in_reply_to" || field.first == "msg_id";
  });
  return fields.empty() ? Value() : Value(std::move(fields));
}

OperationSpec spec_of(const Value& request) {
  Value::Map rest = request.as_map();
  std::erase_if(rest, [](const Value::Field& field) { return field.first == "type"; });
  return {request.string_or("type", ""), rest.empty() ? Value() : Value(std::move(rest))};
}

}  // namespace

WorkloadMaker read_scripted_workload(const RunPlan& plan) {
  plan.workload_options.expect_only(declared::lua_workload().names());
  const ScriptFile file = read_named_script(plan.workload, place_of(plan, "run.workload"));
  if (plan.stop_on_anomaly) {
    throw place_of(plan, "check.stop_on_anomaly")
        .error("a workload in a file is checked after the run has ended, not while it runs",
               "omit --stop-on-anomaly");
  }
  if (!plan.promise.empty() && plan.promise != "none") {
    throw place_of(plan, "check.promise")
        .error(
            "a workload in a file is checked by its own function, not against a consistency model",
            "omit --consistency");
  }
  try {
    return
        [about = read_about(file), settings = read_workload_settings(plan, kinds_in_script(plan)),
         plan] { return make_scripted_workload(about, settings, plan); };
  } catch (const ScriptError& error) {
    throw UsageError(error.message, where_to_read, error.file, error.line, error.line > 0 ? 1 : 0);
  }
}

Value request_body(const std::string& type, const Value& rest) {
  Value::Map body;
  if (rest.is_map()) body = rest.as_map();
  body.emplace_back("type", type);
  return Value(std::move(body));
}

Value reply_value(const Value& answer) { return answer.is_nil() ? Value(Value::Map()) : answer; }

Value AnyCodec::request(const Invocation& invocation) const {
  return request_body(invocation.f, invocation.value);
}

Completion AnyCodec::reply(const Invocation& invocation, const Value& body) const {
  if (!body.is_map()) return wrong_shape("an answer with a type", body);
  if (body.string_or("type", "") == "error") return completion_of_error(*this, invocation, body);
  return {Outcome::ok, answer_of(invocation.f, body), std::nullopt};
}

bool AnyCodec::is_idempotent(const Invocation& invocation) const {
  return std::ranges::count(reads_, invocation.f) > 0;
}

struct ScriptedClients::Run {
  ScriptFile file;
  std::vector<std::string> nodes;
  std::unique_ptr<UserScript> script;  // from the first operation on
  std::string failure;
  std::map<WorkerId, Value> last;                             // of each client, how it ended
  std::optional<std::pair<WorkerId, OperationSpec>> next;     // asked for, and not executed yet
  std::map<WorkerId, std::vector<OperationSpec>> in_the_end;  // asked for once

  // Nothing where the script has none, or has failed.
  Value ask(const char* function, WorkerId worker, Time now, Random& random) {
    if (!failure.empty()) return {};
    try {
      if (script == nullptr) {
        script = open_script(file, lua_workload_prelude);
        const std::array<Value, 2> seed = {Value(random.below(INT64_MAX)),
                                           Value(random.below(INT64_MAX))};
        script->call("faultrig_begin", seed);
      }
      Value::Map fields = {{"number", worker + 1},
                           {"node", nodes[static_cast<std::size_t>(worker) % nodes.size()]},
                           {"time", std::chrono::duration<double>(now).count()}};
      if (!last[worker].is_nil()) fields.emplace_back("last", last[worker]);
      const std::array<Value, 1> client = {Value(std::move(fields))};
      return script->call(function, client);
    } catch (const ScriptError& error) {
      failure = error.what();
      return {};
    }
  }

  void see(const GeneratorEvent& happened) {
    const Event& event = happened.event;
    Value& known = last[happened.worker];
    if (event.type == EventType::invoke) {
      known = Value::map({{"request", request_body(event.f, event.value)}});
      return;
    }
    const Value* const request = known.find("request");
    Value::Map ended = {{"request", request == nullptr ? Value() : *request},
                        {"outcome", to_string(event.type)}};
    if (event.type == EventType::ok) ended.emplace_back("reply", reply_value(event.value));
    if (event.error) ended.emplace_back("error", *event.error);
    known = Value(std::move(ended));
  }
};

class ScriptedClients::Load final : public Generator {
 public:
  explicit Load(std::shared_ptr<ScriptedClients> clients) : clients_(std::move(clients)) {}

  Offer offer(const GeneratorContext& context) override {
    Run& run = *clients_->run_;
    const Workers free = context.free.clients();
    if (!run.failure.empty()) return Exhausted{};
    if (free.empty()) return Pending{};
    if (!run.next || !free.contains(run.next->first)) {
      const WorkerId worker = free[context.random->below(free.size())];
      const Value request = run.ask("faultrig_request", worker, context.now, *context.random);
      if (!run.failure.empty()) return Exhausted{};
      if (!request.is_map()) return Pending{context.now + until_asked_again};
      run.next.emplace(worker, spec_of(request));
    }
    const auto& [worker, spec] = *run.next;
    return OfferedOperation{worker, context.now, spec.f, spec.key, spec.value};
  }
  void take() override { clients_->run_->next.reset(); }
  void update(const GeneratorContext&, const GeneratorEvent& event) override {
    clients_->run_->see(event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Load>(*this); }

 private:
  std::shared_ptr<ScriptedClients> clients_;
};

ScriptedClients::ScriptedClients(ScriptFile file, const RunPlan& plan)
    : run_(std::make_unique<Run>()) {
  run_->file = std::move(file);
  for (int i = 0; i < plan.nodes; ++i) run_->nodes.push_back(node_name(plan, i));
}

ScriptedClients::~ScriptedClients() = default;

const std::string& ScriptedClients::failure() const { return run_->failure; }

GeneratorPtr ScriptedClients::load(std::shared_ptr<ScriptedClients> clients) {
  return std::make_unique<Load>(std::move(clients));
}

GeneratorPtr ScriptedClients::final_requests(const std::shared_ptr<ScriptedClients>& clients,
                                             Duration quiet, Duration timeout) {
  FinalPhase last;
  last.steps = [clients](std::size_t place, std::size_t) {
    Run& run = *clients->run_;
    const auto worker = static_cast<WorkerId>(place);
    const auto [known, is_new] = run.in_the_end.try_emplace(worker);
    if (!is_new) return known->second;
    Random unused(0);  // the script has its seed since the main phase
    const Value asked = run.ask("faultrig_final", worker, Time{}, unused);
    if (asked.is_list()) {
      for (const Value& request : asked.as_list()) known->second.push_back(spec_of(request));
    }
    return known->second;
  };
  last.quiet = quiet;
  last.patience = timeout;
  return final_operations(std::move(last));
}

}  // namespace faultrig
