#include "live/compose/service_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/history/whole.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/compose/compose_syntax.hpp"
#include "live/compose/services.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

const YamlTree* declared(const YamlTree& root, const std::string& kind, const std::string& name) {
  const YamlTree* const all = root.find(kind);
  return all == nullptr ? nullptr : all->find(name);
}

// A name, or a path of this machine.
ServiceMount mount_from(const YamlTree& place, const std::string& source, const YamlTree& root,
                        ComposeContext& reading) {
  ServiceMount mount;
  const bool is_path =
      source.starts_with('.') || source.starts_with('/') || source.starts_with('~');
  if (is_path) {
    mount.kind = ServiceMount::Kind::folder;
    mount.from = reading.path(source);
    return mount;
  }
  mount.from = source;
  if (source.empty()) return mount;
  const YamlTree* const volume = declared(root, "volumes", source);
  if (volume == nullptr) {
    throw reading.error(place, fmt::format("volume `{}` is not declared", source),
                        fmt::format("declare it at the top level (volumes: {{{}: }}), or begin it "
                                    "with ./ if it is a folder",
                                    source));
  }
  if (const YamlTree* const outside = volume->find("external");
      outside != nullptr && (!outside->is_scalar() || reading.flag(*outside, "external"))) {
    reading.note(place, fmt::format("the external volume {} is replaced by an empty one", source));
  }
  if (const YamlTree* const options = volume->find("driver_opts")) {
    const YamlTree* const type = options->find("type");
    mount.is_in_memory = type != nullptr && type->text == "tmpfs";
    reading.note(place, mount.is_in_memory
                            ? fmt::format("the tmpfs volume {} is emptied when its container "
                                          "stops, unless another one mounts it too",
                                          source)
                            : fmt::format("`driver_opts` is ignored, so the volume {} is new and "
                                          "local",
                                          source));
  }
  return mount;
}

ServiceMount short_form(const YamlTree& item, const YamlTree& root, ComposeContext& reading) {
  const std::string& text = reading.text(item, "volumes");
  const std::size_t first = text.find(':');
  if (first == std::string::npos) {
    ServiceMount mount;
    mount.to = text;
    return mount;
  }
  ServiceMount mount = mount_from(item, text.substr(0, first), root, reading);
  const std::size_t second = std::min(text.find(':', first + 1), text.size());
  mount.to = text.substr(first + 1, second - first - 1);
  const std::string modes = "," + text.substr(std::min(second + 1, text.size())) + ",";
  mount.is_read_only = modes.find(",ro,") != std::string::npos;
  return mount;
}

using std::chrono::nanoseconds;

