// Reads what an application returns for a request template, and recognizes responses that show a
// mistake in the template. These become unreadable replies, which the check of the setup reports.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/client.hpp"

namespace faultrig {

// Extracts the number from a string such as "17", "1,700", "17.00" or "order-17", since many
// applications store keys as strings. Returns other values unchanged.
Value as_number_if_possible(const Value& value);
// Like `as_number_if_possible`, for a count or a balance. It allows a sign and a dollar sign, but
// no other text.
Value as_amount_if_possible(const Value& value);

// Returns whether a read seems to list row IDs instead of the added elements. Both count up, so the
// wrong column would appear to work until a request fails. Clients therefore skip the first unused
// number, which only such a read can return.
bool shows_row_ids(const Value& list, std::int64_t skipped);
// After this many elements, clients skip another number, in case the IDs start where they do.
inline constexpr std::int64_t elements_before_second_skip = 2;
// Returns the completion that reports a setup mistake: a read listed row IDs instead of elements,
// since it contains `skipped`, a number that no client sent.
Completion row_ids_mistake(std::int64_t skipped);

// Reports a list of codes, such as random or hexadecimal IDs, whose digits match elements only by
// chance: "2a" and "2b" are not two copies of 2. Returns nullopt for any other list.
std::optional<Completion> codes_mistake(const Value& list,
                                        const std::function<bool(const Value&)>& was_sent);

// Reports a list in which nearly all elements have one form, as "order-7" does, while another form
// appears only beside it, as "digest-7" may. Such a row may be a duplicate or the application's
// own.
std::optional<Completion> second_form_mistake(const Value& list,
                                              const std::function<bool(const Value&)>& was_sent);

// Reports a read of one key, or a dequeue, that returned a list or an object. If one of its fields
// has a written value, the error suggests that field for `key` under [client].
Completion structure_mistake(const Value& read, const std::set<Value>& written,
                             std::string_view key);
// Reports a list whose new elements are whole rows or nulls instead of numbers. Returns nullopt for
// any other list.
std::optional<Completion> whole_rows_mistake(const Value& list, const std::set<Value>& old_rows,
                                             const std::set<Value>& written);

// Reports a bank that did not start with the expected accounts and total.
Completion initial_balances_mistake(std::size_t accounts, std::int64_t total,
                                    const Value& balances);

// Whether two HTTP templates, such as "GET /item/{key}" and "PUT /items/{key} {value}", seem meant
// to name one resource and do not. Paths that name an operation, such as /get/{key}, differ on
// purpose.
bool has_other_path(const std::string& read, const std::string& write);
// Returns the completion that reports a setup mistake: a read got status 404, and its path differs
// from that of writes. It applies until some read has returned a value.
Completion read_path_mistake();

}  // namespace faultrig
