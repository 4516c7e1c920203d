// Decides which unsynced changes survive a power failure. It does no I/O; undo_log.hpp applies the
// result. docs/disk-model.md states the model and its sources.
//
// Idea: directory changes and truncations go through one ordered journal, which some syncs commit.
// So the model picks a moment since the last commit and drops everything after it. The writes
// before that moment were only in the page cache: each page keeps any one of its versions or is
// torn between two, and each file keeps any one of its sizes.
//
// Cost: O(p log p) for p written pages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "harness/random.hpp"

namespace faultrig::live {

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
  std::map<std::uint64_t, std::uint64_t> sizes;  // of their files, unless a later resize survives
  DiskLoss loss;
};

// Randomly chooses what a power failure loses. `changes` are in the order in which they were made,
// without those of files that were synced afterwards. The first `committed` of them came before the
// last commit of the journal.
PowerOutcome draw_power_outcome(std::span<const DiskChange> changes, std::size_t committed,
                                Random& random);

}  // namespace faultrig::live
