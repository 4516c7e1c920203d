// Starts the services of a compose file in dependency order (`depends_on`), and reports which of
// them are not ready yet.
//
// Nothing here blocks, so the caller polls. Once all services are up, only faults start and stop
// nodes.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/compose/services.hpp"
#include "live/docker/node_runner.hpp"

namespace faultrig::live {

class ServiceStart {
 public:
  // Registers a node for `advance` to start once its dependencies are met. `service` and `runner`
  // must outlive this.
  void add_node(const ServicePlan& service, const NodeName& node, NodeRunner& runner,
                std::filesystem::path log, HealthCheck check);
  // Registers a service that runs once and exits, for `advance` to start once its dependencies are
  // met.
  void add_job(const ServicePlan& service, std::unique_ptr<NodeRunner> runner,
               std::filesystem::path log, HealthCheck check);
  // Marks the node as a server, so that an exit with status 0 does not make it a job.
  void keep_as_node(const NodeName& node);
  // Whether it exited with status 0 before it was known to be a server.
  bool was_job(const NodeName& node) const;
  // From now on nothing is started or restarted here.
  void finish() { is_complete_ = true; }

  // Returns whether this object is still responsible for starting or restarting the node.
  bool holds(const NodeName& node);
  // Starts the services whose dependencies are met, and calls `after_job` when a job has finished.
  // Throws EnvironmentError if one will never be ready, because a job or a health check has failed.
  void advance(const std::function<void()>& after_job);
  const std::vector<std::string>& warnings() const { return warnings_; }
  // Returns the services that are not ready, each with a reason such as "it waits for db".
  std::vector<Connectivity::Broken> missing() const;
  void end_jobs();  // kills the jobs that are still running

 private:
  struct Member {
    const ServicePlan* service;
    std::string name;
    NodeRunner* runner;
    std::unique_ptr<NodeRunner> own = nullptr;  // owns the runner of a job; null for a node
    std::filesystem::path log = {};
    bool is_server = false;
    bool is_started = false;
    bool is_healthy = false;
    std::optional<std::chrono::steady_clock::time_point> first_exit = {};
    bool is_done = false;   // a job that did its work
    int failed_starts = 0;  // in a row, for lack of a program or a module
    std::chrono::steady_clock::time_point started_at = {};
    HealthCheck check = {};  // without a command: it is healthy once it runs
    std::string check_output = {};
    std::future<CommandResult> pending_check = {};  // the health check in progress
  };
  // Updates a started member's health or completion, and restarts it if its service asks for that.
  // Throws EnvironmentError if a job has failed for good.
  void poll_member(Member& member);
  // Whether some service waits for this one to become healthy.
  bool is_awaited_healthy(const Member& member) const;
  // Returns a clause for an error message, with the last line of the job's log and that log's path.
  static std::string last_output_of(const Member& job);
  // Starts the member's health check or collects its result, without blocking. A member without a
  // check counts as healthy. Throws EnvironmentError if the check still fails after its deadline.
  void poll_health(Member& member);
  // Throws UsageError if a service waits for the health of `member`, which has no health check.
  void reject_wait_without_health_check(const Member& member) const;
  // Describes the member's unmet dependencies; empty if there are none.
  std::string unmet_dependencies(const Member& member) const;
  bool has_reached(const Member& member, ServiceState state) const;

  std::vector<Member> members_;
  std::vector<std::string> warnings_;
  bool is_complete_ = false;
};

}  // namespace faultrig::live
