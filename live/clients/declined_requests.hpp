// Recognizes conditional requests that an HTTP API may have declined with status 200.
#pragma once

#include <map>
#include <mutex>
#include <string>

namespace faultrig::live {

// By a well-known field, as in {"swapped": false} or {"matchedCount": 0}.
bool reports_no_change(const std::string& body);

// By comparison with the responses to the other compare-and-sets of a run, most of which succeed.
class CasResponses {
 public:
  // Counts the response, and says whether another form has been more common. Values, IDs and times
  // do not belong to the form; field names, Booleans, zeros, nulls and plain words do.
  bool is_unusual(const std::string& body);

 private:
  std::mutex mutex_;
  std::map<std::string, int> counts_;  // by form
  std::string usual_;
};

}  // namespace faultrig::live
