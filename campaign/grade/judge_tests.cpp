#include "campaign/grade/judge_tests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "campaign/grade/seed_look.hpp"
#include "checkers/parallel.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t tests_at_once = 8;

JudgedRun run_test(Runner& runner, std::uint64_t seed, const ItemJudging& judging) {
  return runner.run({seed}, judging.patience ? Cancellation(judging.patience()) : Cancellation())
      .run;
}

struct TestedSeeds {
  std::size_t tried = 0;                // up to the first failure, that one included
  std::optional<std::uint64_t> failed;  // the first seed for which the tests fail
  std::size_t unknown = 0;              // that said neither yes nor no
  std::optional<std::uint64_t> first_unknown;
};

TestedSeeds until_failure(Runner& runner, const TriedTests& tests,
                          const std::vector<std::uint64_t>& seeds, const ItemJudging& judging) {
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

ItemGrade judge_tests(const LabItem& item, const TriedTests& tests,
                      const std::vector<std::uint64_t>& seeds, const ItemJudging& judging) {
  ItemGrade grade = waiting_item(item);
  grade.standing = ItemStanding::lost;
  const std::string home = fmt::format("--item {}", item.id);
  std::string headline;
  const TestedSeeds planted = until_failure(*tests.planted, tests, seeds, judging);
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
      grade.story = story_of_failure(unclear, headline);
    }
    return grade;
  }
  const TestedSeeds clean = until_failure(*tests.clean, tests, seeds, judging);
  grade.seeds = clean.tried;
  if (!clean.failed) {
    grade.standing = ItemStanding::earned;
    grade.reason = fmt::format("found with seed {}, and no false alarm in {}", *planted.failed,
                               counted(clean.tried, "seed"));
    return grade;
  }
  grade.finding = "false alarm";
  grade.story = story_of_failure(run_test(*tests.clean, *clean.failed, judging), headline);
  grade.reason =
      fmt::format("a false alarm: your tests fail without any bug, with seed {}", *clean.failed);
  grade.repeat_with = fmt::format("{} --seed {}", home, *clean.failed);
  return grade;
}

}  // namespace faultrig
