#include "experiment/shared_data.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

#include "checkers/history/shown_text.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr Duration look_interval = std::chrono::milliseconds(250);
constexpr int max_entries = 5'000;

// Returns the type of the lock that F_OFD_GETLK has found, or F_UNLCK.
int lock_whole_file(const Descriptor& file, int command, short type) {
  struct flock lock {};
  lock.l_type = type;
  return ::fcntl(file.get(), command, &lock) == 0 ? lock.l_type : F_UNLCK;
}

// Logs and redirected output also change beside a manifest, so only these names count.
bool is_database(const std::string& name) {
  constexpr std::string_view endings[] = {
      ".db",  ".sqlite", ".sqlite3", "-wal", "-journal", ".wal",    ".rdb",      ".aof",
      ".mdb", ".ldb",    ".dat",     ".dbm", ".bolt",    "db.json", "data.json", "store.json"};
  return name == "wal" || name == "journal" ||
         std::ranges::any_of(endings, [&](auto ending) { return name.ends_with(ending); });
}

// Looks in the folder and in its subfolders, which does not reach the data of stored runs.
void add_databases_changed_in(const fs::path& folder, fs::file_time_type since,
                              std::set<fs::path>& found) {
  std::error_code error, gone;
  fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied,
                                         error);
  for (int seen = 0; !error && entry != end(entry) && seen < max_entries; ++seen) {
    if (entry.depth() > 0 || entry->path().filename() == "node_modules")
      entry.disable_recursion_pending();
    if (is_database(entry->path().filename()) && entry->last_write_time(gone) >= since) {
      found.insert(entry->path().lexically_normal());
    }
    entry.increment(error);
  }
}

}  // namespace

SharedDataWatch::SharedDataWatch(const TargetManifest& manifest, fs::file_time_type started)
    : manifest_(::open(fs::path(manifest.file).c_str(), O_RDONLY | O_CLOEXEC)), started_(started) {
  if (!manifest_.is_open()) return;
  lock_whole_file(manifest_, F_OFD_SETLK, F_RDLCK);
  const fs::path beside = fs::absolute(manifest.file).parent_path();
  folders_ = {beside};
  constexpr std::string_view placeholder = "{manifest}/";
  for (const Service& service : manifest.services) {
    const std::string& directory = service.node.directory;
    if (directory.starts_with('/')) folders_.emplace_back(directory);
    if (directory.starts_with(placeholder))
      folders_.push_back(beside / directory.substr(placeholder.size()));
  }
}

RunHooks SharedDataWatch::attach(RunParts& parts) {
  driver_ = &parts.driver;
  return {.on_tick = true};
}

Stop SharedDataWatch::on_tick() {
  if (driver_->now() >= next_look_) {
    next_look_ = driver_->now() + look_interval;
    look_for_other_runs();
  }
  return {};
}

void SharedDataWatch::look_for_other_runs() {
  has_overlapped_ = has_overlapped_ || lock_whole_file(manifest_, F_OFD_GETLK, F_WRLCK) != F_UNLCK;
}

void SharedDataWatch::note_shared_database(RunRecord& record) {
  look_for_other_runs();
  const bool has_replicas = record.catch_up && record.has_empty_data && record.nodes.size() > 1;
  if (!has_overlapped_ && !has_replicas) return;
  std::set<fs::path> databases;
  for (const fs::path& folder : folders_) add_databases_changed_in(folder, started_, databases);
  if (databases.empty()) return;
  if (has_overlapped_) record.shared_file = *databases.begin();
  if (has_replicas && databases.size() < record.nodes.size()) {
    record.catch_up->setup_doubt =
        fmt::format("the replicas seem to share {}; give each of them {{data}} as its folder",
                    shown(databases.begin()->string()));
    record.warnings.push_back(record.catch_up->setup_doubt);
  }
}

}  // namespace faultrig
