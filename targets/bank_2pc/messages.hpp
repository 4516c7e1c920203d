// The messages between bank_2pc nodes. Their field lists define their encoding
// (targets/kit/fields.hpp).
//
// Source: presumed abort, from Mohan, Lindsay and Obermarck, "Transaction Management in the R*
// Distributed Database Management System" (1986). Reads take two rounds, following its read-only
// optimisation.
#pragma once

#include <algorithm>
#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/fields.hpp"

namespace faultrig::bank_2pc {

using Place = std::uint32_t;  // an index into the cluster's list of nodes
using Account = std::int64_t;
using Money = std::int64_t;
// The maximum balance. The sum of two balances cannot overflow.
inline constexpr Money most_money = std::int64_t{1} << 60;
// The upper bound for transaction numbers, incarnations and clocks. Decoding rejects larger values.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;
inline constexpr std::int64_t max_node_index = 1000;

// A unique transaction id. It includes the coordinator's incarnation, so an old message can never
// refer to a new transaction. A coordinator's numbers only grow, so a participant may forget
// everything below the low-water mark that each Prepare carries.
struct TxId {
  Place node = 0;           // the coordinator
  std::int64_t number = 0;  // incarnation * 2^32 + count within it, both from 1
  friend auto operator<=>(const TxId&, const TxId&) = default;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("node", &TxId::node, 0, max_node_index),
                                            field("number", &TxId::number, 1, largest_number));
};
// Formats an id. "n2-1.7" is the seventh transaction of n2's first incarnation.
std::string to_text(const TxId& id);
// Returns the first transaction number of a coordinator's incarnation `life`.
constexpr std::int64_t first_number_of_life(std::int64_t life) { return (life << 32) + 1; }

// A transaction's timestamp for wait-die: its Lamport clock, then the id of its first attempt.
// Lower is older. A retry keeps the timestamp, so it eventually becomes the oldest and gets its
// locks (Rosenkrantz, Stearns and Lewis, "System Level Concurrency Control for Distributed Database
// Systems", 1978).
struct Age {
  std::int64_t clock = 0;
  Place node = 0;
  std::int64_t number = 0;
  friend auto operator<=>(const Age&, const Age&) = default;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("clock", &Age::clock, 0, largest_number),
                                            field("node", &Age::node, 0, max_node_index),
                                            field("number", &Age::number, 1, largest_number));
};

// Returns a node's Lamport clock after it receives the clock `heard`. The jump is capped, or one
// corrupt message could exhaust the range. That is safe because ages only need to be distinct.
constexpr std::int64_t clock_after(std::int64_t own, std::int64_t heard) {
  constexpr std::int64_t longest_leap = std::int64_t{1} << 40;
  return std::clamp(heard, own, std::min(own + longest_leap, largest_number));
}

// A change of one account by one transaction.
struct Write {
  Account account = 0;
  Money delta = 0;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("account", &Write::account, 0, largest_number),
                                            field("delta", &Write::delta, -most_money, most_money));
};
// An account's balance. Decoding accepts any amount, so that a planted bug's damage stays visible.
struct Balance {
  Account account = 0;
  Money money = 0;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("account", &Balance::account, 0, largest_number),
                                            field("money", &Balance::money, INT64_MIN, INT64_MAX));
};

// A participant's vote: yes, or the reason for no.
enum class Answer : std::uint8_t {
  yes,
  conflict,      // an older transaction holds a lock
  insufficient,  // the balance is too low
  overflow,      // the account would hold too much
  repeated,      // the request has taken effect before
  in_progress,   // the request is prepared under another TxId
  refused,       // this participant has promised never to commit it
};

// Returns whether the items' keys strictly increase, so a duplicate gives false.
template <typename Items, typename Key = std::identity>
bool is_ascending(const Items& items, Key key = {}) {
  return std::ranges::adjacent_find(items, std::ranges::greater_equal(), key) == items.end();
}

