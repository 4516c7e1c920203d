#include "campaign/grade/check_item.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <utility>

#include "campaign/failure_rate.hpp"
#include "campaign/grade/lab_mistakes.hpp"
#include "campaign/grade/late_messages.hpp"
#include "campaign/grade/seed_result.hpp"
#include "campaign/grade/time_limits.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/parallel.hpp"
#include "checkers/strings.hpp"
#include "experiment/simulated_run.hpp"
#include "nemesis/waits.hpp"
#include "reports/page/story_card.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// So many requests of one kind without an answer are no chance any more; nor are so many runs,
// since in a single one faults may strike all the time.
constexpr std::uint64_t enough_requests = 20;
constexpr std::uint64_t enough_silent_runs = 5;
// Whether a cas meets its value is chance; that so many of one kind are declined is none.
constexpr std::uint64_t enough_declined = 100;
constexpr const char* not_repeatable = "not repeatable";
constexpr const char* declines_everything = "declines everything";
// In so many runs some node does what every run asks for, and not always the same one.
constexpr std::uint64_t enough_to_log = 10;
// If a node exits in each of so many runs, the other seeds need not be tried.
constexpr std::uint64_t enough_ended_runs = 10;
// Fewer seeds than one in so many are no judgement.
constexpr std::uint64_t min_checked = 10;
// For runs that do not repeat: so many more are made of a seed that failed, and so many must fail.
constexpr int live_repeats = 5, live_failures = 2;
// A scenario that has not occurred with the lab's seeds gets so many for each of its variants, and
// then up to so many more of its own.
constexpr std::uint64_t runs_per_variant = 8, max_extra_runs = 24;

// A process that is gone does not say who ended it: want of memory does that as well. One that
// gives two answers to the same inputs was seen to do so.
bool ended_unseen(const SeedResult& look) {
  return look.failure == node_ended && !look.ends.causes.contains(EndCause::differing_answers);
}

std::string failure_in_words(const SeedResult& result) {
  return result.failure == node_ended && !ended_unseen(result)
             ? "two processes answered the same inputs differently"
             : result.failure;
}

bool is_about_processes(const std::string& finding) {
  return finding == node_ended || finding == too_slow || finding == forks_endlessly;
}

// Forks are the reason, whatever else a run shows.
const char* finding_with(const UnexpectedExits& ends, const char* finding) {
  return ends.causes.contains(EndCause::endless_forks) ? forks_endlessly : finding;
}

bool is_always_declined(const RequestCounts& answers) {
  return answers.answered + answers.rejected >= enough_declined && answers.done == 0;
}

void add_answers(const SeedResult& look, std::map<std::string, RequestCounts>& totals) {
  for (const auto& [kind, answers] : look.answers) {
    totals[kind].asked += answers.asked;
    totals[kind].answered += answers.answered;
    totals[kind].rejected += answers.rejected;
    totals[kind].done += answers.done;
  }
}

bool reaches_percent(std::uint64_t part, std::uint64_t whole, int percent) {
  return part * 100 >= whole * static_cast<std::uint64_t>(percent);
}

// Where a node was never ready, the story refers to its last output without having it.
std::string last_output_of(const RunRecord& record, const std::string& story) {
  std::string text;
  if (record.environment_error && record.environment_error->last_lines) {
    for (const std::string& line : record.environment_error->last_lines->lines)
      text += "  " + visible_line(line) + "\n";
  }
  return story.find(text) == story.npos ? "\nIts last output:\n" + text : "";
}

// Something that costs an item only if most of its runs show it.
struct RecurringSymptom {
  std::uint64_t runs = 0;
  std::uint64_t first_seed = 0;
  std::string first;  // its description in that run

  void note(std::uint64_t seed, const std::string& description) {
    if (description.empty() || runs++ > 0) return;
    first_seed = seed;
    first = description;
  }
};

struct ScenarioRuns {
  std::uint64_t runs = 0;
  std::uint64_t conclusive = 0;
  std::string unmet_wait;             // of the last run that had one
  std::optional<std::uint64_t> seed;  // of that run, or else of the first one
};

