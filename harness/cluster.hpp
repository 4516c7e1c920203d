// How a run acts on the system under test, whatever it runs on. Which fault is injected, where and
// when is decided in nemesis/.
//
// Every backend is a Cluster, which starts and stops nodes. For each further kind of fault that it
// supports it implements one small interface, and lists it in ClusterControls.
//
// Calls return when the change is active, and block for milliseconds at most. They throw
// EnvironmentError when the host refuses, never for what the tested system does (a node that dies
// is a NodeStatus).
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

enum class Capability {
  cut,
  reject,
  jam,
  packet,
  client_links,
  kill,
  terminate,          // a graceful stop by SIGTERM
  upgrade,            // a second build that a node can switch to
  operator_actions,   // the manifest's [[operator]] commands and requests
  removal_at_leader,  // a membership change that is sent from the leader's own host
  pause,
  stall,  // single threads of a node
  power,
  clock,
  disk,
  crash_points,
  disk_errors,  // calls of programs that fail
  members       // nodes that join and leave the system
};
std::string_view to_string(Capability capability);
// The first five, which LinkControl provides.
inline bool needs_links(Capability capability) { return capability <= Capability::client_links; }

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

// What a power failure took.
struct PowerLoss {
  int processes = 0;              // ended; 0 when it was not running
  std::uint64_t lost_writes = 0;  // that the disk had not been told to keep
  std::uint64_t lost_bytes = 0;
  bool torn = false;  // one of them survived in part
  // False where nobody can tell what was lost: a real machine's memory is gone.
  bool is_counted = true;
  std::uint64_t lost_entries = 0;  // creates, renames and removals that were undone
};

// How the clocks of a node lie, from the instant at which it is set.
struct ClockSetting {
  std::chrono::nanoseconds offset{};  // of the wall clock, from the true time, at that instant
  // The wall clock runs this much too fast; negative: too slow. In simulations the monotonic clock
  // does so too. On real machines it does not: the kernel's timers and waits cannot be made to
  // follow, and a program whose waits disagree with its clock fails in a way no machine makes it.
  std::int64_t drift_ppm = 0;
  // The wall clock jumps by so much more, and back after a period, and so on.
  std::chrono::nanoseconds strobe{};
  std::chrono::nanoseconds strobe_period{};  // 0: no strobe
  bool frozen = false;                       // the wall clock stands still
  friend bool operator==(const ClockSetting&, const ClockSetting&) = default;
};

// How the disk of a node misbehaves while it works.
struct DiskRule {
  std::chrono::nanoseconds sync_delay{};  // added to every synced write
  bool is_full = false;                   // nothing may grow (ENOSPC)
  bool is_broken = false;                 // reads, writes and syncs fail (EIO)
  friend bool operator==(const DiskRule&, const DiskRule&) = default;
};
struct DiskCounters {
  std::uint64_t synced = 0;
  std::uint64_t delayed = 0;  // by a rule
  std::uint64_t refused = 0;  // calls that a rule made fail
};

// What is done to the files of a node that is down.
struct FileDamage {
  // `restore` puts back a chunk as it was at the previous `restore`, so the first one only takes a
  // copy.
  enum class Kind { flip, truncate, restore };
  Kind kind = Kind::flip;
  std::uint64_t bits = 0;  // to flip
};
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
  int percent = 0;                        // of the calls
  std::chrono::nanoseconds max_length{};  // each stall is up to a thousand times shorter
};

// A change of who belongs to the system.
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

// What a connectivity probe measured: an ordered pair that could not be reached, and why.
struct Connectivity {
  struct Broken {
    std::string from;
    std::string to;
    std::string why;
  };
  std::size_t pairs = 0;  // probed
  std::vector<Broken> broken;
  bool whole() const { return pairs > 0 && broken.empty(); }
};

// Endpoints are the nodes ("n1" ... "n5") and the client hosts ("c1" ...). Every ordered pair of
// them is a link with its own rule.
class LinkControl {
 public:
  virtual ~LinkControl() = default;
  virtual void set_link(const std::string& from, const std::string& to, const LinkRule& rule) = 0;
  virtual LinkRule link(const std::string& from, const std::string& to) const = 0;
  virtual LinkCounters counters(const std::string& from, const std::string& to) const = 0;
  // How long ago the link lost each reply (LinkRule::reply_loss) since the last call, oldest first.
  virtual std::vector<std::chrono::nanoseconds> take_lost_replies(const std::string& /*from*/,
                                                                  const std::string& /*to*/) {
    return {};
  }
  // Clears every rule and releases what was jammed.
  virtual void heal_links() = 0;
};

class ClockControl {
 public:
  virtual ~ClockControl() = default;
  // A ClockSetting of zeros sets the clocks right. The monotonic clock never goes back.
  virtual void set_clock(const NodeName& node, const ClockSetting& setting) = 0;
  // How far the node's wall clock is from the true time now, as measured.
  virtual std::chrono::nanoseconds clock_offset(const NodeName& node) = 0;
  // Makes fast clocks run at normal speed for the rest of the run. False if they do already.
  virtual bool slow_down() { return false; }
};

class DiskControl {
 public:
  virtual ~DiskControl() = default;
  virtual void set_disk(const NodeName& node, const DiskRule& rule) = 0;
  virtual DiskCounters disk_counters(const NodeName& node) = 0;
  // The node notices when it reads the files again.
  virtual DamagedFiles damage_files(const NodeName& node, const FileDamage& damage) = 0;
};

class CrashPointControl {
 public:
  virtual ~CrashPointControl() = default;
  // Also lets a stalled disk continue.
  virtual void set_crash_points(const NodeName& node, const CrashPointRule& rule) = 0;
  virtual CrashPointStatus crash_points(const NodeName& node) = 0;
};

