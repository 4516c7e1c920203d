#include "workloads/effect_load.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include "harness/generators/basics.hpp"
#include "harness/generators/run_facts.hpp"
#include "harness/run/remaining_rows.hpp"
#include "workloads/application_replies.hpp"
#include "workloads/existing_data.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using SharedLedger = std::shared_ptr<const RequestLedger>;

constexpr Duration first_backoff = milliseconds(100), max_retry_backoff = seconds(5);
constexpr int backoff_factor = 4;
constexpr Duration max_read_back_gap = seconds(1);
constexpr Ratio copy_odds{1, 50};
constexpr std::size_t recent_requests = 10;

constexpr std::size_t final_copies = 20, requests_after_healing = 3;
// Retrying everything from a long outage at once would make a backlog that the load never had.
constexpr std::size_t max_final_retries = 50;
constexpr int final_attempts = 3;
constexpr std::size_t concurrent_rounds = 10, concurrent_copies = 3;
constexpr Duration min_read_gap = milliseconds(500), max_read_gap = seconds(5);
constexpr Duration max_backlog_wait = std::chrono::minutes(10);
// How long to watch for late duplicates, if effects appear at once and if they lag.
constexpr Duration watch_of_direct_effects = seconds(3), watch_of_background_work = seconds(10);
// Rows that expire keep leaving the list, while a fault loses them all at once.
constexpr Duration watch_of_vanishing_rows = seconds(5);

Duration backoff_before(std::int64_t retry) {
  Duration backoff = first_backoff;
  for (; retry > 1 && backoff < max_retry_backoff; --retry) backoff *= backoff_factor;
  return std::min(backoff, max_retry_backoff);
}

// Any client may send the retry, so it can reach another replica, as behind a load balancer.
class RetryingLoad final : public Generator {
 public:
  RetryingLoad(EffectLoad load, SharedLedger ledger)
      : load_(std::move(load)), ledger_(std::move(ledger)) {}

  Offer offer(const GeneratorContext& context) override {
    if (context.free.empty()) return Pending{};
    if (!has_first_read_) {
      choice_ = Choice::other;
      if (!in_flight_.empty()) return Pending{};
      if (context.now < next_read_) return Pending{next_read_};
      return offer_now({"read"}, context);
    }
    return offer_now(choose(context), context);
  }

  void take() override {
    if (choice_ == Choice::retry) due_.erase(due_.begin());
    if (choice_ == Choice::new_request) last_element_ = ledger_->unused_after(last_element_);
    if (choice_ == Choice::read_back) wants_read_back_ = false;
  }

  void update(const GeneratorContext&, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    if (!began_) began_ = event.time;
    if (event.type == EventType::invoke) {
      in_flight_[happened.worker] = event.value;
      if (choice_ == Choice::new_request) retries_[event.value] = 0;
      return;
    }
    const auto sent = in_flight_.extract(happened.worker);
    if (sent.empty()) return;
    if (event.f == "read") return see_read(event);
    wants_read_back_ = ledger_->arrived() == 0;
    const auto request = retries_.find(sent.mapped());
    if (request == retries_.end()) return;  // a copy
    if (event.type == EventType::ok || request->second == load_.max_retries) {
      retries_.erase(request);
    } else {
      due_.emplace(event.time + backoff_before(++request->second), request->first);
    }
  }

  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<RetryingLoad>(*this);
  }

 private:
  enum class Choice { new_request, retry, read_back, other };

  OperationSpec choose(const GeneratorContext& context) {
    Random& rng = *context.random;
    choice_ = Choice::read_back;
    if (wants_read_back_ && context.now >= next_read_) return {"read"};
    choice_ = Choice::retry;
    if (!due_.empty() && due_.begin()->first <= context.now) return {"add", due_.begin()->second};
    choice_ = Choice::other;
    if (draw_kind(load_.kinds, rng) == "read") return {"read"};
    const std::vector<Value>& accepted = ledger_->accepted();
    if (load_.rules.needs_copies && !accepted.empty() && rng.chance(copy_odds)) {
      const std::size_t among = rng.chance({1, 2}) ? recent_requests : accepted.size();
      return {"add", accepted[accepted.size() - 1 - rng.below(std::min(among, accepted.size()))]};
    }
    choice_ = Choice::new_request;
    return {"add", ledger_->unused_after(last_element_)};
  }

  void see_read(const Event& event) {
    if (has_first_read_) {
      next_read_ = event.time + read_back_gap_;
      read_back_gap_ = std::min(read_back_gap_ * 2, max_read_back_gap);
      wants_read_back_ = false;
      return;
    }
    has_first_read_ =
        !should_repeat_first_read(event) ||
        event.time >= *began_ + first_read_timeout_after(event, load_.first_read_timeout);
    if (!has_first_read_) next_read_ = event.time + first_backoff;
    if (has_first_read_ && should_repeat_first_read(event)) last_element_ = unlikely_number;
  }

  EffectLoad load_;
  SharedLedger ledger_;
  Choice choice_ = Choice::other;  // of the last offer
  std::optional<Time> began_;
  bool has_first_read_ = false, wants_read_back_ = false;
  Time next_read_{};
  Duration read_back_gap_ = first_backoff;
  std::int64_t last_element_ = 0;
  std::map<WorkerId, Value> in_flight_;
  std::map<Value, std::int64_t> retries_;  // so far, of requests that are still being tried
  std::multimap<Time, Value> due_;
};

