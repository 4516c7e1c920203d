#include "harness/run/readiness.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "checkers/history/shown_text.hpp"
#include "harness/crash/exit_cause.hpp"
#include "harness/errors.hpp"
#include "harness/plan/clock_speed.hpp"

namespace faultrig {
namespace {

constexpr std::size_t excerpt_lines = 20;
constexpr std::size_t searched_lines = 1'000;  // for an exception

// What programs say when a node is not what they expect, and what to do.
std::string advice_for(const std::vector<std::string>& lines) {
  const bool runs_from_tmp = std::ranges::any_of(
      lines, [](const std::string& line) { return line.find("/tmp/") != std::string::npos; });
  for (const std::string& line : lines) {
    const auto says = [&](std::string_view words) { return line.find(words) != std::string::npos; };
    if (says("root") &&
        (says("not permitted") || says("run as") || says("as root") || says("be run"))) {
      return "the program refuses to run as root; set node.user = 1000 in the manifest";
    }
    if (says("/tmp/") && says("No such file") && !says("loading shared libraries")) {
      return "each node has a private /tmp, so put the file next to the manifest";
    }
    if (runs_from_tmp && (says("No module named") || says("Cannot find module") ||
                          says("Cannot find package") || says("cannot load such file"))) {
      return "each node has a private /tmp; if the module is installed there, put it next to the "
             "manifest, or name its folder in the node's `environment`";
    }
  }
  return "";
}

// The exception with which the node gave up, and its root cause, if the excerpt may miss them.
std::string exception_in(const std::filesystem::path& log) {
  const std::vector<std::string> lines = last_lines(log, searched_lines);
  if (lines.size() <= excerpt_lines) return "";
  CrashList unused;
  ProcessLog process("", unused);
  for (const std::string& line : lines) process.add_line(line, {});
  const std::vector<std::string> exception = process.find_exception({});
  return exception.empty() ? "" : fmt::format("it logged: {}", fmt::join(exception, " | "));
}

// Why the node's `setup.command` failed: its last line that names an error, or else its last line.
// Empty if the node got further, or the command printed nothing.
std::string setup_error(const std::filesystem::path& log) {
  constexpr std::string_view prefix = "setup | ";
  constexpr std::size_t max_length = 400;
  std::string last, error;
  for (const std::string& line : last_lines(log, searched_lines)) {
    if (line == setup_end_line) return "";
    if (line.find("faultrig_agent: cannot set up the node") == 0 &&
        line.find(" ended with ") != std::string::npos) {
      return visible_line((error.empty() ? last : error).substr(0, max_length));
    }
    if (!line.starts_with(prefix) || line.size() == prefix.size()) continue;
    last = line.substr(prefix.size());
    for (const char* word : {"ERROR", "Error", "error", "FATAL", "fatal"}) {
      if (last.find(word) != std::string::npos) error = last;
    }
  }
  return "";
}

// Throws UnreadyTarget with what the node wrote last, and what follows from that beside `hints`.
[[noreturn]] void refuse(const NodeName& node, std::string why, std::vector<std::string> hints,
                         const RunFolder* folder, EndCause cause = EndCause::unknown) {
  std::optional<LastLines> written;
  if (folder != nullptr) {
    const std::string file = fmt::format("nodes/{}/log.txt", node);
    const std::vector<std::string> lines = last_lines(folder->file(file), excerpt_lines);
    hints.push_back(lines.empty() ? fmt::format("its log {} is empty", file) : advice_for(lines));
    hints.push_back(exception_in(folder->file(file)));
    if (!lines.empty()) written = LastLines{node, file, lines};
  }
  std::erase(hints, "");
  throw UnreadyTarget(node, cause, std::move(why), fmt::format("{}", fmt::join(hints, "; ")),
                      std::move(written));
}

}  // namespace

std::string why_down(Cluster& cluster, const NodeName& node) {
  const NodeStatus status = cluster.status(node);
  if (status.state == NodeState::running) return "";
  return status.how.empty() ? std::string(to_string(status.state)) : status.how;
}

bool warn_of_missing_nodes(Cluster& cluster, std::vector<std::string>& warnings) {
  std::size_t missing = 0;
  for (const NodeName& node : cluster.nodes()) {
    const std::string why = why_down(cluster, node);
    if (why.empty()) continue;
    warnings.push_back(
        fmt::format("node {} is not running after the faults were healed: {}", node, why));
    ++missing;
  }
  return missing < cluster.nodes().size();
}

bool is_setting_up(const Cluster& cluster, const RunFolder* folder) {
  return folder != nullptr && std::ranges::any_of(cluster.nodes(), [&](const NodeName& node) {
           const auto log = folder->file(fmt::format("nodes/{}/log.txt", node));
           if (!std::filesystem::exists(log)) return false;
           const std::string text = read_file(log);
           return text.find(setup_begin_line) != std::string::npos &&
                  text.find(setup_end_line) == std::string::npos;
         });
}

void throw_if_node_exited(Cluster& cluster, const RunFolder* folder) {
  for (const NodeName& node : cluster.nodes()) {
    const std::string why = why_down(cluster, node);
    if (why.empty()) continue;
    const std::string error = folder == nullptr ? "" : setup_error(folder->node(node) / "log.txt");
    if (!error.empty()) {
      refuse(node, fmt::format("the setup of node {} failed: {}", node, error), {}, folder,
             cluster.status(node).cause);
    }
    const char* const advice =
        why == "exit 0"
            ? "if its log shows no error, the program may have daemonized; configure it "
              "to stay in the foreground"
            : "";
    refuse(node, fmt::format("node {} exited unexpectedly ({})", node, why), {advice}, folder,
           cluster.status(node).cause);
  }
}

void throw_node_not_ready(const AwaitedNode& awaited, std::chrono::milliseconds timeout,
                          const RunFolder* folder) {
  refuse(awaited.node,
         fmt::format("{} {} within {} ms", awaited.node, awaited.what, timeout.count()),
         {awaited.last_failure}, folder);
}

void throw_node_unreachable(Cluster& cluster, const Connectivity& measured,
                            std::chrono::milliseconds timeout, const RunFolder* folder) {
  std::set<std::string> unready;
  for (const auto& pair : measured.broken) unready.insert(pair.to);
  const std::string node = unready.empty() ? cluster.nodes().front() : *unready.begin();
  std::string why = "no connection could be attempted";
  for (const auto& pair : measured.broken) {
    if (pair.to == node) why = fmt::format("{} -> {}: {}", pair.from, pair.to, pair.why);
  }
  refuse(node,
         fmt::format("{} accepted no connections within {} ms ({})",
                     unready.size() > 1 ? fmt::format("nodes {}", fmt::join(unready, ", "))
                                        : fmt::format("node {}", node),
                     timeout.count(), why),
         {cluster.diagnostics().why_unreachable(node)}, folder);
}

std::chrono::milliseconds probe_patience(Time deadline, Time now) {
  // The last probe says who is to blame, so healthy nodes need the time to answer it.
  constexpr std::chrono::milliseconds shortest{200}, longest{1'000};
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - now);
  return std::clamp(left, shortest, longest);
}

bool await_ready(const RunPlan& plan, const RunParts& parts, const std::function<Time()>& now,
                 const std::function<bool(Duration)>& wait) {
  // Starting many may take long, and the last has all of its time.
  const std::chrono::milliseconds timeout = ready_timeout(plan);
  Time deadline = now() + timeout;
  bool sets_up = false;
  while (true) {
    const Connectivity measured = parts.cluster.probe(probe_patience(deadline, now()));
    throw_if_node_exited(parts.cluster, parts.folder);
    const std::optional<AwaitedNode> awaited =
        measured.whole() ? parts.observers.unready_node() : std::nullopt;
    if (measured.whole() && !awaited) return true;
    // A node that was being set up still has all of the time to get ready.
    const bool was_setting_up = sets_up;
    sets_up = is_setting_up(parts.cluster, parts.folder);
    if (sets_up || was_setting_up) deadline = now() + timeout;
    if (awaited && now() >= deadline) throw_node_not_ready(*awaited, plan.ready, parts.folder);
    if (now() >= deadline)
      throw_node_unreachable(parts.cluster, measured, plan.ready, parts.folder);
    if (!wait(between_probes)) return false;
  }
}

}  // namespace faultrig
