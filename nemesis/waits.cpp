#include "nemesis/waits.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <tuple>
#include <utility>

#include "nemesis/fault_keys.hpp"
#include "nemesis/orders.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

constexpr Duration wait_poll_interval = milliseconds(1);
constexpr std::string_view for_leader = "leader", for_messages = "messages";
constexpr std::string_view for_success = "success";

milliseconds time_of_wait(const Options& step) {
  if (!step.has("at_ms")) throw step.error("at_ms", "a `wait` step needs `at_ms`");
  return declared::wait_step().at("at_ms").milliseconds(step);
}

ScriptWait read_wait(const Options& step, milliseconds previous, const FaultScene& scene) {
  ScriptWait wait;
  wait.condition = step.text("wait", "");
  const bool counts_messages = wait.condition == for_messages;
  const Key& keys = declared::wait_step();
  std::vector<std::string> known = keys.names();
  std::erase(known, counts_messages ? "targets" : "links");
  step.expect_only(known);
  if (wait.condition.empty()) {
    throw step.error("wait", "`wait` is empty",
                     "write leader, messages, success or the name of an event");
  }
  if (wait.condition == for_leader && !scene.knows_leader) {
    throw step.error("wait", "waiting for `leader` needs a way to identify the leader",
                     "add roles.leader_log to the manifest");
  }
  wait.at = time_of_wait(step);
  wait.since = step.milliseconds("since_ms", previous, milliseconds(0), wait.at - milliseconds(1));
  wait.timeout = keys.at("timeout_ms").milliseconds(step);
  wait.count = static_cast<std::uint64_t>(keys.at("count").integer(step));
  wait.required_by = step.text("required_by", "");
  wait.nodes = step.texts("targets", {});
  for (const NodeName& node : wait.nodes) {
    if (std::ranges::count(scene.nodes, node) > 0) continue;
    throw step.error("targets", fmt::format("unknown node `{}`", node),
                     did_you_mean(node, scene.nodes));
  }
  if (!counts_messages) return wait;
  if (step.texts("links", {}).empty()) {
    throw step.error("links", "waiting for `messages` needs links",
                     "name them: links = [\"n1 -> n2\"]");
  }
  for (const std::string& link : read_order("partition-cut", step, scene).links) {
    wait.links.push_back(link_from(link).value());
  }
  return wait;
}

std::string describe_wait(const ScriptWait& wait) {
  std::vector<std::string> places = wait.nodes;
  for (const Link& link : wait.links) places.push_back(to_text(link));
  std::string text = wait.condition == for_leader     ? "a new leader"
                     : wait.condition == for_messages ? "a message"
                     : wait.condition == for_success  ? "a successful operation"
                                                      : fmt::format("`{}`", wait.condition);
  if (!places.empty()) text += fmt::format(" on {}", fmt::join(places, " or "));
  return wait.count == 1 ? text : fmt::format("{}, {} times", text, wait.count);
}

}  // namespace

bool is_wait(const Options& step) { return step.has("wait"); }

bool has_waits(const RunPlan& plan) { return std::ranges::any_of(plan.fault_script, is_wait); }

std::vector<ScriptWait> read_waits(const RunPlan& plan, const FaultScene& scene) {
  std::vector<Options> steps = plan.fault_script;
  std::erase_if(steps, std::not_fn(is_wait));
  std::ranges::stable_sort(steps, {}, time_of_wait);
  std::vector<ScriptWait> waits;
  milliseconds previous{};
  for (const Options& step : steps) {
    if (!waits.empty() && waits.back().at < time_of_wait(step)) previous = waits.back().at;
    waits.push_back(read_wait(step, previous, scene));
  }
  return waits;
}

class ScriptClock::Follower final : public Generator {
 public:
  Follower(ScriptClock& clock, GeneratorPtr inner, bool is_paced)
      : clock_(clock), inner_(std::move(inner)), is_paced_(is_paced) {}

