#include "runner/sql_replay.hpp"

#include <fmt/format.h>

#include <exception>
#include <optional>

#include "harness/generators/basics.hpp"
#include "live/clients/sql_player.hpp"
#include "runner/live_runner.hpp"

namespace faultrig {
namespace {

// Does the work in place of the run's main phase.
class SqlReplay final : public RunObserver {
 public:
  explicit SqlReplay(const std::function<ExitCode(const SqlReplayFunction&)>& work) : work_(work) {}

  LiveTap tap() { return {this, clients_, &network_}; }

  RunHooks attach(RunParts& parts) override {
    parts.main = from_function([this](const GeneratorContext&) {
      if (!std::exchange(has_begun_, true)) work();
      return std::optional<OperationSpec>();
    });
    parts.final = nullptr;
    return {.has_seen_enough = true};
  }
  Stop has_seen_enough() override { return has_begun_ ? Stop("it only replayed SQL") : Stop(); }

  ExitCode conclude(const RunRecord& record) const {
    if (error_) std::rethrow_exception(error_);
    if (!code_ && record.interrupted.cause == StopCause::signal) return ExitCode::interrupted;
    if (!code_) {
      throw EnvironmentError("cannot start", "the cluster again: " + why_cut_short(record), 0,
                             fmt::format("the logs of its nodes are in {}/nodes", record.folder));
    }
    std::error_code ignored;
    std::filesystem::remove_all(std::filesystem::path(record.folder).parent_path(), ignored);
    return *code_;
  }

 private:
  void work() {
    try {
      code_ = work_(live::sql_player(*clients_, *network_));
    } catch (...) {
      error_ = std::current_exception();  // after the cluster has stopped
    }
  }

  const std::function<ExitCode(const SqlReplayFunction&)>& work_;
  std::shared_ptr<live::ClientRun> clients_ = std::make_shared<live::ClientRun>();
  live::ClientNetwork* network_ = nullptr;
  bool has_begun_ = false;
  std::optional<ExitCode> code_;
  std::exception_ptr error_;
};

}  // namespace

ExitCode with_sql_cluster(const StoredRun& stored, const OutputOptions& output,
                          const std::function<ExitCode(const SqlReplayFunction&)>& work) {
  RunPlan plan = stored.plan;
  plan.name = "replay";
  plan.faults.clear();
  plan.fault_script.clear();
  plan.capture = false;
  const Experiment experiment = resolve_plan(std::move(plan), PlanSource::file, 1);
  // It is no run of its own, and must not become the latest one.
  OutputOptions inside = output;
  inside.runs_folder = std::filesystem::canonical(stored.folder) / "replay";
  SqlReplay replay(work);
  return run_unchecked(experiment, std::move(inside), replay.tap(),
                       [&](const RunRecord& record) { return replay.conclude(record); });
}

}  // namespace faultrig
