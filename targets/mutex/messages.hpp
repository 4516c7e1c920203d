// What mutex nodes say to each other and write to their disks.
//
//   want -> grant     a node asks all others for a lock, by the stamp of its request
//   free -> freed     a client gives a lock back; whether it was held there
//   standing          Lamport's algorithm: the answer to a want, and the release
//   token             the token of a lock goes to another node
#pragma once

#include <string>
#include <tuple>
#include <variant>

#include "targets/kit/cluster_node.hpp"

namespace faultrig::mutex {

struct Want {
  static constexpr std::string_view type = "want";
  Value key;
  std::int64_t stamp = 0;
  static constexpr auto fields = std::tuple(field("key", &Want::key), field("stamp", &Want::stamp));
};
struct Grant {
  static constexpr std::string_view type = "grant";
  Value key;
  std::int64_t stamp = 0;  // of the request that it answers
  static constexpr auto fields =
      std::tuple(field("key", &Grant::key), field("stamp", &Grant::stamp));
};
struct Free {
  static constexpr std::string_view type = "free";
  std::int64_t id = 0;
  Value key, owner;
  static constexpr auto fields =
      std::tuple(field("id", &Free::id), field("key", &Free::key), field("owner", &Free::owner));
};
struct Freed {
  static constexpr std::string_view type = "freed";
  std::int64_t id = 0;
  bool was_held = false;
  static constexpr auto fields =
      std::tuple(field("id", &Freed::id), field("was_held", &Freed::was_held));
};
struct Standing {  // what its sender wanted when its clock showed that
  static constexpr std::string_view type = "standing";
  Value key;
  std::int64_t clock = 0;
  std::int64_t stamp = 0;  // 0: nothing
  static constexpr auto fields =
      std::tuple(field("clock", &Standing::clock), field("key", &Standing::key),
                 field("stamp", &Standing::stamp));
};
struct Token {  // also the record of who gives it and of who gets it
  static constexpr std::string_view type = "token";
  Value key;
  std::int64_t hops = 0;
  Place at = 0;
  std::int64_t clock = 0;
  static constexpr auto fields = std::tuple(field("at", &Token::at), field("clock", &Token::clock),
                                            field("hops", &Token::hops), field("key", &Token::key));
};
using PeerMessage = std::variant<Want, Grant, Free, Freed, Standing, Token>;

struct Ticked {  // the clock has come so far
  static constexpr std::string_view type = "ticked";
  std::int64_t clock = 0;
  static constexpr auto fields = std::tuple(field("clock", &Ticked::clock));
};
struct Taken {
  static constexpr std::string_view type = "taken";
  Value key, owner;
  std::int64_t stamp = 0;
  static constexpr auto fields = std::tuple(
      field("key", &Taken::key), field("owner", &Taken::owner), field("stamp", &Taken::stamp));
};
struct Left {
  static constexpr std::string_view type = "left";
  Value key;
  std::int64_t id = 0;  // of the release, so that the network may repeat it
  static constexpr auto fields = std::tuple(field("id", &Left::id), field("key", &Left::key));
};
using Record = std::variant<Ticked, Taken, Left, Token>;

}  // namespace faultrig::mutex
