// Recognizes the errors that HTTP APIs report in the body of a response with a 2xx status. These
// are the common forms; runner/misreadings looks for others after an invalid run.
#pragma once

#include <string>

namespace faultrig::live {

// Returns whether the body is a GraphQL, JSON-RPC or Redis error.
bool reports_errors(const std::string& text);
// Matches plain text such as "Error: database is locked", or the page of an uncaught exception.
bool is_error_text(const std::string& text);
// Matches an envelope such as {"ok": false} or {"status": "error"}.
bool has_sign_of_failure(const std::string& text);
// The same, unless `claims_duplicate` matches too, which is taken to mean that the request had been
// done before.
bool reports_failure(const std::string& text);
// Returns whether the body is a failure envelope, such as {"ok": false}, that names an outage. Any
// other failure may only mean that a key does not exist.
bool reports_failed_lookup(const std::string& text);
// Matches the text of a server that is still starting, unless it also says that nothing was found.
bool reports_startup(const std::string& text);
// Matches a flag such as {"found": false}, next to which the value is only a placeholder.
bool reports_no_value(const std::string& text);
// Matches an object that only repeats the key, as when JavaScript leaves out an undefined value.
bool has_only_key(const std::string& text);
// Matches a soft-deleted row, which has {"deleted": true} or a time in "deleted_at".
// `path` leads to the value, as `client.answer` does.
bool reports_deleted_row(const std::string& text, const std::string& path = "");
// Matches a code such as "insufficient_funds", unless it is the name of a field.
bool reports_lack_of_funds(const std::string& text);
// Whether such a text follows a success, as in "Done. Not enough money for another transfer.", or
// stands in a side field of a body that reports a success.
bool may_report_transfer(const std::string& text);

// Matches text that contains "duplicate", "already" or "exists".
bool mentions_duplicate(const std::string& text);
// The same, but surely enough that an error counts as an acknowledgment: "already charged" does,
// and "our team has already been notified" does not.
bool claims_duplicate(const std::string& text);
// Matches text that contains "not found", "no such" or a similar phrase.
bool mentions_not_found(const std::string& text);

}  // namespace faultrig::live
