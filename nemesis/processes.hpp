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

// The faults that damage the files of a node while it is down.
//
// No system can promise to survive damage to a majority of its copies, and damage is never healed.
// So, as in Jepsen, it is confined to one minority for the whole run, unless a plan names nodes.

// Nothing if the order is for another kind of fault. Its parameters must be complete.
std::optional<FileDamage> file_damage_of(const FaultOrder& order);

// "3 bits flipped in wal at byte 7".
std::string file_damage_evidence(const FileDamage& damage, const DamagedFiles& damaged);

class DamagedMinority {
 public:
  // `node`, or one that was damaged before if the minority is already as large as it can be.
  std::string admit(const std::string& node, std::size_t cluster_size, Random& rng);

 private:
  std::vector<std::string> nodes_;
};

class StruckProcesses final : public Subject {
 public:
  // All must outlive this.
  StruckProcesses(Cluster& cluster, Aim& aim, Presence& presence)
      : cluster_(cluster), aim_(aim), presence_(presence) {
    presence.is_held_down = [this](const std::string& node) { return is_held_down(node); };
  }

  FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                 FaultRecord& record) override;
  Damage damage_of(const FaultRecord& record) const override;
  void strike(FaultRecord& record, Time now) override;
  // A rolling restart.
  bool has_step(const FaultRecord& record) const override;
  void step(FaultRecord& record) override;
  void prove(FaultRecord& record, Time now) override;
  void release(const FaultRecord& record, Time now, Refusals& refused) override;
  void spare(const std::vector<std::string>& core, Time now, std::vector<FaultRecord>& records,
             Refusals& refused) override;
  void settle(const std::string& node, Time now, Refusals& refused) override;
  void clear(Time now, Refusals& refused) override;
  std::vector<int> tend(std::vector<FaultRecord>& records) override;

 private:
  struct Injection {
    std::set<std::string> held_down;
    std::set<std::string> held_still;
    std::vector<std::string> to_restart;  // the next one last
    bool loses_power = false;             // those held down, and not just their processes
    std::optional<FileDamage> damage;     // on those held down
  };

  void take_down(const Injection& strike, FaultRecord& record, const std::string& node);
  void stop_gracefully(FaultRecord& record, const std::string& node);
  // Kills a node that has not exited since its SIGTERM. Returns the evidence.
  std::string finish_stop(const std::string& node);
  void pause_node(FaultRecord& record, const std::string& node);
  void damage_files(const FileDamage& damage, FaultRecord& record, const std::string& node);
  void wake_node(const std::string& node, int stopped);
  bool is_held(const std::string& node) const;
  bool is_held_down(const std::string& node) const;

  Cluster& cluster_;
  Aim& aim_;
  const Presence& presence_;
  std::map<int, Injection> injections_;  // by the record's id
  std::set<std::string> down_;           // killed by us, not started since
  // Paused by us, not resumed or killed since; how many processes were seen to stop.
  std::map<std::string, int> still_;
  std::map<std::string, int> stopping_;  // sent SIGTERM and not seen to exit; the id of the record
  std::set<std::string> upgraded_;
  DamagedMinority damaged_;
};

// One warning for each node that outlived a SIGTERM by several seconds.
std::vector<std::string> ignored_sigterms(const std::vector<FaultRecord>& records);

}  // namespace faultrig
