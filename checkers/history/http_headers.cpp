#include "checkers/history/http_headers.hpp"

#include <algorithm>
#include <utility>

namespace faultrig {
namespace {

bool has_http_headers(const Value& message) {
  return message.find("headers") != nullptr &&
         (message.find("path") != nullptr || message.find("status") != nullptr);
}

void remove_http_headers(Value& message) {
  if (!has_http_headers(message)) return;
  Value::Map fields = message.as_map();
  std::erase_if(fields, [](const Value::Field& field) { return field.first == "headers"; });
  message = Value(std::move(fields));
}

}  // namespace

std::span<const Operation> without_http_headers(std::span<const Operation> operations,
                                                std::vector<Operation>& storage) {
  const bool has_any = std::ranges::any_of(operations, [](const Operation& operation) {
    return has_http_headers(operation.input) || has_http_headers(operation.output);
  });
  if (!has_any) return operations;
  storage.assign(operations.begin(), operations.end());
  for (Operation& operation : storage) {
    remove_http_headers(operation.input);
    remove_http_headers(operation.output);
  }
  return storage;
}

}  // namespace faultrig
