#include "campaign/suite/folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <chrono>
#include <vector>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/node/hashing.hpp"
#include "harness/stored_files.hpp"
#include "reports/suite/json.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char* journal_name = "journal.jsonl";
constexpr const char* cells_name = "cells";
constexpr std::string_view copy_prefix = "copy-";
constexpr std::uintmax_t largest_run = 10'000'000;  // bytes, of nearly all
// A process that was killed as it made another one leaves its lock to that one, which ends at once.
constexpr std::chrono::seconds stale_lock_timeout{2};

Value head_value(const JournalHead& head) {
  return Value::map({{"format", suite_format},
                     {"digest", head.digest},
                     {"version", head.version},
                     {"build", head.build},
                     {"shard", head.shard},
                     {"selection", head.selection},
                     {"started_at", head.started_at},
                     {"seed", fmt::format("{}", head.seed)}});
}

JournalHead head_from(const Value& value) {
  JournalHead head{value.string_or("digest", ""),     value.string_or("version", ""),
                   value.string_or("shard", ""),      value.string_or("selection", ""),
                   value.string_or("started_at", ""), 0};
  head.seed = std::strtoull(value.string_or("seed", "0").c_str(), nullptr, 10);
  head.build = value.string_or("build", "");
  return head;
}

bool go_together(const JournalHead& a, const JournalHead& b) {
  return a.digest == b.digest && a.version == b.version && a.shard == b.shard &&
         a.selection == b.selection;
}

// Without a last line that was cut off.
std::vector<Value> journal_lines(const fs::path& file) {
  std::vector<Value> lines;
  std::error_code none;
  std::string text = fs::exists(file, none) ? read_file(file) : "";
  text.resize(text.rfind('\n') + 1);
  for_each_json_line(text, [&](const Value& line) { lines.push_back(line); });
  return lines;
}

std::vector<fs::path> files_of_copies(const fs::path& suite) {
  std::vector<fs::path> files;
  std::error_code none;
  for (const auto& entry : fs::directory_iterator(suite / cells_name, none)) {
    const bool is_one = entry.path().filename().string().starts_with(copy_prefix);
    if (is_one && !entry.is_directory(none)) files.push_back(entry.path());
  }
  return files;
}

// Folders "NNNN-name" below the root, the newest first.
std::vector<fs::path> folders_of(const fs::path& root, const std::string& name) {
  std::vector<fs::path> folders;
  std::error_code none;
  for (const auto& entry : fs::directory_iterator(root, none)) {
    const std::string word = entry.path().filename().string();
    const std::size_t dash = word.find('-');
    if (dash == std::string::npos || dash < 4 || word.substr(dash + 1) != name) continue;
    if (!std::all_of(word.begin(), word.begin() + static_cast<std::ptrdiff_t>(dash),
                     [](unsigned char c) { return std::isdigit(c) != 0; })) {
      continue;
    }
    folders.push_back(entry.path());
  }
  std::sort(folders.begin(), folders.end(), [](const fs::path& a, const fs::path& b) {
    const std::string left = a.filename().string(), right = b.filename().string();
    return std::pair(left.size(), left) > std::pair(right.size(), right);
  });
  return folders;
}

}  // namespace

SuiteFolder::SuiteFolder(fs::path path, JournalHead head, Descriptor lock)
    : path_(std::move(path)), head_(std::move(head)), lock_(std::move(lock)) {}

SuiteFolder SuiteFolder::create(const fs::path& root, const std::string& name,
                                const JournalHead& head, const LockFolder& lock_folder) {
  const fs::path path = RunFolder::create(root, name).path();
  auto lock = lock_folder(path, {});
  SuiteFolder folder(path, head, lock ? std::move(*lock) : Descriptor());
  folder.journal_ = std::make_unique<LineFile>(path / journal_name);
  folder.journal_->append(to_json(head_value(head)));
  return folder;
}

