// Injects process faults: kills, graceful stops, upgrades, power failures, pauses, and files
// damaged while a node is down. A node is started again only when neither a kill nor a pause holds
// it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/random.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/subject.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// Returns the file damage that the order asks for, or nullopt for another kind of fault. The
// order's parameters must be complete.
std::optional<FileDamage> file_damage_of(const FaultOrder& order);

// Describes the damage done, as in "3 bits flipped in wal at byte 7".
std::string file_damage_evidence(const FileDamage& damage, const DamagedFiles& damaged);

// Confines file damage to one minority of the nodes for the whole run, as Jepsen does, unless a
// plan names nodes. Damage is never healed, and no system can survive it on a majority of its
// copies.
class DamagedMinority {
 public:
  // Returns the node to damage: `node`, or an already damaged one if the minority cannot grow.
  std::string admit(const std::string& node, std::size_t cluster_size, Random& rng);

 private:
  std::vector<std::string> nodes_;
};

// The handler for faults that kill, stop or pause nodes.
class StruckProcesses final : public Subject {
 public:
  // All must outlive this.
  StruckProcesses(Cluster& cluster, Aim& aim, Presence& presence)
      : cluster_(cluster), aim_(aim), presence_(presence) {
    presence.is_held_down = [this](const std::string& node) { return is_held_down(node); };
  }

  // Chooses the nodes to kill, stop, pause or restart, without changing the cluster. Fills in the
  // record, and returns the resolved order that replays the fault.
  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  // Returns the nodes that the fault keeps down or paused.
  Damage damage_of(const FaultRecord& record) const override;
  // Kills, stops, powers off or pauses the targets, damages their files if the fault asks for that,
  // and records the evidence. A rolling restart restarts only its first node here.
  void strike(FaultRecord& record, Time now) override;
  // Returns whether the fault is a rolling restart with nodes left to restart.
  bool has_step(const FaultRecord& record) const override;
  // Kills the next node of a rolling restart, and starts it again unless another fault keeps it
  // down or paused.
  void step(FaultRecord& record) override;
  // Records at the fault's end which targets were running after all or were never reached. It also
  // kills those that have not exited after this fault's SIGTERM.
  void prove(FaultRecord& record, Time now) override;
  // Ends the fault, and restarts or resumes its nodes unless another fault holds them. Errors are
  // appended to `refused`.
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  // Removes the `core` nodes from every process fault. `settle` then restarts or resumes them.
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  // Restarts a member that we killed or resumes a node that we paused, unless an active fault still
  // holds it. Errors are appended to `refused`.
  void settle(const std::string& node, Time now, Refusals& refused) override;
  // Resumes or restarts every node that faults have left paused or down. Call it once no fault is
  // active.
  void clear(Time now, Refusals& refused) override;
  // Records how each node that has exited after our SIGTERM ended. Returns the ids of the records
  // that it has updated.
  std::vector<int> tend(std::vector<FaultRecord>& records) override;

 private:
  struct Injection {
    std::set<std::string> held_down;      // nodes that this fault keeps down
    std::set<std::string> held_still;     // nodes that it keeps paused
    std::vector<std::string> to_restart;  // the rest of a rolling restart, in reverse order
    bool loses_power = false;             // `held_down` nodes also lose unsynced writes
    std::optional<FileDamage> damage;     // applied to the `held_down` nodes
  };

  // Kills the node or cuts its power, and records the evidence.
  void take_down(const Injection& strike, FaultRecord& record, const std::string& node);
  // Sends SIGTERM without waiting. For an `upgrade`, also switches the node to the new build.
  void stop_gracefully(FaultRecord& record, const std::string& node);
  // Ends a graceful stop by killing whatever is left of the node. Returns how it ended, as
  // evidence.
  std::string finish_stop(const std::string& node);
  void pause_node(FaultRecord& record, const std::string& node);
  void damage_files(const FileDamage& damage, FaultRecord& record, const std::string& node);
  // Resumes a node that has `stopped` suspended processes. Throws EnvironmentError if some stay
  // paused.
  void wake_node(const std::string& node, int stopped);
  // Returns whether an active fault keeps the node down or paused.
  bool is_held(const std::string& node) const;
  // Returns whether an active fault keeps the node killed or stopped. A pause does not count.
  bool is_held_down(const std::string& node) const;

  Cluster& cluster_;
  Aim& aim_;
  const Presence& presence_;
  std::map<int, Injection> injections_;  // by the record's id
  std::set<std::string> down_;           // killed by us, not started since
  // The nodes that are still paused, each with the number of its suspended processes.
  std::map<std::string, int> still_;
  std::map<std::string, int> stopping_;  // nodes yet to exit after SIGTERM, with the fault's id
  std::set<std::string> upgraded_;
  DamagedMinority damaged_;
};

// One warning for each node that outlived a SIGTERM by several seconds.
std::vector<std::string> ignored_sigterms(const std::vector<FaultRecord>& records);

}  // namespace faultrig
