// Maps each protocol's status and error codes to the outcome of the operation. Every row cites the
// documentation or source code that justifies it.
//
// An operation counts as definitely failed only if such a source says so, and an unlisted code is
// unknown. A manifest can override the table with `client.refusals`, `client.unknown` and, for
// HTTP, `client.done`.
#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/message.hpp"
#include "harness/plan/options.hpp"

namespace faultrig::live {

// What a response code implies about the operation.
enum class ResponseClass {
  done,
  refused,   // it had no effect, and never will
  conflict,  // refused because of a concurrent transaction
  missing,   // refused because the key does not exist
  differs,   // refused because the key has a different value
  unknown,   // it may or may not take effect
};

struct OutcomeRow {
  std::string_view code;  // "409", or "5xx", where x matches any character
  ResponseClass meaning;
  std::string_view source;
};
// The first matching row is used.
using OutcomeTable = std::span<const OutcomeRow>;

// Returns the table that maps HTTP statuses to the outcomes of operations.
OutcomeTable http_outcomes();
// Returns the table that maps etcd's error messages and gRPC codes to outcomes.
OutcomeTable etcd_outcomes();
// Returns the table that maps the first word of a Redis error to an outcome.
OutcomeTable redis_outcomes();
// Returns the table that maps PostgreSQL's SQLSTATE codes to outcomes.
OutcomeTable postgres_outcomes();
// Returns the table that maps MySQL's error numbers and SQLSTATE codes to outcomes.
OutcomeTable mysql_outcomes();
// Returns the table that maps the statuses in a NATS server's own messages to outcomes.
OutcomeTable nats_outcomes();

// Classifies response codes by a protocol's table and the manifest's overrides.
class ResponseClassifier {
 public:
  // Throws UsageError, with the location, if an override in the manifest is not a valid list.
  ResponseClassifier(OutcomeTable table, const Options& options);
  // Classifies a response by the first of its codes that the manifest lists, or else by the first
  // that the table does. Pass the most specific first.
  ResponseClass classify(std::initializer_list<std::string_view> codes) const;

 private:
  struct Told {
    std::string code;
    ResponseClass meaning;
  };
  std::vector<Told> told_;  // the manifest's overrides
  OutcomeTable table_;
};

// Returns the error code to report to the workload. Requires that `meaning` is not `done`.
ErrorCode error_of(ResponseClass meaning);

}  // namespace faultrig::live