class OneItem {
 public:
  OneItem(const LabItem& item, const ItemRunners& ready, const ItemGrading& judging)
      : item_(item), ready_(ready), grading_(judging), grade_(pending_item_grade(item)) {}

  ItemGrade judge(const std::vector<std::uint64_t>& seeds) {
    grade_.planned_seeds = seeds.size();
    for (const std::uint64_t seed : seeds) {
      if (const std::string name = scenario_of(seed); !name.empty()) scenarios_[name];
    }
    run_seeds(seeds);
    is_retrying_ = true;
    for (const auto& [name, scenario] : scenarios_) retry_scenario(name, scenario, seeds);
    if (is_waiting()) decide(seeds.size());
    return grade_;
  }

  bool is_lost_by_totals() const { return is_lost_by_totals_ && grade_.finding != forks_endlessly; }

 private:
  bool is_slow(std::uint64_t seed) const {
    return item_.slow_plans.contains(item_.plan_index(seed));
  }
  void repeat_with(std::uint64_t seed) {
    grade_.repeat_with = fmt::format("--item {} --seed {}", item_.id, seed);
  }
  // For a failure that one seed does not repeat.
  void repeat_with_several_seeds() {
    grade_.repeat_with = fmt::format("--item {} --seeds 1..20", item_.id);
  }
  bool is_waiting() const { return grade_.status == ItemStatus::waiting; }
  bool is_open() const { return is_waiting() && !is_out_of_time_; }

  void run_seeds(const std::vector<std::uint64_t>& seeds) {
    const bool is_start = grade_.seeds == 0;
    const std::size_t at_once =
        !traits_.is_simulated || grading_.threads < 2 ? 1 : max_runs_at_once;
    for (std::size_t from = 0; from < seeds.size() && is_open(); from += at_once) {
      const std::size_t count = std::min(at_once, seeds.size() - from);
      std::vector<std::optional<SeedResult>> looks(count);
      parallel_for(count, at_once == 1 ? 1 : grading_.threads, [&](std::size_t i) {
        const bool is_first =
            is_start && from + i == 0;  // who is slow enough is graded all the same
        if (!is_first && grading_.is_over && grading_.is_over()) return;
        const auto messages = [this] { return grading_.messages ? grading_.messages() : 0; };
        const std::uint64_t before = messages();
        looks[i] = look(seeds[from + i]);
        // The run's count includes a node's messages to itself, and the thread's any control run.
        if (traits_.is_simulated)
          looks[i]->messages = std::min(looks[i]->messages, messages() - before);
      });
      for (const std::optional<SeedResult>& look : looks) {
        if (!look) is_out_of_time_ = true;
        if (look && is_waiting()) take(*look);
      }
    }
  }

  // Empty for a schedule that has neither a name nor a script that waits.
  std::string scenario_of(std::uint64_t seed) const {
    const std::size_t turn = item_.plan_index(seed);
    std::string name = turn < item_.schedule_names.size() ? item_.schedule_names[turn] : "";
    if (!name.empty() || !has_waits(item_.plan_at(turn))) return name;
    return fmt::format("{} #{}", item_.id, turn + 1);
  }

  // Its own seeds are the lowest unused ones, which reveal nothing about the hidden ones.
  void retry_scenario(const std::string& name, const ScenarioRuns& scenario,
                      const std::vector<std::uint64_t>& used) {
    if (scenario.conclusive > 0) return;
    for (std::size_t variant = 0; variant < item_.variants; ++variant) {
      const bool is_of_slow = variant + item_.slow_plans.size() >= item_.variants;
      if (is_of_slow && scenario.conclusive > 0) return;
      std::vector<std::uint64_t> seeds(traits_.is_simulated ? runs_per_variant : 1);
      std::iota(seeds.begin(), seeds.end(), first_variant_seed + variant * seeds_per_variant);
      if (scenario_of(seeds.front()) == name) run_seeds(seeds);
    }
    std::uint64_t left = max_extra_runs;
    for (std::uint64_t seed = 1; left > 0 && scenario.conclusive == 0 && is_open(); ++seed) {
      if (scenario_of(seed) != name || std::ranges::count(used, seed) > 0) continue;
      run_seeds({seed});
      --left;
    }
  }

