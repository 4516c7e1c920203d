#include "runner/hints/sightings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string_view>
#include <tuple>

#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::string_view waiting = "waiting";  // a circumstance beside the families of faults
constexpr std::string_view leader_change = "a leader change";

struct CircumstanceWords {
  std::string_view circumstance, words, reached_by;
};
constexpr CircumstanceWords circumstance_words[EventCoverage::circumstance_count] = {
    {waiting, "while a client waited", "--rate 1000"},
    {"partition", "during a partition", "--faults partition"},
    {"kill", "while a node was down", "--faults kill"},
    {"power", "while a node was without power", "--faults power"},
    {"pause", "while a node was paused", "--faults pause"},
    {"packet", "while packets were delayed or lost", "--faults packet"},
    {"clock", "while clocks were wrong", "--faults clock"},
    {"disk", "while a disk was slow", "--faults disk"},
    {"membership", "while a node was outside the cluster", "--faults membership"},
};

// One bit for each of circumstance_words.
using Circumstances = std::uint32_t;

void count(Circumstances there, EventCoverage::Counts& counts) {
  for (std::size_t i = 0; i < counts.size(); ++i) counts[i] += there >> i & 1;
}

Circumstances bit_of(std::string_view circumstance) {
  const auto words =
      std::ranges::find(circumstance_words, circumstance, &CircumstanceWords::circumstance);
  return words == std::end(circumstance_words)
             ? 0
             : Circumstances{1} << (words - std::begin(circumstance_words));
}

// What a node says when it starts comes again only if a fault ends the node.
std::string flags_for(const CircumstanceWords& words, bool takes_a_kill) {
  const std::string_view family = words.circumstance;
  if (!takes_a_kill || family == "kill" || family == "power") return std::string(words.reached_by);
  return family == waiting ? "--faults kill" : fmt::format("--faults kill,{}", family);
}

// By name: whether it came only right after the start of its node, or is the end of one.
std::vector<bool> names_that_take_a_kill(const RunNotes& notes) {
  constexpr Duration soon = std::chrono::milliseconds(50);
  std::vector<bool> take_a_kill(notes.names.size(), true);
  const auto starts = std::ranges::find(notes.names, RunNotes::node_starts) - notes.names.begin();
  std::map<std::size_t, Time> started;  // by node
  for (const RunNote& note : notes.notes) {
    if (note.name == starts) started[note.node] = note.at;
    const auto start = started.find(note.node);
    if (start == started.end() || note.at - start->second > soon) take_a_kill[note.name] = false;
  }
  const auto ends = std::ranges::find(notes.names, RunNotes::node_ends) - notes.names.begin();
  if (ends < std::ssize(notes.names)) take_a_kill[static_cast<std::size_t>(ends)] = true;
  return take_a_kill;
}

// What was there for a while.
struct CircumstanceSpan {
  Time from{}, to{};
  Circumstances bit = 0;
};

std::vector<CircumstanceSpan> spans_of(const std::vector<FaultRecord>& faults,
                                       const std::vector<std::pair<Time, Time>>& waits) {
  std::vector<CircumstanceSpan> spans;
  for (const FaultRecord& fault : faults) {
    spans.push_back({fault.started, fault.ended.value_or(Time::max()), bit_of(fault.family)});
  }
  for (const auto& [from, to] : waits) {
    if (!spans.empty() && spans.back().bit == bit_of(waiting) && from <= spans.back().to) {
      spans.back().to = std::max(spans.back().to, to);  // waits ascend, and many overlap
    } else {
      spans.push_back({from, to, bit_of(waiting)});
    }
  }
  return spans;
}

}  // namespace

std::string EventCoverage::name_of(const std::string& event) {
  constexpr std::string_view message = RunNotes::message_prefix, error = "error ";
  if (event.starts_with(message))
    return fmt::format("a message `{}`", event.substr(message.size()));
  if (event.starts_with(error)) return "an answer with " + event;
  const bool is_phrase = event.find(' ') != std::string::npos;  // "a node ends"
  return is_phrase ? event : fmt::format("`{}`", event);
}

