#include "campaign/branches.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "checkers/models/catalog.hpp"
#include "checkers/parallel.hpp"
#include "experiment/rule_watch.hpp"
#include "harness/faults/fault_injector.hpp"
#include "nemesis/script.hpp"
#include "nemesis/taken_over.hpp"
#include "reports/words.hpp"
#include "runner/backend.hpp"

namespace faultrig {
namespace {

// Futures are costly, so none is tried twice, and none whose end would change nothing.
class TurningSearch {
 public:
  TurningSearch(const PastRun& run, const TryBranch& try_branch, const BranchOptions& options)
      : run_(run), try_branch_(try_branch), options_(options) {}

  TurningPoint find() {
    point_.before = run_.begun;
    point_.inevitable_from = run_.ended;
    if (!all_fail(run_.ended, 1) || !find_border()) {
      point_.at_end = share({run_.ended, before(run_.ended)});
      return finished();
    }
    point_.at_end = share({point_.inevitable_from, before(point_.inevitable_from)});
    point_.at_before = share({point_.before, before(point_.before)});
    if (point_.inevitable_from > run_.begun) ask_for_faults();
    return finished();
  }

 private:
  using Places = std::vector<std::size_t>;   // in PastRun::faults
  using Question = std::pair<Time, Places>;  // from when on, and with which faults

  // What had struck by then: nothing further does.
  Places before(Time at) const {
    Places places;
    for (std::size_t i = 0; i < run_.faults.size(); ++i) {
      if (run_.faults[i].started < at) places.push_back(i);
    }
    return places;
  }

  // One future shows the way, and all of them have to agree at the border. Where they do not, the
  // border is a matter of chance, and the rest of the search asks all. False: there is no border.
  bool find_border() {
    if (all_fail(run_.begun, options_.count)) {
      point_.inevitable_from = run_.begun;
      return true;
    }
    std::vector<Time> late = {run_.ended};  // as far as they were asked; the earliest is the last
    for (int asked = 1; !late.empty() && !is_stopped(); asked = options_.count) {
      while (late.back() - point_.before > options_.precision && !is_stopped()) {
        const Time moment = moment_between(point_.before, late.back());
        if (all_fail(moment, asked)) {
          late.push_back(moment);
        } else {
          point_.before = moment;
        }
      }
      point_.inevitable_from = late.back();
      if (all_fail(late.back(), options_.count)) return true;
      point_.before = late.back();
      late.pop_back();
    }
    return false;
  }

  // Mostly the start of a fault decides, so these come first, and then the moment right after one.
  Time moment_between(Time early, Time late) const {
    std::vector<Time> starts;
    bool follows_start = false;
    for (const FaultRecord& fault : run_.faults) {
      if (fault.started > early && fault.started < late) starts.push_back(fault.started);
      follows_start = follows_start || fault.started == early;
    }
    if (!starts.empty()) return starts[starts.size() / 2];
    return early + (follows_start ? options_.precision : (late - early) / 2);
  }

  // The later ones struck what was lost already.
  void ask_for_faults() {
    const Places all = before(point_.inevitable_from);
    // Ten futures say little of small differences: half of them have to end otherwise.
    const int least = (options_.count + 1) / 2;
    for (const std::size_t place : all) {
      const Time start = run_.faults[place].started;
      Places others = all;
      std::erase(others, place);
      const auto is_needless = [&](BranchFailures so_far) {
        return so_far.failed > options_.count - least;
      };
      const BranchFailures without = share({start, others}, options_.count, is_needless);
      if (is_needless(without)) continue;
      const BranchFailures with = share({start, all});
      if (with.failed - without.failed >= least) point_.faults.push_back({place, without, with});
    }
  }

  bool all_fail(Time at, int count) {
    const auto has_way_out = [](BranchFailures so_far) { return so_far.failed < so_far.total; };
    return share({at, before(at)}, count, has_way_out).all_failed();
  }

  BranchFailures share(const Question& question) {
    return share(question, options_.count, [](BranchFailures) { return false; });
  }

