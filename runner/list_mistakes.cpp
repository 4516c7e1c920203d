#include "runner/list_mistakes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>

#include "checkers/history/quoted_integer.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/capped_list.hpp"
#include "checkers/invariants/convergence.hpp"
#include "checkers/promises.hpp"
#include "checkers/strings.hpp"
#include "runner/transaction_mistakes.hpp"

namespace faultrig {
namespace {

bool inserts_element(const Operation& operation) {
  return operation.f == "add" || operation.f == "send";
}

bool lists_elements(const Operation& operation) {
  return !inserts_element(operation) && operation.outcome == Outcome::ok &&
         operation.output.is_list();
}

// A poll returns pairs of an offset and a message.
const Value& element_in(const Value& entry) {
  return entry.is_list() && entry.as_list().size() == 2 ? entry.as_list().back() : entry;
}

// Such as "2", "b'2'" or "(2,)".
bool is_text_of_number(const Value& value) {
  if (!value.is_string()) return false;
  constexpr std::string_view wrapping = "b'\"()[], \r\n";
  return unquoted_integer(std::string(strings::trim(value.as_string(), wrapping))).is_integer();
}

std::string explain_by_element_type(std::span<const Operation> operations, bool reads_lists) {
  const Value* example = nullptr;
  const auto has_other_type = [&](const Value& value) {
    example = &value;
    return value.is_map() || is_text_of_number(value) ||
           (value.is_list() && !value.as_list().empty());
  };
  for (const Operation& one : operations) {
    if ((one.f == "write" || one.f == "enqueue") && !one.input.is_integer()) return "";
    if (reads_lists && lists_elements(one)) {
      for (const Value& entry : one.output.as_list()) {
        if (!has_other_type(one.f == "poll" ? element_in(entry) : entry)) return "";
      }
    } else if ((one.f == "read" || one.f == "dequeue") && !one.output.is_nil() &&
               one.output != Value::list({}) && !has_other_type(one.output)) {
      return "";
    }
  }
  if (example == nullptr) return "";
  const char* const type = example->is_map() ? "objects" : example->is_list() ? "lists" : "strings";
  return fmt::format("clients sent numbers, but got back only {} such as {}; return numbers", type,
                     shown(example->to_string()));
}

std::string explain_by_quoted_counts(std::span<const Operation> operations) {
  bool has_counts = false;
  for (const Operation& one : operations) {
    if (!one.output.is_map()) continue;
    for (const auto& [word, count] : one.output.as_map()) {
      if (unquoted_integer(count) == count) return "";
      has_counts = true;
    }
  }
  return has_counts ? "all counts are strings; return numbers" : "";
}

// Only reads before the first fault count, since a fault may corrupt data.
std::string explain_by_old_elements(std::span<const Operation> operations, Time first_fault) {
  std::map<Value, std::int64_t> sent_at;
  for (const Operation& update : operations) {
    if (inserts_element(update)) sent_at.try_emplace(update.input, update.invoked_at);
  }
  std::set<Value> read_keys;
  for (const Operation& read : operations) {
    if (!lists_elements(read) || !read.key || read.complete_time >= first_fault) continue;
    if (read_keys.contains(*read.key)) continue;
    // A poll may start after the old messages.
    if (read.f != "poll" || read.input == Value(0)) read_keys.insert(*read.key);
    for (const Value& entry : read.output.as_list()) {
      const auto sent = sent_at.find(element_in(entry));
      if (sent != sent_at.end() && sent->second < read.completed_at) continue;
      return fmt::format(
          "key {} held {} before any client had sent it, so the system seems to have old data; "
          "this workload needs an empty one",
          shown(read.key->to_string()), shown(element_in(entry).to_string()));
    }
  }
  return "";
}

// Every cart that lacks elements is exactly as long as the longest that any read has returned.
std::string explain_by_cart_pages(std::span<const Operation> operations) {
  constexpr std::size_t min_page_size = 10;
  std::map<Value, std::size_t> added;
  std::size_t longest = 0;
  for (const Operation& one : operations) {
    if (one.f == "add" && one.outcome == Outcome::ok) ++added[one.key.value_or(Value())];
    if (lists_elements(one)) longest = std::max(longest, one.output.as_list().size());
  }
  std::set<Value> full;
  for (const Operation& read : operations) {
    if (read.f != final_read || !lists_elements(read) || !read.key) continue;
    const std::size_t length = read.output.as_list().size();
    if (length >= added[*read.key]) continue;
    if (length < longest) return "";
    full.insert(*read.key);
  }
  if (full.size() < 2 || longest < min_page_size) return "";
  return fmt::format(
      "{} carts stopped at {} elements, so the list seems to have pages; have a read "
      "return the whole cart",
      full.size(), longest);
}

// Each add is one row, and the count rose to a usual page size and stayed there.
std::string explain_by_counted_page(std::span<const Operation> operations) {
  const Operation* full = nullptr;  // the first read of the highest count
  std::int64_t added = 0;
  for (const Operation& one : operations) {
    if (one.f == "add" && one.input != Value(1)) return "";
    if (one.outcome != Outcome::ok) continue;
    added += one.f == "add" ? 1 : 0;
    if (one.f != "read" || !one.output.is_integer()) continue;
    if (full == nullptr || one.output.as_integer() > full->output.as_integer()) full = &one;
    if (one.output != full->output && one.invoked_at > full->completed_at) return "";
  }
  const std::int64_t count = full == nullptr ? 0 : full->output.as_integer();
  if (count <= 0 || count >= added || !is_common_page_size(static_cast<std::size_t>(count)))
    return "";
  return fmt::format(
      "the count stopped at {}, so it may be that of one page, unless the work stopped there; have "
      "`client.answer` name the total",
      count);
}

}  // namespace

void doubt_list_mistakes(JudgedRun& run) {
  const RunRecord& record = run.record;
  const std::string& workload = record.plan.workload;
  const bool reads_lists = workload == "set" || workload == "cart" || workload == "kafka";
  constexpr std::string_view of_numbers[] = {"register", "causal_register", "session",   "delete",
                                             "queue",    "counter",         "word_count"};
  constexpr std::string_view of_transactions[] = {"append", "txn", "long_fork"};
  const bool has_transactions = strings::is_among(workload, of_transactions);
  if (!reads_lists && !has_transactions && !strings::is_among(workload, of_numbers)) return;
  const std::vector<std::string> models = consistency_names();
  const bool has_other_anomaly =
      std::ranges::any_of(run.judgement.verdicts, [&](const Verdict& one) {
        return one.validity == Validity::invalid && !one.checker.starts_with(workload) &&
               std::ranges::count(models, one.checker) == 0 && one.checker != "total-queue" &&
               one.checker != "long-fork" && one.checker != "word-count";
      });
  if (has_other_anomaly || record.dropped || !record.plan.workload_script.empty()) return;
  const auto operations = run.history.operations();
  const Time first_fault = record.faults.empty() ? Time::max() : record.faults.front().started;
  std::string explanation = has_transactions        ? explain_transactions(operations, first_fault)
                            : workload == "counter" ? explain_by_counted_page(operations)
                            : workload == "word_count"
                                ? explain_by_quoted_counts(operations)
                                : explain_by_element_type(operations, reads_lists);
  if (explanation.empty() && reads_lists)
    explanation = explain_by_old_elements(operations, first_fault);
  if (explanation.empty() && reads_lists) explanation = explain_by_cart_pages(operations);
  if (!explanation.empty())
    downgrade_anomalies(explanation, run.judgement, UnknownCause::undecided);
}

}  // namespace faultrig
