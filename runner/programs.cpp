#include "runner/programs.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>

#include <algorithm>
#include <cctype>
#include <cstring>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <sstream>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest_words.hpp"
#include "harness/random.hpp"
#include "live/host/child_command.hpp"
#include "live/host/plain_paths.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/node_commands.hpp"
#include "live/switch/descriptor.hpp"
#include "runner/packages.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// The name of each link in {packages}/programs, and its target.
using ProgramLinks = std::map<std::string, fs::path>;
// Returns an empty path if there is no program of that name.
using ProgramLookup = std::function<fs::path(const std::string&)>;

// Empty unless every program is found. "redis-server|valkey-server" is either, under the first
// name.
ProgramLinks locate_programs(const std::vector<std::string>& names, const ProgramLookup& find) {
  ProgramLinks links;
  for (const std::string& choices : names) {
    std::istringstream choice(choices);
    fs::path found;
    for (std::string name; found.empty() && std::getline(choice, name, '|');) found = find(name);
    if (found.empty()) return {};
    links[choices.substr(0, choices.find('|'))] = found;
  }
  return links;
}

// Another process may be making the same links.
void link_programs(const fs::path& folder, const ProgramLinks& links) {
  std::error_code error;
  fs::create_directories(folder / "programs", error);
  for (const auto& [name, target] : links) {
    if (!error) fs::create_symlink(target, folder / "programs" / name, error);
    if (error == std::errc::file_exists) error.clear();
  }
  if (error) throw EnvironmentError("cannot write to", folder.string(), error.value());
}

bool link_fetched_programs(const fs::path& folder, const std::vector<std::string>& names) {
  std::vector<fs::path> bins = {"usr/bin", "usr/sbin", "conda/bin", "conda/sbin"};
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(folder / "usr/lib/postgresql", missing)) {
    bins.push_back(entry.path().lexically_relative(folder) / "bin");
  }
  const ProgramLinks links = locate_programs(names, [&](const std::string& name) -> fs::path {
    const auto bin = std::ranges::find_if(
        bins, [&](const fs::path& each) { return fs::exists(folder / each / name, missing); });
    return bin == bins.end() ? fs::path() : ".." / *bin / name;
  });
  if (!links.empty()) link_programs(folder, links);
  return !links.empty();
}

// MariaDB installs its server as `mysqld` too, but that takes other options.
bool takes_mariadb_for_mysql(const ProgramLinks& links, const TargetManifest& manifest) {
  std::error_code missing;
  return std::ranges::count(manifest.programs.conda, "mysql-server") > 0 &&
         links.contains("mysqld") &&
         fs::canonical(links.at("mysqld"), missing).filename() == "mariadbd";
}

fs::path programs_from_path(const TargetManifest& manifest) {
  const ProgramLinks links = locate_programs(manifest.programs.names, [](const std::string& name) {
    const std::string file = live::find_program(name);
    return file.empty() ? fs::path() : fs::absolute(file);
  });
  if (links.empty() || takes_mariadb_for_mysql(links, manifest)) return {};
  std::string key;
  for (const auto& [name, target] : links) key += fmt::format("{}={}\n", name, target.string());
  fs::path folder = package_folder({fmt::format("path-{:016x}", Random(0).fork(key).next())});
  link_programs(folder, links);
  return folder;
}

// `version` is that of the first package; empty for the newest.
std::vector<std::string> conda_specs(const TargetManifest& manifest, const std::string& version) {
  std::vector<std::string> specs = manifest.programs.conda;
  if (!version.empty()) specs.front() += "=" + version;
  return specs;
}

fs::path conda_folder(const TargetManifest& manifest, const std::string& version = "") {
  std::vector<std::string> name = conda_specs(manifest, version);
  name.insert(name.begin(), "conda-forge");
  fs::path folder = package_folder(name);
  // Programs take such a path for an assignment.
  std::string last = folder.filename();
  std::ranges::replace(last, '=', '-');
  return folder.replace_filename(last);
}

std::string conda_program() {
  const std::string micromamba = live::find_program("micromamba");
  return micromamba.empty() ? live::find_program("conda") : micromamba;
}

