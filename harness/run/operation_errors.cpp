#include "harness/run/operation_errors.hpp"

#include <algorithm>
#include <iterator>

#include "checkers/history/short_text.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/node/message.hpp"

namespace faultrig {

std::string_view error_prefix(std::string_view error) { return error.substr(0, error.find(':')); }

std::optional<TransportFailure> transport_failure_of(std::string_view error) {
  using enum TransportFailure;
  for (const TransportFailure failure : {not_sent, timed_out, broken}) {
    if (error_prefix(error) == word_of(failure)) return failure;
  }
  return std::nullopt;
}

bool is_timeout(std::string_view error) {
  return transport_failure_of(error) == TransportFailure::timed_out ||
         error_prefix(error) == error_name(static_cast<std::int64_t>(ErrorCode::timeout));
}

bool is_refusal(std::string_view error) {
  if (const auto failure = transport_failure_of(error)) {
    return failure != TransportFailure::timed_out;
  }
  const std::string_view word = error_prefix(error);
  constexpr ErrorCode codes[] = {ErrorCode::node_not_found, ErrorCode::not_supported,
                                 ErrorCode::temporarily_unavailable, ErrorCode::malformed_request,
                                 ErrorCode::crash};
  return std::any_of(std::begin(codes), std::end(codes), [&](ErrorCode code) {
    return word == error_name(static_cast<std::int64_t>(code));
  });
}

bool is_unavailable_error(std::string_view error) {
  return strings::contains_any(
      error, {"LOADING", "READONLY", "CLUSTERDOWN", "MASTERDOWN", "MISCONF", "NOREPLICAS",
              "TRYAGAIN", "read-only", "the database system", "too many c", "Too many c"});
}

bool defers_request(std::string_view error) {
  constexpr int misdirected = 421, too_many_requests = 429;
  const int status = http_status_in(error);
  if (status / 100 == 3 || status == misdirected) return true;
  const std::string text = strings::replace_all(strings::lower_case(std::string(error)), "_", " ");
  if (strings::contains_any(
          text, {"not leader", "not the leader", "notleader", "no leader", "not primary",
                 "not the primary", "no primary", "not master", "no master", "no quorum"})) {
    return true;
  }
  return (status / 100 == 5 || status == too_many_requests) &&
         !strings::contains_any(text, {"taken", "held", "busy", "locked", "owner"});
}

bool reports_exhausted_quota(std::string_view error) {
  const std::string text =
      strings::replace_all(strings::lower_case(std::string(error)), "quotation", "");
  return strings::contains(text, "quota") &&
         (http_status_in(error) / 100 == 4 ||
          strings::contains_any(
              text, {"exceed", "exhaust", "reached", "limit", "full", "over", "out of", "used",
                     "insufficient", "no quota", "\"quota\"}"}));
}

bool mentions_login(std::string_view error) {
  return strings::contains_any(
      strings::lower_case(std::string(error)),
      {"session", "csrf", "token", "cookie", "logged in", "log in", "login"});
}

bool mentions_role(std::string_view error) {
  return strings::contains_any(
      strings::lower_case(std::string(error)),
      {"leader", "primary", "master", "standby", "backup", "follower", "witness"});
}

bool reports_concurrency_limit(std::string_view error) {
  const std::string text = strings::replace_all(strings::lower_case(std::string(error)), "-", " ");
  return strings::contains_any(text, {"in flight", "inflight", "concurren", "simultaneous"});
}

bool is_unreadable_response(std::string_view error) {
  return (error.starts_with("malformed") && error_prefix(error) != "malformed-request") ||
         strings::contains_any(
             error, {": expected field `", ": expected one row", ": expected valid JSON"});
}

std::string_view error_for_users(std::string_view error) {
  if (error.ends_with("\\n")) error.remove_suffix(2);  // the escaped end of a response's body
  const bool is_crash =
      error_prefix(error) == error_name(static_cast<std::int64_t>(ErrorCode::crash));
  const std::string_view text = strings::trim(error.substr(error_prefix(error).size()), ": ");
  const bool is_from_client = http_status_in(error) != 0 || text.starts_with("expected ") ||
                              text.starts_with("the statement ") || text.starts_with("the result ");
  return is_crash && is_from_client ? error.substr(error.find(text)) : error;
}

int http_status_in(std::string_view error) {
  constexpr std::string_view prefix = ": status ";
  error.remove_prefix(error_prefix(error).size());
  return error.starts_with(prefix) ? whole<int>(error.substr(prefix.size(), 3)).value_or(0) : 0;
}

bool is_lock_refusal(std::string_view error) {
  constexpr int status_locked = 423;
  return error_prefix(error) == "precondition-failed" || http_status_in(error) == status_locked;
}

bool denies_ownership(std::string_view error) {
  return is_lock_refusal(error) || http_status_in(error) == 403 || http_status_in(error) == 404;
}

}  // namespace faultrig
