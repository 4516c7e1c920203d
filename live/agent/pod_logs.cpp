#include "live/agent/pod_logs.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <array>

#include "checkers/history/json.hpp"
#include "live/agent/protocol.hpp"

namespace faultrig::live {
namespace {

constexpr std::size_t max_pod_log_line = 1 << 20;  // longer ones are split

bool is_same_file(int descriptor, const std::filesystem::path& path) {
  struct stat open {};
  struct stat named {};
  return ::fstat(descriptor, &open) == 0 && ::stat(path.c_str(), &named) == 0 &&
         open.st_ino == named.st_ino;
}

}  // namespace

void ContainerLogDecoder::decode(std::string_view bytes, std::string& output) {
  for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos;) {
    record_ += bytes.substr(0, end);
    decode_record(record_, output);
    record_.clear();
    bytes.remove_prefix(end + 1);
  }
  record_ += bytes;
}

void ContainerLogDecoder::decode_record(std::string_view record, std::string& output) {
  std::string stream, text;
  if (record.starts_with('{')) {
    try {
      const Value fields = parse_json(record);
      stream = fields.string_or("stream", "");
      text = fields.string_or("log", "");
    } catch (const JsonError&) {
      return;  // reading began in the middle of this record
    }
  } else {
    std::array<std::string_view, 3> head;  // time, stream and tag
    for (std::string_view& field : head) {
      field = record.substr(0, record.find(' '));
      record.remove_prefix(std::min(record.size(), field.size() + 1));
    }
    stream = head[1];
    text = std::string(record) + (head[2].starts_with('P') ? "" : "\n");
  }
  if (stream != "stdout" && stream != "stderr") return;
  std::string& line = partial_[stream == "stderr" ? 1 : 0];
  line += text;
  if (line.size() > max_pod_log_line && !line.ends_with('\n')) line += '\n';
  if (!line.ends_with('\n')) return;
  output += line;
  line.clear();
}

bool PodLogs::exist() const {
  std::error_code missing;
  return std::filesystem::is_directory(folder_, missing);
}

std::filesystem::path PodLogs::path_of(const std::string& container, const Log& log) const {
  return folder_ / container / fmt::format("{}.log", log.restart);
}

void PodLogs::allow(const std::string& container, std::int64_t restart, bool skips_past) {
  const auto [entry, is_new] = logs_.try_emplace(container);
  Log& log = entry->second;
  log.allowed = restart;
  if (!is_new) return;
  log.restart = restart;
  log.file = Descriptor(::open(path_of(container, log).c_str(), O_RDONLY | O_CLOEXEC));
  if (skips_past && log.file.is_open()) ::lseek(log.file.get(), 0, SEEK_END);
}

std::string PodLogs::read() {
  std::string output;
  for (auto& [container, log] : logs_) read(container, log, output);
  return output;
}

void PodLogs::read(const std::string& container, Log& log, std::string& output) {
  for (std::size_t total = 0; total < most_agent_news;) {
    const std::filesystem::path path = path_of(container, log);
    if (!log.file.is_open()) log.file = Descriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    // kubelet renames a full file. The runtime writes to it until there is a new one.
    const bool is_rotated = log.file.is_open() && ::access(path.c_str(), F_OK) == 0 &&
                            !is_same_file(log.file.get(), path);
    std::array<char, 65536> chunk{};
    const ssize_t size = ::read(log.file.get(), chunk.data(), chunk.size());
    if (size > 0) {
      log.decoder.decode({chunk.data(), static_cast<std::size_t>(size)}, output);
      total += static_cast<std::size_t>(size);
      continue;
    }
    if (!is_rotated && log.restart >= log.allowed) return;
    log.file.reset();
    if (is_rotated) continue;
    ++log.restart;
    log.decoder = {};
  }
}

}  // namespace faultrig::live
