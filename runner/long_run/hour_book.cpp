#include "runner/long_run/hour_book.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "checkers/invariants/shown.hpp"
#include "experiment/evidence.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "reports/words.hpp"
#include "runner/memory_limit.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t seconds_of_an_hour = 3'600;

// Files come and go meanwhile. Holes take no room. Other file systems are not entered: a node's
// disk that is made to fail might never answer.
std::uint64_t bytes_on_disk(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  constexpr std::uint64_t block = 512;
  std::uint64_t bytes = 0;
  std::error_code error;
  struct stat top {};
  if (::stat(folder.c_str(), &top) != 0) return 0;
  for (fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied,
                                              error);
       !error && entry != fs::end(entry); entry.increment(error)) {
    struct stat one {};
    if (::lstat(entry->path().c_str(), &one) != 0 || one.st_dev != top.st_dev) {
      entry.disable_recursion_pending();
    } else {
      bytes += static_cast<std::uint64_t>(one.st_blocks) * block;
    }
  }
  return bytes;
}

}  // namespace

HourlyReport::HourlyReport(const RunFolder& folder, std::string title, bool is_quiet)
    : folder_(folder.path()), title_(std::move(title)), is_quiet_(is_quiet) {}

RunHooks HourlyReport::attach(RunParts& parts) {
  injector_ = &parts.injector;
  return {.on_event = true, .on_progress = true};
}

void HourlyReport::on_progress(const RunProgress& progress) {
  const bool is_main = progress.phase == RunPhase::main;
  if (is_main && !begun_) begun_ = progress.now;
  if (!begun_ || has_ended_) return;
  // What is left of the last second begins no new hour.
  pass_time(is_main ? std::min(progress.now, progress.phase_ends - Duration(1)) : progress.now);
  has_ended_ = !is_main;
}

void HourlyReport::on_event(const Event& event) {
  if (!begun_ || has_ended_) return;
  HourStatistics& hour = hours_.back();
  if (event.type == EventType::fail) ++hour.failed;
  if (event.type == EventType::info) ++hour.unknown;
  if (event.type != EventType::ok) return;
  ++hour.ok;
  const std::int64_t second = (event.time - *begun_) / std::chrono::seconds(1);
  if (role_of(event.f).changes && std::exchange(served_second_, second) != second)
    ++hour.available_seconds;
}

void HourlyReport::pass_time(Time now) {
  const std::int64_t passed = std::chrono::round<std::chrono::seconds>(now - *begun_).count();
  while (true) {
    HourStatistics& hour = hours_.back();
    const std::int64_t own = passed - (hour.number - 1) * seconds_of_an_hour;
    hour.seconds = static_cast<std::uint64_t>(std::clamp<std::int64_t>(own, 0, seconds_of_an_hour));
    hour.available_seconds = std::min(hour.available_seconds, hour.seconds);
    hour.faults = injector_->records().size() - earlier_faults_;
    if (own <= seconds_of_an_hour + 1) return;
    report_hour();
    earlier_faults_ += hour.faults;
    hours_.push_back({.number = hour.number + 1});
  }
}

void HourlyReport::measure() {
  hours_.back().memory_bytes = peak_memory();
  hours_.back().disk_bytes = bytes_on_disk(folder_);
}

void HourlyReport::report_hour() {
  measure();
  lines_ += to_json(to_value(hours_.back())) + "\n";
  if (is_quiet_) return;
  // In place of the line of progress, which is then written anew.
  fmt::print(stderr, "{}{}\n", on_terminal(stderr) ? "\r\x1b[K" : "", hour_line(hours_.back()));
  std::fflush(stderr);
}

void HourlyReport::write_page(const std::string& state) {
  measure();
  write_file(folder_ / "hours.html", hours_page(title_, state, hours_));
  write_file(folder_ / "hours.jsonl", lines_);
}

void HourlyReport::close(const std::string& state, RunRecord& record) {
  if (!begun_) return;
  report_hour();
  try {
    write_page(state);
  } catch (const EnvironmentError& error) {
    record.warnings.emplace_back(error.what());
  }
}

std::vector<std::string> HourlyReport::doubts() const {
  std::vector<std::string> doubts;
  for (const HourStatistics& hour : hours_) {
    const std::string why = why_too_few_updates(hour.available_seconds, hour.seconds);
    if (!why.empty()) doubts.push_back(fmt::format("in hour {} {}", hour.number, why));
  }
  return doubts;
}

}  // namespace faultrig
