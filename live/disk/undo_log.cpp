#include "live/disk/undo_log.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <limits>

#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

// Linux writes back what has been dirty for this long.
constexpr std::chrono::seconds writeback_age{30};

// Removing more than this at once is not undone, since the bytes would have to stay in memory.
constexpr off_t max_removed_bytes = off_t{256} << 20;

ino_t inode_number(int file) {
  struct stat about {};
  return ::fstat(file, &about) == 0 ? about.st_ino : 0;
}

ino_t inode_number(int folder, const char* name) {
  struct stat about {};
  return ::fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) == 0 ? about.st_ino : 0;
}

std::shared_ptr<Descriptor> hold_entry(int folder, const char* name) {
  Descriptor file(::openat(folder, name, O_PATH | O_NOFOLLOW | O_CLOEXEC));
  return file.is_open() ? std::make_shared<Descriptor>(std::move(file)) : nullptr;
}

void expect_undone(bool is_undone, const std::string& what) {
  if (!is_undone) throw EnvironmentError("cannot undo a change to", what, errno);
}

void restore_size(int file, std::uint64_t size) {
  expect_undone(::ftruncate(file, static_cast<off_t>(size)) == 0, "the size of a file");
}

}  // namespace

bool UndoLog::record_change(DiskChange::Kind kind, int file, off_t offset, off_t end) {
  struct stat about {};
  if (::fstat(file, &about) != 0) return false;
  Change change{{kind, about.st_ino, static_cast<std::uint64_t>(offset),
                 static_cast<std::uint64_t>(end - offset),
                 static_cast<std::uint64_t>(about.st_size)}};
  change.file = files_[about.st_ino].lock();
  if (change.file == nullptr) {
    change.file = std::make_shared<Descriptor>(::fcntl(file, F_DUPFD_CLOEXEC, 0));
    if (!change.file->is_open()) return false;
    files_[about.st_ino] = change.file;
  }
  const off_t overwritten = std::min(end, about.st_size) - offset;
  if (overwritten > 0) {
    change.before.resize(static_cast<std::size_t>(overwritten));
    const ssize_t size = ::pread(file, change.before.data(), change.before.size(), offset);
    if (size < 0) return false;
    change.before.resize(static_cast<std::size_t>(size));
  }
  // Space from fallocate is a hole here. ext4 also journals the first write to it.
  change.allocates = kind == DiskChange::Kind::write && ::lseek(file, offset, SEEK_HOLE) < end;
  note_inode(about.st_ino, kind == DiskChange::Kind::write ? SyncScope::all : SyncScope::data);
  add(std::move(change));
  return true;
}

ssize_t UndoLog::write(int file, const char* bytes, std::size_t size, off_t offset) {
  const std::lock_guard lock(mutex_);
  const off_t end = offset + static_cast<off_t>(size);
  if (!record_change(DiskChange::Kind::write, file, offset, end)) return -1;
  const ssize_t written = ::pwrite(file, bytes, size, offset);
  if (written > 0) {
    changes_.back().what.length = static_cast<std::uint64_t>(written);
  } else {
    changes_.pop_back();
  }
  return written;
}

ssize_t UndoLog::write_durably(int file, const char* bytes, std::size_t size, off_t offset) {
  {
    const std::lock_guard lock(mutex_);
    const ino_t inode = inode_number(file);
    const std::uint64_t begin = static_cast<std::uint64_t>(offset), end = begin + size;
    const auto interferes = [&](const Change& change) {
      const DiskChange& other = change.what;
      return other.file == inode && (other.size_before < end ||
                                     (other.offset < end && begin < other.offset + other.length));
    };
    const bool allocates = ::lseek(file, offset, SEEK_HOLE) < static_cast<off_t>(end);
    if (!allocates && std::ranges::none_of(changes_, interferes)) {
      note_inode(inode, SyncScope::all);
      ++next_number_;
      return ::pwrite(file, bytes, size, offset);
    }
  }
  const ssize_t written = write(file, bytes, size, offset);
  if (written >= 0) sync(file, SyncScope::data);
  return written;
}

bool UndoLog::sync_before_large_removal(int file, off_t offset, off_t length) {
  struct stat about {};
  if (::fstat(file, &about) != 0 || std::min(length, about.st_size - offset) <= max_removed_bytes)
    return false;
  note_attributes(file);
  sync(file, SyncScope::all);
  return true;
}

