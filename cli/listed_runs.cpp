#include "cli/listed_runs.hpp"

#include <algorithm>

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> sorted_subfolders(const fs::path& parent) {
  std::vector<fs::path> folders;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(parent, missing)) {
    if (entry.is_directory(missing) && !entry.is_symlink(missing)) folders.push_back(entry.path());
  }
  std::ranges::sort(folders);
  return folders;
}

fs::file_time_type start_of_run(const fs::path& run) {
  std::error_code missing;
  return fs::last_write_time(run / "plan.toml", missing);
}

}  // namespace

std::vector<fs::path> listed_runs(const fs::path& runs) {
  std::vector<fs::path> folders = sorted_subfolders(runs);
  std::erase_if(folders, [](const fs::path& folder) {
    const std::string name = folder.filename();
    const bool is_try = name.substr(name.find('-') + 1) == "try";
    return name == "searches" || (is_try && !fs::exists(folder / "verdict.json"));
  });
  for (const fs::path& search : sorted_subfolders(runs / "searches")) {
    for (const fs::path& number : sorted_subfolders(search)) {
      for (const fs::path& run : sorted_subfolders(number)) {
        const auto later =
            std::ranges::find_if(folders, [start = start_of_run(run)](const fs::path& other) {
              return start_of_run(other) > start;
            });
        folders.insert(later, run);
      }
    }
  }
  return folders;
}

}  // namespace faultrig
