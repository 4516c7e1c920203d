#include "live/spawn/restarts.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "harness/server_output.hpp"
#include "harness/stored_files.hpp"
#include "live/spawn/own_folders.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// All IDs stay below the smallest usual pid_max, 32,768.
constexpr long pids_per_start = 300, max_distinct_starts = 100;
constexpr int max_temporary_entries = 500;

bool append_text(const Descriptor& file, const std::string& text) {
  return file.is_open() && ::write(file.get(), text.data(), text.size()) >= 0;
}

// Runtimes unpack libraries and keep caches in /tmp, and programs put their logs and locks there.
// Processes share memory through /dev/shm. A runtime's hidden files and caches date from its start.
bool looks_like_data(const std::string& path, bool is_from_start) {
  const auto has = [&](std::string_view part) { return path.find(part) != std::string::npos; };
  const bool is_database = path.ends_with(".db") || has(".sqlite");
  if (has("hsperfdata") || has("compile-cache") || has("__pycache__")) return false;
  if (is_from_start && ((has("-cache") && !is_database) || has("/tmp/."))) return false;
  if (has("/shm/sem.") || has("/shm/psm_") || has("/shm/PostgreSQL.")) return false;
  if (path.ends_with(".log"))
    return has("wal") || has("journal") || has("data") || !is_server_output(path);
  constexpr std::string_view endings[] = {".pid", ".lock", ".lck", ".so", ".jar", ".conf", ".out"};
  return std::ranges::none_of(endings, [&](auto ending) { return path.ends_with(ending); });
}

// Empty if there is none.
std::string find_data_in(const char* folder, std::chrono::system_clock::time_point started) {
  struct stat top {};
  if (::stat(folder, &top) != 0) return "";
  std::error_code error;
  fs::recursive_directory_iterator entry(folder, error);
  for (int seen = 0; !error && entry != end(entry) && seen < max_temporary_entries; ++seen) {
    std::string path = entry->path();
    struct stat about {};
    // What the node shares with the host is on another file system.
    if (::lstat(path.c_str(), &about) != 0 || about.st_dev != top.st_dev) {
      entry.disable_recursion_pending();
    } else if (S_ISREG(about.st_mode) && about.st_size > 0) {
      const auto written = std::chrono::system_clock::from_time_t(about.st_mtim.tv_sec) +
                           std::chrono::nanoseconds(about.st_mtim.tv_nsec);
      if (looks_like_data(path, written < started + std::chrono::seconds(1))) return path;
    }
    entry.increment(error);
  }
  return "";
}

}  // namespace

RestartNotes::RestartNotes(const fs::path& changes) {
  if (changes.empty()) return;
  node_folder_ =
      Descriptor(::open(changes.parent_path().c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  std::error_code ignored;
  fs::create_directories(changes / changes_in_work, ignored);
  const fs::path counter = changes / changes_in_work / "starts";
  const Descriptor starts(::open(counter.c_str(), O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0600));
  if (append_text(starts, ".")) earlier_starts_ = ::lseek(starts.get(), 0, SEEK_END) - 1;
}

void RestartNotes::skip_earlier_pids() const {
  if (earlier_starts_ <= 0 || ::getpid() != 1) return;
  const Descriptor last_pid(::open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC));
  append_text(last_pid,
              std::to_string(1 + (earlier_starts_ % max_distinct_starts) * pids_per_start));
}

void RestartNotes::note_temporary_data() const {
  if (!node_folder_.is_open()) return;
  for (const char* folder : {"/tmp", "/dev/shm", "/run"}) {
    const std::string path = find_data_in(folder, started_);
    if (path.empty()) continue;
    const int flags = O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC;
    append_text(Descriptor(::openat(node_folder_.get(), discarded_file_note, flags, 0644)), path);
    return;
  }
}

}  // namespace faultrig::live
