#include "runner/long_run/long_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include "checkers/invariants/shown.hpp"
#include "experiment/checked_run.hpp"
#include "harness/store.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_doubts = 5;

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
    if (now >= *begun_ + plan_.keep_last) begin_pruning(now);
  } else if (sifting_.wait_for(Duration{}) == std::future_status::ready) {
    apply_pruning(sifting_.get());
    hours_.write_page(state());
  }
}

// Only what the last look has seen may go, so that whatever this one finds has its surroundings.
void LongRun::begin_pruning(Time now) {
  const Time before = *std::exchange(begun_, now);
  traces_.mark();
  std::error_code missing;  // then reading says so
  const std::uintmax_t bytes = std::filesystem::file_size(history_, missing);
  sifting_ = std::async(std::launch::async, [this, before, bytes] {
    const std::string text = read_file(history_);
    PruneResult sifted = check_and_prune(std::string_view(text).substr(0, bytes), workload_, before,
                                         budget_of(plan_));
    if (sifted.dropped > 0) write_file(sifted_, std::exchange(sifted.text, {}));
    return sifted;
  });
}

void LongRun::apply_pruning(PruneResult sifted) {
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
  dropped_.until = sifted.complete_from;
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

}  // namespace faultrig
