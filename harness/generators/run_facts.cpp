#include "harness/generators/run_facts.hpp"

#include <algorithm>

#include "harness/backend_traits.hpp"

namespace faultrig {
namespace {

// As Maelstrom waits before it reads for the last time; its programs repair every few seconds.
constexpr Duration default_settling_time = std::chrono::seconds(10);

// Bundled systems promise how soon their nodes agree, where they do not do so at once.
bool is_bundled(const RunPlan& plan) { return plan.target.find('/') == std::string::npos; }

Duration unrest_of(const RunPlan& plan) {
  // With `within_ms` as well, missing updates are still awaited after the fixed wait.
  const bool is_fixed =
      plan.workload_options.has("quiet_ms") &&
      (!plan.workload_options.has("within_ms") || traits_of(plan.backend).is_deterministic);
  const bool is_said = plan.convergence.count() > 0 || is_fixed ||
                       plan.workload_options.text("promise", "") == "linearizable";
  const bool is_known = traits_of(plan.backend).is_simulated && is_bundled(plan);
  return is_said || is_known ? Duration{} : default_settling_time;
}

using std::chrono::milliseconds;

constexpr Duration shortest_outage = milliseconds(200);
constexpr int silences_of_an_outage = 10;  // as long as so many usual ones
// A system that has been silent for so long may need a fault's end, which starts nodes again.
constexpr Duration max_timeout = milliseconds(20'000);
constexpr Duration max_wait_for_updates = milliseconds(5'000);  // while reads succeed
// A longer wait for the first response is a slow start, which each restart may bring again.
constexpr Duration max_first_latency = milliseconds(1'000);
constexpr Duration max_brief_outage = milliseconds(700);
constexpr std::int64_t max_outages_per_fault = 6;
constexpr std::int64_t min_updates_before_faults = 5, min_updates_since_first_fault = 20;

}  // namespace

bool has_bursts(const RunPlan& plan) { return plan.workload_options.text("load", "") == "bursts"; }

RunFacts facts_of(const RunPlan& plan) {
  RunFacts facts;
  facts.nodes = static_cast<std::size_t>(std::max(plan.nodes, 1));
  facts.unrest = unrest_of(plan);
  if (!traits_of(plan.backend).is_simulated) {
    const Duration second = std::chrono::seconds(1);
    facts.service.emplace(plan.rate > 0 ? second / plan.rate : Duration{});
    facts.has_silences = has_bursts(plan);
    facts.has_rare_updates = plan.workload == "cache";
    const bool is_paced = plan.rate > 0 && plan.workload_script.empty() && !facts.has_silences;
    if (is_paced) facts.request_gap = second / plan.rate;
  }
  return facts;
}

ServiceSoFar::ServiceSoFar(Duration normal_silence)
    : max_normal_silence_(std::max(shortest_outage, normal_silence * silences_of_an_outage)) {}

void ServiceSoFar::begin(Time now) { last_ = now; }

void ServiceSoFar::note(Time now, bool is_update) {
  is_failing_ = false;
  if (is_update) ++(is_disturbed_ ? since_first_fault_ : before_faults_);
  const Duration silence = now - last_.value_or(now);
  last_ = now;
  const bool was_starting = !is_disturbed_ && served_ == Duration{};
  if (!is_disturbed_) {
    const Duration normal = was_starting ? std::min(silence, max_first_latency) : silence;
    max_normal_silence_ = std::max(max_normal_silence_, normal * 2);
  }
  if (was_starting || silence <= max_normal_silence_) {
    served_ += silence;
    return;
  }
  silent_ += silence;
  ++outages_;
}

void ServiceSoFar::note_idle(Time now) {
  if (!is_failing_ && last_ && now - *last_ <= max_normal_silence_) note(now, false);
}

// A quarter more than half, since the next outage may be longer than those before.
bool ServiceSoFar::can_bear_a_fault(Time now) const {
  if (is_overtime_) return false;
  if (!last_) return true;
  const Duration silence = now - *last_;
  if (silence > max_normal_silence_) return silence > max_timeout;
  if (outages_ == 0) return true;
  // A system that often stalls briefly by itself would never catch up.
  if (outages_ > max_outages_per_fault * faults_ && silent_ / outages_ < max_brief_outage)
    return true;
  return served_ >= (silent_ + silent_ / outages_) * 5 / 4;
}

bool ServiceSoFar::is_starved(Time now) const {
  if (is_overtime_) return true;
  const Duration silence = now - last_.value_or(now);
  if (silence > max_timeout) return false;
  if (!is_disturbed_ && before_faults_ < min_updates_before_faults &&
      served_ < max_wait_for_updates)
    return true;
  const Duration outage = silence > max_normal_silence_ ? silence : Duration{};
  return served_ * 3 < silent_ + outage;
}

// A verdict needs updates in more than one second of ten.
bool ServiceSoFar::needs_more_time(Time now) const {
  const Duration outage = silence(now) > max_normal_silence_ ? silence(now) : Duration{};
  return is_disturbed_ &&
         (since_first_fault_ < min_updates_since_first_fault || served_ * 7 < silent_ + outage);
}

}  // namespace faultrig
