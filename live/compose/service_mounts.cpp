#include "live/compose/service_mounts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

const YamlTree* declared(const YamlTree& root, const std::string& kind, const std::string& name) {
  const YamlTree* const all = root.find(kind);
  return all == nullptr ? nullptr : all->find(name);
}

// A name, or a path of this machine.
ServiceMount mount_from(const YamlTree& place, const std::string& source, const YamlTree& root,
                        ComposeReading& reading) {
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
  return mount;
}

ServiceMount short_form(const YamlTree& item, const YamlTree& root, ComposeReading& reading) {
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

}  // namespace

void read_volume_mounts(const YamlTree& value, const YamlTree& root, ComposeReading& reading,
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
        plan.host_settings.emplace_back("Tmpfs",
                                        Value::map({{reading.text(*target, "target"), Value("")}}));
        continue;
      }
      if (kind != "volume" && kind != "bind") {
        throw reading.error(*type, fmt::format("volumes of type {} are not supported", kind));
      }
      std::string from = source == nullptr ? "" : reading.text(*source, "source");
      if (kind == "bind") from = reading.path(from);
      mount = mount_from(item, from, root, reading);
      mount.to = reading.text(*target, "target");
      mount.is_read_only = read_only != nullptr && reading.flag(*read_only, "read_only");
    } else {
      mount = short_form(item, root, reading);
    }
    if (!mount.to.starts_with('/')) {
      throw reading.error(item,
                          fmt::format("`{}` is not an absolute path in the container", mount.to),
                          "write a volume as SOURCE:/TARGET");
    }
    std::error_code error;
    const auto status = fs::status(mount.from, error);
    if (mount.kind == ServiceMount::Kind::folder && fs::exists(status) &&
        !fs::is_directory(status) && !fs::is_regular_file(status)) {
      throw reading.error(item, fmt::format("{} is neither a file nor a folder", mount.from),
                          "sockets and devices of the host cannot be mounted; remove the mount, or "
                          "list the service in x-faultrig.leave_out");
    }
    std::erase_if(plan.mounts, [&](const ServiceMount& other) { return other.to == mount.to; });
    plan.mounts.push_back(std::move(mount));
  }
}

void read_file_mounts(const YamlTree& value, const std::string& kind, const std::string& folder,
                      const YamlTree& root, ComposeReading& reading, ServicePlan& plan) {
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

}  // namespace faultrig::live
