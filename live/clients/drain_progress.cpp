#include "live/clients/drain_progress.hpp"

#include <utility>

namespace faultrig::live {

bool DrainProgress::has_advanced(const Value::List& rows) {
  std::multiset<Value> numbers;
  std::set<Value> ids;
  for (const Value& row : rows) {
    if (!row.as_list().empty()) ids.insert(row.as_list().front());
    for (const Value& field : row.as_list()) {
      if (field.is_number()) numbers.insert(field);
    }
  }
  bool has_changed =
      std::erase_if(awaited_, [&](const Value& id) { return !ids.contains(id); }) > 0;
  if (awaited_.empty()) awaited_ = std::move(ids);
  if (rows.size() <= min_rows_) {
    has_changed = has_changed || rows.size() < min_rows_ || numbers != numbers_;
    min_rows_ = rows.size();
    numbers_ = std::move(numbers);
  }
  return has_changed;
}

}  // namespace faultrig::live
