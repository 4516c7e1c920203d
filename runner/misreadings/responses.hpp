// The responses of an invalid run, and the readings of them that may explain its anomaly.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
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
  std::string result;  // of an SQL statement or a Redis command, in place of `text`
};

// An invalid run with its responses, which can be checked again under another interpretation of
// them. The constructor's arguments must outlive it.
class InvalidRun {
 public:
  InvalidRun(const JudgedRun& run, const Transcript& transcript, const Options& client,
             const std::vector<std::string>& last_list, std::vector<const Checker*> violated);

  const RunRecord& record() const { return run_.record; }
  const Options& client() const { return client_; }
  // The whole bodies of the pages of the last list that was read over HTTP, with secrets masked.
  const std::vector<std::string>& last_list() const { return last_list_; }
  // Returns the responses to successful operations, by kind of operation and in history order.
  const std::map<std::string, std::vector<SuccessResponse>>& responses() const {
    return responses_;
  }
  const Operation& operation_of(const SuccessResponse& response) const {
    return run_.history.operations()[response.index];
  }
  std::vector<Operation> copy_of_operations() const;
  // Returns whether the checker with this name found the run invalid.
  bool is_violated(std::string_view checker) const;
  // Returns whether the operation completed before the first fault, or the run had no faults.
  bool precedes_faults(const SuccessResponse& response) const {
    return record().faults.empty() ||
           operation_of(response).complete_time < record().faults.front().started;
  }
  // Returns whether no response showed the effect of any update.
  bool shows_no_update() const;
  // The worst verdict that the violated checkers give these operations.
  Validity recheck(const std::vector<Operation>& operations) const;

 private:
  const JudgedRun& run_;
  const Options& client_;
  const std::vector<std::string>& last_list_;
  std::vector<const Checker*> violated_;
  std::map<std::string, std::vector<SuccessResponse>> responses_;
};

// Returns "select" for the request "db: SELECT ...", and "" if it does not go to another service.
std::string command_of_request(const InvalidRun& run, const std::string& f);
// Returns whether requests of this kind go to a script or a function. The user's own code then
// makes up the result, so no protocol says what it means.
bool has_own_result(const InvalidRun& run, const std::string& f);

// Returns advice if the anomaly disappears when some responses with a 2xx status, or some results
// of a script, count as refusals, and otherwise "". See refusals.cpp.
std::string explain_by_refusals(const InvalidRun& run);
// Returns advice if a bank only queues its transfers, and the anomaly disappears when it may skip
// those that lack funds later, and otherwise "".
std::string explain_by_queued_transfers(const InvalidRun& run);
// Returns advice if a bank's anomaly disappears when some responses with a 2xx status, whose text
// was taken for a lack of funds, count as successes, and otherwise "".
std::string explain_by_supposed_declines(const InvalidRun& run);
// Returns advice if the anomaly disappears when responses with an unusual status in their body
// count as having an unknown outcome, and otherwise "".
std::string explain_by_error_codes(const InvalidRun& run);
// Returns advice if the anomaly disappears when an acquire, a cas or a fenced write counts as
// failed wherever a field of its response differs from the request, and otherwise "".
std::string explain_by_current_state(const InvalidRun& run);
// Returns advice if the anomaly disappears without the empty reads whose responses have words that
// those of ordinary reads lack, and otherwise "".
std::string explain_by_unusual_empty_reads(const InvalidRun& run);
// Returns advice if every request of one kind got an HTML page, as from a wrong path, and the
// anomaly disappears when they count as failed, and otherwise "".
std::string explain_by_fallback_page(const InvalidRun& run);

