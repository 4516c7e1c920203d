#include "live/clients/outcomes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

bool fits(std::string_view pattern, std::string_view code) {
  return std::ranges::equal(pattern, code,
                            [](char wanted, char c) { return wanted == 'x' || wanted == c; });
}

}  // namespace

ResponseClassifier::ResponseClassifier(OutcomeTable table, const Options& options) : table_(table) {
  constexpr std::pair<const char*, ResponseClass> lists[] = {{"done", ResponseClass::done},
                                                             {"refusals", ResponseClass::refused},
                                                             {"unknown", ResponseClass::unknown}};
  for (const auto& [name, meaning] : lists) {
    if (!options.has(name)) continue;
    const Value& codes = options.entries().at(name).value;
    const auto is_code = [](const Value& code) { return code.is_integer() || code.is_string(); };
    if (!codes.is_list() || !std::ranges::all_of(codes.as_list(), is_code)) {
      throw options.error(name, fmt::format("`client.{}` must be a list of codes", name),
                          fmt::format("for example {} = [503], or {} = [\"5xx\"]", name, name));
    }
    for (const Value& code : codes.as_list()) {
      std::string text = code.is_string() ? code.as_string() : code.to_string();
      const auto known = std::ranges::find(told_, text, &Told::code);
      if (known != told_.end() && known->meaning != meaning) {
        throw options.error(name, fmt::format("the code {} is in two lists of [client]", text),
                            "keep it in only one of `done`, `refusals` and `unknown`");
      }
      told_.push_back({std::move(text), meaning});
    }
  }
}

ResponseClass ResponseClassifier::classify(std::initializer_list<std::string_view> codes) const {
  for (const std::string_view code : codes) {
    for (const Told& told : told_) {
      if (fits(told.code, code)) return told.meaning;
    }
  }
  for (const std::string_view code : codes) {
    for (const OutcomeRow& row : table_) {
      if (fits(row.code, code)) return row.meaning;
    }
  }
  return ResponseClass::unknown;
}

ErrorCode error_of(ResponseClass meaning) {
  switch (meaning) {
    case ResponseClass::refused:
      return ErrorCode::abort;
    case ResponseClass::conflict:
      return ErrorCode::txn_conflict;
    case ResponseClass::missing:
      return ErrorCode::key_does_not_exist;
    case ResponseClass::differs:
      return ErrorCode::precondition_failed;
    case ResponseClass::done:
    case ResponseClass::unknown:
      break;
  }
  return ErrorCode::crash;
}

// Files are those of etcd 3.5 and later, below server/etcdserver.
OutcomeTable etcd_outcomes() {
  static constexpr std::string_view checked = "api/v3rpc/key.go: checked before it is proposed";
  static constexpr std::string_view proposing = "v3_server.go: said instead of proposing it";
  static constexpr std::string_view entering = "api/v3rpc/interceptor.go: said before it is served";
  static constexpr OutcomeRow rows[] = {
      {"etcdserver: mvcc: database space exceeded", ResponseClass::unknown,
       "apply/quota.go: applied first, then answered so when the room is used up"},
      {"etcdserver: key is not provided", ResponseClass::refused, checked},
      {"etcdserver: too many operations in txn request", ResponseClass::refused, checked},
      {"etcdserver: duplicate key given in txn request", ResponseClass::refused, checked},
      {"etcdserver: request is too large", ResponseClass::refused, proposing},
      {"etcdserver: too many requests", ResponseClass::refused, proposing},
      {"etcdserver: not capable", ResponseClass::refused, entering},
      {"etcdserver: rpc not supported for learner", ResponseClass::refused, entering},
      {"etcdserver: permission denied", ResponseClass::refused,
       "apply/apply_auth.go: checked before it is applied"},
      {"etcdserver: mvcc: required revision has been compacted", ResponseClass::refused,
       "mvcc/kvstore.go: checked before it is read or compacted"},
      {"3", ResponseClass::refused, "gRPC, statuscodes.md: INVALID_ARGUMENT"},
      {"7", ResponseClass::refused, "gRPC, statuscodes.md: PERMISSION_DENIED"},
      {"12", ResponseClass::refused, "gRPC, statuscodes.md: UNIMPLEMENTED"},
      {"16", ResponseClass::refused, "gRPC, statuscodes.md: UNAUTHENTICATED"},
  };
  return rows;
}

