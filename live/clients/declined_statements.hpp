// Recognizes the results by which an SQL statement or a Redis command declines a request. Neither
// protocol has a status for that.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig::live {

// Returns whether the text is one INSERT, UPDATE or DELETE, whose row count shows all that it did.
bool is_single_write(const std::string& sql);

// Returns whether this result of a script, a function or a query declines an operation of that
// type.
bool is_declining_result(const std::string& type, const Value& result);

// Returns whether the reply to this Redis command says that its condition was not met.
bool is_redis_refusal(const std::vector<std::string>& words, const std::string& type,
                      const Value& reply);

}  // namespace faultrig::live
