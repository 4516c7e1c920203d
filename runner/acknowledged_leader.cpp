#include "runner/acknowledged_leader.hpp"

#include <algorithm>
#include <utility>

namespace faultrig {

bool follows_primary(const TargetManifest& manifest, const RunPlan& plan) {
  Options client = manifest.client;
  client.take(plan.client_options);
  const auto is_on = [&](const char* name) {
    return client.has(name) && client.entries().at(name).value != Value(false);
  };
  return !client.has("command") && (is_on("primary") || is_on("cluster") || is_on("sentinel"));
}

RunHooks AcknowledgedLeader::attach(RunParts& parts) {
  parts_ = &parts;
  return {.on_event = true};
}

void AcknowledgedLeader::on_event(const Event& event) {
  if (event.node.empty()) return;
  if (event.type == EventType::invoke) {
    const Invocation invocation{0, event.process, event.f, event.key, event.value, event.node};
    if (!parts_->codec.is_idempotent(invocation)) writing_.insert(event.process);
    return;
  }
  if (writing_.erase(event.process) == 0) return;
  if (!note_write(event.node, event.type == EventType::ok, !parts_->injector.records().empty()))
    return;
  parts_->observers.on_trace({event.node, told_leader_event,
                              Value::map({{"term", ++changes_}, {guessed_term, Value(true)}})});
}

bool AcknowledgedLeader::note_write(const NodeName& node, bool is_acknowledged,
                                    bool has_had_faults) {
  constexpr int min_streak = 3;
  last_outcomes_[node] = is_acknowledged;
  if (!is_acknowledged) return false;
  if (node != writer_) {
    if (!has_had_faults && !previous_writer_.empty()) has_many_writers_ = true;
    previous_writer_ = std::exchange(writer_, node);
    streak_ = 0;
  }
  streak_ = std::min(streak_ + 1, min_streak);
  if (has_many_writers_ || streak_ < min_streak || node == leader_) return false;
  const auto writers =
      std::ranges::count_if(last_outcomes_, [](const auto& one) { return one.second; });
  if (needs_refusals_ && (writers > 1 || last_outcomes_.size() == 1)) return false;
  leader_ = node;
  return true;
}

}  // namespace faultrig
