#include "runner/memory_limit.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool is_sanitized = true;
#else
constexpr bool is_sanitized = false;
#endif

// The first number behind `name` in a file of the kernel's; nothing where there is no such file, or
// where it says `max`.
std::optional<std::size_t> number_behind(const char* path, std::string_view name) {
  std::string text;
  try {
    text = read_file(path);
  } catch (const EnvironmentError&) {
    return std::nullopt;
  }
  std::size_t at = text.find(name);
  if (at == text.npos) return std::nullopt;
  at = text.find_first_not_of(" \t", at + name.size());
  std::size_t number = 0;
  if (at == text.npos) return std::nullopt;
  const auto [end, error] = std::from_chars(text.data() + at, text.data() + text.size(), number);
  return error == std::errc() ? std::optional(number) : std::nullopt;
}

// What this process holds already: the sixth figure of statm, in pages.
std::size_t memory_in_use() {
  std::string text;
  try {
    text = read_file("/proc/self/statm");
  } catch (const EnvironmentError&) {
    return 0;
  }
  std::size_t at = 0;
  for (int field = 1; field < 6 && at != text.npos; ++field) at = text.find(' ', at + 1);
  std::size_t pages = 0;
  if (at == text.npos) return 0;
  std::from_chars(text.data() + at + 1, text.data() + text.size(), pages);
  return pages * static_cast<std::size_t>(sysconf(_SC_PAGESIZE));
}

}  // namespace

std::size_t peak_memory() { return number_behind("/proc/self/status", "VmHWM:").value_or(0) << 10; }

std::size_t available_memory() {
  std::size_t bytes = std::numeric_limits<std::size_t>::max();
  if (const auto kilobytes = number_behind("/proc/meminfo", "MemAvailable:")) {
    bytes = *kilobytes * 1024;
  }
  const auto limit = number_behind("/sys/fs/cgroup/memory.max", "");
  const auto used = number_behind("/sys/fs/cgroup/memory.current", "");
  if (limit && used) bytes = std::min(bytes, *limit - std::min(*limit, *used));
  return bytes;
}

std::string out_of_memory_message() {
  for (const auto& [resource, flag] : {std::pair(RLIMIT_AS, "-v"), std::pair(RLIMIT_DATA, "-d")}) {
    rlimit bound{};
    if (getrlimit(resource, &bound) != 0 || bound.rlim_cur == RLIM_INFINITY) continue;
    return fmt::format(
        "out of memory: this process is limited to {} MiB; use `ulimit {}` to show or change the "
        "limit",
        bound.rlim_cur >> 20, flag);
  }
  return "out of memory: the host has no memory left; try a smaller history, a shorter run or "
         "fewer --threads";
}

MemoryLimit::MemoryLimit(std::size_t bytes) {
  if (is_sanitized || getrlimit(RLIMIT_DATA, &before_) != 0) return;
  const std::size_t in_use = memory_in_use();
  if (bytes >= before_.rlim_cur || in_use >= before_.rlim_cur - bytes) return;
  const rlimit wanted{in_use + bytes, before_.rlim_max};
  is_set_ = setrlimit(RLIMIT_DATA, &wanted) == 0;
}

MemoryLimit::~MemoryLimit() {
  if (is_set_) setrlimit(RLIMIT_DATA, &before_);
}

}  // namespace faultrig
