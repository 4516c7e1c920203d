#include "experiment/log_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/crash/error_lines.hpp"
#include "harness/cut_line.hpp"
#include "harness/errors.hpp"
#include "harness/plain_log_line.hpp"
#include "harness/store.hpp"
#include "nemesis/triggers.hpp"

namespace faultrig {
namespace {

// What the runner on a node says (live/node/node_life.hpp).
constexpr const char* says_ready = "^faultrig: ready$";
constexpr const char* says_leader = "^faultrig: leader (\\d+)( \\(term\\))?$";
constexpr const char* says_position = "^faultrig: position (\\d+)$";
constexpr std::string_view agent_prefix = "faultrig: ";
constexpr std::size_t max_line_bytes = 64 << 20, max_leader_line_bytes = 240;
constexpr std::size_t backlog_bytes = 1 << 20;  // read_from returns no more at once

// Where a line of the runner begins; npos if there is none.
std::size_t runner_line_in(std::string_view line) {
  const std::size_t at = line.find(agent_prefix);
  if (at == 0 || at == std::string_view::npos) return at;
  const std::string_view rest = line.substr(at + agent_prefix.size());
  const bool is_ours = rest == "ready" || rest.starts_with("status ") ||
                       rest.starts_with("leader ") || rest.starts_with("position ");
  return is_ours ? at : std::string_view::npos;
}

// The end of a range that begins with this position, as in "applied 406 to 407"; else the position.
std::int64_t end_of_range(std::string_view line, std::int64_t position) {
  const std::string first = std::to_string(position);
  for (const char* separator : {" to ", " through ", "-", " - ", "..", "..."}) {
    const std::size_t at = line.rfind(first + separator);
    if (at == line.npos) continue;
    const std::string_view rest = line.substr(at + first.size() + std::strlen(separator));
    const auto last = whole<std::int64_t>(rest.substr(0, rest.find_first_not_of("0123456789")));
    if (last > position) return *last;
  }
  return position;
}

}  // namespace

bool reports_trouble(const std::string& line) {
  return has_error_level(line) ||
         strings::contains_any(strings::lower_case(line),
                               {"fail", "error", "cannot", "can't", "could not", "unable", "reject",
                                "mismatch", "missing", "behind", "ignor", "abort", "timed out",
                                "refus", "corrupt", "retry", "waiting"});
}

LogWatch::LogWatch(const TargetManifest& manifest)
    : awaits_bootstrap_(!manifest.bootstrap.empty()) {
  if (!manifest.ready_command.empty()) {
    ready_.emplace(says_ready);
    waits_for_ = fmt::format("command {} did not succeed", manifest.ready_command.front());
  } else if (!manifest.ready_log.empty()) {
    ready_.emplace(manifest.ready_log);
    waits_for_ = fmt::format("did not log \"{}\"", manifest.ready_log);
  }
  if (!manifest.leader_command.empty()) {
    leader_.emplace(says_leader);
    asks_leader_command_ = true;
  } else if (!manifest.leader_log.empty()) {
    leader_.emplace(manifest.leader_log);
  }
  if (!manifest.catch_up.command.empty()) position_.emplace(says_position);
  if (!manifest.catch_up.log.empty()) {
    position_.emplace(manifest.catch_up.log);
    snapshot_.emplace(
        R"((?:[Ss]napshot|[Rr]e-?sync|[Ff]ull sync|[Rr]estor|[Ss]tate transfer|[Cc]aught up))"
        R"(.*?(?:[Ii]ndex|[Ii]dx|[Oo]ffset|[Pp]osition| at| to)["' =:]+(\d+))");
  }
  for (const auto& [name, expression] : manifest.events) events_.emplace(name, expression);
}

void LogWatch::watch_triggers(const std::vector<std::string>& triggers) {
  assert_that(driver_ == nullptr, "triggers are set before the log watch is attached");
  for (const std::string& name : triggers) {
    interval_ = std::chrono::milliseconds(5);
    if (name.starts_with(log_trigger_prefix)) {
      events_.emplace(name, name.substr(log_trigger_prefix.size()));
    }
  }
}

RunHooks LogWatch::attach(RunParts& parts) {
  driver_ = &parts.driver;
  checks_readiness_ = ready_ || awaits_bootstrap_;
  if (!checks_readiness_ && !leader_ && !position_ && !line_ && events_.empty()) return {};
  assert_that(parts.folder != nullptr, "logs are read from a run folder");
  for (const NodeName& node : parts.cluster.nodes()) {
    logs_[node].file = parts.folder->node(node) / "log.txt";
  }
  first_node_ = parts.cluster.nodes().front();
  tell_ = [&observers = parts.observers](const TraceEvent& event) { observers.on_trace(event); };
  return {.on_tick = true};
}

Stop LogWatch::on_tick() {
  const Time now = driver_->now();
  if (now >= next_look_) read_new_lines(now);
  return {};
}

std::optional<AwaitedNode> LogWatch::unready_node() {
  if (!checks_readiness_) return std::nullopt;
  read_new_lines(driver_->now());
  return missing();
}

std::optional<AwaitedNode> LogWatch::missing() const {
  const auto awaited = [&](const NodeName& node, const std::string& what) {
    const auto failure = last_failure_.find(node);
    return AwaitedNode{node, what, failure == last_failure_.end() ? "" : failure->second};
  };
  if (awaits_bootstrap_) return awaited(first_node_, "did not finish bootstrap.command");
  for (const auto& [node, log] : logs_) {
    if (ready_ && !ready_nodes_.contains(node)) return awaited(node, waits_for_);
  }
  return std::nullopt;
}

void LogWatch::read_new_lines(Time now) {
  next_look_ = now + interval_;
  for (auto& [node, log] : logs_) has_fallen_behind_ = read_more(node, log) || has_fallen_behind_;
}

void LogWatch::read_to_end() {
  for (auto& [node, log] : logs_) {
    std::error_code missing;
    const std::uintmax_t size = std::filesystem::file_size(log.file, missing);
    while (read_more(node, log)) {
      has_fallen_behind_ = true;
      if (log.read >= size) break;  // a node that was not ours to stop goes on writing
    }
  }
}

LogBuffering LogWatch::buffering_of(const NodeName& node) const {
  const auto log = logs_.find(node);
  return log == logs_.end() ? LogBuffering() : log->second.buffering;
}

// Returns whether more may be waiting.
bool LogWatch::read_more(const NodeName& node, Log& log) {
  const std::string text = read_from(log.file, log.read);
  log.buffering.note_read(text.size(), driver_->now());
  for (std::size_t start = 0; start < text.size();) {
    const std::size_t end = std::min(text.find('\n', start), text.size());
    if (!log.is_cut) log.partial.append(text, start, end - start);
    if (!log.is_cut && log.partial.size() > max_line_bytes) {
      log.is_cut = true;
      for (const auto& [name, expression] : events_) {
        if (unread_) unread_(node, name, "is longer than 64 MiB");
      }
    }
    if (end == text.size()) break;
    if (!std::exchange(log.is_cut, false)) take_line(node, log.partial);
    log.partial.clear();
    start = end + 1;
  }
  return text.size() >= backlog_bytes;
}

void LogWatch::note_restart(const NodeName& node) {
  const auto log = logs_.find(node);
  if (log != logs_.end()) read_more(node, log->second);
  interrupted_.erase(node);
}

// A program that buffers its output writes parts of lines. A line of the runner may follow such a
// part, and a kill may leave it unfinished.
void LogWatch::take_line(const NodeName& node, const std::string& line) {
  if (line.ends_with(cut_line_mark)) {
    interrupted_.erase(node);
    return;
  }
  if (const std::size_t ours = runner_line_in(line); ours != std::string::npos) {
    if (ours > 0) interrupted_[node] += line.substr(0, ours);
    return take_whole_line(node, line.substr(ours));
  }
  const auto start = interrupted_.extract(node);
  if (start.empty()) return take_whole_line(node, line);
  take_whole_line(node, start.mapped() + line);
}

void LogWatch::take_whole_line(const NodeName& node, const std::string& line) {
  // The output of a command is not something that the node logged, so no pattern may match it.
  if (line.starts_with("faultrig: catch_up.command failed")) return;
  if (line.starts_with("faultrig: ready.command failed") ||
      line.starts_with("faultrig: bootstrap.command failed")) {
    last_failure_[node] = visible_line(line.substr(agent_prefix.size(), 1000));
    return;
  }
  if (line.starts_with("faultrig: bootstrapped")) {
    awaits_bootstrap_ = false;
    last_failure_.erase(node);
  }
  if (ready_ && !ready_nodes_.contains(node) && ready_->matches_line(line))
    ready_nodes_.insert(node);
  has_lines_ = has_lines_ || !line.starts_with(agent_prefix);
  if (line_) line_(node, line);
  if (!tell_) return;
  const auto log = logs_.find(node);  // a stored log has none
  if (log != logs_.end()) log->second.buffering.note_line(line.empty());
  for (const auto& [name, expression] : events_) {
    LogExpression::Search search = expression.search(line);
    if (search.fields) {
      if (log != logs_.end()) log->second.buffering.note_event(name);
      tell_({node, name, std::move(*search.fields)});
    }
    if (search.gave_up && unread_) {
      unread_(node, name,
              "takes too long to match against its pattern; avoid lookaheads and backreferences");
    }
  }
  if (const auto position = position_ ? position_->exact_integer_in(line) : std::nullopt) {
    tell_({node, position_event,
           Value::map({{"index", *position}, {range_end_field, end_of_range(line, *position)}})});
  } else if (const auto index = snapshot_ ? snapshot_->exact_integer_in(line) : std::nullopt;
             index && !reports_trouble(line)) {
    tell_({node, snapshot_event, Value::map({{"index", *index}})});
  }
  if (leader_) take_leader(node, line);
}

// The term is the group named `term`, or else the first group. Without one the last leader counts.
void LogWatch::take_leader(const NodeName& node, const std::string& line) {
  const std::optional<Value> named = leader_->fields_in(line);
  if (!named) return;
  const Value* const named_term = named->find("term");
  const Value* const group = named->find("group");
  std::optional<std::int64_t> captured;
  if (named_term != nullptr && named_term->is_integer()) {
    captured = named_term->as_integer();
  } else if (group == nullptr) {
    captured = leader_->exact_integer_in(line);
  }
  const std::int64_t term = captured.value_or(leader_->number_in(line, last_term_ + 1).value_or(0));
  last_term_ = std::max(last_term_, term);
  // A command such as `grep -c` prints 1 on every leader, which is not a term.
  if (asks_leader_command_ && (term <= 1 || line.find("(term)") == std::string::npos))
    captured.reset();
  Value::Map fields = {{"term", term}};
  if (!captured) fields.emplace_back(guessed_term, Value(true));
  if (group != nullptr) fields.emplace_back("group", *group);
  if (!asks_leader_command_) {
    std::string storage;
    fields.emplace_back(leader_line_field,
                        shown(plain_log_line(line, storage), max_leader_line_bytes));
  }
  tell_({node, told_leader_event, Value(std::move(fields))});
}

}  // namespace faultrig
