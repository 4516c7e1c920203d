// Recognizes the errors that HTTP APIs report in the body of a response with a 2xx status. These
// are the common forms; runner/misreadings looks for others after an invalid run.
#pragma once

#include <string>

namespace faultrig::live {

// An error of GraphQL or JSON-RPC.
bool reports_errors(const std::string& text);
// Plain text such as "Error: database is locked", or the page of an uncaught exception.
bool is_error_text(const std::string& text);
// An envelope such as {"ok": false} or {"status": "error"}, unless it says that the request had
// been done before.
bool reports_failure(const std::string& text);
// Such an envelope that names an outage. Any other may only say that a key does not exist.
bool reports_failed_lookup(const std::string& text);
// A flag such as {"found": false}, beside which the field of the value is only a placeholder.
bool reports_no_value(const std::string& text);
// A row that a soft delete has marked, as with {"deleted": true} or a time in "deleted_at".
bool reports_deleted_row(const std::string& text);
// A code such as "insufficient_funds", which is not the name of a field.
bool reports_lack_of_funds(const std::string& text);

bool speaks_of_duplicate(const std::string& text);
bool says_not_found(const std::string& text);

}  // namespace faultrig::live
