#include "nemesis/triggers.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "harness/backend_traits.hpp"
#include "harness/plan/log_expression.hpp"
#include "nemesis/fault_keys.hpp"

namespace faultrig {
namespace {

constexpr std::string_view leader_trigger = "leader";

void check_log_trigger(const Options& options, const std::string& name, const FaultScene& scene) {
  if (traits_of(scene.backend).is_simulated) {
    throw options.error("trigger", "simulated nodes have no log for a `log:` trigger",
                        "name an event of their trace, or use `--backend local`");
  }
  try {
    [[maybe_unused]] const LogExpression compiles(name.substr(log_trigger_prefix.size()));
  } catch (const std::invalid_argument& error) {
    throw options.error("trigger", fmt::format("trigger `{}` is not a valid regular expression: {}",
                                               name, error.what()));
  }
}

}  // namespace

Trigger read_trigger(const Options& options, const Trigger& fallback, const FaultScene& scene) {
  using std::chrono::milliseconds;
  const Key& timeout = declared::nemesis_options().at("trigger_timeout_ms");
  Trigger trigger{options.text("trigger", fallback.name),
                  milliseconds(timeout.integer(options, fallback.timeout.count()))};
  if (!options.has("trigger")) return trigger;
  if (trigger.name == leader_trigger && !scene.knows_leader) {
    throw options.error("trigger", "trigger `leader` needs a way to identify the leader",
                        "add roles.leader_log to the manifest");
  }
  if (trigger.name.starts_with(log_trigger_prefix)) check_log_trigger(options, trigger.name, scene);
  return trigger;
}

void TriggerLog::watch(const Trigger& trigger) {
  if (!trigger.name.empty()) firings_.try_emplace(trigger.name);
}

std::vector<std::string> TriggerLog::names() const {
  std::vector<std::string> all;
  all.reserve(firings_.size());
  for (const auto& entry : firings_) all.push_back(entry.first);
  return all;
}

void TriggerLog::observe(const TraceEvent& event, const std::string& leader_event) {
  for (auto& [name, firings] : firings_) {
    if (event.event != (name == leader_trigger ? leader_event : name)) continue;
    ++firings.count;
    firings.node = event.node;
  }
}

}  // namespace faultrig
