// At -O2, g++ leaves even the small helpers of this folder as calls. So the functions that every
// event passes are flattened, here and in packets.cpp, and `noinline` marks where that ends.
#include "harness/sim/simulation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <new>
#include <stdexcept>

#include "checkers/history/invariant.hpp"

namespace faultrig::sim {
namespace {

// Every machine was switched on at some time of its own.
NodeTime epoch_of(Random random) {
  return random.between(NodeTime(std::chrono::minutes(1)), NodeTime(std::chrono::hours(100)));
}

[[gnu::noinline]] std::uint64_t digest_of(const Input& input) {
  TraceDigest digest;
  digest.fold(static_cast<std::uint64_t>(input.index()));
  if (const auto* received = std::get_if<MessageReceived>(&input)) digest.fold(received->message);
  if (const auto* fired = std::get_if<TimerFired>(&input)) digest.fold(std::uint64_t{fired->timer});
  if (const auto* done = std::get_if<Persisted>(&input)) digest.fold(done->id);
  if (const auto* start = std::get_if<Start>(&input)) {
    for (const auto& [name, bytes] : start->disk) digest.fold(std::string_view(bytes));
  }
  return digest.value();
}

[[gnu::noinline]] std::uint64_t digest_of(const Effects& effects,
                                          const std::vector<NodeName>& nodes) {
  TraceDigest digest;
  for (const Effect& effect : effects.all()) digest.fold(effect, nodes);
  return digest.value();
}

}  // namespace

Simulation::Simulation(const SimulatedTarget& target, SimulationSettings settings)
    : target_(target),
      settings_(std::move(settings)),
      turn_(now_, settings_.turn ? settings_.turn->at : Time::max(),
            settings_.turn ? settings_.turn->seed : 0, settings_.recording),
      random_(Random(settings_.seed, settings_.turn ? chance() : settings_.recording)
                  .fork("simulation")),
      network_(2 * settings_.nodes.size(), random_.fork("network").next(), settings_.network),
      services_(random_.fork("services")),
      runaway_(settings_.nodes.size(), settings_.clients) {
  const std::size_t count = settings_.nodes.size();
  if (count == 0) throw std::logic_error("a simulation needs at least one node");
  if (settings_.turn) {  // packets have no stream of their own
    const Branch also{settings_.turn->at, settings_.turn->seed};
    settings_.branches.insert(
        std::ranges::upper_bound(settings_.branches, also.at, {}, &Branch::at), also);
  }
  machines_.reserve(count);
  for (std::size_t i = 0; i < count; ++i) {
    names_.push_back(fmt::format("n{}", i + 1));
    const Random own = random_.fork(names_.back());
    machines_.emplace_back(names_.back(), Clock(epoch_of(own.fork("epoch"))),
                           Disk(settings_.disk, own.fork("disk")));
    target_.make_node(settings_.nodes[i]);  // refuses bad settings before anything happens
  }
  for (Machine& machine : machines_) {
    for (std::size_t from = 0; from < count; ++from) {
      machine.received.push_back(MessageReceived{{names_[from], machine.name, Value(), nullptr},
                                                 static_cast<NodeNumber>(from)});
    }
  }
  states_.resize(count);
  if (target_.make_observer) observer_ = target_.make_observer(settings_.nodes.front());
  clients_.resize(settings_.clients);
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    clients_[i].machine = static_cast<Endpoint>(count + i % count);
  }
}

[[gnu::noinline]] void Simulation::advance(Time limit) {
  if (given_up_.empty()) {
    try {
      carry_on(limit);
    } catch (const std::bad_alloc&) {
      give_up("the simulation ran out of memory");
    }
  }
  if (results_.empty()) now_ = std::max(now_, limit);
}

