#include "runner/node_data.hpp"

#include <fcntl.h>
#include <fnmatch.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "live/spawn/own_folders.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

bool is_kept(const std::string& name, const std::vector<std::string>& patterns) {
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
  });
}

void keep_logs(const fs::path& data, const fs::path& logs,
               const std::vector<std::string>& patterns) {
  std::error_code ignored;
  for (const auto& entry : fs::recursive_directory_iterator(data, ignored)) {
    const std::string name = entry.path().filename().string();
    if (!entry.is_regular_file(ignored) || !is_kept(name, patterns)) continue;
    const fs::path kept = logs / fs::relative(entry.path(), data, ignored);
    fs::create_directories(kept.parent_path(), ignored);
    fs::rename(entry.path(), kept, ignored);
  }
}

// Room that was reserved and never written counts as a hole, and is not read.
void free_zeros(const fs::path& path, off_t size) {
  constexpr off_t block = off_t{64} << 10;
  const live::Descriptor file(::open(path.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC));
  if (!file.is_open()) return;
  const auto free_room = [&](off_t from, off_t to) {
    constexpr int hole = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
    if (to > from) (void)::fallocate(file.get(), hole, from, to - from);
  };
  const std::vector<char> zeros(block);
  std::vector<char> bytes(block);
  off_t zeros_from = 0;
  for (off_t at = 0; (at = ::lseek(file.get(), at, SEEK_DATA)) >= 0;) {
    const ssize_t got = ::pread(file.get(), bytes.data(), bytes.size(), at);
    if (got <= 0) return;
    if (!std::equal(bytes.begin(), bytes.begin() + got, zeros.begin())) {
      free_room(zeros_from, at);
      zeros_from = at + got;
    }
    at += got;
  }
  if (errno == ENXIO) free_room(zeros_from, size);  // no more data
}

void shrink_files(const fs::path& data) {
  constexpr std::uintmax_t smallest = std::uintmax_t{1} << 20;
  std::error_code error, ignored;
  for (fs::recursive_directory_iterator at(data, error), end; at != end; at.increment(error)) {
    if (!fs::is_regular_file(at->symlink_status(ignored))) continue;
    const std::uintmax_t size = at->file_size(ignored);
    if (!ignored && size >= smallest) free_zeros(at->path(), static_cast<off_t>(size));
  }
}

// Most nodes change nothing outside their data.
void remove_empty_folders(const fs::path& folder) {
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    if (fs::is_directory(entry.symlink_status(ignored))) remove_empty_folders(entry.path());
  }
  ::rmdir(folder.c_str());
}

}  // namespace

void tidy_node_data(const RunFolder& folder, const TargetManifest& manifest) {
  std::error_code ignored;
  for (const auto& node : fs::directory_iterator(folder.file("nodes"), ignored)) {
    const fs::path changes = node.path() / live::node_changes;
    fs::remove_all(changes / live::changes_in_work, ignored);
    remove_empty_folders(changes);
    for (const fs::path& data : {node.path() / "data", node.path() / "shared", changes}) {
      if (manifest.keeps_data) {
        shrink_files(data);
        continue;
      }
      if (!manifest.kept_logs.empty()) keep_logs(data, node.path() / "logs", manifest.kept_logs);
      fs::remove_all(data, ignored);
    }
  }
}

}  // namespace faultrig