// RFC 9110 is "HTTP Semantics".
OutcomeTable http_outcomes() {
  static constexpr OutcomeRow rows[] = {
      {"202", ResponseClass::unknown, "RFC 9110, 15.3.3: it might or might not be acted upon"},
      {"207", ResponseClass::unknown, "RFC 4918, 13: the body says what came of each part"},
      {"2xx", ResponseClass::done, "RFC 9110, 15.3"},
      {"3xx", ResponseClass::unknown,
       "RFC 9110, 15.4: 303 answers what was carried out, others leave it open"},
      {"400", ResponseClass::refused, "RFC 9110, 15.5.1: cannot or will not process it"},
      {"401", ResponseClass::refused, "RFC 9110, 15.5.2: it has not been applied"},
      {"403", ResponseClass::refused, "RFC 9110, 15.5.4: refuses to fulfil it"},
      {"404", ResponseClass::missing, "RFC 9110, 15.5.5: there is no such resource"},
      {"405", ResponseClass::refused, "RFC 9110, 15.5.6: the resource has no such method"},
      {"407", ResponseClass::refused, "RFC 9110, 15.5.8: as 401, by a proxy"},
      {"408", ResponseClass::unknown,
       "RFC 9110, 15.5.9: speaks of an incomplete request, and ours was complete"},
      {"409", ResponseClass::differs,
       "RFC 9110, 15.5.10: could not be completed as the resource is now"},
      {"410", ResponseClass::missing, "RFC 9110, 15.5.11: the resource is gone for good"},
      {"411", ResponseClass::refused, "RFC 9110, 15.5.12: refuses to accept it"},
      {"412", ResponseClass::differs,
       "RFC 9110, 15.5.13: a condition is false, so it was not applied"},
      {"413", ResponseClass::refused, "RFC 9110, 15.5.14: refuses to process it"},
      {"414", ResponseClass::refused, "RFC 9110, 15.5.15: refuses to serve it"},
      {"415", ResponseClass::refused, "RFC 9110, 15.5.16: refuses to serve it"},
      {"421", ResponseClass::refused, "RFC 9110, 15.5.20: may be sent again, whatever its method"},
      {"422", ResponseClass::refused, "RFC 9110, 15.5.21: could not process what it asks for"},
      {"423", ResponseClass::refused, "RFC 4918, 11.3: the resource is locked"},
      {"424", ResponseClass::refused, "RFC 4918, 11.4: could not be performed"},
      {"425", ResponseClass::refused, "RFC 8470, 5.2: unwilling to process it so early"},
      {"426", ResponseClass::refused, "RFC 9110, 15.5.22: refuses to perform it"},
      {"428", ResponseClass::refused, "RFC 6585, 3: wants a condition first"},
      {"429", ResponseClass::unknown, "RFC 6585, 4: does not say what became of this request"},
      {"431", ResponseClass::refused, "RFC 6585, 5: unwilling to process it"},
      {"451", ResponseClass::refused, "RFC 7725, 3: denies access"},
      {"5xx", ResponseClass::unknown,
       "RFC 9110, 15.6: 503, with Retry-After or without, does not say either"},
  };
  return rows;
}

// Most errors roll the statement back; what happens to a commit, a connection or a server that ends
// is left open, and so is all that the library says by itself (2000 and above).
OutcomeTable mysql_outcomes() {
  static constexpr std::string_view rolled_back = "MySQL manual, InnoDB Error Handling";
  static constexpr OutcomeRow rows[] = {
      {"1213", ResponseClass::conflict, "MySQL manual, InnoDB Error Handling: deadlock"},
      {"1205", ResponseClass::conflict, "MySQL manual, InnoDB Error Handling: lock wait timeout"},
      {"1020", ResponseClass::conflict, "MariaDB manual, innodb_snapshot_isolation"},
      {"1114", ResponseClass::refused, "MySQL manual, InnoDB Error Handling: the table is full"},
      {"1047", ResponseClass::refused,
       "Galera manual: the node is not prepared and takes no statements"},
      {"1290", ResponseClass::refused, "MySQL manual, Server Error Message Reference: --read-only"},
      {"1836", ResponseClass::refused,
       "MySQL manual, Server Error Message Reference: read-only mode"},
      {"1093", ResponseClass::refused, rolled_back},  // these five have the general state HY000
      {"1111", ResponseClass::refused, rolled_back},
      {"1267", ResponseClass::refused, rolled_back},
      {"1364", ResponseClass::refused, rolled_back},
      {"1366", ResponseClass::refused, rolled_back},
      {"3819", ResponseClass::refused, "MySQL manual, CHECK Constraints: the statement fails"},
      {"45000", ResponseClass::refused, "MySQL manual, SIGNAL Statement: a user-defined exception"},
      {"40003", ResponseClass::unknown, "SQL standard: statement completion unknown"},
      {"40xxx", ResponseClass::conflict, "SQL standard: transaction rollback"},
      {"21xxx", ResponseClass::refused, rolled_back},
      {"22xxx", ResponseClass::refused, rolled_back},
      {"23xxx", ResponseClass::refused, rolled_back},
      {"25xxx", ResponseClass::refused, rolled_back},
      {"28xxx", ResponseClass::refused, rolled_back},
      {"3Dxxx", ResponseClass::refused, rolled_back},
      {"42xxx", ResponseClass::refused, rolled_back},
  };
  return rows;
}

