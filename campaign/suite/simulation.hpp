// Runs the simulated cells of a suite in forked workers (ChildProcesses), which inherit the loaded
// and resolved plans.
//
// A cell costs no more than a run of a campaign, because its result is just a line in its worker's
// file. If a run folder is wanted, it is written before that line. Forking costs as much as several
// small runs, mostly in page faults, so each worker takes cells until none is left.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "campaign/shared_memory.hpp"
#include "campaign/suite/cell.hpp"
#include "campaign/suite/suite.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// Estimates how useful another seed of each simulated combination would be. A combination whose
// recent runs added no coverage (campaign/search/behaviour.hpp) can wait. The state is shared with
// the workers. Cost: a megabyte, with one bit per feature; features that collide count as one.
class SeedPriorities {
 public:
  static constexpr std::size_t ranks = 3;

  // Cells are identified by their index in `cells`, which is borrowed. Throws EnvironmentError.
  explicit SeedPriorities(const std::vector<PlannedCell>& cells);

  // Records the coverage features of a cell's run.
  void note(std::size_t cell, const std::vector<std::uint32_t>& behaviour) const;
  // Returns a cell's priority from the last eight runs of its combination: 0 if at least half added
  // coverage or the cell comes first anyway, 1 if some did, and 2 if none did.
  std::size_t rank_of(std::size_t cell) const;

 private:
  struct Shared {
    std::array<std::atomic<std::uint64_t>, std::size_t{1} << 17> seen;
    // For each combination, a bit for each recent run that added no coverage.
    std::array<std::atomic<std::uint8_t>, max_cells> dull;
  };
  const std::vector<PlannedCell>& cells_;
  std::vector<std::size_t> combinations_;  // by cell
  ForkSharedValue<Shared> shared_;
};

// A queue of cell numbers that all workers share. Each cell is taken once: in order or, if
// priorities are known, in one pass for each rank.
class SimulatedCellQueue {
 public:
  // `worth` is borrowed and may be nullptr. Throws EnvironmentError if shared memory is
  // unavailable.
  SimulatedCellQueue(std::vector<std::size_t> numbers, const SeedPriorities* worth);

  std::size_t size() const { return numbers_.size(); }
  // Returns the priorities by which cells are taken, or nullptr if they are taken in order.
  const SeedPriorities* worth() const { return worth_; }
  // Peeks at the cell that `take` would consider next. In later passes it returns the last cell,
  // and after all passes nothing.
  std::optional<std::size_t> next() const;
  // Claims the next cell, or returns nothing if none is left.
  std::optional<std::size_t> take() const;
  // Claims all remaining cells.
  std::vector<std::size_t> take_all() const;

 private:
  struct Shared {
    std::atomic<std::size_t> looked{0};  // positions visited in all passes; may overshoot the end
  };
  struct Claims {
    std::array<std::atomic<bool>, max_cells> is_taken;  // by position in `numbers_`
  };
  // Returns the number of positions to visit in all passes together.
  std::size_t places() const { return size() * (claims_ ? SeedPriorities::ranks : 1); }

  std::vector<std::size_t> numbers_;
  const SeedPriorities* worth_;
  ForkSharedValue<Shared> shared_;
  std::optional<ForkSharedValue<Claims>> claims_;  // set only if there are several passes
};

// A forked worker that simulates cells. Both the parent and the child use this object.
class SimulationWorker {
 public:
  struct One {
    PlannedCell cell;            // with a runner
    std::filesystem::path runs;  // where its run folder goes, if it gets one
  };
  using CellOf = std::function<One(std::size_t number)>;
  // Returns whether the result suffices, so that no run folder has to be written.
  using IsEnough = std::function<bool(std::size_t number, const CellResult&)>;
  struct Unfinished {
    std::size_t number = 0;
    std::chrono::nanoseconds time{};  // since it was begun
  };

  // It writes results to `stem`.jsonl and prints to `stem`.txt. Throws EnvironmentError.
  explicit SimulationWorker(const std::filesystem::path& stem);

  // Runs cells until the queue is empty; call it in the child. If a cell produces no result, it
  // stops early and returns the exit code that `faultrig run` would have had.
  ExitCode execute(const SimulatedCellQueue& cells, const CellOf& cell_of,
                   const IsEnough& is_enough) const;

  // Returns the file that receives what the worker prints. This and the methods below are for the
  // parent process.
  const std::filesystem::path& output() const { return output_; }
  // Returns the results that were written since the last call, in order.
  std::vector<CellResult> new_results();
  // Returns the cell that has started but whose result `new_results` has not returned, if any.
  std::optional<Unfinished> unfinished() const;
  void remove_files() const;

 private:
  struct Shared {
    std::atomic<std::size_t> at{0};  // the cell that was started last
    std::atomic<std::int64_t> since{0};
    std::atomic<std::size_t> begun{0};
  };
  std::filesystem::path results_, output_;
  std::uint64_t read_ = 0;  // bytes of results_
  std::string cut_off_;     // the last line, as far as it is written
  std::size_t given_ = 0;
  ForkSharedValue<Shared> shared_;
};

// Reads a worker's result file, ignoring an incomplete last line.
std::vector<CellResult> read_worker_results(const std::filesystem::path& file);

}  // namespace faultrig