  Trial trial_of(const RunRequest& request) const {
    const bool is_limited = grading_.make_run_limit && traits_.is_simulated;
    return ready_.for_seed(request.seed)
        .run(request, is_limited ? Cancellation(grading_.make_run_limit()) : Cancellation());
  }
  JudgedRun run(std::uint64_t seed) const { return trial_of({seed}).run; }

  SeedResult look(std::uint64_t seed) const {
    std::map<std::string, std::set<std::string>> logged;
    for (const std::string& event : item_.logs) logged[event];
    RunRequest request{seed};
    std::string unmet_wait;
    if (!logged.empty() || has_waits(item_.plan_at(item_.plan_index(seed)))) {
      request.on_trace = [&](const TraceEvent& event) {
        if (event.node.empty() && event.event == unmet_wait_event) {
          unmet_wait = event.fields.string_or("what", "");
        }
        const auto asked = logged.find(event.event);
        if (asked != logged.end()) asked->second.insert(event.node);
      };
    }
    if (grading_.disk_bytes) grading_.disk_bytes();  // of runs before
    const Trial trial = trial_of(request);
    SeedResult look = seed_result_of(trial.run, item_);
    if (grading_.disk_bytes) look.disk_bytes = grading_.disk_bytes();
    if (!traits_.is_simulated) look.disk_bytes = max_disk_usage_in(trial.folder, trial.run.record);
    if (trial.run.record.messages) look.messages = trial.run.record.messages->nodes;
    look.logged = std::move(logged);
    if (is_slow(seed) && item_.guarantee == Guarantee::recovers && !look.failure.empty() &&
        !look.ends.any && !trial.run.record.interrupted) {
      unmet_wait = std::exchange(look.failure, "") + ", with more latency than the handout states";
    }
    look.is_unknown = look.is_unknown || (look.failure.empty() && !unmet_wait.empty());
    look.unmet_wait = std::move(unmet_wait);
    return look;
  }

  void take(const SeedResult& look) {
    if (!look.ends.refusal.empty() || !look.lab_mistake.empty()) {
      grade_.status = ItemStatus::ungraded;
      grade_.reason = not_judged;
      grade_.for_staff.push_back(look.ends.refusal + look.lab_mistake);
      repeat_with(look.seed);
      return;
    }
    if (look.has_used_services && !item_.allows_services) {
      lose("uses a service",
           "a node sent a request to `lin-kv` or another of Maelstrom's services, "
           "which this lab does not allow",
           look.seed, "");
      grade_.hint.clear();
      return;
    }
    if (!look.failure.empty()) return traits_.is_simulated ? confirm(look) : confirm_outside(look);
    if (!check_disk(look)) return;
    ++grade_.seeds;
    if (look.is_unknown) ++grade_.unknown;
    if (look.is_unknown) first_unknown_ = first_unknown_.value_or(look.seed);
    if (why_unknown_.empty() && !look.why_unknown.empty())
      why_unknown_ = fmt::format("; seed {}: {}", look.seed, printable(look.why_unknown, 400));
    if (look.is_unknown) malformed_.note(look.seed, look.malformed_response);
    if (strings::contains(look.why_unknown, "every read shows the same balances"))
      frozen_balances_.note(look.seed, "transfers were acknowledged, and every read is the same");
    stuck_locks_.note(look.seed, look.stuck_lock);
    note_scenario(look);
    if (look.is_unknown && !look.ends.first.empty()) {
      ++ended_;
      first_end_ = first_end_.value_or(look.seed);
    }
    if (grade_.seeds == 1 || look.untried_rule.empty()) untried_rule_ = look.untried_rule;
    for (const auto& [event, nodes] : look.logged)
      logged_[event].insert(nodes.begin(), nodes.end());
    if (!is_retrying_) add_answers(look, answers_of_given_seeds_);
    if (grade_.seeds == enough_ended_runs && ended_ == grade_.seeds && !check_ends()) {
      is_lost_by_totals_ = grade_.status == ItemStatus::lost;
      return;
    }
    if (is_slow(look.seed)) return;
    ++counted_runs_;
    messages_ += look.messages;
    add_answers(look, answers_);
    merge_script_metrics(look.metrics, metrics_);
    if (!look.limits.empty()) limits_ = look.limits;
    first_seed_ = first_seed_.value_or(look.seed);
    // Variants may be the only runs that count, and the first ones need not suit the program.
    if (is_retrying_ && !item_.slow_plans.empty()) return;
    const auto is_hopeless = [this](const auto& kind) {
      const bool is_silent = counted_runs_ >= enough_silent_runs &&
                             kind.second.asked >= enough_requests &&
                             kind.second.answered + kind.second.rejected == 0;
      return (item_.answered > 0 && is_silent) || is_always_declined(kind.second);
    };
    is_lost_by_totals_ = (counted_runs_ == enough_to_log && !check_logs()) ||
                         (std::ranges::any_of(answers_, is_hopeless) && !check_answers());
  }

