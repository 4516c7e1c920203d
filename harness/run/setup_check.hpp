// Checks that the user's setup works before a live run injects its first fault.
//
// It watches the workload's own requests and sends none, so scripted plans keep their operations.
// Random faults wait until each kind of request has worked and a read has returned something that
// was written. A kind that is always rejected, or a worker that keeps exiting before it has done
// any work, ends the run with a setup error. A system that is only unavailable, or that gives a
// well-formed wrong answer, is left to the checkers.
//
// Cost: a map lookup for each event, and a pass over each read until one shows a write.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/cluster.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_record.hpp"
#include "harness/store.hpp"

namespace faultrig {

// Returns whether the user configured how the system is started or how clients talk to it. False
// for bundled systems, and for programs on standard input and output, such as a lab's submissions,
// whose protocol is fixed.
bool has_user_setup(const RunPlan& plan, const TargetManifest& manifest);

// Returns whether the faults come from a script that the user wrote, and whose timing must be kept.
// False for the scripts of a search and of control runs, which stand in for random faults.
bool has_user_script(const RunPlan& plan);

// Returns whether these client options select the built-in client for request templates.
bool uses_templates(const Options& client);

// Returns advice on what to change in the manifest if every `operation` fails with this error.
std::string advice_on_error(const std::string& error, const std::string& operation,
                            const Options& client);

// Returns the last line near the end of the node's log that names an error, or "".
std::string last_logged_error(const std::filesystem::path& run_folder, const NodeName& node);

// How long random faults wait for a setup that has neither passed nor failed.
Duration max_setup_wait(const RunPlan& plan);

class SetupCheck {
 public:
  // `kinds` are the operations that the workload will send. The cluster and the folder, which may
  // be null, must outlive the check.
  SetupCheck(const RunPlan& plan, const TargetManifest& manifest,
             const std::vector<std::string>& kinds, Cluster& cluster, const RunFolder* folder);

  // Records a client's event. Once `has_faults` is true, failures no longer count against the
  // setup.
  void see(const Event& event, bool has_faults);
  // Looks for workers that exit before the first fault. Call it a few times a second. Throws
  // EnvironmentError if the backend does.
  void poll(Time now, bool has_faults);
  // Collects the errors that workers have logged. Call it before stopping the nodes, which causes
  // more.
  void note_worker_errors();
  // Finishes the check after the last request, and withdraws the findings about workers that never
  // ran.
  void conclude(RunRecord& record);

  // Whether each kind of request has worked, and a write was read back if the workload has reads.
  bool has_passed() const;
  // Returns advice if some kind of request has never succeeded or no write was read back, and
  // otherwise "".
  std::string what_is_missing() const;
  // Returns whether random faults must still wait for the check.
  bool holds_faults(Time now) const;
  // Whether a service runs that may do or repeat work at any time.
  bool has_running_worker() const;
  // Whether every kind of request has succeeded and a worker runs, but no read has shown its work.
  bool only_awaits_worker() const;
  // Set once the setup is known to be wrong.
  const std::optional<EnvironmentError>& error() const { return error_; }

 private:
  // Consecutive rejections of one kind of request, all before the first fault.
  struct Rejections {
    int count = 0;
    Time first{};
    Event last;
    std::set<NodeName> nodes;
  };
  struct Kind {
    bool has_succeeded = false;
    bool has_worked = false;  // an empty list does not show that its elements can be read
    bool is_suspect = false;  // it was rejected, or failed while another kind succeeded
    bool has_failed = false;
    Event last_failure;  // before its first success
    Rejections rejections;
    // Statuses 502 to 504 may mean a slow start, so they count only if nothing ever works.
    Rejections gateway_errors;
  };
  // A replica of a service without a port. Only its work shows that it has started.
  struct Worker {
    NodeName name;
    std::optional<Time> first_exit = {};  // with an error, before the first fault
    std::string how = {};
    std::string logged_error = {};  // the last one before the first fault
  };

  // Records that this kind of request has succeeded, and whether a read has returned written data.
  void note_success(const Event& event, const Event& request);
  // Records a failed request. Sets the setup error if this kind has never worked, and has been
  // rejected for long enough since before the first fault.
  void note_failure(const Event& event, const Event& request, bool has_faults);
  // Returns the event's value as `written_` holds it, which is [key, value] in the `cache`
  // workload.
  Value as_written(const Event& event) const;
  // Whether the read counts as having returned a write. In `cache` several reads in a row must
  // match, and in `bank` the balances must have changed. Otherwise a list needs a written element,
  // and any other value counts.
  bool shows_update(const Event& read);
  // Returns whether this kind of request has never worked, and has been rejected repeatedly by all
  // nodes that got requests, or very often by any.
  bool is_always_rejected(const Kind& kind) const;
  // Whether the last rejection points to a mistake in the setup rather than to a slow start.
  bool is_evident(const Kind& kind) const;
  // Returns whether the workload has reads, and none has returned written data yet.
  bool awaits_read_back() const { return kinds_.contains("read") && !has_read_back_; }
  // Sets the setup error for a request that always fails, with advice, unless an error is already
  // set.
  void reject_request(const Rejections& rejections);
  // Sets the setup error for a background service that exited without ever working, with the end of
  // its log, unless an error is already set.
  void reject_worker(const Worker& worker);

  Cluster& cluster_;
  const RunFolder* folder_;
  Options client_;
  Duration max_wait_, short_timeout_, long_timeout_;
  bool can_confirm_;  // the run is long enough to tell a rejection from a slow start
  std::string workload_;
  Value first_balances_;
  int matching_reads_ = 0;
  bool has_read_logs_ = false;
  std::int64_t updates_ = 0;
  Time read_back_from_ = Time::max();  // for a counter
  std::map<std::string, Kind> kinds_;
  std::vector<Worker> workers_;
  std::vector<NodeName> listening_workers_;  // their port shows that they have started
  std::map<ProcessId, Event> in_flight_;
  std::set<NodeName> asked_nodes_;
  std::set<Value> written_;                                  // until one of them has been read back
  std::set<std::pair<std::optional<Value>, Value>> grants_;  // locks with their owners
  std::optional<Time> began_, first_success_;
  bool has_program_responded_ = false;  // with an error
  Time next_poll_{};
  std::string last_failed_kind_;
  std::string unreadable_kind_;  // of the last response, if that could not be read
  Rejections refusals_;  // of connections, for all kinds; they count only if there is nothing else
  std::map<std::string, decltype(Rejections::count)> refusals_by_kind_;
  bool ends_forbidden_ = false;  // the last HTTP error had status 403
  bool has_connected_ = false, has_update_ = false, has_read_back_ = false;
  std::optional<EnvironmentError> error_;
};

}  // namespace faultrig
