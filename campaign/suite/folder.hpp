// The output folder of one execution of a suite, `suites/NNNN-name/`:
//
//   journal.jsonl  a header and a line for each finished cell, until suite.json is written
//   cells/NAME/    output.txt and run folders of a cell; removed if it passed
//   cells/copy-N.* the results and output of a simulation worker, until they are in the journal
//   suite.json ... the reports
//
// A finished cell survives if faultrig is killed: its result is in the journal, in a worker's file
// or in its run folder. Only one process uses a folder at a time.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/descriptor.hpp"
#include "harness/store.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// The first line of a journal. A suite can be resumed only if the first four fields match, and it
// then inherits the others.
struct JournalHead {
  std::string digest, version, shard, selection;
  std::string started_at;
  std::uint64_t seed = 0;
  std::string build = {};  // the build of faultrig that started the suite
};

// Locks a folder for as long as the returned descriptor is open. Returns nothing if another process
// holds the lock for longer than `timeout` (live/host/folder_lock.hpp).
using LockFolder = std::function<std::optional<Descriptor>(const std::filesystem::path& folder,
                                                           std::chrono::milliseconds timeout)>;

class SuiteFolder {
 public:
  // Creates and locks a new folder below `root`.
  static SuiteFolder create(const std::filesystem::path& root, const std::string& name,
                            const JournalHead& head, const LockFolder& lock_folder);
  // Opens the newest unfinished, unlocked folder with the same digest, version, shard and
  // selection. Returns nothing if there is none.
  static std::optional<SuiteFolder> resume(const std::filesystem::path& root,
                                           const std::string& name, const JournalHead& head,
                                           const LockFolder& lock_folder);

  const std::filesystem::path& path() const { return path_; }
  const JournalHead& head() const { return head_; }
  // Returns the recorded results by cell id. On resuming, environment errors are left out, so that
  // those cells run again.
  const std::map<std::string, CellResult>& finished() const { return finished_; }
  bool is_resumed() const { return is_resumed_; }
  // Returns the folder for a cell's runs, which may not exist yet.
  std::filesystem::path runs_of(const std::string& id) const;
  // Returns the same folder, and creates it if necessary.
  std::filesystem::path make_runs_of(const std::string& id) const;
  // Returns the path, without an extension, for the files of the next simulation worker.
  std::filesystem::path next_worker_stem();
  // Claims one of `most` slots for keeping a run folder as an example of `problem`. Returns false
  // if none is left. All workers share the slots, which are never released.
  bool claim_example_slot(const std::string& problem, int most) const;
  // Returns the result files that the workers of a killed suite left behind.
  std::vector<std::filesystem::path> results_left_behind() const;
  void remove_worker_files() const;
  // Returns whether the disk has space for the run folder of a failed cell.
  bool has_disk_space() const;
  // Appends a result to the journal immediately.
  void add(const CellResult& result);
  // Marks the suite as finished, so that it cannot be resumed. Call it once suite.json is written.
  void close();

 private:
  SuiteFolder(std::filesystem::path path, JournalHead head, Descriptor lock);

  std::filesystem::path path_;
  JournalHead head_;
  Descriptor lock_;
  std::unique_ptr<LineFile> journal_;
  std::map<std::string, CellResult> finished_;
  bool is_resumed_ = false;
  int copies_ = 0;
};

// Returns the folders of this suite's finished executions, the newest first.
std::vector<std::filesystem::path> finished_folders(const std::filesystem::path& root,
                                                    const std::string& name);
// Returns whether the folder has a journal from which --resume can continue.
bool is_resumable_suite(const std::filesystem::path& folder);
// Returns whether the folder belongs to a suite that was killed before it wrote its results.
bool is_unfinished(const std::filesystem::path& folder);

}  // namespace faultrig
