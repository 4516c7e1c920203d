// Readings under which a list holds work that is under way, and not its effects.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "harness/run/operation_errors.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {

std::string explain_by_pending_work(const InvalidRun& run) {
  constexpr int min_departures = 3;
  const RunRecord& record = run.record();
  if ((record.plan.workload != "exactly_once" && record.plan.workload != "delivery") ||
      !run.responses().contains("read") || !run.responses().contains("add")) {
    return "";
  }
  // The last read need not be empty, since a duplicate ends the run at once.
  const std::size_t few = run.responses().at("add").size() / 10;
  const Value& last = run.operation_of(run.responses().at("read").back()).output;
  if (!last.is_list() || last.as_list().size() > few) return "";
  int departures = 0;
  std::set<Value> seen;
  std::map<std::string, const Operation*> last_reads;  // by node
  for (const SuccessResponse& response : run.responses().at("read")) {
    const Operation& read = run.operation_of(response);
    if (!read.output.is_list()) return "";
    seen.insert(read.output.as_list().begin(), read.output.as_list().end());
    const Operation* const before = std::exchange(last_reads[read.node], &read);
    if (before == nullptr || before->completed_at > read.invoked_at) continue;
    const bool reads_database = run.client().text("read", "").starts_with(read.node + ":");
    const auto may_lose_data = [&](const FaultRecord& fault) {
      const bool kills_other_node = reads_database && fault.family == "kill" &&
                                    std::ranges::count(fault.targets, read.node) == 0;
      return !fault.kind.starts_with("link-") && fault.family != "pause" && !kills_other_node &&
             fault.started <= read.complete_time &&
             fault.ended.value_or(Time::max()) >= before->invoke_time;
    };
    const std::set<Value> rows(read.output.as_list().begin(), read.output.as_list().end());
    const auto is_gone = [&](const Value& row) { return !rows.contains(row); };
    if (std::ranges::any_of(before->output.as_list(), is_gone) &&
        std::ranges::none_of(record.faults, may_lose_data)) {
      ++departures;
    }
  }
  // Reads rarely catch a job if the workers are fast, and few reads succeed under heavy faults.
  if (departures < (seen.size() < few || last.as_list().empty() ? 1 : min_departures)) return "";
  return "rows left the list without a crash, and few or none remain, so it holds the jobs that "
         "wait or only its last page, or its rows expire; have `client.read` return all finished "
         "work";
}

std::string explain_by_provisional_rows(const InvalidRun& run) {
  if (run.record().plan.workload != "set" || !command_of_request(run, "read").empty()) return "";
  std::vector<Operation> operations = run.copy_of_operations();
  // A crash may take the provisional row of a request with an unknown outcome with it.
  std::map<Value, Time> ends;
  std::set<Value> rejected;
  for (const Operation& add : operations) {
    if (add.f != "add" || add.outcome == Outcome::ok) continue;
    ends[add.input] = add.complete_time.value_or(add.invoke_time + run.record().plan.timeout);
    if (add.outcome == Outcome::fail && http_status_in(add.error.value_or("")) > 0)
      rejected.insert(add.input);
  }
  Value example;
  for (Operation& read : operations) {
    if (read.f != "read" || !read.output.is_list()) continue;
    Value::List rows = read.output.as_list();
    std::erase_if(rows, [&](const Value& row) {
      const bool is_provisional = ends.contains(row) && read.invoke_time < ends.at(row);
      if (is_provisional && rejected.contains(row)) example = row;
      return is_provisional;
    });
    read.output = Value(std::move(rows));
  }
  if (example.is_nil() || run.recheck(operations) != Validity::valid) return "";
  return fmt::format(
      "rejected elements such as {} were listed only until their rejection; if such rows are "
      "provisional, have `client.read` leave them out, and otherwise they are dirty reads",
      example.to_string());
}

}  // namespace faultrig
