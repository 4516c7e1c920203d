// Delta files, which hold the parts of a VM's memory that have changed since its previous snapshot.
//
// A file is a sequence of `MemoryDeltaHeader` headers, each followed by its bytes unless they are
// all zero. The files never leave the host that wrote them. The reader is in this header and never
// throws, since gate.cpp runs it inside QEMU.
//
// Cost: writing compares all of the memory, a tenth of a second for 1 GB; reading touches what has
// changed.
#pragma once

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <span>
#include <vector>

namespace faultrig::live {

// The prefix of the delta files beside a memory file. They are numbered from 1, oldest first.
inline constexpr const char* changes_name = "changes.";

struct MemoryDeltaHeader {
  std::uint64_t at = 0;  // bytes from the beginning of the memory
  std::uint32_t size = 0;
  std::uint32_t is_zero = 0;
};

// Applies a delta to `memory`, and never writes outside it. Returns false if the delta is damaged
// or was made for a larger memory.
inline bool apply_changes(std::span<const char> changes, std::span<char> memory) {
  while (!changes.empty()) {
    MemoryDeltaHeader piece;
    if (changes.size() < sizeof piece) return false;
    std::memcpy(&piece, changes.data(), sizeof piece);
    changes = changes.subspan(sizeof piece);
    if (piece.at > memory.size() || piece.size > memory.size() - piece.at) return false;
    if (piece.is_zero != 0) {
      std::memset(memory.data() + piece.at, 0, piece.size);
      continue;
    }
    if (piece.size > changes.size()) return false;
    std::memcpy(memory.data() + piece.at, changes.data(), piece.size);
    changes = changes.subspan(piece.size);
  }
  return true;
}

// Like apply_changes, for a delta in a file. Also returns false if the file cannot be read.
inline bool apply_changes_in(const char* file, std::span<char> memory) {
  const int input = ::open(file, O_RDONLY | O_CLOEXEC);
  if (input < 0) return false;
  struct stat status {};
  const bool has_size = ::fstat(input, &status) == 0;
  const auto size = static_cast<std::size_t>(status.st_size);
  void* const bytes = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, input, 0);
  ::close(input);
  if (bytes == MAP_FAILED) return has_size && size == 0;
  const bool is_whole = apply_changes({static_cast<const char*>(bytes), size}, memory);
  ::munmap(bytes, size);
  return is_whole;
}

// Writes to `changes` the delta between the memory file `first`, with the `earlier` deltas applied,
// and the memory file `now`. Both must have the same size, in whole pages. Throws EnvironmentError.
void write_changes(const std::filesystem::path& first,
                   const std::vector<std::filesystem::path>& earlier,
                   const std::filesystem::path& now, const std::filesystem::path& changes);

}  // namespace faultrig::live
