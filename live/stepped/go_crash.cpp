#include "live/stepped/go_crash.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/client.hpp"

namespace faultrig::live {
namespace {

// The first element of the import paths in Go's library in which a program's mistake shows up.
constexpr std::string_view go_library[] = {
    "bufio", "bytes",   "container", "context", "encoding", "fmt",     "internal", "io",
    "log",   "maps",    "math",      "os",      "panic",    "reflect", "runtime",  "slices",
    "sort",  "strconv", "strings",   "sync",    "syscall",  "time"};

bool is_go_crash_message(std::string_view line) {
  return line.starts_with("panic: ") || line.starts_with("fatal error: ");
}

std::string_view take_output_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  return line;
}

bool is_program_frame(std::string_view function, std::string_view location) {
  const std::string_view package = function.substr(0, function.find_first_of("./("));
  const bool is_kit = function.find("/faultrig/") != std::string_view::npos ||
                      function.find("/faultrig.") != std::string_view::npos ||
                      location.find("/faultrig/mit/") != std::string_view::npos ||
                      location.find("/faultrig.go:") != std::string_view::npos;
  return !is_kit && std::ranges::count(go_library, package) == 0 &&
         !function.starts_with("created by ") && !location.starts_with('<');
}

// The first goroutine is the one that crashed.
std::string_view innermost_program_frame(std::string_view stack) {
  for (std::string_view function, line; !(line = take_output_line(stack)).empty();
       function = line) {
    if (!line.starts_with('\t')) continue;
    const std::string_view location = line.substr(1, line.find(" +0x") - 1);
    if (is_program_frame(function, location)) return location.substr(0, location.find(" fp="));
  }
  return {};
}

}  // namespace

std::size_t find_go_crash(std::string_view output) {
  for (std::string_view rest = output; !rest.empty();) {
    const std::size_t at = output.size() - rest.size();
    if (is_go_crash_message(take_output_line(rest))) return at;
  }
  return std::string_view::npos;
}

std::string summarize_go_crash(std::string_view output) {
  std::string_view message;
  while (!output.empty()) {
    const std::string_view line = take_output_line(output);
    if (is_go_crash_message(line)) message = line;
    if (message.empty() || !line.starts_with("goroutine ") || !line.ends_with(':')) continue;
    const std::string_view frame = innermost_program_frame(output);
    if (frame.empty()) return printable(message);
    return fmt::format("{} at {}", printable(message), printable(frame));
  }
  return "";
}

}  // namespace faultrig::live