  void note_scenario(const SeedResult& look) {
    const auto found = scenarios_.find(scenario_of(look.seed));
    if (found == scenarios_.end()) return;
    ScenarioRuns& scenario = found->second;
    ++scenario.runs;
    const bool is_by_verdict = item_.guarantee != Guarantee::recovers;
    if (look.unmet_wait.empty() && !(look.is_unknown && is_by_verdict)) ++scenario.conclusive;
    if (!look.unmet_wait.empty()) scenario.unmet_wait = look.unmet_wait;
    if (!look.unmet_wait.empty() || !scenario.seed) scenario.seed = look.seed;
  }

  // False if a scenario never occurred. What it tests was not seen to work, and not seen to fail.
  bool check_scenarios() {
    for (const auto& [name, scenario] : scenarios_) {
      if (scenario.conclusive > 0) continue;
      const std::string why = is_out_of_time_               ? "time ran out"
                              : scenario.unmet_wait.empty() ? "the verdict was unknown"
                                                            : scenario.unmet_wait;
      grade_.for_staff.push_back(fmt::format("scenario `{}` never occurred in {}: {}", name,
                                             counted(scenario.runs, "run"), why));
      grade_.status = ItemStatus::ungraded;
      grade_.reason = fmt::format(
          "not graded, so it has no points yet: no run failed, but the scenario `{}` never "
          "occurred, and the course staff will decide",
          name);
      if (scenario.seed) repeat_with(*scenario.seed);
    }
    return is_waiting();
  }

  // The same seed once more, told in full.
  void confirm(const SeedResult& first) {
    const JudgedRun again = run(first.seed);
    const SeedResult second = seed_result_of(again, item_);
    if (second.failure == too_slow && !grading_.is_cpu_limit_stated && !second.ends.any &&
        again.record.interrupted.why.starts_with(cpu_limit_reached)) {
      grade_.status = ItemStatus::ungraded;
      grade_.reason =
          "not graded, so it has no points yet: a run needed too much CPU time, and the course "
          "staff will decide";
      grade_.for_staff.push_back(
          fmt::format("seed {}: {}", first.seed, again.record.interrupted.why));
      repeat_with(first.seed);
    } else if (!second.failure.empty()) {
      lose_by(again, second);
    } else if (first.may_be_host_load || ended_unseen(first) || second.may_be_host_load ||
               !second.ends.refusal.empty()) {
      const bool tells_end = first.failure == node_ended && !first.ends.first.empty();
      grade_.for_staff.push_back(
          fmt::format("seed {}: {}, but not when it was run again; the host may be too busy",
                      first.seed, tells_end ? first.ends.first : first.failure));
    } else {
      lose(not_repeatable,
           fmt::format("seed {} behaved differently when it was run again", first.seed), first.seed,
           fmt::format("First run: {}. Second run, with the same inputs: no failure.\n"
                       "The program depends on something other than its inputs: a real clock, "
                       "random numbers,\n"
                       "threads, or the order of a hash table.\n",
                       failure_in_words(first)));
      repeat_with_several_seeds();
    }
  }

