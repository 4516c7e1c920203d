#include "live/spawn/process_stat.hpp"

#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <vector>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

// They may go on forking while we look, but never more than they are allowed.
constexpr int max_rounds = 10'000;

std::vector<pid_t> own_children() {
  std::vector<pid_t> children;
  for (const auto& [process, stat] : process_stats_in("/proc")) {
    if (stat.parent == ::getpid()) children.push_back(process);
  }
  return children;
}

}  // namespace

// "PID (NAME) STATE PARENT ...". A name may contain anything, so fields count from the last `)`.
ProcessStat process_stat(const std::filesystem::path& process) {
  const std::string text = text_of_process(process / "stat");
  const std::size_t open = text.find('('), close = text.rfind(')');
  ProcessStat stat;
  if (open == std::string::npos || close == std::string::npos) return stat;
  const auto fields = strings::words(std::string_view(text).substr(close + 1));
  constexpr std::size_t first = 3, last = 22;  // as proc_pid_stat(5) numbers them
  if (fields.size() <= last - first) return stat;
  const auto number = [&](std::size_t field) {
    return whole<long long>(fields[field - first]).value_or(0);
  };
  stat.name = text.substr(open + 1, close - open - 1);
  stat.state = fields.front().front();
  stat.parent = static_cast<pid_t>(number(4));
  stat.ticks = number(14) + number(15);
  stat.ticks_of_children = number(16) + number(17);
  stat.start_time = static_cast<std::uint64_t>(number(last));
  return stat;
}

std::vector<pid_t> process_ids_in(const std::filesystem::path& folder) {
  std::vector<pid_t> ids;
  std::error_code gone;
  for (std::filesystem::directory_iterator entry(folder, gone), end; !gone && entry != end;
       entry.increment(gone)) {
    if (const auto id = whole<pid_t>(entry->path().filename().native())) ids.push_back(*id);
  }
  return ids;
}

std::map<pid_t, ProcessStat> process_stats_in(const std::filesystem::path& folder) {
  std::map<pid_t, ProcessStat> all;
  for (const pid_t id : process_ids_in(folder)) all[id] = process_stat(folder / std::to_string(id));
  return all;
}

std::string text_of_process(const std::filesystem::path& file) {
  std::ifstream source(file, std::ios::binary);
  std::string text;
  // An iterator over the buffer would throw when the process ends between opening and reading.
  std::array<char, 4'096> chunk;
  while (source.read(chunk.data(), chunk.size()) || source.gcount() > 0) {
    text.append(chunk.data(), static_cast<std::size_t>(source.gcount()));
  }
  return text;
}

Descriptor hold_process(pid_t process, const std::string& whose) {
  Descriptor handle(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
  const int error = errno;
  // For a thread, older kernels say EINVAL and newer ones ENOENT.
  if (handle.is_open() || error == ESRCH || error == EINVAL || error == ENOENT) return handle;
  throw EnvironmentError("cannot get a handle on the process of", whose, error);
}

void adopt_orphans() { ::prctl(PR_SET_CHILD_SUBREAPER, 1); }

void kill_all_children() {
  for (int round = 0; round < max_rounds; ++round) {
    const std::vector<pid_t> children = own_children();
    if (children.empty()) return;
    for (const pid_t child : children) ::kill(child, SIGKILL);
    for (const pid_t child : children) ::waitpid(child, nullptr, 0);
  }
}

}  // namespace faultrig::live