[[gnu::flatten, gnu::noinline]] void Simulation::carry_on(Time limit) {
  for (const Scheduled* next = queue_.soonest(); next != nullptr && next->at <= limit;
       next = queue_.soonest()) {
    if (next->at > now_ && !results_.empty()) return;
    const Scheduled event = queue_.take(next);
    invariant(event.at >= now_, "time never goes back, or effects would come before their causes");
    now_ = event.at;
    if (branches_taken_ < settings_.branches.size()) take_branches();
    if (++events_ >= runaway_.next_look() && !gets_on(event)) return;
    dispatch(event);
  }
}

[[gnu::noinline]] void Simulation::take_branches() {
  const std::vector<Branch>& branches = settings_.branches;
  for (; branches_taken_ < branches.size() && branches[branches_taken_].at <= now_;
       ++branches_taken_) {
    network_.turn(branches[branches_taken_].number);
  }
}

void Simulation::dispatch(const Scheduled& event) {
  switch (event.what) {
    case Happening::packet:
      return on_packet(event);
    case Happening::deadline:
      return on_deadline(event);
    case Happening::timer:
      return on_timer(event);
    case Happening::persisted: {
      Machine& machine = machines_[event.who];
      if (machine.life != event.life) return;
      // The disk goes on while the process is paused; only its answer waits.
      machine.disk.sync_done(event.which);
      if (machine.state == NodeState::paused) {
        machine.held.push_back(event);
        return;
      }
      return step(event.who, Persisted{event.which});
    }
  }
}

// --- nodes ---

void Simulation::start(std::size_t node) {
  Machine& machine = machines_[node];
  if (machine.node != nullptr) return;
  machine.node = target_.make_node(settings_.nodes[node]);
  machine.state = NodeState::running;
  machine.has_power = true;
  machine.how.clear();
  machine.contract.restarted();
  machine.trace_lines = 0;
  keep_trace(machine, life_begins, Value::map({}));
  if (listener_ != nullptr) listener_->on_life(now_, node, true);
  states_[node] = machine.node.get();
  Start input;
  input.self = machine.name;
  input.nodes = names_;
  input.disk = machine.disk.image();
  input.random = random_.fork(machine.name).fork(std::uint64_t{machine.life});
  step(node, input);
}

// Whatever was on its way to this life of the process finds nobody.
void Simulation::end_process(std::size_t node) {
  Machine& machine = machines_[node];
  if (messages_ != nullptr && machine.node != nullptr) {
    messages_->mark({now_, machine.name, std::string(life_ends), Value::map({})});
  }
  if (listener_ != nullptr && machine.node != nullptr) listener_->on_life(now_, node, false);
  machine.node.reset();
  machine.effects.clear();
  machine.how.clear();
  states_[node] = nullptr;
  machine.timers.clear();
  for (const Scheduled& event : machine.held) {
    if (event.what != Happening::packet) continue;
    note_lost(packets_[event.which]);
    packets_[event.which] = {};
    free_slots_.push_back(event.which);
  }
  machine.held.clear();
  ++machine.life;
  machine.state = NodeState::stopped;
}

bool Simulation::kill(std::size_t node) {
  if (machines_[node].node == nullptr) {
    machines_[node].state = NodeState::stopped;
    machines_[node].how.clear();
    return false;
  }
  tell_clients_closed(node);
  end_process(node);
  machines_[node].disk.crash(now_);
  return true;
}

PowerLoss Simulation::power_off(std::size_t node) {
  const bool was_running = machines_[node].node != nullptr;
  end_process(node);
  machines_[node].has_power = false;
  PowerLoss loss = machines_[node].disk.lose_power(now_);
  loss.processes = was_running ? 1 : 0;
  return loss;
}

[[gnu::noinline]] void Simulation::die(std::size_t node, std::string how, EndCause cause,
                                       std::string output) {
  tell_clients_closed(node);
  end_process(node);
  machines_[node].disk.crash(now_);
  machines_[node].state = NodeState::exited;
  machines_[node].how = std::move(how);
  machines_[node].cause = cause;
  machines_[node].output = std::move(output);
}

bool Simulation::pause(std::size_t node) {
  if (machines_[node].state != NodeState::running) return false;
  machines_[node].state = NodeState::paused;
  return true;
}

