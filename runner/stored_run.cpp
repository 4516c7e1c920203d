#include "runner/stored_run.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "checkers/history/shown_text.hpp"
#include "experiment/run_folder.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "runner/bundled.hpp"
#include "runner/moved_target.hpp"
#include "runner/version.hpp"

namespace faultrig {
namespace {

void load_target(StoredRun& run, const std::string& given) {
  namespace fs = std::filesystem;
  run.stored_target = run.plan.target;
  std::string target =
      given.empty() ? locate_target(run.plan.target, fs::canonical(run.folder)) : given;
  std::error_code none;
  if (fs::is_regular_file(given, none)) target = fs::absolute(given).lexically_normal();
  try {
    run.manifest = find_target_to_run(target);
  } catch (const UsageError& error) {
    if (!given.empty() || !error.file.empty() || target.find('/') == std::string::npos) throw;
    throw UsageError(
        fmt::format("the target of `{}` was not found: {}", run.folder.string(), error.message),
        "put the run folder below the project, name the target with `faultrig replay "
        "--target`, or use `faultrig bundle` where the run was made");
  }
  if (target == run.stored_target || fs::exists(run.folder / "machine.json")) return;
  if (given.empty()) fmt::print(stderr, "using the target at {}\n", visible_line(target));
  run.plan.target = target;
}

std::string release_name(const StoredRun& run, const std::string& version,
                         const std::string& build) {
  return visible_line(run.version == version_text ? fmt::format("{} (build {})", version, build)
                                                  : version);
}

}  // namespace

StoredRun read_stored_run(const std::string& folder, const std::string& target) {
  namespace fs = std::filesystem;
  StoredRun run;
  run.folder = folder;
  if (!fs::exists(run.folder / "plan.toml")) {
    throw UsageError(fmt::format("`{}` is not a run folder: it has no plan.toml", folder),
                     "`faultrig list runs` shows the stored runs");
  }
  // It names files beside it, and `latest` may soon lead to another run.
  run.plan = read_plan_file((fs::canonical(run.folder) / "plan.toml").string());
  load_target(run, target);
  const StoredResult stored = read_run_result(run.folder);
  if (stored.error) throw UsageError(*stored.error);
  // Earlier releases neither restarted a node nor waited for a recovery, and their runs replay so.
  if (stored.record.is_map() && stored.record.find("crashes") == nullptr) {
    run.manifest.failures.restarts = run.manifest.failures.checks_recovery = false;
  }
  run.version = stored.result.version;
  run.build = stored.record.string_or("build", "");
  run.digest = stored.result.digest;
  run.interrupted = stored.result.interrupted;
  run.repeat_with = stored.result.repeat_with;
  if (stored.state == StoredResult::State::judged) run.validity = stored.label();
  return run;
}

void expect_simulated(const StoredRun& run) {
  if (traits_of(run.plan.backend).is_simulated && run.plan.seed) return;
  throw UsageError(fmt::format("`{}` is a run on backend `{}`, which cannot be reproduced exactly",
                               run.folder.string(), run.plan.backend),
                   run.repeat_with.empty()
                       ? "only runs with --backend sim or --backend vm are deterministic"
                       : "to run it again with the same random choices: " + run.repeat_with);
}

bool is_of_another_release(const StoredRun& run) {
  if (run.version != version_text) return !run.version.empty();
  return !run.build.empty() && !build_id().empty() && run.build != build_id();
}

std::string both_releases(const StoredRun& run) {
  return fmt::format("it was stored by faultrig {}, and this is {}",
                     release_name(run, run.version, run.build),
                     release_name(run, version_text, build_id()));
}

std::string only_its_release_can(const std::string& what, const StoredRun& run) {
  const std::string folder = run.folder.string();
  return fmt::format(
      "{0}: only faultrig {1} can {2} this run: {3}, "
      "where the same seed gives a different run\n"
      "  check what was recorded:    faultrig check {0}\n"
      "  run its plan as a new run:  faultrig run --plan {0}/plan.toml\n",
      folder, release_name(run, run.version, run.build), what, both_releases(run));
}

}  // namespace faultrig
