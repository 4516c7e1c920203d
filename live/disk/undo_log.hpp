// Applies changes to a disk's files, and undoes those that a power failure loses.
//
// Idea: files are changed in place, so that reading costs nothing extra, and what a change destroys
// is kept until it is synced or 30 seconds old. power_model.hpp decides what to undo.
// Cost: a read of what is overwritten, and a descriptor for each unsynced or removed file.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "harness/random.hpp"
#include "live/disk/backing_folder.hpp"
#include "live/disk/power_model.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

enum class SyncScope : std::uint8_t {
  data,  // fdatasync
  all    // fsync
};

// Thread-safe. Files must be open for reading and writing. Like system calls, the functions that
// change something return -1 and set errno if they fail.
class UndoLog {
 public:
  struct Entry {
    ino_t folder = 0;
    std::string name;
  };
  struct Result {
    DiskLoss loss;
    std::vector<Entry> changed;  // the directory entries that the failure has changed
  };

  struct Sync {
    ino_t file = 0;
    std::uint64_t until = 0;  // the number of the first change that it does not cover
    bool commits = false;     // it commits the journal: all files' directory entries and sizes
  };

  explicit UndoLog(BackingFolder backing) : backing_(backing) {}

  // Writes as pwrite(2) does, and saves the old bytes so that a power failure can undo the write.
  ssize_t write(int file, const char* bytes, std::size_t size, off_t offset);
  // Writes bytes that no power failure undoes. The file's other changes stay unsynced, unless
  // undoing them would affect these bytes.
  ssize_t write_durably(int file, const char* bytes, std::size_t size, off_t offset);
  // Resizes the file as ftruncate(2) does, and logs that so that a power failure can undo it.
  int truncate(int file, off_t size);
  // Makes a part of the file zeros or a hole; `mode` as for fallocate.
  int clear(int file, int mode, off_t offset, off_t length);
  // Calls `make` to create a directory entry, and logs that so that a power failure can undo it.
  // Returns the result of `make`, which is negative on failure.
  int create(int folder, const char* name, const std::function<int()>& make);
  // Removes an entry as unlinkat(2) does, and logs that so that a power failure can undo it.
  int remove(int folder, const char* name, int flags);
  // Renames an entry as renameat2(2) does, and logs that so that a power failure can undo it.
  int rename(int from, const char* name, int to, const char* new_name, unsigned flags);

  // Notes a change of the file's owner, mode, times or extended attributes, which is never undone.
  void note_attributes(int file);

  // Returns which changes a sync of the file that starts now covers: only those made so far. They
  // become durable when the result is passed to `end_sync`.
  Sync begin_sync(int file, SyncScope scope);
  // Makes the changes that the sync covers safe from power failures.
  void end_sync(const Sync& sync);
  // Makes the file's changes so far safe from simulated power failures.
  void sync(int file, SyncScope scope) { end_sync(begin_sync(file, scope)); }
  // Makes all changes so far safe from simulated power failures.
  void sync_all();
  // Simulates a power failure by undoing a random part of the unsynced changes. Throws
  // EnvironmentError if the backing file system refuses.
  Result fail_power(Random& random);

 private:
  using Clock = std::chrono::steady_clock;
  struct EntryLocation {
    Entry entry;
    std::string path;  // as it was right after the change; empty if the entry is unused
  };
  struct Change {
    DiskChange what;
    Clock::time_point at = Clock::now();
    std::shared_ptr<Descriptor> file = {};  // the file that was changed, removed or replaced
    std::string before = {};                // the bytes that were at what.offset
    EntryLocation from = {};                // the entry that was removed or renamed
    EntryLocation to = {};                  // the entry that was created, or the new name
    bool is_exchange = false;
    bool allocates = false;  // a write that extends the file or fills a hole
    std::uint64_t number = 0;
  };
  // The numbers of the last changes to an inode for which a sync of each scope commits the journal.
  struct InodeChanges {
    std::uint64_t data = 0, all = 0;
  };

  // Returns whether removing this range is too large to undo, and then syncs the file.
  bool sync_before_large_removal(int file, off_t offset, off_t length);
  // Logs a change and saves the bytes that it is about to overwrite. Returns false on failure.
  bool record_change(DiskChange::Kind kind, int file, off_t offset, off_t end);
  EntryLocation location_of(int folder, const char* name) const;
  // Numbers a change and appends it to the log, after dropping those old enough to be durable.
  void add(Change change);
  // Records that an fsync of the file now commits the journal, and with SyncScope::data an
  // fdatasync too.
  void note_inode(ino_t file, SyncScope needed_by);
  void forget_old();  // treats the changes that are over 30 seconds old as durable
  // Empties the log, so that no change made so far can be undone.
  void forget_all();
  // Writes back what this range of the file held before `change`, with zeros beyond the saved
  // bytes.
  static void restore_bytes(const Change& change, std::uint64_t offset, std::uint64_t length);
  // Reverts the writes and size changes that `outcome` loses. It leaves directory entries alone.
  void undo_contents(const PowerOutcome& outcome);
  // Reverts one creation, rename or removal, and brings back any file that it removed or replaced.
  void undo_entry(const Change& change, BackingFolder::Copies& copies) const;

  BackingFolder backing_;
  std::mutex mutex_;
  std::deque<Change> changes_;  // oldest first
  std::uint64_t next_number_ = 1;
  std::uint64_t committed_until_ = 1;     // the journal has the changes with lower numbers
  std::map<ino_t, InodeChanges> inodes_;  // the inodes changed since that commit
  std::map<ino_t, std::weak_ptr<Descriptor>> files_;  // lets the changes share a descriptor
};

}  // namespace faultrig::live
