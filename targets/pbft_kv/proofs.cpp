#include "targets/pbft_kv/proofs.hpp"

#include <algorithm>
#include <set>

#include "harness/random.hpp"

namespace faultrig::pbft_kv {
namespace {

ReplicaSignature seal_of(Place node, std::uint64_t what) {
  return static_cast<ReplicaSignature>(mix64(combine(what, static_cast<std::uint64_t>(node) + 1)) >>
                                       2);
}

ReplicaSignature seal_of_request(const Request& request) {
  const auto number = static_cast<std::uint64_t>(request.number);
  return seal_of(request.origin, combine(number, stable_hash(request.body)));
}

ReplicaSignature seal_of_change(ViewChange change) {
  change.seal = 0;
  return seal_of(change.node, field_digest(change));
}

}  // namespace

Digest digest_of(const Request& request) { return static_cast<Digest>(field_digest(request) >> 2); }

Request signed_request(Place origin, std::int64_t number, Value body) {
  Request request{number, origin, std::move(body), 0};
  request.seal = seal_of_request(request);
  return request;
}

Vote signed_vote(Place voter, bool is_commit, std::int64_t view, Slot slot, Digest digest) {
  Vote vote{is_commit, view, slot, digest, 0};
  vote.seal = seal_of(voter, field_digest(vote));
  return vote;
}

ViewChange signed_view_change(ViewChange change) {
  change.seal = seal_of_change(change);
  return change;
}

bool is_sound(const Request& request) {
  if (request.number == 0) return digest_of(request) == digest_of({});
  return request.seal == seal_of_request(request);
}

bool is_sound(const Certificate& certified, std::size_t quorum) {
  const Digest digest = digest_of(certified.request);
  const auto has_voted = [&](const auto& vote) {
    const auto& [place, seal] = vote;
    return seal ==
           signed_vote(place, certified.is_commit, certified.view, certified.slot, digest).seal;
  };
  return certified.seals.size() >= quorum && is_sound(certified.request) &&
         std::ranges::all_of(certified.seals, has_voted);
}

bool is_sound(const ViewChange& change, std::size_t quorum) {
  const auto is_older = [&](const Certificate& one) {
    return !one.is_commit && one.view < change.view && is_sound(one, quorum);
  };
  const bool is_executed =
      !change.last || (change.last->is_commit && is_sound(*change.last, quorum));
  return change.seal == seal_of_change(change) && is_executed &&
         std::ranges::all_of(change.prepared, is_older);
}

bool is_sound(const NewView& view, std::size_t quorum) {
  std::set<Place> nodes;
  for (const ViewChange& change : view.changes) {
    if (change.view != view.view || !is_sound(change, quorum)) return false;
    nodes.insert(change.node);
  }
  return nodes.size() >= quorum;
}

NewViewLog new_view_log(const std::vector<ViewChange>& changes) {
  NewViewLog beginning;
  for (const ViewChange& change : changes) {
    if (change.last) beginning.base = std::max(beginning.base, change.last->slot);
  }
  std::map<Slot, const Certificate*> newest;
  for (const ViewChange& change : changes) {
    for (const Certificate& one : change.prepared) {
      if (one.slot <= beginning.base) continue;
      const Certificate*& known = newest[one.slot];
      if (known == nullptr || known->view < one.view) known = &one;
    }
  }
  const Slot last = newest.empty() ? beginning.base : newest.rbegin()->first;
  for (Slot slot = beginning.base + 1; slot <= last; ++slot) {
    const auto known = newest.find(slot);
    beginning.requests[slot] = known == newest.end() ? Request{} : known->second->request;
  }
  return beginning;
}

}  // namespace faultrig::pbft_kv
