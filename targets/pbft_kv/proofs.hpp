// The messages of PBFT, and the verification of their signatures and certificates. No I/O.
//
// A signature (`seal`) is only a hash that includes the signer's index, so any program could
// compute it. The Byzantine nodes of this system misbehave in many ways, but never forge one.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/handed_on.hpp"

namespace faultrig::pbft_kv {

using Slot = std::int64_t;    // a sequence number, from 1
using Digest = std::int64_t;  // the hash of a request
// A signature, which lets nodes verify a message that another node relays.
using ReplicaSignature = std::int64_t;
using ReplicaSignatures = std::map<Place, ReplicaSignature>;

struct Request {
  static constexpr std::string_view type = "request";
  std::int64_t number = 0;  // 0 is the null request, which fills a gap
  Place origin = 0;         // the node that acts for the client and has signed the request
  Value body;
  ReplicaSignature seal = 0;
  static constexpr auto fields =
      std::tuple(field("body", &Request::body), field("number", &Request::number),
                 field("origin", &Request::origin), field("seal", &Request::seal));
};
// PRE-PREPARE: the primary assigns a sequence number to a request.
struct PrePrepare {
  static constexpr std::string_view type = "propose";
  std::int64_t view = 0;
  Slot slot = 0;
  Request request;
  ReplicaSignature seal = 0;  // the signature of the primary's own PREPARE
  static constexpr auto fields =
      std::tuple(field("request", &PrePrepare::request), field("seal", &PrePrepare::seal),
                 field("slot", &PrePrepare::slot, 1), field("view", &PrePrepare::view));
};
// A replica's PREPARE or COMMIT.
struct Vote {
  static constexpr std::string_view type = "vote";
  bool is_commit = false;
  std::int64_t view = 0;
  Slot slot = 0;
  Digest digest = 0;
  ReplicaSignature seal = 0;
  static constexpr auto fields = std::tuple(
      field("digest", &Vote::digest), field("is_commit", &Vote::is_commit),
      field("seal", &Vote::seal), field("slot", &Vote::slot, 1), field("view", &Vote::view));
};
// A prepared or committed certificate: a request and its sequence number, signed by a quorum.
struct Certificate {
  static constexpr std::string_view type = "certified";
  bool is_commit = false;
  std::int64_t view = 0;  // the view of the votes
  Slot slot = 0;
  Request request;
  ReplicaSignatures seals;
  static constexpr auto fields =
      std::tuple(field("is_commit", &Certificate::is_commit),
                 field("request", &Certificate::request), field("seals", &Certificate::seals),
                 field("slot", &Certificate::slot, 1), field("view", &Certificate::view));
};
// VIEW-CHANGE: a replica asks for a new primary.
struct ViewChange {
  static constexpr std::string_view type = "change";
  std::int64_t view = 0;  // the view to move to
  Place node = 0;
  std::optional<Certificate> last;    // the last request that it has executed
  std::vector<Certificate> prepared;  // its prepared certificates after that
  ReplicaSignature seal = 0;
  static constexpr auto fields =
      std::tuple(field("last", &ViewChange::last), field("node", &ViewChange::node),
                 field("prepared", &ViewChange::prepared), field("seal", &ViewChange::seal),
                 field("view", &ViewChange::view));
};
// NEW-VIEW: the new primary's proof that its view may start.
struct NewView {
  static constexpr std::string_view type = "new_view";
  std::int64_t view = 0;
  std::vector<ViewChange> changes;  // from a quorum
  static constexpr auto fields =
      std::tuple(field("changes", &NewView::changes), field("view", &NewView::view));
};
// A replica's progress. A peer that is ahead replies with the certificates that it lacks (Entries).
struct Status {
  static constexpr std::string_view type = "status";
  std::int64_t view = 0;  // the last view that the sender has started
  Slot executed = 0;
  static constexpr auto fields =
      std::tuple(field("executed", &Status::executed), field("view", &Status::view));
};
struct Entries {
  static constexpr std::string_view type = "entries";
  std::vector<Certificate> entries;
  static constexpr auto fields = std::tuple(field("entries", &Entries::entries));
};
using PeerMessage =
    std::variant<Request, ForwardedReply, PrePrepare, Vote, ViewChange, NewView, Status, Entries>;

struct ViewEntered {  // a log record: the replica will not vote in an older view
  static constexpr std::string_view type = "entered";
  std::int64_t view = 0;
  static constexpr auto fields = std::tuple(field("view", &ViewEntered::view));
};
using Record = std::variant<ViewEntered, Certificate>;

Digest digest_of(const Request& request);
Request signed_request(Place origin, std::int64_t number, Value body);
Vote signed_vote(Place voter, bool is_commit, std::int64_t view, Slot slot, Digest digest);
ViewChange signed_view_change(ViewChange change);

// Returns whether the request is signed by its origin, or is the null request.
bool is_sound(const Request& request);
// Returns whether the certificate has at least `quorum` votes and all its signatures are valid.
bool is_sound(const Certificate& certified, std::size_t quorum);
// Returns whether the VIEW-CHANGE is signed by its sender and all its certificates are valid.
bool is_sound(const ViewChange& change, std::size_t quorum);
// Returns whether all its VIEW-CHANGEs are valid, are for this view and come from a quorum.
bool is_sound(const NewView& view, std::size_t quorum);

// What a new view inherits. All requests up to `base` are committed, and a correct replica has
// them. A later request that may have committed must keep its sequence number; every quorum
// includes a replica that prepared it.
struct NewViewLog {
  Slot base = 0;
  std::map<Slot, Request> requests;  // one for each slot after `base`, without gaps
};
// Computes what a new view must propose again: for each slot after the last executed one, the
// request prepared in the highest view, or the null request for a gap.
NewViewLog new_view_log(const std::vector<ViewChange>& changes);

}  // namespace faultrig::pbft_kv
