// Runs the cells of a suite, as many at a time as the host can handle, and keeps their results.
//
// A live cell counts for two cores, a simulated one for one: nodes that wait for a processor look
// like nodes that fail. Where a live cell is next and has no room, cells that would take its place
// wait; beside a running one, simulations fill what is left. Hosts reached by ssh serve one cell.
// Simulated cells share processes, one a core (simulation.hpp).
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "campaign/suite/cell.hpp"
#include "campaign/suite/cell_result.hpp"
#include "campaign/suite/folder.hpp"
#include "campaign/suite/simulation.hpp"
#include "runner/child_processes.hpp"

namespace faultrig {

struct SuiteRunOptions {
  unsigned cores = 1;
  // By machine_time(): when what still runs is asked to end, and counts as not run.
  std::optional<std::chrono::nanoseconds> deadline;
  bool keeps_all = false;  // run folders of cells that passed as well
  std::string today;
  Cancellation cancellation;
  // Both may be empty. `progress` is called now and then, with the cell that has run the longest.
  std::function<void(const CellResult&)> on_result;
  std::function<void(std::size_t running, const std::string& longest)> progress;
};

class SuiteRun {
 public:
  // Cells are started in this order. All must outlive this.
  SuiteRun(SuiteFolder& folder, const std::vector<PlannedCell>& cells,
           const SuiteRunOptions& options);
  // To the end of all cells, of the budget, or an interruption. What has no result in the folder
  // then was not run. Throws EnvironmentError where results cannot be kept.
  void run();

 private:
  struct Started {
    unsigned cores = 0;
    bool is_live = false;
    bool is_stopped = false;  // we asked it to end
    std::chrono::nanoseconds at{};
    std::chrono::nanoseconds took{};            // once it has ended
    std::shared_ptr<SimulatingCopy> copy = {};  // of a process that simulates
  };

  // What came of a cell so far.
  struct Tries {
    int started = 0;
    int refused = 0;           // by the machine
    std::uint64_t missed = 0;  // seeds that did not show the anomaly
  };

  // Results that a killed suite had not written into its journal.
  void take_left_behind();
  void start_what_fits();
  bool has_time_for(const PlannedCell& cell) const;
  unsigned free_cores() const;
  bool fits(const PlannedCell& cell) const;
  bool is_live_running() const;
  PlannedCell next_try(std::size_t number) const;
  // False when a killed suite had finished it.
  bool begin(std::size_t number);
  void start(std::size_t number);
  bool is_simulated_here(std::size_t number) const;
  // Whether another copy should take of simulated_ before the cell at waiting_[place - 1] starts.
  bool has_work_for_copy(std::size_t place) const;
  // Takes that cell, which has begun, and simulated ones behind it out of waiting_; returns the
  // place behind them.
  std::size_t gather_simulated(std::size_t number, std::size_t place);
  void start_copy();
  void wait_again(std::size_t number);
  void take(const ChildProcesses::Ended& ended, Started& started);
  void take_copy(const ChildProcesses::Ended& ended, Started& started);
  void take_results_of(SimulatingCopy& copy);
  void take_cell(std::size_t number, const EndedRun& ended, bool is_stopped);
  // The run came to its end.
  void take_result(CellResult result, std::size_t number);
  void keep(CellResult result, std::size_t number);
  // Whether it missed an anomaly that another seed may show.
  bool has_more_seeds(const CellResult& result, std::size_t number) const;
  // The result is assessed.
  bool deserves_folder(const CellResult& result) const;
  void stop_if_asked();
  void stop_all();
  // Copies end after the cells that they are at.
  void call_back_simulations();
  std::string longest_running() const;

  SuiteFolder& folder_;
  const std::vector<PlannedCell>& cells_;
  const SuiteRunOptions& options_;
  ChildProcesses processes_;
  std::map<std::string_view, std::size_t> numbers_;  // by id
  std::vector<std::size_t> waiting_;                 // the next one last
  std::optional<SeedWorth> worth_;           // where a budget may end before all cells are run
  std::optional<SimulatedCells> simulated_;  // begun, and waiting for a copy to take them
  std::size_t copies_for_them_ = 0;
  std::size_t copies_ = 0;
  std::map<std::size_t, Started> started_;  // by cell; copies have the numbers behind them
  std::map<std::size_t, Tries> tries_;
  std::map<std::string, int> examples_;  // kept run folders, by what they show
  bool is_stopping_ = false;
};

}  // namespace faultrig