  void confirm_outside(const SeedResult& first) {
    const int repeats = traits_.is_deterministic ? 1 : live_repeats;
    int missing = traits_.is_deterministic ? 1 : live_failures;
    for (int left = repeats; left >= missing; --left) {
      const JudgedRun again = run(first.seed);
      const SeedResult next = seed_result_of(again, item_);
      if (!next.failure.empty() && --missing == 0) return lose_by(again, next);
    }
    grade_.for_staff.push_back(
        fmt::format("seed {}: {}, which could not be reproduced and costs no points", first.seed,
                    first.failure));
  }

  void lose_by(const JudgedRun& failed, const SeedResult& look) {
    std::string headline;
    std::string story = item_.describe_schedule(look.seed) + explain_item_failure(failed, headline);
    for (const std::string& late : late_messages(ready_.for_seed(look.seed), failed)) {
      story += "\n" + wrapped(late, "");
    }
    story += last_output_of(failed.record, story);
    if (look.failure == node_ended && leave_for_module(look.seed, story)) return;
    if (is_about_processes(look.failure) && !look.ends.first.empty()) headline = look.ends.first;
    const bool wavers =
        look.failure == node_ended && look.ends.causes.contains(EndCause::differing_answers);
    lose(wavers ? not_repeatable : look.failure, headline, look.seed, std::move(story));
    add_kind_of_end(look.ends);
  }

  // False unless a node ended for lack of a module.
  bool leave_for_module(std::uint64_t seed, const std::string& story) {
    if (!lacks_module(story)) return false;
    grade_.status = ItemStatus::ungraded;
    grade_.reason =
        "not graded, so it has no points yet: the program needs a module that the grading host "
        "does not have, and the course staff will decide";
    grade_.story = story;
    grade_.for_staff.push_back(fmt::format("seed {}: a module is missing", seed));
    repeat_with(seed);
    return true;
  }

  // The class report groups by finding.
  void add_kind_of_end(const UnexpectedExits& ends) {
    if (grade_.finding == node_ended && !ends.kind.empty()) grade_.finding += ": " + ends.kind;
  }

  void lose(const std::string& finding, const std::string& headline, std::uint64_t seed,
            std::string story) {
    grade_.status = ItemStatus::lost;
    grade_.finding = finding;
    const std::string before = grade_.seeds == 0 ? ""
                                                 : fmt::format(", after {} without a failure",
                                                               counted(grade_.seeds, "seed"));
    grade_.reason = fmt::format("seed {}{}: {}", seed, before, headline);
    grade_.story = std::move(story);
    repeat_with(seed);
    // The hint is about the guarantee, and leads astray who has another trouble.
    const bool is_about_life = (finding == too_few_answers || finding == declines_everything) &&
                               item_.guarantee != Guarantee::works;
    const bool is_other = finding == not_repeatable || finding == floods;
    if (is_about_processes(finding) || is_other || is_about_life) grade_.hint.clear();
  }

  // A program that ends in most runs would else be paid for what these could not show.
  bool check_ends() {
    if (ended_ * 2 <= grade_.seeds) return true;
    const JudgedRun first = run(*first_end_);
    const UnexpectedExits ends = seed_result_of(first, item_).ends;
    if (ends.first.empty()) {
      grade_.for_staff.push_back(fmt::format(
          "seed {}: a node exited unexpectedly, but not when the seed was run again", *first_end_));
      return true;
    }
    std::string ignored;
    std::string story = explain_item_failure(first, ignored);
    if (leave_for_module(*first_end_, story)) return false;
    lose(finding_with(ends, node_ended), "", *first_end_, std::move(story));
    add_kind_of_end(ends);
    grade_.reason =
        fmt::format("in {} of {} a node exited unexpectedly, so safety could not be checked; {}",
                    ended_, counted(grade_.seeds, "seed"), ends.first);
    return false;
  }

  // Runs that were added for a scenario never pull the share of the given seeds down.
  bool reaches(const std::string& kind, std::uint64_t RequestCounts::*part, int percent) const {
    const auto given = answers_of_given_seeds_.find(kind);
    const RequestCounts& all = answers_.at(kind);
    return reaches_percent(all.*part, all.asked, percent) ||
           (given != answers_of_given_seeds_.end() &&
            reaches_percent(given->second.*part, given->second.asked, percent));
  }

