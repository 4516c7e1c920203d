#include "harness/sim/steering.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "harness/generators/wrapper.hpp"

namespace faultrig::sim {
namespace {

// Longer than a client rests that was refused (harness/run/interpreter.hpp).
constexpr Duration pause_of_stalled = std::chrono::milliseconds(200);

}  // namespace

class Steering::Gate final : public Wrapper {
 public:
  Gate(GeneratorPtr load, Steering& steering) : Wrapper(std::move(load)), steering_(steering) {}

  Offer offer(const GeneratorContext& context) override {
    if (steering_.phase_ == Phase::over) return Exhausted{};
    if (steering_.phase_ == Phase::closed) steering_.phase_ = Phase::before;
    const Pending later{context.now + pause_of_stalled};
    if (!steering_.called_ || steering_.was_given_) return later;
    // What a client draws does not depend on who drew before.
    const auto worker = static_cast<std::size_t>(*steering_.called_);
    Random own = Random(steering_.simulation_.settings_.seed)
                     .fork("order")
                     .fork(worker)
                     .fork(static_cast<std::uint64_t>(steering_.turns_[worker].taken));
    GeneratorContext alone = context;
    alone.free = context.free.only(*steering_.called_);
    alone.random = &own;
    Offer offer = inner().offer(alone);
    auto* const operation = std::get_if<OfferedOperation>(&offer);
    if (operation == nullptr) return later;
    operation->time = context.now;
    return offer;
  }
  void take() override {
    steering_.was_given_ = true;
    Wrapper::take();
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Gate>(*this); }