// Returns advice if the anomaly disappears when results are taken from another field of the
// responses, and otherwise "". See wrong_fields.cpp.
std::string explain_by_other_field(const InvalidRun& run);
// Returns advice if a bank's balances never change, while another number in its rows goes up and
// down, and otherwise "".
std::string explain_by_constant_balances(const InvalidRun& run);
// Returns advice if reads list many rows but few of the added elements, which suggests the wrong
// column, and otherwise "".
std::string explain_by_other_column(const InvalidRun& run);
// Returns advice if dequeues return many items but none of the enqueued values, which suggests the
// wrong field, and otherwise "".
std::string explain_by_other_payload(const InvalidRun& run);
// Returns advice if every SQL read returned its own key instead of a value, and otherwise "".
std::string explain_by_key_column(const InvalidRun& run);
// Returns advice if the value does not seem to be the first column of the SQL query for reads, and
// otherwise "".
std::string explain_by_first_column(const InvalidRun& run);
// Returns advice if the anomaly disappears when results such as "order-17" are taken as their
// numbers, and otherwise "".
std::string explain_by_formatted_values(const InvalidRun& run);
// Returns advice if every result is a number in Base64, and otherwise "".
std::string explain_by_base64(const InvalidRun& run);
// Returns advice if updates do not send the field that reads return, so that the server stores a
// default, and otherwise "".
std::string explain_by_ignored_field(const InvalidRun& run);
// Returns advice if every response to an update has a count of 0, or of 1 in a counter that ignores
// the amount, and otherwise "".
std::string explain_by_reported_count(const InvalidRun& run);
// Returns advice if a counter's anomaly disappears when every add counts as 1, whatever its delta,
// and otherwise "".
std::string explain_by_ignored_amount(const InvalidRun& run);
// Returns advice if a counter's anomaly disappears when every add subtracts, and otherwise "".
std::string explain_by_subtraction(const InvalidRun& run);
// Returns advice if a counter was a number until the first add and null from then on, and otherwise
// "".
std::string explain_by_null_count(const InvalidRun& run);
// Returns advice if a bank's balances only ever changed to null or NaN, and otherwise "".
std::string explain_by_null_balances(const InvalidRun& run);
// Returns advice if every read of a list returned null, and otherwise "".
std::string explain_by_null_list(const InvalidRun& run);
// Returns advice if a bank's balances have fractions but keep their total, and otherwise "".
std::string explain_by_fractions(const InvalidRun& run);
// Returns advice if a counter's amounts are sent as strings and its count is far too high, and
// otherwise "".
std::string explain_by_quoted_amount(const InvalidRun& run);
// Returns advice if most reads returned the row of another key, as when the server ignores their
// filter, and otherwise "".
std::string explain_by_ignored_filter(const InvalidRun& run);
// Returns advice if the oldest rows kept leaving the list after healing, as when reads return only
// recent ones, and otherwise "".
std::string explain_by_time_window(const InvalidRun& run);
// Returns advice if a dequeue returned several items, of which the client read only the first, and
// otherwise "".
std::string explain_by_batches(const InvalidRun& run);
// Returns advice if a bank's totals are right but its query has no ORDER BY, so that accounts may
// be mixed up, and otherwise "".
std::string explain_by_unordered_rows(const InvalidRun& run);
// Returns advice if the acquire or the release of a lock does not send {owner}, and otherwise "".
std::string explain_by_missing_owner(const InvalidRun& run);
// Returns an explanation if most holders could not release their locks, which then stayed taken.
std::string explain_by_misdirected_releases(const InvalidRun& run);
// Returns advice if a bank's anomaly disappears when each transfer's `from` and `to` are swapped,
// and otherwise "".
std::string explain_by_swapped_accounts(const InvalidRun& run);
// Returns advice if a bank's anomaly disappears when one side of each transfer is account 0, as for
// a field that the server does not know, and otherwise "".
std::string explain_by_default_account(const InvalidRun& run);
// Returns advice if a bank's anomaly disappears when every transfer moves 1, and otherwise "".
std::string explain_by_default_amount(const InvalidRun& run);
// Returns advice if `client.answer` takes the first of several items, and no key's value ever
// changes, and otherwise "".
std::string explain_by_oldest_version(const InvalidRun& run);

// Returns advice if a bank's balances fit its accounts in another order, or accounts numbered from
// 1, and otherwise "". See row_order.cpp.
std::string explain_by_row_order(const InvalidRun& run);