class StallControl {
 public:
  virtual ~StallControl() = default;
  virtual void set_stalls(const NodeName& node, const StallRule& rule) = 0;
  // How many stalls the node's threads have begun so far.
  virtual std::uint64_t stall_count(const NodeName& node) = 0;
};

class MemberControl {
 public:
  virtual ~MemberControl() = default;
  // Begins to tell the system, in the way of its manifest, that the node joins or leaves it, and
  // goes on until it has agreed. Before an `add` the node, which must not run, loses all files,
  // unless the manifest says otherwise.
  virtual void tell_members(const NodeName& node, MemberChange change) = 0;
  // What the system said when it agreed; nothing while it has not. Goes on with it, so ask often.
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
  // Nothing while it runs.
  virtual std::optional<ActionResult> action_result(int id) = 0;
  virtual void cancel_action(int id) = 0;
};

// What a backend knows that helps to explain a run. Each default means that it cannot tell.
class ClusterDiagnostics {
 public:
  virtual ~ClusterDiagnostics() = default;
  // What keeps a running node from being reached, and what to do about it, as a clause.
  virtual std::string why_unreachable(const NodeName& /*node*/) { return ""; }
  // Why the running nodes do not agree as the target promises; empty when they do.
  virtual std::optional<std::string> disagreement() const { return std::nullopt; }
  // While they do not agree: a node that lacks what another has.
  virtual NodeName behind() const { return ""; }
  // The longest time that one thread has waited for a processor since the last call.
  virtual std::chrono::nanoseconds longest_cpu_wait() { return {}; }
  // What a reader has to know about how the faults were injected, in sentences. Ask at the end.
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

class Cluster {
 public:
  virtual ~Cluster() = default;

  virtual std::string backend() const = 0;  // "local", "sim" ...
  virtual const std::vector<NodeName>& nodes() const = 0;
  virtual const std::vector<std::string>& client_machines() const = 0;
  // Why this backend cannot do it and what would make it possible; empty when it can.
  virtual std::string cannot(Capability capability) const = 0;

  virtual ClusterControls controls() = 0;
  LinkControl& links() { return *controls().links; }
  ClusterDiagnostics& diagnostics() { return *controls().diagnostics; }
  // If the backend lacks one of these, an EnvironmentError says what `cannot` says.
  ClockControl& clocks() { return required(controls().clocks, Capability::clock); }
  DiskControl& disks() { return required(controls().disks, Capability::disk); }
  CrashPointControl& crash_sites() {
    return required(controls().crash_sites, Capability::crash_points);
  }
  StallControl& stalls() { return required(controls().stalls, Capability::stall); }
  MemberControl& members() { return required(controls().members, Capability::members); }
  ActionControl& actions() { return required(controls().actions, Capability::operator_actions); }

  // Starts the program of a stopped, killed or exited node with its disk as it is. Where its
  // machine has yet to boot after a power failure, it is started then: see await_started.
  virtual void start(const NodeName& node) = 0;
  // Waits for every program that was to be started and is not yet, because its machine boots.
  virtual void await_started() {}
  // Ends every process of the node at once, as power loss would but with the disk kept. Returns how
  // many processes were ended: the evidence. 0 when it was not running.
  virtual int kill(const NodeName& node) = 0;
  // Stops every process of the node; its kernel still answers. Returns how many were seen stopped.
  virtual int pause(const NodeName& node) = 0;
  virtual int resume(const NodeName& node) = 0;
  virtual NodeStatus status(const NodeName& node) = 0;
  // The run is over. A node that ran before it goes on running; all others are killed.
  virtual void release(const NodeName& node) { kill(node); }
  // Kills the node after its programs have printed the stacks of their threads, and returns that
  // text (harness/crash/thread_dump.hpp). Does nothing and returns "" if the backend cannot.
  virtual std::string kill_with_stacks(const NodeName& /*node*/) { return ""; }
  // As kill, but what was not synced may be lost, in whole or in part.
  virtual PowerLoss power_off(const NodeName& /*node*/) { unsupported(Capability::power); }
  // Sends SIGTERM to the node's program and does not wait. Returns false if it was not running.
  virtual bool terminate(const NodeName& /*node*/) { unsupported(Capability::terminate); }
  // From its next start on, the node runs the build of the manifest's [upgrade].
  virtual void upgrade(const NodeName& /*node*/) { unsupported(Capability::upgrade); }
  // The build that the node runs at its next start; empty unless the run can upgrade nodes.
  virtual std::string version(const NodeName& /*node*/) const { return ""; }

  // Opens a connection over every ordered pair of running nodes and from every client machine to
  // every running node, all at once, and waits for them until the timeout.
  virtual Connectivity probe(std::chrono::milliseconds timeout) = 0;
  // Trace lines written since the last call, in the order of each node's file.
  virtual std::vector<TraceEvent> new_trace() = 0;

 protected:
  [[noreturn]] void unsupported(Capability capability) const;

 private:
  template <typename Control>
  Control& required(Control* control, Capability capability) const {
    if (control == nullptr) unsupported(capability);
    return *control;
  }
};

// What is broken, in words: how many links, and the first of them.
std::string describe(const Connectivity& measured);
// A majority of the nodes, drawn by the seed, in the order of their names.
std::vector<NodeName> draw_core(const Cluster& cluster, std::uint64_t seed);
// Cuts every other node off from everybody, clients included, where the backend can cut. A quorum
// system promises to get on without a minority that is gone, not beside one that limps: a leader on
// a slow link, say, is followed for as long as it is heard.
void cut_off_all_but(const std::vector<NodeName>& core, Cluster& cluster);

}  // namespace faultrig
