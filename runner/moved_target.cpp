#include "runner/moved_target.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>

#include "harness/plan/plan.hpp"
#include "live/host/command_words.hpp"
#include "runner/program_target.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// The file will be run, so a stranger's file in a shared folder such as /tmp does not count.
bool is_trusted_file(const fs::path& file, const fs::path& run) {
  struct stat found {};
  struct stat folder {};
  return ::stat(file.c_str(), &found) == 0 && S_ISREG(found.st_mode) &&
         ::stat(run.c_str(), &folder) == 0 &&
         (found.st_uid == folder.st_uid || found.st_uid == ::geteuid());
}

std::vector<std::string> arguments_in(const std::string& target) {
  if (names_manifest(target)) return {target};
  return live::split_command(target).value_or(std::vector<std::string>{target});
}

// A program's path is stored without quotes even if it has spaces, and then looks like a command.
bool may_be_one_path(const std::string& target) {
  const std::vector<std::string> words = arguments_in(target);
  const auto is_path = [](const std::string& word) { return word.starts_with('/'); };
  return is_path(target) && std::ranges::count_if(words, is_path) <= 1;
}

}  // namespace

fs::path locate_file(const fs::path& old, const fs::path& run) {
  std::error_code none;
  fs::path carried = run / bundled_target_folder / old.lexically_normal().relative_path();
  if (fs::is_regular_file(carried, none)) return carried;
  if (fs::exists(old, none)) return old;
  for (fs::path end = old.relative_path(); !end.empty();
       end = end.lexically_relative(*end.begin())) {
    if (end == "." || end == "..") break;
    for (fs::path folder = run; folder.has_relative_path();) {
      folder = folder.parent_path();
      if (is_trusted_file(folder / end, run)) return folder / end;
    }
  }
  return {};
}

std::vector<fs::path> paths_in_target(const std::string& target) {
  std::vector<fs::path> paths;
  if (may_be_one_path(target)) paths.emplace_back(target);
  std::ranges::copy_if(
      arguments_in(target), std::back_inserter(paths),
      [&](const std::string& word) { return word.starts_with('/') && word != target; });
  return paths;
}

std::string locate_target(const std::string& target, const fs::path& run) {
  if (target.find('/') == std::string::npos) return target;  // a bundled one
  const fs::path whole = may_be_one_path(target) ? locate_file(target, run) : fs::path();
  if (!whole.empty()) return whole;
  const std::vector<std::string> before = arguments_in(target);
  if (before.size() < 2) return target;
  std::vector<std::string> now = before;
  for (std::string& word : now) {
    if (!word.starts_with('/')) continue;
    if (const fs::path found = locate_file(word, run); !found.empty()) {
      word = found;
    } else if (&word == &now.front()) {
      word = fs::path(word).filename();  // an interpreter that is installed elsewhere: use PATH
    }
  }
  return now == before ? target : shell_words(now);
}

}  // namespace faultrig
