// The temporary folder in which a class's submissions are copied and built.
//
// The grader holds a lock on a file in it. A killed grader loses the lock, so the next one, or
// `faultrig clean`, knows that the folder can be removed.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/descriptor.hpp"

namespace faultrig {

class GradingFolder {
 public:
  GradingFolder();  // throws EnvironmentError
  ~GradingFolder();
  GradingFolder(const GradingFolder&) = delete;
  GradingFolder& operator=(const GradingFolder&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
  Descriptor owner_;  // holds the lock
};

// Removes the folders of graders that no longer run, and returns their paths.
std::vector<std::filesystem::path> remove_left_rooms();

}  // namespace faultrig