  // False when the item was lost for it.
  bool check_answers() {
    for (const auto& [kind, answers] : answers_) {
      const bool is_enough = reaches(kind, &RequestCounts::answered, item_.answered);
      const bool is_declined = is_always_declined(answers);
      if (!is_declined && (is_enough || answers.asked < enough_requests)) continue;
      const std::uint64_t seed = first_seed_.value_or(1);
      const JudgedRun first = run(seed);
      std::string ignored;
      const UnexpectedExits ends = seed_result_of(first, item_).ends;
      // "No anomalies found" would contradict the lost points.
      const bool is_valid = first.judgement.validity == Validity::valid;
      lose(finding_with(ends, is_declined ? declines_everything : too_few_answers), "", seed,
           is_valid ? "" : explain_item_failure(first, ignored));
      const std::string seeds = counted(counted_runs_, "seed");
      grade_.reason =
          is_declined
              ? fmt::format(
                    "all {} `{}` requests that were answered in {} were answered with an error "
                    "or a malformed response",
                    answers.answered + answers.rejected, kind, seeds)
              : fmt::format("{} of {} `{}` requests were answered in {}; at least {} % must be",
                            answers.answered, answers.asked, kind, seeds, item_.answered);
      if (!is_declined && answers.rejected > 0) {
        grade_.reason +=
            fmt::format("; {} more got a malformed response or an error, which does not count",
                        answers.rejected);
      }
      if (!ends.first.empty()) grade_.reason += "; " + ends.first;
      return false;
    }
    return true;
  }

  // A program that never logs a leader has shown no election, and where it is always the same node
  // nobody has taken over.
  bool check_logs() {
    if (counted_runs_ == 0) return true;
    for (const auto& [event, nodes] : logged_) {
      // Without faults, nothing makes another node the leader.
      const bool is_one_enough = counted_runs_ < enough_to_log || item_.plan.nodes == 1 ||
                                 (event == item_.leader_event && !injects_faults(item_));
      if (nodes.size() > 1 || (nodes.size() == 1 && is_one_enough)) continue;
      if (std::string why = why_required_event_is_wrong(item_, event);
          nodes.empty() && !why.empty()) {
        grade_.status = ItemStatus::ungraded;
        grade_.reason = not_judged;
        grade_.for_staff.push_back(std::move(why));
        return false;
      }
      const std::string seeds = counted(grade_.seeds, "seed");
      lose("events are missing", "", first_seed_.value_or(1), "");
      grade_.reason =
          nodes.empty()
              ? fmt::format(
                    "no node logged `{}` in {}, and this item cannot be checked without that event",
                    event, seeds)
              : fmt::format("only {} logged `{}` in {}: no other node ever took over",
                            *nodes.begin(), event, seeds);
      grade_.hint = fmt::format(
          "Every node must log `{}` at the moment it happens, with the fields that the lab "
          "specifies.",
          event);
      return false;
    }
    if (logged_.empty() || untried_rule_.empty() || misspells_required_event(item_, untried_rule_))
      return true;
    lose("events are missing", "", first_seed_.value_or(1), "");
    grade_.reason = fmt::format("in {}, {}", counted(grade_.seeds, "seed"), untried_rule_);
    grade_.hint = "Events must have the fields that the lab specifies, spelled the same way.";
    return false;
  }

  bool check_disk(const SeedResult& look) {
    const std::uint64_t kb = look.disk_bytes / 1'000;
    if (item_.disk_kb == 0 || kb <= static_cast<std::uint64_t>(item_.disk_kb)) return true;
    lose("too much on the disk",
         fmt::format("a node's files took up {} kB; the limit is {} kB", kb, item_.disk_kb),
         look.seed, "");
    return false;
  }

  bool check_successes() {
    const auto few = std::ranges::find_if(answers_, [this](const auto& kind) {
      return kind.second.asked >= enough_requests &&
             !reaches(kind.first, &RequestCounts::done, item_.succeeded);
    });
    if (few == answers_.end()) return true;
    lose("too few succeed", "", first_seed_.value_or(1), "");
    grade_.reason =
        fmt::format("{} of {} `{}` requests succeeded in {}; at least {} % must", few->second.done,
                    few->second.asked, few->first, counted(counted_runs_, "seed"), item_.succeeded);
    return false;
  }