// Parses the key `healthcheck`. Throws UsageError.
HealthCheck read_health_check(const YamlTree& value, const ComposeContext& reading) {
  constexpr nanoseconds longest = std::chrono::hours(1);
  nanoseconds interval = std::chrono::seconds(30), timeout = std::chrono::seconds(30), grace{};
  int retries = 3;
  HealthCheck check;
  std::vector<std::string> test;
  for (const auto& [key, given] : reading.map(value, "healthcheck")) {
    const auto length = [&, &key = key, &given = given] {
      return std::min(reading.duration(given, key), longest);
    };
    if (key == "test") {
      test = reading.texts(given, key);
      if (given.is_scalar()) test.insert(test.begin(), "CMD-SHELL");
    } else if (key == "interval") {
      interval = length();
    } else if (key == "timeout") {
      timeout = length();
    } else if (key == "start_period") {
      grace = length();
    } else if (key == "retries") {
      const int number = reading.number(given, key, 0, 10'000);
      if (number > 0) retries = number;
    } else if (key == "disable") {
      check.is_off = reading.flag(given, key);
    } else if (key != "start_interval" && !key.starts_with("x-")) {
      throw reading.error(given, fmt::format("unknown key `healthcheck.{}`", key));
    }
  }
  const auto in_milliseconds = [](nanoseconds time) {
    return std::max(std::chrono::duration_cast<std::chrono::milliseconds>(time),
                    std::chrono::milliseconds(1));
  };
  check.timeout = in_milliseconds(timeout);
  check.healthy_within = std::max(in_milliseconds(grace + interval * retries), min_health_timeout);
  if (!test.empty()) {
    const std::optional<std::vector<std::string>> command = health_command(test);
    if (!command) {
      throw reading.error(value, "`healthcheck.test` is not a valid command",
                          "a list must begin with CMD or CMD-SHELL");
    }
    check.command = *command;
    check.is_off = check.is_off || command->empty();
  }
  return check;
}

std::string read_subpath(const YamlTree& item, const ComposeContext& reading) {
  const YamlTree* const options = item.find("volume");
  const YamlTree* const subpath = options == nullptr ? nullptr : options->find("subpath");
  if (subpath == nullptr) return "";
  const fs::path path = fs::path(reading.text(*subpath, "subpath")).lexically_normal();
  if (path.is_absolute() || std::ranges::count(path, fs::path("..")) > 0) {
    throw reading.error(*subpath, "`subpath` must be a path within the volume");
  }
  return path.string();
}

// Compose prints a mode in octal or in decimal, depending on its version.
unsigned read_mode(const YamlTree& value, const ComposeContext& reading) {
  std::string_view text = reading.text(value, "mode");
  const int base = text.starts_with('0') ? 8 : 10;
  if (text.starts_with("0o")) text.remove_prefix(2);
  unsigned mode = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), mode, base);
  if (error != std::errc() || end != text.data() + text.size()) {
    throw reading.error(value, "`mode` must be a number such as 0644");
  }
  return mode & 0777U;
}

std::string tmpfs_options(const YamlTree& mount, ComposeContext& reading) {
  const YamlTree* const options = mount.find("tmpfs");
  const YamlTree* const size = options == nullptr ? nullptr : options->find("size");
  return size == nullptr ? "" : fmt::format("size={}", reading.bytes(*size, "size"));
}

// Parses the key `volumes`, in its short or long form. Throws UsageError.
void read_volume_mounts(const YamlTree& value, const YamlTree& root, ComposeContext& reading,
                        ServicePlan& plan) {
  if (!value.is_list()) throw reading.error(value, "`volumes` must be a list");
  for (const YamlTree& item : value.items) {
    ServiceMount mount;
    if (item.is_map()) {
      const YamlTree* const type = item.find("type");
      const YamlTree* const source = item.find("source");
      const YamlTree* const target = item.find("target");
      const YamlTree* const read_only = item.find("read_only");
      const std::string kind = type == nullptr ? "volume" : reading.text(*type, "type");
      if (target == nullptr) throw reading.error(item, "a volume has no `target`");
      if (kind == "tmpfs") {
        plan.host_settings.emplace_back(
            "Tmpfs", Value::map({{reading.text(*target, "target"), tmpfs_options(item, reading)}}));
        continue;
      }
      if (kind != "volume" && kind != "bind") {
        throw reading.error(*type, fmt::format("volumes of type {} are not supported", kind));
      }
      std::string from = source == nullptr ? "" : reading.text(*source, "source");
      if (kind == "bind") from = reading.path(from);
      mount = mount_from(item, from, root, reading);
      mount.to = reading.text(*target, "target");
      if (kind == "volume") mount.subpath = read_subpath(item, reading);
      mount.is_read_only = read_only != nullptr && reading.flag(*read_only, "read_only");
    } else {
      mount = short_form(item, root, reading);
    }
    if (!mount.to.starts_with('/')) {
      throw reading.error(item,
                          fmt::format("`{}` is not an absolute path in the container", mount.to),
                          "write a volume as SOURCE:/TARGET");
    }
    mount.to = normal_container_path(mount.to);
    std::error_code error;
    const auto status = fs::status(mount.from, error);
    if (mount.kind == ServiceMount::Kind::folder && fs::exists(status) &&
        !fs::is_directory(status) && !fs::is_regular_file(status)) {
      throw reading.error(item, fmt::format("{} is neither a file nor a folder", mount.from),
                          "sockets and devices of the host cannot be mounted; remove the mount, or "
                          "list the service in x-faultrig.leave_out");
    }
    // An empty folder is what a mount for data wants, but not one for code or settings.
    if (mount.kind == ServiceMount::Kind::folder && !fs::exists(status) &&
        (mount.is_read_only || fs::path(mount.from).has_extension())) {
      reading.note(item,
                   fmt::format("{} does not exist, so {} gets an empty folder at {}",
                               fs::path(mount.from).filename().string(), plan.name, mount.to));
    }
    std::erase_if(plan.mounts, [&](const ServiceMount& other) { return other.to == mount.to; });
    plan.mounts.push_back(std::move(mount));
  }
}

