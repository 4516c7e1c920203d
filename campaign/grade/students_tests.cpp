#include "campaign/grade/students_tests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "campaign/grade/seed_result.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"
#include "checkers/linearizability/object_judge.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/parallel.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_tables.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"
#include "reports/words.hpp"
#include "runner/simulation_runner.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// What a test may cost: more than it needs.
void refuse_endless(const RunPlan& plan) {
  struct Limit {
    const char* key;
    std::int64_t value, most;
  };
  const Limit limits[] = {{"run.nodes", plan.nodes, 9},
                          {"run.clients", plan.clients, 50},
                          {"run.rate", plan.rate == 0 ? 1'000'000 : plan.rate, 1'000},
                          {"run.duration_ms", plan.duration.count(), 30'000},
                          {"run.progress_ms", plan.progress.count(), 60'000},
                          {"run.converge_ms", plan.convergence.count(), 60'000},
                          {"run.settle_ms", plan.settle.count(), 60'000}};
  for (const Limit& limit : limits) {
    if (limit.value <= limit.most) continue;
    throw place_of(plan, limit.key)
        .error(fmt::format("`{}` is too large for a graded test", limit.key),
               fmt::format("at most {}", limit.most));
  }
}

// Always of the lab's target, whether it names one or not.
RunPlan read_students_plan(const Lab& lab, const fs::path& file) {
  TomlTable plan = read_toml(read_file(file), lab.tests->file);
  TomlTable& run =
      plan.tables.try_emplace("run", TomlTable{Options(lab.tests->file, "run"), {}, {}, 1, 1})
          .first->second;
  run.options.set("target", Value(lab.tests->target), run.line, run.column);
  return read_plan(plan, lab.tests->file);
}

// With a `model`, that script replaces the checkers of the workload.
std::unique_ptr<Runner> tried_on(const Lab& lab, RunPlan plan, const std::string& bug,
                                 const std::string& model = "") {
  plan.target = lab.tests->target;
  plan.backend = "sim";
  plan.bugs.clear();
  if (!bug.empty()) plan.bugs.push_back(bug);
  plan.check_threads = 1;
  ReadySimulation ready = simulation_of(std::move(plan));
  if (!model.empty()) {
    ready.workload = [make = ready.workload, model] {
      Workload workload = make();
      workload.checkers.clear();
      workload.checkers.push_back(make_linearizability_checker(model));
      return workload;
    };
  }
  return make_simulation_runner(experiment_of(std::move(ready)));
}

Validity verdict_of_plan(const JudgedRun& run) { return run.judgement.validity; }

// Other checks go on beside the model, and are not the student's.
Validity verdict_of_model(const JudgedRun& run) {
  const auto& verdicts = run.judgement.verdicts;
  const auto own = std::find_if(verdicts.begin(), verdicts.end(), [](const Verdict& verdict) {
    return verdict.checker == "linearizable";
  });
  return own == verdicts.end() ? Validity::unknown : own->validity;
}

// What is wrong with a script is told before anything is run.
void expect_model(const std::string& script) {
  try {
    make_object_judge(script, Value());
  } catch (const std::exception& error) {
    throw UsageError(error.what(), "docs/models.md shows how to write one");
  }
}

constexpr std::size_t tests_at_once = 8;

JudgedRun run_test(Runner& runner, std::uint64_t seed, const ItemGrading& judging) {
  return runner
      .run({seed}, judging.make_run_limit ? Cancellation(judging.make_run_limit()) : Cancellation())
      .run;
}

struct TestedSeeds {
  std::size_t tried = 0;                // up to the first failure, that one included
  std::optional<std::uint64_t> failed;  // the first seed for which the tests fail
  std::size_t unknown = 0;              // that said neither yes nor no
  std::optional<std::uint64_t> first_unknown;
};

TestedSeeds until_failure(Runner& runner, const StudentTestRunners& tests,
                          const std::vector<std::uint64_t>& seeds, const ItemGrading& judging) {
  TestedSeeds all;
  for (std::size_t from = 0; from < seeds.size(); from += tests_at_once) {
    if (from > 0 && judging.is_over && judging.is_over()) break;
    const std::size_t some = std::min(tests_at_once, seeds.size() - from);
    std::vector<Validity> said(some);
    parallel_for(some, judging.threads, [&](std::size_t i) {
      said[i] = tests.verdict(run_test(runner, seeds[from + i], judging));
    });
    for (std::size_t i = 0; i < some; ++i) {
      ++all.tried;
      if (said[i] == Validity::invalid) {
        all.failed = seeds[from + i];
        return all;
      }
      if (said[i] != Validity::unknown) continue;
      ++all.unknown;
      all.first_unknown = all.first_unknown.value_or(seeds[from + i]);
    }
  }
  return all;
}

}  // namespace

fs::path file_of_tests(const Lab& lab, const fs::path& work) {
  if (!fs::is_directory(work)) return work.filename() == lab.tests->file ? work : fs::path();
  std::vector<fs::path> found;
  for (const auto& entry : fs::recursive_directory_iterator(work)) {
    if (entry.is_regular_file() && !entry.is_symlink() &&
        entry.path().filename() == lab.tests->file) {
      found.push_back(entry.path());
    }
  }
  // The one nearest to the top.
  const auto nearest =
      std::min_element(found.begin(), found.end(), [](const auto& a, const auto& b) {
        return std::pair(std::distance(a.begin(), a.end()), a) <
               std::pair(std::distance(b.begin(), b.end()), b);
      });
  return nearest == found.end() ? fs::path() : *nearest;
}

StudentTestRunners make_student_test_runners(const Lab& lab, const LabItem& item,
                                             const fs::path& file) {
  if (is_script_name(lab.tests->file)) {
    expect_model(file.string());
    return {tried_on(lab, item.plan, item.bug, file), tried_on(lab, item.plan, "", file),
            verdict_of_model};
  }
  const RunPlan plan = read_students_plan(lab, file);
  refuse_endless(plan);
  return {tried_on(lab, plan, item.bug), tried_on(lab, plan, ""), verdict_of_plan};
}

ItemGrade grade_tests(const LabItem& item, const StudentTestRunners& tests,
                      const std::vector<std::uint64_t>& seeds, const ItemGrading& judging) {
  ItemGrade grade = pending_item_grade(item);
  grade.status = ItemStatus::lost;
  const std::string home = fmt::format("--item {}", item.id);
  std::string headline;
  const TestedSeeds planted = until_failure(*tests.planted, tests, seeds, judging);
  if (!planted.failed && seeds.size() < judging.lab_seeds.size())
    return grade_tests(item, tests, judging.lab_seeds, judging);  // fewer seeds never cost points
  if (!planted.failed) {
    grade.finding = "bug not found";
    grade.reason =
        fmt::format("your tests pass with this bug, in {}", counted(planted.tried, "seed"));
    grade.repeat_with = home;
    if (!planted.first_unknown) return grade;
    grade.reason = fmt::format("your tests do not find this bug in {}; in {} they are inconclusive",
                               counted(planted.tried, "seed"), planted.unknown);
    // The story is that of the system without the bug, which is not to be given away.
    const JudgedRun unclear = run_test(*tests.clean, *planted.first_unknown, judging);
    if (tests.verdict(unclear) == Validity::unknown) {
      grade.story = explain_item_failure(unclear, headline);
    }
    return grade;
  }
  const TestedSeeds clean = until_failure(*tests.clean, tests, seeds, judging);
  grade.seeds = clean.tried;
  if (!clean.failed) {
    grade.status = ItemStatus::earned;
    grade.reason = fmt::format("found with seed {}, and no false alarm in {}", *planted.failed,
                               counted(clean.tried, "seed"));
    return grade;
  }
  grade.finding = "false alarm";
  grade.story = explain_item_failure(run_test(*tests.clean, *clean.failed, judging), headline);
  grade.reason =
      fmt::format("a false alarm: your tests fail without any bug, with seed {}", *clean.failed);
  grade.repeat_with = fmt::format("{} --seed {}", home, *clean.failed);
  return grade;
}

}  // namespace faultrig
