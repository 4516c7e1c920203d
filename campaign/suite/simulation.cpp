#include "campaign/suite/simulation.hpp"

#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <iterator>
#include <map>
#include <string>
#include <system_error>

#include "campaign/search/behaviour.hpp"
#include "campaign/seeds.hpp"
#include "campaign/suite/cell_result.hpp"
#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/random.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"
#include "reports/suite/json.hpp"
#include "runner/interruption.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// A signal cuts the run short, and what it has recorded is checked.
Trial simulate_until_signal(Runner& runner, const RunRequest& request) {
  const Interruption interruption;
  Trial trial = runner.run(request, interruption.cancellation());
  if (trial.was_cancelled) ignore_goals(trial.result);
  return trial;
}

// Gives the result, after the folder of `faultrig run` where it is wanted. For that the run is made
// again, the same: it holds the traces of the nodes, and keeping them makes every run a third
// longer. One that was cut short before an anomaly has no result, and `code` says why.
std::optional<CellResult> run_one(const SimulationWorker::One& one,
                                  const std::function<bool(const CellResult&)>& is_enough,
                                  std::vector<std::uint32_t>* behaviour, ExitCode& code) {
  Runner& runner = *one.cell.runner;
  CoverageRecorder notes;
  const Trial trial = simulate_until_signal(
      runner, {.seed = one.cell.seed, .listener = behaviour != nullptr ? &notes : nullptr});
  const bool is_invalid = trial.result.validity == Validity::invalid;
  if (trial.was_cancelled) code = ExitCode::interrupted;
  if (trial.was_cancelled && !is_invalid) return std::nullopt;
  if (behaviour != nullptr) *behaviour = coverage_features(notes.take(), trial.run.record.faults);
  CellResult first = cell_result_of(one.cell, trial);
  if (trial.was_cancelled || is_enough(first)) return first;
  runner.set_runs_folder(one.runs.string());
  code = run_attempts(runner, one.cell.seed);
  std::optional<CellResult> result = recover_cell_result(one.cell, one.runs);
  // The second run may have been stopped before it got as far as the anomaly.
  if (is_invalid && code == ExitCode::interrupted) return first;
  // The folder is that of the last attempt, and an earlier one may have ended worse.
  if (result && result->exit_code == 0) result->exit_code = static_cast<int>(code);
  return result;
}

// What a run gave back is kept for the next one: asking the kernel again costs a tenth of a run.
void keep_memory() {
  constexpr int most = 1 << 30, largest_piece = 32 << 20;
  ::mallopt(M_TRIM_THRESHOLD, most);
  ::mallopt(M_MMAP_THRESHOLD, largest_piece);
}

// What a copy printed is of interest where a cell ends it.
void forget_output() {
  std::fflush(stdout);
  if (::lseek(STDERR_FILENO, 0, SEEK_END) > 0 && ::ftruncate(STDERR_FILENO, 0) != 0) {
    throw EnvironmentError("cannot empty", "the output of a simulation", errno);
  }
}

// Takes the whole lines out of `text`. One that is none was cut off by a full disk or a death.
std::vector<CellResult> results_in(std::string& text, const fs::path& file) {
  std::vector<CellResult> results;
  const std::size_t end = text.rfind('\n') + 1;
  for_each_json_line(std::string_view(text).substr(0, end), [&](const Value& line) {
    results.push_back(cell_result_from(line, file.string()));
  });
  text.erase(0, end);
  return results;
}

}  // namespace

SimulatedCellQueue::SimulatedCellQueue(std::vector<std::size_t> numbers,
                                       const SeedPriorities* worth)
    : numbers_(std::move(numbers)), worth_(size() <= max_cells ? worth : nullptr) {
  if (worth_ != nullptr) claims_.emplace();
}

std::optional<std::size_t> SimulatedCellQueue::next() const {
  const std::size_t looked = shared_->looked;
  return looked < places() ? std::optional(numbers_[std::min(looked, size() - 1)]) : std::nullopt;
}

std::optional<std::size_t> SimulatedCellQueue::take() const {
  for (std::size_t looked = 0; (looked = shared_->looked++) < places();) {
    const std::size_t place = looked % size();
    if (!claims_) return numbers_[place];
    if (worth_->rank_of(numbers_[place]) > looked / size()) continue;
    if (!(*claims_)->is_taken[place].exchange(true)) return numbers_[place];
  }
  return std::nullopt;
}

