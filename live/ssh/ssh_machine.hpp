// Controls one remote host and its node through the host's agent. The cluster decides which host
// handles which link.
//
// A disposable host can be reset (power_off), and has no agent until it has booted. Requests made
// meanwhile are saved and sent when the agent is back, together with the faults that were active
// before, since links and clocks are expected to stay as they were set.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"
#include "live/agent/agent_caller.hpp"
#include "live/agent/agent_links.hpp"
#include "live/ssh/deployment.hpp"
#include "live/ssh/hosts.hpp"
#include "live/trace_tail.hpp"

namespace faultrig::live {

// What is needed to install and start the agent of one host.
struct AgentTask {
  std::string node;
  SshHost host;
  std::string folder;                                                 // the run's folder there
  std::string table;                                                  // in nftables
  std::vector<std::pair<std::filesystem::path, std::string>> upload;  // local file, remote path
  std::filesystem::path agent;                                        // the local executable
  std::vector<FollowedFile> follow;
  std::vector<std::string> units = {};  // the running systemd units that make up the node, if any
};

// An agent that is uploaded, started and called over one ssh session (remote_agent.cpp).
class RemoteAgent final : public AgentCaller {
 public:
  // Starts deploying the agent in the background; wait_until_up reports the result.
  explicit RemoteAgent(const AgentTask& task);
};

class SshMachine {
 public:
  // Starts deploying the agent in the background. `trace` is the local copy of the node's trace.
  SshMachine(Deployment deployment, const std::filesystem::path& trace, const AgentTask& task);

  const Deployment& deployment() const { return deployment_; }
  const NodeName& node() const { return deployment_.node; }
  // Returns what the agent reported about its host when it started, such as its kernel and boot id.
  const HelloAnswer& facts() const { return facts_; }
  const std::string& where() const { return agent_->where(); }
  void begin_end() { agent_->begin_end(); }  // starts the agent's shutdown without waiting

  // Waits until the agent has started, and stores its description of the host. This and the
  // functions below throw EnvironmentError if the agent refuses or the host is lost.
  void wait_until_up();
  // Sends the agent the cluster's layout, and keeps it to send again after a reset. The result says
  // which faults the host does not support.
  SetUpAnswer set_up(SetUpRequest request);

  // Starts the node's program. If the host is booting, the start is deferred until it is back.
  void start();
  // Sends `kill`, `pause` or `resume`, and returns the number of processes affected.
  int order(AgentVerb verb);
  NodeStatus status();
  // Pauses the node and resets its host, unless that is still booting. Lost writes are not counted.
  PowerLoss power_off();
  // If the node was started while its host was booting, waits until the host is back.
  void await_started();

  // Starts asking the tested system to add or remove this node, and defers that while the host
  // boots. Poll `members_answer` for the result.
  void tell_members(MemberChange change);
  // Polls the membership change, after starting it if it was deferred. Returns the system's
  // response once it has accepted, and nothing before. Throws EnvironmentError if the change
  // failed.
  std::optional<std::string> members_answer();

  // Applies a clock fault, and keeps the setting to apply it again after the host has rebooted.
  void set_clock(const ClockSetting& setting);
  // Returns the offset of the node's clock from the true time, or zero while the host boots.
  std::chrono::nanoseconds clock_offset();

  // Appends the trace events that have arrived since the last call.
  void new_trace(std::vector<TraceEvent>& events);
  // Returns notes for the run's report, without the agent's own if the host is lost.
  std::vector<std::string> remarks();

  LinkAgent links{[this] { return is_there() ? agent_.get() : nullptr; }};

 private:
  bool is_there();  // false while the host boots; restores its state once it is back
  // Sets up the new agent after a reset, restores link and clock faults, and performs a deferred
  // start.
  void come_back();
  void start_program();
  // Returns the last clock setting, with the effect of its drift or freeze since then added to the
  // offset.
  ClockSetting clock_now() const;

  Deployment deployment_;
  TraceTail trace_;
  HelloAnswer facts_;
  std::unique_ptr<RemoteAgent> agent_;
  SetUpRequest set_up_;

  std::optional<MemberChange> told_;                 // deferred until the host has booted
  std::chrono::steady_clock::time_point next_look_;  // when to poll for that change's result
  ClockSetting clock_;
  std::chrono::steady_clock::time_point clock_set_;

  bool is_off_ = false;       // the host was reset and is not back yet
  bool is_to_start_ = false;  // start the node when the host is back
  std::chrono::steady_clock::time_point reset_at_;
  int resets_ = 0;
  std::string first_boot_;
  std::chrono::duration<double> longest_boot_{};
};

}  // namespace faultrig::live
