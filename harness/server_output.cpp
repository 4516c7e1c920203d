#include "harness/server_output.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

// As in "2027-01-05 10:15:00 started" or "[Tue Jan 5 10:15:00] started", but not in a JSON record.
bool begins_with_time(std::string_view line) {
  constexpr std::size_t max_start = 24;
  const std::size_t colon = line.find(':');
  if (colon > max_start || line.starts_with('{') || line.size() < colon + 6) return false;
  return line[colon + 3] == ':' &&
         line.substr(colon, 6).find_first_not_of("0123456789:") == line.npos;
}

bool is_message(std::string_view line) {
  return begins_with_time(line) ||
         strings::contains_any(line, {"INFO", "WARN", "ERROR", "DEBUG", "NOTICE",
                                      "level=", "\"level\":", "[info]", "[notice]", " HTTP/1."});
}

}  // namespace

bool is_server_output(const std::filesystem::path& log) {
  const std::string stem = log.stem();
  if (stem == "app" || stem == "application" ||
      strings::contains_any(
          stem, {"server", "error", "access", "stdout", "output", "stderr", "debug", "console"})) {
    return true;
  }
  constexpr std::size_t sample_size = 4096;
  std::uint64_t offset = 0;
  const std::string sample = read_from(log, offset).substr(0, sample_size);
  const std::vector<std::string_view> lines = strings::words(sample, "\n");
  return 2 * std::ranges::count_if(lines, is_message) > std::ssize(lines);
}

}  // namespace faultrig
