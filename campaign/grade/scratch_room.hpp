// The folder in which a class is graded: the copies of its work, and all that is built of them.
//
// Idea: whoever grades holds the lock of a file in it. A grader that was killed holds none, so the
// next one, or `faultrig clean`, knows that nobody needs the folder any more.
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

// Removes those of graders that are gone, and returns which they were.
std::vector<std::filesystem::path> remove_left_rooms();

}  // namespace faultrig
