#include "live/machine/archive.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <vector>

#include "harness/errors.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view magic = "070701", last_name = "TRAILER!!!";
constexpr std::size_t fields = 13;
constexpr std::size_t chunk_size = std::size_t{1} << 20;
constexpr std::uint64_t largest_file = UINT32_MAX;  // the format has 32 bits for it

struct stat status_of(const fs::path& file) {
  struct stat status {};
  if (::lstat(file.c_str(), &status) != 0) {
    throw EnvironmentError("cannot stat", file.string(), errno);
  }
  return status;
}

}  // namespace

void ArchiveWriter::write(std::string_view bytes) {
  sink_(bytes);
  written_ += bytes.size();
}

void ArchiveWriter::pad() { write(std::string_view("\0\0\0", (4 - written_ % 4) % 4)); }

void ArchiveWriter::begin(const ArchiveEntry& entry, std::uint64_t size) {
  const std::uint32_t links = S_ISDIR(entry.mode) ? 2 : 1;
  const std::uint32_t values[fields] = {number_++,
                                        entry.mode,
                                        0,
                                        0,
                                        links,
                                        entry.time,
                                        static_cast<std::uint32_t>(size),
                                        0,
                                        0,
                                        0,
                                        0,
                                        static_cast<std::uint32_t>(entry.path.size() + 1),
                                        0};
  std::string head(magic);
  for (const std::uint32_t value : values) head += fmt::format("{:08x}", value);
  write(head + entry.path + '\0');
  pad();
}

void ArchiveWriter::add(const ArchiveEntry& entry, std::string_view content) {
  begin(entry, content.size());
  write(content);
  pad();
}

void ArchiveWriter::add_file(const ArchiveEntry& entry, const fs::path& source) {
  const Descriptor input(::open(source.c_str(), O_RDONLY | O_CLOEXEC));
  if (!input.is_open()) throw EnvironmentError("cannot open", source.string(), errno);
  const auto size = static_cast<std::uint64_t>(status_of(fs::canonical(source)).st_size);
  if (size > largest_file) {
    throw EnvironmentError("cannot pack", source.string() + ", which is larger than 4 GB", 0);
  }
  begin(entry, size);
  std::string chunk;
  for (std::uint64_t left = size; left > 0; left -= chunk.size()) {
    chunk.resize(std::min<std::uint64_t>(left, chunk_size));
    const ssize_t got = ::read(input.get(), chunk.data(), chunk.size());
    if (got < 0) throw EnvironmentError("cannot read", source.string(), errno);
    if (got > 0) chunk.resize(static_cast<std::size_t>(got));
    if (got == 0) std::ranges::fill(chunk, '\0');  // it has shrunk
    write(chunk);
  }
  pad();
}

void ArchiveWriter::add_tree(const fs::path& folder) {
  std::vector<fs::path> paths;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) paths.push_back(entry.path());
  std::ranges::sort(paths);
  for (const fs::path& path : paths) add_as(path.lexically_relative(folder), path);
}

void ArchiveWriter::add_as(const std::string& name, const fs::path& source) {
  const struct stat status = status_of(source);
  const ArchiveEntry entry{name, status.st_mode, static_cast<std::uint32_t>(status.st_mtime)};
  if (S_ISREG(status.st_mode)) add_file(entry, source);
  if (S_ISDIR(status.st_mode)) add(entry);
  if (S_ISLNK(status.st_mode)) add(entry, fs::read_symlink(source).string());
}

void ArchiveWriter::finish() {
  number_ = 0;
  add({std::string(last_name), 0, 0});
}

ArchiveWriter::Sink file_sink(const fs::path& file) {
  const auto output = std::make_shared<Descriptor>(
      ::open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0644));
  if (!output->is_open()) throw EnvironmentError("cannot write", file.string(), errno);
  return [output, file](std::string_view bytes) {
    while (!bytes.empty()) {
      const ssize_t size = ::write(output->get(), bytes.data(), bytes.size());
      if (size < 0)
        throw EnvironmentError("cannot write", file.string(), errno, "free some disk space there");
      bytes.remove_prefix(static_cast<std::size_t>(size));
    }
  };
}

}  // namespace faultrig::live
