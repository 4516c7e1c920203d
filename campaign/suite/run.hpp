// Runs the cells of a suite, as many at a time as the host can handle, and keeps their results.
//
// A live cell counts as two cores and a simulated one as one, because nodes that wait for a
// processor look like failed nodes. If the next cell is live and does not fit, the cells that would
// take its cores wait. While it runs, simulations use the remaining cores. Hosts reached by ssh run
// one cell at a time. Simulated cells share forked workers, one per core (simulation.hpp).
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
  // The `machine_time` at which running cells are stopped and counted as not run.
  std::optional<std::chrono::nanoseconds> deadline;
  bool keeps_all = false;  // also keep the run folders of cells that passed
  std::string today;       // the date for quarantines: "2027-03-01"
  Cancellation cancellation;
  // Both may be empty. `progress` is called now and then, with the cell that has run the longest.
  std::function<void(const CellResult&)> on_result;
  std::function<void(std::size_t running, const std::string& longest)> progress;
};

class SuiteRun {
 public:
  // Cells start in the given order. All arguments must outlive this object.
  SuiteRun(SuiteFolder& folder, const std::vector<PlannedCell>& cells,
           const SuiteRunOptions& options);
  // Runs until all cells are done, the budget ends or it is interrupted. A cell without a result in
  // the folder has then not run. Throws EnvironmentError if results cannot be written.
  void run();

 private:
  // A child process that runs one cell, or a simulation worker.
  struct Started {
    unsigned cores = 0;
    bool is_live = false;
    bool is_stopped = false;  // we asked it to end
    std::chrono::nanoseconds at{};
    std::chrono::nanoseconds took{};              // once it has ended
    std::shared_ptr<SimulationWorker> copy = {};  // null unless it is a simulation worker
  };

  // The attempts at one cell so far.
  struct Tries {
    int started = 0;
    int refused = 0;           // attempts that ended in an environment error
    std::uint64_t missed = 0;  // seeds that did not show the expected anomaly
  };

  // Recovers the results that a killed suite had not yet written to its journal.
  void recover_results();
  // Starts waiting cells and simulation workers while cores are free. It drops the cells that have
  // a result already or cannot finish before the deadline.
  void start_what_fits();
  // Returns whether the cell can finish before the suite's deadline. Always true for a simulation.
  bool has_time_for(const PlannedCell& cell) const;
  unsigned free_cores() const;
  // Returns whether the cores that the cell needs are free, and the remote hosts if it uses them.
  bool fits(const PlannedCell& cell) const;
  bool is_live_running() const;
  // Returns the cell with its seed advanced past those that missed the expected anomaly.
  PlannedCell next_try(std::size_t number) const;
  // Counts an attempt at the cell, and returns whether it must run. If it had finished before the
  // suite was resumed, records that result and returns false.
  bool begin(std::size_t number);
  // Launches the cell's `faultrig run` as a child process.
  void start(std::size_t number);
  // Returns whether a forked worker runs the cell, rather than a command of its own.
  bool is_simulated_here(std::size_t number) const;
  // Returns whether to start another worker for `simulated_` before the cell `waiting_[place - 1]`.
  bool needs_another_worker(std::size_t place) const;
  // Fills `simulated_` with cell `number`, which has begun, and the simulated cells that follow it
  // in `waiting_`. Returns the position in `waiting_` from which to continue.
  std::size_t gather_simulated(std::size_t number, std::size_t place);
  // Forks a process that runs simulated cells from the shared queue until it is empty.
  void start_worker();
  void requeue(std::size_t number);
  // Handles the exit of a child, which is a worker or a single cell's process.
  void take(const ChildProcesses::Ended& ended, Started& started);
  // Collects the last results of a simulation worker and removes its files. If it died, the exit is
  // attributed to the cell that it was running, or else to the next one in the queue.
  void handle_worker_exit(const ChildProcesses::Ended& ended, Started& started);
  // Reads the results that the worker has written since the last call, and passes each to
  // `take_result`.
  void take_results_of(SimulationWorker& copy);
  // Reads the cell's result from its run folder and passes it to `take_result`. A run that the
  // suite stopped is discarded, unless it is invalid or exited with 0.
  void handle_cell_exit(std::size_t number, const EndedRun& ended, bool is_stopped);
  // Passes a result to `keep`, or retries the cell after an environment error. Throws
  // EnvironmentError if the run failed and the disk is full.
  void take_result(CellResult result, std::size_t number);
  // Requeues the cell if `has_more_seeds`. Otherwise assesses the result, adds it to the journal,
  // and removes the run folder unless it is wanted.
  void keep(CellResult result, std::size_t number);
  // Returns whether the cell missed an expected anomaly and has seeds left to try.
  bool has_more_seeds(const CellResult& result, std::size_t number) const;
  // Returns whether to keep the run folder. Requires that `assess` was called on the result.
  bool deserves_folder(const CellResult& result) const;
  // Calls `stop_all` after a cancellation or once the deadline has passed.
  void stop_if_asked();
  // Stops starting cells, and sends SIGTERM to all child processes without waiting for them.
  void stop_all();
  // Moves unclaimed simulated cells back to `waiting_`, so workers exit after their current cell.
  void requeue_simulations();
  // Returns the id of the cell that the oldest child process is running, or "" if there is none.
  std::string longest_running() const;

  SuiteFolder& folder_;
  const std::vector<PlannedCell>& cells_;
  const SuiteRunOptions& options_;
  ChildProcesses processes_;
  std::map<std::string_view, std::size_t> numbers_;  // each cell's index in `cells_`, by id
  std::vector<std::size_t> waiting_;     // cells that have not started; the next one is last
  std::optional<SeedPriorities> worth_;  // set if the budget may end before all cells have run
  std::optional<SimulatedCellQueue> simulated_;  // the queue from which workers take cells
  std::size_t copies_for_them_ = 0;              // workers started for the current queue
  std::size_t copies_ = 0;
  std::map<std::size_t, Started> started_;  // by cell index; workers have higher numbers
  std::map<std::size_t, Tries> tries_;
  std::map<std::string, int> examples_;  // the number of kept run folders for each problem
  bool is_stopping_ = false;
};

}  // namespace faultrig
