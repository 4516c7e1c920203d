#include "runner/machine/machine_turn.hpp"

#include <algorithm>
#include <filesystem>
#include <string>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/store.hpp"
#include "live/machine/guest_ports.hpp"
#include "live/machine/machine_backend.hpp"
#include "nemesis/nemesis.hpp"
#include "nemesis/taken_over.hpp"

namespace faultrig {
namespace {

// Digit by digit, so that it takes as long for any moment.
std::int64_t moment_in(const Value& request) {
  std::int64_t moment = 0;
  for (const char digit : request.string_or("moment", "")) moment = moment * 10 + (digit - '0');
  return moment;
}

}  // namespace

VmBranchPoint::VmBranchPoint()
    : repeat_with_(live::repeated_from_outside().value_or("")),
      moment_(moment_in(parse_json(live::read_request()))) {}

const RunPlan& VmBranchPoint::install_hooks(RunContext& context, const Experiment& begun) {
  followed_ = begun.plan;
  context.draw_log = &reseeding_;
  // A script of operations comes to its end, and the run with it; no other schedule may wait.
  if (!begun.plan.workload_script.empty()) return followed_;
  unused_.emplace(begun.manifest.leader_event);
  context.wrap_faults = [this, cluster = &context.cluster](GeneratorPtr schedule) {
    return replaceable_schedule(std::move(schedule),
                                [this, cluster](Time now) { return branch_if_due(now, *cluster); });
  };
  return followed_;
}

RunHooks VmBranchPoint::attach(RunParts&) { return {.on_event = true}; }

void VmBranchPoint::on_event(const Event& event) {
  if (event.type == EventType::ok) first_answer_ = std::min(first_answer_, event.time.count());
}

std::optional<GeneratorPtr> VmBranchPoint::branch_if_due(Time now, Cluster& cluster) {
  if (now.count() < std::max(first_answer_, moment_)) return std::nullopt;
  live::stop_for_snapshot();
  const Value request = parse_json(live::read_request());
  const std::string seed = request.string_or("seed", "");  // in hexadecimal digits
  live::seed_kernel(seed);
  reseeding_.reseed(std::stoull(seed.substr(0, 16), nullptr, 16));
  moment_ = moment_in(request);
  write_file(followed_.file, request.string_or("plan", ""));
  became_ = resolve_plan(read_plan_file(followed_.file), PlanSource::file, 0);
  repeat_with_ = request.string_or("repeat_with", "");
  const RunPlan& plan = became_->plan;
  followed_.faults = plan.fault_script.empty() ? plan.faults : std::vector<std::string>();
  return make_nemesis(became_->faults, *plan.seed, cluster, *unused_, {}, &reseeding_).schedule;
}

void VmBranchPoint::note_in(RunRecord& record) {
  record.repeat_with = repeat_with_;
  if (!became_) return;
  // What a workload in a file needs lies in the folder by now.
  RunPlan& plan = became_->plan;
  plan.workload_options = record.plan.workload_options;
  plan.rules = record.plan.rules;
  record.plan = plan;
  write_file(std::filesystem::path(record.folder) / "plan.toml", to_toml(plan));
}

}  // namespace faultrig
