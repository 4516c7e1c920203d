// One host of a run and the node on it: its agent, what it said of itself, and what the agent is
// asked to do. Which link is whose is the cluster's.
//
// A host that is disposable can be reset (power_off). Until it has booted nobody is there to ask:
// what is ordered meanwhile is kept, and done when its agent is back, together with what was in
// force before, as links and clocks are expected to stay as they were set.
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

// The agent of one host, which is got there and spoken to over one ssh session.
// Implemented in remote_agent.cpp.

struct AgentTask {
  std::string node;
  SshHost host;
  std::string folder;                                                 // the run's own, there
  std::string table;                                                  // in nftables
  std::vector<std::pair<std::filesystem::path, std::string>> upload;  // files here, paths there
  std::filesystem::path agent;                                        // the program, here
  std::vector<FollowedFile> follow;
  std::vector<std::string> units = {};  // that are the node and run already
};

class RemoteAgent final : public AgentCaller {
 public:
  // Starts getting the agent there; wait_until_up tells how it went.
  explicit RemoteAgent(const AgentTask& task);
};

class SshMachine {
 public:
  // Starts getting the agent there. `trace` is the copy here of the node's.
  SshMachine(Deployment deployment, const std::filesystem::path& trace, const AgentTask& task);

  const Deployment& deployment() const { return deployment_; }
  const NodeName& node() const { return deployment_.node; }
  const HelloAnswer& facts() const { return facts_; }
  const std::string& where() const { return agent_->where(); }
  void begin_end() { agent_->begin_end(); }

  // All below throw EnvironmentError: for a refusal, and when the host is lost.
  void wait_until_up();
  SetUpAnswer set_up(SetUpRequest request);

  void start();
  // kill, pause, resume: how many processes.
  int order(AgentVerb verb);
  NodeStatus status();
  PowerLoss power_off();
  // Waits for the host when the node was to be started and it boots.
  void await_started();

  // As those of MemberControl. Both wait for a host that boots.
  void tell_members(MemberChange change);
  std::optional<std::string> members_answer();

  void set_clock(const ClockSetting& setting);
  std::chrono::nanoseconds clock_offset();

  void new_trace(std::vector<TraceEvent>& events);
  // Nothing of the agent's when the host is lost.
  std::vector<std::string> remarks();

  LinkAgent links{[this] { return is_there() ? agent_.get() : nullptr; }};

 private:
  bool is_there();
  void come_back();
  void start_program();
  ClockSetting clock_now() const;

  Deployment deployment_;
  TraceTail trace_;
  HelloAnswer facts_;
  std::unique_ptr<RemoteAgent> agent_;
  SetUpRequest set_up_;

  std::optional<MemberChange> told_;                 // that is yet to be told, since the host boots
  std::chrono::steady_clock::time_point next_look_;  // at what came of it
  ClockSetting clock_;
  std::chrono::steady_clock::time_point clock_set_;

  bool is_off_ = false;       // reset, and not seen again
  bool is_to_start_ = false;  // when it is back
  std::chrono::steady_clock::time_point reset_at_;
  int resets_ = 0;
  std::string first_boot_;
  std::chrono::duration<double> longest_boot_{};
};

}  // namespace faultrig::live
