#include "live/local/thread_stacks.hpp"

#include <elf.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <fstream>
#include <functional>
#include <map>
#include <sstream>
#include <vector>

#include "harness/store.hpp"
#include "live/backtrace/stack_signal.hpp"
#include "live/spawn/process_stat.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds stack_dump_timeout{3};  // for each process

// The descendants of the node's init, which is named after the node (live/spawn/node_init.cpp).
std::vector<pid_t> processes_of_node(pid_t server, const std::string& node) {
  const std::map<pid_t, ProcessStat> all = process_stats_in("/proc");
  std::vector<pid_t> found;
  for (const auto& [id, stat] : all) {
    if (stat.parent == server && stat.name == "init " + node) found.push_back(id);
  }
  if (found.size() != 1) return {};
  for (std::size_t i = 0; i < found.size() && found.size() <= all.size(); ++i) {
    for (const auto& [id, stat] : all) {
      if (stat.parent == found[i]) found.push_back(id);
    }
  }
  return {found.begin() + 1, found.end()};
}

// Go's linker adds this section even to stripped programs.
bool is_go_program(const fs::path& program) {
  std::ifstream file(program, std::ios::binary);
  const auto read = [&](std::uint64_t offset, void* into, std::size_t size) {
    file.seekg(static_cast<std::streamoff>(offset));
    return !file.read(static_cast<char*>(into), static_cast<std::streamsize>(size)).fail();
  };
  Elf64_Ehdr header{};
  Elf64_Shdr table{};
  if (!read(0, &header, sizeof header) ||
      !read(header.e_shoff + header.e_shstrndx * sizeof table, &table, sizeof table)) {
    return false;
  }
  std::string names(std::min<std::uint64_t>(table.sh_size, 1 << 16), '\0');
  return read(table.sh_offset, names.data(), names.size()) &&
         names.find(".go.buildinfo") != std::string::npos;
}

// `set` is a line of /proc/PID/status, such as "SigBlk:".
bool has_signal_in(const fs::path& task, const std::string& set, int signal) {
  const std::string status = text_of_process(task / "status");
  const std::size_t at = status.find(set);
  std::uint64_t mask = 0;
  if (at != std::string::npos)
    std::istringstream(status.substr(at + set.size())) >> std::hex >> mask;
  return ((mask >> (signal - 1)) & 1) != 0;
}

// Follows what is appended to a log from now on.
class DumpFollower {
 public:
  explicit DumpFollower(const fs::path& log) : log_(log) {
    std::error_code missing;
    const std::uintmax_t size = fs::file_size(log, missing);
    read_ = missing ? 0 : size;
  }

  // Waits until `mark` has appeared that often, or `is_over`. False after the timeout.
  bool await(std::string_view mark, std::size_t times, const std::function<bool()>& is_over = {}) {
    const auto deadline = std::chrono::steady_clock::now() + stack_dump_timeout;
    for (std::size_t from = 0; times > 0;) {
      if (const std::size_t at = text_.find(mark, from); at != std::string::npos) {
        from = at + mark.size();
        --times;
        continue;
      }
      if (is_over && is_over()) break;
      if (std::chrono::steady_clock::now() > deadline) return false;
      const std::string more = read_from(log_, read_);
      if (more.empty()) ::poll(nullptr, 0, 5);
      text_ += more;
    }
    return true;
  }

 private:
  fs::path log_;
  std::uint64_t read_ = 0;
  std::string text_;
};

std::string print_stacks_of(pid_t process, const fs::path& log) {
  const fs::path folder = fmt::format("/proc/{}", process);
  const std::string maps = text_of_process(folder / "maps");
  const bool is_go = is_go_program(folder / "exe");
  const bool is_jvm = maps.find("/libjvm.so") != std::string::npos;
  const bool has_library = !is_go && !is_jvm && maps.find("/backtrace.so") != std::string::npos &&
                           has_signal_in(folder, "SigCgt:", stack_signal());
  std::string all_states, other_states;
  std::vector<pid_t> asked;
  for (const auto& [thread, stat] : process_stats_in(folder / "task")) {
    if (stat.state == 'X' || stat.state == 'Z') continue;
    const fs::path task = folder / "task" / std::to_string(thread);
    const std::string wait = text_of_process(task / "wchan");
    const std::string line =
        fmt::format("faultrig: task {} {} {}\n", stat.state, wait.empty() ? "0" : wait, stat.name);
    all_states += line;
    if (has_library && !has_signal_in(task, "SigBlk:", stack_signal())) {
      asked.push_back(thread);
    } else {
      other_states += line;
    }
  }
  DumpFollower dump(log);
  if ((is_go || is_jvm) && has_signal_in(folder, "SigCgt:", SIGQUIT)) {
    ::kill(process, SIGQUIT);
    // Go exits after its dump, and the JVM ends its own with this line.
    const auto has_exited = [&] {
      return std::string_view("XZ").find(process_stat(folder).state) < 2;
    };
    return dump.await("JNI global ref", 1, has_exited) ? "" : all_states;
  }
  for (const pid_t thread : asked) ::syscall(SYS_tgkill, process, thread, stack_signal());
  return dump.await(end_of_stack, asked.size()) ? other_states : all_states;
}

}  // namespace

std::string print_stacks(pid_t server, const std::string& node, const fs::path& log) {
  std::string states;
  for (const pid_t process : processes_of_node(server, node)) {
    states += print_stacks_of(process, log);
  }
  return states;
}

}  // namespace faultrig::live
