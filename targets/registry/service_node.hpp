// A service on many nodes, and callers that find it. The first node has the registry: every
// instance says again and again that it is there, and is forgotten when it does not for `ttl_ms`.
// Each node is a caller, too: it fetches the list, takes the instances in turn, and goes on to the
// next when one does not answer.
//
// The registry writes nothing down. After a restart it says nothing until every instance had time
// to be heard; callers go on with the list that they have.
//
// Source: Birrell et al., "Grapevine: An Exercise in Distributed Computing" (1982); Gray and
// Cheriton, "Leases" (1989).
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/small_structs.hpp"
#include "targets/registry/bugs.hpp"
#include "targets/registry/options.hpp"

namespace faultrig::registry {

using Renew = NumberMessage<"renew">;  // an instance is there
using Look = NumberMessage<"look">;    // who is there?
struct Listing {
  static constexpr std::string_view type = "listing";
  std::int64_t number = 0;  // of the question
  std::vector<Place> instances;
  static constexpr auto fields =
      std::tuple(field("instances", &Listing::instances), field("number", &Listing::number));
};
using Call = NumberMessage<"call">;
using Served = NumberMessage<"served">;
using PeerMessage = std::variant<Renew, Look, Listing, Call, Served>;

class ServiceNode final : public ClusterNode<ServiceNode, PeerMessage, NoRecord, bool> {
 public:
  explicit ServiceNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place registry = 0;
  struct Errand {  // the call of a client
    Message client;
    NodeTime since{};
    NodeTime tried{};
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const NoRecord&, bool) {}
  void handle(Place from, const Renew& renew);
  void handle(Place from, const Look& look);
  void handle(Place from, const Listing& listing);
  void handle(Place from, const Call& call);
  void handle(Place from, const Served& served);

  void call_next(std::int64_t number);

  Config config_;
  BugSet bugs_;
  std::int64_t last_number_ = 0;
  NodeTime begun_{};
  std::map<Place, NodeTime> heard_;  // by the registry

  std::vector<Place> list_;
  NodeTime listed_{};  // when it came
  std::size_t next_ = 0;
  std::map<std::int64_t, Errand> errands_;
};

}  // namespace faultrig::registry
