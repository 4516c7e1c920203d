// Decides which object a read without a key refers to. Maelstrom reads both a g-set and a g-counter
// with a bare {type: "read"}. A node that serves both uses the request's `of` field ("set" or
// "counter"), or else the workload that its clients run (--workload).
#pragma once

#include <optional>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

enum class ReadSubject { key, set, counter };

// Returns what a keyless read means in that workload, or `key` if its reads always have a key.
ReadSubject keyless_subject(std::string_view workload);
// Returns the subject given by the read's `key` or `of` field, or nullopt if it has neither.
std::optional<ReadSubject> subject_of(const Value& read);
// Returns a copy of the request. A read with neither `key` nor `of` gets an `of` field that names
// `keyless`, if that is the set or the counter.
Value with_subject(const Value& body, ReadSubject keyless);

}  // namespace faultrig
