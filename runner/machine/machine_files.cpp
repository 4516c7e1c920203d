#include "runner/machine/machine_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <string_view>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest_words.hpp"
#include "harness/plan/secret.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/node_commands.hpp"
#include "runner/bundled.hpp"
#include "runner/packages.hpp"
#include "runner/program_target.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t largest_folder = std::uintmax_t{1} << 30;

live::MachineKernel machine_kernel() {
  const fs::path packages = cache_folder() / "packages";
  live::MachineKernel kernel = live::find_kernel(packages);
  if (!kernel.package.empty()) return kernel;
  const std::string metapackage = "linux-image-cloud-amd64";
  const std::string remedy =
      "--backend vm needs the package sources of Debian 12 or 13; on another distribution, run "
      "faultrig in a Debian container";
  const std::string name = package_behind(metapackage);
  if (name.empty()) throw EnvironmentError("cannot find", "the package " + metapackage, 0, remedy);
  unpacked_packages({name}, remedy);
  kernel = live::find_kernel(packages, name);
  if (kernel.package.empty())
    throw EnvironmentError("cannot find", "a kernel in " + name, 0, remedy);
  return kernel;
}

// Every command of the manifest, with the placeholders filled in that may name files of this host.
// The others stay in their braces: they stand for things inside the VM, which has the programs and
// the bundled targets in any case.
std::vector<std::vector<std::string>> all_commands(const Experiment& experiment) {
  const TargetManifest& manifest = experiment.manifest;
  std::vector<std::vector<std::string>> commands = {manifest.command,
                                                    manifest.setup,
                                                    manifest.bootstrap,
                                                    manifest.ready_command,
                                                    manifest.leader_command,
                                                    manifest.catch_up.command,
                                                    manifest.status.query.command,
                                                    manifest.membership.add.command,
                                                    manifest.membership.remove.command};
  for (const NodeCommand& process : manifest.processes) commands.push_back(process.command);
  for (const ManifestAction& action : manifest.actions) commands.push_back(action.order.command);
  for (const auto& option : manifest.upgrade) commands.push_back({option.second});
  commands.push_back(behind_stdio(manifest.command));
  for (const std::string& file : secret_files(experiment.plan)) commands.push_back({file});
  for (const Options& client : {manifest.client, experiment.plan.client_options}) {
    for (const auto& [name, entry] : client.entries()) {
      if (name.ends_with("_file")) commands.push_back({live::word_of(entry.value)});
    }
    std::vector<std::string>& words = commands.emplace_back();
    const auto command = client.entries().find("command");
    if (command == client.entries().end() || !command->second.value.is_list()) continue;
    for (const Value& word : command->second.value.as_list()) words.push_back(live::word_of(word));
  }
  std::map<std::string, std::string> values = live::option_values(experiment.plan, manifest);
  if (experiment.plan.has_own_manifest()) {
    values["manifest"] = fs::absolute(manifest.file).parent_path().string();
  }
  for (const std::string& name : placeholders()) values.try_emplace(name, "{" + name + "}");
  for (const std::string name : {"id", "run", "timeout_ms", "other", "other_id", "other_address"})
    values.try_emplace(name, "{" + name + "}");
  const FormedValue formed = [](const std::string& name, const std::string&) {
    return "{" + name + "}";
  };
  for (std::vector<std::string>& command : commands) {
    for (std::string& word : command) word = substitute(word, values, formed);
  }
  return commands;
}

// As the machine will find it; empty when it will not.
fs::path program_named(const std::string& name) {
  if (name.find('/') != std::string::npos) return name;
  return find_in_path(name, live::guest_path);
}

// The words of a shell's script that may name programs or files.
std::vector<std::string> names_in(const std::string& script) {
  const auto names = strings::words(script, " \t\n;|&()<>$\"'`=:,");
  return {names.begin(), names.end()};
}

bool is_of_system(const fs::path& path) {
  const std::string text = path.string();
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{"/usr/", "/bin/", "/sbin/", "/lib", "/etc/", "/opt/"},
      [&](std::string_view folder) { return text.starts_with(folder); });
}

