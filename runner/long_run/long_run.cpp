#include "runner/long_run/long_run.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/invariants/shown.hpp"
#include "experiment/checked_run.hpp"
#include "experiment/evidence.hpp"
#include "harness/descriptor.hpp"
#include "harness/run/message_log.hpp"
#include "harness/store.hpp"
#include "reports/words.hpp"
#include "runner/memory_limit.hpp"
#include "runner/output.hpp"
#include "runner/read_logs.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_doubts = 5;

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

LongRun::LongRun(const RunPlan& plan, const Workload& workload, const RunFolder& folder,
                 bool is_quiet)
    : plan_(plan),
      workload_(workload),
      history_(folder.file("history.jsonl")),
      sifted_(folder.file("history.jsonl.sifted")),
      hours_(folder, fmt::format("{}, workload {}", plan.name, plan.workload), is_quiet),
      traces_(folder.path()) {}

LongRun::~LongRun() {
  if (sifting_.valid()) sifting_.wait();
  std::error_code ignored;
  std::filesystem::remove(sifted_, ignored);
}

RunHooks LongRun::attach(RunParts& parts) {
  driver_ = &parts.driver;
  file_.emplace(history_);
  parts.store_history = [this](const std::string& line) { store(line); };
  RunHooks hooks = hours_.attach(parts);
  hooks.has_seen_enough = true;
  return hooks;
}

void LongRun::on_event(const Event& event) { hours_.on_event(event); }

void LongRun::on_progress(const RunProgress& progress) { hours_.on_progress(progress); }

Stop LongRun::has_seen_enough() {
  // The history is pruned only in the main phase, so what the final reads depend on is kept.
  try {
    look(driver_->now());
  } catch (const EnvironmentError& error) {
    failure_ = error;
  }
  return anomaly_;
}

void LongRun::store(const std::string& line) {
  if (failure_) throw EnvironmentError(*failure_);
  file_->append(numbers_.next(line));
  if (sifting_.valid()) meanwhile_.push_back(line);
}

void LongRun::look(Time now) {
  if (failure_ || !anomaly_.empty()) return;
  if (!begun_) {
    begun_ = now;
    hours_.write_page(state());
  } else if (!sifting_.valid()) {
    if (now >= *begun_ + plan_.keep_last) begin_sifting(now);
  } else if (sifting_.wait_for(Duration{}) == std::future_status::ready) {
    take_over(sifting_.get());
    hours_.write_page(state());
  }
}

// Only what the last look has seen may go, so that whatever this one finds has its surroundings.
void LongRun::begin_sifting(Time now) {
  const Time before = *std::exchange(begun_, now);
  traces_.mark();
  std::error_code missing;  // then reading says so
  const std::uintmax_t bytes = std::filesystem::file_size(history_, missing);
  sifting_ = std::async(std::launch::async, [this, before, bytes] {
    const std::string text = read_file(history_);
    Sifted sifted =
        sift(std::string_view(text).substr(0, bytes), workload_, before, budget_of(plan_));
    if (sifted.dropped > 0) write_file(sifted_, std::exchange(sifted.text, {}));
    return sifted;
  });
}

void LongRun::take_over(Sifted sifted) {
  const std::vector<std::string> lines = std::exchange(meanwhile_, {});
  anomaly_ = sifted.anomaly;
  if (!anomaly_.empty()) return;
  checked_until_ = *begun_;
  if (sifted.dropped == 0) return;
  std::string more;
  for (const std::string& line : lines)
    more += (more.empty() ? "" : "\n") + sifted.numbers.next(line);
  if (!more.empty()) LineFile(sifted_).append(more);
  std::error_code error;
  std::filesystem::rename(sifted_, history_, error);
  if (error) throw EnvironmentError("cannot replace", history_.string(), error.value(), "");
  file_.emplace(history_);
  numbers_ = sifted.numbers;
  traces_.cut();
  dropped_.until = sifted.whole_from;
  dropped_.operations += sifted.dropped;
  for (const std::string& doubt : sifted.doubts) {
    if (dropped_.doubts.size() == max_doubts) break;
    dropped_.doubts.push_back(
        fmt::format("the operations dropped at {} could not be fully checked: {}",
                    seconds(checked_until_), doubt));
  }
}

std::string LongRun::state() const {
  if (!anomaly_.empty()) return "an anomaly ended the run: " + anomaly_;
  if (checked_until_ == Time{}) return "nothing has been checked yet";
  return fmt::format("no definite anomaly up to {}; {} checked and dropped",
                     seconds(checked_until_),
                     counted(static_cast<std::uint64_t>(dropped_.operations), "operation"));
}