int UndoLog::truncate(int file, off_t size) {
  if (sync_before_large_removal(file, size, std::numeric_limits<off_t>::max()))
    return ::ftruncate(file, size);
  const std::lock_guard lock(mutex_);
  struct stat about {};
  if (::fstat(file, &about) != 0) return -1;
  if (size == about.st_size) return ::ftruncate(file, size);
  if (!record_change(DiskChange::Kind::resize, file, std::min(size, about.st_size),
                     about.st_size)) {
    return -1;
  }
  const int result = ::ftruncate(file, size);
  if (result != 0) changes_.pop_back();
  return result;
}

int UndoLog::clear(int file, int mode, off_t offset, off_t length) {
  if (sync_before_large_removal(file, offset, length))
    return ::fallocate(file, mode, offset, length);
  const std::lock_guard lock(mutex_);
  if (!record_change(DiskChange::Kind::resize, file, offset, offset + length)) return -1;
  const int result = ::fallocate(file, mode, offset, length);
  if (result != 0) changes_.pop_back();
  return result;
}

UndoLog::EntryLocation UndoLog::location_of(int folder, const char* name) const {
  return {{inode_number(folder), name}, backing_.path_of(folder, name)};
}

int UndoLog::create(int folder, const char* name, const std::function<int()>& make) {
  const std::lock_guard lock(mutex_);
  const int result = make();
  if (result < 0) return result;
  struct stat about {};
  (void)!::fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW);
  const bool is_link = !S_ISDIR(about.st_mode) && about.st_nlink > 1;
  note_inode(about.st_ino, is_link ? SyncScope::all : SyncScope::data);
  add({.what = {}, .to = location_of(folder, name)});
  return result;
}

int UndoLog::remove(int folder, const char* name, int flags) {
  const std::lock_guard lock(mutex_);
  std::shared_ptr<Descriptor> removed = hold_entry(folder, name);
  if (removed == nullptr || ::unlinkat(folder, name, flags) != 0) return -1;
  note_inode(inode_number(removed->get()), SyncScope::all);
  add({.what = {}, .file = std::move(removed), .from = location_of(folder, name)});
  return 0;
}

int UndoLog::rename(int from, const char* name, int to, const char* new_name, unsigned flags) {
  const std::lock_guard lock(mutex_);
  std::shared_ptr<Descriptor> replaced = hold_entry(to, new_name);
  if (replaced == nullptr && errno != ENOENT) return -1;
  if (::renameat2(from, name, to, new_name, flags) != 0) return -1;
  const bool is_exchange = (flags & RENAME_EXCHANGE) != 0;
  // Renaming a file to another of its own names does nothing.
  if (!is_exchange && hold_entry(from, name) != nullptr) return 0;
  note_inode(inode_number(to, new_name), SyncScope::all);
  if (replaced != nullptr) note_inode(inode_number(replaced->get()), SyncScope::all);
  add({.what = {},
       .file = is_exchange ? nullptr : std::move(replaced),
       .from = location_of(from, name),
       .to = location_of(to, new_name),
       .is_exchange = is_exchange});
  return 0;
}

void UndoLog::note_attributes(int file) {
  const std::lock_guard lock(mutex_);
  note_inode(inode_number(file), SyncScope::all);
  ++next_number_;
}

// ext4 commits its journal only if the file's inode is in it: fsync for any change of the inode,
// even of its times, and fdatasync for one that is needed to read the data. The blocks of a write
// are allocated during the sync, so no earlier commit has them.
UndoLog::Sync UndoLog::begin_sync(int file, SyncScope scope) {
  const std::lock_guard lock(mutex_);
  struct stat about {};
  const bool is_regular = ::fstat(file, &about) == 0 && S_ISREG(about.st_mode);
  const auto inode = inodes_.find(about.st_ino);
  const bool has_changed =
      inode != inodes_.end() &&
      (scope == SyncScope::all ? inode->second.all : inode->second.data) >= committed_until_;
  const auto allocates = [&](const Change& change) {
    return change.allocates && change.what.file == about.st_ino;
  };
  return {about.st_ino, next_number_,
          !is_regular || has_changed || std::ranges::any_of(changes_, allocates)};
}

void UndoLog::end_sync(const Sync& sync) {
  const std::lock_guard lock(mutex_);
  std::erase_if(changes_, [&](const Change& change) {
    const bool is_entry = change.what.kind == DiskChange::Kind::entry;
    return change.number < sync.until && (is_entry ? sync.commits : change.what.file == sync.file);
  });
  std::erase_if(files_, [](const auto& entry) { return entry.second.expired(); });
  if (!sync.commits) return;
  committed_until_ = std::max(committed_until_, sync.until);
  std::erase_if(inodes_, [&](const auto& entry) { return entry.second.all < committed_until_; });
}

