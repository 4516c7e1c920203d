#include "live/machine/host_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string_view>

#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "live/host/child_command.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// They install others, and nothing is installed there.
const std::set<std::string> installers = {"dpkg", "apt", "debconf", "cdebconf", "perl-base"};

// "libc6:amd64 (>= 2.34)" as "libc6".
std::string package_name(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return std::string(text.substr(0, text.find_first_of(" :(")));
}

// The program that runs a script, by its first line: "#!/bin/sh", "#!/usr/bin/env python3".
fs::path interpreter_of(const fs::path& script) {
  std::ifstream file(script);
  std::string line;
  if (!std::getline(file, line) || !line.starts_with("#!")) return "";
  std::istringstream words(line.substr(2));
  std::string program, argument;
  words >> program >> argument;
  return program.ends_with("/env") ? find_program(argument) : program;
}

}  // namespace

bool is_documentation(std::string_view path) {
  constexpr std::string_view folders[] = {"/usr/share/doc",     "/usr/share/man",
                                          "/usr/share/locale",  "/usr/share/info",
                                          "/usr/share/lintian", "/usr/share/bug"};
  return std::ranges::any_of(folders, [&](std::string_view folder) {
    return path.starts_with(folder) &&
           (path.size() == folder.size() || path[folder.size()] == '/' || folder.ends_with("doc"));
  });
}

std::string command_stdout(const std::vector<std::string>& command) {
  return run_child_process(command, ChildOutput::output).output;
}

HostFiles::HostFiles() {
  std::string all;
  try {
    all = command_stdout(
        {"dpkg-query", "-W", "-f", "${Package}|${Provides}|${Pre-Depends}, ${Depends}\n"});
  } catch (const EnvironmentError& error) {
    throw EnvironmentError(
        "cannot ask", "dpkg-query which files a program needs", error.error,
        "--backend vm copies programs from Debian packages, so it needs a Debian host");
  }
  for (const std::string_view line : strings::words(all, "\n")) {
    const std::size_t first = line.find('|'), second = line.find('|', first + 1);
    if (second == std::string_view::npos) continue;
    const std::string name(line.substr(0, first));
    std::vector<std::string>& needs = dependencies_[name];
    for (const std::string_view need : strings::words(line.substr(second + 1), ",")) {
      for (const std::string_view either : strings::words(need, "|"))
        needs.push_back(package_name(either));
    }
    for (const std::string_view provided :
         strings::words(line.substr(first + 1, second - first - 1), ",")) {
      providers_.emplace(package_name(provided), name);
    }
  }
}

void HostFiles::add_package(const std::string& name) {
  const auto provider = providers_.find(name);
  const bool is_virtual = !dependencies_.contains(name) && provider != providers_.end();
  const std::string& package = is_virtual ? provider->second : name;
  const auto needs = dependencies_.find(package);
  if (needs == dependencies_.end() || installers.contains(package)) return;
  if (!packages_.insert(package).second) return;
  for (const std::string& need : needs->second) add_package(need);
}

void HostFiles::add_packages(const std::vector<std::string>& names) {
  const std::set<std::string> before = packages_;
  for (const std::string& name : names) add_package(name);
  std::vector<std::string> command = {"dpkg-query", "-L"};
  std::ranges::set_difference(packages_, before, std::back_inserter(command));
  if (command.size() == 2) return;
  const std::string said = command_stdout(command);
  for (const std::string_view line : strings::words(said, "\n")) {
    if (line.starts_with('/') && !is_documentation(line)) files_.emplace(line);
  }
}

void HostFiles::add_program_dependencies(const std::vector<fs::path>& files) {
  std::vector<std::string> owned;
  std::vector<fs::path> others, interpreters;
  for (const fs::path& file : files) {
    std::error_code error;
    const std::string real = fs::canonical(file, error).string();
    if (error) continue;
    // Packages know the folders of / by their old places.
    std::string owner = command_stdout({"dpkg-query", "-S", real});
    if (owner.empty() && real.starts_with("/usr/")) {
      owner = command_stdout({"dpkg-query", "-S", real.substr(4)});
    }
    if (!owner.empty()) {
      owned.push_back(package_name(owner));
      // A program that is whole without most of its modules, as `python3-minimal` has it.
      constexpr std::string_view least = "-minimal";
      const std::string& name = owned.back();
      if (name.ends_with(least)) owned.push_back(name.substr(0, name.size() - least.size()));
      continue;
    }
    others.emplace_back(real);
    const fs::path interpreter = interpreter_of(real);
    if (!interpreter.empty()) interpreters.push_back(interpreter);
  }
  add_packages(owned);
  add_libraries_of(others);
  if (interpreters.empty()) return;
  files_.insert(interpreters.begin(), interpreters.end());
  add_program_dependencies(interpreters);
}

void HostFiles::add_loaded_libraries(const std::vector<fs::path>& libraries) {
  files_.insert(libraries.begin(), libraries.end());
  libraries_.insert(libraries.begin(), libraries.end());
  add_libraries_of(libraries);
}

void HostFiles::add_libraries_of(const std::vector<fs::path>& files, const fs::path& root) {
  if (files.empty()) return;
  std::set<std::string> folders;
  for (const fs::path& file : files) {
    if (!root.empty() && file.string().find(".so") != std::string::npos) {
      folders.insert(file.parent_path());
    }
  }
  std::vector<std::string> command = {
      "env", fmt::format("LD_LIBRARY_PATH={}", fmt::join(folders, ":")), "ldd"};
  command.insert(command.end(), files.begin(), files.end());
  const std::string said = command_stdout(command);
  for (const std::string_view line : strings::words(said, "\n")) {
    // Beside a tab: "libz.so.1 => /lib/x86_64-linux-gnu/libz.so.1 (0x...)",
    // "/lib64/ld-linux-x86-64.so.2 (0x...)"
    const std::size_t begin = line.find('/');
    if (!line.starts_with('\t') || begin == std::string_view::npos) continue;
    const std::string_view library = line.substr(begin, line.find(" (", begin) - begin);
    if (!root.empty() && library.starts_with(root.string())) continue;
    files_.emplace(library);
    libraries_.emplace(library);
  }
}

}  // namespace faultrig::live
