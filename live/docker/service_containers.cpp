#include "live/docker/service_containers.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <set>

#include "harness/crash/crash.hpp"
#include "harness/store.hpp"
#include "live/disk/node_disk.hpp"
#include "live/docker/images.hpp"
#include "live/docker/open_folder.hpp"
#include "live/docker/service_build.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t largest_copy = std::uintmax_t{256} << 20;

std::vector<std::string> words_of(const Value& config, const char* name) {
  std::vector<std::string> words;
  const Value* const given = config.find(name);
  if (given == nullptr || !given->is_list()) return words;
  for (const Value& word : given->as_list()) {
    if (word.is_string()) words.push_back(word.as_string());
  }
  return words;
}

// As Docker has it: who names an entrypoint does without the command of the image.
std::vector<std::string> command_of(const ServicePlan& service, const Value& config) {
  std::vector<std::string> words =
      service.entrypoint ? *service.entrypoint : words_of(config, "Entrypoint");
  const std::vector<std::string> rest = service.command      ? *service.command
                                        : service.entrypoint ? std::vector<std::string>()
                                                             : words_of(config, "Cmd");
  words.insert(words.end(), rest.begin(), rest.end());
  if (!words.empty()) return words;
  throw service.place.error(
      fmt::format("neither service {} nor its image has a command", service.name));
}

// With the owners of the files, whom programs inside may need.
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
  };
  copy_one(from, to);
  if (!fs::is_directory(from, error)) return;
  for (const auto& entry : fs::recursive_directory_iterator(from, error)) {
    copy_one(entry.path(), to / entry.path().lexically_relative(from));
  }
  if (error) throw EnvironmentError("cannot read", from.string(), error.value());
}

class ServicePlanner {
 public:
  ServicePlanner(const Services& services, const ClusterParts& parts, const EngineClient& engine,
                 const RunContainers& run, const std::vector<NodePlace>& places)
      : services_(services), parts_(parts), engine_(engine), run_(run), places_(places) {
    std::map<std::string, int> users;
    for (const ServicePlan& service : services.plans) {
      std::set<std::string> names;
      for (const ServiceMount& mount : service.mounts) {
        if (mount.kind == ServiceMount::Kind::volume) names.insert(mount.from);
      }
      for (const std::string& name : names) users[name] += service.is_job ? 1 : service.replicas;
    }
    for (const auto& [name, count] : users) {
      if (count > 1 && !name.empty()) shared_.insert(name);
    }
  }

  ContainerPlan plan(const ServicePlan& service, const std::string& name, const NodePlace& place) {
    const Image& image = image_of(service);
    ContainerPlan node;
    node.name = container_name(run_, name);
    node.image = image.name;
    node.command = command_of(service, image.config);
    for (const auto& [variable, value] : service.environment) {
      node.environment.push_back(fmt::format("{}={}", variable, value));
    }
    node.labels = run_.labels();
    node.user = service.user;
    node.folder = service.folder;
    node.capabilities = service.capabilities;
    node.host_settings = service.host_settings;
    std::set<std::string> taken;
    for (const ServiceMount& mount : service.mounts) {
      add_mount(node, mount, place, name);
      taken.insert(mount.to);
    }
    const Value* const volumes = image.config.find("Volumes");
    if (volumes == nullptr || !volumes->is_map()) return node;
    for (const auto& [path, unused] : volumes->as_map()) {
      if (!taken.contains(path))
        add_mount(node, {ServiceMount::Kind::volume, "", path}, place, name);
    }
    return node;
  }

