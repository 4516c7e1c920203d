// The responses of an invalid run, and the readings of them that may explain its anomaly.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/checked_run.hpp"
#include "harness/transcript.hpp"

namespace faultrig {

// How many readings of one kind are tried.
inline constexpr std::size_t max_readings = 8;

// The response to an operation that counted as successful.
struct SuccessResponse {
  std::size_t index = 0;  // of the operation in the history
  std::string text;       // from its status line on; empty unless it is HTTP
  // The values of a JSON object, by their paths as in `client.answer`. Numbers are unquoted, and a
  // list has only its first item, and nil for a second. Empty if the transcript does not have the
  // whole object.
  std::map<std::string, Value> fields;
};

// An invalid run with its responses, which can be checked again under another interpretation of
// them. The constructor's arguments must outlive it.
class InvalidRun {
 public:
  InvalidRun(const JudgedRun& run, const Transcript& transcript, const Options& client,
             std::vector<const Checker*> violated);

  const RunRecord& record() const { return run_.record; }
  const Options& client() const { return client_; }
  // By the kind of operation, and then in the order of the history.
  const std::map<std::string, std::vector<SuccessResponse>>& responses() const {
    return responses_;
  }
  const Operation& operation_of(const SuccessResponse& response) const {
    return run_.history.operations()[response.index];
  }
  std::vector<Operation> copy_of_operations() const;
  bool is_violated(std::string_view checker) const;
  bool precedes_faults(const SuccessResponse& response) const {
    return record().faults.empty() ||
           operation_of(response).complete_time < record().faults.front().started;
  }
  // The worst verdict that the violated checkers give these operations.
  Validity recheck(const std::vector<Operation>& operations) const;

 private:
  const JudgedRun& run_;
  const Options& client_;
  std::vector<const Checker*> violated_;
  std::map<std::string, std::vector<SuccessResponse>> responses_;
};

// Each function below tries one interpretation, and returns an explanation for the user if it
// accounts for the anomaly, or "" if it does not.
//
// refusals.cpp: some responses with a 2xx status were not successes.
std::string explain_by_refusals(const InvalidRun& run);
// Responses with an unusual status in their body were errors, so their outcome is unknown.
std::string explain_by_error_codes(const InvalidRun& run);
// An acquire or a cas was declined if a field of its response differs from the request.
std::string explain_by_current_state(const InvalidRun& run);
// Every request of one kind got an HTML page, as from a wrong path.
std::string explain_by_fallback_page(const InvalidRun& run);

// wrong_fields.cpp: the templates name the wrong fields.
std::string explain_by_other_field(const InvalidRun& run);
// Reads list many rows, but few of the added elements.
std::string explain_by_other_column(const InvalidRun& run);
// Dequeues return many items, but none of the enqueued values.
std::string explain_by_other_payload(const InvalidRun& run);
// Every SQL read returned its own key.
std::string explain_by_key_column(const InvalidRun& run);
// The value is not in the first column of a query.
std::string explain_by_first_column(const InvalidRun& run);
// Results are numbers within a fixed text.
std::string explain_by_formatted_values(const InvalidRun& run);
// Updates do not send the field that reads return, so the server stores a default.
std::string explain_by_ignored_field(const InvalidRun& run);
// Every update's response has a count of 0, or of 1 in a counter that ignores the amount.
std::string explain_by_reported_count(const InvalidRun& run);
// Every add to a counter adds one, whatever its delta.
std::string explain_by_ignored_amount(const InvalidRun& run);
// Most reads returned the row of another key.
std::string explain_by_ignored_filter(const InvalidRun& run);
// Reads return only recent rows.
std::string explain_by_time_window(const InvalidRun& run);
// A dequeue returned several items, of which only the first was read.
std::string explain_by_batches(const InvalidRun& run);
// A bank's query has no ORDER BY.
std::string explain_by_unordered_rows(const InvalidRun& run);
// The acquire or the release of a lock does not send {owner}.
std::string explain_by_missing_owner(const InvalidRun& run);
std::string explain_by_swapped_accounts(const InvalidRun& run);

// row_order.cpp: the rows of a bank were taken for the wrong accounts.
std::string explain_by_row_order(const InvalidRun& run);

}  // namespace faultrig
