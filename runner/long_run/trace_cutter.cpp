#include "runner/long_run/trace_cutter.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdio>
#include <map>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/descriptor.hpp"
#include "harness/errors.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/store.hpp"
#include "runner/read_logs.hpp"

namespace faultrig {
namespace {

constexpr Duration between_old_times = std::chrono::seconds(10);

// Leaves the whole lines behind `cut`; returns how many bytes are gone.
std::uint64_t keep_end_of(const std::filesystem::path& file, std::uint64_t cut) {
  std::string text;
  std::uint64_t read = cut;
  for (std::string more; !(more = read_from(file, read)).empty();) text += more;
  const std::size_t end_of_first = text.find('\n');
  const std::size_t torn = end_of_first == std::string::npos ? text.size() : end_of_first + 1;
  write_file(file, std::string_view(text).substr(torn));
  return cut + torn;
}

}  // namespace

std::filesystem::path TraceTrimmer::file_of(const std::string& node) const {
  return run_ / "nodes" / node / node_log_names.back();
}

void TraceTrimmer::mark() {
  std::error_code missing;
  for (const auto& folder : std::filesystem::directory_iterator(run_ / "nodes", missing)) {
    const std::string node = folder.path().filename();
    const std::uintmax_t bytes = std::filesystem::file_size(file_of(node), missing);
    if (missing) continue;
    Trace& trace = traces_[node];
    if (bytes < trace.marked) trace = {};  // its node has begun it anew
    trace.marked_before = std::exchange(trace.marked, bytes);
  }
}

void TraceTrimmer::cut() {
  for (auto& [node, trace] : traces_) {
    std::error_code missing;
    const std::uintmax_t bytes = std::filesystem::file_size(file_of(node), missing);
    if (missing || bytes < trace.marked || trace.marked_before == 0) continue;
    trace.cut = trace.marked_before;
    const Descriptor file(::open(file_of(node).c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW));
    ::fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0,
                static_cast<off_t>(trace.cut));
  }
}

void TraceTrimmer::close(Time until) const {
  std::map<std::string, std::int64_t> gone;
  for (const auto& [node, trace] : traces_) {
    std::error_code missing;
    if (trace.cut == 0 || std::filesystem::file_size(file_of(node), missing) < trace.cut) continue;
    gone[node] = static_cast<std::int64_t>(keep_end_of(file_of(node), trace.cut));
  }
  std::map<std::pair<std::string, std::string>, Time> due;  // the next old time of each log
  std::string kept;
  for_each_log_line({"", false, run_ / log_times_file, {{}}}, 0, [&](std::string_view line, Time) {
    if (!line.ends_with('}')) return;  // cut off by a full disk
    const Value length = parse_json(line);
    const std::string node = length.string_or("node", ""), file = length.string_or("file", "");
    const Time at(length.integer_or("time", 0));
    const std::int64_t bytes =
        length.integer_or("bytes", 0) - (file == node_log_names.back() ? gone[node] : 0);
    Time& next = due[{node, file}];
    if (bytes <= 0 || (at < until && at < next)) return;
    next = at + between_old_times;
    kept += to_json(
        Value::map({{"time", at.count()}, {"node", node}, {"file", file}, {"bytes", bytes}}));
    kept += '\n';
  });
  write_file(run_ / log_times_file, kept);
}

}  // namespace faultrig