  HealthCheck check_of(const ServicePlan& service) {
    HealthCheck check = service.health.value_or(HealthCheck());
    const Value* const own = image_of(service).config.find("Healthcheck");
    if (check.is_off || !check.command.empty() || own == nullptr) return check;
    check.command = health_command(words_of(*own, "Test")).value_or(std::vector<std::string>());
    if (service.health) return check;
    const auto milliseconds = [&](const char* name, std::int64_t fallback) {
      const std::int64_t given = own->integer_or(name, 0) / 1'000'000;
      return std::chrono::milliseconds(given > 0 ? given : fallback);
    };
    constexpr std::int64_t default_value = 30'000;
    check.timeout = milliseconds("Timeout", default_value);
    const auto retries = std::clamp<std::int64_t>(own->integer_or("Retries", 0), 3, 1'000);
    check.healthy_within =
        std::max(milliseconds("StartPeriod", 1) + milliseconds("Interval", default_value) * retries,
                 min_health_timeout);
    return check;
  }

  const std::vector<std::string>& notes() const { return notes_; }

 private:
  struct Image {
    std::string name;
    Value config;
  };

  const Image& image_of(const ServicePlan& service) {
    const auto known = images_.find(service.name);
    if (known != images_.end()) return known->second;
    const std::string who = "service " + service.name;
    Image image{service.image, {}};
    if (service.build && !image.name.empty() &&
        has_image(engine_, image.name, "find the image of " + who)) {
      notes_.push_back(
          fmt::format("service {} uses the existing image {}; `docker compose build` rebuilds it",
                      service.name, image.name));
    } else if (service.build) {
      image.name = build_service(engine_, services_, service);
    }
    image.config = config_of_image(engine_, image.name, who);
    return images_.emplace(service.name, std::move(image)).first->second;
  }

  // A path of the run's own, below the data of the node. It ends with those data, and disk faults
  // strike it too.
  fs::path own_path(const NodePlace& place, const std::string& name, const std::string& inside) {
    std::string flat = name + inside;
    std::ranges::replace(flat, '/', '_');
    return place.data() / flat;
  }

  void add_mount(ContainerPlan& node, const ServiceMount& mount, const NodePlace& place,
                 const std::string& name) {
    fs::path from = mount.from;
    bool is_read_only = mount.is_read_only;
    if (mount.kind == ServiceMount::Kind::volume) {
      const bool is_shared = shared_.contains(mount.from);
      if (!is_shared && !has_disk_faults(parts_.plan)) {
        node.volumes.push_back(mount.to);
        return;
      }
      from = is_shared ? own_path(places_.front(), "volume_", mount.from)
                       : own_path(place, name, mount.to);
      make_open_folder(from);
    } else if (mount.kind == ServiceMount::Kind::text) {
      from = own_path(place, name, mount.to);
      write_file(from, mount.from);
    } else if (!fs::exists(from)) {  // Docker makes an empty folder
      from = own_path(place, name, mount.to);
      make_open_folder(from);
    } else if (!is_read_only) {
      from = own_path(place, name, mount.to);
      copy_for_run(mount.from, from, "service " + name);
    }
    node.binds.push_back({from.string(), mount.to, is_read_only});
  }

  const Services& services_;
  const ClusterParts& parts_;
  const EngineClient& engine_;
  const RunContainers& run_;
  const std::vector<NodePlace>& places_;
  std::set<std::string> shared_;         // volumes of several containers
  std::map<std::string, Image> images_;  // by service
  std::vector<std::string> notes_;
};

// NAME:ADDRESS of everybody, as a node or a client calls them.
std::vector<std::string> hosts_of_all(const Services& services,
                                      const std::map<std::string, Ipv4>& addresses) {
  std::vector<std::string> hosts;
  for (const auto& [name, address] : addresses) {
    hosts.push_back(fmt::format("{}:{}", name, to_string(address)));
  }
  for (const ServiceNode& node : services.nodes) {
    for (const std::string& name : services.other_names_of(node)) {
      hosts.push_back(fmt::format("{}:{}", name, to_string(addresses.at(node.name))));
    }
  }
  return hosts;
}

// A service does not see its node's folder, so the one file is bound into its container.
void add_sdk_output(ContainerPlan& node, const ServicePlan& service, const NodePlace& place) {
  for (const auto& [variable, value] : service.environment) {
    if (variable == sdk_output_variable) return;
  }
  const fs::path file = place.folder / sdk_output_file;
  const std::string inside = fmt::format("/faultrig-{}", sdk_output_file);
  write_file(file, "");
  std::error_code error;
  fs::permissions(file, fs::perms(0666), error);  // the image may run as any user
  if (error) throw EnvironmentError("cannot create", file.string(), error.value());
  node.binds.push_back({file.string(), inside, false});
  node.environment.push_back(fmt::format("{}={}", sdk_output_variable, inside));
}

// A job runs beside whoever waits for it, so that it is there for nobody else's faults.
std::size_t machine_for(const Services& services, const ServicePlan& job) {
  for (std::size_t i = 0; i < services.nodes.size(); ++i) {
    const auto& needs = services.plans[services.nodes[i].service].needs;
    if (std::ranges::count(needs, job.name, &ServiceDependency::service) > 0) return i;
  }
  return 0;
}

}  // namespace

ServiceContainers plan_services(const Services& services, const ClusterParts& parts,
                                const EngineClient& engine, const RunContainers& run,
                                const std::map<std::string, Ipv4>& addresses,
                                const std::vector<NodeName>& nodes) {
  ServiceContainers planned;
  planned.nodes.places = make_places(parts, addresses, nodes);
  const std::vector<NodePlace>& places = planned.nodes.places;
  ServicePlanner planner(services, parts, engine, run, places);
  const std::vector<std::string> hosts = hosts_of_all(services, addresses);
  for (std::size_t i = 0; i < services.nodes.size(); ++i) {
    const ServicePlan& service = services.plans[services.nodes[i].service];
    planned.nodes.nodes.push_back(planner.plan(service, nodes[i], places[i]));
    add_sdk_output(planned.nodes.nodes.back(), service, places[i]);
    planned.checks.push_back(planner.check_of(service));
    std::vector<std::string> known = hosts;
    for (const auto& [name, address] : service.hosts) {
      known.push_back(fmt::format("{}:{}", name, address));
    }
    planned.nodes.holders.push_back(plan_holder(engine, run, parts.programs, nodes[i], known));
    if (!service.host_name.empty() && service.replicas == 1) {
      planned.nodes.holders.back().host_name = service.host_name;
    }
  }
  for (const ServicePlan& service : services.plans) {
    if (!service.is_job) continue;
    const std::size_t machine = machine_for(services, service);
    planned.jobs.push_back({&service, planner.plan(service, service.name, places[machine]), machine,
                            planner.check_of(service)});
  }
  planned.notes = planner.notes();
  return planned;
}

}  // namespace faultrig::live
