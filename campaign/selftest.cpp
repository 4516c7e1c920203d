#include "campaign/selftest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "checkers/parallel.hpp"
#include "experiment/findings.hpp"
#include "experiment/simulated_run.hpp"

namespace faultrig {
namespace {

constexpr std::size_t batch = 8;
constexpr std::uint64_t fewest_control_seeds = 10;

struct Tried {
  bool found = false;
  std::vector<std::string> findings;
  std::vector<std::string> signature;
};

struct Control {
  Validity validity = Validity::unknown;
  std::string finding;
};
using Controls = std::map<std::uint64_t, Control>;  // of one plan, by seed

RunPlan for_one_thread(RunPlan plan) {
  plan.check_threads = 1;
  return plan;
}

// Without the bug, and without what only names it: the same for bugs that one plan finds.
RunPlan clean_plan_of(RunPlan plan) {
  plan.bugs.clear();
  plan.name = plan.target;
  plan.expected_attempts = 1;
  return plan;
}

// What a plan promises is an anomaly by a checker, or a broken invariant.
bool shows_the_bug(const JudgedRun& run, const RunPlan& plan) {
  return std::any_of(
      run.judgement.verdicts.begin(), run.judgement.verdicts.end(), [&](const Verdict& verdict) {
        return verdict.validity == Validity::invalid &&
               (plan.expected_checker.empty() || verdict.checker == plan.expected_checker);
      });
}

Tried try_seed(const ReadySimulation& planted, std::uint64_t seed, bool is_whole) {
  Tried tried;
  SimulationExtras extras;
  extras.ends_when_broken = !is_whole && planted.plan.expected_checker.empty();
  const JudgedRun run = simulate(planted, seed, extras);
  tried.found = shows_the_bug(run, planted.plan);
  if (!tried.found) return tried;
  tried.findings = finding_names(run);
  if (is_whole) tried.signature = signature_of(run);
  return tried;
}

Control control_seed(const ReadySimulation& clean, std::uint64_t seed) {
  const JudgedRun run = simulate(clean, seed);
  const Validity validity = run.judgement.validity;
  return {validity, validity == Validity::invalid ? finding_names(run).front() : ""};
}

std::uint64_t median(std::vector<std::uint64_t> values) {
  if (values.empty()) return 0;
  std::sort(values.begin(), values.end());
  return values[(values.size() - 1) / 2];
}

// Names from the most frequent to the rarest.
std::vector<std::string> by_frequency(const std::map<std::string, std::uint64_t>& counts) {
  std::vector<std::pair<std::uint64_t, std::string>> sorted;
  for (const auto& [name, count] : counts) sorted.emplace_back(count, name);
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<std::string> names;
  for (const auto& [count, name] : sorted) names.push_back(name);
  return names;
}

class OneBug {
 public:
  // `controls` are those that earlier bugs have run, by their clean plans as text.
  OneBug(const SelftestCase& test, const TargetManifest& manifest, const SelftestOptions& options,
         std::map<std::string, Controls>& controls)
      : options_(options),
        planted_(read_simulation(for_one_thread(test.plan), manifest)),
        clean_(read_simulation(clean_plan_of(planted_.plan), manifest)),
        controls_(controls[to_toml(clean_.plan)]) {
    row_.bug = signature_.bug = test.bug.name;
    row_.breaks = test.bug.breaks;
  }

  void carry_out() {
    const auto start = machine_time();
    const auto most = static_cast<std::uint64_t>(planted_.plan.expected_attempts);
    while (row_.tried < most && !options_.cancellation.is_requested()) {
      const bool is_known = row_.found >= static_cast<std::uint64_t>(options_.finds);
      if (is_known && row_.tried >= fewest_control_seeds) break;
      take_batch(std::min<std::uint64_t>(batch, most - row_.tried));
    }
    row_.median_seeds = median(gaps_);
    std::vector<std::string> first = by_frequency(first_findings_);
    if (!first.empty()) row_.anomaly = first.front();
    for (std::string& name : by_frequency(all_findings_)) {
      if (name != row_.anomaly) row_.also.push_back(std::move(name));
    }
    row_.took = std::chrono::duration_cast<std::chrono::milliseconds>(machine_time() - start);
  }

  SelftestRow row() const { return row_; }
  const SignatureRecord& signature() const { return signature_; }

 private:
  void take_batch(std::uint64_t count) {
    row_.was_tried = true;
    std::vector<Tried> tried(count);
    std::vector<Control> controls(count);
    const std::uint64_t first = row_.tried + 1;
    parallel_for(tried.size(), options_.threads, [&](std::size_t i) {
      const std::uint64_t seed = first + i;
      tried[i] = try_seed(planted_, seed, options_.wants_signatures || seed == 1);
      const auto known = std::as_const(controls_).find(seed);
      controls[i] = known != controls_.cend() ? known->second : control_seed(clean_, seed);
    });
    for (std::size_t i = 0; i < tried.size(); ++i) {
      controls_[first + i] = controls[i];
      take(tried[i], controls[i], first + i);
    }
    row_.tried += count;
  }

  void take(const Tried& tried, const Control& control, std::uint64_t seed) {
    if (control.validity == Validity::valid) ++row_.control_valid;
    if (control.validity == Validity::unknown) ++row_.control_unknown;
    if (control.validity == Validity::invalid) {
      row_.false_alarms.push_back(fmt::format("seed {}: {}", seed, control.finding));
    }
    if (!tried.found) return;
    if (!row_.first_seed) row_.first_seed = seed;
    ++row_.found;
    gaps_.push_back(seed - last_find_);
    last_find_ = seed;
    ++first_findings_[tried.findings.front()];
    for (const std::string& name : tried.findings) ++all_findings_[name];
    if (options_.wants_signatures) signature_.add(tried.signature);
  }

  const SelftestOptions& options_;
  ReadySimulation planted_, clean_;
  Controls& controls_;
  SelftestRow row_;
  SignatureRecord signature_;
  std::uint64_t last_find_ = 0;
  std::vector<std::uint64_t> gaps_;
  std::map<std::string, std::uint64_t> first_findings_;
  std::map<std::string, std::uint64_t> all_findings_;
};

}  // namespace

SelftestResult selftest(const std::vector<SelftestCase>& cases, const TargetManifest& manifest,
                        const SelftestOptions& options) {
  SelftestResult result;
  std::map<std::string, Controls> controls;
  for (const SelftestCase& test : cases) {
    if (options.progress) options.progress(test.bug.name);
    OneBug bug(test, manifest, options, controls);
    bug.carry_out();
    result.rows.push_back(bug.row());
    result.signatures.push_back(bug.signature());
  }
  return result;
}

bool is_found(const SelftestRow& row) { return row.found > (row.is_live ? row.tried / 2 : 0); }

bool passed(const SelftestRow& row) { return is_found(row) && row.false_alarms.empty(); }

}  // namespace faultrig
