// The control side of disks that can fail: one for a node, and those of a whole run.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "harness/cluster.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/disk/file_damage.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Our side of the disk of a node that can fail: the program faultrig_disk, mounted over the node's
// data folder for as long as this lives.

// Why there can be none here, and what would make it possible; empty when there can.
std::string disks_cannot();

class NodeDisk {
 public:
  // `space`: the file of a mount namespace in which it is to be seen, by all users; empty: ours, by
  // us. Throws EnvironmentError.
  NodeDisk(const NodeName& node, const std::filesystem::path& folder, std::uint64_t seed,
           const std::filesystem::path& programs, const std::string& space = "");
  ~NodeDisk();
  NodeDisk(NodeDisk&& other) noexcept;
  NodeDisk& operator=(NodeDisk&&) = delete;

  // From now on a sync does not return. Kill the node next, and then call fail_power().
  void begin_power_failure();
  // Loses what was not synced. The node must not run. `processes` is not known here.
  PowerLoss fail_power();
  void set(const DiskRule& rule);
  DiskCounters counters();
  void set_crash_points(const CrashPointRule& rule);
  CrashPointStatus crash_points();
  void select_for_damage(FileSelection selection) { damageable_ = std::move(selection); }
  DamagedFiles damage_files(const FileDamage& damage);

 private:
  std::string ask(const std::string& request);

  NodeName node_;
  FileSelection damageable_;
  pid_t program_ = -1;
  Descriptor line_;  // to and from it
};

// The disks of all nodes of a run that can fail: none where the plan has no faults of them.

// Power failures included. Nodes are given a disk that can fail only where it is going to.
bool has_disk_faults(const RunPlan& plan);

class NodeDisks {
 public:
  // Mounts one over the node's data folder; `space` as for a NodeDisk. Throws EnvironmentError.
  void add(const RunPlan& plan, const TargetManifest& manifest, const NodeName& node,
           const std::filesystem::path& folder, const std::filesystem::path& programs,
           const std::string& space = "");
  // Throws EnvironmentError when the node has none.
  NodeDisk& of(const NodeName& node);

 private:
  std::map<NodeName, NodeDisk> disks_;
};

}  // namespace faultrig::live