 private:
  Steering& steering_;
};

Steering::Steering(Simulation& simulation, const OrderSettings& settings, Chooser& chooser)
    : simulation_(simulation), chooser_(chooser), from_(settings.from) {
  for (const int operations : settings.operations) turns_.push_back({operations});
}

GeneratorPtr Steering::gate(GeneratorPtr load) {
  return std::make_unique<Gate>(std::move(load), *this);
}

void Steering::advance(Time limit) {
  if (!simulation_.given_up().empty()) phase_ = Phase::over;
  switch (phase_) {
    case Phase::closed:
    case Phase::over:
      return simulation_.advance(limit);
    case Phase::before:
      simulation_.advance(std::min(limit, from_));
      if (simulation_.now() < from_) return;
      phase_ = Phase::choosing;
      return settle();
    case Phase::resting:
      simulation_.advance(std::min(limit, rests_until_));
      if (!simulation_.has_results() && simulation_.now() < rests_until_) return;
      phase_ = Phase::choosing;
      return end_step();
    case Phase::choosing:
      return called_ ? after_call() : take_step();
  }
}

void Steering::let_go() {
  if (phase_ == Phase::closed) return;
  phase_ = Phase::over;
  for (const Held& held : std::exchange(held_, {})) {
    if (!simulation_.given_up().empty()) break;
    simulation_.queue_.add(simulation_.now(), Happening::packet, 0, 0, held.event.which);
  }
}

std::vector<OfferedStep> Steering::offers() const {
  std::vector<OfferedStep> offered;
  for (const Held& held : held_) {
    // Where links keep their order, all messages of one have the same name.
    if (std::ranges::count(offered, held.offer.step, &OfferedStep::step) > 0) continue;
    offered.push_back(held.offer);
  }
  for (std::uint32_t client = 0; client < turns_.size(); ++client) {
    const Turns& turns = turns_[client];
    if (turns.taken == turns.all || turns.is_stalled || simulation_.clients_[client].in_flight)
      continue;
    offered.push_back({{OrderStep::Kind::ask, client}, turns.cause});
  }
  if (offered.empty()) offered.push_back({{OrderStep::Kind::rest}});
  for (std::uint32_t node = 0; node < simulation_.size(); ++node) {
    if (simulation_.machines_[node].state != NodeState::running) continue;
    offered.push_back({{OrderStep::Kind::crash, 0, node}});
  }
  offered.push_back({{OrderStep::Kind::timer}});
  return offered;
}

void Steering::take_step() {
  const std::optional<OrderStep> step = chooser_.choose(offers());
  if (!step) {
    is_dropped_ = true;
    return let_go();
  }
  ++index_;
  step_ = *step;
  outcome_ = {};
  outcome_.actor = step_.to;
  switch (step_.kind) {
    case OrderStep::Kind::ask:
      called_ = static_cast<WorkerId>(step_.from);
      was_given_ = false;
      return;  // the driver does it
    case OrderStep::Kind::deliver:
      deliver();
      break;
    case OrderStep::Kind::crash:
      crash(step_.to, false, false);
      break;
    case OrderStep::Kind::timer:
      pass_to_next_timer();
      break;
    case OrderStep::Kind::rest:
      return begin_rest();
  }
  end_step();
}

void Steering::after_call() {
  called_.reset();
  Turns& turns = turns_[step_.from];
  turns.is_stalled = !was_given_ && !turns.has_waited;
  if (!turns.is_stalled) ++turns.taken;
  turns.has_waited = false;
  outcome_.asks = true;
  outcome_.actor = was_given_ ? static_cast<std::uint32_t>(simulation_.clients_[step_.from].node)
                              : StepOutcome::nobody;
  end_step();
}

void Steering::deliver() {
  const auto held = std::ranges::find(held_, step_.without_crash(),
                                      [](const Held& one) { return one.offer.step; });
  const Scheduled event = held->event;
  held_.erase(held);
  dispatch(event);
}

// Timers that were put off or cancelled are in the queue as well.
void Steering::pass_to_next_timer() {
  outcome_.actor = StepOutcome::everybody;
  EventQueue& queue = simulation_.queue_;
  const Time limit = simulation_.now() + simulation_.settings_.timeout;
  const std::uint64_t steps = simulation_.steps();
  while (!queue.empty() && queue.front().at <= limit && simulation_.steps() == steps &&
         !simulation_.has_results()) {
    const Scheduled event = queue.take();
    simulation_.now_ = event.at;
    dispatch(event);
  }
}

void Steering::begin_rest() {
  outcome_.actor = StepOutcome::everybody;
  const bool is_any_asking =
      std::ranges::any_of(simulation_.clients_, &Simulation::Client::in_flight);
  if (!is_any_asking && std::ranges::none_of(turns_, &Turns::is_stalled)) {
    phase_ = Phase::over;
    outcome_.digest = simulation_.digest().value();
    return chooser_.note(outcome_);
  }
  for (Turns& turns : turns_) {
    if (std::exchange(turns.is_stalled, false)) turns.has_waited = !is_any_asking;
  }
  phase_ = Phase::resting;
  rests_until_ =
      simulation_.now() + (is_any_asking ? simulation_.settings_.timeout : pause_of_stalled);
}

void Steering::end_step() {
  settle();
  if (outcome_.actor < simulation_.size() && crashes_here(outcome_.actor, false)) settle();
  for (const ClientResult& result : simulation_.results_) {
    turns_[static_cast<std::size_t>(result.worker)].cause = index_;
    outcome_.answers = true;
  }
  outcome_.digest = simulation_.digest().value();
  chooser_.note(outcome_);
}

// Takes all that is under way out of the queue, whenever it would have arrived. Timers stay.
void Steering::gather() {
  EventQueue& queue = simulation_.queue_;
  std::vector<Scheduled> taken, later;
  while (!queue.empty()) {
    const Scheduled event = queue.take();
    const bool goes_by_time = event.what == Happening::timer || event.what == Happening::deadline;
    (goes_by_time && event.at > simulation_.now() ? later : taken).push_back(event);
  }
  for (const Scheduled& event : later) {
    queue.add(event.at, event.what, event.who, event.life, event.which);
  }
  std::ranges::sort(taken, {}, [](const Scheduled& event) { return std::uint64_t{event.order}; });
  const auto end = [&](Endpoint at) { return at < simulation_.size() ? at : OrderStep::services; };
  for (const Scheduled& event : taken) {
    using Kind = Simulation::PacketKind;
    const auto* const packet =
        event.what == Happening::packet ? &simulation_.packets_[event.which] : nullptr;
    if (packet == nullptr || packet->from == packet->to ||
        (packet->kind != Kind::peer && packet->kind != Kind::service)) {
      due_.push_back(event);
      continue;
    }
    const std::uint32_t number =
        simulation_.settings_.network.reorders ? ++sent_[{packet->from, packet->to}] : 0;
    const OrderStep step{OrderStep::Kind::deliver, end(packet->from), end(packet->to), number};
    held_.push_back({{step, index_}, event});
  }
}

// Until nothing is left to happen but for messages between nodes.
void Steering::settle() {
  for (gather(); !due_.empty() && simulation_.given_up().empty(); gather()) {
    const Scheduled event = due_.front();
    due_.pop_front();
    const bool is_sync =
        event.what == Happening::persisted && simulation_.machines_[event.who].life == event.life;
    if (!is_sync || !crashes_here(event.who, true)) dispatch(event);
  }
}

void Steering::dispatch(const Scheduled& event) {
  if (++simulation_.events_ >= simulation_.runaway_.next_look() && !simulation_.gets_on(event)) {
    return;
  }
  simulation_.dispatch(event);
}

bool Steering::is_fresh_from(std::size_t node, const Held& held) const {
  return held.offer.cause == index_ && held.offer.step.from == node;
}

// Counts the crash points of this moment. True when the step was to crash at one of them.
bool Steering::crashes_here(std::size_t node, bool is_writing) {
  if (step_.kind == OrderStep::Kind::rest || !simulation_.given_up().empty() ||
      simulation_.machines_[node].state != NodeState::running) {
    return false;
  }
  const bool has_sent =
      std::ranges::any_of(held_, [&](const Held& held) { return is_fresh_from(node, held); });
  for (const bool loses_sent : {false, true}) {
    // A crash that loses nothing is a step of its own.
    if (loses_sent ? !has_sent : !is_writing) continue;
    if (++outcome_.crash_points != step_.crash_point) continue;
    crash(node, is_writing, loses_sent);
    return true;
  }
  return false;
}

void Steering::crash(std::size_t node, bool is_writing, bool loses_sent) {
  if (loses_sent) {
    std::erase_if(held_, [&](const Held& held) {
      if (!is_fresh_from(node, held)) return false;
      simulation_.note_lost(simulation_.packets_[held.event.which]);
      simulation_.packets_[held.event.which] = {};
      simulation_.free_slots_.push_back(held.event.which);
      return true;
    });
  }
  simulation_.disk(node).lose_syncs(simulation_.now());
  simulation_.kill(node);
  simulation_.start(node);
  const NodeName& name = simulation_.names()[node];
  FaultRecord& record = crashes_.emplace_back();
  record.family = "kill";
  record.kind = "kill-one";
  record.targets = {name};
  record.detail = name;
  record.ended = record.started = simulation_.now();
  record.took_effect = true;
  record.evidence.push_back({name, fmt::format("1 process ended{}{}, started again",
                                               is_writing ? " before its write was durable" : "",
                                               loses_sent ? ", its last messages were lost" : "")});
}

void Steering::add_crashes(std::vector<FaultRecord>& faults) const {
  for (const FaultRecord& crash : crashes_) {
    faults.push_back(crash);
    faults.back().id = static_cast<int>(faults.size());
  }
}

}  // namespace faultrig::sim
