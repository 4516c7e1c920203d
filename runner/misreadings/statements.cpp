// Readings under which the result of an SQL statement or a Redis command was misunderstood.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/transfers.hpp"
#include "checkers/strings.hpp"
#include "harness/run/operation_errors.hpp"
#include "live/clients/sql_statements.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {
namespace {

bool reads_elements(const InvalidRun& run) {
  const std::string& workload = run.record().plan.workload;
  return workload == "set" || workload == "exactly_once" || workload == "delivery";
}

bool was_declined_by_result(const Operation& one) {
  return one.outcome == Outcome::fail &&
         error_prefix(one.error.value_or("")) == "precondition-failed";
}

}  // namespace

std::string command_of_request(const InvalidRun& run, const std::string& f) {
  const std::string request = strings::lower_case(run.client().text(f, ""));
  const auto words = strings::words(request);
  return words.size() > 1 && words[0].ends_with(':') ? std::string(words[1]) : "";
}

bool has_own_result(const InvalidRun& run, const std::string& f) {
  const std::string command = command_of_request(run, f);
  const std::string request = run.client().text(f, "");
  const bool has_several_statements =
      !command.empty() && strings::contains(strings::trim(request, " \t\r\n;"), ";");
  return has_several_statements || command.starts_with("eval") || command == "fcall" ||
         command == "select" || command == "with" || command == "call" ||
         strings::contains_any(strings::lower_case(request), {"case when", "=if(", "= if("});
}

std::string explain_by_own_results(const InvalidRun& run) {
  const std::string f = run.record().plan.workload == "lock" ? "acquire" : "cas";
  if (!has_own_result(run, f)) return "";
  std::vector<Operation> unknown = run.copy_of_operations(), inverted = unknown, accepted = unknown;
  ProcessId last_process = std::ranges::max_element(unknown, {}, &Operation::process)->process;
  bool has_success = false, has_refusal = false;
  for (std::size_t i = 0; i < unknown.size(); ++i) {
    const bool is_declined = was_declined_by_result(unknown[i]);
    if (unknown[i].f != f || (!is_declined && unknown[i].outcome != Outcome::ok)) continue;
    (is_declined ? has_refusal : has_success) = true;
    unknown[i].outcome = Outcome::info;
    unknown[i].output = {};
    unknown[i].process = ++last_process;  // a process ends with an unknown outcome
    inverted[i].outcome = is_declined ? Outcome::ok : Outcome::fail;
    inverted[i].output = is_declined ? inverted[i].input : Value();
    inverted[i].error.reset();
    if (is_declined) accepted[i] = inverted[i];  // the 0 may be a key, or the reply of HSET
  }
  const auto is_valid = [&](const auto& all) { return run.recheck(all) == Validity::valid; };
  const bool explains = has_success != has_refusal
                            ? run.recheck(unknown) != Validity::invalid
                            : f == "cas" && (is_valid(inverted) || is_valid(accepted));
  if (!explains) return "";
  return fmt::format(
      "either `client.{}` gets its condition wrong, or its results were misread; have it return a "
      "positive number if it succeeds, and 0 if it declines",
      f);
}

// Row IDs count up as the values do. They drift apart from them after failed enqueues, and include
// the two numbers that clients skip at the start.
std::string explain_by_dequeued_ids(const InvalidRun& run) {
  const std::string request = strings::lower_case(run.client().text("dequeue", ""));
  const std::size_t columns = request.rfind("returning ");
  std::set<Value> sent, acknowledged, dequeued;
  bool skips_numbers = !request.empty();
  for (const Operation& one : run.copy_of_operations()) {
    if (one.f == "enqueue" && one.input == Value(1)) skips_numbers = false;
    if (one.f == "enqueue" && one.outcome != Outcome::fail) sent.insert(one.input);
    if (one.f == "enqueue" && one.outcome == Outcome::ok) acknowledged.insert(one.input);
    // A repeated ID is a duplicate too.
    if (one.f == "dequeue" && !one.output.is_nil() && !dequeued.insert(one.output).second)
      return "";
  }
  if (dequeued.empty() || acknowledged.empty()) return "";
  if (skips_numbers && dequeued.contains(1) && dequeued.contains(3) && !sent.contains(3)) {
    return "dequeues seem to return row IDs, since they include 1 and 3, which clients skip; have "
           "`client.dequeue` return the value as its first column, or select it with "
           "`client.dequeue_answer`";
  }
  if (columns == request.npos || request.find_first_of("*,", columns) == request.npos) return "";
  const bool lacks_newest = *dequeued.rbegin() < *acknowledged.rbegin() && sent != acknowledged;
  if (std::ranges::includes(sent, dequeued) && !lacks_newest) return "";
  return "dequeues may have returned row IDs; only the first column of `client.dequeue` counts, so "
         "return nothing but the value";
}

std::string explain_by_last_statement(const InvalidRun& run) {
  if (run.record().plan.workload != "fencing" || command_of_request(run, "write").empty() ||
      command_of_request(run, "write").starts_with("eval"))
    return "";
  const std::string request = run.client().text("write", "");
  const live::SqlStatements statements(request.substr(request.find(':') + 1),
                                       live::SqlDialect::postgres);
  const auto was_declined = [](const Operation& one) {
    const std::string error = one.error.value_or("");
    return one.f == "write" && one.outcome != Outcome::ok && !transport_failure_of(error);
  };
  return statements.main_count() > 1 && std::ranges::none_of(run.copy_of_operations(), was_declined)
             ? "no `write` was declined, but only the row count of its last statement counts; put "
               "the statement that checks the token last, or raise an error"
             : "";
}

