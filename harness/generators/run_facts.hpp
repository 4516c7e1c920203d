// What generators may know of a run beside its workers: how the system gets on, and what it needs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "checkers/history/event.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// Whether clients are served while a run goes on: what the schedule of faults learns of a system.
//
// Idea: every silence that is longer than those before the first fault is an outage, and so long an
// outage the next fault will bring. Another one may strike when clients are served and have been
// for longer than all outages take, that one included: a slow system is then struck less often, and
// a quick one as often as its schedule says. Cost: a few additions for each answer.

class ServiceSoFar {
 public:
  // `normal_silence` lies between two answers of a system that serves everybody.
  explicit ServiceSoFar(Duration normal_silence = {});

  // From now on clients ask.
  void begin(Time now);
  // Somebody got something done. Times ascend.
  void note(Time now, bool is_update = true);
  // No client has a request to send. A system that was serving counts as serving still,
  // unless a request has been refused or has timed out since.
  void note_idle(Time now);
  void note_failure() { is_failing_ = true; }
  // A fault is injected: from the first one on silences may be outages.
  void disturb() { is_disturbed_ = true; }
  // Whether a fault may strike: see above. A system that stays silent is not waited for for ever.
  bool can_bear_a_fault(Time now) const;
  // A weaker test, which lets faults follow each other within an outage: whether clients have been
  // served for less than a quarter of the time. It too gives up on a system that stays silent.
  // So it is before the first fault, until a few updates have succeeded that a fault could lose.
  bool is_starved(Time now) const;
  // Whether a run that ended now would have too few updates to judge its faults by.
  bool needs_more_time(Time now) const;
  // From now on no fault that waits for service may strike, however long the silence.
  void set_overtime() { is_overtime_ = true; }
  Duration silence(Time now) const { return now - last_.value_or(now); }

 private:
  Duration max_normal_silence_;  // a longer silence is an outage
  bool is_disturbed_ = false, is_overtime_ = false, is_failing_ = false;
  std::optional<Time> last_;
  Duration served_{}, silent_{};  // between answers: usual silences, and outages that are over
  std::int64_t outages_ = 0, before_faults_ = 0, since_first_fault_ = 0;
};

struct RunFacts {
  std::size_t nodes = 1;  // worker w asks the one at w modulo their number
  // Whether clients are served, where anybody watches: faults of the usual schedule wait for it.
  std::optional<ServiceSoFar> service = std::nullopt;
  // So long the nodes may say the same and still have something on its way to each other; zero
  // where nothing is, or the plan says how long it takes.
  Duration unrest{};
  // The same while they disagree with each other; zero if that makes no difference.
  Duration divergence_timeout{};
  // The mean time between requests, if the plan sets a rate and the harness could fall behind it.
  std::optional<Duration> request_gap = std::nullopt;
  bool has_silences = false;      // the load comes in bursts
  bool has_rare_updates = false;  // so a read counts as service too
  bool has_workers = false;       // services without a port, which may redo a request at any time
  std::size_t faults_started = 0;
  bool is_checking_setup = false;  // random faults wait until that is over
};

// What the plan leaves to be found out. A simulated run has its times from the seed alone.
RunFacts facts_of(const RunPlan& plan);
// Whether the plan says `workload.load = "bursts"`.
bool has_bursts(const RunPlan& plan);

}  // namespace faultrig
