// Puts the rows of a bank in the order of their accounts. A query without ORDER BY, or an API that
// lists the richest first, returns them in an order that changes.
#pragma once

#include <string>

#include "checkers/history/value.hpp"

namespace faultrig::live {

// Sorts `balances`, which `path` (such as "*.balance") has extracted from `body`, by account. They
// are returned unchanged unless another field of the rows numbers the accounts, as `id` or "ACC-3"
// does.
Value sorted_by_account(const Value& balances, const Value& body, const std::string& path);

}  // namespace faultrig::live