  // The share of the futures with the seeds 1 to `count`, or of the first ones that are enough. How
  // many are tried at a time changes nothing in it.
  BranchFailures share(const Question& question, int count,
                       const std::function<bool(BranchFailures)>& is_enough) {
    std::vector<bool>& known = failures_[question];
    BranchFailures so_far;
    while (so_far.total < count && !is_enough(so_far)) {
      if (so_far.total == std::ssize(known) && !try_more(question, count, known)) break;
      so_far.failed += known[static_cast<std::size_t>(so_far.total++)] ? 1 : 0;
    }
    return so_far;
  }

  // One for each thread. False when they were broken off.
  bool try_more(const Question& question, int count, std::vector<bool>& known) {
    if (is_stopped()) return false;
    std::vector<Options> faults;
    for (const std::size_t place : question.second) faults.push_back(run_.steps[place]);
    std::vector<std::optional<bool>> ends(std::min<std::size_t>(
        std::max(1u, options_.threads), static_cast<std::size_t>(count) - known.size()));
    parallel_for(ends.size(), options_.threads, [&](std::size_t i) {
      ends[i] = try_branch_({question.first, known.size() + i + 1, faults});
    });
    for (const std::optional<bool>& end : ends) {
      if (!end) return false;
      known.push_back(*end);
      ++point_.branches_run;
    }
    if (options_.progress) options_.progress(point_.branches_run);
    return true;
  }

  bool is_stopped() const { return options_.cancellation.is_requested(); }
  TurningPoint finished() {
    point_.was_stopped = is_stopped();
    return point_;
  }

