// The checker of exactly-once and at-least-once effects, declared in applications.hpp.
#include "checkers/invariants/applications.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/invariants/capped_list.hpp"
#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

// Fewer requests that are missing at the end may have been lost one by one.
constexpr std::ptrdiff_t min_stalled_requests = 3;
// A backlog is still draining if something arrived this recently, or if the next batch is not due.
constexpr Duration recent_arrival = std::chrono::seconds(3);
constexpr Duration max_batch_interval = std::chrono::minutes(1);

struct RequestFate {
  std::vector<const Operation*> attempts;
  const Operation* acknowledged = nullptr;  // the first such attempt
  const Operation* first_read = nullptr;    // that shows it
  const Operation* double_read = nullptr;   // the first to end that shows it twice
  const Operation* last_read = nullptr;     // that shows it

  // With the attempts that the read may have seen.
  Told told(std::string words, const Operation& read) const {
    Told told{std::move(words), {}};
    for (const Operation* attempt : attempts) {
      if (attempt->invoked_at < read.completed_at) told.operations.push_back(*attempt);
    }
    told.operations.push_back(projected_on(read, attempts.front()->input));
    return told;
  }

  std::ptrdiff_t attempts_before_duplicate() const {
    return std::ranges::count_if(attempts, [&](const Operation* attempt) {
      return attempt->invoked_at < double_read->completed_at;
    });
  }
  bool has_concurrent_attempts() const {
    return attempts.size() > 1 && attempts[1]->invoke_time < attempts[0]->complete_time;
  }
};
using RequestFates = std::map<Value, RequestFate>;

RequestFates fates_of_requests(const History& history) {
  RequestFates requests;
  for (const Operation& add : history.operations()) {
    if (add.f != "add") continue;
    RequestFate& request = requests[add.input];
    request.attempts.push_back(&add);
    if (add.outcome == Outcome::ok && request.acknowledged == nullptr) request.acknowledged = &add;
  }
  for (const Operation& read : history.operations()) {
    if (read.f != "read" || !read.output.is_list()) continue;
    for (const Value& element : read.output.as_list()) {
      const auto found = requests.find(element);
      if (found == requests.end()) continue;
      RequestFate& request = found->second;
      if (read.completed_at < request.attempts.front()->invoked_at) {
        requests.erase(found);  // a row of the application's own
        continue;
      }
      if (request.first_read == nullptr) request.first_read = &read;
      const bool is_earliest =
          request.double_read == nullptr || read.completed_at < request.double_read->completed_at;
      if (request.last_read == &read && is_earliest) request.double_read = &read;
      request.last_read = &read;
    }
  }
  return requests;
}

struct FinalReads {
  const Operation* first = nullptr;  // both are null if none succeeded
  const Operation* last = nullptr;
  std::string last_error = {};  // of any read; a mistake in a query may show nowhere else

  Duration length() const { return last->invoke_time - first->invoke_time; }
  bool shows(const RequestFate& request) const {
    return request.last_read != nullptr && request.last_read->invoked_at >= last->invoked_at;
  }
};

FinalReads final_reads_in(const History& history) {
  FinalReads reads;
  for (const Operation& read : history.operations()) {
    if (read.f == "read" && read.error) reads.last_error = Value(*read.error).to_string();
    if (!is_final_read(read) || !read.output.is_list()) continue;
    if (reads.first == nullptr) reads.first = &read;
    reads.last = &read;
  }
  return reads;
}

// The rows of the last read that no client sent and that the first read lacked.
std::vector<Value> unmatched_rows(const History& history, const FinalReads& reads,
                                  const RequestFates& requests) {
  if (reads.last == nullptr) return {};
  const auto first = std::ranges::find_if(history.operations(), [](const Operation& read) {
    return read.f == "read" && read.output.is_list();
  });
  const std::set<Value> old(first->output.as_list().begin(), first->output.as_list().end());
  std::vector<Value> rows = reads.last->output.as_list();
  std::erase_if(rows,
                [&](const Value& row) { return old.contains(row) || requests.contains(row); });
  return rows;
}