// A script may use what lies beside it, and so may a manifest.
void take_folder_of(const fs::path& file, live::ImageParts& parts) {
  const fs::path folder = file.parent_path();
  const auto holds_it = [&](const fs::path& taken) {
    return std::ranges::mismatch(taken, folder).in1 == taken.end();
  };
  if (std::ranges::any_of(parts.folders, holds_it)) return;
  std::uintmax_t bytes = 0;
  for (const fs::path& below : live::files_below(folder)) {
    std::error_code error;
    if (fs::is_regular_file(below, error)) bytes += fs::file_size(below, error);
    if (bytes <= largest_folder) continue;
    throw EnvironmentError("cannot copy into the VM",
                           folder.string() + ", which is larger than 1 GB", 0,
                           fmt::format("give {} a folder of its own", file.filename().string()));
  }
  parts.folders.push_back(folder);
}

void take_file(const fs::path& file, live::ImageParts& parts) {
  std::error_code error;
  if (!file.is_absolute() || !fs::is_regular_file(file, error)) return;
  parts.files.push_back(file);
  const bool is_program = read_file(file).starts_with(
      "\x7f"
      "ELF");
  if (!is_program && !is_of_system(file)) take_folder_of(file, parts);
}

// Whether the path begins like a device of the machine, or like what bash takes for a connection.
bool is_device_of_machine(std::string_view path) {
  constexpr std::string_view all[] = {"null", "zero", "full", "random",  "urandom", "std",
                                      "fd",   "tty",  "pt",   "shm",     "fuse",    "net/tun",
                                      "log",  "tcp/", "udp/", "console", "kmsg"};
  path.remove_prefix(std::string_view("/dev/").size());
  return std::ranges::any_of(all, [&](std::string_view name) { return path.starts_with(name); });
}

// `taskset -c 2,3` and `taskset 0x4` fail where the first processor is the only one.
bool asks_for_other_processor(const std::vector<std::string>& words, std::size_t at) {
  if (fs::path(words[at]).filename() != "taskset" || at + 2 >= words.size()) return false;
  const bool is_list = words[at + 1] == "-c" || words[at + 1] == "--cpu-list";
  const std::string& processors = words[at + (is_list ? 2 : 1)];
  if (processors.empty() || std::isdigit(static_cast<unsigned char>(processors[0])) == 0) {
    return false;
  }
  if (!is_list) return std::string_view("02468aceACE").find(processors.back()) != std::string::npos;
  const std::string list = "," + processors;
  return list.find(",0") == std::string::npos;
}

// As far as its commands tell.
void refuse_what_machine_lacks(const std::vector<std::string>& command) {
  const std::string remedy = "remove that from the manifest, or use --backend local";
  std::vector<std::string> words;
  for (const std::string& word : command) {
    for (const std::string_view part : strings::words(word)) words.emplace_back(part);
  }
  for (std::size_t at = 0; at < words.size(); ++at) {
    if (asks_for_other_processor(words, at)) {
      throw UsageError(
          "a command uses taskset to request a second processor, but the VM has only one", remedy);
    }
    for (const std::string& name : names_in(words[at])) {
      if (!name.starts_with("/dev/") || is_device_of_machine(name)) continue;
      throw UsageError(
          fmt::format("a command refers to the device `{}`, which the VM does not have",
                      visible_line(name)),
          remedy);
    }
  }
}

}  // namespace

live::ImageParts machine_files(const Experiment& experiment) {
  const std::vector<std::vector<std::string>> commands = all_commands(experiment);
  for (const std::vector<std::string>& command : commands) refuse_what_machine_lacks(command);
  live::ImageParts parts;
  parts.kernel = machine_kernel();
  parts.programs = programs_folder();
  parts.targets = targets_folder();
  const fs::path packages = experiment.manifest.packages_folder;
  if (fs::exists(packages)) parts.packages = packages;
  for (const fs::path& program : live::programs_on_host(packages)) take_file(program, parts);
  if (experiment.plan.has_own_manifest()) take_folder_of(experiment.plan.target, parts);
  for (const std::vector<std::string>& command : commands) {
    for (const std::string& word : command) {
      const bool is_script = word.find(' ') != std::string::npos;
      for (const std::string& name : is_script ? names_in(word) : std::vector<std::string>{word}) {
        const bool may_be_program = is_script || &word == &command.front();
        const fs::path file = may_be_program ? program_named(name) : fs::path(name);
        const bool is_packed = !packages.empty() && file.string().starts_with(packages.string());
        if (!is_packed) take_file(file.lexically_normal(), parts);
      }
    }
  }
  return parts;
}

}  // namespace faultrig
