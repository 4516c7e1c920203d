// Parses the micro-operations of a transaction: ["r", key, value], ["w", key, value] or ["append",
// key, value]; also "read" and "write". In the request, the values of reads are nil or missing. The
// response repeats the request and fills them in.
#pragma once

#include <optional>
#include <string>

#include "checkers/history/value.hpp"

namespace faultrig {

// A parsed micro-operation. It points into the Value that it was parsed from.
struct ParsedAccess {
  // `unmatched`: a row that a query did not return (predicate_reads.hpp).
  enum class Kind { read, write, append, unmatched };

  Kind kind = Kind::read;
  const Value* key = nullptr;
  const Value* value = nullptr;
};

// Parses a micro-operation. Returns nullopt if the value is not one.
std::optional<ParsedAccess> parse_access(const Value& text);

// Returns whether the request is a list of reads.
bool is_read_only(const Value& transaction);

// Returns whether the response step `told` matches the request step `asked` in kind, key and
// written value. A nil value matches any.
bool access_matches(const ParsedAccess& asked, const ParsedAccess& told);

// Returns why the response does not match the request, which must be a list; empty if it matches.
// It must have the same steps in the same order. A nil response matches only a request without
// reads.
std::string response_mismatch(const Value& request, const Value& answer);

// Formats a value for an error message, shortened if it is long.
std::string shown_value(const Value& value);

// Returns the canonical form of a key. 7, "7" and :7 are the same key, since JSON maps have only
// string keys.
Value canonical_key(const Value& key);

}  // namespace faultrig