// A list may write larger numbers in another way, such as "1.024" or "1 024". It then has one
// unmatched row for each request that seems to be missing. Returns "" if it does not.
std::string why_rows_seem_misread(const std::vector<Value>& rows, const RequestFates& requests) {
  constexpr std::size_t min_rows = 3;
  std::set<Value> labels;
  for (const Value& row : rows) {
    if (row.is_string() && std::ranges::any_of(row.as_string(), is_ascii_digit)) labels.insert(row);
  }
  std::size_t acknowledged = 0, unseen = 0;
  for (const auto& [element, request] : requests) {
    if (request.first_read == nullptr) {
      ++unseen;
      acknowledged += request.acknowledged != nullptr ? 1 : 0;
    } else if (acknowledged > 0) {
      return "";  // a larger number was readable
    }
  }
  if (acknowledged < min_rows || labels.size() < acknowledged || labels.size() > unseen) return "";
  return fmt::format(
      "the list seems to lack the last {}, but has as many new rows such as {}; have `client.read` "
      "return each element as it was sent",
      count_of(acknowledged, "acknowledged request"), shown(labels.begin()->to_string()));
}

// Returns the longest wait for the next arrival that ended during the final reads, plus a margin.
Duration batch_interval(const RequestFates& requests, const FinalReads& reads) {
  std::set<Time> arrivals;
  for (const auto& [element, request] : requests) {
    if (request.first_read != nullptr) arrivals.insert(request.first_read->invoke_time);
  }
  Duration longest{};
  std::optional<Time> previous;
  for (const Time arrival : arrivals) {
    if (previous && arrival > reads.first->invoke_time)
      longest = std::max(longest, arrival - *previous);
    previous = arrival;
  }
  return std::min(longest + longest / 4, max_batch_interval);
}

// A request that is sent again tests the application only if it gets there.
std::size_t count_answered_copies(const RequestFate& request) {
  const auto has_arrived = [](const Operation* attempt) {
    return !attempt->error || !attempt->error->starts_with("not-sent");
  };
  const auto is_answered = [&](const Operation* attempt) {
    return attempt->outcome != Outcome::info && has_arrived(attempt);
  };
  const auto first = std::ranges::find_if(request.attempts, has_arrived);
  if (first == request.attempts.end()) return 0;
  return static_cast<std::size_t>(std::count_if(first + 1, request.attempts.end(), is_answered));
}

class ExactlyOnceChecker final : public Checker {
 public:
  explicit ExactlyOnceChecker(ExactlyOnceOptions rules) : rules_(rules) {}
  std::string name() const override {
    return rules_.at_least_once ? delivery_check : exactly_once_check;
  }

  Verdict check(const History& history, const CheckBudget&) const override {
    const RequestFates requests = fates_of_requests(history);
    const FinalReads final_reads = final_reads_in(history);
    PropertyFindings findings;
    findings.reads_are_projected();
    if (!rules_.at_least_once) find_duplicates(requests, findings);
    find_losses(history, final_reads, requests, findings);
    std::size_t acknowledged = 0, retried = 0, copies = 0;
    for (const auto& entry : requests) {
      const RequestFate& request = entry.second;
      acknowledged += request.acknowledged != nullptr ? 1 : 0;
      retried += request.attempts.size() > 1 ? 1 : 0;
      copies += count_answered_copies(request);
      const auto has_failed = [](const Operation* one) { return one->outcome == Outcome::fail; };
      if (request.first_read == nullptr || !std::ranges::all_of(request.attempts, has_failed)) {
        continue;
      }
      // An application may insert a row, and remove it again once it has decided to reject it.
      const bool has_stayed =
          final_reads.last != nullptr
              ? final_reads.shows(request)
              : request.last_read->invoked_at > request.attempts.back()->completed_at;
      if (!has_stayed) continue;
      findings.add("applied-but-rejected", std::nullopt, [&] {
        return request.told(fmt::format("request {} took effect, although it was rejected",
                                        entry.first.to_string()),
                            *request.last_read);
      });
    }
    if (rules_.merged_reads) {
      findings.leave_open(
          "`client.read` merges equal rows, so it cannot show a duplicate; select one row for each "
          "effect, or use workload `delivery` if duplicates are allowed");
    }
    if (rules_.needs_copies && copies == 0) {
      findings.leave_open("no repeated request was answered, so idempotency was not tested");
    }
    std::vector<std::pair<std::string, std::string>> statistics = {
        {"acknowledged", std::to_string(acknowledged)}, {"retried", std::to_string(retried)}};
    if (!rules_.at_least_once && final_reads.last != nullptr) {
      statistics.emplace_back("copies answered", std::to_string(copies));
      statistics.emplace_back(
          watched_for_duplicates,
          fmt::format("{:.0f} s", std::chrono::duration<double>(final_reads.length()).count()));
    }
    if (const std::size_t rows = unmatched_rows(history, final_reads, requests).size(); rows > 0) {
      statistics.emplace_back(new_foreign_rows, std::to_string(rows));
    }
    return std::move(findings).verdict(name(), "counting the effects of each request",
                                       std::move(statistics));
  }

