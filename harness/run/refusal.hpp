// Reads the `error` of an operation. The history format puts a code first: "timed-out: after 1 s".
// harness/client.hpp writes these codes.
#pragma once

#include <optional>
#include <string_view>

#include "harness/client.hpp"

namespace faultrig {

// The code of an operation that was still in flight when the run stopped.
inline constexpr std::string_view cut_off_word = "cut off";

// The code that the error begins with; a view of `error`.
std::string_view error_word(std::string_view error);
// Why no answer came; nothing for any other error.
std::optional<TransportFailure> transport_failure_of(std::string_view error);
// Whether the node did no work for the client: nothing was sent, the connection broke, or the node
// said that it cannot serve. A timeout is no refusal, nor is an answer such as "another value".
bool is_refusal(std::string_view error);

}  // namespace faultrig
