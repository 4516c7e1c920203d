#include "harness/run/interpreter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "checkers/history/invariant.hpp"
#include "harness/run/contract_checks.hpp"
#include "harness/run/leader_routing.hpp"
#include "harness/run/run_record.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

// How long a generator that asks to be woken in the past has to wait: it must not spin.
constexpr Duration spin_guard = std::chrono::milliseconds(1);
constexpr Duration first_rest = std::chrono::milliseconds(2);
constexpr int most_doublings = 6;  // 128 ms

EventType type_of(Outcome outcome) {
  switch (outcome) {
    case Outcome::ok:
      return EventType::ok;
    case Outcome::fail:
      return EventType::fail;
    case Outcome::info:
      return EventType::info;
  }
  throw std::logic_error("an outcome that is none");
}

}  // namespace

Interpreter::Interpreter(GeneratorPtr generator, InterpreterOptions options, Random random,
                         EventSink on_event)
    : generator_(std::move(generator)),
      options_(std::move(options)),
      random_(random),
      rests_(random.fork("rests")),
      on_event_(std::move(on_event)) {
  if (options_.workers < 1) throw std::logic_error("the interpreter needs at least one worker");
  if (options_.nodes.empty()) throw std::logic_error("the interpreter needs at least one node");
  workers_.resize(static_cast<std::size_t>(options_.workers));
  if (options_.has_nemesis) all_.push_back(nemesis_worker);
  for (int id = 0; id < options_.workers; ++id) {
    workers_[static_cast<std::size_t>(id)].process = id;
    all_.push_back(id);
  }
  situation_.all = Workers::view_of(all_);
  situation_.random = &random_;
  nemesis_.process = nemesis_worker;
}

Command Interpreter::next(Time now) {
  if (delay_) delay_->note_turn(now);
  if (facts_ && facts_->has_silences && facts_->service && in_flight_ == 0)
    facts_->service->note_idle(now);
  // Nothing has happened since it was offered, so its time is all that it waited for.
  if (kept_until_ && *kept_until_ <= now) is_kept_ = false;
  if (!is_kept_) {
    offer_ = generator_.offer(context(now));
    if (options_.checks_offers) check_offer(offer_, situation_);
  }
  if (auto* offered = std::get_if<OfferedOperation>(&offer_)) {
    const bool starts_client = offered->time <= now && offered->worker != nemesis_worker;
    if (delay_ && situation_.free.clients().size() > (starts_client ? 1U : 0U)) {
      delay_->expect_turn(std::max(offered->time, now));
    }
    if (offered->time <= now) return start(std::move(*offered), now);
    if (!std::exchange(is_kept_, true)) kept_until_ = next_to_wake(now);
    return wait_until(offered->time, now);
  }
  if (const auto* pending = std::get_if<Pending>(&offer_)) {
    if (pending->wake) {
      return wait_until(*pending->wake > now ? *pending->wake : now + spin_guard, now);
    }
    if (in_flight_ > 0 || next_to_wake(now)) return wait_until(std::nullopt, now);
    throw std::logic_error(
        "the generator is pending, nothing is in flight, and it named no time to be asked again "
        "at: it would wait for ever");
  }
  generator_ = nullptr;  // exhausted once is exhausted for good
  if (in_flight_ > 0) return WaitCommand{};
  return DoneCommand{};
}

Command Interpreter::wait_until(std::optional<Time> time, Time now) const {
  const std::optional<Time> woken = next_to_wake(now);
  return WaitCommand{time && woken ? std::min(*time, *woken) : time ? time : woken};
}

std::optional<Time> Interpreter::next_to_wake(Time now) const {
  std::optional<Time> next;
  if (last_rest_ <= now) return next;
  for (const Worker& worker : workers_) {
    if (worker.rests_until <= now) continue;
    next = std::min(next.value_or(worker.rests_until), worker.rests_until);
  }
  return next;
}

void Interpreter::rest_if_refused(Worker& worker, const Completion& completion, Time now) {
  if (!options_.refused_rest || !completion.error || !is_refusal(*completion.error)) {
    worker.refusals = 0;
    return;
  }
  const Duration mean = first_rest * (1 << std::min(worker.refusals++, most_doublings));
  worker.rests_until = now + rests_.between(mean / 2, mean * 3 / 2);
  last_rest_ = std::max(last_rest_, worker.rests_until);
}

