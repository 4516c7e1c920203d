#include "checkers/linearizability/register/register_search.hpp"

#include <algorithm>
#include <limits>
#include <vector>

#include "checkers/linearizability/register/frontier.hpp"
#include "checkers/linearizability/register/operation.hpp"
#include "checkers/linearizability/register/witness.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t never_before = std::numeric_limits<std::int64_t>::min();

struct Round {
  Fidelity fidelity;
  std::size_t beam;
  std::string_view name;
};

constexpr Round rounds[] = {
    {Fidelity::beam, 16, "frontier search, beam of 16"},
    {Fidelity::relaxed, 0, "relaxed frontier search"},
    {Fidelity::beam, 128, "frontier search, beam of 128"},
    {Fidelity::beam, 1024, "frontier search, beam of 1024"},
    {Fidelity::exact, 0, "exact frontier search"},
};

// A history as the frontier is told of it.
struct Script {
  struct Event {
    std::int64_t at;
    std::uint32_t number;
    bool is_completion;
  };
  std::span<const RegisterOperation> operations;
  ModelState initial;
  std::vector<Event> events;
  Foresight foresight;
  std::size_t most_in_flight = 0;
  Wanted wanted = Wanted::order;
};

[[gnu::flatten]] std::vector<Script::Event> events_of(
    std::span<const RegisterOperation> operations) {
  const std::vector<bool> matters = which_matter(operations);
  std::vector<Script::Event> events;
  events.reserve(2 * operations.size());
  std::vector<Script::Event> open;  // a heap of completions
  const auto is_later = [](const auto& a, const auto& b) { return a.at > b.at; };
  const auto complete_before = [&](std::int64_t moment) {
    for (; !open.empty() && open.front().at < moment; open.pop_back()) {
      std::pop_heap(open.begin(), open.end(), is_later);
      events.push_back(open.back());
    }
  };
  for (std::uint32_t i = 0; i < operations.size(); ++i) {
    if (!matters[i]) continue;
    complete_before(operations[i].invoked_at);
    events.push_back({operations[i].invoked_at, i, false});
    if (!operations[i].is_certain()) continue;
    open.push_back({operations[i].completed_at, i, true});
    std::push_heap(open.begin(), open.end(), is_later);
  }
  complete_before(Operation::never);
  // Operations that come in order of invocation, as those of a history do, need no more.
  if (!std::ranges::is_sorted(events, {}, &Script::Event::at)) {
    std::ranges::sort(events, {}, &Script::Event::at);
  }
  return events;
}

// When the last one was invoked that may have appended the end of what somebody saw.
std::int64_t last_append(ModelState seen, const std::vector<std::int64_t>& appended_at,
                         const GrowingValues& growing) {
  std::int64_t last = never_before;
  for (const std::uint32_t suffix : growing.last_of(seen)) {
    if (suffix < appended_at.size()) last = std::max(last, appended_at[suffix]);
  }
  return last;
}

std::vector<Foresight::Look> looks_of(std::span<const RegisterOperation> operations,
                                      const GrowingValues& growing) {
  std::vector<Foresight::Look> looks;
  for (const RegisterOperation& operation : operations) {
    if (!operation.is_look() && !operation.is_cas()) continue;
    looks.push_back(
        {operation.invoked_at, operation.completed_at, growing.place_of(operation.expected)});
  }
  for (std::size_t i = looks.size(); i-- > 1;) {
    looks[i - 1].first_end = std::min(looks[i - 1].first_end, looks[i].first_end);
  }
  return looks;
}

Foresight foresight_of(const Script& script, GrowingValues* growing) {
  ModelState states = script.initial + 1;
  for (const RegisterOperation& operation : script.operations) {
    states = std::max(states, std::max(operation.expected, operation.desired) + 1);
  }
  Foresight foresight;
  foresight.last_look.assign(states, never_before);
  foresight.last_maker.assign(script.operations.size(), never_before);
  foresight.growing = growing;
  if (growing != nullptr) foresight.looks = looks_of(script.operations, *growing);
  std::vector<std::int64_t> made_at(states, never_before), appended_at(states, never_before);
  for (const Script::Event& event : script.events) {
    const RegisterOperation& operation = script.operations[event.number];
    if (event.is_completion) {
      if (!operation.is_look()) continue;
      std::int64_t& last = foresight.last_maker[event.number];
      last = made_at[operation.expected];
      if (growing == nullptr) continue;
      last = std::max(last, last_append(operation.expected, appended_at, *growing));
      continue;
    }
    if (operation.is_mutation()) {
      (operation.is_append() ? appended_at : made_at)[operation.desired] = event.at;
    }
    if (operation.kind == RegisterOperation::Kind::mismatch) foresight.has_mismatches = true;
    if (operation.is_look() || operation.is_cas()) {
      foresight.last_look[operation.expected] = event.at;
    }
  }
  return foresight;
}

Script script_of(std::span<const RegisterOperation> operations, ModelState initial,
                 GrowingValues* growing) {
  Script script{operations, initial, events_of(operations), {}, 0};
  script.foresight = foresight_of(script, growing);
  std::size_t in_flight = 0;
  for (const Script::Event& event : script.events) {
    if (!operations[event.number].is_certain()) continue;
    in_flight = event.is_completion ? in_flight - 1 : in_flight + 1;
    script.most_in_flight = std::max(script.most_in_flight, in_flight);
  }
  return script;
}

