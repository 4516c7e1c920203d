// Opens a node's log, and keeps it from filling the disk. A log that grows too large is truncated
// to its beginning, and later output is appended to that.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "harness/descriptor.hpp"

namespace faultrig::live {

// Opens a log for appending, and creates it if need be. An unfinished last line is marked as cut
// off. Throws EnvironmentError.
Descriptor open_log(const std::filesystem::path& log);

class LogLimit {
 public:
  // Sizes are in bytes. All writers must have opened `file` for appending.
  explicit LogLimit(std::filesystem::path file, std::uintmax_t limit = std::uintmax_t{512} << 20,
                    std::uintmax_t kept = std::uintmax_t{1} << 20)
      : file_(std::move(file)), limit_(limit), kept_(kept) {}

  // Truncates the log to `kept` bytes if it exceeds `limit`. Call it periodically.
  void look();
  // Returns the number of bytes discarded so far.
  std::uintmax_t cut() const { return cut_; }

 private:
  std::filesystem::path file_;
  std::uintmax_t limit_, kept_;
  std::uintmax_t cut_ = 0;
};

}  // namespace faultrig::live
