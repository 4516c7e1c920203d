// Reads the formats of other isolation checkers, which list the transactions of each session in
// order and have no times:
//
//   r(1,5,0,3)                Plume, PolySI: key, value, session and transaction, which is -1 if
//   w(2,7,0,3)                it failed
//   r 1 5                     AWDIT: --- ends a transaction, === a session
//   w 2 7
//   [x==5 y:=7] [x==?]!       DBCop: == reads, := writes, ? is nil, ! failed; --- ends a session
//   [[{"events": [{"Read": {"variable": 1, "version": 5}}], "committed": true}]]
//                             the same in JSON, also in a map as "data"; before 2020 events were
//                             {"write": false, "variable": 1, "value": 5, "success": true}
//
// A read of 0 observes the initial state, unless 0 was written to that key. DBCop uses nil for
// that. Cost: linear.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/history.hpp"

namespace faultrig {

// Returns whether the text begins like a history of Plume, PolySI, AWDIT or DBCop.
bool looks_like_sessions(std::string_view text);

// Parses such a history. Each session becomes a process, and only the order within a session is
// meaningful. Throws HistoryError with the line.
History read_sessions(std::string_view text, const std::string& source);

// Converts DBCop's history.bincode to DBCop's JSON. Returns nullopt for any other content. The
// layout is:
//
//   5 numbers, 3 texts (information, start, end), then lists of lists of transactions:
//   a list of events (is it a write, variable, value, success) and a success
//
// Numbers and lengths take eight bytes, little-endian, and a boolean takes one. Fields have no
// names, so content is accepted only if it parses to the last byte. Source: the types of DBCop up
// to 2023 and bincode 1's documentation. Cost: linear.
std::optional<std::string> json_of_bincode(std::string_view content);

}  // namespace faultrig
