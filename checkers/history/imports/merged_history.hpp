// Merges the files of one history by their timestamps, as when each client logs to its own file in
// etcd's robustness tests.
//
// The file's name is appended to each process name, since two files may use one number for
// different clients. Positions in messages refer to the original file. Cost: O(n log n).
#pragma once

#include <string>
#include <vector>

#include "checkers/history/any_history.hpp"

namespace faultrig {

struct HistoryPart {
  std::string source;  // path of the file
  AnyHistory read;
};

// Returns the part of each path that distinguishes it: "client-1" and "client-2" for
// client-1/ops.json and client-2/ops.json.
std::vector<std::string> distinct_names(const std::vector<HistoryPart>& parts);

// Merges the parts by time. `source` names the result in errors. Throws HistoryError if a part has
// no times.
AnyHistory merged_history(std::vector<HistoryPart> parts, const std::string& source);

}  // namespace faultrig
