#include "harness/client.hpp"

#include <fmt/format.h>

#include "checkers/history/shown_text.hpp"

namespace faultrig {

std::string printable(std::string_view text, std::size_t longest) { return shown(text, longest); }

Completion completion_of_error(const ClientCodec& codec, const Invocation& invocation,
                               const Value& body) {
  const std::int64_t code = body.integer_or("code", 13);
  const bool certain = is_definite(code) || codec.is_idempotent(invocation);
  const Value* given = body.find("code");
  const bool is_number = given == nullptr || given->is_integer();
  const std::string name = is_number ? std::string(error_name(code))
                                     : "code " + printable(given->to_string()) + " is no number";
  return {certain ? Outcome::fail : Outcome::info, Value(),
          fmt::format("{}: {}", name, printable(body.string_or("text", "")))};
}

std::string_view word_of(TransportFailure failure) {
  switch (failure) {
    case TransportFailure::not_sent:
      return "not-sent";
    case TransportFailure::timed_out:
      return "timed-out";
    case TransportFailure::broken:
      return "broken";
  }
  return "?";
}

Completion completion_of_failure(const ClientCodec& codec, const Invocation& invocation,
                                 TransportFailure failure, std::string_view detail) {
  const bool certain = failure == TransportFailure::not_sent || codec.is_idempotent(invocation);
  return {certain ? Outcome::fail : Outcome::info, Value(),
          fmt::format("{}: {}", word_of(failure), detail)};
}

}  // namespace faultrig