  bool check_messages() {
    std::uint64_t answered = 0;
    for (const auto& [kind, answers] : answers_) answered += answers.answered;
    const double each =
        static_cast<double>(messages_) / static_cast<double>(std::max<std::uint64_t>(1, answered));
    figures_ = fmt::format("; {:.1f} messages per request", each);
    if (item_.messages == 0 || each <= item_.messages) return true;
    lose("too many messages", "", first_seed_.value_or(1), "");
    grade_.reason =
        fmt::format("nodes sent each other {:.1f} messages per answered request; the limit is {}",
                    each, item_.messages);
    return false;
  }

  // The item is lost if more than one in `one_in` runs had the symptom.
  bool check_symptom(const RecurringSymptom& symptom, const char* finding,
                     std::uint64_t one_in = 2) {
    if (symptom.runs * one_in <= grade_.seeds) return true;
    lose(finding, "", symptom.first_seed, "");
    grade_.reason = fmt::format("{} in {} of {}; seed {}: {}", finding, symptom.runs,
                                counted(grade_.seeds, "seed"), symptom.first_seed, symptom.first);
    grade_.hint.clear();
    return false;
  }

  Verdict limits_of_script() const { return judge_limits(metrics_, limits_, counted_runs_ < 2); }

  bool check_limits_of_script() {
    const Verdict verdict = limits_of_script();
    if (verdict.validity != Validity::invalid) return true;
    lose(verdict.checker, "", first_seed_.value_or(1), "");
    grade_.reason =
        fmt::format("in {}, {}", counted(counted_runs_, "seed"), fmt::join(verdict.reasons, "; "));
    return false;
  }

  // False if the item is left ungraded, since one of its rules or limits was never checked.
  bool has_checked_all() {
    const Verdict limits = limits_of_script();
    const std::string why = limits.reasons.empty() ? untried_rule_ : limits.reasons.front();
    if (why.empty()) return true;
    grade_.status = ItemStatus::ungraded;
    grade_.reason = not_judged;
    grade_.for_staff.push_back(fmt::format("in {}, {}", counted(grade_.seeds, "seed"), why));
    repeat_with(first_seed_.value_or(1));
    return false;
  }

  // The seeds without a failure that could have shown one. Recovery is seen where the
  // verdict is unknown, too.
  std::uint64_t telling_seeds() const {
    const bool is_by_verdict = item_.guarantee != Guarantee::recovers;
    return grade_.seeds - (is_by_verdict ? grade_.unknown : 0);
  }

  void decide(std::size_t asked_for) {
    if (grade_.seeds > 0 &&
        (!check_ends() || !check_answers() || !check_successes() || !check_logs() ||
         !check_messages() || !check_symptom(malformed_, "malformed responses") ||
         !check_symptom(stuck_locks_, "a lock is not freed") ||
         !check_symptom(frozen_balances_, "the balances never change", 3) ||
         !check_limits_of_script())) {
      is_lost_by_totals_ = grade_.status == ItemStatus::lost;
      // One seed's run would show nothing wrong.
      if (is_lost_by_totals_ && grade_.story.empty()) grade_.repeat_with = "--item " + item_.id;
      if (is_lost_by_totals_ && is_out_of_time_) leave_shortfall_open();
      return;
    }
    const bool has_all_scenarios = check_scenarios();
    const std::uint64_t telling = telling_seeds();
    if (telling == 0 || telling * min_checked < asked_for) return leave_open(telling);
    if (!has_all_scenarios || !has_checked_all()) return;
    grade_.status = ItemStatus::earned;
    grade_.reason = fmt::format("no failure in {}: the failure rate is below {:.2g} %{}",
                                counted(telling, "seed"), failure_rate(0, telling).high * 100,
                                item_.guarantee == Guarantee::efficient ? figures_ : "");
    if (ended_ > 0) {
      const std::string exits = fmt::format("a node exited unexpectedly in {}, first with seed {}",
                                            counted(ended_, "inconclusive run"), *first_end_);
      grade_.reason += "; but " + exits;
      grade_.for_staff.push_back(exits);
    }
    if (grade_.seeds < asked_for && is_out_of_time_) {
      grade_.for_staff.push_back(
          fmt::format("time ran out after {} of {} seeds", grade_.seeds, asked_for));
    }
    if (grade_.unknown * 2 > grade_.seeds) {
      grade_.for_staff.push_back(fmt::format("{} of {} runs were inconclusive{}", grade_.unknown,
                                             grade_.seeds, why_unknown_));
    }
  }

