#include "live/clients/declined_requests.hpp"

#include <algorithm>
#include <optional>

#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"

namespace faultrig::live {
namespace {

constexpr std::size_t max_forms = 100, max_keys = 1'000;
// Under contention none may have to succeed, but a server that declined would have two forms.
constexpr int enough_same_forms = 30;

std::optional<Value> json_in(const std::string& body) {
  try {
    return parse_json(strings::lower_case(body));
  } catch (const JsonError&) {
    return std::nullopt;
  }
}

// A text with a digit may be an ID, a time or a node's name.
std::string form_of(const Value& value) {
  if (value.is_string()) {
    const bool is_words = value.as_string().find_first_of("0123456789") == std::string::npos;
    return is_words ? value.as_string() : "";
  }
  if (value.is_list()) return value.as_list().empty() ? "[]" : "[...]";
  if (!value.is_map()) {
    const bool is_flag = value.is_nil() || value == Value(true) || value == Value(false);
    return is_flag || value == Value(0) ? value.to_string() : "";
  }
  std::string form;
  for (const auto& [name, field] : value.as_map()) {
    const bool may_vary =
        strings::contains_any(name, {"id", "tag", "token", "rev", "hash", "time", "took", "ms",
                                     "elapsed", "duration", "node", "leader", "host", "key"});
    form += form_of(name) + ":" + (may_vary ? "" : form_of(field)) + ",";
  }
  return "{" + form + "}";
}

}  // namespace

bool reports_no_change(const std::string& text) {
  const std::optional<Value> body = json_in(text);
  if (!body || !body->is_map()) return body == Value(false);
  return std::ranges::any_of(body->as_map(), [](const Value::Field& field) {
    const auto& [name, value] = field;
    if (strings::contains_any(name, {"unchanged", "unmodified", "mismatch", "not"})) return false;
    const bool names_effect = strings::contains_any(
        name, {"swapped", "succeeded", "applied", "updated", "changed", "matched", "modified",
               "affected", "written", "stored", "committed", "released", "unlocked"});
    if (value == Value(false)) return names_effect || name == "result";
    return names_effect && value == Value(0) && !name.ends_with("at");  // as in updated_at
  });
}

bool names_row_count(const std::string& field) {
  return strings::contains_any(strings::lower_case(field),
                               {"updated", "inserted", "changed", "changes", "matched", "modified",
                                "affected", "written", "stored", "added", "accepted", "rows"});
}

bool reports_taken_lock(const std::string& text) {
  const Value body = json_in(text).value_or(Value());
  const auto is_false = [&](const char* field) { return body.field_or_nil(field) == Value(false); };
  return is_false("acquired") || is_false("granted") || is_false("obtained");
}

CasResponses::Update CasResponses::begin(const Value& request) {
  const bool is_cas = request.field_or_nil("type") == Value("cas");
  Update update{request.field_or_nil("key"), request.field_or_nil(is_cas ? "to" : "value")};
  const std::lock_guard lock(mutex_);
  if (keys_.size() >= max_keys && !keys_.contains(update.key)) return update;
  Key& key = keys_[update.key];
  update.number = ++key.sent;
  update.is_alone = key.in_flight++ == 0;
  update.has_current_value = is_cas && key.value == request.field_or_nil("from");
  update.has_other_value = is_cas && (key.value ? !update.has_current_value : !key.was_written);
  key.was_written = key.was_written || !is_cas || request.field_or_nil("from").is_nil();
  key.value.reset();
  return update;
}

void CasResponses::note_refusal() {
  const std::lock_guard lock(mutex_);
  declines_with_status_ = true;
}

bool CasResponses::is_undisturbed(const Update& update) const {
  return update.is_alone && keys_.at(update.key).sent == update.number;
}

bool CasResponses::acknowledges(const Update& cas, const std::string& body) {
  const std::string form = form_of(json_in(body).value_or(Value(body)));
  const std::lock_guard lock(mutex_);
  if (declines_with_status_ || acknowledging_forms_.size() >= max_forms) return true;
  if (same_forms_ == 0) first_form_ = form;
  same_forms_ = same_forms_ >= 0 && form == first_form_ ? same_forms_ + 1 : -1;
  if (same_forms_ >= enough_same_forms || (cas.has_current_value && is_undisturbed(cas))) {
    acknowledging_forms_.insert(form);
  }
  return acknowledging_forms_.contains(form) || (acknowledging_forms_.empty() && body.empty());
}

std::optional<bool> CasResponses::does_zero_acknowledge(const Update& cas) {
  const std::lock_guard lock(mutex_);
  if (zero_acknowledges_) return zero_acknowledges_;
  if ((cas.has_current_value || cas.has_other_value) && is_undisturbed(cas)) {
    zero_acknowledges_ = cas.has_current_value;
  } else if (++unclear_zeros_ >= enough_same_forms && !declines_with_status_) {
    zero_acknowledges_ = false;  // under such contention, some must have been declined
  }
  return zero_acknowledges_;
}

void CasResponses::end(const Update& update, bool was_acknowledged) {
  const std::lock_guard lock(mutex_);
  if (update.number == 0) return;
  Key& key = keys_.at(update.key);
  if (was_acknowledged && is_undisturbed(update)) key.value = update.value;
  --key.in_flight;
}

}  // namespace faultrig::live