class EffectFinalPhase final : public Generator {
 public:
  EffectFinalPhase(EffectLoad load, SharedLedger ledger)
      : load_(std::move(load)),
        ledger_(std::move(ledger)),
        step_(load_.is_scripted ? Step::final_reads : Step::await_service) {}

  Offer offer(const GeneratorContext& context) override {
    if (!step_began_) step_began_ = last_success_ = context.now;
    const bool is_over = context.now >= last_success_ + load_.settle + max_read_gap;
    if (step_ == Step::done || is_over) return Exhausted{};
    const Workers free = context.free.clients();
    if (free.empty()) return Pending{};
    if (step_ == Step::retries || step_ == Step::concurrent_copies) {
      if (context.now >= *step_began_ + load_.settle) queue_.clear();
      if (queue_.empty()) {
        if (!in_flight_.empty()) return Pending{};
        finish_batch(context);
        return offer(context);
      }
      const Request& next = queue_.front();
      return OfferedOperation{context.random->pick(free), std::max(context.now, next.not_before),
                              "add", std::nullopt, next.element};
    }
    if (!in_flight_.empty()) return Pending{};
    const WorkerId reader =
        has_unchecked_replica(context) ? free[checked_replicas_] : context.random->pick(free);
    return OfferedOperation{reader, std::max(context.now, next_read_), "read", std::nullopt,
                            step_ == Step::final_reads ? Value("final") : Value()};
  }

  void update(const GeneratorContext& context, const GeneratorEvent& happened) override {
    const Event& event = happened.event;
    if (event.type == EventType::invoke) {
      in_flight_[happened.worker] = event.f == "add" ? queue_.front() : Request{{}, event.time};
      if (event.f == "add") queue_.pop_front();
      return;
    }
    const auto sent = in_flight_.extract(happened.worker);
    if (sent.empty()) return;
    Request& request = sent.mapped();
    if (event.type == EventType::ok) last_success_ = event.time;
    if (event.f == "read") {
      next_read_ = event.time + (event.type == EventType::ok ? Duration() : min_read_gap);
      // The same replica is asked until it shows everything. Other checks see one that is down.
      if (has_unchecked_replica(context) && (event.type != EventType::ok || ledger_->is_complete()))
        ++checked_replicas_;
      if (event.type == EventType::ok) see_read(context, request.not_before);
    } else if (event.type != EventType::ok && request.retries_left-- > 0) {
      request.not_before = event.time + first_backoff * backoff_factor;
      queue_.push_back(request);
    }
  }

  std::unique_ptr<Generator> clone() const override {
    return std::make_unique<EffectFinalPhase>(*this);
  }

 private:
  enum class Step { await_service, retries, check_retries, concurrent_copies, final_reads, done };
  struct Request {
    Value element;
    Time not_before{};
    int retries_left = 0;
  };