[[gnu::flatten, gnu::noinline]] Command Interpreter::start(OfferedOperation&& offered, Time now) {
  Worker& slot = worker(offered.worker);
  if (slot.in_flight) {
    throw std::logic_error(
        fmt::format("the generator offered {} to worker {}, which is busy with {}", offered.f,
                    offered.worker, slot.in_flight->f));
  }
  std::string node = offered.worker == nemesis_worker ? "" : node_of(offered.worker, now);
  if (facts_ && offered.worker == nemesis_worker && offered.f.starts_with("start-")) {
    ++facts_->faults_started;
    if (facts_->service) facts_->service->disturb();
  }
  slot.in_flight = Invocation{offered.worker,           slot.process,
                              std::move(offered.f),     std::move(offered.key),
                              std::move(offered.value), std::move(node)};
  ++in_flight_;
  note_free(offered.worker, false);
  InvokeCommand command{*slot.in_flight, std::exchange(slot.fresh, false)};
  generator_.take();
  publish(command.invocation, EventType::invoke, command.invocation.value, std::nullopt, now);
  return command;
}

[[gnu::flatten, gnu::noinline]] void Interpreter::complete(WorkerId id,
                                                           const Completion& completion, Time now,
                                                           const std::string& leader) {
  Worker& slot = worker(id);
  if (!slot.in_flight) {
    throw std::logic_error(
        fmt::format("worker {} completed an operation but has none in flight", id));
  }
  Invocation ended = std::move(*slot.in_flight);
  slot.in_flight.reset();
  has_leader_hint_ = !leader.empty() && leader != ended.node;
  --in_flight_;
  if (completion.outcome == Outcome::info && id != nemesis_worker) replace_process(id);
  if (id != nemesis_worker) rest_if_refused(slot, completion, now);
  if (routing_ && id != nemesis_worker) {
    routing_->note(ended, completion, codec_->is_idempotent(ended), leader);
  }
  if (slot.rests_until > now) knows_free_ = false;
  note_free(id, true);
  publish(std::move(ended), type_of(completion.outcome), completion.value, completion.error, now);
}

void Interpreter::redirect(WorkerId id, const std::string& node) {
  std::optional<Invocation>& asked = worker(id).in_flight;
  if (asked && std::ranges::count(options_.nodes, node) > 0) asked->node = node;
}

void Interpreter::replace_process(WorkerId id) {
  Worker& slot = worker(id);
  slot.process += options_.workers;
  slot.fresh = true;
}

const std::string& Interpreter::own_node_of(WorkerId id) const {
  return own_node(id, moved_to_.empty() ? options_.nodes : moved_to_, left_out_);
}

std::vector<std::string> Interpreter::nodes_without_client() const {
  std::set<std::string> taken = left_out_;
  for (const WorkerId id : all_) {
    if (id != nemesis_worker) taken.insert(own_node_of(id));
  }
  std::vector<std::string> nodes = options_.nodes;
  std::erase_if(nodes, [&](const std::string& node) { return taken.contains(node); });
  return nodes;
}

void Interpreter::move_clients(std::vector<std::string> nodes) {
  moved_to_ = std::move(nodes);
  for (const WorkerId id : all_) {
    if (id != nemesis_worker) replace_process(id);
  }
}

void Interpreter::leave_out(const std::set<std::string>& nodes) {
  if (nodes == left_out_) return;
  std::vector<std::string> before;
  for (const WorkerId id : all_) {
    before.push_back(id == nemesis_worker ? "" : own_node_of(id));
  }
  left_out_ = nodes;
  for (std::size_t i = 0; i < all_.size(); ++i) {
    if (all_[i] != nemesis_worker && own_node_of(all_[i]) != before[i])
      worker(all_[i]).fresh = true;
  }
}

void Interpreter::route(Routing mode) {
  if (routing_) routing_->set_mode(mode);
}

std::string Interpreter::routed_node_of(WorkerId id) {
  const std::string detour = routing_->take_detour(id);
  const bool is_away = !detour.empty() && detour != own_node_of(id) && !left_out_.contains(detour);
  Worker& slot = worker(id);
  // Many systems guarantee the order of a session only while it stays with one node. A follower
  // may be behind the leader, so the client comes back to it as a new process.
  if (std::exchange(slot.is_away, is_away) && !is_away) replace_process(id);
  return is_away ? detour : own_node_of(id);
}

std::string Interpreter::node_of(WorkerId id, Time now) {
  if (turns_.empty()) return routing_ ? routed_node_of(id) : own_node_of(id);
  Worker& slot = worker(id);
  if (slot.moves_at > now) return turns_[(slot.turn - 1) % turns_.size()];
  slot.moves_at = now + stay_;
  if (turns_.size() > 1) slot.fresh = true;
  for (std::size_t tries = 1; tries < turns_.size(); ++tries) {
    if (!left_out_.contains(turns_[slot.turn % turns_.size()])) break;
    ++slot.turn;
  }
  return turns_[slot.turn++ % turns_.size()];
}

