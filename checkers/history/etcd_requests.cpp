#include "checkers/history/etcd_requests.hpp"

#include <algorithm>
#include <string_view>

namespace faultrig {
namespace {

// {"Value": "4", "Hash": 0}; of a long value only the hash was kept.
Value content_of_etcd(const Value& value) {
  const Value& text = value.field_or_nil("Value");
  const Value& hash = value.field_or_nil("Hash");
  const bool is_hashed = hash.is_integer() && hash.as_integer() != 0;
  return is_hashed ? Value::map({{"hash", hash}}) : text;
}

// What a range returned; one key that is not among it is known to be absent.
void add_range(const Value& range, const Value& found, std::vector<EtcdOperation>& operations) {
  const Value& start = range.field_or_nil("Start");
  const bool is_one_key = range.string_or("End", "").empty();
  if (range.integer_or("Revision", 0) != 0 || !found.is_map()) return;
  if (range.field_or_nil("KeysOnly") == Value(true)) return;
  const Value::List& pairs = found.list_or_empty("KVs");
  for (const Value& pair : pairs) {
    operations.push_back(
        {"get", pair.field_or_nil("Key"), {}, content_of_etcd(pair.field_or_nil("Value"))});
  }
  if (pairs.empty() && is_one_key) operations.push_back({"get", start, {}, {}});
}

void add_step(const Value& step, const Value& result, std::vector<EtcdOperation>& operations) {
  const std::string type = step.string_or("Type", "");
  if (type.starts_with("put")) {
    const Value& put = step.field_or_nil("Put");
    operations.push_back({"put",
                          put.field_or_nil("Key"),
                          content_of_etcd(put.field_or_nil("Value")),
                          {},
                          put.integer_or("LeaseID", 0) != 0});
  } else if (type.starts_with("delete")) {
    operations.push_back({"delete", step.field_or_nil("Delete").field_or_nil("Key"), {}, {}});
  } else {
    add_range(step.field_or_nil("Range"), result, operations);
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
  const Value& answer = output.field_or_nil("Txn");
  if (const Value& range = input.field_or_nil("Range"); range.is_map()) {
    if (request.is_answered) add_range(range, output.field_or_nil("Range"), request.operations);
    return request;
  }
  const Value& transaction = input.field_or_nil("Txn");
  const Value& failed = answer.field_or_nil("Failure");
  const bool took_other_way = request.is_answered && failed == Value(true);
  const Value::List& steps =
      transaction.list_or_empty(took_other_way ? "OperationsOnFailure" : "OperationsOnSuccess");
  const Value::List& results = answer.list_or_empty("Results");
  for (std::size_t i = 0; i < steps.size(); ++i) {
    add_step(steps[i], i < results.size() ? results[i] : Value(), request.operations);
  }
  drop_reads_beside_writes(request.operations);
  return request;
}

}  // namespace faultrig
