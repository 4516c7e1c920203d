#include "harness/crash/log_follower.hpp"

#include <algorithm>
#include <system_error>

#include "harness/store.hpp"

namespace faultrig {

bool LogFollower::read(std::uint64_t max_bytes, const Sink& sink) {
  std::error_code missing;
  const std::uint64_t size = std::filesystem::file_size(file_, missing);
  if (missing || size == offset_) return false;
  if (size < offset_) rewind();  // it was truncated
  if (size - offset_ > max_bytes) {
    read_until(offset_ + max_bytes / 2, sink);
    const std::uint64_t resume_at = std::max(offset_, size - (max_bytes - max_bytes / 2));
    skipped_ += resume_at - offset_;
    offset_ = resume_at;
    partial_.clear();
  }
  read_until(size, sink);
  return true;
}

void LogFollower::read_until(std::uint64_t limit, const Sink& sink) {
  while (offset_ < limit) {
    std::string chunk = read_from(file_, offset_);
    if (chunk.empty()) break;
    if (offset_ > limit) chunk.resize(chunk.size() - (std::exchange(offset_, limit) - limit));
    for (std::string_view rest = chunk; !rest.empty();) {
      const std::size_t end = rest.find('\n');
      partial_ += rest.substr(0, std::min(end, max_line_length_ - partial_.size()));
      if (end == std::string_view::npos) break;
      sink(partial_);
      partial_.clear();
      rest.remove_prefix(end + 1);
    }
  }
}

void LogFollower::finish_line(const Sink& sink) {
  if (!partial_.empty()) sink(std::exchange(partial_, {}));
}

void LogFollower::rewind() {
  offset_ = 0;
  partial_.clear();
}

}  // namespace faultrig
