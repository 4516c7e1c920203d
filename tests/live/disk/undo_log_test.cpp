// Power failures of real files, checked against a reference model that keeps a full copy of the
// file system after every change.
#include "live/disk/undo_log.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "harness/store.hpp"
#include "live/disk/backing_folder.hpp"
#include "live/disk/power_model.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {
namespace {

using FileTree = std::map<std::string, std::string>;  // contents by path

struct ReferenceDisk {
  // Every content that a file has had since it was last synced, oldest first.
  using Versions = std::vector<std::string>;
  struct Moment {
    std::map<std::string, std::size_t> names;  // indexes into `files`
    std::vector<Versions> files;
  };
  std::vector<Moment> moments = {{}};
  std::size_t first_possible = 0;  // earlier moments cannot come back
  // By file, the moment that its fdatasync and its fsync make durable at least.
  std::map<std::size_t, std::size_t> last_resized, last_changed;

  Moment& change() { return moments.emplace_back(Moment(moments.back())); }
  static Versions& versions(Moment& moment, const std::string& path) {
    return moment.files[moment.names.at(path)];
  }
  void note_change(const std::string& path, bool is_resized) {
    const std::size_t file = moments.back().names.at(path);
    last_changed[file] = moments.size() - 1;
    if (is_resized) last_resized[file] = moments.size() - 1;
  }
  // A path that does not exist stands for the directory.
  void sync(const std::string& path, SyncScope scope) {
    if (!moments.back().names.contains(path)) {
      first_possible = moments.size() - 1;
      return;
    }
    const std::size_t file = moments.back().names.at(path);
    first_possible =
        std::max(first_possible, (scope == SyncScope::all ? last_changed : last_resized).at(file));
    const std::string content = moments.back().files[file].back();
    for (Moment& moment : moments) {
      if (file < moment.files.size()) moment.files[file] = {content};
    }
  }

  static bool allows(const Versions& versions, const std::string& left) {
    const bool is_at_page = left.size() % disk_page_size == 0 &&
                            left.size() >= versions.front().size() &&
                            left.size() <= versions.back().size();
    const auto has_size = [&](const std::string& one) { return one.size() == left.size(); };
    if (!is_at_page && std::ranges::none_of(versions, has_size)) return false;
    for (std::size_t at = 0; at < left.size(); at += disk_sector_size) {
      const auto has_sector = [&](std::string version) {
        version.resize(left.size());
        return version.compare(at, disk_sector_size, left, at, disk_sector_size) == 0;
      };
      if (std::ranges::none_of(versions, has_sector)) return false;
    }
    return true;
  }
  bool allows(const FileTree& left) const {
    return std::ranges::any_of(
        std::span(moments).subspan(first_possible), [&](const Moment& moment) {
          return moment.names.size() == left.size() &&
                 std::ranges::all_of(moment.names, [&](const auto& name) {
                   return left.contains(name.first) &&
                          allows(moment.files[name.second], left.at(name.first));
                 });
        });
  }
};

// Makes each change to real files and to the reference.
class LoggedFolder {
 public:
  bool has(const std::string& path) const { return reference.moments.back().names.contains(path); }
  void create(const std::string& path) {
    const auto make = [&] { return ::mknodat(root_.get(), path.c_str(), S_IFREG | 0600, 0); };
    ASSERT_EQ(log_.create(root_.get(), path.c_str(), make), 0);
    ReferenceDisk::Moment& next = reference.change();
    next.names[path] = next.files.size();
    next.files.push_back({""});
    reference.note_change(path, true);
  }
  void link(const std::string& from, const std::string& to) {
    const auto make = [&] {
      return ::linkat(root_.get(), from.c_str(), root_.get(), to.c_str(), 0);
    };
    ASSERT_EQ(log_.create(root_.get(), to.c_str(), make), 0);
    ReferenceDisk::Moment& next = reference.change();
    next.names[to] = next.names.at(from);
  }
  void remove(const std::string& path) {
    ASSERT_EQ(log_.remove(root_.get(), path.c_str(), 0), 0);
    reference.change().names.erase(path);
  }
  void rename(const std::string& from, const std::string& to, unsigned flags = 0) {
    ASSERT_EQ(log_.rename(root_.get(), from.c_str(), root_.get(), to.c_str(), flags), 0);
    auto& names = reference.change().names;
    if (names.contains(to) && names.at(to) == names.at(from)) return;
    std::swap(names[from], names[to]);
    if (flags == 0) names.erase(from);
    reference.note_change(to, false);
  }
  void write(const std::string& path, const std::string& bytes, std::size_t offset) {
    ASSERT_EQ(log_.write(open(path).get(), bytes.data(), bytes.size(), static_cast<off_t>(offset)),
              static_cast<ssize_t>(bytes.size()));
    ReferenceDisk::Versions& versions = ReferenceDisk::versions(reference.change(), path);
    std::string next = versions.back();
    reference.note_change(path, offset + bytes.size() > next.size());
    next.resize(std::max(next.size(), offset + bytes.size()));
    versions.push_back(next.replace(offset, bytes.size(), bytes));
  }
  void truncate(const std::string& path, std::size_t size) {
    ASSERT_EQ(log_.truncate(open(path).get(), static_cast<off_t>(size)), 0);
    ReferenceDisk::Versions& versions = ReferenceDisk::versions(reference.change(), path);
    if (size == versions.back().size()) return;
    reference.note_change(path, true);
    for (std::string& version : versions) version.resize(size);
  }
  void sync(const std::string& path, SyncScope scope = SyncScope::all) {
    log_.sync(has(path) ? open(path).get() : root_.get(), scope);
    reference.sync(path, scope);
  }
  // The reference does not follow this.
  void sync_during(const std::string& path, const std::function<void()>& changes) {
    const UndoLog::Sync sync = log_.begin_sync(open(path).get(), SyncScope::all);
    changes();
    log_.end_sync(sync);
  }
  FileTree fail_power(Random& random) {
    loss = log_.fail_power(random).loss;
    return files();
  }
  FileTree files() const {
    FileTree tree;
    for (const auto& entry : std::filesystem::directory_iterator(folder_.path())) {
      tree[entry.path().filename()] = read_file(entry.path());
    }
    return tree;
  }

