// Recognizes conditional requests that a server may have declined without an error.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "checkers/history/value.hpp"

namespace faultrig::live {

// Returns whether a well-known field says that nothing changed, as in {"swapped": false} or
// {"matchedCount": 0}.
bool reports_no_change(const std::string& body);

// Whether the body says that the lock is taken, as in {"acquired": false}.
bool reports_taken_lock(const std::string& body);
// Whether the field is named like `updated` or `rowsAffected`.
bool names_row_count(const std::string& field);

// Learns how a run's server acknowledges a compare-and-set, from those that had to succeed: the
// expected value was the last one written, and no other update of the key was under way.
// Cost: a map lookup for each update, and a pass over each response to a compare-and-set.
class CasResponses {
 public:
  struct Update {
    Value key, value;
    std::int64_t number = 0;
    bool is_alone = false, has_current_value = false, has_other_value = false;
  };

  // Registers a write or compare-and-set that is about to be sent, and returns the handle for
  // `acknowledges` and `end`. If `end` never follows, nothing more is learned from that key.
  Update begin(const Value& request);
  // Records that the server declined a compare-and-set with an error, so 2xx means success.
  void note_refusal();
  // Learns from the body of a 2xx response, and returns whether its form is known to acknowledge.
  // Values, IDs and times do not belong to the form; field names, Booleans, zeros, nulls and plain
  // words do.
  bool acknowledges(const Update& cas, const std::string& body);
  // Learns from a script or query that returned 0, and returns whether that means success, or
  // nothing if no request has shown it yet. The first one with a certain outcome decides.
  std::optional<bool> does_zero_acknowledge(const Update& cas);
  // Completes an update. The key's value is then known if it was acknowledged and overlapped no
  // other.
  void end(const Update& update, bool was_acknowledged);

 private:
  struct Key {
    int in_flight = 0;
    std::int64_t sent = 0;
    std::optional<Value> value;  // if it is certain
    bool was_written = false;
  };

  // Whether no other update of the key has overlapped this one so far.
  bool is_undisturbed(const Update& update) const;

  std::mutex mutex_;
  std::map<Value, Key> keys_;
  std::set<std::string> acknowledging_forms_;
  std::string first_form_;
  int same_forms_ = 0;  // responses so far if all had the first form, else -1
  bool declines_with_status_ = false;
  std::optional<bool> zero_acknowledges_;
  int unclear_zeros_ = 0;
};

}  // namespace faultrig::live
