// Supervises the nodes' processes as an init system would: it notices each exit that no fault
// caused, records crashes and tracebacks from the logs, and restarts the node with a backoff.
//
// The run and the nemesis use the cluster through it. That way it sees a dead process before a
// fault kills or restarts the node, and knows which faults each process has lived through.
//
// The services of an application are restarted however they exit, as they are in production. A full
// disk that no fault has filled ends the run as an error of the environment.
//
// Cost: poll() asks for each node's status and reads at most 1 MiB of its log.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/crash/crash.hpp"
#include "harness/crash/exit_cause.hpp"
#include "harness/crash/log_follower.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/forwarding_cluster.hpp"
#include "harness/run/run_observer.hpp"
#include "harness/run/run_record.hpp"
#include "harness/store.hpp"

namespace faultrig {

class Supervisor final : public ForwardingCluster,
                         public DiskControl,
                         public MemberControl,
                         public RunObserver {
 public:
  // `logs` is the folder in which the nodes' output arrives; nullptr in a simulation, where it
  // comes with NodeStatus. The cluster and the manifest must outlive the supervisor.
  Supervisor(Cluster& cluster, const TargetManifest& manifest, const RunFolder* logs,
             std::function<Time()> clock);

  ClusterControls controls() override;
  NodeStatus status(const NodeName& node) override;
  void start(const NodeName& node) override;
  // Records any exit that has already happened, and kills the node without scheduling a restart.
  // Returns how many processes were killed.
  int kill(const NodeName& node) override;
  // Stops supervising the node at the end of the run, and has the backend release it, which
  // normally kills it.
  void release(const NodeName& node) override;
  PowerLoss power_off(const NodeName& node) override;
  // Applies the disk fault, and remembers it because it may excuse an exit of the node.
  void set_disk(const NodeName& node, const DiskRule& rule) override;
  DiskCounters disk_counters(const NodeName& node) override {
    return inner().disks().disk_counters(node);
  }
  DamagedFiles damage_files(const NodeName& node, const FileDamage& damage) override;
  // Starts adding or removing the node, and records that change as pending.
  void tell_members(const NodeName& node, MemberChange change) override;
  // Polls the node's membership change. Once the system has accepted it, records it as complete and
  // returns the response.
  std::optional<std::string> members_answer(const NodeName& node) override;
  // Returns whether a node may start before its `add` has succeeded: the manifest allows that, a
  // short wait has passed, and its data folder is prepared.
  bool may_start_joining(const NodeName& node) override;
  std::string kill_with_stacks(const NodeName& node) override;
  // Sends SIGTERM to the node, whose exit then does not count as a crash. Returns false if it was
  // not running.
  bool terminate(const NodeName& node) override;
  // Asks `node` to remove `other`, which is then allowed to exit, and returns the id of that
  // action.
  int begin_removal(const NodeName& node, const NodeName& other) override;

  RunHooks attach(RunParts& parts) override;
  // Records which nodes have served a client, and whether their current process has.
  void on_event(const Event& event) override;
  // Starts supervising, once the cluster is ready. Until then an exit is a setup error, which
  // readiness.hpp reports. A restarted process that exits within `startup_time` has failed to
  // start.
  void begin(Duration startup_time);
  // Reads the logs, notices exits and restarts nodes. Call it a few times a second. Throws
  // EnvironmentError if the backend does, if the host's disk is full, or if a service keeps exiting
  // before the first fault.
  void poll();
  // Starts counting failed starts. Call it just before the faults are healed.
  void begin_recovery();
  // Stops reporting findings, because the nodes are about to be stopped one by one. Throws
  // EnvironmentError if the backend does.
  void begin_shutdown();
  // Returns the nodes with workers first and databases last, so that no log ends with errors that
  // only the shutdown has caused.
  std::vector<NodeName> shutdown_order() const;
  // Returns whether a node is waiting to be restarted, or has not yet run for longer than it did in
  // its last failed start. Processes that began after `started_by` do not count.
  bool is_restarting(Time started_by = Time::max()) const;
  // Returns when the node's current process was started, unless it is the first one.
  std::optional<Time> last_restart(const NodeName& node);
  // Returns whether the node is a worker whose last exit had status 0, so that it may be down.
  bool is_between_runs(const NodeName& node) { return node_named(node).is_between_runs; }
  void stop_restarting() { restarts_ = false; }  // workers are still restarted
  // A process may stop serving on purpose after its disk calls have failed. This restarts each such
  // process of a live run, and returns whether there was one. Call it before blaming the system.
  bool restart_after_disk_errors();

  const FailurePolicy& policy() const { return policy_; }
  // Returns whether a node has crashed or failed an SDK assertion.
  bool has_finding() const { return !crashes_.distinct.empty() || assertions_.has_failure(); }
  bool has_corrupted_data() const;  // whether a fault has corrupted some node's files
  // The nodes that have exited every time they were started since begin_recovery, without a crash
  // and without a reason to.
  std::vector<FailedStart> failed_starts() const;
  // The membership changes of a live run that have not succeeded yet.
  std::vector<PendingChange> pending_changes() const;
  std::size_t completed_changes() const { return completed_changes_.size(); }
  // Reads the rest of the logs, and adds crashes, tracebacks, error lines and SDK assertions to the
  // record. Call this after the nodes have been released.
  void note_in(RunRecord& record) override;

 private:
  struct Exit {
    NodeStatus status;
    Time at{};
    std::optional<ProcessLog::Outcome> outcome = {};  // set once the log has been read to its end
  };
  struct Node {
    Node(const NodeName& node, CrashList& tracebacks) : name(node), log(node, tracebacks) {}

    NodeName name;
    std::optional<LogFollower> log_file, sdk_file;
    Time disk_changed = Time::min();  // when its disk last began or ceased to fail
    bool is_service = false;
    bool has_dependencies = false;
    bool works_in_background = false;  // see is_background_worker
    bool may_restart = true;
    bool is_worker = false;         // a service that need not listen, and has never served a client
    bool may_be_job = false;        // a worker of a compose file, which does not say what it is
    bool may_finish_early = false;  // a container that does not listen
    bool has_worked = false;        // one of its processes served a client or ran for a while
    int early_exits = 0;            // before the first fault and before it has worked
    bool is_between_runs = false;   // a worker whose last exit had status 0
    bool was_killed = false;        // its previous process did not exit by itself
    bool is_disk_failing = false;
    std::optional<Time> last_exit;
    std::optional<Time> joining_since;  // `add` has been tried since then, and has not succeeded
    // The size of members.txt when the latest change was requested.
    std::uint64_t member_log_read = 0;
    std::optional<MemberChange> pending_change;
    FaultExposure faults;
    bool has_data_to_join = false;  // its data folder has been prepared for joining
    bool has_given_up = false;      // one of its processes exited without a report or a reason

    // These describe the current process.
    ProcessLog log;
    Time started{};
    bool is_restarted = false;  // it is not the node's first process
    bool is_stopped = false;    // a fault killed it, and will start the next one
    bool has_served = false;
    bool systemd_reported_exit = false;
    std::optional<Exit> exit;
    std::optional<Time> restart_at;
    bool waits_for_healing = false;  // it is restarted only to see whether it can start

    Duration backoff{};
    Duration probation{};  // the process must run this long to count as started
    int crashes_in_recovery = 0;
    FailedStart failed_start;
  };

  Node& node_named(const NodeName& name);
  // Scans the node's new log lines and SDK assertions. Returns whether the log changed in size.
  bool read_output(Node& node, std::uint64_t max_bytes);
  // Scans the node's file of SDK assertions from its beginning, since a new process truncates it.
  void read_assertions_again(Node& node);
  // Scans one log line for crash reports, errors, a full disk and exits that systemd reports.
  void take_line(Node& node, std::string_view line);
  bool has_had_faults() const;
  // Whether the process may have lost a dependency, from shortly before its start to `until`:
  // another node exited, or a fault did more than take this node down.
  bool was_disturbed(const Node& node, Time until) const;
  bool has_less_space_than(std::uintmax_t bytes) const;  // on the disk of the run folder
  // Sets the error that ends the run because the host's disk is full.
  void note_full_disk(const Node& node);
  // Counts an exit of a service that has never worked. Too many before the first fault end the run.
  void count_early_exit(Node& node, const ProcessLog::Outcome& outcome);
  // Notes that the node's process has exited, or that something else has started it again.
  void check_status(Node& node);
  // Classifies a pending exit once, records any crash or failed start, and schedules the restart.
  void explain_exit(Node& node);
  // Sets `restart_at` with a backoff, unless this kind of exit should leave the node down.
  void schedule_restart(Node& node, ExitCause cause, Duration lifetime);
  // Reads the node's log, classifies any exit that has already happened, marks the node as stopped
  // and cancels its restart. It does not signal the process.
  void end_process(Node& node);
  // Resets the node's bookkeeping for a process that has just been started.
  void begin_process(Node& node);

  const FailurePolicy& policy_;
  const Membership& membership_;
  const RunFolder* logs_;
  std::vector<LogExpression> allowed_;
  std::vector<std::string> log_prefixes_;  // "name | " for each of several processes on a node
  bool runs_under_systemd_;
  std::function<Time()> clock_;
  bool restarts_;
  std::optional<Duration> startup_time_;  // set once the cluster is ready
  Time ready_{};
  std::optional<Time> recovery_began_;
  const FaultInjector* injector_ = nullptr;
  const SetupCheck* setup_ = nullptr;  // may stay null
  std::map<ProcessId, Time> invoked_;  // the requests in flight, if there are services
  bool has_filled_disk_ = false;       // by a fault
  bool is_shutting_down_ = false;
  std::optional<EnvironmentError> error_;  // the first one; poll() throws it
  std::vector<NodeName> restarted_after_disk_errors_;
  CrashList crashes_, tracebacks_;
  ErrorLines error_lines_;
  std::set<std::string> startup_lines_;  // signatures of what the first processes logged at first
  std::size_t startup_line_count_ = 0;
  std::multiset<MemberChange> completed_changes_;
  SdkAssertions assertions_;
  std::vector<Node> nodes_;
};

}  // namespace faultrig
