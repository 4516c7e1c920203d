// The messages between raft_kv nodes. Their field lists define their encoding
// (targets/kit/fields.hpp).
//
// Source: Raft paper, Figure 2 (votes, appends) and Figure 13 (snapshots, here without chunks);
// dissertation section 9.6 (pre-vote) and 6.4 (`round`: an append that is answered proves that the
// sender was still leader when the round began).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/fields.hpp"
#include "targets/raft_kv/log.hpp"

namespace faultrig::raft_kv {

// The most that one message can raise a node's term. Without a bound, one corrupt message could
// raise it to the maximum, and no election could follow. A node that is further behind catches up
// over several messages.
inline constexpr Term longest_leap = std::int64_t{1} << 40;
// Leaves room for more entries after a snapshot than a log will ever have.
inline constexpr Index largest_snapshot_index = largest_number / 2;

// Declares an integer field that ranges from `low` to `largest_number`.
template <typename Message>
constexpr FieldOf<Message, std::int64_t> number(std::string_view name,
                                                std::int64_t Message::*member,
                                                std::int64_t low = 0) {
  return field(name, member, low, largest_number);
}

// Asks for a vote in `term`. A pre-vote asks whether it would be given, and nobody changes a term
// because of it.
template <bool is_real>
struct VoteRequest {
  static constexpr std::string_view type = is_real ? "request_vote" : "pre_vote";
  Term term = 0;
  Index last_index = 0;
  Term last_term = 0;
  static constexpr auto fields =
      std::tuple(number("term", &VoteRequest::term), number("last_index", &VoteRequest::last_index),
                 number("last_term", &VoteRequest::last_term));
};
using PreVote = VoteRequest<false>;
using RequestVote = VoteRequest<true>;
struct PreVoteReply {
  static constexpr std::string_view type = "pre_vote_reply";
  Term term = 0;        // the sender's current term
  Term asked_term = 0;  // the term in the PreVote
  bool granted = false;
  static constexpr auto fields = std::tuple(number("term", &PreVoteReply::term),
                                            number("asked_term", &PreVoteReply::asked_term),
                                            field("granted", &PreVoteReply::granted));
};
struct VoteReply {
  static constexpr std::string_view type = "vote_reply";
  Term term = 0;
  bool granted = false;
  static constexpr auto fields =
      std::tuple(number("term", &VoteReply::term), field("granted", &VoteReply::granted));
};
struct AppendEntries {
  static constexpr std::string_view type = "append_entries";
  Term term = 0;
  Index prev_index = 0;
  Term prev_term = 0;
  Index commit = 0;
  std::int64_t round = 0;
  std::vector<Entry> entries;
  static constexpr auto fields = std::tuple(
      number("term", &AppendEntries::term, 1), number("prev_index", &AppendEntries::prev_index),
      number("prev_term", &AppendEntries::prev_term), number("commit", &AppendEntries::commit),
      number("round", &AppendEntries::round), field("entries", &AppendEntries::entries));
  // Checks that the entries' terms never decrease and never exceed the leader's.
  bool is_sound() const {
    Term lowest = prev_term;
    for (const Entry& entry : entries) {
      if (entry.term < lowest) return false;
      lowest = entry.term;
    }
    return lowest <= term && (prev_index > 0 || prev_term == 0);
  }
  // Hashes the entries one by one, not as a list, to match the digests in stored runs.
  std::uint64_t digest() const {
    std::uint64_t hash = field_digest(std::tuple(term, prev_index, prev_term, commit, round));
    for (const Entry& entry : entries) hash = combine(hash, entry.digest);
    return hash;
  }
};
// The reply to AppendEntries or InstallSnapshot.
struct AppendReply {
  static constexpr std::string_view type = "append_reply";
  Term term = 0;
  bool accepted = false;
  Index prev_index = 0;    // copied from the AppendEntries
  Index index = 0;         // accepted: the durable matchIndex; rejected: the index to retry from
  Term conflict_term = 0;  // rejected: the term found at prev_index, 0 when the log is too short
  std::int64_t round = 0;
  static constexpr auto fields = std::tuple(
      number("term", &AppendReply::term), field("accepted", &AppendReply::accepted),
      number("prev_index", &AppendReply::prev_index), number("index", &AppendReply::index),
      number("conflict_term", &AppendReply::conflict_term), number("round", &AppendReply::round));
};
struct InstallSnapshot {
  static constexpr std::string_view type = "install_snapshot";
  Term term = 0;
  Index last_index = 0;
  Term last_term = 0;
  std::int64_t round = 0;
  Value state;
  static constexpr auto fields =
      std::tuple(number("term", &InstallSnapshot::term, 1),
                 field("last_index", &InstallSnapshot::last_index, 1, largest_snapshot_index),
                 number("last_term", &InstallSnapshot::last_term, 1),
                 number("round", &InstallSnapshot::round), field("state", &InstallSnapshot::state));
  // Returns whether the snapshot's state is a map and its last term does not exceed the leader's.
  bool is_sound() const { return last_term <= term && state.is_map(); }
};
// A client's request, which a follower forwards to the leader.
struct Forward {
  static constexpr std::string_view type = "forward";
  std::int64_t id = 0;  // chosen by the follower
  std::string client;
  Value request;
  static constexpr auto fields =
      std::tuple(number("id", &Forward::id), field("client", &Forward::client),
                 field("request", &Forward::request));
  // Returns whether the forwarded request is a map; decoding rejects the message otherwise.
  bool is_sound() const { return request.is_map(); }
};
struct ForwardReply {
  static constexpr std::string_view type = "forward_reply";
  std::int64_t id = 0;
  Value reply;  // a whole body, in_reply_to included
  static constexpr auto fields =
      std::tuple(number("id", &ForwardReply::id), field("reply", &ForwardReply::reply));
  // Returns whether the reply is a map; decoding rejects the message otherwise.
  bool is_sound() const { return reply.is_map(); }
};

using PeerMessage = std::variant<PreVote, PreVoteReply, RequestVote, VoteReply, AppendEntries,
                                 AppendReply, InstallSnapshot, Forward, ForwardReply>;

using PeerBody = StructBody<PeerMessage>;
using SharedPeerBody = std::shared_ptr<const PeerBody>;

}  // namespace faultrig::raft_kv
