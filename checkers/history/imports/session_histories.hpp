// Histories that list the transactions of each session in order, in their text and binary formats.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/history.hpp"

namespace faultrig {

// Histories of transactions that tell what each session executed, one transaction after the
// other, and nothing of time, as tools write them that check isolation levels:
//
//   r(1,5,0,3)                Plume, PolySI: key, value, session and transaction; a transaction -1
//   w(2,7,0,3)                failed
//   r 1 5                     AWDIT: --- ends a transaction, === a session
//   w 2 7
//   [x==5 y:=7] [x==?]!       DBCop: == reads, := writes, ? is nil, ! failed; --- ends a session
//   [[{"events": [{"Read": {"variable": 1, "version": 5}}], "committed": true}]]
//                             the same in JSON, also in a map as "data"; before 2020 events were
//                             {"write": false, "variable": 1, "value": 5, "success": true}
//
// Where nobody wrote 0 to a key, a read of 0 found it as it was before its first write; DBCop has
// nil for that. Cost: linear.

// By what stands first.
bool looks_like_sessions(std::string_view text);

// Sessions are processes; of their operations only the order within each session means anything.
// Throws HistoryError with the line.
History read_sessions(std::string_view text, const std::string& source);

// DBCop's history.bincode: the same sessions, as Rust's bincode writes them.
//
//   5 numbers, 3 texts (information, start, end), then lists of lists of transactions:
//   a list of events (is it a write, variable, value, success) and a success
//
// Numbers and lengths take eight bytes, the lowest first, a boolean takes one, and nothing names a
// field. So only what fits to the last byte is taken for one. Source: the types of DBCop up to 2023
// and bincode 1's documentation. Cost: linear.

// The same in DBCop's JSON; nothing when the content is something else.
std::optional<std::string> json_of_bincode(std::string_view content);

}  // namespace faultrig
