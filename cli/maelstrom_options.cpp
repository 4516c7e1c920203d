#include "cli/maelstrom_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <vector>

#include "experiment/challenges.hpp"
#include "experiment/service_limits.hpp"
#include "harness/errors.hpp"
#include "harness/node/maelstrom_services.hpp"
#include "runner/bundled.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

using Settings = std::vector<std::pair<std::string, Value>>;

struct Word {
  std::string theirs;
  std::string ours;
  Settings settings = {};     // options of the workload
  Settings of_programs = {};  // the same where there is no manifest
  const char* topology = "";  // that programs are told
};

const std::vector<Word>& words() {
  // There as many reads as updates are sent, which decides how many messages there are for each.
  static const Settings even = {{"add_weight", 1}, {"read_weight", 1}};
  static const std::vector<Word> all = {
      {"broadcast", "set", {{"bodies", "broadcast"}}, even, "grid"},
      {"g-set", "set", {{"bodies", "g-set"}}, even},
      {"g-counter", "counter", {{"negative", false}}, even},
      {"pn-counter", "counter", {{"negative", true}}, even},
      {"unique-ids", "unique_ids"},
      {"lin-kv", "register"},
      {"txn-list-append", "append"},
      {"txn-rw-register", "txn"},
      {"kafka",
       "kafka",
       {},
       {{"send_weight", 3},
        {"poll_weight", 3},
        {"commit_weight", 1},
        {"several_logs", true},
        {"writes_per_log", 16}}},
  };
  return all;
}

void set_where_silent(Options& options, const Settings& settings) {
  for (const auto& [name, value] : settings) {
    if (!options.has(name)) options.set(name, value);
  }
}

// The program and its arguments are one target from here on.
void take_arguments(RunFlags& flags) {
  const bool is_bundled = std::ranges::count(bundled_targets(), flags.target) > 0;
  const bool is_other = flags.target.empty() || names_manifest(flags.target) || is_bundled;
  if (flags.arguments.empty()) {
    if (!is_other && names_program(flags.target) && flags.target.find(' ') == std::string::npos) {
      flags.target = target_of_program(flags.target, {});
    }
    return;
  }
  if (is_other) {
    throw UsageError(fmt::format("unexpected argument `{}`", flags.arguments.front()),
                     "see `faultrig run --help`");
  }
  flags.target = target_of_program(flags.target, std::exchange(flags.arguments, {}));
}

void take_topology(RunFlags& flags) {
  if (!flags.topology) return;
  flags.settings.insert(flags.settings.begin(), "target.topology=" + *flags.topology);
  flags.topology.reset();
}

}  // namespace

void understand_maelstrom(RunFlags& flags) {
  take_arguments(flags);
  take_topology(flags);
  apply_challenge(flags);
  if (!names_program(flags.target)) return;
  // Maelstrom injects no fault by default. Most such programs keep their state in memory, so a
  // search gets only partitions.
  const bool is_asked = flags.faults || !flags.plan.empty() ||
                        std::ranges::any_of(flags.settings, [](const std::string& setting) {
                          return setting.starts_with("nemesis.");
                        });
  if (!is_asked) flags.faults = flags.search ? "partition" : "none";
  // Many send everything they know to everybody: at our usual rate they choke on a busy machine,
  // and a slow cluster looks like one that loses data.
  if (flags.plan.empty()) flags.fields.try_emplace("--rate", "100");
}

void translate_maelstrom_workload(RunPlan& plan) {
  const bool is_program = names_program(plan.target);
  if (is_program && plan.target_options.has("topology")) {
    const std::string asked = plan.target_options.text("topology", "");
    if (!asked.empty() && topology_of(asked, {}).is_nil()) {
      throw plan.target_options.error("topology", fmt::format("unknown topology `{}`", asked),
                                      did_you_mean(asked, topology_names()));
    }
  }
  const auto word = std::ranges::find(words(), plan.workload, &Word::theirs);
  if (word == words().end() || find_workload(word->ours) == nullptr) return;
  plan.workload = word->ours;
  set_where_silent(plan.workload_options, word->settings);
  if (!is_program) return;
  set_where_silent(plan.workload_options, word->of_programs);
  if (*word->topology != '\0')
    set_where_silent(plan.target_options, {{"topology", word->topology}});
}

std::string flag_for(const std::string& maelstrom_flag) {
  struct Flag {
    std::string_view theirs, ours;
  };
  constexpr Flag flags[] = {
      {"--node-count", "did you mean `--nodes`?"},
      {"--time-limit", "did you mean `--duration`? It takes a unit: --duration 20s"},
      {"--nemesis", "did you mean `--faults`? As in --faults partition"},
      {"--nemesis-interval",
       "did you mean `--set nemesis.interval_ms`? As in --set nemesis.interval_ms=10000"},
      {"--bin", "give the program as an argument: faultrig run ./solution"},
      {"--concurrency", "did you mean `--clients`? It takes the total number of clients"},
      {"--consistency-models", "did you mean `--consistency`?"},
      {"--max-writes-per-key",
       "did you mean `--set workload.writes_per_log`? As in --set workload.writes_per_log=16"},
      {"--key-count", "did you mean `--set workload.keys`? As in --set workload.keys=10"},
      {"--latency-dist", "only a constant latency is supported; set it with --latency"},
      {"--log-stderr",
       "each node's standard error is always saved in runs/latest/nodes/NAME/log.txt"},
      {"--log-net-send", "runs/latest/report.html shows the messages behind an anomaly"},
      {"--log-net-recv", "runs/latest/report.html shows the messages behind an anomaly"},
  };
  const auto* const found = std::ranges::find(flags, maelstrom_flag, &Flag::theirs);
  return found == std::end(flags) ? "" : std::string(found->ours);
}

void apply_challenge(RunFlags& flags) {
  const auto named = flags.fields.find("--challenge");
  if (named == flags.fields.end()) return;
  const Challenge& challenge = challenge_named(named->second, {});
  const auto set = [&](const char* flag, const std::string& value) {
    flags.fields.try_emplace(flag, value);
  };
  set("--workload", std::string(challenge.workload));
  set("--nodes", fmt::format("{}", challenge.nodes));
  set("--clients", fmt::format("{}", challenge.clients));
  set("--duration", fmt::format("{}s", challenge.seconds));
  set("--rate", fmt::format("{}", challenge.rate));
  set("--timeout", "5s");
  if (challenge.latency_ms > 0) set("--latency", fmt::format("{}ms", challenge.latency_ms));
  if (!challenge.availability.empty()) {
    set("--availability", std::string(challenge.availability));
  }
  if (!challenge.promise.empty()) set("--consistency", std::string(challenge.promise));
  if (!flags.faults) flags.faults = std::string(challenge.faults);
}

void check_goals(const RunPlan& plan) {
  if (!plan.challenge.empty()) challenge_named(plan.challenge, place_of(plan, "check.challenge"));
  place_of(plan, "check.limits").blame([&] { read_service_limits(plan.limits); });
  if (plan.availability.empty() || parse_availability(plan.availability)) return;
  throw place_of(plan, "check.availability")
      .error(fmt::format("availability `{}`", plan.availability),
             "write total, or a number from 0 to 1");
}

}  // namespace faultrig