// Parses the key `configs` or `secrets`, whose entries the file declares under the same top-level
// key. They are mounted in `folder`.
void read_file_mounts(const YamlTree& value, const std::string& kind, const std::string& folder,
                      const YamlTree& root, ComposeContext& reading, ServicePlan& plan) {
  if (!value.is_list()) throw reading.error(value, fmt::format("`{}` must be a list", kind));
  for (const YamlTree& item : value.items) {
    const YamlTree* const source = item.find("source");
    const YamlTree* const target = item.find("target");
    const std::string& name = reading.text(source == nullptr ? item : *source, kind);
    std::string inside = target == nullptr ? name : reading.text(*target, "target");
    if (!inside.starts_with('/')) inside.insert(0, folder);
    const YamlTree* const about = declared(root, kind, name);
    ServiceMount mount{ServiceMount::Kind::text, "", std::move(inside), true};
    if (about == nullptr) {
      throw reading.error(item, fmt::format("`{}.{}` is not declared", kind, name));
    }
    if (const YamlTree* const mode = item.find("mode")) mount.mode = read_mode(*mode, reading);
    if (const YamlTree* const file = about->find("file")) {
      mount.kind = ServiceMount::Kind::folder;
      mount.from = reading.path(reading.text(*file, "file"));
      if (!fs::exists(mount.from)) {
        throw reading.error(*file, fmt::format("the file {} does not exist", mount.from));
      }
    } else if (const YamlTree* const content = about->find("content")) {
      mount.from = reading.text(*content, "content");
    } else if (const YamlTree* const variable = about->find("environment")) {
      mount.from = reading.value_of(reading.text(*variable, "environment")).value_or("");
    } else {
      throw reading.error(*about,
                          fmt::format("`{}.{}` has no file, content or environment", kind, name));
    }
    std::erase_if(plan.mounts, [&](const ServiceMount& other) { return other.to == mount.to; });
    plan.mounts.push_back(std::move(mount));
  }
}

class ServiceReader {
 public:
  ServiceReader(const YamlTree& service, const YamlTree& root, ComposeContext& reading,
                ServicePlan& plan)
      : service_(service), root_(root), reading_(reading), plan_(plan) {}

  void read() {
    for (const auto& [key, value] : reading_.map(service_, plan_.name)) read_key(key, value);
    if (plan_.image.empty() && !plan_.build) {
      throw reading_.error(service_,
                           fmt::format("service `{}` has neither image nor build", plan_.name));
    }
    read_links();
    for (const auto& [name, value] : plan_environment_) plan_.environment.emplace_back(name, value);
  }

 private:
  static constexpr std::size_t min_typo_length = 5;
  using Reader = void (ServiceReader::*)(const YamlTree&);

