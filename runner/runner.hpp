// A runner executes a plan on one backend, possibly from a saved moment of an earlier run, and
// returns the result. Seeds, attempts, searches, shrinking, branching, suites and grading use
// nothing else, so a backend that implements this interface gets all of them.
#pragma once

#include <any>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "experiment/run_folder.hpp"
#include "harness/backend_traits.hpp"
#include "runner/experiment.hpp"
#include "runner/interruption.hpp"
#include "runner/run_reports.hpp"
#include "runner/stored_run.hpp"

namespace faultrig {

// The beginning of an earlier run, which a new run shares. A backend that can recompute it from
// the plan alone, as a simulation does, has no request log and ignores this.
struct SharedPast {
  std::vector<std::string> request_log = {};  // Trial::request_log of the earlier run
  Time until{};
  bool is_required = false;  // else the run starts afresh if that moment cannot be restored
};

struct Trial;

// Describes one run for a Runner to make.
struct RunRequest {
  std::uint64_t seed = 0;
  std::optional<RunPlan> plan = {};  // complete; replaces the plan of the runner's experiment
  SharedPast past = {};
  // A stored run gets a run folder with its reports, and prints its progress and its verdict.
  bool is_stored = false;

  // These are borrowed and may be empty. A backend that cannot call them during the run calls them
  // afterwards.
  sim::RunListener* listener = nullptr;
  std::function<void(const TraceEvent&)> on_trace = {};
  sim::Chooser* chooser = nullptr;  // picks the order of steps; only in a simulation

  // Is called with a stored run after it is checked and before it is reported.
  std::function<void(Trial&)> before_report = {};
  // For a control run, the folder of the run that it verifies. It is stored in a subfolder of that,
  // and its verdict is not printed.
  std::filesystem::path control_of = {};
  // Once a run in a child process has had its planned duration, it ends early only if this is
  // requested too. It may be waiting for a system that will never recover.
  std::optional<Cancellation> overtime = {};
  // A run in a child process is cancelled as soon as this returns true for RunRecord::symptom.
  std::function<bool(const std::string&)> is_known_symptom = {};
};

// One run that has ended.
struct Trial {
  RunRequest request;
  RunResult result = {};
  JudgedRun run = {};  // a run in a VM has only its record and its history here
  // What a cancelled run has recorded is checked too, unless the run was in a VM.
  bool was_cancelled = false;
  std::filesystem::path folder = {};          // empty if the run has left no files
  std::vector<std::string> request_log = {};  // all requests that its VM received; see SharedPast
  std::any backend_state = {};                // for Runner::keep
  std::vector<Finding> unconfirmed = {};      // findings that control runs removed from `result`
  bool had_known_symptom = false;             // `is_known_symptom` cancelled it
  Duration elapsed{};                         // in real time; only known for a child process
  // Says what a control run proved that this run could not. If set, it is printed in place of this
  // run's report, so that the only verdict on the terminal is the final one.
  std::string proved_by_control = {};
};

class Runner {
 public:
  Runner(Experiment experiment, OutputOptions output)
      : experiment_(std::move(experiment)), output_(std::move(output)) {}
  virtual ~Runner() = default;
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  const Experiment& experiment() const { return experiment_; }
  const OutputOptions& output() const { return output_; }
  void set_runs_folder(std::string folder) { output_.runs_folder = std::move(folder); }

  virtual BackendTraits traits() const { return traits_of(experiment_.plan.backend); }
  // Returns how many runs to make at once unless the user says otherwise.
  virtual unsigned default_threads() const { return experiment_.plan.check_threads; }

  // Calls `body` in a process that is set up for this backend's runs, which may be a child process.
  virtual ExitCode host(const std::function<ExitCode()>& body) { return body(); }
  // Is called before many runs that differ only in their seeds, which may share some work.
  virtual void prepare_for_seeds(const Cancellation&) {}

  // Makes one run and checks it. A deterministic backend and subprocess_runner.hpp allow concurrent
  // calls, unless the runs are stored.
  virtual Trial run(const RunRequest& request, const Cancellation& cancellation) = 0;
  // Turns a run that was not stored into a stored one. By default it is run again.
  virtual Trial keep(const Trial& trial);
  // Reports a run that has not been reported yet, as a stored run is: it is kept and printed, and
  // the files of --junit and --html describe it.
  virtual Trial present(const Trial& trial);
  // Returns the Trial of the stored run that this runner was created for, by default by running it
  // again. With `must_repeat`, throws if that run cannot be reproduced here.
  virtual Trial restore(const StoredRun& stored, bool must_repeat,
                        const Cancellation& cancellation);

 protected:
  // Returns the plan for the request, with its seed set and its varied options drawn.
  RunPlan plan_for(const RunRequest& request) const;
  // The command that repeats a run whose files are in `folder`. Empty if there is none.
  std::string repeat_command(const RunRequest& request, const std::string& folder) const;
  // Like `present`, for a run whose folder is already complete. Prints `text`, and points the
  // symlink `latest` at the folder.
  void present_folder(const Trial& trial, const std::string& text,
                      const std::filesystem::path& latest) const;

  Experiment experiment_;
  OutputOptions output_;
};

// A runner whose runs are driven and checked by this process. It makes the run folder, writes the
// reports and computes the result; a backend only executes the plan.
class InProcessRunner : public Runner {
 public:
  using Runner::Runner;
  Trial run(const RunRequest& request, const Cancellation& cancellation) final;

 protected:
  // Executes and checks the run. `folder` gets the plan, the history and the nodes' logs, and is
  // null unless the run is stored.
  virtual JudgedRun execute(const RunRequest& request, const RunFolder* folder,
                            const Cancellation& cancellation) = 0;
};

// Creates the runner for the plan's backend. `runs_at_once` is the minimum number of concurrent
// runs that must fit on this host, or 0 if all runs are stored. Throws EnvironmentError if they do
// not fit.
std::unique_ptr<Runner> make_runner(Experiment experiment, OutputOptions output,
                                    int runs_at_once = 0);
// A runner for the plan of a stored run. Throws UsageError if its backend is not deterministic.
std::unique_ptr<Runner> make_runner(const StoredRun& stored, OutputOptions output);

}  // namespace faultrig
