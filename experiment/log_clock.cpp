#include "experiment/log_clock.hpp"

#include <chrono>
#include <string>
#include <system_error>

#include "checkers/history/json.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/stored_files.hpp"

namespace faultrig {
namespace {

constexpr auto between_measures = std::chrono::milliseconds(100);

}  // namespace

LogClock::LogClock(const RunFolder& folder, const std::vector<NodeName>& nodes)
    : file_(folder.file(log_times_file)), lines_(file_) {
  for (const NodeName& node : nodes) {
    for (const char* name : node_log_names) {
      logs_.push_back({node, name, folder.file("nodes") / node / name});
    }
  }
}

void LogClock::write(const Value& line) {
  if (is_broken_) return;
  try {
    lines_.append(to_json(line));
  } catch (const EnvironmentError&) {
    is_broken_ = true;
  }
}

void LogClock::note_wall_clock(Time now) {
  std::error_code missing;
  const auto made = std::filesystem::last_write_time(file_, missing);
  if (missing) return;
  const std::chrono::nanoseconds wall = std::chrono::file_clock::to_sys(made).time_since_epoch();
  write(Value::map({{"time", now.count()}, {"wall", wall.count()}}));
}

RunHooks LogClock::attach(RunParts& parts) {
  driver_ = &parts.driver;
  return {.on_tick = true};
}

Stop LogClock::on_tick() {
  const Time now = driver_->now();
  if (now >= next_look_) record_sizes(now);
  return {};
}

void LogClock::record_sizes(Time now) {
  next_look_ = now + between_measures;
  for (Log& log : logs_) {
    std::error_code missing;
    const std::uintmax_t bytes = std::filesystem::file_size(log.file, missing);
    if (missing || bytes == log.bytes) continue;
    log.bytes = bytes;
    write(Value::map({{"time", now.count()},
                      {"node", log.node},
                      {"file", log.name},
                      {"bytes", static_cast<std::int64_t>(bytes)}}));
  }
}

}  // namespace faultrig
