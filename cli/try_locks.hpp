// Decides for `faultrig try` whether a lock's requests really take and free it. A request
// with the wrong method or field often gets status 200 too.
#pragma once

#include <map>
#include <set>
#include <string>

#include "checkers/history/event.hpp"

namespace faultrig {

class LockHandovers {
 public:
  // Takes each invocation and completion. Only one request may be in flight at a time.
  void on_event(const Event& event);
  // Returns whether a few locks have passed to another owner and one was refused, or it is no use
  // waiting for that.
  bool has_seen_enough() const;
  // Returns advice if released locks stay taken or held ones are granted again, and otherwise "".
  std::string problem() const;

 private:
  struct Lock {
    std::set<Value> holders;  // the owners that may hold it
    Value last_holder;        // nil before the first grant
    bool is_held = false;     // the last holder has not tried to release it
  };

  std::map<Value, Lock> locks_;
  Value owner_;  // of the request in flight
  int requests_ = 0;
  int refusals_of_released_ = 0;
  int handovers_ = 0;
  bool has_granted_held_lock_ = false;
  bool has_refused_ = false;
};

}  // namespace faultrig
