// Remembers the ETags that reads have shown, so that a compare-and-set with an outdated value can
// be sent with that value's ETag. Otherwise only a race would test the server's If-Match.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "checkers/history/value.hpp"

namespace faultrig::live {

class SeenEtags {
 public:
  static constexpr std::size_t max_values = 10'000;  // the oldest are forgotten first

  // Ignores a weak or missing ETag, which If-Match cannot use. Returns another value that the key
  // has had with the same ETag, if there is one.
  std::optional<Value> remember(const Value& key, const Value& value, const std::string& etag);
  // Returns the last ETag that the key had with this value, or "".
  std::string find(const Value& key, const Value& value);

 private:
  using KeyAndValue = std::pair<Value, Value>;
  using KeyAndEtag = std::pair<Value, std::string>;

  std::mutex mutex_;
  std::map<KeyAndValue, std::string> etags_;
  std::deque<KeyAndValue> order_;
  std::map<KeyAndEtag, Value> values_;
  std::deque<KeyAndEtag> order_of_etags_;
};

}  // namespace faultrig::live