  static const std::map<std::string, Reader, std::less<>>& readers() {
    static const std::map<std::string, Reader, std::less<>> all = {
        {"image", &ServiceReader::read_image},
        {"build", &ServiceReader::read_build},
        {"command", &ServiceReader::read_command},
        {"entrypoint", &ServiceReader::read_entrypoint},
        {"environment", &ServiceReader::read_environment},
        {"env_file", &ServiceReader::read_variable_files},
        {"volumes", &ServiceReader::read_volumes},
        {"configs", &ServiceReader::read_configs},
        {"secrets", &ServiceReader::read_secrets},
        {"tmpfs", &ServiceReader::read_tmpfs},
        {"healthcheck", &ServiceReader::read_health},
        {"depends_on", &ServiceReader::read_needs},
        {"deploy", &ServiceReader::read_deploy},
        {"scale", &ServiceReader::read_scale},
        {"ports", &ServiceReader::read_ports},
        {"expose", &ServiceReader::read_expose},
        {"hostname", &ServiceReader::read_host_name},
        {"container_name", &ServiceReader::read_container_name},
        {"networks", &ServiceReader::read_networks},
        {"network_mode", &ServiceReader::read_network_mode},
        {"extra_hosts", &ServiceReader::read_hosts},
        {"restart", &ServiceReader::read_restart},
        {"stdin_open", &ServiceReader::read_terminal},
        {"tty", &ServiceReader::read_terminal},
        {"user", &ServiceReader::read_user},
        {"working_dir", &ServiceReader::read_folder},
        {"cap_add", &ServiceReader::read_capabilities},
        {"cap_drop", &ServiceReader::read_lost_capabilities},
        {"privileged", &ServiceReader::read_privileged},
        {"read_only", &ServiceReader::read_read_only},
        {"shm_size", &ServiceReader::read_shared_memory},
        {"ulimits", &ServiceReader::read_limits},
        {"sysctls", &ServiceReader::read_kernel_settings},
    };
    return all;
  }

  void read_key(const std::string& key, const YamlTree& value) {
    // These are about logs, stopping and restarting, all of which is ours here.
    static const std::set<std::string, std::less<>> indifferent = {
        "annotations", "attach",   "develop",  "init",        "labels",      "label_file",
        "logging",     "platform", "profiles", "pull_policy", "stop_signal", "stop_grace_period",
        "links"};
    static const std::map<std::string, const char*, std::less<>> refused = {
        {"volumes_from", "use a named volume in both services"},
        {"devices", "nodes cannot use the host's devices"},
        {"pid", "nodes see only their own processes"},
        {"ipc", "nodes cannot share memory"},
        {"external_links", "nodes can reach only the services of this file"},
        {"provider", "every node must be a container"}};
    if (key == "x-faultrig") return read_own_settings(value);
    if (key.starts_with("x-") || indifferent.contains(key)) return;
    if (key == "ipc" && (value.text == "private" || value.text == "shareable")) return;
    if (key == "extends") throw NeedsCompose("`extends`", reading_.location_of(value).file, value);
    if (const auto reader = readers().find(key); reader != readers().end()) {
      return (this->*reader->second)(value);
    }
    if (const auto why = refused.find(key); why != refused.end()) {
      throw reading_.error(
          value, fmt::format("`{}` of service {} is not supported", key, plan_.name), why->second);
    }
    // Compose has many more keys, but none that is so like one of these.
    for (const auto& [known, reader] : readers()) {
      if (key.size() < min_typo_length || edit_distance(key, known) > 2) continue;
      throw reading_.error(value, fmt::format("unknown key `{}` in service {}", key, plan_.name),
                           fmt::format("did you mean `{}`?", known));
    }
    reading_.note(value, fmt::format("`{}` of service {} is ignored", key, plan_.name));
  }

  void read_own_settings(const YamlTree& value) {
    for (const auto& [key, given] : reading_.map(value, "x-faultrig")) {
      if (key != "faults") {
        throw reading_.error(
            given, fmt::format("`x-faultrig.{}` is inside service {}", key, plan_.name),
            edit_distance(key, "faults") <= 2
                ? "did you mean `faults`?"
                : "move it to the top level of the file; a service can have only `faults: false`");
      }
      plan_.is_spared = !reading_.flag(given, key);
      plan_.asks_for_faults = !plan_.is_spared;
    }
  }

  void read_image(const YamlTree& value) { plan_.image = reading_.text(value, "image"); }