// A conda environment cannot be renamed, so it is built in place, under a lock.
bool fetch_from_conda(const TargetManifest& manifest, const std::string& version = "") {
  const std::vector<std::string> packages = conda_specs(manifest, version);
  const std::string conda = conda_program();
  if (conda.empty() || packages.empty()) return false;
  const fs::path folder = conda_folder(manifest, version);
  // An environment cannot be moved, so an alias would not help.
  if (const std::size_t at = folder.string().find_first_of("\"'`$\\;&|<>()\n");
      at != std::string::npos) {
    throw EnvironmentError(
        "cannot fetch", fmt::format("{} from conda-forge", packages.front()), 0,
        fmt::format("conda passes paths to a shell, and that of the cache, {}, contains `{}`; set "
                    "XDG_CACHE_HOME to another folder",
                    cache_folder().string(), folder.string()[at]));
  }
  std::error_code ignored;
  fs::create_directories(folder, ignored);
  const Descriptor lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (::flock(lock.get(), LOCK_EX) != 0) throw EnvironmentError("cannot lock", folder, errno);
  if (!fs::exists(folder / "programs")) {
    fs::remove_all(folder / "conda", ignored);
    fmt::print(stderr, "fetching {} from conda-forge into {}\n", fmt::join(packages, ", "),
               folder.string());
    std::vector<std::string> command = {
        conda,       "create",      "--yes",    "--quiet",       "--override-channels",
        "--channel", "conda-forge", "--prefix", folder / "conda"};
    command.insert(command.end(), packages.begin(), packages.end());
    const live::ChildResult result =
        run_child_process(command, live::ChildOutput::output_and_errors);
    if (result.exit_code != 0) {
      fmt::print(stderr, "{}", result.output);
      return false;
    }
  }
  return link_fetched_programs(folder, manifest.programs.names);
}

// micromamba and conda nest their results differently.
void collect_versions(const Value& found, std::set<std::string>& versions) {
  if (const std::string version = found.string_or("version", ""); !version.empty()) {
    versions.insert(version);
  } else if (found.is_list()) {
    for (const Value& item : found.as_list()) collect_versions(item, versions);
  } else if (found.is_map()) {
    for (const auto& field : found.as_map()) collect_versions(field.second, versions);
  }
}

// The oldest first. Empty if the search fails.
std::vector<std::string> conda_versions(const std::string& package) {
  const live::ChildResult result =
      run_child_process({conda_program(), "search", "--json", "--override-channels", "--channel",
                         "conda-forge", package},
                        live::ChildOutput::output);
  std::set<std::string> found;
  try {
    collect_versions(parse_json(result.output), found);
  } catch (const JsonError&) {
    return {};
  }
  std::vector<std::string> versions(found.begin(), found.end());
  std::ranges::sort(versions, [](const std::string& a, const std::string& b) {
    return ::strverscmp(a.c_str(), b.c_str()) < 0;
  });
  return versions;
}

// What the plan asks for, if the manifest offers a choice by an empty option `version`.
std::string wanted_version(const RunPlan& plan, const TargetManifest& manifest) {
  const auto offered = manifest.options.entries().find("version");
  if (manifest.programs.conda.empty() || offered == manifest.options.entries().end() ||
      offered->second.value != Value("") || !plan.target_options.has("version")) {
    return "";
  }
  std::string version = live::word_of(plan.target_options.entries().at("version").value);
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '_';
  };
  if (std::ranges::all_of(version, is_allowed)) return version;
  throw plan.target_options.error("version",
                                  fmt::format("`{}` is not a valid version", shown(version)),
                                  "write a version such as 12.3, or 12 for the newest 12.x");
}

fs::path folder_with_version(const RunPlan& plan, const TargetManifest& manifest,
                             const std::string& version) {
  fs::path folder = conda_folder(manifest, version);
  if (fs::exists(folder / "programs") && link_fetched_programs(folder, manifest.programs.names)) {
    return folder;
  }
  const std::string& package = manifest.programs.conda.front();
  if (conda_program().empty()) {
    throw EnvironmentError("cannot fetch", fmt::format("{} {}", package, version), 0,
                           "`target.version` needs micromamba or conda on PATH; without them, name "
                           "your own build in the recipe's options");
  }
  const std::vector<std::string> versions = conda_versions(package);
  const bool exists = std::ranges::any_of(
      versions, [&](const std::string& each) { return (each + ".").starts_with(version + "."); });
  if (!exists && !versions.empty()) {
    throw plan.target_options.error(
        "version", fmt::format("conda-forge has no {} {}", package, version),
        shown(fmt::format("it has {}", fmt::join(versions, ", ")), 2000));
  }
  if (fetch_from_conda(manifest, version)) return folder;
  throw EnvironmentError("cannot fetch", fmt::format("{} {} from conda-forge", package, version), 0,
                         "see the messages above, or choose another `target.version`");
}

[[noreturn]] void refuse_missing_programs(const TargetManifest& manifest) {
  std::string remedy = "install them, so that they are on PATH";
  for (const auto& [name, entry] : manifest.options.entries()) {
    if (entry.value.to_string().find("{packages}") == std::string::npos) continue;
    remedy += fmt::format(", or pass --set target.{}=PATH", name);
  }
  if (!manifest.programs.conda.empty()) {
    remedy += "; with micromamba or conda on PATH, faultrig fetches them from conda-forge";
  }
  throw EnvironmentError("cannot find",
                         fmt::format("the programs of {}: {}", manifest.name,
                                     fmt::join(manifest.programs.names, ", ")),
                         0, remedy);
}

