#include "harness/run/supervisor.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <span>
#include <stdexcept>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/member_log.hpp"
#include "harness/run/run.hpp"
#include "harness/run/setup_check.hpp"

namespace faultrig {
namespace {

constexpr Duration max_time_to_stop = std::chrono::seconds(1);  // after a failed disk call
constexpr std::uint64_t max_bytes_per_poll = 1 << 20;
constexpr std::uint64_t max_bytes_at_exit = 8 << 20;  // a dump of all goroutines can be this long
constexpr std::uint64_t max_sdk_bytes = 16 << 20;
constexpr std::size_t max_sdk_line_length = 1 << 20;
constexpr Duration min_backoff = std::chrono::milliseconds(200);
constexpr Duration max_backoff = std::chrono::seconds(4);
// The log of a remote node can arrive after the news of its exit.
constexpr Duration max_log_delay = std::chrono::seconds(2);
// The run is already INVALID by then, so there is no need to wait for the node any longer.
constexpr int max_crashes_in_recovery = 3;
// Most systems have added a node by then, and never see it run before that.
constexpr Duration wait_before_early_start = std::chrono::milliseconds(500);
// A service may wait this long for a dependency before it gives up starting.
constexpr Duration max_connect_time = std::chrono::seconds(10);
constexpr std::size_t failed_start_lines = 3;
constexpr std::size_t max_startup_lines = 2'000;
// A worker may exit with status 0 after every batch of work.
constexpr Duration max_worker_backoff = std::chrono::seconds(1);
constexpr int max_early_exits = 3;
// With less free space than this, a disk is full whatever a node says.
constexpr std::uintmax_t min_free_bytes = 1 << 20;
// With less than this, a running node is believed when it says so. Databases reserve large files.
constexpr std::uintmax_t ample_free_bytes = 1 << 30;

// "etcd.service: Main process exited, code=killed, status=6/ABRT" gives "signal 6".
std::string exit_in_journal(std::string_view line) {
  const std::size_t status = line.find(", status=");
  if (line.find(".service: Main process exited, code=") == std::string_view::npos ||
      status == std::string_view::npos) {
    return "";
  }
  const bool has_exited = line.find("code=exited") != std::string_view::npos;
  return fmt::format("{} {}", has_exited ? "exit" : "signal", line.substr(status + 9));
}

}  // namespace

Supervisor::Supervisor(Cluster& cluster, const TargetManifest& manifest, const RunFolder* logs,
                       std::function<Time()> clock)
    : ForwardingCluster(cluster),
      policy_(manifest.failures),
      membership_(manifest.membership),
      logs_(logs),
      allowed_(policy_.allowed_patterns.begin(), policy_.allowed_patterns.end()),
      runs_under_systemd_(!manifest.units.empty()),
      clock_(std::move(clock)),
      restarts_(policy_.restarts) {
  for (const NodeCommand& process : manifest.processes) {
    log_prefixes_.push_back(process.name + " | ");
  }
  for (const NodeName& name : cluster.nodes()) {
    Node& node = nodes_.emplace_back(name, tracebacks_);
    for (const Service& service : manifest.services) {
      if (replicas_among({name}, service.name).empty()) continue;
      node.is_service = true;
      node.has_dependencies =
          !service.depends_on.empty() || (service.may_call_any && is_application(manifest));
      // Others may depend on a service without a port, but only for the order of their starts.
      const bool takes_no_calls = !service.gets_clients && !service.node.ready_when_port_accepts &&
                                  service.node.failures.restarts;
      node.works_in_background = takes_no_calls || is_background_worker(manifest, service);
      node.may_restart = service.node.failures.restarts;
      const bool is_unasked_container = service.node.command.empty() && !service.gets_clients;
      node.may_be_job = is_unasked_container && !service.always_restarts;
      node.may_finish_early = is_unasked_container && !service.node.ready_when_port_accepts;
      node.is_worker =
          is_unasked_container || node.works_in_background || !service.node.ready_when_port_accepts;
    }
    if (logs == nullptr) continue;
    node.log_file.emplace(logs->file("nodes") / name / "log.txt", CrashScanner::max_line_length);
    node.sdk_file.emplace(logs->file("nodes") / name / sdk_output_file, max_sdk_line_length);
  }
}

Supervisor::Node& Supervisor::node_named(const NodeName& name) {
  const auto found = std::ranges::find(nodes_, name, &Node::name);
  if (found == nodes_.end()) throw std::logic_error("the supervisor knows no node " + name);
  return *found;
}

ClusterControls Supervisor::controls() {
  ClusterControls all = inner().controls();
  all.disks = this;
  all.members = this;
  return all;
}

void Supervisor::start(const NodeName& name) {
  Node& node = node_named(name);
  if (startup_time_) end_process(node);
  read_assertions_again(node);
  ForwardingCluster::start(name);
  begin_process(node);
}

// The end of a batch does not fail the start. It is handled once the run has begun.
NodeStatus Supervisor::status(const NodeName& name) {
  NodeStatus current = ForwardingCluster::status(name);
  if (startup_time_ || current.how != "exit 0" || !node_named(name).may_finish_early)
    return current;
  return {NodeState::running, ""};
}

int Supervisor::kill(const NodeName& name) {
  end_process(node_named(name));
  return ForwardingCluster::kill(name);
}

PowerLoss Supervisor::power_off(const NodeName& name) {
  end_process(node_named(name));
  return ForwardingCluster::power_off(name);
}

// A backend that has lost a host throws when asked for a status, and must still release the node.
void Supervisor::release(const NodeName& name) {
  try {
    end_process(node_named(name));
  } catch (const EnvironmentError&) {
    ForwardingCluster::release(name);
    throw;
  }
  ForwardingCluster::release(name);
}

void Supervisor::set_disk(const NodeName& name, const DiskRule& rule) {
  Node& node = node_named(name);
  const bool fails = rule.is_full || rule.is_broken;
  if (std::exchange(node.is_disk_failing, fails) != fails) node.disk_changed = clock_();
  has_filled_disk_ = has_filled_disk_ || rule.is_full;
  node.faults.disk_failed = node.faults.disk_failed || node.is_disk_failing;
  inner().disks().set_disk(name, rule);
}

DamagedFiles Supervisor::damage_files(const NodeName& name, const FileDamage& damage) {
  DamagedFiles damaged = inner().disks().damage_files(name, damage);
  if (damaged.amount > 0) node_named(name).faults.data_corrupted = true;
  return damaged;
}

void Supervisor::tell_members(const NodeName& name, MemberChange change) {
  Node& node = node_named(name);
  node.faults.removed = true;
  if (change == MemberChange::add) {
    node.joining_since = clock_();
    node.has_data_to_join = membership_.keeps_data;
  }
  node.pending_change = change;
  if (logs_ != nullptr) {
    std::error_code missing;
    const auto size = std::filesystem::file_size(logs_->node(name) / teller_log, missing);
    node.member_log_read = missing ? 0 : size;
  }
  inner().members().tell_members(name, change);
}

// A node that was started before it was added may have exited because it was not a member.
std::optional<std::string> Supervisor::members_answer(const NodeName& name) {
  std::optional<std::string> answer = inner().members().members_answer(name);
  Node& node = node_named(name);
  if (answer && node.pending_change) {
    completed_changes_.insert(*node.pending_change);
    node.pending_change.reset();
  }
  if (!answer || !node.joining_since) return answer;
  if (!node.is_stopped && status(name).state == NodeState::exited) end_process(node);
  node.joining_since.reset();
  node.faults.removed = false;
  return answer;
}

bool Supervisor::may_start_joining(const NodeName& name) {
  Node& node = node_named(name);
  if (logs_ == nullptr || !membership_.starts_first || !node.joining_since) return false;
  if (!node.is_stopped || clock_() < *node.joining_since + wait_before_early_start) return false;
  if (!node.has_data_to_join) {
    std::uint64_t read = node.member_log_read;
    node.has_data_to_join =
        read_from(logs_->node(name) / teller_log, read).find(data_reset_line) != std::string::npos;
  }
  return node.has_data_to_join;
}

std::string Supervisor::kill_with_stacks(const NodeName& name) {
  end_process(node_named(name));
  return ForwardingCluster::kill_with_stacks(name);
}

// However the process exits from now on, it was asked to.
bool Supervisor::terminate(const NodeName& name) {
  end_process(node_named(name));
  return ForwardingCluster::terminate(name);
}

int Supervisor::begin_removal(const NodeName& name, const NodeName& other) {
  node_named(other).faults.removed = true;
  return inner().members().begin_removal(name, other);
}

RunHooks Supervisor::attach(RunParts& parts) {
  injector_ = &parts.injector;
  setup_ = parts.setup;
  return {.on_event = logs_ != nullptr || std::ranges::any_of(nodes_, &Node::is_service)};
}

void Supervisor::on_event(const Event& event) {
  if (event.type == EventType::invoke) {
    invoked_[event.process] = event.time;
    return;
  }
  const auto invoked = invoked_.extract(event.process);
  const auto node = std::ranges::find(nodes_, event.node, &Node::name);
  if (invoked.empty() || event.type != EventType::ok || node == nodes_.end()) return;
  node->has_served = node->has_served || invoked.mapped() >= node->started;
  node->has_worked = true;
  node->is_worker = node->may_be_job = false;
}

bool Supervisor::has_had_faults() const {
  return injector_ == nullptr || !injector_->records().empty();
}

// Whether the node's current process may have found another service out of reach by that time. A
// service that has just been restarted may take as long as the cluster did to get ready.
bool Supervisor::was_disturbed(const Node& node, Time until) const {
  if (injector_ == nullptr) return true;
  const Time since = node.started - std::max<Duration>(max_connect_time, 2 * ready_);
  const auto disturbs = [&](const FaultRecord& fault) {
    const bool only_stops_it = holds_down(fault) && fault.targets == std::vector{node.name};
    return !only_stops_it && fault.started <= until && fault.ended.value_or(until) >= since;
  };
  return std::ranges::any_of(injector_->records(), disturbs) ||
         std::ranges::any_of(nodes_, [&](const Node& other) {
           return &other != &node && !other.is_between_runs &&
                  (other.exit || other.last_exit >= since);
         });
}

bool Supervisor::has_less_space_than(std::uintmax_t bytes) const {
  if (logs_ == nullptr) return false;
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(logs_->path(), error);
  return !error && space.capacity > 0 && space.available < bytes;
}

void Supervisor::note_full_disk(const Node& node) {
  if (error_) return;
  error_.emplace("cannot store the data of", node.name, ENOSPC,
                 fmt::format("no fault filled this disk; free some space on the host, or choose "
                             "another folder with --runs (see nodes/{}/log.txt)",
                             node.name));
}

// A service that cannot run without any fault has a mistake in its setup.
void Supervisor::count_early_exit(Node& node, const ProcessLog::Outcome& outcome) {
  if (node.has_worked || (node.early_exits == 0 && has_had_faults())) return;
  if (++node.early_exits < max_early_exits || has_had_faults() || error_) return;
  // Work gets done, so this may be a worker that exits after each batch with a status of its own.
  const bool has_run = clock_() - node.started >= max_worker_backoff;
  if (node.is_worker && has_run && setup_ != nullptr && setup_->has_passed()) return;
  const std::vector<std::string> lines = node.log.last_lines(failed_start_lines);
  error_.emplace(
      "cannot run",
      fmt::format("service {}: it ended with {} in each of {} attempts before any fault", node.name,
                  outcome.exit, node.early_exits),
      0,
      lines.empty() ? "its log is empty" : fmt::format("it logged: {}", fmt::join(lines, " | ")));
}

void Supervisor::begin(Duration startup_time) {
  startup_time_ = startup_time;
  ready_ = clock_();
}

bool Supervisor::restart_after_disk_errors() {
  if (logs_ == nullptr) return false;
  bool has_restarted = false;
  for (Node& node : nodes_) {
    if (!node.faults.disk_failed || node.is_disk_failing || node.is_stopped ||
        status(node.name).state != NodeState::running) {
      continue;
    }
    kill(node.name);
    start(node.name);
    node.backoff = {};
    restarted_after_disk_errors_.push_back(node.name);
    has_restarted = true;
  }
  if (has_restarted) restarts_ = policy_.restarts;
  return has_restarted;
}

void Supervisor::begin_recovery() {
  recovery_began_ = clock_();
  for (Node& node : nodes_) node.backoff = {};
}

void Supervisor::begin_shutdown() {
  for (Node& node : nodes_) end_process(node);
  is_shutting_down_ = true;
}

std::vector<NodeName> Supervisor::shutdown_order() const {
  std::vector<NodeName> order;
  for (const int turn : {0, 1, 2}) {
    for (const Node& node : nodes_) {
      const int own_turn = node.works_in_background ? 0 : node.has_dependencies ? 1 : 2;
      if (own_turn == turn) order.push_back(node.name);
    }
  }
  return order;
}

void Supervisor::poll() {
  if (!startup_time_) return;
  for (Node& node : nodes_) {
    const bool had_exited = node.exit.has_value();
    if (!node.is_stopped) check_status(node);
    const bool has_output = read_output(node, node.exit ? max_bytes_at_exit : max_bytes_per_poll);
    if (!node.exit) continue;
    const Time now = clock_();
    // A worker that has finished another batch has no crash report to wait for.
    const auto exit_status = parse_exit_status(node.exit->status.how);
    const bool has_finished_batch = node.is_between_runs && exit_status && exit_status->code == 0;
    const bool is_log_complete =
        !node.log_file || (had_exited && !has_output) || now >= node.exit->at + max_log_delay;
    if (is_log_complete || has_finished_batch) explain_exit(node);
    // A disk fault restarts the node itself when it ends, and so does a membership change.
    // Nobody waits for a worker that keeps exiting, but it may do some work each time.
    const bool restarts = restarts_ || (node.is_worker && policy_.restarts);
    const bool may_start = restarts && !error_ && !node.is_disk_failing && !node.faults.removed &&
                           (recovery_began_ || !node.waits_for_healing);
    const bool is_due = node.restart_at && clock_() >= *node.restart_at;
    if ((had_exited || has_finished_batch) && is_due && may_start) start(node.name);
  }
  if (error_) throw EnvironmentError(*error_);
}

void Supervisor::check_status(Node& node) {
  NodeStatus current = status(node.name);
  if (current.state == NodeState::exited && !node.exit) {
    node.exit = Exit{std::move(current), clock_()};
  } else if (current.state != NodeState::exited && node.exit) {  // someone else restarted it
    explain_exit(node);
    begin_process(node);
  }
}

bool Supervisor::read_output(Node& node, std::uint64_t max_bytes) {
  if (!node.log_file || !node.sdk_file) return false;
  const Time now = clock_();
  node.sdk_file->read(max_sdk_bytes,
                      [&](std::string_view line) { assertions_.scan_line(node.name, line, now); });
  return node.log_file->read(max_bytes, [&](std::string_view line) { take_line(node, line); });
}

// Each process truncates the file, and may write past the old offset before the next poll. So the
// whole file is read once more after the process is gone.
void Supervisor::read_assertions_again(Node& node) {
  if (!node.sdk_file) return;
  const auto take = [&](std::string_view line) {
    assertions_.scan_line(node.name, line, clock_());
  };
  node.sdk_file->rewind();
  node.sdk_file->read(max_sdk_bytes, take);
  node.sdk_file->finish_line(take);
}

void Supervisor::take_line(Node& node, std::string_view line) {
  // A node may log errors once its peers or dependencies have been stopped.
  if (is_shutting_down_) return;
  for (const std::string& prefix : log_prefixes_) {
    if (line.starts_with(prefix)) line.remove_prefix(prefix.size());
  }
  if (!has_filled_disk_ && mentions_full_disk(line) && has_less_space_than(ample_free_bytes)) {
    note_full_disk(node);
  }
  note_error_line(line, error_lines_);
  if (!node.is_restarted && !has_had_faults() && startup_line_count_++ < max_startup_lines) {
    startup_lines_.insert(line_signature(line));
  }
  // systemd may restart a unit before its status shows the exit, but the journal always has it.
  const std::string how = runs_under_systemd_ ? exit_in_journal(line) : "";
  if (how.empty()) return node.log.add_line(line, clock_());
  node.faults.uses_host_disk = !has_filled_disk_;
  ProcessLog::Outcome outcome =
      node.log.explain_exit(how, clock_(), node.faults, policy_, allowed_);
  node.systemd_reported_exit = outcome.crash.has_value();
  if (outcome.crash) crashes_.add(std::move(*outcome.crash));
  if (outcome.cause == ExitCause::host_disk_full) note_full_disk(node);
  node.log = ProcessLog(node.name, tracebacks_);
}

void Supervisor::explain_exit(Node& node) {
  if (!node.exit || node.exit->outcome) return;
  Exit& exit = *node.exit;
  if (node.log_file) node.log_file->finish_line([&](auto line) { take_line(node, line); });
  for (std::string_view rest = exit.status.output; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    node.log.add_line(line, exit.at);
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  }
  const Duration lifetime = exit.at - node.started;
  node.last_exit = exit.at;
  node.has_worked = node.has_worked || exit.at - std::max(node.started, ready_) >= max_connect_time;
  node.faults.is_restarting =
      logs_ != nullptr && node.is_restarted && !node.has_served && lifetime < max_connect_time;
  // A worker that has exited after its last batch has left nothing that could hinder this start.
  const bool is_next_batch =
      node.is_between_runs && !node.was_killed && !was_disturbed(node, exit.at);
  node.faults.is_starting = node.has_dependencies && node.is_restarted && !node.has_served &&
                            lifetime < max_connect_time && !is_next_batch;
  node.faults.is_connecting = node.faults.is_starting && was_disturbed(node, exit.at);
  node.faults.may_have_lost_dependency =
      node.works_in_background && policy_.restarts && was_disturbed(node, exit.at);
  node.faults.is_disk_failing =
      node.is_disk_failing || exit.at - max_time_to_stop < node.disk_changed;
  node.faults.uses_host_disk = logs_ != nullptr && !has_filled_disk_;
  node.faults.is_host_disk_full = has_less_space_than(min_free_bytes);
  ProcessLog::Outcome& outcome = exit.outcome.emplace(
      node.log.explain_exit(exit.status.how, exit.at, node.faults, policy_, allowed_));
  if (node.systemd_reported_exit) {
    outcome.cause = ExitCause::crash;
  } else if (outcome.crash) {
    crashes_.add(*outcome.crash);
  }
  if (outcome.cause == ExitCause::host_disk_full) note_full_disk(node);
  // A worker serves no client, so it may have finished starting long before.
  if (outcome.may_be_bug && node.works_in_background) node.has_given_up = true;
  const bool is_unexplained = outcome.cause == ExitCause::unexplained;
  node.is_between_runs = node.is_worker && is_unexplained && outcome.exit == ExitStatus().text();
  if (node.is_service && is_unexplained && !node.is_between_runs) count_early_exit(node, outcome);
  schedule_restart(node, outcome.cause, lifetime);
  // A service that has never worked says nothing about recovery.
  const bool is_attempt = recovery_began_ && node.started >= *recovery_began_ &&
                          !node.is_between_runs && (node.has_worked || node.early_exits == 0);
  if (is_attempt && outcome.cause == ExitCause::unexplained && node.restart_at) {
    node.failed_start = {node.name, node.failed_start.attempts + 1, outcome.exit,
                         node.log.last_lines(failed_start_lines)};
    if (logs_ != nullptr) {
      node.failed_start.cause = cause_of_exit(node.failed_start.log, startup_lines_);
    }
  } else {
    node.failed_start = {};
  }
}

void Supervisor::schedule_restart(Node& node, ExitCause cause, Duration lifetime) {
  const bool is_recycled = cause == ExitCause::allowed && node.has_served;
  const bool failed_to_start =
      !node.is_between_runs && !is_recycled &&
      (node.faults.is_starting || (node.is_restarted && !(node.has_served && node.is_service) &&
                                   lifetime < startup_time_.value_or(Duration{})));
  if (recovery_began_ && cause == ExitCause::crash) ++node.crashes_in_recovery;
  const bool has_finished =
      node.may_be_job && node.is_between_runs && !node.is_restarted && !has_had_faults();
  if (cause == ExitCause::corruption || cause == ExitCause::removed ||
      cause == ExitCause::host_disk_full || !node.may_restart || has_finished ||
      node.crashes_in_recovery >= max_crashes_in_recovery) {
    return;
  }
  if (cause == ExitCause::unexplained || cause == ExitCause::port_in_use) {
    // There is no status if a simulated program hangs or breaks the protocol.
    const auto status = node.exit ? parse_exit_status(node.exit->status.how) : std::nullopt;
    if (node.is_service) {
      // Many services exit when they lose a dependency, and rely on being started again.
      const bool has_reason =
          failed_to_start || (status && status->code == 0) || was_disturbed(node, clock_());
      node.has_given_up = node.has_given_up || !has_reason;
    } else {
      // A later fault may start the node again, which does not explain this exit.
      const bool was_working = logs_ != nullptr && (node.has_served || !failed_to_start);
      node.has_given_up = node.has_given_up || was_working;
      if (!status || (!failed_to_start && (status->code == 0 || !policy_.checks_recovery))) return;
      node.has_given_up = node.has_given_up || !failed_to_start;
      node.waits_for_healing = !failed_to_start;
    }
  }
  const Duration limit = node.is_between_runs ? max_worker_backoff : max_backoff;
  // Waiting would slow down a worker that exits after each batch.
  // The same holds for a server that exits after a number of requests.
  const bool exits_on_purpose =
      node.is_between_runs ||
      (node.is_service && !failed_to_start && node.exit && node.exit->status.how == "exit 0");
  const Duration min_lifetime = exits_on_purpose ? max_worker_backoff / 2 : max_backoff;
  const Duration first_backoff = node.is_between_runs ? Duration{} : min_backoff;
  node.backoff =
      lifetime < min_lifetime ? std::clamp(node.backoff * 2, min_backoff, limit) : first_backoff;
  node.restart_at = clock_() + node.backoff;
  // A server may also serve for a moment after each restart, and then fail again.
  const bool failed_soon = node.is_service && !node.is_worker && node.is_restarted &&
                           !exits_on_purpose && cause == ExitCause::unexplained &&
                           lifetime < max_backoff;
  node.probation = failed_to_start || failed_soon
                       ? lifetime + std::min(lifetime, max_backoff) + max_backoff / 4
                       : Duration{};
}

// The process is about to be killed or replaced. It may have died on its own just before.
void Supervisor::end_process(Node& node) {
  if (startup_time_ && !node.is_stopped) check_status(node);
  read_output(node, node.exit ? max_bytes_at_exit : max_bytes_per_poll);
  explain_exit(node);
  node.was_killed = !node.exit;
  node.exit.reset();
  node.restart_at.reset();
  node.is_stopped = true;
}

void Supervisor::begin_process(Node& node) {
  node.log.flush();
  node.log = ProcessLog(node.name, tracebacks_);
  node.started = clock_();
  node.is_restarted = startup_time_.has_value();
  node.is_stopped = node.has_served = node.systemd_reported_exit = node.waits_for_healing = false;
  node.faults.disk_failed = node.is_disk_failing;
  node.exit.reset();
  node.restart_at.reset();
}

bool Supervisor::is_restarting(Time started_by) const {
  const Time now = clock_();
  return std::ranges::any_of(nodes_, [&](const Node& node) {
    if (node.is_stopped || node.faults.removed || node.started > started_by) return false;
    if (node.is_between_runs && recovery_began_ && node.started >= *recovery_began_) return false;
    if (node.exit) return !node.exit->outcome || (restarts_ && node.restart_at);
    return now < node.started + node.probation;
  });
}

std::optional<Time> Supervisor::last_restart(const NodeName& name) {
  const Node& node = node_named(name);
  return node.is_restarted ? std::optional(node.started) : std::nullopt;
}

bool Supervisor::has_corrupted_data() const {
  return std::ranges::any_of(nodes_, [](const Node& node) { return node.faults.data_corrupted; });
}

std::vector<FailedStart> Supervisor::failed_starts() const {
  const Time now = clock_();
  std::vector<FailedStart> failed;
  for (const Node& node : nodes_) {
    const bool is_up = !node.exit && now >= node.started + node.probation;
    if (node.failed_start.attempts > 0 && !is_up) failed.push_back(node.failed_start);
  }
  return failed;
}

std::vector<PendingChange> Supervisor::pending_changes() const {
  std::vector<PendingChange> changes;
  for (const Node& node : nodes_) {
    if (!node.pending_change || logs_ == nullptr) continue;
    const MemberChange change = *node.pending_change;
    const MemberOrder& order = change == MemberChange::add ? membership_.add : membership_.remove;
    PendingChange pending{node.name, change, completed_changes_.contains(change),
                          !order.command.empty()};
    std::uint64_t read = node.member_log_read;
    const std::string output = read_from(logs_->node(node.name) / teller_log, read);
    std::set<std::string> seen = {"", line_signature(data_reset_line)};
    const std::vector<std::string_view> lines = strings::split(output, '\n');
    for (const auto line : std::span(lines).last(std::min(lines.size(), nodes_.size() + 1))) {
      if (seen.insert(line_signature(line)).second) pending.responses.push_back(shown(line));
    }
    if (node.exit && node.exit->outcome) {
      const std::vector<std::string> log = node.log.last_lines(1);
      pending.exit = fmt::format("{}{}{}", node.exit->outcome->exit, log.empty() ? "" : ": ",
                                 fmt::join(log, " | "));
    }
    changes.push_back(std::move(pending));
  }
  return changes;
}

void Supervisor::note_in(RunRecord& record) {
  if (!startup_time_) return;
  for (const NodeName& node : restarted_after_disk_errors_) {
    record.warnings.push_back(fmt::format(
        "{} was restarted, because it may have stopped working on purpose after a disk error",
        node));
  }
  for (Node& node : nodes_) {
    if (node.is_between_runs && node.is_restarted) {  // it would have been started again
      const auto stored = std::ranges::find(record.nodes, node.name, &NodeRecord::name);
      const auto status = parse_exit_status(stored->down_at_end);
      if (status && status->code == 0) stored->down_at_end.clear();
    }
    if (node.joining_since && logs_ != nullptr && !membership_.starts_first) {
      record.warnings.push_back(
          fmt::format("`membership.add` did not succeed for {}; if the system only adds nodes that "
                      "are running, set `membership.start_first = true`",
                      node.name));
    }
    if (node.has_given_up && record.recovery) record.recovery->revived.push_back(node.name);
    read_output(node, max_bytes_per_poll);
    read_assertions_again(node);
    node.log.flush();
    if (!node.log_file || !node.sdk_file) continue;
    if (node.sdk_file->skipped_bytes() > 0) assertions_.note_unread(node.name);
    if (node.log_file->skipped_bytes() == 0) continue;
    record.warnings.push_back(
        fmt::format("{} logged so fast that {} MiB were not searched for tracebacks", node.name,
                    (node.log_file->skipped_bytes() >> 20) + 1));
  }
  if (error_ && !record.environment_error) record.environment_error = RunError{error_->what()};
  record.crashes = crashes_;
  record.tracebacks = tracebacks_;
  record.error_lines = error_lines_;
  record.assertions = assertions_.record();
}

}  // namespace faultrig
