#include "live/kubernetes/pod_node.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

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
                    agent_invocation(agent_pods_.pod_on_host(pod_.host),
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

void PodNode::begin_shutdown() {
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

void PodNode::reconcile(PodView view, const std::vector<std::string>& commands) {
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

}  // namespace faultrig::live
