// How a run acts on the system under test, whatever it runs on. Which fault is injected, where and
// when is decided in nemesis/.
//
// Every backend is a Cluster, which starts and stops nodes. For each further kind of fault that it
// supports it implements one small interface, and lists it in ClusterControls.
//
// Calls return once the change is active, and block for milliseconds at most. They throw
// EnvironmentError if the host fails to make the change. Misbehavior of the system under test never
// throws: a node that dies is reported through NodeStatus.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/link_rules.hpp"
#include "harness/node/end_cause.hpp"
#include "harness/node/trace_event.hpp"

namespace faultrig {

// Something that a fault needs a backend to support.
enum class Capability {
  cut,           // silently dropping all packets on a link
  reject,        // refusing packets, with an error to the sender
  jam,           // holding packets back and delivering them later
  packet,        // packet delay, loss, duplication and the like
  client_links,  // faults on the links between clients and nodes
  kill,
  terminate,          // a graceful stop by SIGTERM
  upgrade,            // a second build that a node can switch to
  operator_actions,   // the manifest's [[operator]] commands and requests
  removal_at_leader,  // a membership change that is sent from the leader's own host
  pause,
  stall,  // delaying single threads of a node
  power,
  clock,
  disk,
  crash_points,
  disk_errors,  // making a program's file operations fail
  members       // nodes that join and leave the system
};
std::string_view to_string(Capability capability);
// Returns whether the capability is one for network faults, which LinkControl provides.
inline bool needs_links(Capability capability) { return capability <= Capability::client_links; }

// A `stopped` node was killed by faultrig or never started. An `exited` node ended by itself.
enum class NodeState { stopped, running, paused, exited };
std::string_view to_string(NodeState state);

struct NodeStatus {
  NodeState state = NodeState::stopped;
  // How the program ended by itself: "exit 1", "signal 11 (SIGSEGV)"; empty unless `exited`.
  std::string how;
  EndCause cause = EndCause::unknown;
  // The end of its standard error, on backends where a node has no log file.
  std::string output = {};
};

// What a node lost in a power failure.
struct PowerLoss {
  int processes = 0;              // processes killed; 0 if the node was not running
  std::uint64_t lost_writes = 0;  // unsynced writes that were discarded
  std::uint64_t lost_bytes = 0;
  bool torn = false;  // one of those writes survived in part
  // False if the loss cannot be measured, as when a real host loses its memory.
  bool is_counted = true;
  std::uint64_t lost_entries = 0;  // creates, renames and removals that were undone
};

// How a node's clocks deviate from the true time, starting when the setting is applied.
struct ClockSetting {
  std::chrono::nanoseconds offset{};  // the wall clock's initial offset from the true time
  // How much too fast the wall clock runs; negative if it is too slow. In simulations the monotonic
  // clock drifts too. In live runs it does not, because the kernel's timers cannot be made to
  // follow, and a program whose timers disagree with its clock would fail in unrealistic ways.
  std::int64_t drift_ppm = 0;
  // An extra offset of the wall clock, which is switched on and off every `strobe_period`.
  std::chrono::nanoseconds strobe{};
  std::chrono::nanoseconds strobe_period{};  // 0: no strobe
  bool frozen = false;                       // the wall clock is stopped
  friend bool operator==(const ClockSetting&, const ClockSetting&) = default;
};

// How the disk of a running node misbehaves.
struct DiskRule {
  std::chrono::nanoseconds sync_delay{};  // added to every synced write
  bool is_full = false;                   // nothing may grow (ENOSPC)
  bool is_broken = false;                 // reads, writes and syncs fail (EIO)
  friend bool operator==(const DiskRule&, const DiskRule&) = default;
};
// Running totals for a node's disk, which show whether a DiskRule took effect.
struct DiskCounters {
  std::uint64_t synced = 0;   // synced writes
  std::uint64_t delayed = 0;  // synced writes that a rule delayed
  std::uint64_t refused = 0;  // calls that a rule made fail
};

// What is done to the files of a node that is down.
struct FileDamage {
  // `restore` puts back a chunk as it was at the previous `restore`, so the first one only takes a
  // copy.
  enum class Kind { flip, truncate, restore };
  Kind kind = Kind::flip;
  std::uint64_t bits = 0;  // the number of bits to flip
};
// The result of applying a FileDamage.
struct DamagedFiles {
  std::uint64_t amount = 0;  // bits flipped, or bytes cut off or restored; 0: nothing changed
  std::string where = {};    // "wal/1.log at byte 4096"; may be empty
};

// The sites at which a node's disk stalls, so that the node can be killed exactly there. A site is
// a file operation such as "after rename snapshot-N.tmp". The default rule matches no site.
struct CrashPointRule {
  std::set<std::string> sites;
  bool is_inverted = false;  // it matches every site except these
};
struct CrashPointStatus {
  std::string reached;                        // the site at which the disk is stalled, if any
  std::map<std::string, std::uint64_t> seen;  // how often the node has come to each site
};

// How often a node's threads are held up as they return from a system call. The default is never.
struct StallRule {
  int percent = 0;                        // the share of system calls that stall
  std::chrono::nanoseconds max_length{};  // a stall lasts from 1/1000 of this to all of it
};

// A change to the cluster's membership.
enum class MemberChange { add, remove };

// One of the manifest's [[operator]] actions.
struct OperatorAction {
  std::string name;
  bool is_for_leader = false;
};
// How an operator's command or request ended.
struct ActionResult {
  bool has_succeeded = false;
  std::string output;  // its last line; may be empty
};

// The result of a connectivity probe: the directed links that did not work, and why.
struct Connectivity {
  struct Broken {
    std::string from;
    std::string to;
    std::string why;
  };
  std::size_t pairs = 0;  // the number of links probed
  std::vector<Broken> broken;
  // Returns true if at least one link was probed and all of them worked.
  bool whole() const { return pairs > 0 && broken.empty(); }
};

// Injects network faults. Endpoints are the nodes ("n1" ... "n5") and the client hosts ("c1" ...).
// Every ordered pair of them is a link with its own rule.
class LinkControl {
 public:
  virtual ~LinkControl() = default;
  virtual void set_link(const std::string& from, const std::string& to, const LinkRule& rule) = 0;
  virtual LinkRule link(const std::string& from, const std::string& to) const = 0;
  virtual LinkCounters counters(const std::string& from, const std::string& to) const = 0;
  // Returns the age of each reply that the link has dropped (LinkRule::reply_loss) since the last
  // call, oldest first.
  virtual std::vector<std::chrono::nanoseconds> take_lost_replies(const std::string& /*from*/,
                                                                  const std::string& /*to*/) {
    return {};
  }
  // Returns nothing if the backend does not see the packets' contents.
  virtual std::optional<LinkUse> use(const std::string& /*from*/, const std::string& /*to*/) {
    return std::nullopt;
  }
  // Clears every rule, and delivers the packets that jams were holding.
  virtual void heal_links() = 0;
};

class ClockControl {
 public:
  virtual ~ClockControl() = default;
  // Sets how the node's clocks deviate from the true time. A default ClockSetting restores the true
  // time. The monotonic clock never goes back.
  virtual void set_clock(const NodeName& node, const ClockSetting& setting) = 0;
  // Measures how far the node's wall clock is from the true time.
  virtual std::chrono::nanoseconds clock_offset(const NodeName& node) = 0;
  // Makes accelerated clocks run at normal speed for the rest of the run. Returns false if they
  // already do.
  virtual bool slow_down() { return false; }
};

class DiskControl {
 public:
  virtual ~DiskControl() = default;
  // Makes the node's disk slow, full or failing. A default DiskRule heals it.
  virtual void set_disk(const NodeName& node, const DiskRule& rule) = 0;
  virtual DiskCounters disk_counters(const NodeName& node) = 0;
  // Corrupts the files of a node that is down. The node notices when it next reads them.
  virtual DamagedFiles damage_files(const NodeName& node, const FileDamage& damage) = 0;
};

class CrashPointControl {
 public:
  virtual ~CrashPointControl() = default;
  // Sets the sites at which the node's disk stalls, and lets a stalled disk continue.
  virtual void set_crash_points(const NodeName& node, const CrashPointRule& rule) = 0;
  // Returns the file operation at which the node's disk is stalled, if any, and how often the node
  // has reached each crash point.
  virtual CrashPointStatus crash_points(const NodeName& node) = 0;
};

class StallControl {
 public:
  virtual ~StallControl() = default;
  // Sets how often and how long the node's threads are delayed after system calls. A default
  // StallRule ends the stalls.
  virtual void set_stalls(const NodeName& node, const StallRule& rule) = 0;
  // How many stalls the node's threads have begun so far.
  virtual std::uint64_t stall_count(const NodeName& node) = 0;
};

class MemberControl {
 public:
  virtual ~MemberControl() = default;
  // Starts adding or removing the node with the manifest's command or request, which is retried
  // until the system accepts it. For an `add` the node must be down, and its files are deleted
  // first unless the manifest keeps them.
  virtual void tell_members(const NodeName& node, MemberChange change) = 0;
  // Returns the system's response once it has accepted the node's membership change, and nullopt
  // until then. Polling also drives the retries, so call this often.
  virtual std::optional<std::string> members_answer(const NodeName& node) = 0;
  // Whether a node that waits to be added may be started already.
  virtual bool may_start_joining(const NodeName& /*node*/) { return false; }
  // Asks `node` once, from its own network, to remove `other`, and returns the id of that action
  // (ActionControl). Requires Capability::removal_at_leader.
  virtual int begin_removal(const NodeName& node, const NodeName& other);
};

class ActionControl {
 public:
  virtual ~ActionControl() = default;
  virtual std::vector<OperatorAction> operator_actions() const = 0;
  // Runs a command or sends a request once, from the network of `node`, and returns an id at once.
  // `other` is the action's {other}.
  virtual int begin_action(const NodeName& node, const std::string& name,
                           const NodeName& other) = 0;
  // Returns nullopt while the action is still running.
  virtual std::optional<ActionResult> action_result(int id) = 0;
  virtual void cancel_action(int id) = 0;
};

// What a backend knows that helps to explain a run. Each default means that it cannot tell.
class ClusterDiagnostics {
 public:
  virtual ~ClusterDiagnostics() = default;
  // Returns a clause that says why a running node is unreachable, and how to fix that.
  virtual std::string why_unreachable(const NodeName& /*node*/) { return ""; }
  // Describes how the states of the running nodes differ. Returns "" if they have converged, and
  // nullopt if the backend cannot tell.
  virtual std::optional<std::string> disagreement() const { return std::nullopt; }
  // Returns a node that lags behind another, while the nodes have not converged.
  virtual NodeName behind() const { return ""; }
  // The longest time that one thread has waited for a processor since the last call.
  virtual std::chrono::nanoseconds longest_cpu_wait() { return {}; }
  // Throws EnvironmentError if a fault-injecting disk has itself failed during the run.
  virtual void check_disks() {}
  // Returns notes for the report on how faults were injected, as sentences. Call it after the run.
  virtual std::vector<std::string> remarks() { return {}; }
};

// The interfaces of a cluster, which live as long as it does. All but the first two may be null.
struct ClusterControls {
  LinkControl* links;
  ClusterDiagnostics* diagnostics;
  ClockControl* clocks = nullptr;
  DiskControl* disks = nullptr;
  CrashPointControl* crash_sites = nullptr;
  StallControl* stalls = nullptr;
  MemberControl* members = nullptr;
  ActionControl* actions = nullptr;
};

// The nodes of the system under test, as one backend runs them.
class Cluster {
 public:
  virtual ~Cluster() = default;