  void begin(Step step, Time now) {
    step_ = step;
    step_began_ = last_success_ = now;
  }

  // Consecutive clients use different nodes, so the first few reach all replicas.
  bool has_unchecked_replica(const GeneratorContext& context) const {
    return load_.reads_every_replica && step_ == Step::final_reads && context.facts != nullptr &&
           checked_replicas_ < std::min(context.facts->nodes, context.free.clients().size());
  }

  bool has_violation() const { return !load_.rules.at_least_once && ledger_->has_duplicate(); }

  Value new_element() {
    const std::vector<Value>& accepted = ledger_->accepted();
    if (last_element_ == 0 && !load_.is_scripted && !accepted.empty()) {
      last_element_ = accepted.back().as_integer();
    }
    last_element_ = ledger_->unused_after(last_element_);
    return last_element_;
  }

  // New requests tell a worker that has stopped from one that has lost some of its work.
  void queue_retries_and_copies() {
    const int retries = load_.max_retries > 0 ? final_attempts - 1 : 0;
    if (retries > 0) {
      for (const Value& element : ledger_->unresolved(max_final_retries)) {
        queue_.push_back({element, {}, retries});
      }
    }
    const std::vector<Value>& accepted = ledger_->accepted();
    const std::size_t copies =
        load_.rules.needs_copies ? std::min(final_copies, accepted.size()) : 0;
    for (std::size_t i = 0; i < copies; ++i) {
      queue_.push_back({accepted[i * accepted.size() / copies]});
    }
    for (std::size_t i = 0; i < requests_after_healing; ++i) {
      queue_.push_back({new_element(), {}, retries});
    }
  }

  void finish_batch(const GeneratorContext& context) {
    const std::size_t copies = std::min(concurrent_copies, context.all.clients().size());
    const bool has_rounds = load_.rules.needs_copies && copies > 1 && rounds_ < concurrent_rounds;
    if (!has_rounds) return begin(Step::final_reads, context.now);
    if (step_ == Step::retries) return begin(Step::check_retries, context.now);
    ++rounds_;
    queue_.assign(copies, {new_element()});
  }

  void see_read(const GeneratorContext& context, Time began) {
    const auto vanished_before = std::exchange(vanished_, ledger_->vanished());
    if (vanished_before && *vanished_before < ledger_->vanished() && watch_until_ == Time{}) {
      watch_until_ = began + watch_of_vanishing_rows;
    }
    if (step_ == Step::final_reads) return see_final_read(context, began);
    if (has_violation()) return begin(Step::final_reads, context.now);
    if (step_ == Step::check_retries) return begin(Step::concurrent_copies, context.now);
    queue_retries_and_copies();
    begin(Step::retries, context.now);
  }

  void see_final_read(const GeneratorContext& context, Time began) {
    if (!first_read_) first_read_ = last_arrival_ = began;
    if (std::exchange(arrived_, ledger_->arrived()) < ledger_->arrived()) last_arrival_ = began;
    if (ledger_->is_complete() && has_unchecked_replica(context) && !has_violation()) return;
    const Time end = std::max(end_of_reads(context), watch_until_);
    if (began >= end || has_violation()) step_ = Step::done;
    const Duration gap = std::clamp((began - *first_read_) / 10, min_read_gap, max_read_gap);
    next_read_ = std::min(context.now + (began < watch_until_ ? min_read_gap : gap), end);
  }

  Time end_of_reads(const GeneratorContext& context) const {
    const ExactlyOnceOptions& rules = load_.rules;
    const Time first = first_read_.value_or(Time{});
    const bool is_complete = ledger_->is_complete();
    if (is_complete && rules.at_least_once) return first + seconds(1);
    if (rules.within) return first + *rules.within;
    // A fault may have interrupted a job, which runs again when its lease has expired.
    const bool had_faults = context.facts != nullptr && context.facts->faults_started > 0;
    if (!is_complete) {
      const Duration wait = had_faults && ledger_->has_overtaken_request()
                                ? max_interrupted_job_wait
                                : max_redelivery_time;
      return std::min(last_arrival_ + wait, first + max_backlog_wait);
    }
    const bool may_be_redone = had_faults && context.facts->has_workers;
    if (!ledger_->has_lag() && !may_be_redone) return first + watch_of_direct_effects;
    return had_faults ? first + max_redelivery_time : first + watch_of_background_work;
  }

