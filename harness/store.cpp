#include "harness/store.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <fstream>

#include "harness/descriptor.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::string hint_for(int error) {
  if (error == ENOSPC || error == EDQUOT) {
    return "free some space on that disk, or choose another folder for the runs; what was already "
           "written is kept";
  }
  if (error == EACCES || error == EPERM || error == EROFS) {
    return "choose a folder that you have permission to write to";
  }
  return "";
}

[[noreturn]] void refuse(const char* action, const fs::path& path, int error) {
  throw EnvironmentError(action, path.string(), error, hint_for(error));
}

// All of it, or an EnvironmentError: write(2) may take less than it was given. Where a reader may
// have seen enough (`--junit /dev/stdout | head`), the rest is dropped.
void write_all(int descriptor, std::string_view bytes, const fs::path& path,
               bool reader_may_leave = false) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0) {
      if (errno == EINTR) continue;
      if (errno == EPIPE && reader_may_leave) return;
      refuse("cannot write", path, errno);
    }
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
}

// The number of a run folder "0007-name"; 0 for any other name.
int number_of(const std::string& folder) {
  const std::size_t digits = folder.find_first_not_of("0123456789");
  if (digits == std::string::npos || digits < 4 || digits > 9 || folder[digits] != '-') return 0;
  return std::stoi(folder.substr(0, digits));
}

int highest_number(const fs::path& runs) {
  int highest = 0;
  std::error_code problem;
  for (const auto& entry : fs::directory_iterator(runs, problem)) {
    highest = std::max(highest, number_of(entry.path().filename().string()));
  }
  if (problem) refuse("cannot list the folder", runs, problem.value());
  return highest;
}

// What a program may write without a line end must cost neither time nor memory.
constexpr off_t longest_tail = off_t{256} << 10;
constexpr std::size_t longest_line = 4096;

// The middle goes: what happened stands at either end.
std::string shortened(std::string line) {
  if (line.size() <= longest_line) return line;
  const auto is_inside_character = [&](std::size_t at) {  // of UTF-8
    return (static_cast<unsigned char>(line[at]) & 0xC0) == 0x80;
  };
  std::size_t head = longest_line / 2, rest = line.size() - longest_line / 2;
  for (int i = 0; i < 3 && is_inside_character(head); ++i) --head;
  for (int i = 0; i < 3 && is_inside_character(rest); ++i) ++rest;
  return line.substr(0, head) + " ... " + line.substr(rest);
}

// Two runs that start at once may each replace the link, but nobody ever sees it missing.
void point_latest_at(const fs::path& runs, const std::string& name) {
  const fs::path fresh = runs / fmt::format(".latest-{}", name);
  ::unlink(fresh.c_str());
  if (::symlink(name.c_str(), fresh.c_str()) != 0)
    refuse("could not create the link", fresh, errno);
  const fs::path latest = runs / "latest";
  if (::rename(fresh.c_str(), latest.c_str()) != 0) {
    const int error = errno;
    ::unlink(fresh.c_str());
    refuse("cannot replace the link", latest, error);
  }
}

}  // namespace

LineFile::LineFile(const fs::path& path)
    : path_(path),
      descriptor_(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666)) {
  if (descriptor_ < 0) refuse("cannot open", path_, errno);
}

LineFile::~LineFile() { ::close(descriptor_); }

void LineFile::append(std::string_view line) {
  std::string with_newline(line);
  with_newline += '\n';
  write_all(descriptor_, with_newline, path_);
}

