// Read, write and compare-and-set on a map of registers. These are the requests of the `register`
// workload, with the replies and error codes of Maelstrom's lin-kv.
#pragma once

#include <map>
#include <string>

#include "harness/node/message.hpp"

namespace faultrig {

using RegisterMap = std::map<Value, Value>;

struct RegisterProblem {
  ErrorCode code{};
  std::string text = {};  // empty if the request is valid
};
// Checks that the request is read {key}, write {key, value} or cas {key, from, to}.
RegisterProblem validate_register_request(const Value& request);

// Executes the request and returns the body of the reply. An invalid request changes nothing.
Value::Map execute_register_request(RegisterMap& registers, const Value& request);

}  // namespace faultrig