  void read_build(const YamlTree& value) {
    ServiceBuild& build = plan_.build.emplace();
    build.dockerfile = "Dockerfile";
    if (!value.is_map()) {
      build.context = reading_.path(reading_.text(value, "build"));
      return;
    }
    build.context = reading_.folder.string();
    for (const auto& [key, given] : value.fields) {
      if (key == "context") {
        build.context = reading_.path(reading_.text(given, key));
      } else if (key == "dockerfile") {
        build.dockerfile = reading_.text(given, key);
      } else if (key == "target") {
        build.stage = reading_.text(given, key);
      } else if (key == "args") {
        for (const auto& [name, word] : reading_.assignments(given, key)) {
          const auto known = word ? word : reading_.value_of(name);
          if (known) build.arguments[name] = *known;
        }
      } else if (key == "dockerfile_inline" || key == "additional_contexts" || key == "ssh" ||
                 key == "secrets") {
        build.needs_compose = key;
      }  // caches, labels and tags change nothing of the image
    }
  }

  void read_command(const YamlTree& value) { plan_.command = reading_.command(value, "command"); }
  void read_entrypoint(const YamlTree& value) {
    plan_.entrypoint = reading_.command(value, "entrypoint");
  }

  void set_variable(const std::string& name, const std::optional<std::string>& value) {
    const std::optional<std::string> known = value ? value : reading_.value_of(name);
    if (known) plan_environment_[name] = *known;
  }
  void read_environment(const YamlTree& value) {
    for (const auto& [name, word] : reading_.assignments(value, "environment")) {
      set_variable(name, word);
      said_itself_.insert(name);
    }
  }

  // What `environment` says goes before, wherever it stands.
  void read_variable_files(const YamlTree& value) {
    struct VariableFile {
      std::string name;
      bool is_required, is_raw;
    };
    std::vector<VariableFile> files;
    if (value.is_list()) {
      for (const YamlTree& item : value.items) {
        const YamlTree* const path = item.find("path");
        const YamlTree* const required = item.find("required");
        const YamlTree* const format = item.find("format");
        files.push_back({reading_.text(path == nullptr ? item : *path, "env_file"),
                         required == nullptr || reading_.flag(*required, "required"),
                         format != nullptr && format->text == "raw"});
      }
    } else {
      files.push_back({reading_.text(value, "env_file"), true, false});
    }
    for (const auto& [name, is_required, is_raw] : files) {
      const std::string path = reading_.path(name);
      std::error_code error;
      if (!fs::is_regular_file(path, error)) {
        if (!is_required) continue;
        throw reading_.error(value, fmt::format("the file {} does not exist", path));
      }
      for (const auto& [variable, word] :
           read_variable_file(read_file(path), path, reading_.value_of, is_raw)) {
        if (!said_itself_.contains(variable)) set_variable(variable, word);
      }
    }
  }

  void read_volumes(const YamlTree& value) { read_volume_mounts(value, root_, reading_, plan_); }
  void read_configs(const YamlTree& value) {
    read_file_mounts(value, "configs", "/", root_, reading_, plan_);
  }
  void read_secrets(const YamlTree& value) {
    read_file_mounts(value, "secrets", "/run/secrets/", root_, reading_, plan_);
  }

  void read_tmpfs(const YamlTree& value) {
    Value::Map folders;
    for (const std::string& word : reading_.texts(value, "tmpfs")) {
      const std::size_t colon = word.find(':');
      folders.emplace_back(word.substr(0, colon),
                           colon == std::string::npos ? "" : word.substr(colon + 1));
    }
    plan_.host_settings.emplace_back("Tmpfs", Value(std::move(folders)));
  }

  void read_health(const YamlTree& value) { plan_.health = read_health_check(value, reading_); }

  void read_needs(const YamlTree& value) {
    if (!value.is_map()) {
      for (const std::string& name : reading_.texts(value, "depends_on")) {
        plan_.needs.push_back({name, ServiceState::started});
      }
      return;
    }
    static const std::map<std::string, ServiceState, std::less<>> states = {
        {"service_started", ServiceState::started},
        {"service_healthy", ServiceState::healthy},
        {"service_completed_successfully", ServiceState::completed}};
    for (const auto& [name, about] : value.fields) {
      const YamlTree* const condition = about.find("condition");
      const std::string word =
          condition == nullptr ? "service_started" : reading_.text(*condition, "condition");
      const auto state = states.find(word);
      if (state == states.end()) {
        throw reading_.error(*condition, fmt::format("unknown condition `{}`", word),
                             did_you_mean(word, {"service_started", "service_healthy",
                                                 "service_completed_successfully"}));
      }
      const YamlTree* const required = about.find("required");
      plan_.needs.push_back(
          {name, state->second, required == nullptr || reading_.flag(*required, "required")});
    }
  }