  virtual std::string backend() const = 0;  // "local", "sim" ...
  virtual const std::vector<NodeName>& nodes() const = 0;
  // Returns the names of the hosts on which clients run, such as "c1".
  virtual const std::vector<std::string>& client_machines() const = 0;
  // Returns why the backend lacks the capability and how to enable it, or "" if it is supported.
  virtual std::string cannot(Capability capability) const = 0;

  // Returns the backend's interfaces for injecting faults. Unsupported ones are null.
  virtual ClusterControls controls() = 0;
  LinkControl& links() { return *controls().links; }
  ClusterDiagnostics& diagnostics() { return *controls().diagnostics; }
  // These throw EnvironmentError, with the reason from `cannot`, if the backend lacks the control.
  ClockControl& clocks() { return required(controls().clocks, Capability::clock); }
  DiskControl& disks() { return required(controls().disks, Capability::disk); }
  CrashPointControl& crash_sites() {
    return required(controls().crash_sites, Capability::crash_points);
  }
  StallControl& stalls() { return required(controls().stalls, Capability::stall); }
  MemberControl& members() { return required(controls().members, Capability::members); }
  ActionControl& actions() { return required(controls().actions, Capability::operator_actions); }

  // Starts a stopped, killed or exited node with its existing data. If its host is still rebooting
  // after a power failure, the node starts once the host is up; see `await_started`.
  virtual void start(const NodeName& node) = 0;
  // Waits until every node whose start was deferred by a reboot has started.
  virtual void await_started() {}
  // Kills all processes of the node at once, without losing disk writes. Returns how many were
  // killed, as evidence of the fault; 0 if the node was not running.
  virtual int kill(const NodeName& node) = 0;
  // Suspends all processes of the node; its kernel still responds. Returns how many were suspended.
  virtual int pause(const NodeName& node) = 0;
  virtual int resume(const NodeName& node) = 0;
  virtual NodeStatus status(const NodeName& node) = 0;
  // Called at the end of the run. Kills the node, unless it was already running before the run.
  virtual void release(const NodeName& node) { kill(node); }
  // Kills the node after its programs have printed the stacks of their threads, and returns that
  // text (harness/crash/thread_dump.hpp). Does nothing and returns "" if the backend cannot.
  virtual std::string kill_with_stacks(const NodeName& /*node*/) { return ""; }
  // Like `kill`, but unsynced writes may be lost, in whole or in part.
  virtual PowerLoss power_off(const NodeName& /*node*/) { unsupported(Capability::power); }
  // Sends SIGTERM to the node's program and does not wait. Returns false if it was not running.
  virtual bool terminate(const NodeName& /*node*/) { unsupported(Capability::terminate); }
  // From its next start on, the node runs the build of the manifest's [upgrade].
  virtual void upgrade(const NodeName& /*node*/) { unsupported(Capability::upgrade); }
  // The build that the node runs at its next start; empty unless the run can upgrade nodes.
  virtual std::string version(const NodeName& /*node*/) const { return ""; }

