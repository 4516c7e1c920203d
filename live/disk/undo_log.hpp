// Applies changes to a disk's files, and undoes those that a power failure loses.
//
// Idea: files are changed in place, so that reading costs nothing extra, and what a change destroys
// is kept until it is synced or 30 seconds old. power_model.hpp decides what to undo.
// Cost: a read of what is overwritten, and a descriptor for each unsynced or removed file.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "harness/random.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Decides which unsynced changes survive a power failure. It does no I/O; undo_log.hpp applies the
// result. docs/disk-model.md states the model and its sources.
//
// Idea: directory changes and truncations go through one ordered journal, which some syncs commit.
// So the model picks a moment since the last commit and drops everything after it. The writes
// before that moment were only in the page cache: each page keeps any one of its versions or is
// torn between two, and each file keeps any one of its sizes.
//
// Cost: O(p log p) for p written pages.

inline constexpr std::uint64_t disk_sector_size = 512;
inline constexpr std::uint64_t disk_page_size = 4096;

struct DiskChange {
  enum class Kind {
    write,
    resize,  // truncate or fallocate
    entry    // create, rename or remove; the other fields are unused
  };
  Kind kind = Kind::entry;
  std::uint64_t file = 0;
  std::uint64_t offset = 0;
  std::uint64_t length = 0;
  std::uint64_t size_before = 0;
};

// Bytes of one write that did not reach the disk. The offset counts from the start of the file.
struct LostRange {
  std::size_t change = 0;
  std::uint64_t offset = 0;
  std::uint64_t length = 0;
};

struct DiskLoss {
  std::uint64_t writes = 0;  // writes and resizes that were lost in whole or in part
  std::uint64_t bytes = 0;
  bool torn = false;  // a write survived in part
  std::uint64_t entries = 0;
};

// The effect of one power failure. Apply the fields in their order.
struct PowerOutcome {
  std::size_t kept = 0;         // the changes from this index on are undone, the latest first
  std::vector<LostRange> lost;  // parts of earlier writes to revert, the latest first
  std::map<std::uint64_t, std::uint64_t> sizes;  // the final sizes of those writes' files
  DiskLoss loss;
};

// Randomly chooses what a power failure loses. `changes` are in the order in which they were made,
// without those of files that were synced afterwards. The first `committed` of them came before the
// last commit of the journal.
PowerOutcome draw_power_outcome(std::span<const DiskChange> changes, std::size_t committed,
                                Random& random);

// The directory that holds a disk's files, reached through descriptors. That still works after the
// disk has been mounted over the directory, and in another mount namespace.

class BackingFolder {
 public:
  // `descriptors` is /proc/self/fd. The caller keeps both open for as long as this lives.
  BackingFolder(int root, int descriptors) : root_(root), descriptors_(descriptors) {}

  int root() const { return root_; }
  // Returns the path relative to the root, which is "". A removed file has the path that it had
  // last.
  std::string path_of(int file) const;
  std::string path_of(int folder, const char* name) const;

  // The copies that restore() has made, by the inode number of the original.
  using Copies = std::map<ino_t, Descriptor>;
  // Gives a removed file or empty directory its name back. Linux cannot link a file that has no
  // name left, so such a file is copied. Returns false and sets errno if that fails.
  bool restore(int removed, const std::string& path, Copies& copies) const;

 private:
  std::string absolute_path_of(int file) const;
  bool copy(int removed, const std::string& path) const;

  int root_;
  int descriptors_;
};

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

  ssize_t write(int file, const char* bytes, std::size_t size, off_t offset);
  int truncate(int file, off_t size);
  // Makes a part of the file zeros or a hole; `mode` as for fallocate.
  int clear(int file, int mode, off_t offset, off_t length);
  // `make` creates the entry, and returns a negative number if it fails. Returns that result.
  int create(int folder, const char* name, const std::function<int()>& make);
  int remove(int folder, const char* name, int flags);
  int rename(int from, const char* name, int to, const char* new_name, unsigned flags);

  // Notes a change of the file's owner, mode, times or extended attributes, which is never undone.
  void note_attributes(int file);

  // A sync covers only the changes that were made before it began.
  Sync begin_sync(int file, SyncScope scope);
  void end_sync(const Sync& sync);
  void sync(int file, SyncScope scope) { end_sync(begin_sync(file, scope)); }
  void sync_all();
  // Simulates a power failure by undoing a random part of the unsynced changes. Throws
  // EnvironmentError if the backing file system refuses.
  Result fail_power(Random& random);

 private:
  using Clock = std::chrono::steady_clock;
  struct Place {
    Entry entry;
    std::string path;  // as it was right after the change; empty if the entry is unused
  };
  struct Change {
    DiskChange what;
    Clock::time_point at = Clock::now();
    std::shared_ptr<Descriptor> file = {};  // the file that was changed, removed or replaced
    std::string before = {};                // the bytes that were at what.offset
    Place from = {};                        // the entry that was removed or renamed
    Place to = {};                          // the entry that was created, or the new name
    bool is_exchange = false;
    bool allocates = false;  // a write that extends the file or fills a hole
    std::uint64_t number = 0;
  };
  // The numbers of the last changes to an inode for which a sync of each scope commits the journal.
  struct InodeChanges {
    std::uint64_t data = 0, all = 0;
  };

  // Logs a change and saves the bytes that it is about to overwrite. Returns false on failure.
  bool remember(DiskChange::Kind kind, int file, off_t offset, off_t end);
  Place place_of(int folder, const char* name) const;
  void add(Change change);
  void note_inode(ino_t file, SyncScope needed_by);
  void forget_old();
  void forget_all();
  static void restore_bytes(const Change& change, std::uint64_t offset, std::uint64_t length);
  void undo_contents(const PowerOutcome& outcome);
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
