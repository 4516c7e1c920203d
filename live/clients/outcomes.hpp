// What the codes of a protocol say of the operation that they answer: a table for each client, each
// row with the place in the peer's own document or source that says so.
//
// "It did not happen" is claimed only where such a place says it. What stands in no row is unknown.
// A manifest may know more of its system: `client.refusals` and `client.unknown` list codes, and so
// does `client.done` for HTTP. They win over the table.
#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/message.hpp"
#include "harness/plan/options.hpp"

namespace faultrig::live {

enum class Meaning {
  done,
  refused,   // nothing happened, nor will it
  conflict,  // the same, since another transaction was there
  missing,   // the same, since the key does not exist
  differs,   // the same, since another value is there
  unknown,
};

struct OutcomeRow {
  std::string_view code;  // "409"; "5xx": any characters there
  Meaning meaning;
  std::string_view source;
};
// The first row that fits counts.
using OutcomeTable = std::span<const OutcomeRow>;

OutcomeTable http_outcomes();      // statuses
OutcomeTable etcd_outcomes();      // messages, codes of gRPC
OutcomeTable redis_outcomes();     // the word with which an error begins
OutcomeTable postgres_outcomes();  // SQLSTATE
OutcomeTable mysql_outcomes();     // error numbers, SQLSTATE
OutcomeTable nats_outcomes();      // statuses of messages that the server made

class Outcomes {
 public:
  // Throws UsageError, with its place, where a list of the manifest is none.
  Outcomes(OutcomeTable table, const Options& options);
  // What an answer says has several codes, the most telling first: the first one that is known
  // decides.
  Meaning of(std::initializer_list<std::string_view> codes) const;

 private:
  struct Told {
    std::string code;
    Meaning meaning;
  };
  std::vector<Told> told_;  // by the manifest
  OutcomeTable table_;
};

// For the answer to the workload. Requires that it was not done.
ErrorCode error_of(Meaning meaning);

}  // namespace faultrig::live
