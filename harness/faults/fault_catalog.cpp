#include "harness/faults/fault_catalog.hpp"

#include <algorithm>
#include <utility>

namespace faultrig {
namespace {

using Targets = std::vector<std::string>;

constexpr std::int64_t one_day_ms = 86'400'000;

struct FamilyName {
  FaultFamily family;
  std::string_view name;
};
constexpr FamilyName family_names[] = {
    {FaultFamily::partition, "partition"},
    {FaultFamily::kill, "kill"},
    {FaultFamily::power, "power"},
    {FaultFamily::pause, "pause"},
    {FaultFamily::packet, "packet"},
    {FaultFamily::clock, "clock"},
    {FaultFamily::disk, "disk"},
    {FaultFamily::membership, "membership"},
    {FaultFamily::maintenance, "maintenance"},
    {FaultFamily::link, "link"},
};

// --- partitions: nemesis/partition.cpp has their shapes ---

FaultDescription partition(std::string name, std::string summary) {
  FaultDescription fault;
  fault.name = std::move(name);
  fault.family = FaultFamily::partition;
  fault.subject = FaultSubject::links;
  fault.summary = std::move(summary);
  fault.needs = {Capability::cut};
  fault.min_nodes = 2;
  fault.quorum = QuorumEffect::minority;
  fault.isolation = Isolation::whole;
  fault.phrases = {"", "been cut off", "been reconnected"};
  return fault;
}

// One that leaves every node somebody to talk to.
FaultDescription partial_partition(std::string name, std::string summary, std::size_t fewest) {
  FaultDescription fault = partition(std::move(name), std::move(summary));
  fault.min_nodes = fewest;
  fault.isolation = Isolation::none;
  fault.phrases = {};
  return fault;
}

std::vector<FaultDescription> partitions() {
  std::vector<FaultDescription> all = {
      partition("partition-halves", "The first half of the nodes cannot reach the rest."),
      partition("partition-random-halves", "A random half cannot reach the other half."),
      partition("partition-one", "One random node is isolated."),
      partition("partition-majority-minority",
                "The largest possible minority, chosen at random, cannot reach the majority."),
      partial_partition(
          "partition-majorities-ring",
          "Every node can reach a majority, but no two nodes reach the same majority.", 3),
      partial_partition("partition-bridge",
                        "The cluster is split in two halves, and only one node can reach both.", 3),
      partition("partition-leader",
                "The leader is cut off from its peers, but every client still reaches it."),
      partition("partition-one-way",
                "Some nodes can receive from the others but cannot send to them (or the reverse)."),
      partial_partition("partition-clients",
                        "Some clients cannot reach some nodes; the nodes reach each other.", 1),
      partition("partition-cut",
                "The links that a script step names (links = [\"n1 -> n2\"]) are cut."),
  };
  const auto named = [&](std::string_view name) -> FaultDescription& {
    return *std::ranges::find(all, name, &FaultDescription::name);
  };
  named("partition-majorities-ring").takes_targets = false;
  named("partition-leader").seeks_leader = true;
  named("partition-one-way").phrases.had_been = "been cut off in one direction";
  named("partition-clients").needs.push_back(Capability::client_links);
  named("partition-clients").quorum = QuorumEffect::clients;
  named("partition-majorities-ring").quorum = QuorumEffect::majority;
  named("partition-halves").quorum = QuorumEffect::half;
  named("partition-random-halves").quorum = QuorumEffect::half;
  named("partition-cut").use = FaultUse::scripted;
  named("partition-cut").min_nodes = 1;
  named("partition-cut").isolation = Isolation::as_listed;
  return all;
}

// --- processes ---

FaultDescription of_processes(FaultFamily family, Capability need, std::string name,
                              std::string summary, Targets targets, FaultPhrases phrases) {
  FaultDescription fault;
  fault.name = std::move(name);
  fault.family = family;
  fault.subject = FaultSubject::processes;
  fault.summary = std::move(summary);
  fault.needs = {need};
  const bool takes_majority = targets == Targets{"majority"} || targets == Targets{"all"};
  fault.quorum = takes_majority ? QuorumEffect::majority : QuorumEffect::minority;
  fault.usual_targets = std::move(targets);
  fault.phrases = phrases;
  return fault;
}

FaultDescription kill(std::string name, std::string summary, Targets targets) {
  FaultDescription fault =
      of_processes(FaultFamily::kill, Capability::kill, std::move(name), std::move(summary),
                   std::move(targets), {"down (killed)", "", "been restarted"});
  fault.holds_down = true;
  return fault;
}

FaultDescription restart() {
  FaultDescription fault =
      kill("restart", "Each node in turn is killed and immediately restarted.", {"all"});
  fault.parameters = {{"step_ms", 0, 0, one_day_ms, 0, 0, false}};
  fault.in_turn = true;
  fault.phrases.state = "killed and restarted in turn";
  fault.quorum = QuorumEffect::none;
  return fault;
}

FaultDescription power(std::string name, std::string summary, Targets targets) {
  FaultDescription fault =
      of_processes(FaultFamily::power, Capability::power, std::move(name), std::move(summary),
                   std::move(targets), {"without power", "", "been restarted"});
  fault.holds_down = true;
  return fault;
}

FaultDescription pause(std::string name, std::string summary, Targets targets) {
  return of_processes(FaultFamily::pause, Capability::pause, std::move(name), std::move(summary),
                      std::move(targets), {"paused", "been paused", "resumed"});
}

FaultDescription stall() {
  FaultDescription fault;
  fault.name = "stall";
  fault.family = FaultFamily::pause;
  fault.subject = FaultSubject::threads;
  fault.summary = "Single threads are held up briefly as they return from system calls.";
  fault.needs = {Capability::stall};
  fault.use = FaultUse::named;
  fault.usual_targets = {"all"};
  fault.parameters = {{"percent", 2, 1, 100, 1, 10}, {"max_ms", 100, 1, 10'000, 20, 100}};
  return fault;
}

// --- packets: nemesis/packet.cpp says what each does to a link ---

FaultDescription packet(std::string name, std::string summary,
                        std::vector<FaultParameter> parameters,
                        Capability need = Capability::packet) {
  FaultDescription fault;
  fault.name = std::move(name);
  fault.family = FaultFamily::packet;
  fault.subject = FaultSubject::links;
  fault.summary = std::move(summary);
  fault.needs = {need};
  fault.min_nodes = 2;
  fault.parameters = std::move(parameters);
  return fault;
}

// What a swarm may draw alone must show on a link with some hundred packets of 256 bytes a second,
// in strikes of tens of milliseconds.
std::vector<FaultDescription> packets() {
  std::vector<FaultDescription> all = {
      packet("packet-delay", "Packets between nodes are delayed.",
             {{"delay_ms", 100, 1, 60'000, 1, 1'000}}),
      packet("packet-jitter", "Packets between nodes are delayed by varying amounts.",
             {{"delay_ms", 50, 0, 60'000, 1, 500}, {"jitter_ms", 50, 1, 60'000, 1, 500}}),
      packet("packet-loss", "Some packets between nodes are lost.",
             {{"loss_percent", 20, 1, 100, 5, 90}}),
      packet("packet-duplicate", "Some packets between nodes are duplicated.",
             {{"duplicate_percent", 20, 1, 100, 10, 90}}),
      packet("packet-reorder", "Some packets between nodes are reordered.",
             {{"delay_ms", 10, 1, 60'000, 8, 500}, {"reorder_percent", 20, 1, 100, 10, 90}}),
      packet("packet-corrupt", "Some packets between nodes have a bit flipped.",
             {{"corrupt_percent", 10, 1, 100, 5, 50}}),
      packet("packet-rate", "Links between nodes have limited bandwidth.",
             {{"rate_kbit", 256, 1, 10'000'000, 16, 256}}),
      packet("jam", "Packets to and from some nodes are held, and all delivered at the end.", {},
             Capability::jam),
      packet("reject", "Connections to and from some nodes are refused, not silently dropped.", {},
             Capability::reject),
  };
  std::ranges::find(all, "packet-corrupt", &FaultDescription::name)->use = FaultUse::unpromised;
  for (const char* block : {"jam", "reject"}) {
    FaultDescription& fault = *std::ranges::find(all, block, &FaultDescription::name);
    fault.may_strike_all = false;
    fault.quorum = QuorumEffect::minority;
  }
  return all;
}

// --- clocks: nemesis/clock.cpp says how each shifts them ---

FaultDescription clock(std::string name, std::string summary,
                       std::vector<FaultParameter> parameters) {
  FaultDescription fault;
  fault.name = std::move(name);
  fault.family = FaultFamily::clock;
  fault.subject = FaultSubject::clocks;
  fault.summary = std::move(summary);
  fault.needs = {Capability::clock};
  fault.parameters = std::move(parameters);
  return fault;
}

std::vector<FaultDescription> clocks() {
  // Jumps as far as Jepsen's, from milliseconds to minutes. Real clocks drift by hundreds of ppm;
  // what a run of seconds is to notice takes more.
  const FaultParameter offset{"offset_ms", 5'000, -one_day_ms, one_day_ms, 8, 262'144, true};
  const FaultParameter swing{"offset_ms", 5'000, -one_day_ms, one_day_ms, 4, 262'144, true};
  const FaultParameter drift{"drift_ppm", 50'000, -900'000, 1'000'000, 1'000, 300'000, true};
  return {
      clock("clock-jump", "Clocks jump forward or backward, and are reset at the end.", {offset}),
      clock("clock-drift", "Clocks run too fast or too slow.", {drift}),
      clock("clock-strobe", "Clocks jump back and forth repeatedly.",
            {swing, {"period_ms", 100, 1, 60'000, 1, 1'000}}),
      clock("clock-freeze", "Clocks are frozen.", {}),
  };
}

// --- disks ---

std::vector<FaultDescription> disks() {
  FaultDescription slow;
  slow.name = "disk-slow";
  slow.family = FaultFamily::disk;
  slow.subject = FaultSubject::disks;
  slow.summary = "Synced writes are slow.";
  slow.needs = {Capability::disk};
  slow.parameters = {{"sync_delay_ms", 100, 1, 60'000, 1, 2'000}};
  FaultDescription flip = kill("disk-flip",
                               "A node is killed, bits in its files are flipped, and it is "
                               "restarted at the end; few systems are designed to survive this.",
                               {"random"});
  flip.family = FaultFamily::disk;
  flip.needs = {Capability::disk, Capability::kill};
  flip.use = FaultUse::unpromised;
  flip.parameters = {{"bits", 8, 1, 1'000'000, 1, 64}};
  flip.phrases.state = "";
  const auto damaging = [&](const char* name, const char* summary) {
    FaultDescription fault = flip;
    fault.name = name;
    fault.summary = summary;
    fault.needs.push_back(Capability::disk_errors);  // real files
    fault.parameters = {};
    return fault;
  };
  const auto refusing = [](const char* name, const char* summary) {
    FaultDescription fault;
    fault.name = name;
    fault.family = FaultFamily::disk;
    fault.subject = FaultSubject::disks;
    fault.summary = summary;
    fault.needs = {Capability::disk, Capability::disk_errors};
    fault.use = FaultUse::named;
    fault.usual_targets = {"random"};
    return fault;
  };
  FaultDescription crash_point = refusing(
      "crash-point", "A node is killed right before or after a file operation, and restarted.");
  crash_point.subject = FaultSubject::crash_points;
  crash_point.needs = {Capability::crash_points, Capability::disk, Capability::kill};
  crash_point.usual_targets = {"all"};  // it kills the first of them that reaches a site
  return {slow,
          flip,
          damaging("disk-truncate", "Like disk-flip, but one file loses its end."),
          damaging("disk-restore",
                   "Like disk-flip, but a chunk of one file goes back to what it held at the "
                   "previous disk-restore."),
          refusing("disk-full", "A node's disk is full; if its program exits, it is restarted."),
          refusing("disk-error",
                   "A node's disk reads and writes fail; if its program exits, it is restarted."),
          crash_point};
}

// --- membership ---

FaultDescription membership(std::string name, std::string summary, Targets targets) {
  FaultDescription fault;
  fault.name = std::move(name);
  fault.family = FaultFamily::membership;
  fault.subject = FaultSubject::members;
  fault.summary = std::move(summary);
  fault.needs = {Capability::members, Capability::kill};
  fault.use = FaultUse::asked;
  fault.takes_targets = !targets.empty();
  fault.usual_targets = std::move(targets);
  fault.min_nodes = 3;
  fault.quorum = QuorumEffect::minority;
  return fault;
}

std::vector<FaultDescription> memberships() {
  FaultDescription leave = membership(
      "leave", "A node leaves the cluster and stops; at the end it rejoins with no data.",
      {"random"});
  leave.phrases.state = "outside the cluster";
  leave.holds_down = true;
  FaultDescription join = membership(
      "join",
      "The last node, which was removed beforehand, joins the cluster; at the end it leaves again.",
      {});
  join.quorum = QuorumEffect::none;
  FaultDescription replace = membership(
      "replace", "A node leaves the cluster, and an empty node immediately joins in its place.",
      {"random"});
  replace.phrases.state = "removed and added again";
  replace.holds_down = true;
  FaultDescription at_leader =
      membership("leave-isolated",
                 "The leader is cut off and asked to remove one or all other nodes at once; "
                 "afterwards they are replaced.",
                 {});
  at_leader.needs.insert(at_leader.needs.end(), {Capability::removal_at_leader, Capability::cut});
  at_leader.use = FaultUse::named;
  at_leader.takes_targets = at_leader.isolates_leader = true;
  return {leave, join, replace, at_leader};
}

// --- operator actions ---

std::vector<FaultDescription> maintenance() {
  FaultDescription action;
  action.name = "operator";
  action.subject = FaultSubject::actions;
  action.summary = "One of the manifest's operator actions is run, such as a step-down.";
  action.needs = {Capability::operator_actions};
  FaultDescription stop =
      kill("stop", "One node is stopped by SIGTERM, and restarted at the end.", {"random"});
  stop.needs.push_back(Capability::terminate);
  stop.phrases.state = "stopped by SIGTERM";
  FaultDescription upgrade = stop;
  upgrade.name = "upgrade";
  upgrade.summary = "The next node is stopped by SIGTERM, and restarted with the new build.";
  upgrade.needs.push_back(Capability::upgrade);
  upgrade.phrases.state = "stopped for an upgrade";
  std::vector<FaultDescription> all = {action, stop, upgrade};
  for (FaultDescription& fault : all) {
    fault.family = FaultFamily::maintenance;
    fault.use = FaultUse::asked;
  }
  return all;
}

// --- between services: nemesis/service_links.cpp chooses the links ---

std::vector<FaultDescription> between_services() {
  std::vector<FaultDescription> all = {
      packet("link-lost-reply",
             "Requests reach a service, but some of its replies are lost; those connections hang "
             "or are reset.",
             {{"loss_percent", 10, 1, 100, 3, 50}}),
      packet("link-cut", "A service cannot reach one that it depends on.", {}, Capability::cut),
      packet("link-reset", "Connections to a dependency are reset, and new ones are refused.", {},
             Capability::reject),
      packet("link-slow", "The link to a dependency is slow.",
             {{"delay_ms", 200, 1, 60'000, 20, 800, true}}),
  };
  for (FaultDescription& fault : all) {
    fault.family = FaultFamily::link;
    fault.use = FaultUse::asked;
    fault.min_nodes = 1;
  }
  return all;
}

std::vector<FaultDescription> every_fault() {
  std::vector<FaultDescription> all = partitions();
  const auto add = [&](std::vector<FaultDescription> more) {
    std::ranges::move(more, std::back_inserter(all));
  };
  add({kill("kill-one", "One random node is killed, and restarted at the end.", {"random"}),
       kill("kill-minority", "A random minority is killed.", {"minority"}),
       kill("kill-majority", "A random majority is killed: no quorum is left.", {"majority"}),
       kill("kill-all", "Every node is killed at once.", {"all"}),
       kill("kill-leader", "The leader is killed.", {"leader"}), restart()});
  add({power("power-one",
             "One random node loses power, and with it all data that it had not synced.",
             {"random"}),
       power("power-minority", "A random minority loses power.", {"minority"}),
       power("power-majority", "A random majority loses power.", {"majority"}),
       power("power-all", "Every node loses power at once.", {"all"}),
       power("power-leader", "The leader loses power.", {"leader"})});
  add({pause("pause-one",
             "One random node is paused (SIGSTOP); its kernel still acknowledges packets.",
             {"random"}),
       pause("pause-minority", "A random minority is paused.", {"minority"}),
       pause("pause-leader",
             "The leader is paused, and resumes believing that it is still the leader.",
             {"leader"}),
       pause("pause-all", "Every node is paused.", {"all"}), stall()});
  add(packets());
  add(clocks());
  add(disks());
  add(memberships());
  add(maintenance());
  add(between_services());
  for (FaultDescription& fault : all) {
    if (std::ranges::count(fault.usual_targets, "leader") > 0) fault.seeks_leader = true;
  }
  return all;
}

}  // namespace

std::string_view to_string(FaultFamily family) {
  for (const FamilyName& known : family_names) {
    if (known.family == family) return known.name;
  }
  return "?";
}

std::optional<FaultFamily> fault_family_from(std::string_view word) {
  for (const FamilyName& known : family_names) {
    if (known.name == word) return known.family;
  }
  return std::nullopt;
}

int heal_rank(FaultFamily family) {
  switch (family) {
    case FaultFamily::partition:
      return 0;
    case FaultFamily::packet:
    case FaultFamily::link:
      return 1;
    case FaultFamily::clock:
      return 2;
    case FaultFamily::disk:
      return 3;
    case FaultFamily::pause:
      return 4;
    case FaultFamily::kill:
    case FaultFamily::maintenance:
      return 5;
    case FaultFamily::power:
      return 6;
    case FaultFamily::membership:
      return 7;
  }
  return 8;
}

const std::vector<FaultDescription>& fault_catalog() {
  static const std::vector<FaultDescription> catalog = every_fault();
  return catalog;
}

const FaultDescription* find_fault(std::string_view kind) {
  const auto& catalog = fault_catalog();
  const auto found = std::ranges::find(catalog, kind, &FaultDescription::name);
  return found == catalog.end() ? nullptr : &*found;
}

std::vector<std::string> fault_families() {
  std::vector<std::string> families;
  for (const FaultDescription& fault : fault_catalog()) {
    const std::string_view family = to_string(fault.family);
    if (families.empty() || families.back() != family) families.emplace_back(family);
  }
  return families;
}

std::vector<std::string> drawable_kinds(std::string_view family) {
  std::vector<std::string> kinds;
  for (const FaultDescription& fault : fault_catalog()) {
    const bool is_drawn = fault.use != FaultUse::scripted && fault.use != FaultUse::named;
    if (is_drawn && to_string(fault.family) == family) kinds.push_back(fault.name);
  }
  return kinds;
}

std::vector<std::string> fault_words() {
  std::vector<std::string> words = fault_families();
  words.emplace_back(swarm_word);
  for (const FaultDescription& fault : fault_catalog()) words.push_back(fault.name);
  return words;
}

bool may_need(Capability capability, const std::vector<std::string>& words) {
  return std::ranges::any_of(words, [&](const std::string& word) {
    // A swarm has these only where it is allowed to, and then its words say so.
    const bool is_on_request =
        capability == Capability::members || capability == Capability::upgrade;
    return (word == swarm_word && !is_on_request) ||
           std::ranges::any_of(fault_catalog(), [&](const FaultDescription& fault) {
             return std::ranges::count(fault.needs, capability) > 0 &&
                    (fault.name == word || to_string(fault.family) == word);
           });
  });
}

}  // namespace faultrig
