#include "workloads/final_operations.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "harness/generators/run_facts.hpp"
#include "harness/run/final_reads.hpp"

namespace faultrig {
namespace {

constexpr Duration between_rounds = std::chrono::milliseconds(500);
constexpr Duration after_failure = std::chrono::milliseconds(100);
constexpr int max_timeouts = 3;

using Reads = std::vector<OperationSpec>;

// One client, which asks the node that it always asks.
struct Asker {
  WorkerId worker = 0;
  Reads reads;
  std::vector<std::optional<Value>> answers;  // the last to each read
  std::size_t next = 0;                       // the read it is at
  Time not_before{};
  bool waits = false;  // for an answer

  bool has_answered() const {
    return std::ranges::all_of(answers, [](const auto& answer) { return answer.has_value(); });
  }
};

// Lists are compared as sets.
bool do_nodes_disagree(const std::vector<Asker>& askers) {
  std::map<std::pair<std::optional<Value>, Value>, Value> by_request;
  for (const Asker& asker : askers) {
    for (std::size_t i = 0; i < asker.reads.size(); ++i) {
      const std::optional<Value>& last = asker.answers[i];
      if (!last) continue;
      Value answer = *last;
      if (answer.is_list()) {
        const std::set<Value> elements(answer.as_list().begin(), answer.as_list().end());
        answer = Value(Value::List(elements.begin(), elements.end()));
      }
      const OperationSpec& read = asker.reads[i];
      if (by_request.try_emplace({read.key, read.value}, answer).first->second != answer)
        return true;
    }
  }
  return false;
}

class Settling final : public Generator {
 public:
  Settling(std::shared_ptr<const FinalPhase> phase, const GeneratorContext& context)
      : phase_(std::move(phase)),
        unrest_(context.facts->unrest),
        max_lag_(phase_->max_lag),
        divergence_timeout_(phase_->max_lag > Duration{} && !phase_->waits_for_agreement
                                ? Duration{}
                                : context.facts->divergence_timeout),
        earliest_(context.now + phase_->quiet),
        last_news_(context.now) {
    // A fault may have interrupted a job, which runs again when its lease has expired.
    if (context.facts->has_workers && context.facts->faults_started > 0)
      watch_until_ = context.now + max_lag_;
    // What shows at the first look that nothing is missing need not be looked at before.
    const Time first = phase_->nothing_is_missing ? earliest_ : context.now;
    const Workers workers = context.all.clients();
    const std::size_t count = std::min(context.facts->nodes, workers.size());
    // To compare the nodes, each has to be asked for every key.
    const std::size_t sharers = divergence_timeout_ > Duration{} ? count : workers.size();
    for (std::size_t place = 0; place < count; ++place) {
      Reads reads = phase_->steps(place, sharers);
      for (OperationSpec& read : reads) read.value = without_final_mark(read.value);
      std::vector<std::optional<Value>> answers(reads.size());
      askers_.push_back({workers[place], std::move(reads), std::move(answers), 0, first});
    }
  }

