// Reads the nodes' logs during a run, ten times a second, and matches the manifest's patterns. That
// shows when a node is ready, and turns elections and other lines into trace events.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "experiment/log_buffering.hpp"
#include "harness/errors.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

// The event for a position from `catch_up.log` or `catch_up.command`, which is in its field
// `index`.
inline constexpr const char* position_event = "faultrig.position";
// A field of that event. It is 407 for a line like "applied 406 to 407", and else the position.
inline constexpr const char* range_end_field = "range_end";
// With `catch_up.log`, the event for any other line that names a snapshot and its index and reports
// no problem.
inline constexpr const char* snapshot_event = "faultrig.snapshot";

// Returns whether a log line says that something has failed, or has not worked yet.
bool reports_trouble(const std::string& line);
// The field of a leader's event that has the start of the line that `leader_log` matched.
inline constexpr const char* leader_line_field = "line";

class LogWatch final : public RunObserver {
 public:
  explicit LogWatch(const TargetManifest& manifest);
  // Reports the lines of `log:` triggers as events of that name. With any trigger the logs are read
  // more often. Call it before `attach`.
  void watch_triggers(const std::vector<std::string>& triggers);
  // Locates the nodes' logs, and arranges to pass matching lines to the run's observers as trace
  // events. Requires a run folder, unless there is nothing to look for.
  RunHooks attach(RunParts& parts) override;
  // Reads new log lines if that is due. It never stops the run.
  Stop on_tick() override;
  // Reads new log lines, and returns a node that has yet to log its ready line or finish its
  // bootstrap command, if any.
  std::optional<AwaitedNode> unready_node() override;
  // Sets the receiver of the events, for reading stored logs without a run.
  void set_event_sink(std::function<void(const TraceEvent&)> to) { tell_ = std::move(to); }
  // Processes one line of a node's log.
  void take_line(const NodeName& node, const std::string& line);
  // Reads on in the node's log, and forgets the start of any line that faultrig's own output has
  // split. Call it before the node is restarted.
  void note_restart(const NodeName& node);
  // Reads what is new in the logs.
  void read_new_lines(Time now);
  // Reads the logs to their ends, after the nodes have stopped.
  void read_to_end();
  // The listener is called for each line that may have been an event, but could not be matched.
  using Unread =
      std::function<void(const NodeName& node, const std::string& event, std::string_view why)>;
  void on_unread(Unread listener) { unread_ = std::move(listener); }
  // The listener is called for every line that a node logs. Set it before `attach`.
  using Line = std::function<void(const NodeName& node, const std::string& line)>;
  void on_line(Line listener) {
    assert_that(driver_ == nullptr, "the listener is set before the log watch is attached");
    line_ = std::move(listener);
  }
  // Whether a log has ever grown faster than it was read.
  bool has_fallen_behind() const { return has_fallen_behind_; }
  LogBuffering buffering_of(const NodeName& node) const;
  // Whether logs were read, and no node has logged a line of its own.
  bool are_logs_empty() const { return !logs_.empty() && !has_lines_; }

 private:
  struct Log {
    std::filesystem::path file;
    std::uint64_t read = 0;  // how many bytes have been read
    std::string partial;     // a line without its end
    bool is_cut = false;     // that line is too long to keep
    LogBuffering buffering;
  };
  // Processes the next chunk of the log. Returns true if it was so large that more may be waiting.
  bool read_more(const NodeName& node, Log& log);
  // Matches the patterns against a line that `take_line` has separated from faultrig's own output.
  void take_whole_line(const NodeName& node, const std::string& line);
  // Emits a leader event if the line announces a leader, with a guessed term if it names none.
  void take_leader(const NodeName& node, const std::string& line);
  // Returns a node that has yet to finish its bootstrap command or log its ready line, if any.
  std::optional<AwaitedNode> missing() const;

  std::optional<LogExpression> ready_, leader_, position_, snapshot_;
  bool asks_leader_command_ = false;
  bool has_fallen_behind_ = false;
  bool has_lines_ = false;
  std::map<std::string, LogExpression> events_;  // by name
  std::string waits_for_;  // the message for a node that does not become ready
  std::map<NodeName, Log> logs_;
  std::map<NodeName, std::string> interrupted_;  // the start of a line that faultrig's output split
  std::set<NodeName> ready_nodes_;
  bool awaits_bootstrap_ = false;
  NodeName first_node_;                           // which runs `bootstrap.command`
  std::map<NodeName, std::string> last_failure_;  // the last failure of that or of `ready.command`
  std::int64_t last_term_ = 0;
  Duration interval_ = std::chrono::milliseconds(100);
  Time next_look_{};  // on the clock of the run
  std::function<void(const TraceEvent&)> tell_;
  Unread unread_;
  Line line_;
  bool checks_readiness_ = false;
  Driver* driver_ = nullptr;  // null until it is attached
};

}  // namespace faultrig