struct Attempt {
  bool came_through = false;
  bool is_proof = false;  // that there is an order, or that there is none
  SearchResult result;
};

template <std::size_t Words>
class Player {
 public:
  Player(const Script& script, const Round& round, SearchLimits limits)
      : script_(script),
        round_(round),
        frontier_(script.initial, round.fidelity, round.beam, &script.foresight),
        slot_of_(script.operations.size()) {
    frontier_.set_limits(limits.steps, limits.bytes, limits.stop);
    limits_ = std::move(limits);
  }

  Attempt play() {
    Attempt attempt;
    attempt.came_through = true;
    std::int64_t until = Operation::never;
    for (const Script::Event& event : script_.events) {
      if (feed(event)) continue;
      attempt.came_through = false;
      until = event.at;
      break;
    }
    const bool can_prove = attempt.came_through ? round_.fidelity != Fidelity::relaxed
                                                : !frontier_.was_cut() && !frontier_.is_spent();
    attempt.is_proof = can_prove;
    attempt.result = result_of(attempt, until);
    return attempt;
  }

 private:
  bool feed(const Script::Event& event) {
    const RegisterOperation& operation = script_.operations[event.number];
    if (event.is_completion) {
      if (!frontier_.complete(slot_of_[event.number])) return false;
      configurations_ += frontier_.configurations().size();
      return true;
    }
    slot_of_[event.number] = frontier_.invoke(event.number, operation);
    return true;
  }

  SearchResult result_of(const Attempt& attempt, std::int64_t until) const {
    SearchResult result;
    result.steps = frontier_.steps();
    result.configurations = configurations_;
    result.bytes = frontier_.bytes() + script_.events.capacity() * sizeof(Script::Event) +
                   script_.foresight.last_maker.capacity() * sizeof(std::int64_t);
    if (attempt.came_through) {
      result.end = SearchEnd::linearizable;
    } else if (!frontier_.is_spent()) {
      result.end = SearchEnd::impossible;
    } else if (limits_.stop.stop_requested()) {
      result.end = SearchEnd::stopped;
    } else {
      result.end =
          frontier_.bytes() > limits_.bytes ? SearchEnd::memory_spent : SearchEnd::steps_spent;
    }
    if (!attempt.came_through) result.stuck_at = until;
    if (round_.fidelity != Fidelity::relaxed && script_.wanted == Wanted::order) {
      result.order =
          order_around(frontier_.trail().placements(frontier_.best_trail()), script_.operations,
                       script_.initial, until, script_.foresight.growing);
    }
    return result;
  }

  const Script& script_;
  const Round& round_;
  SearchLimits limits_{};
  Frontier<Words> frontier_;
  std::vector<std::uint32_t> slot_of_;
  std::size_t configurations_ = 0;
};

// A narrow beam loses its way somewhere in a long history, and the next round begins anew. Where
// few operations overlap and all have ended, a wide one hardly ever holds more than the narrow one.
std::span<const Round> rounds_for(const Script& script) {
  constexpr std::size_t long_history = 200'000;
  constexpr std::size_t few_in_flight = 12;
  const bool is_plain = script.operations.size() >= long_history &&
                        script.most_in_flight <= few_in_flight &&
                        script.foresight.growing == nullptr &&
                        std::ranges::all_of(script.operations, &RegisterOperation::is_certain);
  return is_plain ? std::span(rounds).last(2) : std::span<const Round>(rounds);
}

// Rounds until one is a proof. What earlier rounds found out on the way is not lost: the longest
// order, and the steps they took.
template <std::size_t Words>
RegisterVerdict decide(const Script& script, const SearchLimits& limits) {
  RegisterVerdict verdict;
  std::vector<std::uint32_t> longest;
  std::uint64_t steps = 0;
  std::size_t bytes = 0;
  std::size_t configurations = 0;
  for (const Round& round : rounds_for(script)) {
    Attempt attempt = Player<Words>(script, round, limits.after(steps)).play();
    steps += attempt.result.steps;
    bytes = std::max(bytes, attempt.result.bytes);
    configurations += attempt.result.configurations;
    if (attempt.result.order.size() > longest.size()) longest = std::move(attempt.result.order);
    verdict = {std::move(attempt.result), round.name};
    const SearchEnd end = verdict.result.end;
    const bool is_over = end == SearchEnd::steps_spent || end == SearchEnd::stopped;
    if (attempt.is_proof || is_over) break;
  }
  verdict.result.order = std::move(longest);
  verdict.result.steps = steps;
  verdict.result.bytes = bytes;
  verdict.result.configurations = configurations;
  return verdict;
}

}  // namespace

std::optional<RegisterVerdict> search_register(std::span<const RegisterOperation> operations,
                                               ModelState initial, const SearchLimits& limits,
                                               GrowingValues* growing, Wanted wanted) {
  Script script = script_of(operations, initial, growing);
  script.wanted = wanted;
  if (script.most_in_flight <= 64) return decide<1>(script, limits);
  if (script.most_in_flight <= 128) return decide<2>(script, limits);
  if (script.most_in_flight <= 256) return decide<4>(script, limits);
  if (script.most_in_flight <= 1024) return decide<16>(script, limits);
  return std::nullopt;
}

}  // namespace faultrig
