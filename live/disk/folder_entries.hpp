// A cursor over a directory, for FUSE's readdir. The kernel reads a directory in batches, and an
// entry that did not fit into one batch must be the first of the next.
#pragma once

#include <dirent.h>
#include <sys/types.h>

namespace faultrig::live {

class DirectoryCursor {
 public:
  // Opens the directory that the descriptor refers to. On failure, `is_open` returns false and
  // errno is set.
  explicit DirectoryCursor(int folder);
  ~DirectoryCursor();
  DirectoryCursor(const DirectoryCursor&) = delete;
  DirectoryCursor& operator=(const DirectoryCursor&) = delete;
  bool is_open() const { return entries_ != nullptr; }

  // Seeks to just after the entry with this `d_off`. An offset of 0 rewinds, which makes new
  // entries visible.
  void seek(off_t offset);
  const dirent* peek();  // returns the current entry without advancing; nullptr at the end
  void advance();        // advances to the following entry

 private:
  DIR* entries_ = nullptr;
  const dirent* next_ = nullptr;
  off_t passed_ = 0;
};

}  // namespace faultrig::live
