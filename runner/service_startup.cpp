#include "runner/service_startup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "checkers/strings.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/readiness.hpp"
#include "live/compose/services.hpp"
#include "live/node/node_life.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_ready_line = 1 << 16;
constexpr std::uint64_t max_startup_bytes = 64 << 20;
constexpr const char* unawaited_job_advice =
    "remove `restart = false` if it is a worker, or have the services that need it depend on it";
constexpr const char* undeclared_job_advice =
    "set `restart = false` so that others wait for it, or remove it from their `depends_on` if it "
    "is a worker";

std::string missing_sign_of_readiness(const TargetManifest& node) {
  return node.ready_command.empty()
             ? fmt::format("did not log \"{}\"", node.ready_log)
             : fmt::format("command {} did not succeed", node.ready_command.front());
}

}  // namespace

bool is_about_job_under_load(const std::string& warning) {
  return warning.ends_with(unawaited_job_advice) || warning.ends_with(undeclared_job_advice) ||
         warning.ends_with(live::late_job_advice);
}

ServiceStartup::ServiceStartup(Cluster& cluster, const TargetManifest& manifest,
                               const RunFolder& folder,
                               std::optional<std::chrono::milliseconds> timeout, int clock_speed)
    : ForwardingCluster(cluster), folder_(folder), timeout_(timeout), clock_speed_(clock_speed) {
  for (const Service& service : manifest.services) {
    const TargetManifest& node = service.node;
    const std::vector<NodeName> names = replica_names(service);
    for (const NodeName& name : names) {
      replicas_.push_back({name, &service, {folder.node(name) / "log.txt", max_ready_line}});
      Replica& replica = replicas_.back();
      replica.awaits_bootstrap = !node.bootstrap.empty() && name == names.front();
      if (!node.ready_command.empty()) {
        replica.awaited_line.emplace(fmt::format("^{}$", live::ready_line));
      } else if (!node.ready_log.empty()) {
        replica.awaited_line.emplace(node.ready_log);
      }
    }
  }
}

RunHooks ServiceStartup::attach(RunParts& parts) {
  driver_ = &parts.driver;
  injector_ = &parts.injector;
  return {.on_progress = true};
}

void ServiceStartup::on_progress(const RunProgress& progress) {
  is_starting_ = progress.phase == RunPhase::starting;
}

std::optional<AwaitedNode> ServiceStartup::unready_node() {
  const auto late = std::ranges::find(replicas_, false, &Replica::is_ready);
  if (late == replicas_.end()) return std::nullopt;
  return AwaitedNode{late->name, "was not ready"};
}

void ServiceStartup::note_in(RunRecord& record) {
  for (const Replica& job : replicas_) {
    if (!job.is_finished_job) continue;
    for (FaultRecord& fault : record.faults) {
      if (fault.ended.value_or(Time::max()) < job.finished) continue;
      const auto claims_it_ran = [&](const FaultEvidence& evidence) {
        return evidence.target == job.name && strings::contains(evidence.what, "running");
      };
      if (std::erase_if(fault.evidence, claims_it_ran) > 0) {
        fault.evidence.push_back({job.name, "had already finished"});
        if (fault.targets.size() > 1 && job.finished < fault.started)
          std::erase(fault.targets, job.name);
      }
    }
    const bool is_declared = !job.service->node.failures.restarts;
    if ((is_declared && has_dependents(*job.service)) || job.finished <= record.ready ||
        job.finished > record.main_ended)
      continue;
    const bool is_early = record.faults.empty() || job.finished < record.faults.front().started;
    record.warnings.push_back(
        fmt::format("{} exited with status 0 at {}; {}", job.name, seconds(job.finished),
                    !is_declared ? undeclared_job_advice
                    : is_early   ? unawaited_job_advice
                                 : "it has `restart = false`, so it stayed down"));
  }
}

void ServiceStartup::start(const NodeName& node) {
  Replica& replica = *std::ranges::find(replicas_, node, &Replica::name);
  if (replica.is_finished_job) return;
  if (replica.deadline) return ForwardingCluster::start(node);
  if (may_start(replica)) launch(replica);
}

NodeStatus ServiceStartup::status(const NodeName& node) {
  Replica& replica = *std::ranges::find(replicas_, node, &Replica::name);
  if (replica.deadline && !replica.is_finished_job) {
    NodeStatus status = ForwardingCluster::status(node);
    replica.is_finished_job = status.how == "exit 0" && may_be_job(replica);
    if (replica.is_finished_job && driver_ != nullptr) replica.finished = driver_->now();
    const bool is_hidden = status.how == "exit 0" && awaits_supervisor(replica);
    if (!replica.is_finished_job && !is_hidden) return status;
  }
  return {NodeState::running, ""};
}

// A worker may also exit with status 0, after a batch of work or when it loses its database.
bool ServiceStartup::may_be_job(const Replica& replica) const {
  const Service& service = *replica.service;
  if (service.node.ready_when_port_accepts) return false;
  if (!service.node.failures.restarts) return true;
  if (injector_ != nullptr && !injector_->records().empty()) return false;
  return has_dependents(service);
}

bool ServiceStartup::awaits_supervisor(const Replica& replica) const {
  return is_starting_ && !replica.service->node.ready_when_port_accepts && !replica.awaited_line;
}

