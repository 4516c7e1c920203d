// The directory that holds a disk's files, reached through descriptors. That still works after the
// disk has been mounted over the directory, and in another mount namespace.
#pragma once

#include <map>
#include <string>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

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
  // Recreates the removed file, link or directory at `path` from its open descriptor, with its
  // content and metadata. Returns false on failure.
  bool copy(int removed, const std::string& path) const;

  int root_;
  int descriptors_;
};

}  // namespace faultrig::live