void UndoLog::sync_all() {
  const std::lock_guard lock(mutex_);
  forget_all();
}

void UndoLog::add(Change change) {
  forget_old();
  change.number = next_number_++;
  changes_.push_back(std::move(change));
}

// The change is the one that gets the next number.
void UndoLog::note_inode(ino_t file, SyncScope needed_by) {
  InodeChanges& changes = inodes_[file];
  changes.all = next_number_;
  if (needed_by == SyncScope::data) changes.data = next_number_;
}

void UndoLog::forget_old() {
  const auto oldest = Clock::now() - writeback_age;
  while (!changes_.empty() && changes_.front().at < oldest) changes_.pop_front();
}

void UndoLog::forget_all() {
  changes_.clear();
  files_.clear();
  inodes_.clear();
  committed_until_ = next_number_;
}

UndoLog::Result UndoLog::fail_power(Random& random) {
  const std::lock_guard lock(mutex_);
  forget_old();
  std::vector<DiskChange> unsynced;
  unsynced.reserve(changes_.size());
  for (const Change& change : changes_) unsynced.push_back(change.what);
  const auto committed = std::ranges::lower_bound(changes_, committed_until_, {}, &Change::number);
  const PowerOutcome outcome =
      draw_power_outcome(unsynced, static_cast<std::size_t>(committed - changes_.begin()), random);

  // Contents come first, because a removed file is restored as a copy.
  undo_contents(outcome);
  Result result{outcome.loss, {}};
  BackingFolder::Copies copies;
  for (std::size_t i = changes_.size(); i-- > outcome.kept;) {
    const Change& change = changes_[i];
    if (change.what.kind != DiskChange::Kind::entry) continue;
    undo_entry(change, copies);
    if (!change.from.path.empty()) result.changed.push_back(change.from.entry);
    if (!change.to.path.empty()) result.changed.push_back(change.to.entry);
  }
  forget_all();
  return result;
}

// What lay beyond the end of the file becomes zeros.
void UndoLog::restore_bytes(const Change& change, std::uint64_t offset, std::uint64_t length) {
  const std::size_t skipped = std::min(offset - change.what.offset, change.before.size());
  std::string bytes = change.before.substr(skipped, length);
  bytes.resize(length);
  const ssize_t written =
      ::pwrite(change.file->get(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
  expect_undone(written == static_cast<ssize_t>(length), "the content of a file");
}

void UndoLog::undo_contents(const PowerOutcome& outcome) {
  std::map<int, struct stat> before;  // undoing a write is not a modification
  for (const auto& [inode, held] : files_) {
    if (const auto file = held.lock()) (void)!::fstat(file->get(), &before[file->get()]);
  }
  for (std::size_t i = changes_.size(); i-- > outcome.kept;) {
    const Change& change = changes_[i];
    if (change.what.kind == DiskChange::Kind::entry) continue;
    restore_bytes(change, change.what.offset, change.before.size());
    restore_size(change.file->get(), change.what.size_before);
  }
  for (const LostRange& range : outcome.lost) {
    restore_bytes(changes_[range.change], range.offset, range.length);
  }
  for (const auto& [file, size] : outcome.sizes) restore_size(files_.at(file).lock()->get(), size);
  for (const auto& [file, about] : before) {
    const timespec times[] = {about.st_atim, about.st_mtim};
    (void)!::futimens(file, times);
  }
}

void UndoLog::undo_entry(const Change& change, BackingFolder::Copies& copies) const {
  const int root = backing_.root();
  const std::string& from = change.from.path;
  const std::string& to = change.to.path;
  if (from.empty()) {
    expect_undone(
        ::unlinkat(root, to.c_str(), 0) == 0 || ::unlinkat(root, to.c_str(), AT_REMOVEDIR) == 0,
        to);
  } else if (!to.empty()) {
    const unsigned flags = change.is_exchange ? RENAME_EXCHANGE : 0;
    expect_undone(::renameat2(root, to.c_str(), root, from.c_str(), flags) == 0, to);
  }
  if (change.file == nullptr) return;
  const std::string& removed = to.empty() ? from : to;
  expect_undone(backing_.restore(change.file->get(), removed, copies), removed);
}

}  // namespace faultrig::live
