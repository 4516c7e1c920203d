// Several files of one history, put together by their times: the log of each client in a file of
// its own, as etcd's robustness tests write them.
//
// A process keeps its name with that of its file behind it, since the same number may be somebody
// else in another file; places count within the file. Cost: n log n.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/any_history.hpp"

namespace faultrig {

struct HistoryPart {
  std::string source;  // path of the file
  AnyHistory read;
};

// What tells the files apart: "client-1" and "client-2" of client-1/ops.json and client-2/ops.json.
std::vector<std::string> distinct_names(const std::vector<HistoryPart>& parts);

// `source` names the whole in errors. Throws HistoryError where a part has no times.
AnyHistory merged_history(std::vector<HistoryPart> parts, const std::string& source);

}  // namespace faultrig