bool Simulation::resume(std::size_t node) {
  Machine& machine = machines_[node];
  if (machine.state != NodeState::paused) return false;
  machine.state = NodeState::running;
  for (const Scheduled& event : std::exchange(machine.held, {})) {
    if (event.what == Happening::persisted) {
      if (machine.life == event.life) step(node, Persisted{event.which});
    } else {
      dispatch(event);
    }
  }
  return true;
}

NodeStatus Simulation::status(std::size_t node) const {
  return {machines_[node].state, machines_[node].how, machines_[node].cause,
          machines_[node].state == NodeState::exited ? machines_[node].output : ""};
}

void Simulation::set_clock(std::size_t node, const ClockSetting& setting) {
  Machine& machine = machines_[node];
  machine.clock.set(setting, now_);
  for (TimerId id = 0; id < machine.timers.size(); ++id) {
    if (machine.timers[id].is_set) queue_timer(node, id);
  }
}

void Simulation::set_rule(Endpoint from, Endpoint to, const LinkRule& rule) {
  const Network::Released released = network_.set_rule(from, to, rule, now_);
  for (const PacketSlot slot : released.slots) {
    queue_.add(released.at, Happening::packet, 0, 0, slot);
  }
}

// --- timers ---

void Simulation::set_timer(std::size_t node, TimerId id, std::chrono::nanoseconds after) {
  Machine& machine = machines_[node];
  if (id >= machine.timers.size()) machine.timers.resize(id + 1);
  Timer& timer = machine.timers[id];
  timer.due = machine.clock.monotonic(now_) + after;
  const bool is_queued_early_enough =
      timer.is_set && timer.queued_for <= machine.clock.when(timer.due);
  timer.is_set = true;
  // One event waits for a timer: a timer that is put off, as most are, costs nothing until then.
  if (!is_queued_early_enough) queue_timer(node, id);
}

void Simulation::queue_timer(std::size_t node, TimerId id) {
  Machine& machine = machines_[node];
  Timer& timer = machine.timers[id];
  timer.queued_for = std::max(now_, machine.clock.when(timer.due));
  queue_.add(timer.queued_for, Happening::timer, static_cast<std::uint32_t>(node), machine.life,
             (std::uint64_t{id} << 32) | (++timer.setting & 0xffffffff));
}

void Simulation::on_timer(const Scheduled& event) {
  Machine& machine = machines_[event.who];
  const auto id = static_cast<TimerId>(event.which >> 32);
  if (machine.life != event.life || id >= machine.timers.size()) return;
  Timer& timer = machine.timers[id];
  if (!timer.is_set || (timer.setting & 0xffffffff) != (event.which & 0xffffffff)) return;
  if (machine.clock.monotonic(now_) < timer.due) return queue_timer(event.who, id);
  if (machine.state == NodeState::paused) {
    machine.held.push_back(event);
    return;
  }
  timer.is_set = false;
  step(event.who, TimerFired{id});
}

// --- steps ---

[[gnu::flatten, gnu::noinline]] void Simulation::step(std::size_t node, const Input& input) {
  Machine& machine = machines_[node];
  if (machine.node == nullptr || !given_up_.empty()) return;
  ++steps_;
  Effects& effects = machine.effects;
  if (!effects.all().empty()) {
    effects.clear();
    breach(node, "an effect came outside of any step");
  }
  try {
    machine.node->step(machine.clock.read(now_), input, effects);
  } catch (const std::bad_alloc&) {
    throw;  // nothing that a node has done
  } catch (const std::exception& error) {
    const auto* const failure = dynamic_cast<const NodeFailure*>(&error);
    return die(node, fmt::format("it threw at step {}: {}", steps_, error.what()),
               failure == nullptr ? EndCause::unknown : failure->cause,
               failure == nullptr ? "" : failure->output);
  }
  if (settings_.recording != nullptr) {
    settings_.recording->on_step(
        {now_, static_cast<std::uint32_t>(node), digest_of(input), digest_of(effects, names_)});
  }
  if (const std::string what = machine.contract.breach(effects); !what.empty()) {
    breach(node, what);
    return die(node, fmt::format("it broke the node contract at step {}: {}", steps_, what));
  }
  if (observer_ != nullptr) {
    observer_->after_step(node, states_);
    note_violations(node);
  }
  digest_.fold(static_cast<std::uint64_t>(now_.count()));
  digest_.fold(static_cast<std::uint64_t>(node));
  // A step within a step cannot be: what is performed here is only scheduled.
  for (Effect& effect : effects.all()) {
    digest_.fold(effect, names_);
    perform(node, effect);
  }
  effects.clear();
}

