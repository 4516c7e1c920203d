#include "cli/foreign_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace faultrig {
namespace {

// `undoing` ends whatever begins with `doing`; "" for anything that is active.
constexpr std::array<std::pair<std::string_view, std::string_view>, 13> undone_by = {{
    {"resume", "pause"},
    {"restart", "kill"},
    {"start", "kill"},
    {"start", "crash"},
    {"heal", ""},
    {"recover", ""},
    {"fast", "slow"},
    {"fast", "flaky"},
    {"reset-clock", "bump-clock"},
    {"reset-clock", "strobe-clock"},
    {"reset", "bump"},
    {"reset", "strobe"},
    {"connect", "disconnect"},
}};

// What is never undone is forgotten beyond that many, and lasts to the end.
constexpr std::size_t max_active = 64;

bool undoes(std::string_view f, std::string_view fault) {
  if (f.starts_with("stop") && fault.starts_with("start") && f.substr(4) == fault.substr(5)) {
    return true;  // start and stop, start-partition and stop-partition
  }
  return std::any_of(undone_by.begin(), undone_by.end(), [&](const auto& pair) {
    return f == pair.first && fault.starts_with(pair.second);
  });
}

// Where a nemesis heals, all it does lasts until then.
bool heals(std::span<const NemesisEvent> events) {
  return std::any_of(events.begin(), events.end(), [](const NemesisEvent& event) {
    return event.f == "heal" || event.f == "recover";
  });
}

// Whether something may undo it later: it then lasts until that is done.
bool lasts(std::string_view f) {
  if (f.starts_with("start")) return true;
  return std::any_of(undone_by.begin(), undone_by.end(), [&](const auto& pair) {
    return !pair.second.empty() && f.starts_with(pair.second);
  });
}

// Most tests undo everything once more at their end.
bool only_undoes(std::string_view f) {
  return f.starts_with("stop") ||
         std::any_of(undone_by.begin(), undone_by.end(),
                     [&](const auto& pair) { return f == pair.first && f != "start"; });
}

std::string detail_of(const NemesisEvent& first, const NemesisEvent& second) {
  const Value& value = second.value.is_nil() ? first.value : second.value;
  if (value.is_nil()) return fmt::format("according to line {}", first.line);
  return value.is_string() ? value.as_string() : value.to_string();
}

}  // namespace

std::vector<FaultRecord> faults_of_nemesis(std::span<const NemesisEvent> events) {
  std::vector<FaultRecord> faults;
  std::vector<std::size_t> active;
  const bool all_lasts = heals(events);
  for (std::size_t i = 0; i < events.size(); ++i) {
    const NemesisEvent& first = events[i];
    const bool is_told_twice = i + 1 < events.size() && events[i + 1].f == first.f &&
                               events[i + 1].process == first.process;
    const NemesisEvent& second = is_told_twice ? events[++i] : first;
    const std::size_t before = active.size();
    std::erase_if(active, [&](std::size_t at) {
      if (!undoes(first.f, faults[at].kind)) return false;
      faults[at].ended = second.time;
      return true;
    });
    if (active.size() < before || only_undoes(first.f)) continue;
    FaultRecord fault;
    fault.id = static_cast<int>(faults.size()) + 1;
    fault.family = "nemesis";
    fault.kind = first.f;
    fault.detail = detail_of(first, second);
    fault.started = first.time;
    fault.took_effect = true;  // as far as the nemesis says
    if (all_lasts || lasts(first.f)) {
      if (active.size() == max_active) active.erase(active.begin());
      active.push_back(faults.size());
    } else {
      fault.ended = second.time;
    }
    faults.push_back(std::move(fault));
  }
  return faults;
}

}  // namespace faultrig