fs::path folder_with_programs(const RunPlan& plan, const TargetManifest& manifest) {
  const std::vector<std::string>& names = manifest.programs.names;
  // A container or a VM gets only the folder, so packages are the safer source there.
  const bool is_on_host =
      traits_of(plan.backend).runs_in_namespaces && !live::repeated_from_outside();
  if (is_on_host || manifest.packages.empty()) {
    if (fs::path folder = programs_from_path(manifest); !folder.empty()) return folder;
  }
  fs::path debian = package_folder(manifest.packages), conda = conda_folder(manifest);
  const bool has_packages = !manifest.packages.empty();
  if (has_packages && link_fetched_programs(debian, names)) return debian;
  if (fs::exists(conda / "programs") && link_fetched_programs(conda, names)) return conda;
  if (has_packages && fetch_packages(manifest.packages, Dependencies::fetched) &&
      link_fetched_programs(debian, names)) {
    return debian;
  }
  if (fetch_from_conda(manifest)) return conda;
  refuse_missing_programs(manifest);
}

bool mentions_packages(const std::vector<std::string>& texts) {
  return std::ranges::any_of(
      texts, [](const std::string& text) { return text.find("{packages}") != std::string::npos; });
}

// False if the plan overrides every option that points into the packages.
bool needs_packages(const RunPlan& plan, const TargetManifest& manifest) {
  if (mentions_packages(manifest.command) || mentions_packages(manifest.setup)) return true;
  for (const NodeCommand& process : manifest.processes) {
    if (mentions_packages(process.command)) return true;
  }
  const auto client = manifest.client.entries().find("command");
  if (client != manifest.client.entries().end() &&
      mentions_packages({client->second.value.to_string()})) {
    return true;
  }
  for (const auto& [name, text] : manifest.environment) {
    if (name == "PATH" && mentions_packages({text})) return true;
  }
  return std::ranges::any_of(manifest.options.entries(), [&](const auto& option) {
    return mentions_packages({option.second.value.to_string()}) &&
           !plan.target_options.has(option.first);
  });
}

// The first line with a digit that the command prints; empty if it fails.
std::string ask_for_version(const RunPlan& plan, const TargetManifest& manifest) {
  std::map<std::string, std::string> values = live::option_values(plan, manifest);
  values["manifest"] = fs::absolute(manifest.file).parent_path();
  std::vector<std::string> command = {"timeout", "20", "env"};
  if (live::find_program("timeout").empty()) return "";
  const std::string libraries = live::library_path(manifest.packages_folder);
  if (!libraries.empty()) command.push_back("LD_LIBRARY_PATH=" + libraries);
  std::ranges::move(live::PlaceholderFiller(values).command(manifest.programs.version),
                    std::back_inserter(command));
  const live::ChildResult result = run_child_process(command, live::ChildOutput::output_and_errors);
  constexpr std::size_t max_length = 100;
  std::istringstream lines(result.exit_code == 0 ? result.output : "");
  for (std::string line; std::getline(lines, line);) {
    if (line.find_first_of("0123456789") == std::string::npos) continue;
    if (line.starts_with('/'))
      line.erase(0, line.rfind('/', line.find(' ')) + 1);  // as mysqld does
    return visible_line(line.substr(0, max_length));
  }
  return "";
}

}  // namespace

void provide_programs(const RunPlan& plan, TargetManifest& manifest) {
  if (const std::string note = unfilled_placeholder(manifest); !note.empty()) {
    fmt::print(stderr, "{}: {}\n", manifest.file, note);
  }
  if (!manifest.packages.empty()) manifest.packages_folder = package_folder(manifest.packages);
  if (const std::string version = wanted_version(plan, manifest); !version.empty()) {
    if (!needs_packages(plan, manifest)) {
      throw plan.target_options.error("version",
                                      "`target.version` does not apply to your own build",
                                      "give either a version or the path of the programs");
    }
    manifest.packages_folder = folder_with_version(plan, manifest, version);
  } else if (needs_packages(plan, manifest)) {
    if (!manifest.programs.names.empty()) {
      manifest.packages_folder = folder_with_programs(plan, manifest);
    } else if (!manifest.packages.empty()) {
      unpacked_packages(manifest.packages,
                        "or name your own programs with --set target.NAME=PATH; the manifest's "
                        "[options] list them",
                        Dependencies::fetched);
    }
  }
  const BackendTraits traits = traits_of(plan.backend);
  // A VM gets a copy of the folder, under a plain name.
  if (!traits.runs_in_vm) manifest.packages_folder = live::mount_alias(manifest.packages_folder);
  // Remote hosts and images have programs of their own, whose version may not be this host's.
  const bool runs_other_programs =
      traits.uses_remote_hosts || (traits.runs_in_containers && !needs_packages(plan, manifest));
  if (manifest.programs.version.empty() || runs_other_programs) return;
  manifest.programs.tested_version = ask_for_version(plan, manifest);
}

}  // namespace faultrig
