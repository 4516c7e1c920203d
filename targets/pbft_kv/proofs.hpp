// The messages of pbft_kv, and the rules by which their seals and certificates are verified.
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

// What pbft_kv nodes say to each other and write to their disks.
//
//   request, handed_back a client's request, by the node that speaks for it; what a replica answers
//   propose, vote        the primary gives a request its slot; all vote to prepare, then to commit
//   change -> new_view   who wants another primary, and what it knows; why that one may begin
//   status -> entries    how far a node is; what it misses, each with the votes that prove it

using Slot = std::int64_t;    // of the log, from 1
using Digest = std::int64_t;  // of a request
// A node's mark under what it says, by which others believe it when it is handed on.
using Seal = std::int64_t;
using Seals = std::map<Place, Seal>;

struct Request {
  static constexpr std::string_view type = "request";
  std::int64_t number = 0;  // 0: nobody's, which fills a hole
  Place origin = 0;         // the node that speaks for the client, and has sealed it
  Value body;
  Seal seal = 0;
  static constexpr auto fields =
      std::tuple(field("body", &Request::body), field("number", &Request::number),
                 field("origin", &Request::origin), field("seal", &Request::seal));
};
struct Propose {
  static constexpr std::string_view type = "propose";
  std::int64_t view = 0;
  Slot slot = 0;
  Request request;
  Seal seal = 0;  // of the primary's own vote to prepare it
  static constexpr auto fields =
      std::tuple(field("request", &Propose::request), field("seal", &Propose::seal),
                 field("slot", &Propose::slot, 1), field("view", &Propose::view));
};
struct Vote {
  static constexpr std::string_view type = "vote";
  bool is_commit = false;  // else to prepare
  std::int64_t view = 0;
  Slot slot = 0;
  Digest digest = 0;
  Seal seal = 0;
  static constexpr auto fields = std::tuple(
      field("digest", &Vote::digest), field("is_commit", &Vote::is_commit),
      field("seal", &Vote::seal), field("slot", &Vote::slot, 1), field("view", &Vote::view));
};
// A request in its slot, with the votes of a quorum: prepared, or committed.
struct Certified {
  static constexpr std::string_view type = "certified";
  bool is_commit = false;
  std::int64_t view = 0;  // in which they voted
  Slot slot = 0;
  Request request;
  Seals seals;
  static constexpr auto fields =
      std::tuple(field("is_commit", &Certified::is_commit), field("request", &Certified::request),
                 field("seals", &Certified::seals), field("slot", &Certified::slot, 1),
                 field("view", &Certified::view));
};
struct Change {
  static constexpr std::string_view type = "change";
  std::int64_t view = 0;  // that is wanted
  Place node = 0;
  std::optional<Certified> last;    // that it has executed
  std::vector<Certified> prepared;  // behind that
  Seal seal = 0;
  static constexpr auto fields =
      std::tuple(field("last", &Change::last), field("node", &Change::node),
                 field("prepared", &Change::prepared), field("seal", &Change::seal),
                 field("view", &Change::view));
};
struct NewView {
  static constexpr std::string_view type = "new_view";
  std::int64_t view = 0;
  std::vector<Change> changes;  // of a quorum
  static constexpr auto fields =
      std::tuple(field("changes", &NewView::changes), field("view", &NewView::view));
};
struct Status {
  static constexpr std::string_view type = "status";
  std::int64_t view = 0;  // the last that has begun for it
  Slot executed = 0;
  static constexpr auto fields =
      std::tuple(field("executed", &Status::executed), field("view", &Status::view));
};
struct Entries {
  static constexpr std::string_view type = "entries";
  std::vector<Certified> entries;
  static constexpr auto fields = std::tuple(field("entries", &Entries::entries));
};
using PeerMessage =
    std::variant<Request, HandedBack, Propose, Vote, Change, NewView, Status, Entries>;

struct Entered {  // no vote of an older view will follow
  static constexpr std::string_view type = "entered";
  std::int64_t view = 0;
  static constexpr auto fields = std::tuple(field("view", &Entered::view));
};
using Record = std::variant<Entered, Certified>;

// What nodes believe of each other, as rules without I/O: seals, certificates, and what a new view
// has to take over from the old ones.
//
// A seal stands for a signature. It is a hash with the number of its node, so any program could
// make it; the liars of this system lie in many ways, but none of them forges a seal.

Digest digest_of(const Request& request);
Request sealed_request(Place origin, std::int64_t number, Value body);
Vote sealed_vote(Place voter, bool is_commit, std::int64_t view, Slot slot, Digest digest);
Change sealed_change(Change change);

// Whether it is what its nodes have said. `quorum`: so many must have voted.
bool is_sound(const Request& request);
bool is_sound(const Certified& certified, std::size_t quorum);
bool is_sound(const Change& change, std::size_t quorum);
bool is_sound(const NewView& view, std::size_t quorum);

// All up to `base` is committed, and somebody honest has it. What may be committed behind that has
// to keep its slot: it was prepared at one of any quorum.
struct Beginning {
  Slot base = 0;
  std::map<Slot, Request> requests;  // one for each slot behind the base, up to the last
};
Beginning beginning_of(const std::vector<Change>& changes);

}  // namespace faultrig::pbft_kv