  Offer offer(const GeneratorContext& context) override {
    if (last_word_ == nullptr && context.now >= rests_at()) consider_host(*context.facts);
    const Time rest = rests_at();
    if (last_word_ == nullptr && context.now >= rest) {
      // An answer that is still to come is none of the last word's.
      if (std::ranges::any_of(askers_, &Asker::waits)) return Pending{};
      last_word_ = last_word();
    }
    if (last_word_ != nullptr) return last_word_.offer(context);
    const Asker* soonest = nullptr;
    Time at{};
    for (const Asker& asker : askers_) {
      if (!context.free.contains(asker.worker) || asker.reads.empty()) continue;
      const Time possible = std::max(context.now, asker.not_before);
      if (soonest != nullptr && possible >= at) continue;
      soonest = &asker;
      at = possible;
    }
    if (soonest == nullptr || at >= rest) return Pending{rest};
    const OperationSpec& read = soonest->reads[soonest->next];
    return OfferedOperation{soonest->worker, at, read.f, read.key, read.value};
  }
  void take() override {
    if (last_word_ != nullptr) last_word_.take();
  }
  void update(const GeneratorContext& context, const GeneratorEvent& happened) override {
    if (last_word_ != nullptr) return last_word_.update(context, happened);
    const auto asker = std::ranges::find(askers_, happened.worker, &Asker::worker);
    if (asker != askers_.end()) hear(*asker, happened.event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Settling>(*this); }

 private:
  void consider_host(const RunFacts& facts) {
    if (is_behind_ && !nothing_is_missing_ && max_lag_ < unrest_ && facts.excuses_lag &&
        facts.excuses_lag()) {
      max_lag_ = unrest_;
    }
  }

  void hear(Asker& asker, const Event& event) {
    asker.waits = event.type == EventType::invoke;
    if (asker.waits) return;
    if (event.type != EventType::ok) {
      asker.not_before = event.time + after_failure;
      return;
    }
    std::optional<Value>& answer = asker.answers[asker.next];
    Value value = event.value;
    if (phase_->ignores_order && value.is_list()) {
      Value::List elements = value.as_list();
      std::sort(elements.begin(), elements.end());
      value = Value(std::move(elements));
    }
    if (answer != value) {
      answer = std::move(value);
      last_news_ = event.time;
      nothing_is_missing_ = false;
    }
    // A round over many keys may last longer than the wait for nodes that seem to be at rest.
    if (divergence_timeout_ > Duration{} && phase_->is_stale &&
        phase_->is_stale(asker.reads[asker.next].key.value_or(Value()), *answer)) {
      has_diverged_ = true;
    }
    if (++asker.next < asker.reads.size()) return;
    asker.next = 0;
    asker.not_before = event.time + between_rounds;
    if (!nothing_is_missing_) nothing_is_missing_ = sees_everything();
    is_behind_ =
        phase_->max_lag > Duration{} && all_have_answered() && phase_->is_behind(last_answers());
    has_diverged_ =
        divergence_timeout_ > Duration{} && (do_nodes_disagree(askers_) || has_stale_value());
  }

  bool has_stale_value() const {
    if (!phase_->is_stale) return false;
    for (const Asker& asker : askers_) {
      for (std::size_t i = 0; i < asker.reads.size(); ++i) {
        const std::optional<Value>& value = asker.answers[i];
        if (value && phase_->is_stale(asker.reads[i].key.value_or(Value()), *value)) return true;
      }
    }
    return false;
  }

  bool all_have_answered() const {
    return !askers_.empty() && std::ranges::all_of(askers_, &Asker::has_answered);
  }

  // Requires that all have answered.
  LastAnswers last_answers() const {
    LastAnswers all;
    for (const Asker& asker : askers_) {
      std::vector<Value>& own = all.emplace_back();
      for (const auto& answer : asker.answers) own.push_back(*answer);
    }
    return all;
  }

  bool sees_everything() const {
    return phase_->nothing_is_missing && all_have_answered() &&
           phase_->nothing_is_missing(last_answers());
  }

  Time rests_at() const { return std::max(watch_until_, converges_at()); }

  // When the nodes are, or have to pass for being, at rest, if nothing else happens.
  Time converges_at() const {
    const Time latest = earliest_ + std::max(phase_->patience, phase_->max_lag) * max_timeouts;
    if (nothing_is_missing_) return earliest_;
    if (has_diverged_) {
      return std::clamp(last_news_ + divergence_timeout_, earliest_,
                        std::max(latest, earliest_ + 2 * divergence_timeout_));
    }
    // A shorter wait would end before the next poll could show a change.
    const Duration unrest = is_behind_ ? std::max(max_lag_, 2 * between_rounds) : unrest_;
    const Duration silence = all_have_answered() ? unrest : std::max(unrest, phase_->patience);
    return std::clamp(last_news_ + silence, earliest_, latest);
  }

  GeneratorPtr last_word() const {
    FinalPhase last = *phase_;
    last.quiet = {};
    if (std::ranges::any_of(askers_, &Asker::has_answered)) {
      std::vector<bool> serves;
      for (const Asker& asker : askers_) serves.push_back(asker.has_answered());
      last.steps = [serves, steps = phase_->steps](std::size_t place, std::size_t workers) {
        return serves[place % serves.size()] ? steps(place, workers) : Reads{};
      };
    }
    return final_operations(std::move(last));
  }

  std::shared_ptr<const FinalPhase> phase_;
  Duration unrest_;
  Duration max_lag_;  // the phase's, unless the host is overloaded
  Duration divergence_timeout_;
  Time earliest_;       // for the last word
  Time last_news_;      // when a node said something new
  Time watch_until_{};  // for late duplicates
  bool nothing_is_missing_ = false, is_behind_ = false, has_diverged_ = false;
  std::vector<Asker> askers_;
  GeneratorPtr last_word_;  // nullptr until the nodes are at rest
};

}  // namespace

bool has_to_settle(const FinalPhase& phase, const GeneratorContext& context) {
  if (context.facts == nullptr || context.facts->unrest <= Duration::zero()) return false;
  if (phase.quiet <= Duration::zero()) return false;
  const std::size_t workers = context.all.clients().size();
  const Reads reads = workers > 0 ? phase.steps(0, workers) : Reads{};
  return !reads.empty() && has_final_mark(reads.front().value);
}

GeneratorPtr settle_before(std::shared_ptr<const FinalPhase> phase,
                           const GeneratorContext& context) {
  return std::make_unique<Settling>(std::move(phase), context);
}

}  // namespace faultrig
