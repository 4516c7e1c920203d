// Keeps a node that prints without end from filling the disk: of a log that has grown too large the
// start stays, and what is written from then on.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "harness/descriptor.hpp"

namespace faultrig::live {

// Opens a log for appending, and creates it if need be. Throws EnvironmentError.
Descriptor open_log(const std::filesystem::path& log);

class LogLimit {
 public:
  // Sizes in bytes; whoever writes `file` appends to it.
  explicit LogLimit(std::filesystem::path file, std::uintmax_t limit = std::uintmax_t{512} << 20,
                    std::uintmax_t kept = std::uintmax_t{1} << 20)
      : file_(std::move(file)), limit_(limit), kept_(kept) {}

  // Call from time to time.
  void look();
  // How much is gone; 0: nothing.
  std::uintmax_t cut() const { return cut_; }

 private:
  std::filesystem::path file_;
  std::uintmax_t limit_, kept_;
  std::uintmax_t cut_ = 0;
};

}  // namespace faultrig::live
