// The run folder, `runs/NNNN-name/` with a `latest` link, and the file access for the rest of the
// core. A run appends to its files as things happen:
//
//   plan.toml history.jsonl faults.jsonl run.json verdict.json story.txt report.html journal.jsonl
//   capture.pcapng nodes/NAME/{log.txt,trace.jsonl,data/}
//
// Requires a file system with atomic rename. A full disk or a missing permission throws an
// EnvironmentError that names the file. What was written before stays readable.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/errors.hpp"

namespace faultrig {

// An append-only file of lines. Each line reaches the kernel before append returns (no user-space
// buffer), so a killed control process loses at most the line it was writing.
class LineFile {
 public:
  explicit LineFile(const std::filesystem::path& path);
  ~LineFile();
  LineFile(const LineFile&) = delete;
  LineFile& operator=(const LineFile&) = delete;
  // Appends `line` and a newline. Throws EnvironmentError.
  void append(std::string_view line);

 private:
  std::filesystem::path path_;
  int descriptor_ = -1;
};

class RunFolder {
 public:
  // Creates the next free `NNNN-name` in `runs`, and `runs` if needed, and points `latest` at it.
  static RunFolder create(const std::filesystem::path& runs, const std::string& name);

  const std::filesystem::path& path() const { return path_; }
  std::filesystem::path file(std::string_view name) const { return path_ / name; }
  // Returns the folder nodes/NAME, which it creates if needed.
  std::filesystem::path node(const std::string& name) const;

 private:
  explicit RunFolder(std::filesystem::path path) : path_(std::move(path)) {}
  std::filesystem::path path_;
};

// Creates a folder and its parents, unless they exist. Throws EnvironmentError.
void make_folders(const std::filesystem::path& path);
// Replaces a file atomically, by renaming a temporary one. If the path is not a regular file, such
// as a pipe or a device, writes to it directly. Throws EnvironmentError.
void write_file(const std::filesystem::path& path, std::string_view content);
// Throws EnvironmentError if the file cannot be read.
std::string read_file(const std::filesystem::path& path);
// Returns the file's modification time in RFC 3339 format, in UTC. Throws EnvironmentError.
std::string written_at(const std::filesystem::path& path);
// Returns up to 1 MiB of the file from the offset `read`, and advances that offset. Returns "" if
// the file is missing. If it was truncated, reading continues from its new end.
std::string read_from(const std::filesystem::path& path, std::uint64_t& read);
// Returns the last `count` lines, reading only the end of the file; none if the file is missing.
std::vector<std::string> last_lines(const std::filesystem::path& path, std::size_t count);

}  // namespace faultrig