void LongRun::note_in(RunRecord& record) {
  hours_.close(state(), record);
  if (dropped_.operations == 0) return;
  record.dropped = dropped_;
  for (const std::string& doubt : hours_.doubts()) record.dropped->doubts.push_back(doubt);
}

void LongRun::close_logs(RunRecord& record) const {
  if (!record.dropped) return;
  try {
    traces_.close(record.dropped->until);
  } catch (const EnvironmentError& error) {
    record.warnings.emplace_back(error.what());
  }
}

HourBook::HourBook(const RunFolder& folder, std::string title, bool is_quiet)
    : folder_(folder.path()), title_(std::move(title)), is_quiet_(is_quiet) {}

RunHooks HourBook::attach(RunParts& parts) {
  injector_ = &parts.injector;
  return {.on_event = true, .on_progress = true};
}

void HourBook::on_progress(const RunProgress& progress) {
  const bool is_main = progress.phase == RunPhase::main;
  if (is_main && !begun_) begun_ = progress.now;
  if (!begun_ || has_ended_) return;
  // What is left of the last second begins no new hour.
  pass_time(is_main ? std::min(progress.now, progress.phase_ends - Duration(1)) : progress.now);
  has_ended_ = !is_main;
}

void HourBook::on_event(const Event& event) {
  if (!begun_ || has_ended_) return;
  Hour& hour = hours_.back();
  if (event.type == EventType::fail) ++hour.failed;
  if (event.type == EventType::info) ++hour.unknown;
  if (event.type != EventType::ok) return;
  ++hour.ok;
  const std::int64_t second = (event.time - *begun_) / std::chrono::seconds(1);
  if (role_of(event.f).changes && std::exchange(served_second_, second) != second) ++hour.served;
}

void HourBook::pass_time(Time now) {
  const std::int64_t passed = std::chrono::round<std::chrono::seconds>(now - *begun_).count();
  while (true) {
    Hour& hour = hours_.back();
    const std::int64_t own = passed - (hour.number - 1) * seconds_of_an_hour;
    hour.seconds = static_cast<std::uint64_t>(std::clamp<std::int64_t>(own, 0, seconds_of_an_hour));
    hour.served = std::min(hour.served, hour.seconds);
    hour.faults = injector_->records().size() - earlier_faults_;
    if (own <= seconds_of_an_hour + 1) return;
    report_hour();
    earlier_faults_ += hour.faults;
    hours_.push_back({.number = hour.number + 1});
  }
}

void HourBook::measure() {
  hours_.back().memory_bytes = peak_memory();
  hours_.back().disk_bytes = bytes_on_disk(folder_);
}

void HourBook::report_hour() {
  measure();
  lines_ += to_json(to_value(hours_.back())) + "\n";
  if (is_quiet_) return;
  // In place of the line of progress, which is then written anew.
  fmt::print(stderr, "{}{}\n", on_terminal(stderr) ? "\r\x1b[K" : "", hour_line(hours_.back()));
  std::fflush(stderr);
}

void HourBook::write_page(const std::string& state) {
  measure();
  write_file(folder_ / "hours.html", hours_page(title_, state, hours_));
  write_file(folder_ / "hours.jsonl", lines_);
}

void HourBook::close(const std::string& state, RunRecord& record) {
  if (!begun_) return;
  report_hour();
  try {
    write_page(state);
  } catch (const EnvironmentError& error) {
    record.warnings.emplace_back(error.what());
  }
}

std::vector<std::string> HourBook::doubts() const {
  std::vector<std::string> doubts;
  for (const Hour& hour : hours_) {
    const std::string why = why_too_seldom(hour.served, hour.seconds);
    if (!why.empty()) doubts.push_back(fmt::format("in hour {} {}", hour.number, why));
  }
  return doubts;
}

std::filesystem::path TraceCutter::file_of(const std::string& node) const {
  return run_ / "nodes" / node / node_log_names.back();
}

void TraceCutter::mark() {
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

void TraceCutter::cut() {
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

void TraceCutter::close(Time until) const {
  std::map<std::string, std::int64_t> gone;
  for (const auto& [node, trace] : traces_) {
    std::error_code missing;
    if (trace.cut == 0 || std::filesystem::file_size(file_of(node), missing) < trace.cut) continue;
    gone[node] = static_cast<std::int64_t>(keep_end_of(file_of(node), trace.cut));
  }
  std::map<std::pair<std::string, std::string>, Time> due;  // the next old time of each log
  std::string kept;
  each_line({"", false, run_ / log_times_file, {{}}}, 0, [&](std::string_view line, Time) {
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
