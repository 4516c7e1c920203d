// Recognizes the results by which an SQL statement or a Redis command declines a request. Neither
// protocol has a status for that.
#pragma once

#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "checkers/history/value.hpp"
#include "live/clients/declined_requests.hpp"

namespace faultrig::live {

// Returns whether this result of a script, a function or a query declines an operation of that
// type.
bool is_declining_result(const std::string& type, const Value& result);

// Returns whether the reply to this Redis command says that its condition was not met.
bool is_redis_refusal(const std::vector<std::string>& words, const std::string& type,
                      const Value& reply);

// Returns the error response for a request that was declined with this result.
Value declined_with(const Value& result);

// Learns whether a run's transfers return a flag, as in MySQL and Redis, which have no Booleans. A
// 0 could otherwise be the new balance. Thread-safe.
class TransferFlags {
 public:
  // Returns whether the result is below 1 or null, after the first few were all 1 or all 2, and no
  // other has been seen.
  bool declines(const Value& result);

 private:
  std::mutex mutex_;
  Value success_;
  int successes_ = 0;
  bool is_flag_ = true;
};

// Corrects the responses of a run's scripts and queries that returned 0. That usually declines, but
// it may also be a key, the reply of a successful HSET, or a lock's first token. A null from a
// compare-and-set is as ambiguous: Lua returns it for `false`, and for no result at all.
class ZeroResults {
 public:
  using Correction = std::function<Value(Value response)>;

  // Registers a request that is about to be sent. Its response must pass through the result, which
  // must not outlive this object.
  Correction begin(const Value& request);

 private:
  Value complete_acquire(const Value& key, Value response);

  CasResponses zeros_, nulls_;
  std::mutex mutex_;
  std::set<Value> granted_locks_;
};

}  // namespace faultrig::live
