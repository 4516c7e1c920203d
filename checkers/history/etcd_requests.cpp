#include "checkers/history/etcd_requests.hpp"

#include <algorithm>
#include <string_view>

namespace faultrig {
namespace {

const Value& field_or_nil(const Value& map, std::string_view name) {
  static const Value nil;
  const Value* field = map.find(name);
  return field == nullptr ? nil : *field;
}

const Value::List& list_or_empty(const Value& value) {
  static const Value::List empty;
  return value.is_list() ? value.as_list() : empty;
}

// {"Value": "4", "Hash": 0}; of a long value only the hash was kept.
Value content_of_etcd(const Value& value) {
  const Value& text = field_or_nil(value, "Value");
  const Value& hash = field_or_nil(value, "Hash");
  const bool is_hashed = hash.is_integer() && hash.as_integer() != 0;
  return is_hashed ? Value::map({{"hash", hash}}) : text;
}

// What a range returned; one key that is not among it is known to be absent.
void add_range(const Value& range, const Value& found, std::vector<EtcdOperation>& operations) {
  const Value& start = field_or_nil(range, "Start");
  const bool is_one_key = range.string_or("End", "").empty();
  if (range.integer_or("Revision", 0) != 0 || !found.is_map()) return;
  if (field_or_nil(range, "KeysOnly") == Value(true)) return;
  const Value::List& pairs = list_or_empty(field_or_nil(found, "KVs"));
  for (const Value& pair : pairs) {
    operations.push_back(
        {"get", field_or_nil(pair, "Key"), {}, content_of_etcd(field_or_nil(pair, "Value"))});
  }
  if (pairs.empty() && is_one_key) operations.push_back({"get", start, {}, {}});
}

void add_step(const Value& step, const Value& result, std::vector<EtcdOperation>& operations) {
  const std::string type = step.string_or("Type", "");
  if (type.starts_with("put")) {
    const Value& put = field_or_nil(step, "Put");
    operations.push_back({"put",
                          field_or_nil(put, "Key"),
                          content_of_etcd(field_or_nil(put, "Value")),
                          {},
                          put.integer_or("LeaseID", 0) != 0});
  } else if (type.starts_with("delete")) {
    operations.push_back({"delete", field_or_nil(field_or_nil(step, "Delete"), "Key"), {}, {}});
  } else {
    add_range(field_or_nil(step, "Range"), result, operations);
  }
}

// A key that the transaction also writes is not read at the same instant.
void drop_reads_beside_writes(std::vector<EtcdOperation>& operations) {
  std::vector<Value> written;
  for (const EtcdOperation& operation : operations) {
    if (operation.f != "get") written.push_back(operation.key);
  }
  std::erase_if(operations, [&](const EtcdOperation& operation) {
    return operation.f == "get" &&
           std::find(written.begin(), written.end(), operation.key) != written.end();
  });
}

}  // namespace

bool is_etcd_request(const Value& input) {
  return input.is_map() && input.find("Type") != nullptr &&
         (input.find("Range") != nullptr || input.find("Txn") != nullptr);
}

EtcdRequest etcd_request_from(const Value& input, const Value& output) {
  EtcdRequest request;
  request.is_answered = output.is_map() && output.string_or("Error", "").empty();
  const Value& answer = field_or_nil(output, "Txn");
  if (const Value& range = field_or_nil(input, "Range"); range.is_map()) {
    if (request.is_answered) add_range(range, field_or_nil(output, "Range"), request.operations);
    return request;
  }
  const Value& transaction = field_or_nil(input, "Txn");
  const Value& failed = field_or_nil(answer, "Failure");
  const bool took_other_way = request.is_answered && failed == Value(true);
  const Value::List& steps = list_or_empty(
      field_or_nil(transaction, took_other_way ? "OperationsOnFailure" : "OperationsOnSuccess"));
  const Value::List& results = list_or_empty(field_or_nil(answer, "Results"));
  for (std::size_t i = 0; i < steps.size(); ++i) {
    add_step(steps[i], i < results.size() ? results[i] : Value(), request.operations);
  }
  drop_reads_beside_writes(request.operations);
  return request;
}

}  // namespace faultrig
