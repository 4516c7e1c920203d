// The names that other tools use for the fields of a history and for the outcomes of operations.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "checkers/history/foreign/times.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// What a field of another tool's history means. For example, process, client_id and threadId are
// one kind, and start_ms and beginTime another.
enum class FieldKind : std::uint8_t {
  unheard,    // an unknown name, which may mean anything (ambiguities.hpp)
  note,       // informational, and irrelevant to the check: host, trace_id, attempt
  process,    // the client
  place,      // the target of the request: node, server
  call_id,    // the same in the two events of one operation
  operation,  // f, op, method
  label,      // type, kind, event: may name an operation, an outcome or an event type
  outcome,    // status, success, code
  trouble,    // error, timeout
  presence,   // found, exists
  value,      // the argument, or the result of a read
  answer,     // result, output
  key,        // the object; several fields of this kind name it together
  from,       // of a cas or a transfer
  to,
  amount,
  moment,  // time, ts
  start,
  end,
  duration,
  index,
};
inline constexpr std::size_t field_kinds = static_cast<std::size_t>(FieldKind::index) + 1;

struct FieldMeaning {
  FieldKind kind = FieldKind::unheard;
  std::uint8_t rank = 0;  // among fields of one kind, the lowest rank is the most reliable and wins
  TimeUnit unit = TimeUnit::unsaid;  // from a suffix of the name, as in start_ms
};

// Looks up a field name, ignoring case, `_`, `-` and a namespace before `/`. The name may end in a
// unit of time.
FieldMeaning meaning_of(std::string_view field);

// A cache for `meaning_of`.
class FieldMeanings {
 public:
  FieldMeaning of(const std::string& field) {
    const auto [known, is_new] = known_.try_emplace(field);
    if (is_new) known->second = meaning_of(field);
    return known->second;
  }

 private:
  std::unordered_map<std::string, FieldMeaning> known_;
};

// The outcome of an operation as another tool reports it: "failed", TIMEOUT, 503, acked: false.
// Numbers are HTTP status codes, or 0 for success.
//
// `done` means that it took effect, `absent` that the key was not found, `refused` that it claims
// to have had no effect, and `unsure` that the effect is unknown. `odd` is an unrecognized word,
// which the reader must report and not guess at. If two fields disagree, the later enumerator wins.
enum class Ending : std::uint8_t { unsaid, done, absent, refused, odd, unsure };

// Whether an event is an invocation or a completion, if a word like "request" or "returned" says
// so.
enum class Half : std::uint8_t { unsaid, invocation, completion };

// Classifies an event type. Returns `unsaid` if it names neither an invocation nor a completion.
Half half_named(std::string_view word);
// Classifies an outcome such as "failed". Returns `odd` if it is not recognized.
Ending ending_named(std::string_view word);
// Returns the outcome implied by a field of the kind `outcome`, `trouble` or `presence`.
Ending ending_in(const std::string& field, FieldKind kind, const Value& value);

// Whether a field claims that the operation had no effect. `denied` means that the effect is
// unknown, as after a timeout, whatever other fields claim.
enum class Refusal : std::uint8_t { unsaid, said, denied };
// Returns whether an outcome or error field claims that the operation had no effect (`said`), that
// its effect is unknown (`denied`), or neither (`unsaid`).
Refusal refusal_in(const std::string& field, FieldKind kind, const Value& value);

}  // namespace faultrig
