// Reads what an application returns for a request template, and recognizes responses that show a
// mistake in the template. These become unreadable replies, which the check of the setup reports.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/client.hpp"

namespace faultrig {

// Many applications keep keys as strings, such as "17", "1,700", "17.00" or "order-17".
Value as_number_if_possible(const Value& value);
// The same for a count or a balance, which may have a sign and a dollar sign, but no other text.
Value as_amount_if_possible(const Value& value);

// Row IDs count up as elements do, so a read of the wrong column would seem to work until a request
// fails. Clients therefore skip the first unused number, which only such a read can return.
bool shows_row_ids(const Value& list, std::int64_t skipped);
Completion row_ids_mistake(std::int64_t skipped);

// For a read of one key, or a dequeue, that returned a list or an object. Names the field that has
// one of the written values, if there is one, as the value for `key` under [client].
Completion structure_mistake(const Value& read, const std::set<Value>& written,
                             std::string_view key);
// The same for a list whose new rows are objects, if it is one.
std::optional<Completion> whole_rows_mistake(const Value& list, const std::set<Value>& old_rows,
                                             const std::set<Value>& written);

// For a bank that did not begin with these accounts and this total.
Completion initial_balances_mistake(std::size_t accounts, std::int64_t total,
                                    const Value& balances);

// Whether two HTTP templates, such as "GET /item/{key}" and "PUT /items/{key} {value}", seem meant
// to name one resource and do not. Paths that name an operation, such as /get/{key}, differ on
// purpose.
bool has_other_path(const std::string& read, const std::string& write);
// For status 404 from such a read, until one has returned a value.
Completion read_path_mistake();

}  // namespace faultrig
