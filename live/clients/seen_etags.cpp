#include "live/clients/seen_etags.hpp"

namespace faultrig::live {

void SeenEtags::remember(const Value& key, const Value& value, const std::string& etag) {
  if (etag.empty() || etag.starts_with("W/")) return;
  const std::lock_guard lock(mutex_);
  if (etags_.insert_or_assign({key, value}, etag).second) order_.emplace_back(key, value);
  if (order_.size() <= max_values) return;
  etags_.erase(order_.front());
  order_.pop_front();
}

std::string SeenEtags::find(const Value& key, const Value& value) {
  const std::lock_guard lock(mutex_);
  const auto found = etags_.find({key, value});
  return found == etags_.end() ? "" : found->second;
}

}  // namespace faultrig::live
