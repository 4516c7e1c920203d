#include "nemesis/choice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "checkers/strings.hpp"
#include "harness/backend_traits.hpp"
#include "nemesis/fault_keys.hpp"
#include "nemesis/long_faults.hpp"
#include "nemesis/orders.hpp"
#include "nemesis/script.hpp"
#include "nemesis/service_links.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

constexpr std::string_view swarm = swarm_word;
constexpr milliseconds longest{3'600'000};

SourcePlace place_of_faults(const RunPlan& plan) { return place_of(plan, "nemesis.faults"); }

// The kinds that a word of the plan selects.
std::vector<std::string> selected_by(const std::string& word, const RunPlan& plan) {
  const FaultDescription* fault = find_fault(word);
  if (fault != nullptr && fault->use == FaultUse::scripted) {
    throw place_of_faults(plan).error(fmt::format("fault `{}` cannot be chosen at random", word),
                                      "describe it in a [[nemesis.script]] step");
  }
  if (fault != nullptr) return {word};
  std::vector<std::string> kinds = drawable_kinds(word);
  if (!kinds.empty()) return kinds;
  throw place_of_faults(plan).error(fmt::format("unknown fault `{}`", word),
                                    did_you_mean(word, fault_words()));
}

// A kind that the cluster cannot do, or a family of nothing else.
void refuse_word(const std::string& word, const RunPlan& plan, const FaultScene& scene) {
  const std::vector<std::string> kinds = selected_by(word, plan);
  const bool all = std::all_of(kinds.begin(), kinds.end(), [&](const std::string& kind) {
    return !why_impossible(kind, scene).empty();
  });
  if (all) refuse_impossible(word, kinds.front(), scene, place_of_faults(plan));
}

// The options of a family: its own table, else an empty one.
Options options_of(const RunPlan& plan, const std::string& family) {
  for (const Options& options : plan.fault_options) {
    if (options.table() == "nemesis." + family) return options;
  }
  return Options(plan.file, "nemesis." + family);
}

std::vector<std::string> read_allowed(const RunPlan& plan, const FaultScene& scene) {
  const Options options = options_of(plan, std::string(swarm));
  const std::vector<std::string> allowed = options.texts("allow", {});
  std::vector<std::string> known;
  for (const SwarmKind& kind : every_kind()) known.push_back(kind.order.kind);
  for (const std::string& kind : allowed) {
    if (!strings::is_among(kind, known)) {
      throw options.error("allow", fmt::format("unknown fault `{}`", kind),
                          did_you_mean(kind, known));
    }
    if (find_fault(kind)->use == FaultUse::asked) {
      refuse_impossible(kind, kind, scene, options.place("allow"));
    }
  }
  return allowed;
}

// Tables of families that are not asked for may be there as well. Their keys must exist; their
// values are nobody's business, and released plans hold wrong ones.
void check_tables(const RunPlan& plan) {
  plan.nemesis_options.expect_only(declared::nemesis_options().names());
  // A run reads these keys too late to refuse a wrong value.
  for (const char* name : {"generated", "membership_works"}) {
    declared::nemesis_options().at(name).boolean(plan.nemesis_options);
  }
  const std::vector<std::string> tables = declared::fault_families().names();
  for (const Options& options : plan.fault_options) {
    const std::string table = options.table().substr(options.table().find('.') + 1);
    if (!strings::is_among(table, tables)) {
      throw options.error("", fmt::format("unknown fault family `{}`", table),
                          did_you_mean(table, tables));
    }
    if (table == to_string(FaultFamily::disk)) options.texts("files", {});  // the backend reads it
    options.expect_only(declared::fault_families().at(table).names());
  }
}

// What a plan leaves to chance is drawn so that a majority goes on; what it spells out is done.
bool keeps_majority(const RunPlan& plan, const std::string& kind) {
  return declared::nemesis_options().at("keep_majority").boolean(plan.nemesis_options) &&
         !strings::is_among(kind, plan.faults) &&
         !options_of(plan, find_fault(kind)->family_name()).has("targets");
}