  // Tests connectivity: connects in parallel between every ordered pair of running nodes, and from
  // every client host to every running node, and waits up to `timeout`.
  virtual Connectivity probe(std::chrono::milliseconds timeout) = 0;
  // Returns the trace events written since the last call, in the order of each node's file.
  virtual std::vector<TraceEvent> new_trace() = 0;

 protected:
  // Throws an EnvironmentError that says why the backend lacks the capability.
  [[noreturn]] void unsupported(Capability capability) const;

 private:
  // Returns `*control`, or throws EnvironmentError for the missing capability if it is null.
  template <typename Control>
  Control& required(Control* control, Capability capability) const {
    if (control == nullptr) unsupported(capability);
    return *control;
  }
};

// Describes the broken links: how many there are, and the first of them.
std::string describe(const Connectivity& measured);
// Picks a random majority of the nodes, called the core, sorted by name.
std::vector<NodeName> draw_core(const Cluster& cluster, std::uint64_t seed);
// Isolates every node outside `core` from all nodes and clients, if the backend can cut links. A
// quorum system guarantees progress when a minority is gone, but not when it is merely degraded: a
// leader on a slow link keeps its followers for as long as they hear from it.
void cut_off_all_but(const std::vector<NodeName>& core, Cluster& cluster);

}  // namespace faultrig
