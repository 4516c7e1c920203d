// File handling for the VM cache: temporary folders, sparse copies and eviction.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// A temporary folder, which the destructor removes unless `keep_as` was called.
class WorkFolder {
 public:
  // Creates the folder in `parent`, which is created if it is missing. Throws EnvironmentError.
  explicit WorkFolder(const std::filesystem::path& parent);
  ~WorkFolder();
  WorkFolder(const WorkFolder&) = delete;
  WorkFolder& operator=(const WorkFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }
  // Renames the folder to `place` on the same file system, replacing whatever is there.
  void keep_as(const std::filesystem::path& place);

 private:
  std::filesystem::path path_;
  Descriptor lock_;  // tells remove_abandoned_work that the owner is alive
};

// Removes the work folders in `parent` whose processes were killed.
void remove_abandoned_work(const std::filesystem::path& parent);

// Copies a sparse file and keeps it sparse. Throws EnvironmentError.
void copy_with_holes(const std::filesystem::path& from, const std::filesystem::path& to);

// Marks `path` as just used. Among the entries of its folder with the extension `ending`, removes
// all but the `count` most recently used.
void evict_least_recently_used(const std::filesystem::path& path, const std::string& ending,
                               std::size_t count);

}  // namespace faultrig::live
