#include "nemesis/schedule.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <tuple>

#include "harness/generators/run_facts.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

constexpr Duration between_looks = milliseconds(50);
constexpr Duration trigger_poll_interval = milliseconds(5);
// What strikes late does so on its own, or all streams that waited would strike at once.
constexpr Duration between_late_strikes = milliseconds(1'000);
constexpr Duration max_wait_for_first_fault = milliseconds(10'000);

milliseconds between(milliseconds low, milliseconds high, Random& random) {
  return milliseconds(random.between(low.count(), high.count()));
}

// Moves an occurrence that would run in the calm: into the next busy time, or its end to the end of
// this one.
void keep_calm(const Tides& tides, milliseconds& at, milliseconds& length) {
  if (tides.calm.count() <= 0 || tides.busy.count() <= 0) return;
  const milliseconds period = tides.busy + tides.calm;
  if (at % period >= tides.busy) {
    const milliseconds late = at % period - tides.busy;
    at += period - at % period + late % tides.busy;
  }
  length = std::min(length, tides.busy - at % period);
}

// Orders in time; a random stream draws its next occurrence when it runs dry.
class OrderStream {
 public:
  explicit OrderStream(TimedOrders orders, Trigger trigger = {})
      : orders_(std::make_shared<TimedOrders>(std::move(orders))),
        random_(0),
        trigger_(std::move(trigger)) {}
  OrderStream(std::shared_ptr<const FaultStreamOptions> options, Random random)
      : options_(std::move(options)), random_(random), trigger_(options_->trigger) {
    clock_ = between(options_->first / 2, options_->first + options_->first / 2, random_);
    draw();
  }

  const TimedOrder* front() const { return next_ < orders_->size() ? &(*orders_)[next_] : nullptr; }
  // Whether what is in front comes before what is in front of the other. Requires that both have
  // something there.
  bool is_before(const OrderStream& other) const { return key() < other.key(); }
  // When that is due. Requires that there is something.
  Time due() const { return front()->at + late_; }
  // Whether it is a strike that waits for service.
  bool waits() const {
    return options_ != nullptr && (options_->waits || options_->waits_if_starved) && next_ == 0 &&
           (state_ == TriggerState::idle || state_ == TriggerState::ignored);
  }
  // Requires that it waits. After a long outage a system may never catch up with its share, and a
  // family must still get its first turn. `overdue` is how long that has been due.
  bool has_enough_service(const ServiceSoFar& service, Time now, Duration overdue) const {
    const bool is_urgent = !has_injected_ && overdue > max_wait_for_first_fault;
    return options_->waits && !is_urgent ? service.can_bear_a_fault(now) : !service.is_starved(now);
  }
  bool restarts_nodes() const { return options_ != nullptr && options_->family == "kill"; }
  bool is_at_random_start() const { return options_ != nullptr && next_ == 0; }
  // What is in front comes so much later, and with it all that follows.
  void put_off(Duration more) { late_ += more; }
  void pop() {
    ++next_;
    has_injected_ = true;
    if (next_ < orders_->size() || options_ == nullptr) return;
    const Time ended = orders_->back().at;
    draw();
    if (state_ == TriggerState::cut_short) {
      late_ -= front()->at - ended;
      state_ = TriggerState::fired;
    } else if (state_ != TriggerState::ignored) {
      listens_early_ = state_ == TriggerState::timed_out;
      state_ = TriggerState::idle;
    }
  }

  // Returns whether the stream has a trigger.
  bool use_trigger() {
    if (!trigger_.name.empty()) state_ = TriggerState::idle;
    return !trigger_.name.empty();
  }
  // Whether the order in front must not be offered yet.
  bool is_held() const { return state_ == TriggerState::idle || state_ == TriggerState::armed; }
  bool is_listening() const {
    return state_ == TriggerState::armed || state_ == TriggerState::timed_out ||
           (state_ == TriggerState::idle && listens_early_);
  }

  // A fault that is due listens for its trigger. A fault of a random schedule is injected without
  // it after the timeout. That fault may well cause the event, as a kill causes an election, so the
  // stream goes on listening: if the trigger fires, that fault ends and the next starts at once.
  // `now` counts from begin-faults.
  void poll_trigger(TriggerLog& log, Time now, bool may_strike) {
    if (state_ == TriggerState::ignored || front() == nullptr) return;
    const TriggerLog::Firings& firings = log.firings(trigger_);
    if (state_ == TriggerState::idle && now >= due() && may_strike) {
      state_ = TriggerState::armed;
      armed_at_ = now;
      if (!listens_early_) seen_ = firings.count;
    }
    if (is_listening() && firings.count > seen_) {
      log.note_fault(trigger_);
      fired_on_ = firings.node;
      listens_early_ = false;
      state_ = next_ == 0 ? TriggerState::fired : TriggerState::cut_short;
      while (front()->f.starts_with("step-")) ++next_;
      put_off(now - due());
    } else if (state_ == TriggerState::armed && options_ != nullptr &&
               now >= armed_at_ + trigger_.timeout) {
      state_ = TriggerState::timed_out;
      put_off(now - due());
    }
  }

  // A triggered fault that would hit a random node hits the one on which the trigger fired.
  Value front_value() const {
    if (state_ != TriggerState::fired || next_ > 0) return front()->value;
    FaultOrder order = fault_order_from(front()->value);
    order.cause = fmt::format("triggered by `{}` on {}", trigger_.name, fired_on_);
    const bool hits_any = order.kind == "partition-one" || find_fault(order.kind)->usual_targets ==
                                                               std::vector<std::string>{"random"};
    if (hits_any && order.targets.empty()) order.targets = {fired_on_};
    return to_value(order);
  }

 private:
  enum class TriggerState : std::uint8_t { ignored, idle, armed, fired, timed_out, cut_short };

  std::tuple<Time, int, Time> key() const {
    const TimedOrder& order = *front();
    const int rank = order.f.starts_with("stop-") ? 0 : order.f.starts_with("step-") ? 1 : 2;
    return {order.at + late_, rank, orders_->front().at + late_};
  }

  std::string family_of(const FaultOrder& order) const {
    return options_->family.empty() ? find_fault(order.kind)->family_name() : options_->family;
  }

  // Every family once, in an order drawn anew each time, before one comes again.
  FaultOrder draw_order() {
    if (turns_.empty()) {
      for (const FaultOrder& order : options_->choices) {
        const std::string family = family_of(order);
        if (std::find(turns_.begin(), turns_.end(), family) == turns_.end()) {
          turns_.push_back(family);
        }
      }
      random_.shuffle(turns_);
    }
    std::vector<FaultOrder> choices = options_->choices;
    std::erase_if(choices,
                  [&](const FaultOrder& order) { return family_of(order) != turns_.back(); });
    turns_.pop_back();
    FaultOrder picked = random_.pick(choices);
    const auto is_owed = [&](const FaultOrder& order) {
      return std::ranges::count(options_->required_kinds, order.kind) > 0 &&
             !drawn_kinds_.contains(order.kind);
    };
    const auto owed = std::ranges::find_if(choices, is_owed);
    if (owed != choices.end() && !is_owed(picked)) picked = *owed;
    if (is_owed(picked)) drawn_kinds_.insert(picked.kind);
    return picked;
  }

  milliseconds draw_length(FaultOrder& order) {
    const milliseconds mean = options_->duration;
    milliseconds length = between(mean * 2 / 5, mean * 8 / 5, random_);
    if (order.keeps_majority &&
        takes_majority(*find_fault(order.kind), static_cast<std::size_t>(options_->nodes))) {
      order.keeps_majority = false;
      length /= options_->nodes < 3 ? 8 : 3;
    }
    return std::max(length, milliseconds(1));
  }

  void draw() {
    const bool opens = orders_ == nullptr && options_->opening;
    FaultOrder order = opens ? options_->opening->order : draw_order();
    order.slot = options_->slot.empty() ? options_->family : options_->slot;
    draw_missing(order, random_);
    milliseconds length = opens ? options_->opening->length : draw_length(order);
    keep_calm(options_->tides, clock_, length);
    TimedOrders orders = occurrence(order, family_of(order), clock_, length, options_->nodes);
    const FaultDescription* fault = find_fault(order.kind);
    if (fault != nullptr && fault->isolates_leader) {
      const FaultOrder cut{order.slot + "-cut", "partition-leader", {}, {}};
      const TimedOrders around = occurrence(cut, "partition", clock_, length, options_->nodes);
      orders.insert(orders.begin(), around.front());
      orders.push_back(around.back());
    }
    orders_ = std::make_shared<TimedOrders>(std::move(orders));
    next_ = 0;
    clock_ += length + between(milliseconds(0), options_->interval * 2, random_);
  }

  std::shared_ptr<const TimedOrders> orders_;
  std::size_t next_ = 0;
  std::shared_ptr<const FaultStreamOptions> options_;  // nullptr: the orders given are all
  Random random_;
  std::vector<std::string> turns_;     // families whose turn is still to come, the next one last
  std::set<std::string> drawn_kinds_;  // among the required ones
  milliseconds clock_{};
  Duration late_{};
  Trigger trigger_;
  TriggerState state_ = TriggerState::ignored;
  Time armed_at_{};
  bool has_injected_ = false;
  bool listens_early_ = false;  // the last fault timed out, so the next need not be due
  std::uint64_t seen_ = 0;      // firings before it was armed
  NodeName fired_on_;
};

using Streams = std::vector<OrderStream>;

// The first one wins among equals.
std::optional<std::size_t> soonest(const Streams& streams) {
  std::optional<std::size_t> best;
  for (std::size_t i = 0; i < streams.size(); ++i) {
    if (streams[i].front() == nullptr) continue;
    if (!best || streams[i].is_before(streams[*best])) best = i;
  }
  return best;
}

class Schedule : public Generator {
 public:
  // Begins when it is first asked.
  Schedule(Streams streams, std::shared_ptr<TriggerLog> triggers, QuietPeriod quiet = {})
      : streams_(std::move(streams)), quiet_(quiet), stream_(soonest(streams_)) {
    if (triggers == nullptr) return;
    bool has_trigger = false;
    for (OrderStream& stream : streams_) has_trigger = stream.use_trigger() || has_trigger;
    if (has_trigger) triggers_ = std::move(triggers);
  }

  Offer offer(const GeneratorContext& context) override {
    if (!context.free.contains(nemesis_worker)) return Pending{};
    asked_at_ = context.now;
    if (!base_) {
      return OfferedOperation{nemesis_worker, context.now, std::string(begin_faults), {}, Value()};
    }
    if (!stream_) return Exhausted{};
    if (waits_for_setup(context)) return Pending{context.now + between_looks};
    if (quiet_.to > quiet_.from) skip_quiet_period(context.now - *base_);
    const ServiceSoFar* service =
        context.facts != nullptr && context.facts->service ? &*context.facts->service : nullptr;
    if (triggers_ != nullptr) poll_triggers(service, context.now);
    if (service != nullptr || triggers_ != nullptr) return offer_when_ready(service, context.now);
    return offer_front(*stream_, context.now);
  }
  void take() override {
    if (!base_) {
      base_ = asked_at_;
      return;
    }
    OrderStream& stream = streams_[offered_];
    if (strikes_late_) {
      stream.put_off(asked_at_ - due(stream));
      last_late_ = asked_at_;
    }
    stream.pop();
    stream_ = soonest(streams_);
  }
  Time quiet_until() const override {
    return base_ && stream_ && triggers_ == nullptr ? due(streams_[*stream_]) : Time::min();
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Schedule>(*this); }

 private:
  Time due(const OrderStream& stream) const { return *base_ + stream.due(); }

  // All random streams are put off together, so that they do not start at once afterwards.
  bool waits_for_setup(const GeneratorContext& context) {
    const bool is_checking = context.facts != nullptr && context.facts->is_checking_setup &&
                             context.facts->faults_started == 0 &&
                             streams_[*stream_].is_at_random_start();
    if (!is_checking) return false;
    const Duration late = context.now - due(streams_[*stream_]);
    if (late <= Duration{}) return true;
    for (OrderStream& stream : streams_) {
      if (stream.is_at_random_start()) stream.put_off(late);
    }
    stream_ = soonest(streams_);
    return true;
  }

  // `now` counts from begin-faults.
  void skip_quiet_period(Time now) {
    for (OrderStream& stream : streams_) {
      if (!stream.is_at_random_start()) continue;
      const Time start = std::max(now, stream.due());
      const Time from = quiet_.from - (stream.restarts_nodes() ? quiet_.restart_time : Duration{});
      if (start >= from && start < quiet_.to) stream.put_off(quiet_.to - stream.due());
    }
    stream_ = soonest(streams_);
  }

  Offer offer_front(std::size_t place, Time now) {
    offered_ = place;
    const OrderStream& stream = streams_[place];
    return OfferedOperation{
        nemesis_worker, std::max(now, due(stream)), stream.front()->f, {}, stream.front_value()};
  }

  void poll_triggers(const ServiceSoFar* service, Time now) {
    for (OrderStream& stream : streams_) {
      const bool is_served = service == nullptr || !stream.waits() ||
                             stream.has_enough_service(*service, now, now - due(stream));
      stream.poll_trigger(*triggers_, now - *base_, is_served);
    }
  }

  // Strikes that wait are offered at the instant at which they may come, never ahead: what holds
  // now need not hold then. What ends a fault, or goes on with one, waits for nothing.
  Offer offer_when_ready(const ServiceSoFar* service, Time now) {
    std::optional<std::size_t> next;
    std::optional<Time> look_again;
    for (std::size_t i = 0; i < streams_.size(); ++i) {
      const OrderStream& stream = streams_[i];
      if (stream.front() == nullptr) continue;
      const auto wake_at = [&](Time then) {
        look_again = std::min(look_again.value_or(then), then);
      };
      if (stream.is_listening()) wake_at(now + trigger_poll_interval);
      const bool waits = service != nullptr && stream.waits();
      if (stream.is_held() ||
          (waits && (due(stream) > now || !may_strike(*service, stream, now)))) {
        wake_at(due(stream) > now ? due(stream) : now + between_looks);
      } else if (!next || stream.is_before(streams_[*next])) {
        next = i;
      }
    }
    if (!next) return Pending{look_again};
    const OrderStream& stream = streams_[*next];
    if (look_again && *look_again < due(stream)) return Pending{look_again};
    strikes_late_ = service != nullptr && stream.waits() && now - due(stream) >= between_looks;
    return offer_front(*next, now);
  }

  bool may_strike(const ServiceSoFar& service, const OrderStream& stream, Time now) const {
    const bool is_late = now - due(stream) >= between_looks;
    if (is_late && last_late_ && now - *last_late_ < between_late_strikes) return false;
    return stream.has_enough_service(service, now, now - due(stream));
  }

  Streams streams_;
  QuietPeriod quiet_;
  std::shared_ptr<TriggerLog> triggers_;  // null unless a stream has a trigger
  std::optional<Time> base_;
  std::optional<std::size_t> stream_;  // whose order is the next by its time
  std::optional<Time> last_late_;      // when a strike came that had waited
  // The operation on offer:
  Time asked_at_{};
  std::size_t offered_ = 0;  // whose order it is
  bool strikes_late_ = false;
};

// A rolling restart spreads over its length unless its step is given; its order says which, since a
// restart that is cut short must not be spread anew.
milliseconds restart_step(const FaultOrder& order, milliseconds length, int nodes) {
  const auto given = order.parameters.find("step_ms");
  if (given != order.parameters.end() && given->second > 0) return milliseconds(given->second);
  return std::max(milliseconds(1), length / std::max(nodes, 1));
}

}  // namespace

TimedOrders occurrence(const FaultOrder& order, const std::string& family, milliseconds at,
                       milliseconds length, int nodes) {
  FaultOrder exact = order;
  milliseconds step{};
  std::int64_t steps = 0;
  const FaultDescription* fault = find_fault(order.kind);
  if (fault != nullptr && fault->in_turn) {
    step = restart_step(order, length, nodes);
    steps = nodes - 1;
    exact.parameters["step_ms"] = step.count();
  }
  TimedOrders orders = {{at, "start-" + family, to_value(exact)}};
  const Value slot = Value::map({{"slot", order.slot}});
  for (std::int64_t i = 1; i <= steps && step * i < length; ++i) {
    orders.push_back({at + step * i, "step-" + family, slot});
  }
  orders.push_back({at + length, "stop-" + family, slot});
  return orders;
}

GeneratorPtr random_schedule(const std::vector<FaultStreamOptions>& streams, const Random& random,
                             std::shared_ptr<TriggerLog> triggers,
                             const std::vector<TimedOrders>& fixed, QuietPeriod quiet) {
  Streams all;
  for (const FaultStreamOptions& options : streams) {
    all.emplace_back(std::make_shared<FaultStreamOptions>(options),
                     random.fork(options.slot.empty() ? options.family : options.slot));
  }
  for (const TimedOrders& orders : fixed) all.emplace_back(orders);
  return std::make_unique<Schedule>(std::move(all), std::move(triggers), quiet);
}

GeneratorPtr scripted_schedule(const std::vector<TimedOrders>& occurrences,
                               const std::vector<TriggeredOrders>& triggered,
                               std::shared_ptr<TriggerLog> triggers) {
  Streams waiting;
  for (const TimedOrders& orders : occurrences) waiting.emplace_back(orders);
  TimedOrders merged;
  while (const std::optional<std::size_t> next = soonest(waiting)) {
    merged.push_back(*waiting[*next].front());
    waiting[*next].pop();
  }
  Streams all;
  all.emplace_back(std::move(merged));
  for (const TriggeredOrders& step : triggered) all.emplace_back(step.orders, step.trigger);
  return std::make_unique<Schedule>(std::move(all), std::move(triggers));
}

}  // namespace faultrig
