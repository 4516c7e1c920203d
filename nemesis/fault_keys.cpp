#include "nemesis/fault_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/plan_values.hpp"
#include "nemesis/schedule.hpp"
#include "nemesis/triggers.hpp"

namespace faultrig::declared {
namespace {

std::string_view parameter_summary(std::string_view name) {
  static const std::map<std::string_view, std::string_view> summaries = {
      {"step_ms", "The time between two nodes in `restart`."},
      {"percent", "How likely `stall` is to hold up a thread at a system call."},
      {"max_ms", "The longest time for which `stall` holds it up."},
      {"delay_ms", "The delay of a packet."},
      {"jitter_ms", "How much that delay varies."},
      {"loss_percent", "The share of packets or replies that are lost."},
      {"duplicate_percent", "The share of packets that are duplicated."},
      {"reorder_percent", "The share of packets that are reordered."},
      {"corrupt_percent", "The share of packets that have a bit flipped."},
      {"rate_kbit", "The bandwidth of a link, in kbit/s."},
      {"offset_ms", "How far a clock jumps; a negative number sets it back."},
      {"drift_ppm", "How much too fast a clock runs, in parts per million."},
      {"period_ms", "The time between the jumps of `clock-strobe`."},
      {"sync_delay_ms", "The delay of each sync under `disk-slow`."},
      {"bits", "How many bits `disk-flip` flips."}};
  const auto found = summaries.find(name);
  return found == summaries.end() ? "" : found->second;
}

Keys parameter_keys(const FaultDescription& fault) {
  Keys keys;
  for (const FaultParameter& parameter : fault.parameters) {
    const Key key = integer(parameter.name, parameter.fallback, parameter.low, parameter.high,
                            parameter_summary(parameter.name));
    keys.push_back(parameter.always_drawn ? key.default_is("random") : key);
  }
  return keys;
}

// A parameter that several kinds have may have no single default.
Keys merged_parameters(const Keys& parameters) {
  Keys keys = merged(parameters);
  for (Key& key : keys) {
    if (key.default_value.is_nil()) key.default_text = "depends on the kind";
  }
  return keys;
}

Keys timing_keys() {
  constexpr std::int64_t hour_in_ms = 3'600'000;
  const FaultStreamOptions stream;
  return {integer("first_ms", stream.first.count(), 0, hour_in_ms,
                  "The mean time before the first fault."),
          integer("interval_ms", stream.interval.count(), 0, hour_in_ms,
                  "The mean time between faults; with it, they do not wait for recovery."),
          integer("duration_ms", stream.duration.count(), 1, hour_in_ms,
                  "The mean length of a fault.")};
}

Key trigger_key() {
  return text("trigger", "", "What a fault waits for: `leader`, an event's name or `log:REGEX`.");
}

Keys trigger_keys() {
  return {trigger_key(), integer("trigger_timeout_ms", Trigger().timeout.count(), 0, day_in_ms,
                                 "When a random fault is injected without its trigger.")};
}

Key targets_key() {
  return texts("targets", "The nodes or roles concerned, such as `n1` or `leader`.");
}

Key links_key() { return texts("links", "The directed links concerned, such as `n1 -> n2`."); }

Key action_key() {
  return text("action", "", "The action that `operator` runs.").default_is("random");
}

Key family_table(const std::string& name) {
  Keys parameters;
  for (const FaultDescription& fault : fault_catalog()) {
    if (fault.family_name() == name) parameters = joined({parameters, parameter_keys(fault)});
  }
  Keys keys =
      joined({merged_parameters(parameters), timing_keys(), {targets_key()}, trigger_keys()});
  const auto family = fault_family_from(name);
  if (family == FaultFamily::maintenance) keys.push_back(action_key());
  if (family == FaultFamily::link) keys.push_back(links_key());
  if (family == FaultFamily::disk) {
    keys.push_back(texts("files", "Patterns of the files to damage, such as `*.blk`.")
                       .default_is("all but configuration"));
  }
  return table(name, fmt::format("Options of the `{}` faults.", name), std::move(keys));
}

Key step_table(const FaultDescription& fault) {
  Keys keys = joined(
      {parameter_keys(fault),
       {integer("at_ms", 0, 0, day_in_ms, "When the step begins, from the start of the load."),
        shared_text("fault", "fault_name", "The kind of fault to inject."),
        integer("for_ms", 2'000, 0, day_in_ms, "How long the fault lasts."), targets_key(),
        trigger_key()}});
  const bool lists_links = fault.isolation == Isolation::as_listed;
  if (lists_links || fault.family == FaultFamily::link) keys.push_back(links_key());
  if (lists_links) keys.push_back(text("note", "", "How reports describe a `partition-cut`."));
  if (fault.subject == FaultSubject::actions) keys.push_back(action_key());
  if (fault.subject == FaultSubject::crash_points) {
    keys.push_back(texts("sites", "The sites at which `crash-point` kills a node, once each."));
  }
  return table(fault.name, "", std::move(keys));
}

}  // namespace

const Key& nemesis_options() {
  static const Key key = table(
      "nemesis", "Which faults to inject, and when.",
      joined(
          {timing_keys(),
           {boolean("keep_majority", true, "Whether random faults leave a connected majority."),
            boolean("require_all", true,
                    "Whether a run is extended, or else unknown, until each family took effect."),
            boolean("keep_service", false,
                    "Whether faults with an `interval_ms` wait while clients are hardly served."),
            boolean("membership_works", false,
                    "Whether `[membership]` has worked in other runs, so that even the first "
                    "change of this run must complete."),
            boolean("generated", false,
                    "Whether faultrig wrote the script, as in a search. Existing data and mistakes "
                    "in the setup are then handled as under random faults."),
            boolean("scripted", false, "Disables random faults even if the script is empty.")},
           trigger_keys()}));
  return key;
}

const Key& fault_families() {
  static const Key key = [] {
    Keys families;
    for (const std::string& name : faultrig::fault_families())
      families.push_back(family_table(name));
    families.push_back(
        table(swarm_word, "Options of a swarm, whose seed chooses the faults.",
              joined({timing_keys(),
                      {list("allow", "Kinds that a swarm omits unless they are listed here.",
                            shared_text("", "fault_name", ""))}})));
    return table("nemesis", "", std::move(families));
  }();
  return key;
}

const Key& fault_step(std::string_view kind) {
  static const Key all = [] {
    Keys steps;
    for (const FaultDescription& fault : fault_catalog()) steps.push_back(step_table(fault));
    return table("nemesis.script", "", std::move(steps));
  }();
  return all.at(kind);
}

const Key& wait_step() {
  static const Key key = table(
      "nemesis.script", "",
      {integer("at_ms", 0, 1, day_in_ms, "When the script's clock stops to wait."),
       text("wait", "", "What to wait for: `leader`, `success`, `messages` or an event's name."),
       integer("since_ms", no_default, 0, day_in_ms, "The script time from which a wait counts.")
           .default_is("the previous wait"),
       integer("timeout_ms", 10'000, 0, day_in_ms, "When a wait ends the script with a warning."),
       integer("count", 1, 1, 1'000'000, "How often the awaited event must happen."),
       text("required_by", "",
            "A property that a wait's timeout violates, making the run invalid."),
       targets_key(), links_key()});
  return key;
}

Key nemesis() {
  Keys step = fault_step("kill-one").parts;
  step = joined({step, wait_step().parts});
  for (const FaultDescription& fault : fault_catalog()) {
    step = joined({step, fault_step(fault.name).parts});
  }
  step = merged(step);
  for (Key& key : step) {
    if (parameter_summary(key.name).empty() || !key.default_value.is_nil()) continue;
    key.default_text = "depends on the kind";
  }
  const Key faults = list("faults", "The families or kinds of fault to inject (`--faults`).",
                          shared_text("", "fault_name", ""));
  return table(
      "nemesis", nemesis_options().summary,
      joined({{faults},
              nemesis_options().parts,
              fault_families().parts,
              {tables("script", "Fixed faults and waits, in place of random faults.", step)}}));
}

}  // namespace faultrig::declared
