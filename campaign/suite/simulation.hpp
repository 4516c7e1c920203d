// Simulated cells of a suite, executed in copies of the suite's process (ChildProcesses), which
// have loaded and understood everything already.
//
// A cell costs what it costs in a campaign: its result is a line in a file of its copy. Where
// somebody wants the run folder of `faultrig run`, that is there first. A copy costs as much as
// several small runs, most of it for memory that it touches first, so each takes cells until none
// is left.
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

// What another seed of each simulated combination is worth, by what its last runs have shown: one
// whose runs show no new behaviour any more (campaign/search/behaviour.hpp) can wait.
//
// Shared with the copies that simulate. Cost: a megabyte, and a bit a feature; features that share
// a bit count as one.

class SeedWorth {
 public:
  static constexpr std::size_t ranks = 3;

  // Cells are known by their places in this list, which is borrowed. Throws EnvironmentError.
  explicit SeedWorth(const std::vector<PlannedCell>& cells);

  void note(std::size_t cell, const std::vector<std::uint32_t>& behaviour) const;
  // The rank by the last eight runs of its combination. 0: half or more showed something new, or
  // the cell is to come first anyway; 1: some did; 2: none did.
  std::size_t rank_of(std::size_t cell) const;

 private:
  struct Shared {
    std::array<std::atomic<std::uint64_t>, std::size_t{1} << 17> seen;
    std::array<std::atomic<std::uint8_t>, max_cells> dull;  // by combination: a bit a run
  };
  const std::vector<PlannedCell>& cells_;
  std::vector<std::size_t> combinations_;  // by cell
  SharedWithCopies<Shared> shared_;
};

// Cells by the caller's numbers, from which all copies take. Each is taken once: in their order,
// or, where their worth is known, in one pass through them for each of its ranks.
class SimulatedCells {
 public:
  // `worth` is borrowed and may be nullptr. Throws EnvironmentError where there is no memory to
  // share.
  SimulatedCells(std::vector<std::size_t> numbers, const SeedWorth* worth);

  std::size_t size() const { return numbers_.size(); }
  const SeedWorth* worth() const { return worth_; }
  // Where take() goes on, if nobody comes first; the last cell in later passes; nothing behind
  // them.
  std::optional<std::size_t> next() const;
  std::optional<std::size_t> take() const;
  // All that are left.
  std::vector<std::size_t> take_all() const;

 private:
  struct Shared {
    std::atomic<std::size_t> looked{0};  // at so many places in all passes, or more
  };
  struct Claims {
    std::array<std::atomic<bool>, max_cells> is_taken;  // by place
  };
  std::size_t places() const { return size() * (claims_ ? SeedWorth::ranks : 1); }

  std::vector<std::size_t> numbers_;
  const SeedWorth* worth_;
  SharedWithCopies<Shared> shared_;
  std::optional<SharedWithCopies<Claims>> claims_;  // with several passes
};

// One copy, as both sides see it.
class SimulatingCopy {
 public:
  struct One {
    PlannedCell cell;            // with a runner
    std::filesystem::path runs;  // where its run folder goes, if it gets one
  };
  using CellOf = std::function<One(std::size_t number)>;
  // Whether the result is all that anybody wants of a run.
  using IsEnough = std::function<bool(std::size_t number, const CellResult&)>;
  struct Unfinished {
    std::size_t number = 0;
    std::chrono::nanoseconds time{};  // since it was begun
  };

  // It writes results to `stem`.jsonl and prints to `stem`.txt. Throws EnvironmentError.
  explicit SimulatingCopy(const std::filesystem::path& stem);

  // In the copy. Ends early with a cell that leaves no result, and then with the exit code of its
  // `faultrig run`.
  ExitCode execute(const SimulatedCells& cells, const CellOf& cell_of,
                   const IsEnough& is_enough) const;

  // For the process that made the copy.
  const std::filesystem::path& output() const { return output_; }
  // In the order in which they came, each once.
  std::vector<CellResult> new_results();
  // The cell that has begun and has left no result that new_results() gave.
  std::optional<Unfinished> unfinished() const;
  void remove_files() const;

 private:
  struct Shared {
    std::atomic<std::size_t> at{0};  // the last that was begun
    std::atomic<std::int64_t> since{0};
    std::atomic<std::size_t> begun{0};
  };
  std::filesystem::path results_, output_;
  std::uint64_t read_ = 0;  // bytes of results_
  std::string cut_off_;     // the last line, as far as it is written
  std::size_t given_ = 0;
  SharedWithCopies<Shared> shared_;
};

// The results in such a file, without a line that was cut off.
std::vector<CellResult> results_of_copy(const std::filesystem::path& file);

}  // namespace faultrig
