// The control process's handles to the nodes' fault-injecting disks.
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

// Returns why disk faults are unsupported on this host, with a remedy, or an empty string if they
// work.
std::string disks_cannot();

// Runs faultrig_disk, a FUSE file system that is mounted over the node's data folder while this
// object lives.
class NodeDisk {
 public:
  // `space` is the file of the mount namespace in which to mount the disk, for all users. If it is
  // empty, the disk is mounted in our namespace, for our user only. Throws EnvironmentError.
  NodeDisk(const NodeName& node, const std::filesystem::path& folder, std::uint64_t seed,
           const std::filesystem::path& programs, const std::string& space = "");
  ~NodeDisk();
  NodeDisk(NodeDisk&& other) noexcept;
  NodeDisk& operator=(NodeDisk&&) = delete;

  // Keeps all changes so far from being lost.
  void make_durable();
  void check();  // see NodeDisks::check
  // From now on a sync does not return. Kill the node next, and then call fail_power().
  void begin_power_failure();
  // Loses unsynced changes, as a power failure would. The node must not be running. The result's
  // `processes` is not filled in.
  PowerLoss fail_power();
  // Replaces the disk's active faults: slow syncs, a full disk and I/O errors.
  void set(const DiskRule& rule);
  DiskCounters counters();
  // Sets the file operations at which the disk blocks the node, so that it can be killed there.
  void set_crash_points(const CrashPointRule& rule);
  // Returns the crash site at which the node is blocked, if any, and how often each was visited.
  CrashPointStatus crash_points();
  // Sets which files later calls of `damage_files` may corrupt.
  void select_for_damage(FileSelection selection) { damageable_ = std::move(selection); }
  DamagedFiles damage_files(const FileDamage& damage);

 private:
  // Sends a line to faultrig_disk, unless it is empty, and returns the line that comes back.
  std::string send_request(const std::string& request);

  NodeName node_;
  FileSelection damageable_;
  pid_t program_ = -1;
  Descriptor line_;  // the connection to faultrig_disk
};

// Returns whether the plan may inject disk faults or power failures. Only then do nodes get a
// NodeDisk.
bool has_disk_faults(const RunPlan& plan);

// The disks of a run's nodes. It is empty if the plan has no disk faults.
class NodeDisks {
 public:
  // Mounts a disk over the node's data folder. `space` is as for NodeDisk. Throws EnvironmentError.
  void add(const RunPlan& plan, const TargetManifest& manifest, const NodeName& node,
           const std::filesystem::path& folder, const std::filesystem::path& programs,
           const std::string& space = "");
  // Throws EnvironmentError when the node has none.
  NodeDisk& of(const NodeName& node);
  // Throws EnvironmentError if a disk's process has died or has run out of descriptors.
  void check() {
    for (auto& entry : disks_) entry.second.check();
  }
  void make_durable() {
    for (auto& entry : disks_) entry.second.make_durable();
  }

 private:
  std::map<NodeName, NodeDisk> disks_;
};

}  // namespace faultrig::live
