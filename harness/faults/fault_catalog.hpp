// The catalog of faults and their properties. Schedules, the injector, live clocks, reports and the
// command line look here, so that a new fault is a row of one table.
//
// Each row describes one kind of fault, such as "partition-leader". Similar kinds form a family,
// which a plan can name as a whole. The code that injects them is in nemesis/, with one class for
// each FaultSubject. The directed links that network faults act on are defined here too.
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
// Returns nullopt if no family has this name.
std::optional<FaultFamily> fault_family_from(std::string_view word);
// Returns the family's position in the healing order, lowest first, so that nodes restart only when
// they can reach each other.
int heal_rank(FaultFamily family);

// The part of the cluster that a fault acts on. Healing restores them in this order, so that nodes
// restart with healthy links, clocks and disks, and rejoin once the other nodes are running.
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

// How explicitly a plan must ask for a kind of fault before it is injected.
enum class FaultUse {
  ordinary,
  // Few systems claim to survive it, so a plan must name the kind itself or allow it in a swarm.
  unpromised,
  // It needs support from the system, so a plan must name it or its family, or allow it in a swarm.
  asked,
  named,     // a plan must name the kind itself; its family does not include it
  scripted,  // only in a script, because its arguments cannot be chosen at random
};

// Whether a fault cuts its target nodes off from all of their peers.
enum class Isolation { none, whole, as_listed };  // as_listed: depends on the links it is given

// How a fault with default targets affects the majority of running, connected nodes.
enum class QuorumEffect {
  none,      // nodes keep running, or go down one at a time
  clients,   // it only separates clients from nodes
  minority,  // it affects a minority, if the cluster is large enough to have one
  half,      // it cuts the cluster in two halves
  majority   // no majority remains
};

// An integer parameter that sets the strength of a fault.
struct FaultParameter {
  std::string name;           // "delay_ms"
  std::int64_t fallback = 0;  // the default
  std::int64_t low = 0;       // `low` and `high` bound the values that a plan may give
  std::int64_t high = 0;
  // The range of magnitudes for random values. If `low` is negative, the sign is random too.
  std::int64_t usual_low = 0;
  std::int64_t usual_high = 0;  // 0: the parameter is never chosen at random
  bool always_drawn = false;    // drawn for every injection, unless the plan sets it
};

// Phrases for mentioning the fault in the explanation of an anomaly. Empty if it explains nothing.
struct FaultPhrases {
  std::string_view state;      // "n2 was ... from 3 s to 6 s"
  std::string_view had_been;   // "n2 had ... for 0.2 s when it was asked"
  std::string_view had_ended;  // "n2 had ... 0.2 s before it was asked"
};

// One row of the catalog: the static properties of a kind of fault.
struct FaultDescription {
  std::string name;  // "partition-leader"
  FaultFamily family{};
  FaultSubject subject{};
  std::string summary;  // one sentence
  std::vector<Capability> needs;
  FaultUse use = FaultUse::ordinary;
  // The roles that it targets by default. If empty, it picks its targets or its shape at random.
  std::vector<std::string> usual_targets = {};
  bool takes_targets = true;  // a plan may give it `targets`
  bool seeks_leader = false;  // it targets the leader, by role or by a partition's shape
  bool in_turn = false;       // it affects its targets one at a time, in steps
  // False if applying it to all nodes would be a plain outage, which random choice then avoids.
  bool may_strike_all = true;
  std::size_t min_nodes = 1;  // the smallest cluster on which it has any effect
  std::vector<FaultParameter> parameters = {};
  QuorumEffect quorum = QuorumEffect::none;
  bool holds_down = false;  // its targets are down while it is active, together or in turn
  Isolation isolation = Isolation::none;
  FaultPhrases phrases = {};
  bool isolates_leader = false;  // a random schedule adds a `partition-leader` of the same length

  std::string family_name() const { return std::string(to_string(family)); }
};

// Returns all kinds of fault, grouped by family, in the order in which they are listed to users.
const std::vector<FaultDescription>& fault_catalog();
// Returns nullptr for an unknown kind, such as one from another version or another tool.
const FaultDescription* find_fault(std::string_view kind);
// Returns the names of all families that have a kind, in catalog order.
std::vector<std::string> fault_families();
// Returns the kinds of a family that a random schedule may pick, which excludes those whose
// FaultUse is `named` or `scripted`.
std::vector<std::string> drawable_kinds(std::string_view family);

// The entry in a plan's `faults` that lets the seed choose among all kinds.
inline constexpr std::string_view swarm_word = "swarm";
inline constexpr std::string_view swarm_summary =
    "The seed decides which faults a run has; any other faults listed restrict the choice.";
// Returns every valid entry for a plan's `faults`: "swarm", the families and the kinds.
std::vector<std::string> fault_words();
// Returns whether a plan with these entries in `faults` may need the capability.
bool may_need(Capability capability, const std::vector<std::string>& words);

// One direction of the network between two endpoints, which are nodes or client hosts.
struct Link {
  std::string from;
  std::string to;
  friend auto operator<=>(const Link&, const Link&) = default;
};

// Formats a link as plans and stored faults spell it: "n1 -> n2".
inline std::string to_text(const Link& link) { return link.from + " -> " + link.to; }

// Parses "n1 -> n2". Returns nullopt if the text is malformed or both ends are the same.
inline std::optional<Link> link_from(std::string_view text) {
  constexpr std::string_view arrow = " -> ";
  const auto at = text.find(arrow);
  if (at == std::string_view::npos) return std::nullopt;
  Link link{std::string(text.substr(0, at)), std::string(text.substr(at + arrow.size()))};
  if (link.from.empty() || link.to.empty() || link.from == link.to) return std::nullopt;
  return link;
}

}  // namespace faultrig