void EventCoverage::add(const RunNotes& notes, const std::vector<FaultRecord>& faults,
                        const std::vector<std::pair<Time, Time>>& waits) {
  ++runs_;
  const std::vector<CircumstanceSpan> spans = spans_of(faults, waits);
  Circumstances there = 0;
  for (const CircumstanceSpan& span : spans) there |= span.bit;
  count(there, circumstances_);

  std::vector<std::pair<bool, Circumstances>> seen(notes.names.size() + 1);  // by name
  int leader = -1;
  for (const RunNote& note : notes.notes) {
    Circumstances under = 0;
    for (const CircumstanceSpan& span : spans) {
      if (span.from <= note.at && note.at <= span.to) under |= span.bit;
    }
    const auto add_to = [&](std::size_t name) { seen[name] = {true, seen[name].second | under}; };
    add_to(note.name);
    if (notes.names[note.name] != leader_event_) continue;
    if (leader >= 0 && leader != note.node) add_to(notes.names.size());
    leader = note.node;
  }
  const std::vector<bool> take_a_kill = names_that_take_a_kill(notes);
  for (std::size_t name = 0; name < seen.size(); ++name) {
    if (!seen[name].first) continue;
    Event& event =
        events_[name < notes.names.size() ? notes.names[name] : std::string(leader_change)];
    ++event.runs;
    if (name < notes.names.size() && !notes.is_complete(name)) event.is_whole = false;
    if (name == notes.names.size() || !take_a_kill[name]) event.takes_a_kill = false;
    count(seen[name].second, event.under);
  }
}

std::vector<CoverageGap> EventCoverage::gaps_of_named_events(std::size_t most) const {
  EventCoverage named = *this;
  std::erase_if(named.events_, [&](const auto& event) {
    return event.first != leader_change && std::ranges::count(expected_, event.first) == 0;
  });
  // That those of rules came at all is enough.
  for (auto& [name, event] : named.events_) event.is_whole = name == leader_change;
  return named.coverage_gaps(most);
}

std::vector<CoverageGap> EventCoverage::coverage_gaps(std::size_t most) const {
  std::vector<CoverageGap> all;
  std::vector<std::string> expected = expected_;
  if (!leader_event_.empty()) expected.emplace_back(leader_change);
  for (const std::string& event : expected) {
    if (!events_.contains(event)) all.push_back({name_of(event), "--duration 60s --rate 1000"});
  }
  // The more often both came, the stranger that they never met.
  std::vector<std::tuple<std::uint64_t, std::string, const CircumstanceWords*>> apart;
  for (const auto& [name, event] : events_) {
    if (!event.is_whole) continue;  // said all the time, so it surely came
    for (const CircumstanceWords& words : circumstance_words) {
      const auto place = static_cast<std::size_t>(&words - circumstance_words);
      if (circumstances_[place] == 0 || event.under[place] > 0) continue;
      // Chance alone should have brought them together once.
      const std::uint64_t weight = event.runs * circumstances_[place];
      if (weight >= runs_) apart.emplace_back(weight, name, &words);
    }
  }
  std::ranges::stable_sort(apart, std::greater<>(), [](const auto& pair) { return get<0>(pair); });
  for (const auto& [weight, name, words] : apart) {
    if (all.size() >= most) break;
    all.push_back({fmt::format("{} {}", name_of(name), words->words),
                   flags_for(*words, events_.at(name).takes_a_kill)});
  }
  if (all.size() > most) all.resize(most);
  return all;
}

std::vector<std::pair<Time, Time>> long_waits(std::span<const Operation> operations) {
  constexpr Duration long_wait = std::chrono::milliseconds(100);
  std::vector<std::pair<Time, Time>> waits;
  for (const Operation& operation : operations) {
    const Time answered = ended_at(operation);
    if (answered - operation.invoke_time < long_wait) continue;
    waits.emplace_back(operation.invoke_time, answered);
  }
  return waits;
}

}  // namespace faultrig