// A stream that refuses a message says so in a body; none of those errors is listed, since a stream
// of several servers may keep a message whose acknowledgement failed.
OutcomeTable nats_outcomes() {
  static constexpr OutcomeRow rows[] = {
      {"503", ResponseClass::refused, "NATS manual, Request-Reply: no responders, nobody got it"},
  };
  return rows;
}

// The classes are those of PostgreSQL's manual, Appendix A. An error of severity ERROR ends the
// statement and takes back what it did (chapter "Message Flow", Simple Query); other databases that
// speak this protocol keep that for the classes that are listed here, and say 40003 where they do
// not know.
OutcomeTable postgres_outcomes() {
  static constexpr std::string_view taken_back = "Message Flow, Simple Query";
  static constexpr OutcomeRow rows[] = {
      {"40001", ResponseClass::conflict, "Appendix A: serialization_failure"},
      {"40P01", ResponseClass::conflict, "Appendix A: deadlock_detected"},
      {"40003", ResponseClass::unknown, "Appendix A: statement_completion_unknown"},
      {"08xxx", ResponseClass::unknown,
       "Appendix A: connection exception, 08007 transaction_resolution_unknown"},
      {"57014", ResponseClass::refused, "Appendix A: query_canceled"},
      {"0Axxx", ResponseClass::refused, taken_back},
      {"2xxxx", ResponseClass::refused, taken_back},
      {"3xxxx", ResponseClass::refused, taken_back},
      {"40xxx", ResponseClass::refused, "Appendix A: transaction rollback"},
      {"42xxx", ResponseClass::refused, taken_back},
      {"44xxx", ResponseClass::refused, taken_back},
      {"53xxx", ResponseClass::refused, taken_back},
      {"54xxx", ResponseClass::refused, taken_back},
      {"55xxx", ResponseClass::refused, taken_back},
      {"P0xxx", ResponseClass::refused, taken_back},
  };
  return rows;
}

// Commands that have begun say ERR, and scripts may then have written something. Redis says what is
// listed here before a command begins, and never in a script that has written.
OutcomeTable redis_outcomes() {
  static constexpr std::string_view before = "src/server.c, processCommand";
  static constexpr std::string_view elsewhere = "src/cluster.c, getNodeByQuery";
  static constexpr OutcomeRow rows[] = {
      {"NOAUTH", ResponseClass::refused, before},
      {"NOPERM", ResponseClass::refused, before},
      {"OOM", ResponseClass::refused, before},
      {"MISCONF", ResponseClass::refused, before},
      {"NOREPLICAS", ResponseClass::refused, before},
      {"READONLY", ResponseClass::refused, before},
      {"MASTERDOWN", ResponseClass::refused, before},
      {"LOADING", ResponseClass::refused, before},
      {"BUSY", ResponseClass::refused, before},
      {"MOVED", ResponseClass::refused, elsewhere},
      {"ASK", ResponseClass::refused, elsewhere},
      {"TRYAGAIN", ResponseClass::refused, elsewhere},
      {"CROSSSLOT", ResponseClass::refused, elsewhere},
      {"CLUSTERDOWN", ResponseClass::refused, elsewhere},
  };
  return rows;
}

}  // namespace faultrig::live