  ReferenceDisk reference;
  DiskLoss loss;

 private:
  Descriptor open(const std::string& path) const {
    return Descriptor(::openat(root_.get(), path.c_str(), O_RDWR | O_CLOEXEC));
  }

  ScratchFolder folder_;
  Descriptor root_{::open(folder_.path().c_str(), O_PATH | O_CLOEXEC)};
  Descriptor descriptors_{::open("/proc/self/fd", O_PATH | O_CLOEXEC)};
  UndoLog log_{BackingFolder(root_.get(), descriptors_.get())};
};

void make_random_change(LoggedFolder& folder, char letter, Random& random) {
  const std::vector<std::string> paths = {"a", "a", "b", "c"};
  const std::string& path = random.pick(paths);
  const std::string& other = random.pick(paths);
  const std::uint64_t kind = random.below(16);
  if (kind < 2) return folder.sync(path, kind == 0 ? SyncScope::data : SyncScope::all);
  if (!folder.has(path)) return folder.create(path);
  if (kind == 2) return folder.remove(path);
  if (kind == 3) return folder.rename(path, other);
  if (kind == 4 && folder.has(other)) return folder.rename(path, other, RENAME_EXCHANGE);
  if (kind == 5 && !folder.has(other)) return folder.link(path, other);
  if (kind == 6) return folder.truncate(path, random.below(9'000));
  const std::string bytes(1 + random.below(5'000), letter);
  folder.write(path, bytes, random.below(6'000));
}

TEST(UndoLog, leaves_only_states_that_the_reference_model_allows) {
  std::size_t intact = 0;
  std::size_t torn = 0;
  std::size_t lost_entries = 0;
  for (std::uint64_t seed = 0; seed < 600; ++seed) {
    Random random(seed);
    LoggedFolder folder;
    for (std::uint64_t steps = random.below(25); steps > 0; --steps) {
      make_random_change(folder, static_cast<char>('a' + steps), random);
    }
    const FileTree before = folder.files();
    const FileTree left = folder.fail_power(random);
    ASSERT_TRUE(folder.reference.allows(left)) << "seed " << seed;
    if (folder.loss.writes + folder.loss.entries == 0) {
      ASSERT_EQ(left, before) << "seed " << seed;
      ++intact;
    }
    torn += folder.loss.torn ? 1 : 0;
    lost_entries += folder.loss.entries > 0 ? 1 : 0;
  }
  EXPECT_GT(intact, 30U);
  EXPECT_GT(torn, 30U);
  EXPECT_GT(lost_entries, 30U);
}

// The states of a synced file "a" with this content, after `change` and a power failure.
std::set<FileTree> outcomes_of(const std::string& content,
                               const std::function<void(LoggedFolder&)>& change) {
  std::set<FileTree> outcomes;
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    LoggedFolder folder;
    folder.create("a");
    folder.write("a", content, 0);
    folder.sync("a");
    change(folder);
    Random random(seed);
    outcomes.insert(folder.fail_power(random));
  }
  return outcomes;
}

TEST(UndoLog, tears_a_write_at_the_sector_boundaries_of_the_file) {
  const std::string start(511, '.');
  const auto outcomes =
      outcomes_of(start + "..", [](LoggedFolder& folder) { folder.write("a", "xy", 511); });
  EXPECT_EQ(outcomes, (std::set<FileTree>{{{"a", start + ".."}},
                                          {{"a", start + "x."}},
                                          {{"a", start + ".y"}},
                                          {{"a", start + "xy"}}}));
}

TEST(UndoLog, can_keep_a_later_write_without_an_earlier_one) {
  const std::string page(disk_page_size, '.');
  const auto outcomes = outcomes_of(page + ".", [](LoggedFolder& folder) {
    folder.write("a", "r", disk_page_size);
    folder.write("a", "h", 0);
  });
  EXPECT_TRUE(outcomes.contains({{"a", "h" + page}}));
  EXPECT_EQ(outcomes.size(), 4U);
}

TEST(UndoLog, can_leave_zeros_in_place_of_an_append) {
  const auto outcomes = outcomes_of("old", [](LoggedFolder& folder) { folder.write("a", "+", 3); });
  EXPECT_EQ(outcomes, (std::set<FileTree>{
                          {{"a", "old"}}, {{"a", "old+"}}, {{"a", std::string("old\0", 4)}}}));
}

TEST(UndoLog, can_undo_a_rename_until_the_directory_is_synced) {
  const auto replace = [](LoggedFolder& folder) {
    folder.create("b");
    folder.write("b", "new", 0);
    folder.sync("b");
    folder.rename("b", "a");
  };
  EXPECT_EQ(outcomes_of("old", replace),
            (std::set<FileTree>{{{"a", "old"}, {"b", "new"}}, {{"a", "new"}}}));
  const auto replace_and_sync = [&](LoggedFolder& folder) {
    replace(folder);
    folder.sync(".");
  };
  EXPECT_EQ(outcomes_of("old", replace_and_sync), (std::set<FileTree>{{{"a", "new"}}}));
}

TEST(UndoLog, a_truncation_that_survives_does_not_sync_the_writes_before_it) {
  const auto write_and_trim = [](LoggedFolder& folder) {
    folder.write("a", "new", 0);
    folder.truncate("a", 3);
    folder.sync(".");
  };
  EXPECT_EQ(outcomes_of("old...", write_and_trim),
            (std::set<FileTree>{{{"a", "old"}}, {{"a", "new"}}}));
}

TEST(UndoLog, truncates_a_huge_sparse_file_without_reading_it) {
  const ScratchFolder folder;
  const Descriptor root(::open(folder.path().c_str(), O_PATH | O_CLOEXEC));
  const Descriptor descriptors(::open("/proc/self/fd", O_PATH | O_CLOEXEC));
  const Descriptor file(::openat(root.get(), "log", O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  UndoLog log(BackingFolder(root.get(), descriptors.get()));
  ASSERT_EQ(log.truncate(file.get(), off_t{1} << 40), 0);
  ASSERT_EQ(log.truncate(file.get(), 3), 0);
  Random random(1);
  log.fail_power(random);
  EXPECT_EQ(std::filesystem::file_size(folder.path() / "log"), 3U);
}

TEST(UndoLog, only_fsync_of_a_file_commits_a_new_link_to_it) {
  const auto outcomes_after = [](SyncScope scope) {
    return outcomes_of("old", [&](LoggedFolder& folder) {
      folder.link("a", "b");
      folder.sync("a", scope);
    });
  };
  EXPECT_EQ(outcomes_after(SyncScope::data).size(), 2U);
  EXPECT_EQ(outcomes_after(SyncScope::all).size(), 1U);
}

TEST(UndoLog, a_sync_does_not_cover_what_is_changed_while_it_runs) {
  const auto outcomes = outcomes_of("", [](LoggedFolder& folder) {
    folder.write("a", "1", 0);
    folder.sync_during("a", [&] {
      folder.write("a", "2", 1);
      folder.create("b");
    });
  });
  EXPECT_TRUE(outcomes.contains({{"a", "1"}}));
  for (const FileTree& left : outcomes) EXPECT_TRUE(left.at("a").starts_with('1'));
}

}  // namespace
}  // namespace faultrig::live