  // A link also makes the service wait for the other one.
  void read_links() {
    const YamlTree* const links = service_.find("links");
    if (links == nullptr) return;
    for (const std::string& link : reading_.texts(*links, "links")) {
      const std::string name = link.substr(0, link.find(':'));
      if (std::ranges::count(plan_.needs, name, &ServiceDependency::service) > 0) continue;
      plan_.needs.push_back({name, ServiceState::started, false});
    }
  }

  void read_scale(const YamlTree& value) {
    plan_.replicas = reading_.number(value, "scale", 0, 99);
  }
  void read_deploy(const YamlTree& value) {
    for (const auto& [key, given] : reading_.map(value, "deploy")) {
      if (key == "replicas") plan_.replicas = reading_.number(given, key, 0, 99);
      if (key == "restart_policy") {
        const YamlTree* const condition = given.find("condition");
        plan_.restarts = condition == nullptr || condition->text != "none";
        plan_.always_restarts = condition == nullptr || condition->text == "any";
      }
      if (key == "resources" && !given.fields.empty()) {
        reading_.note(given, fmt::format("the resource limits of {} are ignored", plan_.name));
      }
    }
  }

  void take_port(int port) {
    if (port != 0 && std::ranges::count(plan_.ports, port) == 0) plan_.ports.push_back(port);
  }
  void read_ports(const YamlTree& value) {
    if (!value.is_list()) throw reading_.error(value, "`ports` must be a list");
    for (const YamlTree& item : value.items) {
      const YamlTree* const target = item.find("target");
      const YamlTree* const protocol = item.find("protocol");
      if (protocol != nullptr && protocol->text != "tcp") continue;
      take_port(parse_container_port(reading_.text(target == nullptr ? item : *target, "ports")));
    }
    // This holds for nearly every service, so it is said once.
    const std::string note = "ports are not published; clients run inside the network";
    const auto says_it = [&](const std::string& other) { return other.ends_with(note); };
    if (std::ranges::none_of(reading_.notes, says_it)) reading_.note(value, note);
  }
  void read_expose(const YamlTree& value) {
    for (const std::string& word : reading_.texts(value, "expose"))
      take_port(parse_container_port(word));
  }

  void read_host_name(const YamlTree& value) {
    plan_.host_name = reading_.text(value, "hostname");
    plan_.aliases.push_back(plan_.host_name);
  }
  void read_container_name(const YamlTree& value) {
    plan_.aliases.push_back(reading_.text(value, "container_name"));
  }

  void read_networks(const YamlTree& value) {
    if (value.fields.empty() && value.items.empty()) return;
    plan_.networks =
        value.is_list() ? reading_.texts(value, "networks") : std::vector<std::string>();
    for (const auto& [name, about] : value.fields) {
      plan_.networks.push_back(name);
      for (const auto& [key, given] : about.fields) {
        if (key == "aliases") {
          for (std::string& alias : reading_.texts(given, key)) {
            plan_.aliases.push_back(std::move(alias));
          }
        } else if (key == "ipv4_address" || key == "ipv6_address") {
          plan_.addresses.push_back({reading_.text(given, key), reading_.location_of(given)});
        }
      }
    }
  }

  void read_network_mode(const YamlTree& value) {
    const std::string& mode = reading_.text(value, "network_mode");
    if (mode == "bridge" || mode == "default") return;
    throw reading_.error(
        value,
        fmt::format("service {} has network_mode {}, which faultrig cannot partition", plan_.name,
                    mode),
        "remove network_mode; faultrig connects the containers through its own switch");
  }

