// What one run of a suite leaves: `suites/NNNN-name/` with
//
//   journal.jsonl  a head, then a line for each cell that has finished; kept until suite.json is
//   cells/NAME/    output.txt and run folders of a cell; removed where it passed
//   cells/copy-N.* results of simulated cells, and what their process printed; until in the journal
//   suite.json ... the reports
//
// A cell that has finished survives our death: its line is in the journal or in the results of a
// copy, or its run folder holds a verdict. A folder belongs to one process at a time.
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

// What must be equal for results to go together, and what a resumed run takes over.
struct JournalHead {
  std::string digest, version, shard, selection;
  std::string started_at;
  std::uint64_t seed = 0;
  std::string build = {};  // of the faultrig that began the suite
};

// Makes a folder ours as long as the result is open; nothing where somebody else has it for longer
// than `timeout` (live/host/folder_lock.hpp).
using LockFolder = std::function<std::optional<Descriptor>(const std::filesystem::path& folder,
                                                           std::chrono::milliseconds timeout)>;

class SuiteFolder {
 public:
  // A new folder below `root`.
  static SuiteFolder create(const std::filesystem::path& root, const std::string& name,
                            const JournalHead& head, const LockFolder& lock_folder);
  // The newest unfinished one whose head agrees in digest, version, shard and selection, and that
  // nobody works in.
  static std::optional<SuiteFolder> resume(const std::filesystem::path& root,
                                           const std::string& name, const JournalHead& head,
                                           const LockFolder& lock_folder);

  const std::filesystem::path& path() const { return path_; }
  const JournalHead& head() const { return head_; }
  // Results of before, by the id of the cell. What the machine refused is run again.
  const std::map<std::string, CellResult>& finished() const { return finished_; }
  // Whether somebody worked here before us.
  bool is_resumed() const { return is_resumed_; }
  // Where the runs of a cell go, which may not be there.
  std::filesystem::path runs_of(const std::string& id) const;
  // The same, made when missing.
  std::filesystem::path make_runs_of(const std::string& id) const;
  // Where the next copy that simulates has its files: a path without their extension.
  std::filesystem::path next_copy();
  // Whether this copy may keep a run folder as an example of `problem`, of which all copies
  // together keep `most`. What was taken is not given back.
  bool take_example(const std::string& problem, int most) const;
  // Those of copies that a killed suite had.
  std::vector<std::filesystem::path> results_left_behind() const;
  void forget_what_copies_left() const;
  // Whether the run folder of a cell that fails still fits on the disk.
  bool has_room() const;
  // Keeps a result before anything else is done.
  void add(const CellResult& result);
  // There is a suite.json: nothing is left to resume.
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

// The folders of finished runs of this suite, the newest first.
std::vector<std::filesystem::path> finished_folders(const std::filesystem::path& root,
                                                    const std::string& name);
// Whether --resume may go on in this folder.
bool may_go_on(const std::filesystem::path& folder);
// Whether it is the folder of a suite that was killed, so that it has no results yet.
bool is_unfinished(const std::filesystem::path& folder);

}  // namespace faultrig