std::string explain_by_element_as_score(const InvalidRun& run) {
  const std::string request = run.client().text("add", "");
  const auto words = strings::words(request);
  return command_of_request(run, "add") == "zadd" && words.size() == 5 && words[3] == "{element}" &&
                 !strings::contains(words[4], "{element}")
             ? "`client.add` sends {element} only as the score; the member comes last in ZADD"
             : "";
}

std::string explain_by_peeking(const InvalidRun& run) {
  constexpr std::string_view reads[] = {"lindex", "lrange", "zrange", "srandmember", "xrange"};
  const std::string request = run.client().text("dequeue", "");
  const std::string command = command_of_request(run, "dequeue");
  // Without parentheses, a query calls no function that could remove the row.
  const bool is_plain_query =
      command == "select" &&
      strings::trim(request, " \t\r\n;").find_first_of("(;") == std::string_view::npos;
  return run.record().plan.workload == "queue" &&
                 (is_plain_query || strings::is_among(command, reads))
             ? "`client.dequeue` only reads an item; have it remove the item too"
             : "";
}

std::string explain_by_silent_transfers(const InvalidRun& run) {
  const std::vector<Operation> operations = run.copy_of_operations();
  const auto is_declined = [](const Operation& one) {
    return is_declined_transfer(one.outcome, one.error);
  };
  if (run.record().plan.workload != "bank" || run.is_violated("bank") ||
      run.record().plan.workload_options.boolean("funded", false) ||
      !has_own_result(run, "transfer") || std::ranges::any_of(operations, is_declined)) {
    return "";
  }
  // Money that is scarce shows that some transfers had to be declined.
  std::int64_t max_amount = 0;
  bool is_scarce = false;
  for (const Operation& one : operations) {
    if (one.f == "transfer") max_amount = std::max(max_amount, one.input.integer_or("amount", 0));
    if (one.f != "read" || !one.output.is_map()) continue;
    for (const auto& [account, balance] : one.output.as_map()) {
      if (!balance.is_integer() || balance.as_integer() < 0) return "";
      is_scarce = is_scarce || balance.as_integer() < max_amount;
    }
  }
  return is_scarce ? "no result of `client.transfer` was taken for a refusal, although accounts "
                     "ran low; have it return false in SQL, or raise an error"
                   : "";
}

std::string explain_by_extra_rows(const InvalidRun& run) {
  for (const auto& [f, responses] : run.responses()) {
    const bool reads_one =
        f == "read" && !reads_elements(run) && run.record().plan.workload != "bank";
    const std::string request = strings::lower_case(run.client().text(f, ""));
    const bool takes_one = f == "dequeue" || f == "generate" || f == "acquire";
    if (!takes_one && (!reads_one || strings::contains(request, " desc"))) continue;
    const std::string command = command_of_request(run, f);
    const auto words = strings::words(request);
    const bool pops_several = strings::contains(command, "pop") && !command.starts_with('b') &&
                              command != "rpoplpush" && words.size() == 4 && words.back() != "1";
    const auto has_several_rows = [](const SuccessResponse& one) {
      return one.result.ends_with(" rows)") && one.result != "(0 rows)";
    };
    if (pops_several || std::ranges::any_of(responses, has_several_rows)) {
      return fmt::format(
          "`client.{}` returns several {}, but only the first counts; have it return one", f,
          pops_several ? "items" : "rows");
    }
  }
  return "";
}

std::string explain_by_constant_column(const InvalidRun& run) {
  for (const auto& [f, responses] : run.responses()) {
    if (f != "read" && f != "generate" && f != "acquire") continue;
    std::map<std::optional<Value>, const SuccessResponse*> first_rows;  // by key
    bool is_constant = true, do_rows_differ = false;
    for (const SuccessResponse& row : responses) {
      const Operation& one = run.operation_of(row);
      if (!row.result.starts_with('[') || one.output.is_list()) continue;
      const SuccessResponse& first = *first_rows.try_emplace(one.key, &row).first->second;
      is_constant = is_constant && one.output == run.operation_of(first).output;
      do_rows_differ = do_rows_differ || row.result != first.result;
    }
    if (is_constant && do_rows_differ) {
      return fmt::format(
          "only the first column of `client.{}` counts, and it never changes in rows such as {}; "
          "return nothing but the value",
          f, shown(first_rows.begin()->second->result));
    }
  }
  return "";
}

std::string explain_by_pairs(const InvalidRun& run) {
  const bool returns_pairs =
      command_of_request(run, "read") == "hgetall" ||
      strings::contains(strings::lower_case(run.client().text("read", "")), " withscores");
  return returns_pairs && reads_elements(run) && !run.client().has("read_answer")
             ? "`client.read` returns two entries for each element; use HKEYS or HVALS, or leave "
               "out WITHSCORES"
             : "";
}

std::string explain_by_cursor(const InvalidRun& run) {
  const std::string request = run.client().text("read", ""),
                    command = command_of_request(run, "read");
  if ((command == "lrange" || command == "zrange") &&
      strings::contains_any(request + " ", {" 1 -1 ", " 0 -2 "})) {
    return "`client.read` leaves out the first or the last element; use the range 0 -1";
  }
  return command_of_request(run, "read").ends_with("scan")
             ? "`client.read` returns only the first page of a scan; use a command that returns "
               "all elements, such as SMEMBERS"
             : "";
}

}  // namespace faultrig