std::optional<SuiteFolder> SuiteFolder::resume(const fs::path& root, const std::string& name,
                                               const JournalHead& head,
                                               const LockFolder& lock_folder) {
  for (const fs::path& path : folders_of(root, name)) {
    const std::vector<Value> lines = journal_lines(path / journal_name);
    if (lines.empty() || lines.front().integer_or("format", 1) > suite_format) continue;
    const JournalHead stored = head_from(lines.front());
    if (!go_together(stored, head)) continue;
    auto lock = lock_folder(path, stale_lock_timeout);
    std::error_code none;
    if (!lock || !fs::exists(path / journal_name, none)) continue;
    SuiteFolder folder(path, stored, std::move(*lock));
    for (std::size_t i = 1; i < lines.size(); ++i) {
      CellResult result = cell_result_from(lines[i], (path / journal_name).string());
      if (result.status != CellStatus::environment) {
        folder.finished_[result.id] = std::move(result);
      }
    }
    folder.is_resumed_ = true;
    folder.journal_ = std::make_unique<LineFile>(path / journal_name);
    folder.journal_->append("");  // ends a line that was cut off
    return folder;
  }
  return std::nullopt;
}

fs::path SuiteFolder::runs_of(const std::string& id) const {
  constexpr std::size_t longest = 60;
  std::string name;
  for (const char c : id) {
    const bool is_plain = std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '=';
    if (is_plain) {
      name += c;
    } else if (!name.empty() && name.back() != '-') {
      name += '-';
    }
    if (name.size() == longest) break;
  }
  return path_ / cells_name /
         fmt::format("{}-{:08x}", name, stable_hash(std::string_view(id)) & 0xffffffffu);
}

fs::path SuiteFolder::make_runs_of(const std::string& id) const {
  fs::path folder = runs_of(id);
  make_folders(folder);
  return folder;
}

fs::path SuiteFolder::next_worker_stem() {
  make_folders(path_ / cells_name);
  return path_ / cells_name / fmt::format("{}{}", copy_prefix, ++copies_);
}

bool SuiteFolder::claim_example_slot(const std::string& problem, int most) const {
  const std::string name =
      fmt::format("{}example-{:016x}", copy_prefix, stable_hash(std::string_view(problem)));
  for (int i = 1; i <= most; ++i) {
    // Only one process can make the file.
    const fs::path file = path_ / cells_name / fmt::format("{}-{}", name, i);
    const Descriptor made(::open(file.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0666));
    if (made.is_open()) return true;
  }
  return false;
}

std::vector<fs::path> SuiteFolder::results_left_behind() const {
  std::vector<fs::path> files = files_of_copies(path_);
  std::erase_if(files, [](const fs::path& file) { return file.extension() != ".jsonl"; });
  return files;
}

void SuiteFolder::remove_worker_files() const {
  std::error_code ignored;
  for (const fs::path& file : files_of_copies(path_)) fs::remove(file, ignored);
}

bool SuiteFolder::has_disk_space() const {
  std::error_code unknown;
  const fs::space_info disk = fs::space(path_, unknown);
  return unknown || disk.available >= largest_run;
}

void SuiteFolder::add(const CellResult& result) {
  journal_->append(to_json(to_value(result)));
  finished_[result.id] = result;
}

void SuiteFolder::close() {
  journal_.reset();
  remove_worker_files();
  std::error_code ignored;
  fs::remove(path_ / journal_name, ignored);
  fs::remove(path_ / cells_name, ignored);  // when it is empty
}

std::vector<fs::path> finished_folders(const fs::path& root, const std::string& name) {
  std::vector<fs::path> folders = folders_of(root, name);
  std::error_code none;
  std::erase_if(folders,
                [&](const fs::path& path) { return !fs::exists(path / "suite.json", none); });
  return folders;
}

bool is_resumable_suite(const fs::path& folder) {
  std::error_code none;
  return fs::exists(folder / journal_name, none);
}

bool is_unfinished(const fs::path& folder) {
  std::error_code none;
  return is_resumable_suite(folder) && !fs::exists(folder / "suite.json", none);
}

}  // namespace faultrig