bool has_own_times(const RunPlan& plan, const std::string& family) {
  const Options own = options_of(plan, family);
  const char* const names[] = {"first_ms", "interval_ms", "duration_ms"};
  return std::any_of(std::begin(names), std::end(names), [&](const char* name) {
    return own.has(name) || plan.nemesis_options.has(name);
  });
}

// Replicated systems lose writes when another node takes over the lead, and chance may leave no
// partition the time that this takes. Live runs are few, so there the first partition is the
// leader's and lasts longer; not where it would be most of a short run.
std::optional<OpeningFault> opening_of(const RunPlan& plan, const FaultStreamOptions& stream) {
  constexpr milliseconds time_to_take_over{6'000};
  const bool is_free = stream.waits && stream.nodes >= 3 && !traits_of(plan.backend).is_simulated &&
                       plan.duration >= 4 * time_to_take_over &&
                       strings::is_among(stream.family, plan.faults) &&
                       !has_own_times(plan, stream.family);
  const auto leader = std::ranges::find(stream.choices, "partition-leader", &FaultOrder::kind);
  if (!is_free || leader == stream.choices.end() || !leader->keeps_majority) return std::nullopt;
  return OpeningFault{*leader, time_to_take_over};
}

FaultStreamOptions read_family(const RunPlan& plan, const FaultScene& scene,
                               const std::string& family, const std::vector<std::string>& kinds) {
  const Options own = options_of(plan, family);
  FaultStreamOptions fallback;
  // An application has no quorum to lose, but is often down as long as any of its services is.
  const bool is_link = family == to_string(FaultFamily::link);
  if (scene.is_application || is_link) {
    fallback.duration = milliseconds(1'200);
    fallback.interval = milliseconds(is_link ? 1'000 : 4'000);
  }
  FaultStreamOptions stream;
  const auto read = [&](const char* name, milliseconds default_value) {
    const Key& key = declared::nemesis_options().at(name);
    return milliseconds(key.integer(own, key.integer(plan.nemesis_options, default_value.count())));
  };
  stream.family = family;
  stream.first = read("first_ms", fallback.first);
  stream.interval = read("interval_ms", fallback.interval);
  stream.duration = read("duration_ms", fallback.duration);
  for (const std::string& kind : kinds) {
    stream.choices.push_back(read_order(kind, own, scene));
    stream.choices.back().keeps_majority =
        keeps_majority(plan, kind) && !scene.is_application && !is_link;
  }
  stream.nodes = static_cast<int>(scene.nodes.size());
  // How often is then a matter of the plan, whatever it does to the system.
  stream.waits = !own.has("interval_ms") && !plan.nemesis_options.has("interval_ms");
  stream.waits_if_starved =
      !stream.waits && declared::nemesis_options().at("keep_service").boolean(plan.nemesis_options);
  stream.opening = opening_of(plan, stream);
  return stream;
}

// Crash points wait for sites that may be rare, so they are active nearly all the time, beside the
// other disk faults. They take one node at a time, which three nodes can bear without a rest.
FaultStreamOptions read_crash_points(const RunPlan& plan, const FaultScene& scene) {
  FaultStreamOptions stream = read_family(plan, scene, "disk", {"crash-point"});
  stream.slot = "crash-point";
  if (has_own_times(plan, stream.family)) return stream;
  stream.interval = milliseconds(50);
  stream.waits = stream.nodes < 3;
  return stream;
}

// Stalls matter when they meet another fault, so by default they are active nearly all the time.
FaultStreamOptions read_stalls(const RunPlan& plan, const FaultScene& scene) {
  FaultStreamOptions stream = read_family(plan, scene, "pause", {"stall"});
  stream.slot = "stall";
  if (has_own_times(plan, stream.family)) return stream;
  stream.interval = milliseconds(50);
  stream.duration = longest;
  stream.waits = stream.waits_if_starved = false;
  return stream;
}

// Most requests succeed meanwhile, so replies are lost beside the other faults and wait for
// nothing.
FaultStreamOptions read_lost_replies(const RunPlan& plan, const FaultScene& scene) {
  FaultStreamOptions stream = read_family(plan, scene, "link", {lost_reply_kind});
  stream.slot = lost_reply_kind;
  stream.waits = stream.waits_if_starved = false;
  return stream;
}

// The kinds of the family that the words of the plan select. A family named as a whole means those
// that are useful there; a kind named by itself must be able to do something.
std::vector<std::string> drawn_kinds(const RunPlan& plan, const FaultScene& scene,
                                     const std::string& family) {
  const std::vector<std::string> targets = options_of(plan, family).texts("targets", {});
  const std::size_t count = scene.nodes.size();
  std::vector<std::string> kinds;
  const auto add = [&](const std::string& kind) {
    if (!strings::is_among(kind, kinds)) kinds.push_back(kind);
  };
  for (const std::string& word : plan.faults) {
    const FaultDescription* fault = find_fault(word);
    if (fault != nullptr && fault->family_name() == family) {
      refuse_too_few(word, targets, scene, place_of_faults(plan));
      add(word);
    }
    if (word != family) continue;
    for (const std::string& kind : useful_kinds(family, count, targets)) {
      // Few manifests declare everything that an operator can do.
      const bool is_optional = find_fault(kind)->family == FaultFamily::maintenance;
      if (!is_optional || why_impossible(kind, scene).empty()) add(kind);
    }
    if (!kinds.empty()) continue;
    throw place_of_faults(plan).error(
        fmt::format("no fault of family `{}` can be injected with {} node{}", family, count,
                    count == 1 ? "" : "s"),
        "choose other faults, or more nodes");
  }
  return kinds;
}

// Families that keep nodes from running would, each at its own times, have to strike the same nodes
// over and over to leave a majority, or those that are down already. So they take turns, each about
// as often as alone.
void take_turns(const RunPlan& plan, std::vector<FaultStreamOptions>& streams) {
  const auto takes_turns = [&](const FaultStreamOptions& stream) {
    const bool stops_nodes =
        std::ranges::all_of(drawable_kinds(stream.family), [](const std::string& kind) {
          return find_fault(kind)->subject == FaultSubject::processes;
        });
    return stops_nodes && stream.slot != "stall" && !has_own_times(plan, stream.family) &&
           !options_of(plan, stream.family).has("trigger") &&
           std::all_of(stream.choices.begin(), stream.choices.end(),
                       [](const FaultOrder& order) { return order.keeps_majority; });
  };
  const auto count = std::count_if(streams.begin(), streams.end(), takes_turns);
  if (count < 2) return;
  FaultStreamOptions together;
  together.slot = "nodes";
  together.nodes = streams.front().nodes;
  together.waits = true;
  together.duration = milliseconds(3'000) / count;
  together.interval = milliseconds(1'000) / count;
  for (const FaultStreamOptions& stream : streams) {
    if (!takes_turns(stream)) continue;
    together.choices.insert(together.choices.end(), stream.choices.begin(), stream.choices.end());
  }
  std::erase_if(streams, takes_turns);
  streams.push_back(std::move(together));
}

std::vector<FaultStreamOptions> read_families(const RunPlan& plan, const FaultScene& scene) {
  for (const std::string& word : plan.faults) refuse_word(word, plan, scene);
  std::vector<FaultStreamOptions> streams;
  for (const std::string& family : fault_families()) {
    std::vector<std::string> kinds = drawn_kinds(plan, scene, family);
    for (const std::string& kind : kinds)
      refuse_impossible(kind, kind, scene, place_of_faults(plan));
    if (std::erase(kinds, "crash-point") > 0) streams.push_back(read_crash_points(plan, scene));
    if (std::erase(kinds, "stall") > 0) streams.push_back(read_stalls(plan, scene));
    if (std::erase(kinds, lost_reply_kind) > 0) streams.push_back(read_lost_replies(plan, scene));
    if (!kinds.empty()) streams.push_back(read_family(plan, scene, family, kinds));
  }
  take_turns(plan, streams);
  if (requires_named_kinds(plan)) {
    for (FaultStreamOptions& stream : streams) stream.required_kinds = plan.faults;
  }
  return streams;
}

// --- swarm ---

// An option that the family's table gives, else the swarm's, else the common one.
std::optional<milliseconds> given(const RunPlan& plan, const std::string& family,
                                  const char* name) {
  for (const Options& options :
       {options_of(plan, family), options_of(plan, std::string(swarm)), plan.nemesis_options}) {
    if (options.has(name)) return declared::nemesis_options().at(name).milliseconds(options);
  }
  return std::nullopt;
}

// What the words beside `swarm` let it choose from. A kind that is named must be possible; of a
// family or of everything the possible ones will do.
SwarmOptions read_swarm_options(const RunPlan& plan, const FaultScene& scene) {
  SwarmOptions options{every_kind(), read_allowed(plan, scene),
                       plan.nemesis_options.has("keep_majority")};
  std::vector<std::string> named;
  for (const std::string& word : plan.faults) {
    if (word == swarm) continue;
    refuse_word(word, plan, scene);
    const FaultDescription* kind = find_fault(word);
    if (kind != nullptr && kind->use == FaultUse::unpromised &&
        !strings::is_among(word, options.allow)) {
      throw place_of_faults(plan).error(
          fmt::format("a swarm excludes fault `{}` unless it is explicitly allowed", word),
          fmt::format("set allow = [\"{}\"] in [nemesis.swarm]", word));
    }
    for (std::string& name : selected_by(word, plan)) {
      if (find_fault(name)->use == FaultUse::asked) options.allow.push_back(name);
      named.push_back(std::move(name));
    }
  }
  if (!named.empty()) {
    std::erase_if(options.kinds, [&](const SwarmKind& kind) {
      return !strings::is_among(kind.order.kind, named);
    });
  }
  for (SwarmKind& kind : options.kinds) {
    const std::string family = find_fault(kind.order.kind)->family_name();
    kind.order = read_order(kind.order.kind, options_of(plan, family), scene);
    kind.order.keeps_majority = keeps_majority(plan, kind.order.kind);
    if (strings::is_among(kind.order.kind, plan.faults)) {
      refuse_too_few(kind.order.kind, kind.order.targets, scene, place_of_faults(plan));
    }
    kind.first = given(plan, family, "first_ms");
    kind.interval = given(plan, family, "interval_ms");
    kind.duration = given(plan, family, "duration_ms");
  }
  refuse_idle(options, scene, place_of_faults(plan));
  return options;
}

std::map<std::string, Trigger> read_triggers(const RunPlan& plan, const FaultScene& scene) {
  const Trigger common = read_trigger(plan.nemesis_options, {}, scene);
  std::map<std::string, Trigger> triggers = {{"", common}};
  for (const std::string& family : fault_families()) {
    triggers[family] = read_trigger(options_of(plan, family), common, scene);
  }
  return triggers;
}

}  // namespace

FaultChoice read_faults(const RunPlan& plan, const FaultScene& scene) {
  check_tables(plan);
  FaultChoice choice;
  choice.place = place_of_faults(plan);
  choice.triggers = read_triggers(plan, scene);
  choice.spared = scene.spared;
  choice.is_scripted = is_scripted(plan);
  if (choice.is_scripted) {
    for (const std::string& word : plan.faults) {
      if (!strings::is_among(word, fault_words())) selected_by(word, plan);  // refuses it
    }
    choice.script = read_script(plan, scene);
  } else if (strings::is_among(std::string(swarm), plan.faults)) {
    choice.swarm = read_swarm_options(plan, scene);
  } else if (!plan.faults.empty()) {
    choice.streams = read_families(plan, scene);
    choice.long_faults = plan_long_faults(plan, scene, choice.streams);
    if (auto partition = plan_long_partition(plan, scene, choice.streams); !partition.empty()) {
      choice.long_faults = std::move(partition);
      for (FaultStreamOptions& stream : choice.streams) stream.opening.reset();  // it replaces that
    }
  }
  return choice;
}

}  // namespace faultrig
