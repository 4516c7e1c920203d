// Decides where the volumes and bind mounts of a compose file are kept during a run.
//
// Every run has its own volumes, and its own copy of each writable folder of this host, so it never
// changes the user's files. Containers that mount the same volume or folder share it, as they do
// under Compose. It lies on the disk of the node that writes to it, or on a disk of its own if
// several do.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "live/compose/services.hpp"
#include "live/docker/containers.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {

// A volume or folder that several nodes use. In production they would run on one host, so it loses
// unsynced writes only when the last of them loses power.
struct SharedDisk {
  std::string name;  // for messages: "the volume data"
  std::filesystem::path folder;
  std::set<NodeName> users;
};

class ServiceStorage {
 public:
  // `places` are those of `services.nodes`.
  ServiceStorage(const Services& services, const std::vector<NodePlace>& places,
                 bool has_disk_faults);

  // Adds the mount to the container `name`, and creates its folder if that is new. `place` is that
  // of the container's node. Returns the folder of a volume that Docker has yet to fill from the
  // image, or an empty path. Throws EnvironmentError, also if a folder is too large to copy.
  std::filesystem::path add_mount(ContainerPlan& container, const std::string& name,
                                  const ServiceMount& mount, const NodePlace& place);

  const std::vector<SharedDisk>& shared_disks() const { return shared_disks_; }

 private:
  struct Store {
    std::set<std::string> containers;
    std::set<NodeName> owners;  // the nodes that write to it, or serve clients from it
    int mounts = 0;
    std::filesystem::path path;  // empty until it is created
  };

  // Returns the name of the volume, or the path of the outermost writable folder that contains the
  // source. It is empty if no other container can see changes to this mount.
  std::string store_name(const ServiceMount& mount) const;
  std::filesystem::path path_for(const std::string& name, const Store& store,
                                 const NodePlace& place, const std::string& file);

  const std::vector<NodePlace>& places_;
  bool has_disk_faults_;
  std::set<std::filesystem::path> writable_sources_;
  std::set<std::filesystem::path> database_sources_;  // those of them that a database mounts
  std::map<std::string, Store> stores_;
  std::vector<SharedDisk> shared_disks_;
};

}  // namespace faultrig::live
