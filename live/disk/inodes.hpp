// The inode table of a node's disk: the ids by which the kernel refers to files in FUSE requests.
//
// Idea: we keep a descriptor of every file that the kernel may still ask for. So a file stays
// accessible after it is renamed, replaced or removed, and all its names map to one id.
// Cost: a descriptor for each file that the kernel remembers. We inherit the run's raised limit.
#pragma once

#include <sys/stat.h>
#include <sys/types.h>

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Thread-safe.
class Inodes {
 public:
  using Id = std::uint64_t;
  static constexpr Id root = 1;  // the disk's root directory

  explicit Inodes(Descriptor folder);

  // Returns the file's O_PATH descriptor. The kernel must still know the id.
  int at(Id id);
  // Looks up a directory entry, fills in `about` and returns the file's id, or returns 0 and sets
  // errno. Each success adds a reference, which `forget` releases.
  Id look_up(Id folder, const char* name, struct stat& about);
  // Releases `times` references to the file, and closes it and drops its id when none is left.
  void forget(Id id, std::uint64_t times);
  // Returns the ids of all files in the table, except the hidden one.
  std::vector<Id> all();
  // Returns the id of the file with this inode number, or 0 if the kernel does not know it.
  Id id_of(ino_t number);
  // Makes look_up() find this file in the root. Call it once, before any other thread runs.
  Id add_hidden(std::string name, Descriptor file);

 private:
  using FileKey = std::pair<dev_t, ino_t>;  // cannot be reused while we keep the file open
  struct KnownFile {
    Descriptor file;
    FileKey place;
    std::uint64_t times = 0;  // the reference count
  };
  std::mutex mutex_;
  std::unordered_map<Id, KnownFile> known_;
  std::map<FileKey, Id> ids_;
  std::string hidden_name_;
  Id hidden_ = 0;
  Id last_ = root;  // ids are never used twice
};

}  // namespace faultrig::live
