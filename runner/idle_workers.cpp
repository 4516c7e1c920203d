#include "runner/idle_workers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <variant>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/remaining_rows.hpp"
#include "live/clients/sql_parameters.hpp"

namespace faultrig {
namespace {

bool is_worker(const NodeName& node, const TargetManifest& manifest) {
  const Service* const service = service_of_node(manifest, node);
  return service != nullptr && is_background_worker(manifest, *service);
}

// A worker that starts slowly may fail for the first time only after the first fault.
const Crash* crash_of_workers_only(const RunRecord& record, const TargetManifest& manifest) {
  if (!record.crashes || record.crashes->distinct.empty()) return nullptr;
  const auto is_of_worker = [&](const Crash& crash) { return is_worker(crash.node, manifest); };
  const std::vector<Crash>& crashes = record.crashes->distinct;
  return std::ranges::all_of(crashes, is_of_worker) ? &crashes.front() : nullptr;
}

// Whether this verdict only says that workers crashed or could not start.
bool is_about_workers(const Verdict& verdict, const RunRecord& record,
                      const TargetManifest& manifest) {
  if (verdict.checker == checks::crashes) return crash_of_workers_only(record, manifest) != nullptr;
  if (verdict.checker != checks::recovery || !record.recovery) return false;
  const auto is_of_worker = [&](const FailedStart& one) { return is_worker(one.node, manifest); };
  return std::ranges::count_if(record.recovery->failed_starts, is_of_worker) >=
         std::ssize(verdict.reasons);
}

bool shows_no_update(const JudgedRun& run, const TargetManifest& manifest) {
  const auto saw_no_update = [](const Verdict& verdict) {
    return verdict.checker == checks::activity && verdict.why.cause == UnknownCause::nothing_shown;
  };
  const auto is_other_anomaly = [&](const Verdict& verdict) {
    return verdict.validity == Validity::invalid &&
           (verdict.checker == checks::crashes || verdict.checker == checks::recovery) &&
           !is_about_workers(verdict, run.record, manifest);
  };
  return std::ranges::any_of(run.judgement.verdicts, saw_no_update) &&
         std::ranges::none_of(run.judgement.verdicts, is_other_anomaly);
}

// The copies of a request count once.
std::size_t acknowledged_updates(const JudgedRun& run) {
  std::set<Value> elements;
  std::size_t others = 0;
  for (const Operation& one : run.history.operations()) {
    if (one.outcome != Outcome::ok || one.f == "read" || one.f == "dequeue") continue;
    if (one.f == "add" && run.record.plan.workload != "counter") {
      elements.insert(one.input);
    } else {
      ++others;
    }
  }
  return elements.size() + others;
}

constexpr std::size_t last_column = SIZE_MAX;

// Returns the index of the first column that is a count, in a query with GROUP BY or HAVING.
std::optional<std::size_t> count_column(const std::string& sql) {
  if (live::find_keyword(sql, "group") == sql.npos && live::find_keyword(sql, "having") == sql.npos)
    return std::nullopt;
  std::size_t column = 0;
  int depth = 0;
  std::string previous;
  for (const std::string_view token : live::sql_tokens(sql, live::SqlDialect::postgres)) {
    if (token == " ") continue;
    if (depth == 0 && token == "(" && previous == "count") return column;
    if (depth == 0 && token == "from") break;
    if (depth == 0 && token == ",") ++column;
    if (depth == 0 && token == "select") column = 0;  // after common table expressions
    depth += token == "(" ? 1 : token == ")" ? -1 : 0;
    previous = token;
  }
  // The last column may pass on the count of a subquery.
  static const LogExpression inner(R"(count\([^)]*\)(\s+as\s+\w+)?\s+from\b.*\b(group|having)\b)");
  if (!inner.matches_line(strings::replace_all(sql, "\n", " "))) return std::nullopt;
  return last_column;
}

// A query that groups its rows returns the size of the backlog as the sum of a column. Where the
// record has only some of the rows, the others are taken to be like them.
std::size_t backlog_of(const BrokenInvariant& broken, const TargetManifest& manifest) {
  const auto invariant =
      std::ranges::find(manifest.invariants, broken.property, &SqlInvariant::name);
  const std::size_t rows = remaining_rows(broken);
  if (rows == 0 || invariant == manifest.invariants.end()) return rows;
  const std::optional<std::size_t> column = count_column(strings::lower_case(invariant->sql));
  const std::size_t begin = broken.what.find("(["), end = broken.what.rfind(']');
  if (!column || begin == std::string::npos || end == std::string::npos || end < begin) return rows;
  try {
    const Value shown = parse_json("[" + broken.what.substr(begin + 1, end - begin) + "]");
    std::size_t sum = 0, largest = 0;
    for (const Value& row : shown.as_list()) {
      if (!row.is_list() || row.as_list().empty()) return rows;
      const Value& count = row.as_list()[std::min(*column, row.as_list().size() - 1)];
      if (!count.is_integer() || count.as_integer() < 0) return rows;
      sum += static_cast<std::size_t>(count.as_integer());
      largest = std::max(largest, static_cast<std::size_t>(count.as_integer()));
    }
    return std::max(rows, sum + (rows - std::min(rows, shown.as_list().size())) * largest);
  } catch (const JsonError&) {
    if (*column == last_column) return rows;
    // A long row was cut off, so only the first one is read.
    const LogExpression count(
        fmt::format(R"(\(\[(?:[^,]*,){{{}}}(\d+))", std::min(*column, std::size_t{100})));
    return rows * static_cast<std::size_t>(count.number_in(broken.what, 1).value_or(1));
  }
}

// Whether an eventual invariant has kept all its rows, at least as many as there were updates, and
// the only other anomalies are such invariants and workers that do not run.
bool has_untouched_backlog(const JudgedRun& run, const TargetManifest& manifest) {
  std::set<std::size_t> rows;
  for (const BrokenInvariant& broken : run.record.broken_invariants) {
    if (!broken.has_partly_drained) rows.insert(backlog_of(broken, manifest));
  }
  const auto is_explained = [&](const Verdict& verdict) {
    return verdict.validity != Validity::invalid || verdict.checker == checks::invariants ||
           is_about_workers(verdict, run.record, manifest);
  };
  return !rows.empty() && !rows.contains(0) && *rows.rbegin() >= acknowledged_updates(run) &&
         std::ranges::all_of(run.judgement.verdicts, is_explained);
}

// Each node has its own loopback address, so no database or broker listens there. Other ports may
// be those of a monitoring agent that the run lacks.
bool reports_default_address(const std::string& line) {
  static const LogExpression address(
      R"((localhost|127\.0\.0\.1|::1)\W+(port )?(3306|4222|5432|5672|6379|9092|11300|27017)\b|)"
      R"(MySQL server on '(localhost|127\.0\.0\.1)|\.s\.PGSQL\.5432|mysqld?\.sock)");
  return address.matches_line(line) &&
         strings::contains_any(strings::lower_case(line),
                               {"refused", "no such file", "enoent", "can't connect"});
}

// Whether the line is about a refused connection to a bundled database at a port that it lacks.
// Ports of five digits are left out, since Sentinel and management APIs have such ones.
bool reports_wrong_port(const std::string& line, const RunRecord& record,
                        const TargetManifest& manifest) {
  if (!strings::contains(strings::lower_case(line), "refused")) return false;
  return std::ranges::any_of(record.nodes, [&](const NodeRecord& node) {
    const Service* const service = service_of_node(manifest, node.name);
    if (service == nullptr || service->recipe.empty()) return false;
    const std::string ip = node.address.substr(0, node.address.find(':'));
    const LogExpression port(fmt::format(R"(\b(?:{}|{})\W+(?:port )?(\d{{4}})\b)",
                                         strings::replace_all(ip, ".", "\\."), node.name));
    const std::optional<std::int64_t> number = port.exact_integer_in(line);
    return number && *number != service->node.port;
  });
}

// An error before such a line came while the service was starting.
bool reports_connection(const std::string& line) {
  static const LogExpression connected(R"(\b(re)?connected\b)");
  const std::string text = strings::lower_case(line);
  return connected.matches_line(text) &&
         !strings::contains_any(text, {"not ", "n't ", "error", "fail", "false"});
}

// A job may fail to authenticate something else, such as a customer's card.
bool may_be_about_job(const std::string& line) {
  const std::string text = strings::lower_case(line);
  return strings::contains(text, "authentication failed") &&
         !strings::contains_any(text, {"password", "for user", "login", "sasl", "scram", "mongo"});
}

// Returns what a worker still logs at the end if it has a wrong login, database or address, which
// no fault changes. Otherwise returns an empty string.
std::string rejected_settings(const RunRecord& record, const TargetManifest& manifest,
                              bool was_work_seen) {
  constexpr int last_messages = 3;
  static const LogExpression rejection(
      R"((database|role) \\?"[^"]+" does not exist|Unknown database '|)"
      // A name with a dot is outside the run, as that of a monitoring service.
      R"((translate host name "|server host '|ENOTFOUND |EAI_AGAIN |tcp: lookup |)"
      R"(UnknownHostException: |Error -[23] connecting to )[\w-]+(["': ]|$))");
  for (const NodeRecord& node : record.nodes) {
    if (!is_worker(node.name, manifest)) continue;
    int lines_left = last_messages;
    for (const std::string& line : node.log_tail | std::views::reverse) {
      if (line.empty() || line.starts_with(' ') || line.starts_with('\t')) continue;  // a stack
      if (lines_left-- == 0 || reports_connection(line)) break;
      if (was_work_seen && may_be_about_job(line)) continue;
      if (!was_work_seen && strings::contains_any(line, {"No module named ", "Cannot find module ",
                                                         "cannot load such file"})) {
        return fmt::format(
            "the worker {} lacks a module, so check how it is installed. It logged: {}", node.name,
            printable(line));
      }
      if (!rejection.matches_line(line) && !reports_rejected_login(line) &&
          !reports_default_address(line) && !reports_wrong_port(line, record, manifest))
        continue;
      return fmt::format(
          "the worker {} cannot use a service that it needs, so check its `environment`. It "
          "logged: {}",
          node.name, printable(line));
    }
  }
  return "";
}

}  // namespace

bool reports_rejected_login(const std::string& line) {
  static const LogExpression rejection(
      R"([Aa]uthentication failed|Access denied for user|\b(NOAUTH|WRONGPASS) )");
  return rejection.matches_line(line);
}

bool may_only_lack_work(const JudgedRun& run) {
  return std::ranges::all_of(run.judgement.verdicts, [](const Verdict& verdict) {
    if (verdict.validity != Validity::invalid || verdict.checker == checks::invariants) return true;
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    return broken != nullptr && std::ranges::all_of(broken->findings, [](const auto& one) {
             return one.property == "lost" || one.property == "stalled" || one.property == "late";
           });
  });
}

void doubt_idle_workers(JudgedRun& run, const TargetManifest& manifest) {
  const bool was_work_seen =
      run.record.broken_invariants.empty() && !shows_no_update(run, manifest);
  if (const std::string why = rejected_settings(run.record, manifest, was_work_seen);
      !why.empty() && may_only_lack_work(run)) {
    return downgrade_anomalies(why, run.judgement, UnknownCause::undecided);
  }
  const bool has_backlog = has_untouched_backlog(run, manifest);
  if (!has_backlog && !shows_no_update(run, manifest)) return;
  if (const Crash* const crash = crash_of_workers_only(run.record, manifest); crash != nullptr) {
    return downgrade_anomalies(
        fmt::format("{} crashed and was never seen to work, so check its `command`, `directory` "
                    "and `environment`: {}",
                    crash->node, printable(crash->message)),
        run.judgement, UnknownCause::undecided);
  }
  std::set<std::string> services;
  std::vector<std::string> names, logs;
  for (const NodeRecord& node : run.record.nodes) {
    if (!is_worker(node.name, manifest) || !services.insert(node.service).second) continue;
    names.push_back(node.name);
    logs.push_back(node.log_tail.empty() ? "is empty"
                                         : "ends with: " + printable(node.log_tail.back()));
  }
  if (names.empty()) return;
  const std::string why =
      has_backlog
          ? fmt::format(
                "no row was seen to leave an eventual invariant, so {} may never have "
                "worked, or it marks no work as done in the way that the query expects; check "
                "its `environment`, and the query",
                fmt::join(names, " or "))
          : fmt::format(
                "no response showed any update, so {} may never have worked; check its "
                "`environment`, and the requests under [client]",
                fmt::join(names, " or "));
  downgrade_anomalies(names.size() == 1 ? fmt::format("{}. Its log {}", why, logs.front()) : why,
                      run.judgement, UnknownCause::undecided);
}

}  // namespace faultrig
