#include "runner/bundled.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/errors.hpp"
#include "harness/plan/compose_name.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/secret.hpp"
#include "runner/compose_target.hpp"
#include "runner/program_target.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

TargetManifest find_recipe(const std::string& name) {
  const std::vector<std::string> names = bundled_targets();
  if (std::ranges::count(names, name) > 0) return find_target(name);
  throw UsageError(fmt::format("unknown recipe `{}`", name),
                   did_you_mean(name, names, "docs/databases.md lists the recipes"));
}

}  // namespace

fs::path programs_folder() { return fs::read_symlink("/proc/self/exe").parent_path(); }

fs::path share_folder() {
  const fs::path shared = "share/faultrig", prefix = programs_folder().parent_path();
  std::error_code missing;
  return fs::exists(prefix / shared, missing) ? prefix / shared : prefix.parent_path() / shared;
}

fs::path targets_folder() { return share_folder() / "targets"; }

std::vector<std::string> subfolders_with(const fs::path& parent, const char* file) {
  std::vector<std::string> names;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(parent, missing)) {
    if (fs::exists(entry.path() / file, missing)) names.push_back(entry.path().filename());
  }
  std::sort(names.begin(), names.end());
  return names;
}

std::vector<std::string> bundled_targets() {
  return subfolders_with(targets_folder(), "target.toml");
}

TargetManifest find_target(const std::string& name_or_path) {
  if (names_manifest(name_or_path)) {
    TargetManifest manifest = read_manifest_file(name_or_path);
    load_recipes(manifest, find_recipe);
    return manifest;
  }
  if (names_compose_file(name_or_path)) return manifest_of_compose(name_or_path);
  if (names_program(name_or_path)) return manifest_of_program(name_or_path);
  if (name_or_path.find('/') != std::string::npos) refuse_path(name_or_path);
  const auto names = bundled_targets();
  if (std::find(names.begin(), names.end(), name_or_path) == names.end()) {
    if (fs::exists(name_or_path)) refuse_path("./" + name_or_path);
    throw UsageError(fmt::format("unknown target `{}`", name_or_path),
                     did_you_mean(name_or_path, names,
                                  "`faultrig list targets` shows the bundled targets; for your own "
                                  "system, give the path of its target.toml"));
  }
  return read_manifest_file(targets_folder() / name_or_path / "target.toml");
}

TargetManifest find_target_to_run(const std::string& name_or_path) {
  if (!names_program(name_or_path)) return find_target(name_or_path);
  return manifest_of_program(with_secrets_revealed(name_or_path));
}

std::vector<std::string> bundled_plans() {
  std::vector<std::string> names;
  for (const std::string& target : bundled_targets()) {
    std::error_code missing;
    for (const auto& entry : fs::directory_iterator(targets_folder() / target / "plans", missing)) {
      if (entry.path().extension() == ".toml") {
        names.push_back(target + "/" + entry.path().stem().string());
      }
    }
  }
  std::sort(names.begin(), names.end());
  return names;
}

RunPlan find_plan(const std::string& name_or_path, TargetComes target) {
  if (names_manifest(name_or_path)) return read_plan_file(name_or_path, target);
  const auto names = bundled_plans();
  if (std::find(names.begin(), names.end(), name_or_path) == names.end()) {
    throw UsageError(fmt::format("unknown plan `{}`", name_or_path),
                     did_you_mean(name_or_path, names,
                                  "`faultrig list plans` shows the bundled plans; for your own "
                                  "plan, give the path of its .toml file"));
  }
  const fs::path name = name_or_path;
  return read_plan_file(targets_folder() / name.parent_path() / "plans" /
                        (name.filename().string() + ".toml"));
}

}  // namespace faultrig
