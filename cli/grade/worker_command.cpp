// The worker process of `faultrig grade`, which grades one submission.
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <new>

#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/time_limits.hpp"
#include "campaign/seeds.hpp"
#include "cli/grade/course_secret.hpp"
#include "cli/grade/grade_command.hpp"
#include "cli/grade/lending.hpp"
#include "experiment/targets.hpp"
#include "harness/plan/plan_fields.hpp"
#include "live/spawn/process_stat.hpp"
#include "live/stepped/stepped_target.hpp"
#include "runner/memory_limit.hpp"

namespace faultrig {
namespace {

constexpr rlim_t most_memory = rlim_t{2} << 30;  // of ours, which floods of messages would fill

const SimulatedTarget* guarded_program(const TargetManifest& manifest) {
  return guarded_target(live::stepped_target(manifest));
}

int exit_code_of_work(const Lab& lab, const WorkerOrder& order) {
  try {
    judge_work(lab, order);
    return static_cast<int>(ExitCode::valid);
  } catch (const std::bad_alloc&) {
    fmt::print(stderr, "faultrig: {}\n", words_of_no_memory());
    return flooded_worker_exit;
  }
}

}  // namespace

ExitCode grade_one(const GradeFlags& flags) {
  rlimit memory{};
  ::getrlimit(RLIMIT_DATA, &memory);
  memory.rlim_cur = std::min(most_memory, memory.rlim_max);  // a machine gets more
  ::setrlimit(RLIMIT_DATA, &memory);
  live::adopt_orphans();
  find_program_target = guarded_program;
  Lab lab = find_lab(flags.lab);
  lab.is_live = flags.live;
  derive_hidden_seeds(lab, flags.secret);
  if (flags.seeds) lab.seeds = read_seed_range(*flags.seeds, "--seeds", most_lab_seeds).all();
  WorkerOrder order;
  order.work = flags.work.front();
  order.file = flags.worker;
  order.time = flags.time ? parse_duration(*flags.time, "--time") : lab.time_limit;
  order.counts_cpu_time = flags.worker_counts_cpu_time;
  order.jobs = flags.jobs;
  order.control_group = flags.control_group;
  const int code = exit_code_of_work(lab, order);
  std::fflush(nullptr);
  live::end_all_children();
  ::_exit(code);  // the pools of programs would wait for theirs
}

}  // namespace faultrig
