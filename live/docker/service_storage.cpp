#include "live/docker/service_storage.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "harness/store.hpp"
#include "live/docker/open_folder.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;
using MountKind = ServiceMount::Kind;

constexpr std::uintmax_t largest_copy = std::uintmax_t{256} << 20;

fs::path real_path(const fs::path& path) {
  std::error_code error;
  const fs::path real = fs::weakly_canonical(path, error);
  if (error) throw EnvironmentError("cannot read", path.string(), error.value());
  return real.has_filename() ? real : real.parent_path();
}

bool is_within(const fs::path& path, const fs::path& folder) {
  return std::ranges::mismatch(folder, path).in1 == folder.end();
}

// Keeps the owners of the files, which programs inside may need, and their times.
void copy_for_run(const fs::path& from, const fs::path& to, const std::string& who) {
  std::error_code error;
  std::uintmax_t bytes = 0;
  const auto copy_one = [&](const fs::path& source, const fs::path& copy) {
    struct stat about {};
    if (::lstat(source.c_str(), &about) != 0) return;
    if (S_ISDIR(about.st_mode)) {
      fs::create_directories(copy, error);
    } else if (S_ISLNK(about.st_mode)) {
      fs::copy_symlink(source, copy, error);
    } else if (S_ISREG(about.st_mode)) {
      bytes += static_cast<std::uintmax_t>(about.st_size);
      if (bytes > largest_copy) {
        throw EnvironmentError("cannot copy",
                               fmt::format("{} for {}: it is larger than {} MiB", from.string(),
                                           who, largest_copy >> 20),
                               0, "add :ro to the volume if the service only reads it");
      }
      fs::copy_file(source, copy, fs::copy_options::overwrite_existing, error);
    } else {
      return;  // sockets and devices are of this machine
    }
    if (error) throw EnvironmentError("cannot copy", source.string(), error.value());
    (void)!::lchown(copy.c_str(), about.st_uid, about.st_gid);
    if (!S_ISLNK(about.st_mode)) ::chmod(copy.c_str(), about.st_mode & 07777);
    const timespec times[] = {about.st_atim, about.st_mtim};
    ::utimensat(AT_FDCWD, copy.c_str(), times, AT_SYMLINK_NOFOLLOW);
  };
  copy_one(from, to);
  if (!fs::is_directory(from, error)) return;
  const fs::path destination = real_path(to);
  for (fs::recursive_directory_iterator entry(from, error); !error && entry != end(entry);
       entry.increment(error)) {
    if (is_within(destination, entry->path())) {  // the folder of the runs
      entry.disable_recursion_pending();
    } else {
      copy_one(entry->path(), to / entry->path().lexically_relative(from));
    }
  }
  if (error) throw EnvironmentError("cannot read", from.string(), error.value());
}

}  // namespace

ServiceStorage::ServiceStorage(const Services& services, const std::vector<NodePlace>& places,
                               bool has_disk_faults)
    : places_(places), has_disk_faults_(has_disk_faults) {
  for (const ServicePlan& service : services.plans) {
    for (const ServiceMount& mount : service.mounts) {
      // Docker creates a missing source as an empty folder.
      if (mount.kind == MountKind::folder && (!mount.is_read_only || !fs::exists(mount.from)))
        writable_sources_.insert(real_path(mount.from));
      if (mount.kind == MountKind::folder && !mount.is_read_only && service.is_database &&
          !fs::is_regular_file(mount.from)) {
        database_sources_.insert(real_path(mount.from));
      }
    }
  }
  const auto add_user = [&](const ServicePlan& service, const std::string& container) {
    const bool gets_requests = std::ranges::count(services.wish.ask, service.name) > 0;
    for (const ServiceMount& mount : service.mounts) {
      const std::string name = store_name(mount);
      if (name.empty()) continue;
      stores_[name].containers.insert(container);
      ++stores_[name].mounts;
      if (!service.is_job && (!mount.is_read_only || gets_requests))
        stores_[name].owners.insert(container);
    }
  };
  for (const ServiceNode& node : services.nodes) add_user(services.plans[node.service], node.name);
  for (const ServicePlan& service : services.plans) {
    if (service.is_job) add_user(service, service.name);
  }
}

std::string ServiceStorage::store_name(const ServiceMount& mount) const {
  if (mount.kind != MountKind::folder) return mount.kind == MountKind::volume ? mount.from : "";
  const fs::path source = real_path(mount.from);
  // A file of settings is not shared merely because another service mounts the whole project.
  if (mount.is_read_only && fs::is_regular_file(source) && !writable_sources_.contains(source))
    return "";
  const auto has_source = [&](const fs::path& folder) { return is_within(source, folder); };
  // Nor is a database's folder.
  const auto of_database = std::ranges::find_if(database_sources_, has_source);
  if (of_database != database_sources_.end()) return of_database->string();
  const auto outermost = std::ranges::find_if(writable_sources_, has_source);
  return outermost == writable_sources_.end() ? "" : outermost->string();
}

fs::path ServiceStorage::path_for(const std::string& name, const Store& store,
                                  const NodePlace& place, const std::string& file) {
  if (store.owners.empty()) return place.data() / file;
  const NodePlace& owner = *std::ranges::find(places_, *store.owners.begin(), &NodePlace::name);
  if (store.owners.size() == 1) return owner.data() / file;
  const fs::path folder = owner.folder / "shared" / std::to_string(shared_disks_.size() + 1);
  make_open_folder(folder);
  shared_disks_.push_back(
      {name.starts_with('/') ? name : "the volume " + name, folder, store.owners});
  return folder / file;
}

fs::path ServiceStorage::add_mount(ContainerPlan& container, const std::string& name,
                                   const ServiceMount& mount, const NodePlace& place) {
  const auto bind = [&](const fs::path& from) {
    container.binds.push_back({from.string(), mount.to, mount.is_read_only});
  };
  std::string file = name + mount.to;
  std::ranges::replace(file, '/', '_');
  if (mount.kind == MountKind::text) {  // it is no data, so faults spare it
    write_file(place.folder / file, mount.from);
    // Its owner is root, whichever user the container has, so everyone must be able to read it.
    if (mount.mode) ::chmod((place.folder / file).c_str(), *mount.mode | 0444U);
    bind(place.folder / file);
    return {};
  }
  const std::string key = store_name(mount);
  if (key.empty() && mount.kind == MountKind::folder) {
    bind(mount.from);
    return {};
  }
  Store anonymous;
  Store& store = key.empty() ? anonymous : stores_.at(key);
  if (mount.kind == MountKind::volume && store.mounts <= 1 && !mount.is_read_only) {
    if (mount.is_in_memory) {
      container.host_settings.emplace_back("Tmpfs", Value::map({{mount.to, "exec"}}));
      return {};
    }
    if (!has_disk_faults_) {
      container.volumes.push_back(mount.to);
      return {};
    }
  }
  if (store.path.empty()) {
    store.path = path_for(key, store, place, file);
    if (mount.kind == MountKind::folder && fs::exists(key)) {
      copy_for_run(key, store.path, "service " + name);
    } else {
      make_open_folder(store.path);
    }
  }
  if (mount.kind == MountKind::volume && mount.subpath.empty()) {
    bind(store.path);
    return store.path;
  }
  const fs::path part = mount.kind == MountKind::volume
                            ? fs::path(mount.subpath)
                            : real_path(mount.from).lexically_relative(key);
  const fs::path from = part == "." ? store.path : store.path / part;
  if (!fs::exists(from)) make_open_folder(from);
  bind(from);
  return {};
}

}  // namespace faultrig::live
