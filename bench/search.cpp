// Random seeds against `--search`: how much processor time until clients
// are told something wrong. Nobody looks inside the nodes: no rule and no invariant ends a run.
// Each bug several times, each time with seeds of its own.
//   bench_search [MS] [TIMES] [BUG...]   at most so much processor time a time
// A BUG is TARGET/NAME, or TARGET for all of its bugs; without any, those of all bundled targets.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "campaign/search/search.hpp"
#include "checkers/built_in_checks.hpp"
#include "cli/resolve/merge.hpp"
#include "runner/bundled.hpp"
#include "runner/simulation_runner.hpp"
#ifdef FAULTRIG_HAS_LUA
#include "checkers/lua/lua_script.hpp"
#endif

namespace {

using namespace faultrig;

constexpr double not_found = std::numeric_limits<double>::infinity();
constexpr std::uint64_t endless = 1'000'000;  // runs

// Milliseconds of a processor.
class Stopwatch {
 public:
  double read() const {
    return static_cast<double>(std::clock() - start_) * 1'000 / CLOCKS_PER_SEC;
  }

 private:
  std::clock_t start_ = std::clock();
};

// Whether the clients of a run saw something wrong.
bool fails_for_clients(const JudgedRun& run) {
  return std::ranges::any_of(run.judgement.verdicts, [](const Verdict& verdict) {
    return verdict.validity == Validity::invalid &&
           std::ranges::count(checks::of_every_run, verdict.checker) == 0;
  });
}

// A run whose clients saw nothing wrong is valid here.
class CheckedByClients final : public Runner {
 public:
  explicit CheckedByClients(Runner& inner)
      : Runner(inner.experiment(), inner.output()), inner_(inner) {}
  Trial run(const RunRequest& request, const Cancellation& cancellation) override {
    Trial trial = inner_.run(request, cancellation);
    trial.result.validity = fails_for_clients(trial.run) ? Validity::invalid : Validity::valid;
    return trial;
  }

 private:
  Runner& inner_;
};

// Each of these goes on to the first failure, or until it is too late.
using IsLate = std::function<bool()>;

bool by_seeds(const ReadySimulation& ready, std::uint64_t seed, const IsLate& is_late) {
  while (!is_late()) {
    if (fails_for_clients(simulate(ready, seed++))) return true;
  }
  return false;
}

bool by_search(const ReadySimulation& ready, std::uint64_t first, const IsLate& is_late) {
  const auto simulator = make_simulation_runner(experiment_of(ready));
  CheckedByClients runner(*simulator);
  SearchStrategy strategy(runner, {first, first + endless}, true);
  bool is_over = false;  // the clock is read between runs, as for the other ways
  const CampaignOptions options{1, Cancellation([&] { return is_over ? "it is late" : ""; }),
                                [&](const Tally&) { is_over = is_late(); }};
  return run_campaign(runner, strategy, options).first_failure.has_value();
}

constexpr std::array ways = {by_seeds, by_search};
using Times = std::array<double, ways.size()>;

ReadySimulation with_bug(const std::string& name) {
  const std::size_t slash = name.find('/');
  RunFlags flags;
  flags.target = name.substr(0, slash);
  flags.fields["--backend"] = "sim";
  Experiment experiment = resolve_experiment(flags, 1);  // not what is known to show the bug
  if (slash != std::string::npos) experiment.plan.bugs = {name.substr(slash + 1)};
  experiment.plan.check_threads = 1;
  return read_simulation(experiment.plan, experiment.manifest);
}

double median_of(std::vector<double> all) {
  std::ranges::sort(all);
  return all[all.size() / 2];
}

Times times_to_find(const std::string& bug, double max_ms, std::uint64_t times) {
  const ReadySimulation ready = with_bug(bug);
  Times medians{};
  for (std::size_t way = 0; way < ways.size(); ++way) {
    std::vector<double> all;
    // Where most have missed it, the median has.
    for (std::uint64_t i = 0; i < times; ++i) {
      const bool is_missed =
          2 * static_cast<std::uint64_t>(std::ranges::count(all, not_found)) >= times;
      const Stopwatch watch;
      const bool is_found =
          !is_missed && ways[way](ready, 1 + i * 100'000, [&] { return watch.read() > max_ms; });
      all.push_back(is_found ? watch.read() : not_found);
    }
    medians[way] = median_of(all);
  }
  return medians;
}

std::vector<std::string> bugs_named(std::vector<std::string> names) {
  if (names.empty()) names = bundled_targets();
  std::vector<std::string> bugs;
  for (const std::string& name : names) {
    if (name.find('/') != std::string::npos) {
      bugs.push_back(name);
      continue;
    }
    for (const PlantedBug& bug : find_target(name).bugs) bugs.push_back(name + "/" + bug.name);
  }
  return bugs;
}

void sum_up(const std::vector<Times>& all, double max_ms) {
  std::array<std::vector<double>, ways.size()> of_found;  // that any way has found
  std::vector<double> ratios;                             // where seeds have
  std::size_t twice_as_slow = 0;
  for (const Times& times : all) {
    if (std::ranges::min(times) == not_found) continue;
    for (std::size_t way = 0; way < ways.size(); ++way) of_found[way].push_back(times[way]);
    if (times[0] == not_found) continue;
    ratios.push_back(times[1] / times[0]);
    if ((times[1] == not_found ? max_ms : times[1]) > 2 * times[0]) ++twice_as_slow;
  }
  if (ratios.empty()) return;
  const auto found = [](const std::vector<double>& times) {
    return std::ssize(times) - std::ranges::count(times, not_found);
  };
  fmt::print("{:<50} {:>8} {:>8}\n", fmt::format("found, of {}", all.size()), found(of_found[0]),
             found(of_found[1]));
  fmt::print("{:<50} {:>8.1f} {:>8.1f}\n",
             fmt::format("median of the {} that any has found", of_found[0].size()),
             median_of(of_found[0]), median_of(of_found[1]));
  fmt::print(
      "--search takes {:.2f} of the time of seeds in the median, and more than twice for {}\n",
      median_of(ratios), twice_as_slow);
}

}  // namespace

int main(int argc, char** argv) {
#ifdef FAULTRIG_HAS_LUA
  bring_lua_scripts();  // the workloads of many targets
#endif
  const double max_ms = argc > 1 ? std::strtod(argv[1], nullptr) : 500;
  const std::uint64_t times = std::max(1ULL, argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 3);
  fmt::print("{:<50} {:>8} {:>8}\n", "median ms to the first failure; inf: not found", "seeds",
             "--search");
  std::vector<Times> all;
  for (const std::string& bug : bugs_named({argv + std::min(argc, 3), argv + argc})) {
    const Times& found = all.emplace_back(times_to_find(bug, max_ms, times));
    fmt::print("{:<50} {:>8.1f} {:>8.1f}\n", bug, found[0], found[1]);
    std::fflush(stdout);
  }
  sum_up(all, max_ms);
}