  // The seeds that were not run might have made up for it.
  void leave_shortfall_open() {
    if (grade_.finding == forks_endlessly) return;
    is_lost_by_totals_ = false;
    grade_.for_staff.push_back(grade_.reason);
    grade_.finding.clear();
    grade_.story.clear();
    leave_open(0);
  }

  void leave_open(std::uint64_t telling) {
    grade_.status = ItemStatus::ungraded;
    grade_.reason = not_judged;
    if (grade_.repeat_with.empty() && first_unknown_ && !is_out_of_time_)
      repeat_with(*first_unknown_);
    if (is_out_of_time_) {
      grade_.for_staff.push_back(
          fmt::format("time ran out after {} of {} seeds", grade_.seeds, grade_.planned_seeds));
    } else if (grade_.seeds == 0) {
      grade_.for_staff.emplace_back("no run could be checked");
    } else {
      grade_.for_staff.push_back(
          telling == 0 ? fmt::format("none of {} runs was conclusive", grade_.seeds)
                       : fmt::format("only {} of {} runs were conclusive", telling, grade_.seeds));
      grade_.for_staff.back() += why_unknown_;
      grade_.reason =
          "not graded, so it has no points yet: too few runs had a verdict, and the course staff "
          "will decide";
    }
  }

  const LabItem& item_;
  const ItemRunners& ready_;
  const ItemGrading& grading_;
  const BackendTraits traits_ = ready_.for_seed(0).traits();
  ItemGrade grade_;
  std::uint64_t counted_runs_ = 0;  // without a failure, and with the handout's latency
  std::map<std::string, RequestCounts> answers_;  // in these
  std::map<std::string, RequestCounts> answers_of_given_seeds_;
  std::map<std::string, std::set<std::string>> logged_;  // by event: the nodes
  std::string untried_rule_;                             // empty: some run has tried all rules
  std::map<std::string, ScenarioRuns> scenarios_;        // by name
  std::uint64_t messages_ = 0;
  std::optional<std::uint64_t> first_seed_;  // that did not fail
  std::uint64_t ended_ = 0;                  // unknown since a node ended by itself
  std::optional<std::uint64_t> first_end_;   // the first seed of these
  std::optional<std::uint64_t> first_unknown_;
  std::string why_unknown_;  // "; seed 1: ..." for the first run that gave a reason
  RecurringSymptom malformed_, frozen_balances_;  // in inconclusive runs
  RecurringSymptom stuck_locks_;
  ScriptMetrics metrics_;  // of the counted runs
  std::vector<ScriptMetricLimit> limits_;
  bool is_out_of_time_ = false;
  bool is_retrying_ = false;  // the given seeds are done
  bool is_lost_by_totals_ = false;
  std::string figures_;
};

}  // namespace

ItemGrade pending_item_grade(const LabItem& item) {
  ItemGrade grade;
  grade.id = item.id;
  grade.title = item.title;
  grade.guarantee = to_string(item.guarantee);
  grade.visibility = item.visibility;
  grade.max_points = item.points;
  grade.hint = item.hint;
  grade.reason = "not graded yet";
  return grade;
}

ItemGrade check_item(const LabItem& item, const ItemRunners& ready,
                     const std::vector<std::uint64_t>& seeds, const ItemGrading& judging) {
  OneItem given(item, ready, judging);
  ItemGrade grade = given.judge(seeds);
  if (!given.is_lost_by_totals() || seeds.size() >= judging.lab_seeds.size()) return grade;
  ItemGrade with_all = OneItem(item, ready, judging).judge(judging.lab_seeds);
  if (with_all.finding == grade.finding) return grade;
  return with_all;
}

}  // namespace faultrig
