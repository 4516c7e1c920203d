// One access of a transaction as histories write it: ["r", key, value], ["w", key, value] or
// ["append", key, value]; also "read" and "write". The request leaves the values of its reads open
// (nil, or nothing), the answer repeats the request and fills them in.
#pragma once

#include <optional>
#include <string>

#include "checkers/history/value.hpp"

namespace faultrig {

// Points into the value it was read from.
struct AccessText {
  // `unmatched`: a row that a query did not return (predicate_reads.hpp).
  enum class Kind { read, write, append, unmatched };

  Kind kind = Kind::read;
  const Value* key = nullptr;
  const Value* value = nullptr;
};

// Nothing for what is no access.
std::optional<AccessText> access_text_from(const Value& text);

// Whether `told` is the answer to `asked`: of the same kind, key and written value.
bool answers_access(const AccessText& asked, const AccessText& told);

// What is wrong with an answer that is none to this request, a list; empty when it is one. It has
// as many accesses, of the same kinds, keys and written values, in the same order. Nil is an answer
// where nothing was read.
std::string why_not_answered(const Value& request, const Value& answer);

// For complaints; cut where it is long.
std::string shown_value(const Value& value);

// 7, "7" and :7 are one key, as JSON has text alone for the keys of maps.
Value key_name(const Value& key);

}  // namespace faultrig
