#include "live/docker/service_containers.hpp"

#include <fmt/format.h>

#include <algorithm>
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

class ServicePlanner {
 public:
  ServicePlanner(const Services& services, const ClusterParts& parts, const EngineClient& engine,
                 const RunContainers& run, const std::vector<NodePlace>& places)
      : services_(services),
        engine_(engine),
        run_(run),
        storage_(services, places, has_disk_faults(parts.plan)) {}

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
    // A job that reads its input would never finish.
    node.keeps_input_open = service.keeps_input_open && !service.is_job;
    node.folder = service.folder;
    node.capabilities = service.capabilities;
    node.host_settings = service.host_settings;
    std::set<std::string> taken;
    for (const ServiceMount& mount : service.mounts) {
      add_mount(node, mount, place, name);
      taken.insert(mount.to);
    }
    for (const auto& [setting, value] : node.host_settings) {
      if (setting != "Tmpfs") continue;
      for (const auto& [path, options] : value.as_map()) taken.insert(path);
    }
    const Value* const volumes = image.config.find("Volumes");
    if (volumes == nullptr || !volumes->is_map()) return node;
    for (const auto& [path, unused] : volumes->as_map()) {
      if (!taken.contains(normal_container_path(path)))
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
  const std::vector<SharedDisk>& shared_disks() const { return storage_.shared_disks(); }

 private:
  struct Image {
    std::string name;
    Value config;
  };

  const Image& image_of(const ServicePlan& service) {
    const auto known = images_.find(service.name);
    if (known != images_.end()) return known->second;
    const std::string who = "service " + service.name;
    for (const ServicePlan& builder : services_.plans) {
      if (!service.build && builder.build && builder.image == service.image)
        return image_of(builder);
    }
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

  // Docker copies an image's files into an empty volume when it creates a container. This one is
  // never started, and comes before the disks are mounted, so that no fault can undo the copy.
  void add_mount(ContainerPlan& node, const ServiceMount& mount, const NodePlace& place,
                 const std::string& name) {
    const fs::path volume = storage_.add_mount(node, name, mount, place);
    if (volume.empty() || !fs::is_empty(volume)) return;
    ContainerPlan filler;
    filler.name = fmt::format("{}-volume-{}", node.name, node.binds.size());
    filler.image = node.image;
    filler.command = node.command;
    filler.labels = node.labels;
    filler.network = "none";
    filler.volumes_in_folders = {{volume.string(), mount.to}};
    Container::create(engine_, filler, fmt::format("the volume {} of {}", mount.to, name));
    make_open_folder(volume);
  }

  const Services& services_;
  const EngineClient& engine_;
  const RunContainers& run_;
  ServiceStorage storage_;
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
    for (const ServicePlan& user : services.plans) {  // a job uses the network of a node
      if (&user != &service && !(user.is_job && machine_for(services, user) == i)) continue;
      for (const auto& [name, address] : user.hosts) {
        known.push_back(fmt::format("{}:{}", name, address));
      }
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
  planned.shared_disks = planner.shared_disks();
  return planned;
}

}  // namespace faultrig::live