void Interpreter::ask_in_turn(std::vector<std::string> nodes, bool has_time) {
  turns_ = std::move(nodes);
  stay_ = has_time || workers_.size() >= turns_.size() ? options_.min_stay : Duration{};
  for (std::size_t place = 0; place < workers_.size(); ++place) {
    workers_[place].turn = place;
    workers_[place].moves_at.reset();
    workers_[place].fresh = true;
  }
}

void Interpreter::tell(RunFacts facts, const ClientCodec& codec) {
  facts_ = std::move(facts);
  codec_ = &codec;
  situation_.facts = &*facts_;
  if (facts_->request_gap) delay_.emplace(*facts_->request_gap);
  if (options_.follows_leader) routing_.emplace();
}

void Interpreter::hold_faults(bool is_checking_setup) {
  if (std::exchange(facts_->is_checking_setup, is_checking_setup) != is_checking_setup) {
    is_kept_ = false;
  }
}

void Interpreter::note_service(const Event& event) {
  if (!facts_ || !facts_->service || event.type == EventType::invoke) return;
  if (!shows_service(event)) facts_->service->note_failure();
  if (event.type != EventType::ok) return;
  Invocation done;
  done.f = event.f;
  done.key = event.key;
  done.value = event.value;
  const bool is_update = !codec_->is_idempotent(done);
  has_updates_ = has_updates_ || is_update;
  if (is_update || !has_updates_ || facts_->has_rare_updates)
    facts_->service->note(event.time, is_update || facts_->has_rare_updates);
}

void Interpreter::abandon(std::string_view why, Time now) {
  generator_ = nullptr;
  is_kept_ = false;
  const Completion cut_off{Outcome::info, Value(), fmt::format("{}: {}", cut_off_word, why)};
  for (WorkerId id : all_) {
    if (worker(id).in_flight) complete(id, cut_off, now);
  }
  invariant(in_flight_ == 0,
            "every invocation has its end in the history of a run that is cut off");
}

void Interpreter::continue_with(GeneratorPtr generator) {
  if (in_flight_ > 0) {
    throw std::logic_error(
        "the interpreter goes on with another generator only when nothing is in "
        "flight");
  }
  generator_ = std::move(generator);
  is_kept_ = false;
}

int Interpreter::in_flight() const { return in_flight_; }

Interpreter::Worker& Interpreter::worker(WorkerId id) {
  if (id == nemesis_worker && options_.has_nemesis) return nemesis_;
  if (id < 0 || id >= options_.workers) {
    throw std::logic_error(fmt::format("there is no worker {}", id));
  }
  return workers_[static_cast<std::size_t>(id)];
}

[[gnu::flatten, gnu::noinline]] const GeneratorContext& Interpreter::context(Time now) {
  situation_.now = now;
  if (knows_free_) return situation_;
  free_.clear();
  for (const WorkerId id : all_) {
    const Worker& one = id == nemesis_worker ? nemesis_ : workers_[static_cast<std::size_t>(id)];
    if (!one.in_flight && one.rests_until <= now) free_.push_back(id);
  }
  situation_.free = Workers::view_of(free_);
  knows_free_ = last_rest_ <= now;  // else somebody wakes soon
  invariant(!knows_free_ || free_.size() + static_cast<std::size_t>(in_flight_) == all_.size(),
            "a worker that does not rest is free or busy; any other would never be asked again");
  return situation_;
}

void Interpreter::note_free(WorkerId id, bool is_free) {
  if (!knows_free_) return;
  const auto at = std::lower_bound(free_.begin(), free_.end(), id);
  if (is_free) {
    free_.insert(at, id);
  } else if (at != free_.end() && *at == id) {
    free_.erase(at);
  }
  situation_.free = Workers::view_of(free_);
}

[[gnu::flatten, gnu::noinline]] void Interpreter::publish(Invocation invocation, EventType type,
                                                          const Value& value,
                                                          const std::optional<std::string>& error,
                                                          Time now) {
  is_kept_ = false;  // the generator may change its mind
  last_time_ = std::max(last_time_, now);
  const bool is_client = invocation.worker != nemesis_worker;
  const GeneratorEvent event{
      invocation.worker, Event{is_client ? next_index_ : -1, last_time_, invocation.process, type,
                               std::move(invocation.f), std::move(invocation.key), value, error,
                               std::move(invocation.node)}};
  if (is_client) {
    ++next_index_;
    note_service(event.event);
    on_event_(event.event);
  }
  generator_.update(context(now), event);
}

}  // namespace faultrig
