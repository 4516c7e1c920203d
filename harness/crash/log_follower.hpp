// Follows a file that a node appends to, line by line, in bounded time and memory however much the
// node writes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace faultrig {

class LogFollower {
 public:
  using Sink = std::function<void(std::string_view line)>;

  // Lines are cut off after `max_line_length` bytes.
  LogFollower(std::filesystem::path file, std::size_t max_line_length)
      : file_(std::move(file)), max_line_length_(max_line_length) {}

  // Passes on the lines that were completed since the last call. If there are more than `max_bytes`
  // to read, the middle is skipped: a long crash report begins with its cause.
  // Returns whether the file had changed in size.
  bool read(std::uint64_t max_bytes, const Sink& sink);
  // Passes on the last line if it has no line break; for a process that has exited.
  void finish_line(const Sink& sink);
  // The next read begins at the start of the file.
  void rewind();
  std::uint64_t skipped_bytes() const { return skipped_; }

 private:
  void read_until(std::uint64_t limit, const Sink& sink);  // `limit` is an offset in the file

  std::filesystem::path file_;
  std::size_t max_line_length_;
  std::uint64_t offset_ = 0;
  std::uint64_t skipped_ = 0;
  std::string partial_;
};

}  // namespace faultrig