// The coordinator's vote request. The participant locks, checks the balances, logs and votes.
struct Prepare {
  static constexpr std::string_view type = "prepare";
  TxId tx;
  Age age;
  std::int64_t mark = 0;            // all of the coordinator's transactions below this have ended
  std::vector<Place> participants;  // ascending
  std::string request;              // the id of the client's request
  std::vector<Write> writes;        // only the receiver's accounts, ascending
  static constexpr auto fields =
      std::tuple(field("tx", &Prepare::tx), field("age", &Prepare::age),
                 field("mark", &Prepare::mark, 0, largest_number),
                 field("participants", &Prepare::participants, 0, max_node_index),
                 field("request", &Prepare::request), field("writes", &Prepare::writes));
  // Returns whether `participants` and `writes` are both non-empty and strictly ascending.
  bool is_sound() const {
    return !participants.empty() && is_ascending(participants) && !writes.empty() &&
           is_ascending(writes, &Write::account);
  }
};
struct Vote {
  static constexpr std::string_view type = "vote";
  TxId tx;
  Answer answer = Answer::yes;
  static constexpr auto fields = std::tuple(field("tx", &Vote::tx), field("answer", &Vote::answer));
};
// The decision, sent by the coordinator or by a participant that knows it.
struct Decide {
  static constexpr std::string_view type = "decide";
  TxId tx;
  bool commit = false;
  static constexpr auto fields =
      std::tuple(field("tx", &Decide::tx), field("commit", &Decide::commit));
};
// Acknowledges a commit. Under presumed abort, aborts are not acknowledged.
struct Acknowledge {
  static constexpr std::string_view type = "acknowledge";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &Acknowledge::tx));
};
// A decision request from a participant in doubt, to the coordinator or another participant.
struct Ask {
  static constexpr std::string_view type = "ask";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &Ask::tx));
};

// The first round of a read: the receiver locks all its accounts and returns their balances.
struct ReadLock {
  static constexpr std::string_view type = "read_lock";
  TxId tx;
  Age age;
  static constexpr auto fields =
      std::tuple(field("tx", &ReadLock::tx), field("age", &ReadLock::age));
};
struct ReadValues {
  static constexpr std::string_view type = "read_values";
  TxId tx;
  Answer answer = Answer::yes;
  std::int64_t grant = 0;  // uniquely identifies this grant of locks
  std::vector<Balance> balances;
  static constexpr auto fields =
      std::tuple(field("tx", &ReadValues::tx), field("answer", &ReadValues::answer),
                 field("grant", &ReadValues::grant, 0, largest_number),
                 field("balances", &ReadValues::balances));
  // Returns whether the balances are sorted by account, without duplicates.
  bool is_sound() const { return is_ascending(balances, &Balance::account); }
};
// The second round, sent once all values have arrived: the receiver confirms that it has held the
// locks throughout, and releases them.
struct ReadConfirm {
  static constexpr std::string_view type = "read_confirm";
  TxId tx;
  std::int64_t grant = 0;
  static constexpr auto fields = std::tuple(field("tx", &ReadConfirm::tx),
                                            field("grant", &ReadConfirm::grant, 0, largest_number));
};
struct ReadConfirmed {
  static constexpr std::string_view type = "read_confirmed";
  TxId tx;
  bool held = false;
  static constexpr auto fields =
      std::tuple(field("tx", &ReadConfirmed::tx), field("held", &ReadConfirmed::held));
};
// Releases the locks of an abandoned read.
struct ReadRelease {
  static constexpr std::string_view type = "read_release";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &ReadRelease::tx));
};

using PeerMessage = std::variant<Prepare, Vote, Decide, Acknowledge, Ask, ReadLock, ReadValues,
                                 ReadConfirm, ReadConfirmed, ReadRelease>;

using PeerBody = StructBody<PeerMessage>;

}  // namespace faultrig::bank_2pc

// Wraps a peer message and hashes it. It is specialised so that the hash matches stored runs.
template <>
faultrig::StructBody<faultrig::bank_2pc::PeerMessage>::StructBody(bank_2pc::PeerMessage message);

// Encodes a vote by its name.
template <>
struct faultrig::FieldForm<faultrig::bank_2pc::Answer> {
  using Answer = bank_2pc::Answer;
  static constexpr std::array<std::string_view, 7> names = {
      "yes", "conflict", "insufficient", "overflow", "repeated", "in-progress", "refused"};
  static Value to(Answer answer) { return names.at(static_cast<std::size_t>(answer)); }
  static std::optional<Answer> from(const Value& value, std::int64_t, std::int64_t) {
    const auto at = std::ranges::find(names, value.is_string() ? value.as_string() : "");
    if (at == names.end()) return std::nullopt;
    return static_cast<Answer>(at - names.begin());
  }
};