// Others start when it has finished, or else when its time to get ready is up: it may be no job.
bool ServiceStartup::is_awaited_job(const Replica& replica) const {
  return signals_readiness_by_exit(*replica.service) && has_dependents(*replica.service);
}

bool ServiceStartup::has_dependents(const Service& service) const {
  return std::ranges::any_of(replicas_, [&](const Replica& other) {
    return std::ranges::count(other.service->depends_on, service.name) > 0;
  });
}

std::string ServiceStartup::version(const NodeName& node) const {
  return std::ranges::find(replicas_, node, &Replica::name)->service->node.programs.tested_version;
}

Connectivity ServiceStartup::probe(std::chrono::milliseconds timeout) {
  Connectivity measured = ForwardingCluster::probe(timeout);
  std::erase_if(measured.broken, [&](const Connectivity::Broken& pair) {
    const Service& service = *std::ranges::find(replicas_, pair.to, &Replica::name)->service;
    return !service.node.ready_when_port_accepts && pair.why == std::strerror(ECONNREFUSED);
  });
  if (std::ranges::all_of(replicas_, &Replica::is_ready)) return measured;
  throw_if_node_exited(*this, &folder_);  // the probe has left them out
  for (Replica& replica : replicas_) {
    if (replica.deadline && !replica.is_ready) check_readiness(replica, measured);
  }
  for (Replica& replica : replicas_) {
    if (!replica.deadline && may_start(replica)) launch(replica);
  }
  return measured;
}

std::chrono::milliseconds ServiceStartup::timeout_of(const Replica& replica) const {
  const std::chrono::milliseconds own = replica.service->node.ready_within;
  return timeout_.value_or(own.count() > 0 ? own : PlanValues().ready);
}

void ServiceStartup::check_readiness(Replica& replica, const Connectivity& measured) {
  const bool was_setting_up = replica.is_setting_up;
  replica.log.read(max_startup_bytes, [&](std::string_view line) {
    if (line == setup_begin_line || line == setup_end_line)
      replica.is_setting_up = line == setup_begin_line;
    if (line.starts_with("faultrig: bootstrapped")) replica.awaits_bootstrap = false;
    // What the setup prints, or a failed command, is not the service's own output.
    const bool is_own = !replica.is_setting_up && line.find(".command failed (") == line.npos;
    if (is_own && replica.awaited_line && replica.awaited_line->matches_line(std::string(line))) {
      replica.awaited_line.reset();
    }
  });
  const Time now = driver_->now();
  // The setup has a time limit of its own.
  if (was_setting_up || replica.is_setting_up)
    replica.deadline = now + timeout_of(replica) * clock_speed_;
  Connectivity own = measured;
  std::erase_if(own.broken, [&](const auto& pair) { return pair.to != replica.name; });
  replica.is_ready = own.broken.empty() && !replica.awaited_line && !replica.awaits_bootstrap &&
                     (replica.service->node.setup.empty() ||
                      std::filesystem::exists(folder_.node(replica.name) / "set-up"));
  if (replica.is_ready && is_awaited_job(replica) && now < replica.deadline) {
    status(replica.name);
    replica.is_ready = replica.is_finished_job;
  }
  if (replica.is_ready || now < replica.deadline) return;
  if (!own.broken.empty()) throw_node_unreachable(*this, own, timeout_of(replica), &folder_);
  throw_node_not_ready(
      {replica.name, replica.awaits_bootstrap ? "did not finish bootstrap.command"
                                              : missing_sign_of_readiness(replica.service->node)},
      timeout_of(replica), &folder_);
}

bool ServiceStartup::may_start(const Replica& replica) const {
  bool uses_sql = false;
  for (const Replica& other : replicas_) {
    if (std::ranges::count(replica.service->depends_on, other.service->name) == 0) continue;
    if (!other.is_ready) return false;
    const std::string protocol = protocol_of(*other.service);
    uses_sql = uses_sql || protocol == "postgres" || protocol == "mysql";
  }
  // Replicas that create the same tables at once fail, even with IF NOT EXISTS. So the first one
  // starts alone, unless it needs the others to form a cluster.
  const Replica& first = *std::ranges::find(replicas_, replica.service, &Replica::service);
  const bool is_cluster = !first.service->recipe.empty() || !first.service->node.bootstrap.empty();
  return !uses_sql || is_cluster || &replica == &first || first.is_ready;
}

void ServiceStartup::launch(Replica& replica) {
  replica.deadline = driver_->now() + timeout_of(replica) * clock_speed_;
  ForwardingCluster::start(replica.name);
}

void note_services(const TargetManifest& manifest, const std::set<NodeName>& unasked,
                   RunRecord& record) {
  for (const Service& service : manifest.services) {
    const std::vector<NodeName> names = replica_names(service);
    bool runs = false, is_asked = false;
    for (NodeRecord& node : record.nodes) {
      if (std::ranges::count(names, node.name) == 0) continue;
      if (is_application(manifest)) node.service = service.name;
      runs = true;
      is_asked = is_asked || !unasked.contains(node.name);
    }
    if (runs && !is_asked) record.unasked_services.push_back(service.name);
  }
}

}  // namespace faultrig
