// Starts the containers that run beside the nodes: the services of a compose file, and those that
// announce membership changes.
#pragma once

#include <chrono>
#include <filesystem>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/compose/services.hpp"
#include "live/docker/node_runner.hpp"

namespace faultrig::live {

// Starts the services of a compose file in the order in which they wait for each other
// (`depends_on`), and knows what still keeps the cluster from being ready.
//
// Nothing here blocks: whoever waits for the cluster asks again and again. Once everybody is up,
// nodes are started and ended by faults alone.

class ServiceStart {
 public:
  // All borrowed but the check.
  void add_node(const ServicePlan& service, const NodeName& node, NodeRunner& runner,
                HealthCheck check);
  void add_job(const ServicePlan& service, std::unique_ptr<NodeRunner> runner,
               std::filesystem::path log, HealthCheck check);
  // The node is a server: if it exits with status 0, that does not make it a job.
  void keep_as_node(const NodeName& node);
  // Whether it exited with status 0 before it was known to be a server.
  bool was_job(const NodeName& node) const;
  // From now on nothing is started or restarted here.
  void finish() { is_complete_ = true; }

  // The node is yet to be started, or will be again.
  bool holds(const NodeName& node);
  // Starts whoever has no longer to wait. Throws EnvironmentError for what will never be ready: a
  // job that failed, a health check that does not pass.
  void advance();
  // Who is not ready, and why: "it waits for db". Empty when all are.
  std::vector<Connectivity::Broken> missing() const;
  void end_jobs();

 private:
  struct Member {
    const ServicePlan* service;
    std::string name;
    NodeRunner* runner;
    std::unique_ptr<NodeRunner> own = nullptr;  // of a job
    std::filesystem::path log = {};
    bool is_server = false;
    bool is_started = false;
    bool is_healthy = false;
    bool is_done = false;  // a job that did its work
    std::chrono::steady_clock::time_point started_at = {};
    HealthCheck check = {};  // without a command: it is healthy once it runs
    std::string check_said = {};
    std::future<CommandResult> look = {};  // under way
  };
  void look_at(Member& member);
  bool is_awaited_healthy(const Member& member) const;
  static std::string last_words_of(const Member& job);
  void look_at_health(Member& member);
  void refuse_vain_waiting(const Member& member) const;
  // What the member waits for; empty: nothing.
  std::string needs_of(const Member& member) const;
  bool is_at(const Member& member, ServiceState state) const;

  std::vector<Member> members_;
  bool is_complete_ = false;
};

// Containers that tell a system of nodes that join or leave it: one for each change, beside that of
// the node, whose network and folder it shares (live/node/member_order.hpp).

class TellerContainers {
 public:
  // Both must outlive it.
  TellerContainers(const EngineClient& engine, LogPump& logs, bool sees_processes)
      : engine_(engine), logs_(logs), sees_processes_(sees_processes) {}

  // As MemberControl::tell_members. `agent`: an archive for its root; empty: it has what it needs.
  void tell(const NodeName& node, ContainerPlan plan, const std::filesystem::path& folder,
            const std::string& agent = "");
  std::optional<std::string> answer(const NodeName& node);
  // Ends what runs; never throws.
  void end();

 private:
  struct Teller {
    std::unique_ptr<NodeRunner> runner;
    std::filesystem::path log;
  };

  const EngineClient& engine_;
  LogPump& logs_;
  bool sees_processes_;
  int count_ = 0;  // so far
  std::map<NodeName, Teller> tellers_;
};

}  // namespace faultrig::live
