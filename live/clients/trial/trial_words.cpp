#include "live/clients/trial/trial_words.hpp"

#include <algorithm>

#include "live/clients/conversation.hpp"

namespace faultrig::live {
namespace {

bool contains(const Value& list, const Value& value) {
  return list.is_list() && std::ranges::count(list.as_list(), value) > 0;
}

Value write_register(std::int64_t key, const Value& value) {
  return Value::map({{"type", "write"}, {"key", key}, {"value", value}});
}
Value read_register(std::int64_t key) { return Value::map({{"type", "read"}, {"key", key}}); }
bool register_shows(const Value& answer, const Value& value) {
  return field(answer, "value") == value;
}

Value add_element(std::int64_t, const Value& value) {
  return Value::map({{"type", "add"}, {"element", value}});
}
Value read_set(std::int64_t) { return Value::map({{"type", "read"}}); }
bool set_shows(const Value& answer, const Value& value) {
  return contains(field(answer, "value"), value);
}

Value one_step(const char* what, std::int64_t key, const Value& value) {
  const Value step = Value::list({what, key, value});
  return Value::map({{"type", "txn"}, {"txn", Value::list({step})}});
}
Value append_element(std::int64_t key, const Value& value) {
  return one_step("append", key, value);
}
Value read_list(std::int64_t key) { return one_step("r", key, Value()); }
bool list_shows(const Value& answer, const Value& value) {
  const Value& steps = field(answer, "txn");
  if (!steps.is_list() || steps.as_list().empty()) return false;
  const Value& step = steps.as_list().front();
  return step.is_list() && step.as_list().size() == 3 && contains(step.as_list()[2], value);
}

}  // namespace

const std::vector<TrialWords>& trial_words() {
  static const std::vector<TrialWords> all = {
      {"register", true, write_register, read_register, register_shows},
      {"set", false, add_element, read_set, set_shows},
      {"append", false, append_element, read_list, list_shows},
  };
  return all;
}

}  // namespace faultrig::live
