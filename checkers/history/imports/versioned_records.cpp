#include "checkers/history/imports/versioned_records.hpp"

#include "checkers/history/loose_fields.hpp"

namespace faultrig {
namespace {

// The input or output of a record; the record itself if its fields are not nested.
const Value& side_of(const Value& record, std::initializer_list<std::string_view> names) {
  const Value* side = find_loosely(record, names);
  return side != nullptr && side->is_map() ? *side : record;
}

const Value& request_side(const Value& record) { return side_of(record, {"input", "request"}); }
const Value& response_side(const Value& record) { return side_of(record, {"output", "response"}); }

const Value* expected_version(const Value& record) {
  return find_loosely(request_side(record), {"expectedversion", "version"});
}

std::string error_word(const Value& record) {
  const Value* error = find_loosely(response_side(record), {"err", "error", "status"});
  return error != nullptr && error->is_string() ? loosely_spelled(error->as_string()) : "";
}

}  // namespace

bool is_versioned_model(std::string_view model) {
  return loosely_spelled(model) == "versionedregister";
}

bool shows_versions(const Value& record, bool is_model_named) {
  if (expected_version(record) == nullptr) return false;
  const Value& response = response_side(record);
  return is_model_named || error_word(record) == "errversion" ||
         (&response != &record && find_loosely(response, {"version"}) != nullptr &&
          find_loosely(response, {"err"}) != nullptr);
}

void make_versioned(OperationRecords::Record& record) {
  const std::string error = error_word(record.map);
  const bool is_absent = error == "errnokey";
  Value& result = record.completion.value;
  if (record.invocation.f == "put") {
    const Value* version = expected_version(record.map);
    Value& input = record.invocation.value;
    input = Value::list({version == nullptr ? Value(0) : *version, input});
    result = is_absent ? Value("absent") : error == "errversion" ? Value(false) : Value();
    if (!result.is_nil() && (record.told_end || record.told_duration)) {
      record.completion.type = EventType::ok;
      record.has_end = true;
      record.is_odd = false;
      record.refusal.clear();
    }
  } else {
    const Value* version = find_loosely(response_side(record.map), {"version"});
    const bool is_unwritten =
        (version == nullptr || *version == Value(0)) && (result.is_nil() || result == Value(""));
    result = is_absent || is_unwritten
                 ? Value::list({0, Value()})
                 : Value::list({version == nullptr ? Value() : *version, result});
  }
  std::erase_if(record.left, [](const OperationRecords::Left& field) {
    return loosely_spelled(field.name).ends_with("version");
  });
}

}  // namespace faultrig
