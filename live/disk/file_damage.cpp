#include "live/disk/file_damage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include <algorithm>
#include <fstream>
#include <utility>

#include "harness/client.hpp"
#include "harness/random.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

bool matches_any_pattern(const std::vector<std::string>& patterns, const fs::path& file) {
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), file.c_str(), 0) == 0 ||
           ::fnmatch(pattern.c_str(), file.filename().c_str(), 0) == 0;
  });
}

// A file and an offset in it. Every byte is as likely as any other.
std::pair<std::string, std::uint64_t> draw_byte(const std::map<std::string, std::uint64_t>& files,
                                                Random& rng) {
  std::uint64_t total = 0;
  for (const auto& file : files) total += file.second;
  std::uint64_t offset = rng.below(total);
  auto file = files.begin();
  for (; offset >= file->second; ++file) offset -= file->second;
  return {file->first, offset};
}

std::string byte_location(const std::string& file, std::uint64_t offset) {
  return fmt::format("{} at byte {}", printable(file), offset);
}

std::string file_beginning(const fs::path& file, std::uint64_t size) {
  std::string bytes(size, '\0');
  std::ifstream input(file, std::ios::binary);
  input.read(bytes.data(), static_cast<std::streamsize>(size));
  bytes.resize(static_cast<std::size_t>(input.gcount()));
  return bytes;
}

bool overwrite_bytes(const fs::path& file, std::uint64_t offset, std::string_view bytes) {
  std::fstream output(file, std::ios::in | std::ios::out | std::ios::binary);
  output.seekp(static_cast<std::streamoff>(offset));
  output.write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  return output.flush().good();
}

}  // namespace

DamagedFiles FileDamager::damage(const FileDamage& damage, const FileSelection& selection,
                                 Random& rng) {
  const Sizes files = selected(selection);
  if (files.empty()) return {};
  if (damage.kind == FileDamage::Kind::flip) return flip(files, damage.bits, rng);
  if (damage.kind == FileDamage::Kind::truncate) return truncate(files, rng);
  DamagedFiles restored = restore(files, rng);
  remember(files, rng);
  return restored;
}

FileDamager::Sizes FileDamager::selected(const FileSelection& selection) const {
  static const std::vector<std::string> configuration = {
      "*.conf", "*.cnf",  "*.cfg",  "*.config",     "*.ini", "*.toml",
      "*.yml",  "*.yaml", "*.opts", "*.properties", "*.pem", "*.pid"};
  Sizes files;
  std::error_code error;
  for (const auto& entry : fs::recursive_directory_iterator(folder_, error)) {
    if (!entry.is_regular_file(error) || entry.is_symlink(error)) continue;
    const fs::path file = entry.path().lexically_relative(folder_);
    const bool is_wanted = selection.only.empty() ? !matches_any_pattern(configuration, file)
                                                  : matches_any_pattern(selection.only, file);
    if (!is_wanted || matches_any_pattern(selection.spared, file)) continue;
    const std::uint64_t size = entry.file_size(error);
    if (!error && size > 0) files[file] = size;
  }
  return files;
}

DamagedFiles FileDamager::flip(const Sizes& files, std::uint64_t bits, Random& rng) const {
  constexpr std::size_t max_named = 64;
  std::vector<std::string> locations;
  std::uint64_t flipped = 0;
  for (std::uint64_t i = 0; i < bits; ++i) {
    const auto [file, offset] = draw_byte(files, rng);
    std::ifstream input(folder_ / file, std::ios::binary);
    input.seekg(static_cast<std::streamoff>(offset));
    const auto byte = static_cast<char>(input.get() ^ (1 << rng.below(8)));
    if (!input || !overwrite_bytes(folder_ / file, offset, {&byte, 1})) continue;
    if (++flipped <= max_named) locations.push_back(byte_location(file, offset));
  }
  if (flipped > max_named) locations.emplace_back("and elsewhere");
  return {flipped, fmt::format("{}", fmt::join(locations, ", "))};
}

DamagedFiles FileDamager::truncate(const Sizes& files, Random& rng) const {
  const std::string file = draw_byte(files, rng).first;
  const std::uint64_t size = files.at(file);
  const auto cut = static_cast<std::uint64_t>(log_uniform(1, static_cast<std::int64_t>(size), rng));
  std::error_code error;
  fs::resize_file(folder_ / file, size - cut, error);
  if (error) return {};
  return {cut, byte_location(file, size - cut)};
}

DamagedFiles FileDamager::restore(const Sizes& files, Random& rng) const {
  constexpr std::size_t chunk_size = 16'384;
  struct Chunk {
    std::string file;
    std::size_t offset;
    std::string_view old;
  };
  std::vector<Chunk> changed;
  for (const auto& [file, content] : old_content_) {
    if (!files.contains(file)) continue;
    const std::string now = file_beginning(folder_ / file, content.size());
    for (std::size_t offset = 0; offset < std::min(now.size(), content.size());
         offset += chunk_size) {
      const std::string_view old = std::string_view(content).substr(offset, chunk_size);
      if (std::string_view(now).substr(offset, old.size()) == old) continue;
      changed.push_back({file, offset, old});
    }
  }
  if (changed.empty()) return {};
  const Chunk& chunk = rng.pick(changed);
  if (!overwrite_bytes(folder_ / chunk.file, chunk.offset, chunk.old)) return {};
  return {chunk.old.size(), byte_location(chunk.file, chunk.offset)};
}

void FileDamager::remember(const Sizes& files, Random& rng) {
  constexpr std::uint64_t max_of_one_file = 16 << 20;
  std::uint64_t room = 64 << 20;
  std::vector<std::pair<std::string, std::uint64_t>> shuffled(files.begin(), files.end());
  rng.shuffle(shuffled);
  old_content_.clear();
  for (const auto& [file, size] : shuffled) {
    const std::uint64_t kept = std::min({size, max_of_one_file, room});
    if (kept == 0) break;
    old_content_[file] = file_beginning(folder_ / file, kept);
    room -= kept;
  }
}

}  // namespace faultrig::live