  Offer offer(const GeneratorContext& context) override {
    clock_.advance(context.now);
    const Time stop = clock_.next_checkpoint();
    const bool has_checkpoint = stop != Time::max();
    const Time end = *clock_.base_ + clock_.delay_ + clock_.length_;
    if (clock_.timed_out_ || (!is_paced_ && !has_checkpoint && context.now >= end)) {
      return Exhausted{};
    }
    Offer offer = inner_.offer(as_seen(context));
    Time* const time = time_in(offer);
    if (time != nullptr && is_paced_) *time += clock_.delay_;
    if (is_paced_ && !has_checkpoint) return offer;

    const bool is_stopped = stop <= context.now;
    const Time next_look = is_stopped ? context.now + wait_poll_interval : std::min(stop, end);
    const Time limit = is_paced_ ? stop : next_look;
    const bool is_operation = std::holds_alternative<OfferedOperation>(offer);
    if (time == nullptr || *time >= limit || (is_paced_ && is_stopped && !is_operation)) {
      return Pending{next_look};
    }
    if (is_operation) *time = std::max(*time, context.now);
    return offer;
  }
  void take() override { inner_.take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    inner_.update(as_seen(context), event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<Follower>(*this); }

 private:
  static Time* time_in(Offer& offer) {
    if (auto* operation = std::get_if<OfferedOperation>(&offer)) return &operation->time;
    auto* pending = std::get_if<Pending>(&offer);
    return pending != nullptr && pending->wake ? &*pending->wake : nullptr;
  }

  // The script's time stays just short of the next checkpoint.
  GeneratorContext as_seen(GeneratorContext context) const {
    if (is_paced_ && clock_.base_) {
      context.now = std::min(context.now, clock_.next_checkpoint() - Duration(1)) - clock_.delay_;
    }
    return context;
  }

  ScriptClock& clock_;
  GeneratorPtr inner_;
  bool is_paced_;
};

ScriptClock::ScriptClock(std::vector<ScriptWait> waits, milliseconds length, Cluster& cluster,
                         std::string leader_event)
    : waits_(std::move(waits)),
      length_(length),
      cluster_(cluster),
      leader_event_(std::move(leader_event)),
      baselines_(waits_.size()) {
  for (std::size_t i = 0; i < waits_.size(); ++i) {
    checkpoints_.push_back({waits_[i].since, true, i});
    checkpoints_.push_back({waits_[i].at, false, i});
    length_ = std::max(length_, waits_[i].at);
  }
  std::ranges::sort(checkpoints_, {}, [](const Checkpoint& one) {
    return std::tuple(one.at, one.starts_count, one.wait);
  });
}

GeneratorPtr ScriptClock::paced(GeneratorPtr generator) {
  return std::make_unique<Follower>(*this, std::move(generator), true);
}

GeneratorPtr ScriptClock::limited(GeneratorPtr generator) {
  return std::make_unique<Follower>(*this, std::move(generator), false);
}

void ScriptClock::observe(const TraceEvent& event, Time now) {
  const auto note = [&](std::string_view condition) {
    if (std::ranges::count(waits_, condition, &ScriptWait::condition) == 0) return;
    sightings_.push_back({std::string(condition), event.node, event.at.value_or(now)});
  };
  if (event.event == leader_event_) note(for_leader);
  if (event.event != for_leader && event.event != for_success) note(event.event);
}

void ScriptClock::observe(const Event& event) {
  if (event.type == EventType::ok && !event.node.empty() && next_ < checkpoints_.size()) {
    sightings_.push_back({std::string(for_success), event.node, event.time});
  }
}

std::optional<UnmetWait> ScriptClock::unmet() const {
  const auto open = std::find_if(checkpoints_.begin() + static_cast<std::ptrdiff_t>(next_),
                                 checkpoints_.end(), std::not_fn(&Checkpoint::starts_count));
  if (open == checkpoints_.end()) return std::nullopt;
  const ScriptWait& wait = waits_[open->wait];
  if (!timed_out_) {
    return UnmetWait{
        "the run ended while the script was still waiting for " + describe_wait(wait), "", {}};
  }
  return UnmetWait{
      fmt::format("the script timed out after {:.3g} s waiting for {}",
                  std::chrono::duration<double>(wait.timeout).count(), describe_wait(wait)),
      wait.required_by, *timed_out_};
}

void ScriptClock::advance(Time now) {
  if (!base_) base_ = now;
  for (; !timed_out_ && now >= next_checkpoint(); ++next_) {
    const Checkpoint& checkpoint = checkpoints_[next_];
    const ScriptWait& wait = waits_[checkpoint.wait];
    if (checkpoint.starts_count) {
      baselines_[checkpoint.wait] = {now, messages_on(wait.links)};
    } else if (is_satisfied(checkpoint.wait)) {
      delay_ += now - next_checkpoint();
    } else {
      if (now - next_checkpoint() >= wait.timeout) timed_out_ = now;
      return;
    }
  }
}

Time ScriptClock::next_checkpoint() const {
  return next_ == checkpoints_.size() ? Time::max() : *base_ + delay_ + checkpoints_[next_].at;
}

bool ScriptClock::is_satisfied(std::size_t index) const {
  const ScriptWait& wait = waits_[index];
  const Baseline& baseline = baselines_[index];
  if (wait.condition == for_messages) {
    return messages_on(wait.links) - baseline.messages >= wait.count;
  }
  const auto seen = std::ranges::count_if(sightings_, [&](const Sighting& one) {
    return one.at >= baseline.at && one.condition == wait.condition &&
           (wait.nodes.empty() || std::ranges::count(wait.nodes, one.node) > 0);
  });
  return static_cast<std::uint64_t>(seen) >= wait.count;
}

std::uint64_t ScriptClock::messages_on(const std::vector<Link>& links) const {
  std::uint64_t count = 0;
  for (const Link& link : links) count += cluster_.links().counters(link.from, link.to).entered;
  return count;
}

}  // namespace faultrig
