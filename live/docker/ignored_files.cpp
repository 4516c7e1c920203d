#include "live/docker/ignored_files.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <span>

#include "checkers/strings.hpp"

namespace faultrig::live {
namespace {

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";

// Without empty parts and ".", and with ".." worked out.
std::vector<std::string> parts_of(std::string_view path) {
  std::vector<std::string> parts;
  for (const std::string_view part : strings::words(path, "/")) {
    if (part == ".." && !parts.empty())
      parts.pop_back();
    else if (part != "." && part != "..")
      parts.emplace_back(part);
  }
  return parts;
}

using Parts = std::span<const std::string>;

// One that ends in "**" is about what lies in the folder, not the folder itself.
bool fits(Parts pattern, Parts path) {
  if (pattern.empty()) return path.empty();
  if (pattern.front() != "**") {
    return !path.empty() && ::fnmatch(pattern.front().c_str(), path.front().c_str(), 0) == 0 &&
           fits(pattern.subspan(1), path.subspan(1));
  }
  // Several in a row say no more than one, and would cost as much as they multiply.
  while (pattern.size() > 1 && pattern[1] == "**") pattern = pattern.subspan(1);
  if (pattern.size() == 1) return !path.empty();
  for (std::size_t skipped = 0; skipped < path.size(); ++skipped)
    if (fits(pattern.subspan(1), path.subspan(skipped))) return true;
  return false;
}

bool fits_it_or_a_folder_above(Parts pattern, Parts path) {
  for (std::size_t length = path.size(); length > 0; --length)
    if (fits(pattern, path.first(length))) return true;
  return false;
}

}  // namespace

IgnoredFiles::IgnoredFiles(std::string_view text) {
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.starts_with('#')) continue;
    line = strings::trim(line, " \t\r\v\f");
    const bool is_exception = line.starts_with('!');
    if (is_exception) line = strings::trim(line.substr(1), " \t\r\v\f");
    Pattern pattern{parts_of(line), is_exception};
    if (pattern.parts.empty()) continue;  // "." leaves nothing out either
    have_exceptions_ = have_exceptions_ || is_exception;
    patterns_.push_back(std::move(pattern));
  }
}

bool IgnoredFiles::contain(std::string_view path) const {
  const std::vector<std::string> parts = parts_of(path);
  const auto last = std::find_if(patterns_.rbegin(), patterns_.rend(), [&](const Pattern& pattern) {
    return fits_it_or_a_folder_above(pattern.parts, parts);
  });
  return last != patterns_.rend() && !last->is_exception;
}

}  // namespace faultrig::live
