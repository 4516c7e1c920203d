// Classifies the `error` of an operation. In a history, an error begins with a code, as in
// "timed-out: after 1 s". harness/client.hpp writes these codes.
#pragma once

#include <optional>
#include <string_view>

#include "harness/client.hpp"

namespace faultrig {

// The code of an operation that was still in flight when the run stopped.
inline constexpr std::string_view cut_off_word = "cut off";

// Returns the code that the error begins with, as a view into `error`.
std::string_view error_prefix(std::string_view error);
// Returns why no response arrived, or nothing if the error is not a transport failure.
std::optional<TransportFailure> transport_failure_of(std::string_view error);
// Returns whether the request timed out: for faultrig, or for a client program or a node, which
// report that as error 0.
bool is_timeout(std::string_view error);
// Returns whether the node failed to serve the client: nothing was sent, the connection broke, or
// the error code says that it cannot serve, which includes `crash`. The operation may still have
// taken effect. Timeouts and responses such as "another value" are not refusals.
bool is_refusal(std::string_view error);
// Returns whether this is one of the errors with which Redis and SQL servers refuse all requests.
bool is_unavailable_error(std::string_view error);
// Whether a refusal sends the client to another node or to a later time, and does not say that a
// lock is taken.
bool defers_request(std::string_view error);
// Returns whether the error mentions a session, a token or a login.
bool mentions_login(std::string_view error);
// Returns whether the error says that a quota is used up, and does not only name a table of quotas.
bool reports_exhausted_quota(std::string_view error);
// Returns whether the error speaks of a role such as leader or standby.
bool mentions_role(std::string_view error);
// Returns whether a response arrived, but was not what the client expects.
bool is_unreadable_response(std::string_view error);
// Returns the error without the code `crash` if a built-in client gave it, where it only means that
// the outcome is unknown.
std::string_view error_for_users(std::string_view error);
// Returns the status in an error of the HTTP client, or 0 if it has none.
int http_status_in(std::string_view error);
// Returns whether this error of an acquire or a release means that another owner has the lock.
bool is_lock_refusal(std::string_view error);
// Returns whether this error of a release means that the client does not hold the lock.
bool denies_ownership(std::string_view error);

// Returns whether the error is about the number of requests at once. Unlike a rate limit or a
// quota, such a limit lets some request through unless its slots have leaked.
bool reports_concurrency_limit(std::string_view error);

}  // namespace faultrig