// Returns advice if the anomaly disappears when rows with a mark such as `"active": false` count as
// deleted, and otherwise "".
std::string explain_by_soft_deletes(const InvalidRun& run);
// Returns advice if reads had values, but every row was taken as deleted, and otherwise "".
std::string explain_by_deletion_marks(const InvalidRun& run);

// Returns the elements with several rows of which no two look like effects, each with a phrase on
// how its rows differ. See unusual_rows.cpp.
std::map<Value, std::string> find_unusual_rows(const std::vector<std::string>& pages,
                                               std::string_view answer);
struct UnusualRows {
  std::vector<Operation> operations;  // whose reads list those elements only once
  std::string advice;
};
// Returns nothing if no read has such an element.
std::optional<UnusualRows> without_unusual_rows(const InvalidRun& run);

// Returns advice if {key} is sent under a name and all keys share one value, and otherwise "". See
// wrong_keys.cpp.
std::string explain_by_ignored_key(const InvalidRun& run);
// Returns advice if {key} is sent under a name and unused locks are refused, and otherwise "".
std::string explain_by_shared_lock(const InvalidRun& run);
// Returns advice if the path of a write has {key} and {value} swapped, and otherwise "".
std::string explain_by_value_as_key(const InvalidRun& run);

// Returns advice if rows leave an application's list so that few remain, and otherwise "".
std::string explain_by_pending_work(const InvalidRun& run);
// Returns advice if a set's only anomaly is that rejected elements were listed while their requests
// were in flight, and otherwise "".
std::string explain_by_provisional_rows(const InvalidRun& run);

// Returns an explanation if a script or a function may report the outcome of a cas or an acquire in
// a way of its own: all its results were read alike, or they mean the opposite.
std::string explain_by_own_results(const InvalidRun& run);
// Returns an explanation if dequeues seem to return row IDs instead of values.
std::string explain_by_dequeued_ids(const InvalidRun& run);
// Returns an explanation if a fenced write has several statements, and was never declined.
std::string explain_by_last_statement(const InvalidRun& run);
// Returns an explanation if a ZADD has the element as its score, and a constant member.
std::string explain_by_element_as_score(const InvalidRun& run);
// Returns an explanation if the dequeue is a statement or a command that removes nothing.
std::string explain_by_peeking(const InvalidRun& run);
// Returns an explanation if a script or a function seems to decline transfers without an error.
std::string explain_by_silent_transfers(const InvalidRun& run);
// Returns an explanation if the read is a Redis command that lists names with values or scores.
std::string explain_by_pairs(const InvalidRun& run);
// Returns an explanation if the read is a Redis scan, which returns one page, or a range that is
// off by one.
std::string explain_by_cursor(const InvalidRun& run);
// Returns an explanation if a statement returned several rows or items where one value is expected.
std::string explain_by_extra_rows(const InvalidRun& run);
// Returns an explanation if the first column of a result never changes, while another one does.
std::string explain_by_constant_column(const InvalidRun& run);

// Returns advice if no update had a visible effect and its request suggests why, and otherwise "".
// See wrong_requests.cpp.
std::string explain_by_unseen_updates(const InvalidRun& run);
// Returns advice if the anomaly disappears when every `cas` stores null, 0 or empty text, and
// otherwise "".
std::string explain_by_ignored_new_value(const InvalidRun& run);
// Returns advice if two fields of a request are each named after the other's placeholder, or a
// lock's two paths disagree about their order, and otherwise "".
std::string explain_by_swapped_placeholders(const InvalidRun& run);
// Returns advice if responses have a field for the owner or the token that is never set, while the
// request sends it under another name, and otherwise "".
std::string explain_by_unset_field(const InvalidRun& run);
// Returns advice if an SQL request has a BEGIN without a COMMIT, and otherwise "".
std::string explain_by_open_transaction(const InvalidRun& run);
// Returns advice if the idempotency header of a request for a key lacks {key}, and otherwise "".
std::string explain_by_shared_idempotency_key(const InvalidRun& run);
// Returns advice if responses hold nothing that could be an ID or a token, and otherwise "".
std::string explain_by_missing_id(const InvalidRun& run);

}  // namespace faultrig
