#include "live/clients/seen_etags.hpp"

namespace faultrig::live {
namespace {

template <typename Key, typename Mapped>
void forget_oldest(std::map<Key, Mapped>& entries, std::deque<Key>& order) {
  if (order.size() <= SeenEtags::max_values) return;
  entries.erase(order.front());
  order.pop_front();
}

}  // namespace

std::optional<Value> SeenEtags::remember(const Value& key, const Value& value,
                                         const std::string& etag) {
  if (etag.empty() || etag.starts_with("W/")) return {};
  const std::lock_guard lock(mutex_);
  if (etags_.insert_or_assign({key, value}, etag).second) order_.emplace_back(key, value);
  const auto [first, is_new] = values_.try_emplace({key, etag}, value);
  std::optional<Value> other;
  if (first->second != value) other = first->second;
  if (is_new) order_of_etags_.push_back(first->first);
  forget_oldest(etags_, order_);
  forget_oldest(values_, order_of_etags_);
  return other;
}

std::string SeenEtags::find(const Value& key, const Value& value) {
  const std::lock_guard lock(mutex_);
  const auto found = etags_.find({key, value});
  return found == etags_.end() ? "" : found->second;
}

}  // namespace faultrig::live
