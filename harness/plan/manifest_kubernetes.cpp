#include "harness/plan/manifest_kubernetes.hpp"

#include <fmt/format.h>

#include "harness/plan/toml_reader.hpp"

namespace faultrig {
namespace {

// Any entry in `units` means that the cluster is running already. Those of systemd end in
// ".service", so this one cannot be mistaken for them.
constexpr const char* pods_unit = "kubernetes";

void refuse_beside_pods(const TomlTable& table, const std::string& path,
                        std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    if (!table.options.has(key) && !table.tables.contains(key) && !table.lists.contains(key)) {
      continue;
    }
    throw table.options.error(
        key, fmt::format("`{}{}` cannot be combined with [kubernetes]", path, key),
        "the pods are running already, and faultrig neither sets them up nor starts them");
  }
}

}  // namespace

void read_pods(const TomlTable& root, TargetManifest& manifest) {
  if (!root.tables.contains("kubernetes") && !root.options.has("kubernetes")) return;
  root.table("kubernetes").plain();
  refuse_beside_pods(root, "",
                     {"setup", "bootstrap", "membership", "upgrade", "operator", "docker",
                      "packages", "programs"});
  refuse_beside_pods(root.table("node"), "node.",
                     {"command", "processes", "files", "user", "stdio", "units", "environment"});
  refuse_beside_pods(root.table("ready"), "ready.", {"log"});
  refuse_beside_pods(root.table("roles"), "roles.", {"leader"});
  manifest.units = {pods_unit};
  // The agent runs the manifest's ready and leader commands for as long as this program runs.
  manifest.command = {"sleep", "2147483647"};
}

bool describes_pods(const TargetManifest& manifest) {
  return !manifest.units.empty() && manifest.units.front() == pods_unit;
}

}  // namespace faultrig