  EffectLoad load_;
  SharedLedger ledger_;
  Step step_;
  std::optional<Time> step_began_, first_read_;
  Time last_success_{}, next_read_{}, last_arrival_{}, watch_until_{};
  std::optional<std::size_t> vanished_;  // as of the previous read
  std::deque<Request> queue_;
  std::map<WorkerId, Request> in_flight_;  // of a read, `not_before` is when it began
  std::int64_t last_element_ = 0;
  std::size_t rounds_ = 0, arrived_ = 0, checked_replicas_ = 0;
};

}  // namespace

void RequestLedger::note_request(const Invocation& invocation) {
  if (invocation.f == "add") {
    sent_.try_emplace(invocation.value, false);
  } else {
    accepted_before_read_[invocation.process] = accepted_.size();
  }
}

void RequestLedger::note_accepted(const Value& element) {
  if (!std::exchange(sent_[element], true)) accepted_.push_back(element);
}

void RequestLedger::note_read(ProcessId process, const Value::List& elements) {
  std::set<Value> shown;
  for (const Value& element : elements) {
    const bool is_repeat = !shown.insert(element).second;
    if (!sent_.contains(element)) existing_.insert(element);
    if (existing_.contains(element)) continue;
    arrived_.insert(element);
    has_duplicate_ = has_duplicate_ || is_repeat;
  }
  if (sent_.empty() && !skipped_) {
    std::int64_t number = unused_after(0);
    skipped_ = number;
    for (int i = 0; i <= elements_before_second_skip; ++i) number = unused_after(number);
    second_skipped_ = number;
  }
  vanished_ = static_cast<std::size_t>(
      std::ranges::count_if(arrived_, [&](const Value& one) { return !shown.contains(one); }));
  const auto missing =
      std::ranges::find_if(accepted_, [&](const Value& one) { return !shown.contains(one); });
  is_complete_ = missing == accepted_.end();
  has_lag_ = has_lag_ || std::cmp_less(missing - accepted_.begin(), accepted_before_read_[process]);
}

bool RequestLedger::has_overtaken_request() const {
  const auto has_arrived = [&](const Value& element) { return arrived_.contains(element); };
  return !accepted_.empty() && has_arrived(accepted_.back()) &&
         !std::ranges::all_of(accepted_, has_arrived);
}

std::int64_t RequestLedger::unused_after(std::int64_t last) const {
  std::int64_t next = last + 1;
  while (existing_.contains(next) || sent_.contains(next) || next == skipped_ ||
         next == second_skipped_) {
    ++next;
  }
  return next;
}

std::set<Value> RequestLedger::sent() const {
  std::set<Value> elements;
  for (const auto& [element, is_accepted] : sent_) elements.insert(elements.end(), element);
  return elements;
}

std::vector<Value> RequestLedger::unresolved(std::size_t max_others) const {
  std::vector<Value> elements, others;
  for (const auto& [element, is_accepted] : sent_) {
    if (!is_accepted) (arrived_.contains(element) ? elements : others).push_back(element);
  }
  const auto count = static_cast<std::ptrdiff_t>(std::min(max_others, others.size()));
  elements.insert(elements.end(), others.end() - count, others.end());
  return elements;
}

GeneratorPtr effect_requests(const EffectLoad& load, std::shared_ptr<const RequestLedger> ledger) {
  return std::make_unique<RetryingLoad>(load, std::move(ledger));
}

GeneratorPtr effect_final_phase(const EffectLoad& load,
                                std::shared_ptr<const RequestLedger> ledger) {
  return std::make_unique<EffectFinalPhase>(load, std::move(ledger));
}

Duration max_final_wait(const EffectLoad& load) {
  return load.rules.within.value_or(max_backlog_wait) + watch_of_vanishing_rows + 2 * max_read_gap;
}

}  // namespace faultrig