void Simulation::perform(std::size_t node, Effect& effect) {
  Machine& machine = machines_[node];
  if (auto* peer_send = std::get_if<PeerSendEffect>(&effect)) {
    send_to_peer(node, *peer_send);
  } else if (auto* send = std::get_if<SendEffect>(&effect)) {
    send_from_node(node, send->message);
  } else if (const auto* set = std::get_if<SetTimerEffect>(&effect)) {
    set_timer(node, set->timer, set->after);
  } else if (const auto* cancel = std::get_if<CancelTimerEffect>(&effect)) {
    if (cancel->timer < machine.timers.size()) machine.timers[cancel->timer].is_set = false;
  } else if (auto* write = std::get_if<DiskWrite>(&effect)) {
    const PersistId id = write->id;
    if (const std::optional<Time> done = machine.disk.submit(std::move(*write), now_)) {
      queue_.add(*done, Happening::persisted, static_cast<std::uint32_t>(node), machine.life, id);
    }
  } else if (const auto* trace = std::get_if<TraceEffect>(&effect)) {
    if (listener_ != nullptr) listener_->on_trace(now_, node, *trace);
    keep_trace(machine, trace->event, trace->fields);
  } else if (const auto* numbers = std::get_if<NumbersEffect>(&effect)) {
    if (listener_ != nullptr) listener_->on_trace(now_, node, *numbers);
    if (keeps_trace(numbers->event)) {
      keep_trace(machine, std::string(numbers->event), numbers->fields());
    }
  }
}

// As targets/host/trace_file writes them; the numbers only where somebody looks at all lines.
[[gnu::flatten, gnu::noinline]] void Simulation::keep_trace(Machine& machine,
                                                            const std::string& event,
                                                            const Value& fields) {
  if (messages_ != nullptr) messages_->mark({now_, machine.name, event, fields});
  if (settings_.keeps_all_trace) {
    Value::Map line = fields.as_map();
    line.emplace_back("t", machine.clock.monotonic(now_).count());
    line.emplace_back("node", machine.name);
    line.emplace_back("seq", ++machine.trace_lines);
    line.emplace_back("event", event);
    trace_.push_back({machine.name, event, Value(std::move(line)), now_});
  } else if (keeps_trace(event)) {
    if (trace_.empty()) trace_.reserve(16);  // it is taken away every few milliseconds
    trace_.push_back({machine.name, event, fields, now_});
  }
}

// --- what is wrong with the target ---

void Simulation::note_violations(std::size_t node, bool is_in_reply) {
  const std::vector<Violation>& seen = observer_->violations();
  for (; known_violations_ < seen.size(); ++known_violations_) {
    violations_.push_back({seen[known_violations_], now_, names_[node], steps_});
    violations_.back().violation.is_about_answer |= is_in_reply;
  }
}

void Simulation::at_rest() {
  if (observer_ == nullptr) return;
  observer_->at_rest(states_);
  note_violations(0);
}

[[gnu::noinline]] void Simulation::breach(std::size_t node, const std::string& what) {
  const Violation violation{"node-contract",
                            fmt::format("{} at step {}: {}", names_[node], steps_, what)};
  violations_.push_back({violation, now_, names_[node], steps_});
}

}  // namespace faultrig::sim
