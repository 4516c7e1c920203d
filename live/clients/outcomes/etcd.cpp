#include "live/clients/outcomes/outcomes.hpp"

namespace faultrig::live {

// Files are those of etcd 3.5 and later, below server/etcdserver.
OutcomeTable etcd_outcomes() {
  static constexpr std::string_view checked = "api/v3rpc/key.go: checked before it is proposed";
  static constexpr std::string_view proposing = "v3_server.go: said instead of proposing it";
  static constexpr std::string_view entering = "api/v3rpc/interceptor.go: said before it is served";
  static constexpr OutcomeRow rows[] = {
      {"etcdserver: mvcc: database space exceeded", Meaning::unknown,
       "apply/quota.go: applied first, then answered so when the room is used up"},
      {"etcdserver: key is not provided", Meaning::refused, checked},
      {"etcdserver: too many operations in txn request", Meaning::refused, checked},
      {"etcdserver: duplicate key given in txn request", Meaning::refused, checked},
      {"etcdserver: request is too large", Meaning::refused, proposing},
      {"etcdserver: too many requests", Meaning::refused, proposing},
      {"etcdserver: not capable", Meaning::refused, entering},
      {"etcdserver: rpc not supported for learner", Meaning::refused, entering},
      {"etcdserver: permission denied", Meaning::refused,
       "apply/apply_auth.go: checked before it is applied"},
      {"etcdserver: mvcc: required revision has been compacted", Meaning::refused,
       "mvcc/kvstore.go: checked before it is read or compacted"},
      {"3", Meaning::refused, "gRPC, statuscodes.md: INVALID_ARGUMENT"},
      {"7", Meaning::refused, "gRPC, statuscodes.md: PERMISSION_DENIED"},
      {"12", Meaning::refused, "gRPC, statuscodes.md: UNIMPLEMENTED"},
      {"16", Meaning::refused, "gRPC, statuscodes.md: UNAUTHENTICATED"},
  };
  return rows;
}

}  // namespace faultrig::live