RunFolder RunFolder::create(const fs::path& runs, const std::string& name) {
  make_folders(runs);
  // Runs that start at the same moment take their numbers one after another. Where a file system
  // has no locks, mkdir still decides between runs of one name.
  const Descriptor lock(::open(runs.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (lock.get() < 0) refuse("cannot open the folder", runs, errno);
  while (::flock(lock.get(), LOCK_EX) != 0 && errno == EINTR) {
  }
  for (int number = highest_number(runs) + 1;; ++number) {
    const std::string folder = fmt::format("{:04}-{}", number, name.empty() ? "run" : name);
    const fs::path path = runs / folder;
    if (::mkdir(path.c_str(), 0777) != 0) {
      if (errno == EEXIST) continue;
      refuse("could not create the folder", path, errno);
    }
    point_latest_at(runs, folder);
    return RunFolder(path);
  }
}

fs::path RunFolder::node(const std::string& name) const {
  fs::path path = path_ / "nodes" / name;
  make_folders(path);
  return path;
}

void make_folders(const fs::path& path) {
  std::error_code problem;
  fs::create_directories(path, problem);
  if (problem) refuse("could not create the folder", path, problem.value());
}

void write_file(const fs::path& path, std::string_view content) {
  std::error_code ignored;
  const fs::file_status there = fs::status(path, ignored);
  if (fs::exists(there) && !fs::is_regular_file(there)) {
    // A device or a pipe (/dev/stdout) is written to; nothing may take its place.
    const Descriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
    if (file.get() < 0) refuse("cannot open", path, errno);
    return write_all(file.get(), content, path, true);
  }
  const fs::path fresh = path.string() + ".new";
  try {
    const Descriptor file(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
    if (file.get() < 0) refuse("cannot open", fresh, errno);
    write_all(file.get(), content, path);
  } catch (const EnvironmentError&) {
    ::unlink(fresh.c_str());
    throw;
  }
  if (::rename(fresh.c_str(), path.c_str()) != 0) {
    const int error = errno;
    ::unlink(fresh.c_str());
    refuse("cannot replace", path, error);
  }
}

std::string read_file(const fs::path& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) refuse("cannot open", path, errno);
  std::string content;
  // Most files have a known size, and a string that grows is copied again and again.
  struct stat facts {};
  if (::fstat(file.get(), &facts) == 0 && S_ISREG(facts.st_mode)) {
    content.reserve(static_cast<std::size_t>(facts.st_size));
  }
  char buffer[65536];
  while (true) {
    const ssize_t got = ::read(file.get(), buffer, sizeof buffer);
    if (got == 0) return content;
    if (got < 0) {
      if (errno == EINTR) continue;
      refuse("cannot read", path, errno);
    }
    content.append(buffer, static_cast<std::size_t>(got));
  }
}

std::string written_at(const fs::path& path) {
  struct stat facts {};
  if (::stat(path.c_str(), &facts) != 0) refuse("cannot stat", path, errno);
  std::tm parts{};
  ::gmtime_r(&facts.st_mtim.tv_sec, &parts);
  char text[32];
  std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &parts);
  return text;
}

std::string read_from(const fs::path& path, std::uint64_t& read) {
  constexpr std::uint64_t most = std::uint64_t{1} << 20;
  std::error_code error;
  const std::uint64_t size = fs::file_size(path, error);
  if (error) return "";
  if (size < read) read = size;
  std::string text(std::min(size - read, most), '\0');
  std::ifstream file(path, std::ios::binary);
  file.seekg(static_cast<std::streamoff>(read));
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(file.gcount()));
  read += text.size();
  return text;
}

std::vector<std::string> last_lines(const fs::path& path, std::size_t count) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  const off_t size = file.get() < 0 || count == 0 ? 0 : ::lseek(file.get(), 0, SEEK_END);
  if (size <= 0) return {};
  const off_t from = std::max<off_t>(0, size - longest_tail);
  std::string tail(static_cast<std::size_t>(size - from), '\0');
  const ssize_t got = ::pread(file.get(), tail.data(), tail.size(), from);
  tail.resize(got > 0 ? static_cast<std::size_t>(got) : 0);  // shortened meanwhile: what we have
  // Backwards, so that a file of nothing but line ends costs no more than the lines asked for.
  std::vector<std::string> lines;
  std::size_t end = tail.ends_with('\n') ? tail.size() - 1 : tail.size();
  while (!tail.empty() && lines.size() < count) {
    const std::size_t before = end == 0 ? std::string::npos : tail.rfind('\n', end - 1);
    const std::size_t start = before == std::string::npos ? 0 : before + 1;
    const bool is_cut = start == 0 && from > 0;
    lines.push_back((is_cut ? "..." : "") + shortened(tail.substr(start, end - start)));
    if (before == std::string::npos) break;
    end = before;
  }
  std::reverse(lines.begin(), lines.end());
  return lines;
}

}  // namespace faultrig
