#include "live/disk/power_model.hpp"

#include <algorithm>
#include <functional>

namespace faultrig::live {
namespace {

using ChangeIndexes = std::vector<std::size_t>;

std::uint64_t end_of(const DiskChange& write) { return write.offset + write.length; }

// The writes that may be lost. If a resize survives that cuts into earlier writes to its file, all
// of those survive too.
std::map<std::uint64_t, ChangeIndexes> cached_writes(std::span<const DiskChange> changes) {
  std::map<std::uint64_t, ChangeIndexes> files;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (changes[i].kind == DiskChange::Kind::write) files[changes[i].file].push_back(i);
    const auto file = files.find(changes[i].file);
    if (changes[i].kind != DiskChange::Kind::resize || file == files.end()) continue;
    const auto is_cut = [&](std::size_t write) {
      return changes[i].offset < end_of(changes[write]) &&
             changes[write].offset < end_of(changes[i]);
    };
    if (std::ranges::any_of(file->second, is_cut)) files.erase(file);
  }
  return files;
}

// Only the writes after the file's last resize can leave it with another size.
ChangeIndexes since_last_resize(std::span<const DiskChange> changes,
                                const std::map<std::uint64_t, std::size_t>& last_resizes,
                                ChangeIndexes writes) {
  const auto resize = last_resizes.find(changes[writes.front()].file);
  if (resize != last_resizes.end())
    std::erase_if(writes, [&](std::size_t write) { return write < resize->second; });
  return writes;
}

// A size that the file has had, or a page boundary that a write has crossed while extending it.
std::uint64_t draw_size(std::span<const DiskChange> changes, const ChangeIndexes& writes,
                        Random& random) {
  const DiskChange& write = changes[random.chance({1, 2}) ? writes.back() : random.pick(writes)];
  const std::uint64_t size_after = std::max(write.size_before, end_of(write));
  if (random.chance({3, 4})) return size_after;
  const std::uint64_t between =
      write.size_before + random.below(size_after - write.size_before + 1);
  return std::max(write.size_before, between - between % disk_page_size);
}

// Version k of a page holds the first k writes to it.
void draw_page(std::span<const DiskChange> changes, std::uint64_t page, const ChangeIndexes& writes,
               Random& random, std::vector<LostRange>& lost) {
  if (random.chance({1, 2})) return;
  const std::size_t older = random.below(writes.size());
  const bool is_torn = random.chance({1, 2});
  const std::size_t newer = is_torn ? older + 1 + random.below(writes.size() - older) : older;
  for (std::uint64_t sector = page; sector < page + disk_page_size; sector += disk_sector_size) {
    for (std::size_t i = random.chance({1, 2}) ? older : newer; i < writes.size(); ++i) {
      const DiskChange& write = changes[writes[i]];
      const std::uint64_t from = std::max(write.offset, sector);
      const std::uint64_t to = std::min(end_of(write), sector + disk_sector_size);
      if (from < to) lost.push_back({writes[i], from, to - from});
    }
  }
}

void draw_pages(std::span<const DiskChange> changes, const ChangeIndexes& writes, Random& random,
                std::vector<LostRange>& lost) {
  std::map<std::uint64_t, ChangeIndexes> pages;
  for (const std::size_t i : writes) {
    const std::uint64_t first = changes[i].offset - changes[i].offset % disk_page_size;
    for (std::uint64_t page = first; page < end_of(changes[i]); page += disk_page_size) {
      pages[page].push_back(i);
    }
  }
  for (const auto& [page, to_page] : pages) draw_page(changes, page, to_page, random, lost);
}

DiskLoss count_loss(std::span<const DiskChange> changes, const PowerOutcome& outcome) {
  DiskLoss loss;
  for (const DiskChange& change : changes.subspan(outcome.kept)) {
    ++(change.kind == DiskChange::Kind::entry ? loss.entries : loss.writes);
    if (change.kind == DiskChange::Kind::write) loss.bytes += change.length;
  }
  const auto within_size = [&](std::size_t change, std::uint64_t offset, std::uint64_t length) {
    const auto drawn = outcome.sizes.find(changes[change].file);
    const std::uint64_t size = drawn == outcome.sizes.end() ? offset + length : drawn->second;
    return std::min(offset + length, size) - std::min(offset, size);
  };
  std::map<std::size_t, std::uint64_t> surviving;
  for (const auto& [file, writes] : cached_writes(changes.first(outcome.kept))) {
    for (const std::size_t i : writes) {
      surviving[i] = within_size(i, changes[i].offset, changes[i].length);
    }
  }
  for (const LostRange& range : outcome.lost) {
    surviving[range.change] -= within_size(range.change, range.offset, range.length);
  }
  for (const auto& [i, bytes] : surviving) {
    if (bytes == changes[i].length) continue;
    ++loss.writes;
    loss.bytes += changes[i].length - bytes;
    loss.torn = loss.torn || bytes > 0;
  }
  return loss;
}

}  // namespace

PowerOutcome draw_power_outcome(std::span<const DiskChange> changes, std::size_t committed,
                                Random& random) {
  // A missing sync is the most common bug, and losing everything shows it soonest.
  const bool loses_all = random.chance({1, 2});
  PowerOutcome outcome;
  outcome.kept = loses_all ? committed : changes.size();
  if (!loses_all && random.chance({1, 3})) {
    outcome.kept = committed + random.below(changes.size() - committed + 1);
  }
  std::map<std::uint64_t, std::size_t> last_resizes;
  for (std::size_t i = 0; i < outcome.kept; ++i) {
    if (changes[i].kind == DiskChange::Kind::resize) last_resizes[changes[i].file] = i;
  }
  for (const auto& [file, writes] : cached_writes(changes.first(outcome.kept))) {
    const ChangeIndexes latest = since_last_resize(changes, last_resizes, writes);
    if (loses_all) {
      if (!latest.empty()) outcome.sizes[file] = changes[latest.front()].size_before;
      for (const std::size_t i : writes) {
        outcome.lost.push_back({i, changes[i].offset, changes[i].length});
      }
    } else {
      if (!latest.empty()) outcome.sizes[file] = draw_size(changes, latest, random);
      draw_pages(changes, writes, random, outcome.lost);
    }
  }
  std::ranges::stable_sort(outcome.lost, std::greater<>(), &LostRange::change);
  outcome.loss = count_loss(changes, outcome);
  return outcome;
}

}  // namespace faultrig::live