std::vector<std::size_t> SimulatedCellQueue::take_all() const {
  const std::size_t looked = shared_->looked.exchange(places());
  std::vector<std::size_t> left;
  for (std::size_t place = claims_ ? 0 : looked; place < size(); ++place) {
    if (!claims_ || !(*claims_)->is_taken[place].exchange(true)) left.push_back(numbers_[place]);
  }
  return left;
}

SimulationWorker::SimulationWorker(const fs::path& stem)
    : results_(stem.string() + ".jsonl"), output_(stem.string() + ".txt") {
  write_file(results_, "");
}

ExitCode SimulationWorker::execute(const SimulatedCellQueue& cells, const CellOf& cell_of,
                                   const IsEnough& is_enough) const {
  keep_memory();
  std::signal(SIGXFSZ, SIG_IGN);  // a file size limit is then reported like a full disk
  LineFile results(results_);
  const pid_t suite = ::getppid();
  while (::getppid() == suite) {
    const std::optional<std::size_t> number = cells.take();
    if (!number) break;
    const std::chrono::nanoseconds begun = machine_time();
    shared_->at = *number;
    shared_->since = begun.count();
    ++shared_->begun;
    forget_output();
    ExitCode code = ExitCode::valid;
    const auto is_enough_of_it = [&](const CellResult& one) { return is_enough(*number, one); };
    const SeedPriorities* const worth = cells.worth();
    std::vector<std::uint32_t> behaviour;
    auto result =
        run_one(cell_of(*number), is_enough_of_it, worth != nullptr ? &behaviour : nullptr, code);
    if (worth != nullptr) worth->note(*number, behaviour);
    // If the suite was killed, --resume makes the whole run, which may show more.
    if (!result || (code == ExitCode::interrupted && ::getppid() != suite)) return code;
    result->seconds = std::chrono::duration<double>(machine_time() - begun).count();
    results.append(to_json(to_value(*result)));
  }
  return ExitCode::valid;
}

std::vector<CellResult> SimulationWorker::new_results() {
  std::vector<CellResult> results;
  for (std::string more; !(more = read_from(results_, read_)).empty();) {
    cut_off_ += more;
    std::ranges::move(results_in(cut_off_, results_), std::back_inserter(results));
  }
  given_ += results.size();
  return results;
}

std::optional<SimulationWorker::Unfinished> SimulationWorker::unfinished() const {
  if (shared_->begun <= given_) return std::nullopt;
  return Unfinished{shared_->at, machine_time() - std::chrono::nanoseconds(shared_->since)};
}

void SimulationWorker::remove_files() const {
  std::error_code ignored;
  fs::remove(results_, ignored);
  fs::remove(output_, ignored);
}

std::vector<CellResult> read_worker_results(const fs::path& file) {
  std::string text = read_file(file);
  return results_in(text, file);
}

SeedPriorities::SeedPriorities(const std::vector<PlannedCell>& cells) : cells_(cells) {
  std::map<std::string, std::size_t> known;
  for (const PlannedCell& cell : cells) {
    const std::size_t next = known.size() % max_cells;
    combinations_.push_back(known.try_emplace(id_of(cell.cell, ""), next).first->second);
  }
}

void SeedPriorities::note(std::size_t cell, const std::vector<std::uint32_t>& behaviour) const {
  const std::size_t combination = combinations_[cell];
  bool is_new = false;
  for (const std::uint32_t feature : behaviour) {
    const std::uint64_t hash = mix64(std::uint64_t{combination} << 32 | feature);
    const std::uint64_t bit = std::uint64_t{1} << (hash % 64);
    if ((shared_->seen[hash / 64 % shared_->seen.size()].fetch_or(bit) & bit) == 0) is_new = true;
  }
  // When two copies come at once, one may not count.
  std::atomic<std::uint8_t>& dull = shared_->dull[combination];
  dull = static_cast<std::uint8_t>(dull << 1 | (is_new ? 0 : 1));
}

std::size_t SeedPriorities::rank_of(std::size_t cell) const {
  const int dull = std::popcount(shared_->dull[combinations_[cell]].load());
  if (cells_[cell].cell.comes_first || dull <= 4) return 0;
  return dull < 8 ? 1 : 2;
}

}  // namespace faultrig
