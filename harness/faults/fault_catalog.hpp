// The catalog of faults and their properties. Schedules, the injector, live clocks, reports and the
// command line look here, so that a new fault is a row of one table.
//
// Everything is said for a kind ("partition-leader"); kinds that are alike form a family, which
// plans name as a whole. What strikes a cluster is in nemesis/, a class for each FaultSubject.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.hpp"

namespace faultrig {

enum class FaultFamily {
  partition,
  kill,
  power,
  pause,
  packet,
  clock,
  disk,
  membership,
  maintenance,
  link
};
std::string_view to_string(FaultFamily family);
// Nothing for a word that names no family.
std::optional<FaultFamily> fault_family_from(std::string_view word);
// In this order families are healed, the lowest rank first: nodes are started again when they can
// reach each other. Whatever has no rank comes last.
int heal_rank(FaultFamily family);

// What a fault strikes, in the order in which healing brings it to rest: nodes start with links,
// clocks and disks as they should be, and join again when the others run.
enum class FaultSubject {
  links,
  clocks,
  disks,
  threads,
  crash_points,
  actions,
  processes,
  members
};
inline constexpr FaultSubject fault_subjects[] = {
    FaultSubject::links,     FaultSubject::clocks,       FaultSubject::disks,
    FaultSubject::threads,   FaultSubject::crash_points, FaultSubject::actions,
    FaultSubject::processes, FaultSubject::members};

enum class FaultUse {
  ordinary,
  unpromised,  // few systems promise to survive it: only where a plan names the kind itself, or
               // allows it in a swarm
  asked,  // only where a plan names it or its family, or allows it in a swarm: the system must be
          // able to do something for it
  named,  // only where a plan names the kind itself, never as one of its family
  scripted,  // has to be told what chance cannot draw: only in a script
};

// Whether a node that the fault names can reach none of its peers meanwhile.
enum class Isolation { none, whole, as_listed };  // as_listed: the links of the order say it

// What a fault that chooses its targets leaves of a majority that is up and in touch.
enum class QuorumEffect {
  none,      // nodes go on, or are down one at a time
  clients,   // only clients are kept from nodes
  minority,  // it strikes a minority, where the cluster has one
  half,      // it cuts the cluster in two halves
  majority   // none is left
};

// How strong a fault is: one of the whole numbers that a kind can be told.
struct FaultParameter {
  std::string name;  // "delay_ms"
  std::int64_t fallback = 0;
  std::int64_t low = 0;
  std::int64_t high = 0;
  // Magnitudes that are worth a try. Where `low` is negative either sign is.
  std::int64_t usual_low = 0;
  std::int64_t usual_high = 0;  // 0: never left to chance
  bool always_drawn = false;    // by the schedule, at every strike of which the plan does not say
};

// The fault in the sentences of a story; empty where it explains nothing.
struct FaultPhrases {
  std::string_view state;      // "n2 was ... from 3 s to 6 s"
  std::string_view had_been;   // "n2 had ... for 0.2 s when it was asked"
  std::string_view had_ended;  // "n2 had ... 0.2 s before it was asked"
};

struct FaultDescription {
  std::string name;  // "partition-leader"
  FaultFamily family{};
  FaultSubject subject{};
  std::string summary;  // one sentence
  std::vector<Capability> needs;
  FaultUse use = FaultUse::ordinary;
  // The roles that it strikes when a plan names nobody. Empty: it draws its own shape or number.
  std::vector<std::string> usual_targets = {};
  bool takes_targets = true;
  bool seeks_leader = false;  // also by its shape, as a partition does
  bool in_turn = false;       // its targets one after the other, in steps
  bool may_strike_all =
      true;  // false: on every node at once it is an outage; chance leaves that out
  std::size_t fewest_nodes = 1;  // with which it can do anything
  std::vector<FaultParameter> parameters = {};
  QuorumEffect quorum = QuorumEffect::none;
  bool holds_down = false;  // its targets do not run while it is active, each or in turn
  Isolation isolation = Isolation::none;
  FaultPhrases phrases = {};
  bool isolates_leader = false;  // a random schedule adds a `partition-leader` of the same length

  std::string family_name() const { return std::string(to_string(family)); }
};

// Families together, in the order in which they are listed.
const std::vector<FaultDescription>& fault_catalog();
// nullptr for a word that names no kind, also where an older or another program knows it.
const FaultDescription* find_fault(std::string_view kind);
// Every family that has a kind, in the order of the catalogue.
std::vector<std::string> fault_families();
// The kinds of a family that chance may draw: not those that a plan has to name or describe.
std::vector<std::string> drawable_kinds(std::string_view family);

// The word by which a plan lets the seed choose among all kinds.
inline constexpr std::string_view swarm_word = "swarm";
inline constexpr std::string_view swarm_summary =
    "The seed decides which faults a run has; any other faults listed restrict the choice.";
// Every word that may stand in a plan's `faults`: the swarm, families and kinds.
std::vector<std::string> fault_words();
// Whether a run with these words may have faults that need it.
bool may_need(Capability capability, const std::vector<std::string>& words);

// A directed link, and the one place that writes and reads its text in plans and stored faults.

// One direction between two endpoints (nodes or client machines).
struct Link {
  std::string from;
  std::string to;
  friend auto operator<=>(const Link&, const Link&) = default;
};

// "n1 -> n2"
inline std::string to_text(const Link& link) { return link.from + " -> " + link.to; }

// Nothing for a text that is not of that form.
inline std::optional<Link> link_from(std::string_view text) {
  constexpr std::string_view arrow = " -> ";
  const auto at = text.find(arrow);
  if (at == std::string_view::npos) return std::nullopt;
  Link link{std::string(text.substr(0, at)), std::string(text.substr(at + arrow.size()))};
  if (link.from.empty() || link.to.empty() || link.from == link.to) return std::nullopt;
  return link;
}

}  // namespace faultrig
