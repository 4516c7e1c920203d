#include "campaign/suite/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <functional>
#include <numeric>

#include "campaign/suite/cell_result.hpp"
#include "experiment/exit_code.hpp"
#include "harness/errors.hpp"
#include "reports/suite/changes.hpp"
#include "runner/output.hpp"
#include "runner/subprocess_runner.hpp"

namespace faultrig {
namespace {

constexpr std::chrono::milliseconds longest_wait{200};
constexpr std::chrono::seconds to_start_and_heal{5};  // of a live run, beside its main phase
constexpr int max_refusals = 2;
constexpr int max_suite_examples = 5;  // run folders kept of cells that show the same

unsigned cores_for(const PlannedCell& cell, unsigned all) {
  return cell.backend.is_deterministic ? 1 : std::min(2u, all);
}

}  // namespace

SuiteRun::SuiteRun(SuiteFolder& folder, const std::vector<PlannedCell>& cells,
                   const SuiteRunOptions& options)
    : folder_(folder), cells_(cells), options_(options) {
  for (std::size_t i = 0; i < cells.size(); ++i) numbers_.emplace(cells[i].cell.id, i);
  if (options.deadline) worth_.emplace(cells);
  for (const auto& [id, result] : folder.finished()) {
    if (!result.page.empty()) ++examples_[problem_name(result)];
  }
}

void SuiteRun::run() {
  recover_results();
  waiting_.resize(cells_.size());
  std::iota(waiting_.rbegin(), waiting_.rend(), std::size_t{0});
  try {
    while (!waiting_.empty() || processes_.running() > 0) {
      stop_if_asked();
      if (!is_stopping_) start_what_fits();
      if (processes_.running() == 0) break;
      if (const auto ended = processes_.wait(longest_wait)) {
        Started started = std::move(started_.extract(ended->number).mapped());
        started.took = machine_time() - started.at;
        // First of all the next one, so that no core waits for what we read and write.
        stop_if_asked();
        if (!is_stopping_) start_what_fits();
        take(*ended, started);
      }
      for (auto& [number, started] : started_) {
        if (started.copy != nullptr) take_results_of(*started.copy);
      }
      if (options_.progress) options_.progress(processes_.running(), longest_running());
    }
  } catch (...) {
    // Runs heal before they end, whatever has happened to us.
    stop_all();
    while (processes_.running() > 0) processes_.wait();
    throw;
  }
}

void SuiteRun::stop_all() {
  is_stopping_ = true;
  requeue_simulations();
  for (auto& [number, started] : started_) started.is_stopped = true;
  processes_.terminate_all();
}

void SuiteRun::stop_if_asked() {
  if (is_stopping_) return;
  const bool is_late = options_.deadline && machine_time() >= *options_.deadline;
  if (is_late || options_.cancellation.is_requested()) stop_all();
}

bool SuiteRun::has_time_for(const PlannedCell& cell) const {
  if (!options_.deadline || cell.backend.is_simulated) return true;
  return machine_time() + cell.min_duration + to_start_and_heal <= *options_.deadline;
}

unsigned SuiteRun::free_cores() const {
  unsigned busy = 0;
  for (const auto& [number, started] : started_) busy += started.cores;
  return options_.cores - std::min(busy, options_.cores);
}

bool SuiteRun::fits(const PlannedCell& cell) const {
  const bool waits_for_hosts =
      cell.backend.uses_remote_hosts &&
      std::any_of(started_.begin(), started_.end(), [&](const auto& each) {
        return each.second.copy == nullptr && cells_[each.first].backend.uses_remote_hosts;
      });
  return !waits_for_hosts && cores_for(cell, options_.cores) <= free_cores();
}

bool SuiteRun::is_live_running() const {
  return std::any_of(started_.begin(), started_.end(),
                     [](const auto& each) { return each.second.is_live; });
}

void SuiteRun::start_what_fits() {
  for (std::size_t place = waiting_.size(); free_cores() > 0;) {
    if (needs_another_worker(place)) {
      start_worker();
      continue;
    }
    if (place == 0) return;
    const std::size_t number = waiting_[--place];
    const PlannedCell& cell = cells_[number];
    const bool is_wanted = !folder_.finished().contains(cell.cell.id) && has_time_for(cell);
    if (is_wanted && !fits(cell)) {
      if (is_live_running()) continue;
      requeue_simulations();  // it is next, once they have made room
      return;
    }
    const bool is_simulated = is_simulated_here(number);
    if (is_simulated && simulated_ && simulated_->next()) continue;  // those come first
    waiting_.erase(waiting_.begin() + static_cast<std::ptrdiff_t>(place));
    if (!is_wanted || !begin(number)) continue;
    if (is_simulated) {
      place = gather_simulated(number, place);
    } else {
      start(number);
    }
  }
}

PlannedCell SuiteRun::next_try(std::size_t number) const {
  PlannedCell cell = cells_[number];
  const auto tries = tries_.find(number);
  const std::uint64_t missed = tries == tries_.end() ? 0 : tries->second.missed;
  cell.seed += missed;
  return cell;
}

bool SuiteRun::begin(std::size_t number) {
  if (++tries_[number].started > 1 || !folder_.is_resumed()) return true;
  const PlannedCell cell = next_try(number);
  auto result = recover_cell_result(cell, folder_.runs_of(cell.cell.id));
  if (!result || has_more_seeds(*result, number)) return true;
  keep(std::move(*result), number);
  return false;
}

void SuiteRun::start(std::size_t number) {
  const PlannedCell cell = next_try(number);
  start_run(processes_, number, *cell.command, cell.seed, folder_.make_runs_of(cell.cell.id));
  started_[number] = {.cores = cores_for(cell, options_.cores),
                      .is_live = !cell.backend.is_simulated,
                      .at = machine_time()};
}

bool SuiteRun::is_simulated_here(std::size_t number) const {
  return cells_[number].runner != nullptr && !options_.keeps_all;
}

bool SuiteRun::needs_another_worker(std::size_t place) const {
  if (!simulated_ || copies_for_them_ >= simulated_->size()) return false;
  const auto next = simulated_->next();
  return next &&
         (place == 0 || *next < waiting_[place - 1] || is_simulated_here(waiting_[place - 1]));
}

std::size_t SuiteRun::gather_simulated(std::size_t number, std::size_t place) {
  std::vector<std::size_t> cells = {number};
  const std::size_t end = place;
  for (; place > 0 && is_simulated_here(waiting_[place - 1]); --place) {
    const std::size_t next = waiting_[place - 1];
    if (!folder_.finished().contains(cells_[next].cell.id) && begin(next)) cells.push_back(next);
  }
  const auto behind = waiting_.begin();
  waiting_.erase(behind + static_cast<std::ptrdiff_t>(place),
                 behind + static_cast<std::ptrdiff_t>(end));
  simulated_.emplace(std::move(cells), worth_ ? &*worth_ : nullptr);
  copies_for_them_ = 0;
  return place;
}

void SuiteRun::start_worker() {
  const auto copy = std::make_shared<SimulationWorker>(folder_.next_worker_stem());
  const auto cell_of = [this](std::size_t number) {
    return SimulationWorker::One{next_try(number), folder_.runs_of(cells_[number].cell.id)};
  };
  const auto is_enough = [this](std::size_t number, CellResult result) {
    if (has_more_seeds(result, number)) return true;
    assess(result, cells_[number].cell.expectation, options_.today);
    return !deserves_folder(result) ||
           !folder_.claim_example_slot(problem_name(result), max_suite_examples);
  };
  const std::size_t number = cells_.size() + copies_++;
  const auto execute = [&] { return copy->execute(*simulated_, cell_of, is_enough); };
  processes_.start_forked(
      number, [&] { return with_exit_codes(execute); }, copy->output());
  started_[number] = {.cores = 1, .at = machine_time(), .copy = copy};
  ++copies_for_them_;
}

void SuiteRun::requeue(std::size_t number) {
  waiting_.insert(std::ranges::lower_bound(waiting_, number, std::greater()), number);
}

void SuiteRun::requeue_simulations() {
  if (!simulated_) return;
  for (const std::size_t number : simulated_->take_all()) {
    --tries_[number].started;
    requeue(number);
  }
}

void SuiteRun::take(const ChildProcesses::Ended& ended, Started& started) {
  if (started.copy != nullptr) {
    handle_worker_exit(ended, started);
  } else {
    handle_cell_exit(ended.number, {ended.exit_code, started.took}, started.is_stopped);
  }
}

void SuiteRun::take_results_of(SimulationWorker& copy) {
  for (CellResult& result : copy.new_results()) {
    const std::size_t number = numbers_.at(result.id);
    take_result(std::move(result), number);
  }
}

void SuiteRun::handle_worker_exit(const ChildProcesses::Ended& ended, Started& started) {
  SimulationWorker& copy = *started.copy;
  take_results_of(copy);
  auto last = copy.unfinished();
  if (!last && ended.exit_code != 0 && !started.is_stopped) {
    // It died before it began anything, and says so by a cell that it would have taken.
    if (const auto number = simulated_->take()) last = {*number, started.took};
  }
  if (last) {
    if (!started.is_stopped) {
      const auto runs = folder_.make_runs_of(cells_[last->number].cell.id);
      std::error_code ignored;
      std::filesystem::rename(copy.output(), runs / child_output_name, ignored);
    }
    handle_cell_exit(last->number, {ended.exit_code, last->time}, started.is_stopped);
  }
  copy.remove_files();
}

void SuiteRun::recover_results() {
  for (const std::filesystem::path& file : folder_.results_left_behind()) {
    for (CellResult& result : read_worker_results(file)) {
      const auto found = numbers_.find(result.id);
      if (found == numbers_.end() || folder_.finished().contains(result.id)) continue;
      const std::size_t number = found->second;
      const std::uint64_t missed = std::stoull(result.seed) - cells_[number].seed;
      Tries& tries = tries_[number];
      // Its seed is earlier than one that we know, or none of the cell's.
      if (missed < tries.missed || missed >= cells_[number].cell.expectation.attempts) continue;
      tries.missed = missed;
      tries.started = static_cast<int>(missed) + 1;
      keep(std::move(result), number);
    }
  }
  folder_.remove_worker_files();
}

void SuiteRun::handle_cell_exit(std::size_t number, const EndedRun& ended, bool is_stopped) {
  CellResult result =
      read_cell_run(next_try(number), folder_.runs_of(cells_[number].cell.id), ended);
  // What it saw until then may be an anomaly; anything else says nothing.
  if (is_stopped && result.verdict != Validity::invalid && result.exit_code != 0) return;
  take_result(std::move(result), number);
}

void SuiteRun::take_result(CellResult result, std::size_t number) {
  if (result.exit_code != 0 && !folder_.has_disk_space()) {
    throw EnvironmentError(
        "cannot keep the runs of failing cells in", folder_.path().string(), ENOSPC,
        "free some disk space, then run the same command with --resume to continue");
  }
  if (result.exit_code == static_cast<int>(ExitCode::environment) && !is_stopping_ &&
      ++tries_[number].refused < max_refusals) {
    requeue(number);
    return;
  }
  keep(std::move(result), number);
}

bool SuiteRun::has_more_seeds(const CellResult& result, std::size_t number) const {
  const Expectation& expected = cells_[number].cell.expectation;
  const bool is_valid = result.verdict == Validity::valid && result.exit_code == 0;
  return expected.is_anomaly && (is_valid || misses_plan_expectation(result)) &&
         tries_.at(number).missed + 1 < expected.attempts;
}

bool SuiteRun::deserves_folder(const CellResult& result) const {
  if (options_.keeps_all) return true;
  const auto examples = examples_.find(problem_name(result));
  return !is_passing_status(result.status) &&
         (examples == examples_.end() || examples->second < max_suite_examples);
}

void SuiteRun::keep(CellResult result, std::size_t number) {
  if (has_more_seeds(result, number)) {
    ++tries_[number].missed;
    requeue(number);
    return;
  }
  const Cell& cell = cells_[number].cell;
  result.tries = tries_[number].started;
  assess(result, cell.expectation, options_.today);
  const std::filesystem::path runs = folder_.runs_of(cell.id);
  std::error_code none;
  // A copy leaves no folder where others have kept enough that show the same.
  const bool is_kept = deserves_folder(result) && std::filesystem::exists(runs, none);
  if (is_kept) ++examples_[problem_name(result)];
  if (is_passing_status(result.status) || !is_kept) result.story.clear();
  if (is_kept) {
    const auto run = latest_run(runs);
    const auto page = run.empty() ? runs / child_output_name : run / "report.html";
    result.page = page.lexically_relative(folder_.path()).string();
  }
  folder_.add(result);
  if (options_.on_result) options_.on_result(result);
  if (!is_kept) std::filesystem::remove_all(runs, none);
}

std::string SuiteRun::longest_running() const {
  const auto oldest =
      std::min_element(started_.begin(), started_.end(),
                       [](const auto& a, const auto& b) { return a.second.at < b.second.at; });
  if (oldest == started_.end()) return "";
  if (oldest->second.copy == nullptr) return cells_[oldest->first].cell.id;
  const auto at = oldest->second.copy->unfinished();
  return at ? cells_[at->number].cell.id : "";
}

}  // namespace faultrig
