#include "workloads/lua/scripted_workload.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/findings.hpp"
#include "workloads/lua/named_script.hpp"
#include "workloads/lua/scripted_clients.hpp"
#include "workloads/lua/scripted_judge.hpp"
#include "workloads/lua/workload_words.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

constexpr const char* where_to_read = "docs/workloads-in-a-file.md shows how to write one";

struct AboutScript {
  ScriptFile file;
  std::vector<std::string> reads;
  std::vector<FigureLimit> limits;
  Duration quiet{};
  bool judges = false;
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
  const Value said = open_script(file, workload_words)->call("faultrig_about", {});
  if (said.field_or_nil("asks") != Value(true)) {
    throw ScriptError(
        file.name, 0,
        "it has no function `request(client)`, which generates the clients' requests");
  }
  AboutScript about;
  about.judges = said.field_or_nil("judges") == Value(true);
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
  workload.judges_answers = about.judges;
  workload.codec = std::make_unique<AnyCodec>(about.reads);
  const auto clients = std::make_shared<ScriptedClients>(about.file, plan);
  workload.main = main_phase(settings, ScriptedClients::load(clients));
  workload.probe = ScriptedClients::load(clients);
  if (read_final_reads(plan.workload_options)) {
    workload.final = ScriptedClients::last_requests(clients, about.quiet, settings.settle);
  }
  auto activity = std::make_unique<ActivityChecker>(required_kinds(settings, {}));
  if (about.judges) {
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

}  // namespace

WorkloadMaker read_scripted_workload(const RunPlan& plan) {
  plan.workload_options.expect_only({"final_reads"});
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

}  // namespace faultrig