  const PastRun& run_;
  const TryBranch& try_branch_;
  const BranchOptions& options_;
  std::map<Question, std::vector<bool>> failures_;  // by seed, from 1
  TurningPoint point_;
};

// Whether the share of failures rises by at least a half, and by more than chance explains: the
// one-sided p-value of Fisher's exact test is at most 0.05.
bool is_clear_rise(BranchFailures low, BranchFailures high) {
  if (2 * (high.failed * low.total - low.failed * high.total) < low.total * high.total)
    return false;
  const auto log_choose = [](int all, int some) {
    double sum = 0;
    for (int i = 1; i <= some; ++i) sum += std::log(static_cast<double>(all - some + i) / i);
    return sum;
  };
  const int failed = low.failed + high.failed;
  double p_value = 0;
  for (int in_high = high.failed; in_high <= std::min(failed, high.total); ++in_high) {
    p_value += std::exp(log_choose(high.total, in_high) + log_choose(low.total, failed - in_high) -
                        log_choose(low.total + high.total, failed));
  }
  return p_value < 0.0501;
}

std::string name_of(const FaultRecord& fault) {
  const std::string whom = fault.detail.empty() ? listed(fault.targets) : fault.detail;
  return fmt::format("fault {} ({}{}{}, at {})", fault.id, fault.kind, whom.empty() ? "" : ": ",
                     whom, seconds(fault.started));
}

}  // namespace

std::string to_string(const BranchFailures& share) {
  return fmt::format("{} of {}", share.failed, share.total);
}

TurningPoint turning_point(const PastRun& run, const TryBranch& try_branch,
                           const BranchOptions& options) {
  return TurningSearch(run, try_branch, options).find();
}

std::vector<std::string> describe_turning_point(const TurningPoint& point, const PastRun& run,
                                                const std::string& failure) {
  if (!point.at_end.all_failed()) {
    return {
        fmt::format("The cause is unknown: even when branching from the end of the run, {} fails "
                    "in only {} branches.",
                    failure, to_string(point.at_end))};
  }
  if (point.inevitable_from <= run.begun) {
    return {
        fmt::format("The failure needs no fault: from {} on, when clients were first served, {} "
                    "fails in {} branches without faults.",
                    seconds(run.begun), failure, to_string(point.at_before))};
  }
  std::vector<std::string> all;
  std::vector<DecidingFault> faults = point.faults;
  std::ranges::stable_sort(faults, std::greater(), [](const DecidingFault& fault) {
    return fault.with.failed - fault.without.failed;
  });
  for (const DecidingFault& fault : faults) {
    all.push_back(
        fmt::format("The failure {} {}: {} fails in {} branches with it, and in {} without.",
                    is_clear_rise(fault.without, fault.with) ? "depends on" : "may depend on",
                    name_of(run.faults[fault.fault_index]), failure, to_string(fault.with),
                    to_string(fault.without)));
  }
  if (point.faults.empty() && !run.faults.empty() && !point.was_stopped) {
    all.emplace_back(
        "No single fault caused the failure: omitting any one of them changes little.");
  }
  if (is_clear_rise(point.at_before, point.at_end)) {
    all.push_back(
        fmt::format("From {} on the failure was very likely: {} fails in {} branches that start "
                    "there with no further faults, and in {} that start at {}.",
                    seconds(point.inevitable_from), failure, to_string(point.at_end),
                    to_string(point.at_before), seconds(point.before)));
  } else {
    all.push_back(
        fmt::format("With {} branches per point in time, there is no point at which the failure "
                    "suddenly became likely; use --branches to try more.",
                    point.at_end.total));
  }
  return all;
}

RunPlan derived_plan(RunPlan plan, const std::string& label) {
  const std::string suffix = "-" + label;
  if (!plan.name.ends_with(suffix)) plan.name = plan.name.substr(0, 64 - suffix.size()) + suffix;
  plan.label = label;
  plan.clear_expectation();
  return plan;
}

// A Lua workload may check any times, and most of what applications promise has a deadline.
bool may_have_deadlines(const RunPlan& plan, const TargetManifest& manifest) {
  const auto has_deadline = [](const Rule& rule) { return rule.form == Rule::Form::then; };
  return plan.convergence.count() > 0 || is_script_name(plan.workload) ||
         plan.workload == "cache" || plan.workload == "delivery" || !manifest.services.empty() ||
         std::ranges::any_of(read_rules(manifest, plan), has_deadline);
}

SharedPast past_before(Time at, const Trial& run) {
  return {run.request_log, std::max(Time{}, at - 2 * next_schedule_poll_interval)};
}

Time last_branch_point(const RunRecord& record, const RunPlan& plan) {
  const Time ready = record.ready.value_or(Time{}), last = record.main_ended.value_or(ready);
  if (!traits_of(plan.backend).runs_in_vm) return last;
  // A VM is saved where clients or faults are about to act. That is not so at the end, nor while
  // the last answers are awaited.
  const Time last_request = std::max<Time>(ready + plan.duration, last - plan.timeout);
  return std::max<Time>(ready, std::min(last, last_request) - std::chrono::milliseconds(200));
}

PastRun past_of(const Runner& runner, const Trial& run) {
  const RunRecord& record = run.run.record;
  PastRun past{*record.ready, last_branch_point(record, runner.experiment().plan), {}, {}};
  for (const FaultRecord& fault : record.faults) {
    if (fault.order.is_nil()) continue;
    past.faults.push_back(fault);
    past.steps.push_back(script_step(fault, *record.main_ended));
  }
  return past;
}

RunRequest branch_request(const Runner& runner, const Trial& run, const RunBranch& future) {
  RunPlan plan = derived_plan(runner.experiment().plan, "branch");
  plan.fault_script = future.faults;
  // A simulation recomputes its past, which depends on the faults that the plan names.
  if (future.faults.empty() && !runner.traits().is_simulated) plan.faults.clear();
  if (future.faults.empty() && !plan.faults.empty()) plan.nemesis_options.set("scripted", true);
  Options& options = own_backend_options(plan);
  options.set("branch_ms", std::chrono::ceil<std::chrono::milliseconds>(future.at).count());
  options.set("branch_seed", future.seed);
  RunRequest request{run.request.seed, std::move(plan), past_before(future.at, run)};
  request.past.is_required = true;
  return request;
}

// Another node will be the leader in the next run, so such a fault keeps its role as the target.
Options repeatable_step(const FaultRecord& fault, Time end) {
  Options exact = script_step(fault, end);
  if (!is_leader_kind(fault.kind)) return exact;
  Options step("", "nemesis.script");
  step.set("fault", fault.kind);
  for (const char* name : {"at_ms", "for_ms"}) step.set(name, exact.integer(name, 0, 0, INT64_MAX));
  return step;
}

}  // namespace faultrig
