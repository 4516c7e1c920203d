#include "runner/packages.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>

#include "harness/errors.hpp"
#include "harness/random.hpp"
#include "live/host/child_command.hpp"
#include "live/node_commands.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t longest_name = 200;  // file systems allow 255 bytes, and a copy has some more

// After the packages. What many of them would make too long ends in a number that is theirs.
std::string folder_name(const std::vector<std::string>& packages) {
  std::string name = fmt::format("{}", fmt::join(packages, "+"));
  if (name.size() <= longest_name) return name;
  const std::uint64_t number = Random(0).fork(name).next();
  return fmt::format("{}+{:016x}", name.substr(0, longest_name - 17), number);
}

}  // namespace

fs::path package_folder(const std::vector<std::string>& names) {
  return cache_folder() / "packages" / folder_name(names);
}

bool fetch_packages(const std::vector<std::string>& names, Dependencies dependencies) {
  const fs::path folder = package_folder(names);
  if (fs::exists(folder)) return true;
  if (live::find_program("apt-get").empty()) {
    fmt::print(stderr, "cannot fetch {}: this host has no apt-get\n", fmt::join(names, ", "));
    return false;
  }
  fmt::print(stderr, "fetching {} with apt into {}\n", fmt::join(names, ", "), folder.string());
  std::vector<std::string> words = {(targets_folder() / "unpack_packages").string()};
  if (dependencies == Dependencies::left_out) words.emplace_back("--alone");
  words.push_back(folder.string());
  words.insert(words.end(), names.begin(), names.end());
  return live::run_child_process(words, live::ChildOutput::nothing).exit_code == 0;
}

fs::path unpacked_packages(const std::vector<std::string>& names, const std::string& remedy,
                           Dependencies dependencies) {
  if (fetch_packages(names, dependencies)) return package_folder(names);
  throw EnvironmentError("cannot fetch", fmt::format("{}", fmt::join(names, ", ")), 0, remedy);
}

std::string resolve_metapackage(const std::string& metapackage) {
  const live::ChildResult result =
      live::run_child_process({targets_folder() / "unpack_packages", "--resolve",
                               package_folder({metapackage}), metapackage},
                              live::ChildOutput::output);
  return result.exit_code == 0 ? result.output.substr(0, result.output.find('\n')) : "";
}

}  // namespace faultrig
