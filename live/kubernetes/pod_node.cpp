#include "live/kubernetes/pod_node.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/history/json.hpp"
#include "live/agent/pod_programs.hpp"

namespace faultrig::live {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds pod_news_interval{100};  // each request passes through the API server
constexpr milliseconds signal_request_timeout{10'000};
constexpr int max_agent_starts = 3;  // a new pod may vanish while its agent starts
constexpr std::size_t max_listed_outages = 8;

class PodAgentStream final : public AgentStream {
 public:
  PodAgentStream(AgentPods& agent_pods, PodFacts pod)
      : agent_pods_(agent_pods), pod_(std::move(pod)) {}

  void bring_up() override {
    const AgentPodPlan& plan = agent_pods_.plan();
    const std::string logs =
        fmt::format("{}/{}_{}_{}", agent_pod_logs, plan.kubectl.name_space, pod_.name, pod_.uid);
    stream_.emplace(plan.kubectl,
                    agent_invocation(agent_pods_.on(pod_.host),
                                     {"pod", pod_.uid, logs, "faultrig_" + plan.run}),
                    "the agent of pod " + pod_.name);
  }
  void write(std::string_view bytes, milliseconds timeout) override {
    stream_->write(bytes, timeout);
  }
  std::string read(milliseconds timeout) override { return stream_->read(timeout); }

 private:
  AgentPods& agent_pods_;
  const PodFacts pod_;
  std::optional<KubectlStream> stream_;
};

constexpr std::chrono::milliseconds exit_log_delay{500};
// The supervisor explains an exit within two seconds.
constexpr std::chrono::milliseconds exit_display_time{2'500};

// kubelet sends SIGTERM after a failed probe, and SIGKILL after the grace period.
bool looks_like_probe_failure(const ContainerFacts& container, const ContainerExit& exit) {
  return container.has_liveness_probe && exit.reason != "OOMKilled" &&
         (exit.code == 0 || exit.code == 137 || exit.code == 143);
}

}  // namespace

PodNode::PodNode(NodeName name, const PodFacts& pod, AgentPods& agent_pods,
                 std::filesystem::path log)
    : name_(std::move(name)),
      agent_pods_(agent_pods),
      log_(std::move(log)),
      first_uid_(pod.uid),
      pod_(pod) {
  exits_.observe(pod_, true, steady_clock::now());
  start_agent();
}

void PodNode::begin_end() {
  if (agent_) agent_->begin_end();
}

void PodNode::start_agent() {
  agent_address_ = pod_.address;
  agent_ = std::make_unique<AgentCaller>(
      fmt::format("pod {} (node {})", pod_.name, name_), std::vector<FollowedFile>{{"log", log_}},
      [this, pod = pod_] { return std::make_unique<PodAgentStream>(agent_pods_, pod); },
      ResetPlan{}, pod_news_interval);
}

// The agent keeps the old pod's network namespace alive, so its counters can still be read.
void PodNode::drop_agent() {
  if (!agent_) return;
  links.save_counters();
  agent_->begin_end();
  old_agent_ = std::move(agent_);
  is_attached_ = is_paused_ = false;
}

void PodNode::update(const PodEvent& event) {
  if (event.pod.uid != pod_.uid) {
    drop_agent();
    exits_.forget_pod();
    is_being_deleted = false;
    failed_starts_ = 0;
  }
  pod_ = event.pod;
  is_gone_ = event.is_deleted;
  pod_.is_terminating = pod_.is_terminating || is_gone_;
  if (pod_.is_terminating) note_outage("deletion");
  if (is_gone_ || (!pod_.address.empty() && pod_.address != agent_address_)) drop_agent();
  exits_.observe(pod_, false, steady_clock::now());
}

bool PodNode::has_greeted() {
  try {
    return agent_ && agent_->is_up();
  } catch (const EnvironmentError&) {
    if (!was_attached_ || (!pod_.is_terminating && ++failed_starts_ >= max_agent_starts)) throw;
    agent_.reset();
    return false;
  }
}

void PodNode::tend(PodView view, const std::vector<std::string>& commands) {
  const auto now = steady_clock::now();
  exits_.observe(pod_, false, now);
  if (!agent_ && !pod_.is_terminating && !pod_.address.empty() && !pod_.uses_host_network) {
    start_agent();
  }
  if (!is_attached_ && !has_greeted()) return;
  if (!is_attached_) no_filter = agent_->wait_until_up().no_filter;
  agent_->status();  // throws if the agent is lost
  view.links.cuts_links = no_filter.empty();
  view.logs = exits_.readable_logs();
  view.skips_old_logs = pod_.uid == first_uid_;
  if (!is_attached_) {
    attach(view, commands);
  } else if (to_message(view) != sent_view_) {
    agent_->ask(sent_view_ = to_message(view));
  }
  if (outage_ && is_running()) {
    const std::chrono::duration<double> length = now - outage_->second;
    outage_seconds_[outage_->first].push_back(length.count());
    outage_.reset();
  }
}

void PodNode::attach(const PodView& view, const std::vector<std::string>& commands) {
  no_packet = from_message<SetUpAnswer>(agent_->ask(sent_view_ = to_message(view))).no_packet;
  links.restore(*agent_);
  if (!commands.empty()) agent_->ask(to_message(StartRequest{commands, {}, "", {}}));
  if (!was_attached_) has_logs_ = agent_->ask({AgentVerb::remarks}).number != 0;
  is_attached_ = was_attached_ = true;
}

// The status of a container that we killed says "running" for another second or so.
bool PodNode::is_running() const {
  return is_attached_ && !pod_.is_terminating &&
         std::ranges::all_of(pod_.containers, [&](const ContainerFacts& container) {
           return container.is_running && !exits_.was_killed(container.id);
         });
}

void PodNode::note_outage(const char* cause) {
  if (!outage_) outage_.emplace(cause, steady_clock::now());
}

int PodNode::kill() {
  const AgentMessage answer =
      is_attached_ ? agent_->ask({AgentVerb::kill}, signal_request_timeout) : AgentMessage{};
  exits_.note_kill(answer.texts, steady_clock::now());
  if (answer.number > 0) note_outage("kill");
  is_paused_ = false;
  return static_cast<int>(answer.number);
}

int PodNode::pause() {
  if (!is_attached_) return 0;
  is_paused_ = true;
  return static_cast<int>(agent_->ask({AgentVerb::pause}, signal_request_timeout).number);
}

int PodNode::resume() {
  if (!is_attached_) return 0;
  const AgentMessage answer = agent_->ask({AgentVerb::resume}, signal_request_timeout);
  is_paused_ = false;
  return static_cast<int>(answer.number);
}

// The nemesis and the supervisor expect a killed node to stay down until they start it, whatever
// kubelet has done in the meantime. The remarks say how long it really was down.
NodeStatus PodNode::status() {
  if (std::optional<std::string> how = exits_.show(steady_clock::now())) {
    return {NodeState::exited, std::move(*how)};
  }
  if (exits_.is_held() || !is_running()) return {NodeState::stopped, ""};
  return {is_paused_ ? NodeState::paused : NodeState::running, ""};
}

std::vector<std::string> PodNode::remarks() {
  const std::string who = fmt::format("{} (pod {})", name_, pod_.name);
  std::vector<std::string> all;
  for (auto [cause, seconds] : outage_seconds_) {
    const std::size_t count = seconds.size();
    const double longest = std::ranges::max(seconds);
    seconds.resize(std::min(count, max_listed_outages));
    all.push_back(fmt::format("Kubernetes kept {} down for {:.1f} s after its {}{}{}", who,
                              fmt::join(seconds, " s and "), cause, count == 1 ? "" : "s",
                              count > seconds.size()
                                  ? fmt::format(", and {} more times; the longest was {:.1f} s",
                                                count - seconds.size(), longest)
                                  : ""));
  }
  if (outage_) {
    all.push_back(fmt::format("{} was still down after a {} when the run ended{}", who,
                              outage_->first, pod_.obstacle.empty() ? "" : ": " + pod_.obstacle));
  }
  if (const int count = exits_.probe_restarts(); count > 0) {
    all.push_back(fmt::format(
        "kubelet restarted a container of {} {} time{}, apparently after a failed liveness probe; "
        "that does not count as a crash",
        who, count, count == 1 ? "" : "s"));
  }
  if (!has_logs_) {
    all.push_back(
        fmt::format("the logs of {} were not checked: its Kubernetes node does not keep "
                    "them in {}",
                    who, agent_pod_logs));
  }
  if (pod_.has_ipv6) {
    all.push_back(fmt::format("{} also has an IPv6 address, which partitions do not cut", who));
  }
  return all;
}

void ContainerExits::observe(const PodFacts& pod, bool is_initial, Moment now) {
  if (shown_since_ && now > *shown_since_ + exit_display_time) finish_showing(now);
  for (const ContainerFacts& container : pod.containers) {
    for (const ContainerExit& exit : container.exits) {
      const bool is_new = seen_.insert(exit.id).second;
      if (!is_new || is_initial || pod.is_terminating || was_killed(exit.id)) continue;
      if (looks_like_probe_failure(container, exit)) {
        ++probe_restarts_;
        continue;
      }
      if (pending_.empty()) waiting_since_ = now;
      pending_.push_back({container.name, exit});
    }
    const auto first = std::ranges::find(pending_, container.name, &Pending::container);
    std::int64_t& readable =
        logs_.try_emplace(container.name, is_initial ? container.restarts : 0).first->second;
    if (is_held_) continue;
    readable = first == pending_.end() ? container.restarts
                                       : std::min(container.restarts, first->exit.restart);
  }
}

void ContainerExits::note_kill(const std::vector<std::string>& groups, Moment now) {
  finish_showing(now);
  killed_groups_.insert(killed_groups_.end(), groups.begin(), groups.end());
  is_held_ = true;
}

void ContainerExits::release(Moment now) {
  finish_showing(now);
  is_held_ = false;
  waiting_since_ = now;
}

bool ContainerExits::was_killed(const std::string& container_id) const {
  return !container_id.empty() && std::ranges::any_of(killed_groups_, [&](const std::string& text) {
    return text.find(container_id) != std::string::npos;
  });
}

std::optional<std::string> ContainerExits::show(Moment now) {
  if (is_held_ || pending_.empty() || now < waiting_since_ + exit_log_delay) return std::nullopt;
  if (!shown_since_) shown_since_ = now;
  const ContainerExit& exit = pending_.front().exit;
  return fmt::format("exit {}{}", exit.code, exit.reason == "OOMKilled" ? " (OOMKilled)" : "");
}

void ContainerExits::finish_showing(Moment now) {
  if (!shown_since_) return;
  pending_.pop_front();
  shown_since_.reset();
  waiting_since_ = now;
}

int PodActions::begin(const std::string& name, PodNode& node) {
  const int id = ++last_id_;
  std::vector<PodNode*> targets;
  std::string refusal = id_ == 0 ? "" : fmt::format("the previous {} has not finished", name_);
  for (const auto& one : nodes_) {
    if (name == rolling_restart_action || one.get() == &node) targets.push_back(one.get());
    if (!refusal.empty()) continue;
    if (one->is_away()) refusal = fmt::format("pod {} is still being replaced", one->pod().name);
    if (one->pod().owner_uid.empty()) {
      refusal = fmt::format("pod {} has no controller that would replace it", one->pod().name);
    }
  }
  if (!refusal.empty()) {
    results_[id] = {false, "not started, because " + refusal};
    return id;
  }
  id_ = id;
  name_ = name;
  remaining_ = std::move(targets);
  victim_ = {};
  remaining_.back()->is_being_deleted = true;
  return id;
}

std::optional<ActionResult> PodActions::result(int id) const {
  const auto found = results_.find(id);
  return found == results_.end() ? std::nullopt : std::optional(found->second);
}

void PodActions::cancel(int id) {
  if (id != id_) return;
  remaining_ = {remaining_.back()};
  if (call_) return;
  if (victim_.uid.empty()) remaining_.back()->is_being_deleted = false;
  finish(false, "cancelled");
}

void PodActions::tend() {
  if (id_ == 0) return;
  if (victim_.uid.empty()) return request_deletion();
  if (call_) {
    const std::optional<KubectlResult> result = call_->poll();
    if (!result) return;
    call_.reset();
    if (!result->has_succeeded) {
      remaining_.back()->is_being_deleted = false;
      const bool is_budget = result->errors.find("disruption budget") != std::string::npos;
      return finish(false, is_budget ? fmt::format("a PodDisruptionBudget refused to evict pod {}",
                                                   victim_.name)
                                     : result->errors);
    }
  }
  await_replacement();
}

void PodActions::request_deletion() {
  victim_ = remaining_.back()->pod();
  if (name_ != evict_pod_action) {
    const std::vector<std::string> deletion = {"delete", "pod", victim_.name, "--wait=false"};
    call_.emplace(kubectl_, deletion);
    return;
  }
  const std::vector<std::string> eviction = {
      "create", "--raw", fmt::format("{}/{}/eviction", kubectl_.pods_path(), victim_.name),
      "--filename=-"};
  call_.emplace(kubectl_, eviction,
                to_json(Value::map({{"apiVersion", "policy/v1"},
                                    {"kind", "Eviction"},
                                    {"metadata", Value::map({{"name", victim_.name}})}})));
}

void PodActions::await_replacement() {
  const PodFacts& pod = remaining_.back()->pod();
  const bool is_replaced = pod.uid != victim_.uid;
  if (name_ != rolling_restart_action) {
    if (!is_replaced && !pod.is_terminating) return;
    const bool is_gone = is_replaced || remaining_.back()->is_gone();
    return finish(true, fmt::format("pod {} at {} {} {}", victim_.name, victim_.address,
                                    is_gone ? "was" : "is being",
                                    name_ == evict_pod_action ? "evicted" : "deleted"));
  }
  if (!is_replaced || !pod.is_ready || remaining_.back()->is_away()) return;
  remaining_.pop_back();
  if (remaining_.empty()) {
    return finish(true, fmt::format("all {} pods were replaced in turn", nodes_.size()));
  }
  victim_ = {};
  remaining_.back()->is_being_deleted = true;
}

void PodActions::finish(bool has_succeeded, std::string output) {
  results_[std::exchange(id_, 0)] = {has_succeeded, std::move(output)};
  remaining_.clear();
}

}  // namespace faultrig::live
