// The fault `crash-point`: kills a node right before or after a file operation, and restarts it at
// once. This is the idea of CrashFuzz and of etcd's gofail, without a change to the program.
//
// Idea: the disk of each target stalls at the first site that has not been hit yet, and tend() then
// kills the node. Frequent sites are used up first, so that the fault soon waits only for rare
// ones. After its first kill a fault stays with that node. That leaves the other nodes up, and
// reaches the sites of recovery. A site is repeated only when no site that still occurs is left to
// hit.
//
// Cost: tend() makes one request to the disk of each target.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// Whether the text has the form "before|after OPERATION PATH".
bool is_crash_site(std::string_view text);

class CrashPoints final : public Subject {
 public:
  // All three must outlive this.
  CrashPoints(Cluster& cluster, Aim& aim, const Presence& presence)
      : cluster_(cluster), aim_(aim), presence_(presence) {}

  // Chooses the nodes on which to wait for a crash site, without changing the cluster. Fills in the
  // record, and returns the resolved order that replays the fault.
  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  // Returns the fault's node as unavailable once it has been killed at a site, and no node before.
  Damage damage_of(const FaultRecord& record) const override;
  // Makes the targets' disks block at the crash sites that this fault waits for. The kill happens
  // later, in `tend`.
  void strike(FaultRecord& record, Time now) override;
  // Kills and restarts each node whose disk is blocked at an awaited crash site. Returns the ids of
  // the records that it has updated.
  std::vector<int> tend(std::vector<FaultRecord>& records) override;
  // Records, at the fault's end, which listed sites were never reached or why none was hit. It also
  // narrows the record's order to the node and the sites that were hit, for replays.
  void prove(FaultRecord& record, Time now) override;
  // Ends the fault: disarms its crash sites, and retries restarts that failed. Errors are appended
  // to `refused`.
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  // Removes the `core` nodes from every active crash-point fault. `settle` then updates their
  // disks.
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  // Updates the node's crash sites to those of the remaining faults, and retries its restart if
  // that failed. Errors are appended to `refused`.
  void settle(const std::string& node, Time now, Refusals& refused) override;
  // Disarms the crash sites that are left, retries failed restarts and collects the final site
  // counts. Call it once no fault is active.
  void clear(Time now, Refusals& refused) override;

  // Returns each crash site seen since the first such fault, with its numbers of visits and kills.
  std::vector<CrashSite> sites() const;

 private:
  // The state of one active fault: where it waits to kill a node, and where it has done so.
  struct Trap {
    std::set<std::string> nodes;
    bool takes_new_sites = true;   // false if the order lists its sites
    std::set<std::string> wanted;  // the listed sites, or those to repeat; each is hit once
    std::vector<std::string> hit;
  };
  using Counts = std::map<std::string, std::uint64_t>;

  // Returns whether the fault should kill at this site: it is waiting for the site, or it accepts
  // new sites and no node has been killed there yet.
  bool wants(const Trap& trap, const std::string& site) const;
  // Returns the less often hit half of the sites that occurred since the last call. Returns none if
  // one of them has never been hit, or if a node was killed since that call.
  std::set<std::string> sites_to_repeat();
  Counts total_seen() const;  // summed over all nodes, without `seen_during_setup_`
  // Updates the node's site counts. Returns the site at which its disk is stalled, or "".
  std::string poll(const std::string& node);
  // Kills the node, records the hit, confines the fault to that node and restarts it.
  void kill_at(const std::string& site, const std::string& node, FaultRecord& record);
  // Starts the node if it is down, unless another fault keeps it down.
  void restart(const std::string& node);
  // Makes the node's disk stall at the sites that its active faults are waiting for.
  void update_rule(const std::string& node);

  Cluster& cluster_;
  Aim& aim_;
  const Presence& presence_;
  std::map<int, Trap> traps_;           // by the record's id
  std::set<std::string> armed_;         // nodes that may still have a rule
  std::set<std::string> down_;          // nodes that were killed and whose restart failed
  std::map<std::string, Counts> seen_;  // by node
  Counts seen_during_setup_;            // before the first fault; these do not count
  Counts seen_at_last_start_;
  Counts hits_;
  bool has_killed_ = false;  // since the previous fault began
};

}  // namespace faultrig
