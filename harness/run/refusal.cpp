#include "harness/run/refusal.hpp"

#include <algorithm>
#include <iterator>

#include "harness/node/message.hpp"

namespace faultrig {

std::string_view error_word(std::string_view error) { return error.substr(0, error.find(':')); }

std::optional<TransportFailure> transport_failure_of(std::string_view error) {
  using enum TransportFailure;
  for (const TransportFailure failure : {not_sent, timed_out, broken}) {
    if (error_word(error) == word_of(failure)) return failure;
  }
  return std::nullopt;
}

bool is_refusal(std::string_view error) {
  if (const auto failure = transport_failure_of(error)) {
    return failure != TransportFailure::timed_out;
  }
  const std::string_view word = error_word(error);
  constexpr ErrorCode codes[] = {ErrorCode::node_not_found, ErrorCode::not_supported,
                                 ErrorCode::temporarily_unavailable, ErrorCode::malformed_request,
                                 ErrorCode::crash};
  return std::any_of(std::begin(codes), std::end(codes), [&](ErrorCode code) {
    return word == error_name(static_cast<std::int64_t>(code));
  });
}

}  // namespace faultrig
