#include "live/compose/service_texts.hpp"

#include <filesystem>

#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig::live {
namespace {

void add_small_file(const std::filesystem::path& file, const std::string& inside,
                    std::vector<ServiceText>& texts) {
  constexpr std::uintmax_t max_bytes = 256 << 10;
  std::error_code error;
  if (std::filesystem::file_size(file, error) > max_bytes || error) return;
  try {
    texts.push_back({inside, read_file(file)});
  } catch (const EnvironmentError&) {  // it is reported when the file is mounted
  }
}

void add_mounted_files(const ServiceMount& mount, std::vector<ServiceText>& texts) {
  add_small_file(mount.from, mount.to, texts);
  constexpr int max_entries = 200;
  std::error_code error;
  std::filesystem::recursive_directory_iterator entry(mount.from, error);
  for (int seen = 0; !error && entry != end(entry) && seen < max_entries; ++seen) {
    add_small_file(entry->path(), mount.to / entry->path().lexically_relative(mount.from), texts);
    entry.increment(error);
  }
}

}  // namespace

std::vector<ServiceText> configuration_texts(const ServicePlan& service) {
  std::vector<ServiceText> texts;
  for (const auto& words : {service.entrypoint, service.command}) {
    if (!words) continue;
    for (const std::string& word : *words) texts.push_back({"the command", word});
  }
  if (service.health) {
    for (const std::string& word : service.health->command)
      texts.push_back({"the health check", word});
  }
  for (const auto& [name, value] : service.environment) texts.push_back({name, value});
  for (const auto& [name, address] : service.hosts) texts.push_back({"extra_hosts", address});
  for (const ServiceMount& mount : service.mounts) {
    if (mount.kind == ServiceMount::Kind::text) texts.push_back({mount.to, mount.from});
    if (mount.kind == ServiceMount::Kind::folder) add_mounted_files(mount, texts);
  }
  return texts;
}

}  // namespace faultrig::live
