// The names that other tools use for the fields of a history and for the outcomes of operations.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "checkers/history/foreign/times.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// What other programs call the fields of their histories: process, client_id, threadId ... are one
// thing, start_ms and beginTime another.
//
// A name is read in any case, without _, - and blanks, and may end in a unit of time. If several
// fields say the same thing, the one named first in the table counts, since it is the surer name. A
// name that is not in the table may mean anything (ambiguities.hpp). Cost: a look-up.

enum class FieldKind : std::uint8_t {
  unheard,    // of a name that nobody here knows
  note,       // for people, or known not to change what happened: host, trace_id, attempt
  process,    // who asks
  place,      // who was asked: node, server
  call_id,    // the same in the two events of one operation
  operation,  // f, op, method
  label,      // type, kind, event: a word that may be an operation, an outcome or a half of one
  outcome,    // status, success, code
  trouble,    // error, timeout
  presence,   // found, exists
  value,      // what was asked for, and of a read what it returned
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
  std::uint8_t rank = 0;  // the smaller, the surer
  TimeUnit unit = TimeUnit::unsaid;
};

FieldMeaning meaning_of(std::string_view field);

// The same, and quick for names that come again and again.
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

// How other programs name the outcome of an operation: "failed", TIMEOUT, 503, acked: false.
//
// What was answered with "done" took effect. Everything else claims as little as the word allows:
// `refused` says that nothing happened, `unsure` that nobody knows. A word that is in no table is
// `odd`: whoever reads it must say so and not guess. Numbers are those of HTTP, or 0 for "fine".

// The later, the more it counts where two fields say different things.
enum class Ending : std::uint8_t { unsaid, done, absent, refused, odd, unsure };

// Which half of an operation an event is, where a word says so: "request", "returned".
enum class Half : std::uint8_t { unsaid, invocation, completion };

Half half_named(std::string_view word);
// `odd` for a word that names no ending.
Ending ending_named(std::string_view word);
// What a field of kind outcome, trouble or presence says.
Ending ending_in(const std::string& field, FieldKind kind, const Value& value);

// Whether the field says that nothing was done. `denied`: it says that nobody knows, as a timeout
// does, whatever other fields say.
enum class Refusal : std::uint8_t { unsaid, said, denied };
Refusal refusal_in(const std::string& field, FieldKind kind, const Value& value);

}  // namespace faultrig