 private:
  // Retries come before deliberate copies, and short histories before long ones.
  static void find_duplicates(const RequestFates& requests, PropertyFindings& findings) {
    std::vector<const RequestFate*> duplicated;
    for (const auto& entry : requests) {
      if (entry.second.double_read != nullptr) duplicated.push_back(&entry.second);
    }
    std::ranges::stable_sort(duplicated, {}, [](const RequestFate* one) {
      const std::ptrdiff_t attempts = one->attempts_before_duplicate();
      const bool is_copy = attempts > 1 && one->acknowledged == one->attempts.front();
      return std::tuple(one->has_concurrent_attempts(), is_copy, attempts);
    });
    for (const RequestFate* request : duplicated) {
      const bool is_concurrent = request->has_concurrent_attempts();
      findings.add(is_concurrent ? concurrent_duplicate : "duplicated", std::nullopt, [&] {
        const Value& element = request->attempts.front()->input;
        const auto count = std::ranges::count(request->double_read->output.as_list(), element);
        return request->told(fmt::format("request {} took effect {}", element.to_string(),
                                         count == 2 ? "twice" : fmt::format("{} times", count)),
                             *request->double_read);
      });
    }
  }

  void find_losses(const History& history, const FinalReads& reads, const RequestFates& requests,
                   PropertyFindings& findings) const {
    if (reads.last == nullptr) {
      return findings.leave_open(
          "no final read succeeded" +
          (reads.last_error.empty() ? "" : "; the last error was " + reads.last_error));
    }
    std::vector<const RequestFate*> missing;
    std::optional<Time> last_arrival;
    for (const auto& [element, request] : requests) {
      if (request.first_read != nullptr) {
        last_arrival = std::max(last_arrival, std::optional(request.first_read->invoke_time));
      }
      if (request.acknowledged != nullptr && !reads.shows(request)) missing.push_back(&request);
    }
    if (!last_arrival) {
      findings.leave_open(no_effect_seen);
      if (unmatched_rows(history, reads, requests).empty()) return;
      return findings.leave_open(
          fmt::format("the list grew, with rows such as {}; a row counts only if its sole number "
                      "is the element",
                      shown(reads.last->output.as_list().back().to_string())));
    }
    if (missing.empty()) return;
    const Duration idle =
        reads.last->invoke_time - std::max(*last_arrival, reads.first->invoke_time);
    const bool is_draining = *last_arrival > reads.first->invoke_time &&
                             idle < std::max(recent_arrival, batch_interval(requests, reads));
    std::string doubt = why_rows_seem_misread(unmatched_rows(history, reads, requests), requests);
    if (doubt.empty() && !rules_.whole_reads)
      doubt = why_list_seems_capped(history, *reads.last, is_draining);
    if (doubt.empty()) doubt = why_too_early(reads, missing, idle);
    if (!doubt.empty()) return findings.leave_open(std::move(doubt));
    report_missing(reads, requests, missing, is_draining, findings);
  }