  void read_hosts(const YamlTree& value) {
    std::vector<std::pair<std::string, std::string>> hosts;
    if (value.is_map()) {
      for (const auto& [name, address] : value.fields) {
        hosts.emplace_back(name, reading_.text(address, name));
      }
    } else {
      for (const std::string& word : reading_.texts(value, "extra_hosts")) {
        const std::size_t end = std::min(word.find_first_of("=:"), word.size());
        hosts.emplace_back(word.substr(0, end), word.substr(std::min(end + 1, word.size())));
      }
    }
    for (auto& [name, address] : hosts) {
      if (address == "host-gateway" || address.empty()) {
        reading_.note(value,
                      fmt::format("service {} cannot reach {}, which is outside the run's network",
                                  plan_.name, name));
      } else {
        plan_.hosts.emplace_back(name, address);
      }
    }
  }

  void read_restart(const YamlTree& value) {
    const std::string& policy = reading_.text(value, "restart");
    plan_.restarts = policy != "no";
    plan_.always_restarts = policy == "always" || policy == "unless-stopped";
  }
  void read_terminal(const YamlTree& value) {
    plan_.keeps_input_open = plan_.keeps_input_open || value.text == "true";
  }
  void read_user(const YamlTree& value) { plan_.user = reading_.text(value, "user"); }
  void read_folder(const YamlTree& value) { plan_.folder = reading_.text(value, "working_dir"); }
  void read_capabilities(const YamlTree& value) {
    plan_.capabilities = reading_.texts(value, "cap_add");
  }
  void read_lost_capabilities(const YamlTree& value) {
    const std::vector<std::string> lost = reading_.texts(value, "cap_drop");
    plan_.host_settings.emplace_back("CapDrop", Value(Value::List(lost.begin(), lost.end())));
  }
  void read_privileged(const YamlTree& value) {
    if (!reading_.flag(value, "privileged")) return;
    throw reading_.error(
        value, fmt::format("service {} is privileged", plan_.name),
        "it could change the host; list the capabilities that it needs in cap_add");
  }
  void read_read_only(const YamlTree& value) {
    plan_.host_settings.emplace_back("ReadonlyRootfs", reading_.flag(value, "read_only"));
  }
  void read_shared_memory(const YamlTree& value) {
    plan_.host_settings.emplace_back("ShmSize", reading_.bytes(value, "shm_size"));
  }

  void read_limits(const YamlTree& value) {
    Value::List limits;
    for (const auto& [name, given] : reading_.map(value, "ulimits")) {
      const auto side = [&](const char* key) -> std::int64_t {
        const YamlTree* const one = given.is_map() ? given.find(key) : &given;
        if (one == nullptr) return 0;
        if (const auto number = whole<std::int64_t>(reading_.text(*one, name))) return *number;
        throw reading_.error(*one, fmt::format("the limit `{}` must be a number", name));
      };
      limits.push_back(
          Value::map({{"Name", name}, {"Soft", side("soft")}, {"Hard", side("hard")}}));
    }
    plan_.host_settings.emplace_back("Ulimits", Value(std::move(limits)));
  }

  // Those of the network belong to whoever holds it, which is not the service.
  void read_kernel_settings(const YamlTree& value) {
    Value::Map settings;
    for (const auto& [name, word] : reading_.assignments(value, "sysctls")) {
      if (name.starts_with("net.")) {
        reading_.note(value, fmt::format("`{}` of service {} is ignored", name, plan_.name));
      } else {
        settings.emplace_back(name, word.value_or(""));
      }
    }
    plan_.host_settings.emplace_back("Sysctls", Value(std::move(settings)));
  }

  const YamlTree& service_;
  const YamlTree& root_;
  ComposeContext& reading_;
  ServicePlan& plan_;
  std::map<std::string, std::string> plan_environment_;
  std::set<std::string> said_itself_;  // by `environment`
};

}  // namespace

ServicePlan read_service(const std::string& name, const YamlTree& service, const YamlTree& root,
                         ComposeContext& reading) {
  ServicePlan plan;
  plan.name = name;
  plan.place = reading.location_of(service);
  ServiceReader(service, root, reading, plan).read();
  return plan;
}

}  // namespace faultrig::live
