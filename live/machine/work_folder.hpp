// A temporary folder, which the destructor removes unless it is kept.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

class WorkFolder {
 public:
  // In `parent`, which is made when missing. Throws EnvironmentError.
  explicit WorkFolder(const std::filesystem::path& parent);
  ~WorkFolder();
  WorkFolder(const WorkFolder&) = delete;
  WorkFolder& operator=(const WorkFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }
  // Gives it this name, on the same file system; what had it before is removed.
  void keep_as(const std::filesystem::path& place);

 private:
  std::filesystem::path path_;
  Descriptor lock_;  // tells remove_abandoned_work that the owner is alive
};

// Removes the work folders in `parent` whose processes were killed.
void remove_abandoned_work(const std::filesystem::path& parent);

// What is empty in `from` takes no room in `to` either. Throws EnvironmentError.
void copy_with_holes(const std::filesystem::path& from, const std::filesystem::path& to);

// Notes that `path` is used, and removes what ends in `ending` beside it but for the `count` that
// were used last.
void keep_last_used(const std::filesystem::path& path, const std::string& ending,
                    std::size_t count);

}  // namespace faultrig::live