  // Why these requests may still take effect; empty if they cannot.
  std::string why_too_early(const FinalReads& reads, const std::vector<const RequestFate*>& missing,
                            Duration idle) const {
    const std::string count = count_of(missing.size(), "acknowledged request");
    const bool is_too_early =
        rules_.within ? reads.length() < *rules_.within : idle < max_redelivery_time;
    const auto is_too_recent = [&](const RequestFate* request) {
      return request->acknowledged->completed_at > reads.last->invoked_at;
    };
    if (!is_too_early && std::ranges::none_of(missing, is_too_recent)) return "";
    return fmt::format("{} had not arrived yet when the final reads ended after {}; {}", count,
                       short_time(reads.length()),
                       rules_.within ? "the deadline is " + short_time(*rules_.within)
                                     : "lower --rate, or state a deadline in `workload.within_ms`");
  }

  // A backlog may drain newest first, or by priority. Being overtaken then says nothing.
  static bool drains_out_of_order(const FinalReads& reads, const RequestFates& requests) {
    std::map<std::int64_t, std::vector<Time>> sent_by_read;  // the read that first shows them
    for (const auto& [element, request] : requests) {
      if (request.first_read == nullptr) continue;
      sent_by_read[request.first_read->invoked_at].push_back(request.attempts.front()->invoke_time);
    }
    Time newest{};
    std::ptrdiff_t overtaken = 0;
    for (const auto& [read, sent] : sent_by_read) {
      const auto is_overtaken = [&](Time one) { return one + std::chrono::seconds(1) < newest; };
      if (read > reads.first->invoked_at) overtaken += std::ranges::count_if(sent, is_overtaken);
      newest = std::max(newest, std::ranges::max(sent));
    }
    return overtaken >= min_stalled_requests;
  }

  void report_missing(const FinalReads& reads, const RequestFates& requests,
                      std::vector<const RequestFate*> missing, bool is_draining,
                      PropertyFindings& findings) const {
    std::int64_t newest_arrived = -1;
    Time newest_sent{};
    for (const auto& [element, request] : requests) {
      if (request.first_read == nullptr) continue;
      newest_arrived = std::max(newest_arrived, request.attempts.front()->invoked_at);
      newest_sent = std::max(newest_sent, request.attempts.front()->invoke_time);
    }
    const auto is_newer = [&](const RequestFate* request) {
      return request->attempts.front()->invoked_at > newest_arrived;
    };
    const bool has_backlog = std::ranges::count_if(missing, is_newer) >= min_stalled_requests;
    const bool is_unordered = is_draining && drains_out_of_order(reads, requests);
    const std::string waited = short_time(reads.length());
    // The example of a stall is its first request, and not an earlier job that was interrupted.
    if (has_backlog && !is_draining) std::ranges::stable_partition(missing, is_newer);
    for (const RequestFate* request : missing) {
      // The backlog is not ahead of a request that much later ones have overtaken.
      const bool is_overtaken =
          is_draining && request->acknowledged->invoke_time + std::chrono::seconds(1) < newest_sent;
      const bool is_queued = has_backlog || (is_draining && rules_.within && is_newer(request));
      const bool is_lost =
          request->first_read != nullptr || (!is_unordered && (!is_queued || is_overtaken));
      const auto make = [&] {
        const char* const why = is_lost       ? ""
                                : is_draining ? ", behind a backlog that was still draining"
                                              : ", and processing had stopped";
        Told told = request->told(
            fmt::format("request {} {} {} after healing{}",
                        request->acknowledged->input.to_string(),
                        request->last_read != nullptr ? "had taken effect, but was missing"
                                                      : "was acknowledged, but was still missing",
                        waited, why),
            *reads.last);
        if (request->last_read != nullptr) {
          told.operations.push_back(
              projected_on(*request->last_read, request->acknowledged->input));
        }
        return told;
      };
      const char* const property = is_lost ? "lost" : is_draining ? "late" : "stalled";
      findings.add(property, std::nullopt, make, {"were acknowledged by", request->acknowledged});
    }
  }

  ExactlyOnceOptions rules_;
};

}  // namespace

std::unique_ptr<Checker> make_exactly_once_checker(ExactlyOnceOptions rules) {
  return std::make_unique<ExactlyOnceChecker>(rules);
}

}  // namespace faultrig
