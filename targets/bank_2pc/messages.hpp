// What bank_2pc nodes say to each other, and the words it is made of; its way to message bodies and
// back follows from the fields (targets/kit/fields.hpp).
//
// Source: presumed abort, Mohan, Lindsay and Obermarck, "Transaction Management in the R*
// Distributed Database Management System" (1986), reads in two rounds after its read-only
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

#include "targets/kit/field_forms.hpp"

namespace faultrig::bank_2pc {

using Place = std::uint32_t;  // of a node, in the list that is the same for all
using Account = std::int64_t;
using Money = std::int64_t;
// A balance is from 0 to this, so no sum of two overflows.
inline constexpr Money most_money = std::int64_t{1} << 60;
// Beyond any number of a transaction, life or clock. Readers refuse what is larger.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;
inline constexpr std::int64_t largest_place = 1000;

// A number is used once: it holds which life of its coordinator began it, so an old message can
// never be about a new transaction. Numbers of one coordinator grow, so "below this number all is
// over" (the mark that travels with every prepare) is all a participant must know to forget.
struct TxId {
  Place node = 0;           // of the coordinator
  std::int64_t number = 0;  // life * 2^32 + count within the life, both from 1
  friend auto operator<=>(const TxId&, const TxId&) = default;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("node", &TxId::node, 0, largest_place),
                                            field("number", &TxId::number, 1, largest_number));
};
// "n2-1.7": the seventh that n2 began in its first life.
std::string to_text(const TxId& id);
constexpr std::int64_t first_number_of_life(std::int64_t life) { return (life << 32) + 1; }

// Who is older in wait-die: the lower clock (Lamport's), then the lower first number. A transaction
// that is tried again keeps its age, so it becomes the oldest in time and gets its locks
// (Rosenkrantz, Stearns and Lewis, "System Level Concurrency Control for Distributed Database
// Systems", 1978).
struct Age {
  std::int64_t clock = 0;
  Place node = 0;
  std::int64_t number = 0;
  friend auto operator<=>(const Age&, const Age&) = default;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("clock", &Age::clock, 0, largest_number),
                                            field("node", &Age::node, 0, largest_place),
                                            field("number", &Age::number, 1, largest_number));
};

// Lamport's clock of a node that hears of another. A far higher one is followed a part of the way:
// a single wrong message could use up all clocks there are. Ages need only differ, so nothing else
// hangs on it.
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
// It may be anything: where a planted bug has spoilt it, that must be seen.
struct Balance {
  Account account = 0;
  Money money = 0;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("account", &Balance::account, 0, largest_number),
                                            field("money", &Balance::money, INT64_MIN, INT64_MAX));
};

// What a participant answers when it is asked to prepare.
enum class Answer : std::uint8_t {
  yes,
  conflict,      // an older transaction holds a lock
  insufficient,  // the account does not hold so much
  overflow,      // the account would hold too much
  repeated,      // the request has taken effect before
  in_progress,   // the request may be taking effect under another number
  refused,       // this participant has promised never to commit it
};

template <typename Items, typename Key = std::identity>
bool is_ascending(const Items& items, Key key = {}) {
  return std::ranges::adjacent_find(items, std::ranges::greater_equal(), key) == items.end();
}

// Coordinator to participant: can you commit this? Locks, checks and writes down.
struct Prepare {
  static constexpr std::string_view type = "prepare";
  TxId tx;
  Age age;
  std::int64_t mark = 0;            // of this coordinator all that is below is over
  std::vector<Place> participants;  // ascending
  std::string request;              // the client's request, by an id of its own
  std::vector<Write> writes;        // of the receiver's accounts, ascending
  static constexpr auto fields =
      std::tuple(field("tx", &Prepare::tx), field("age", &Prepare::age),
                 field("mark", &Prepare::mark, 0, largest_number),
                 field("participants", &Prepare::participants, 0, largest_place),
                 field("request", &Prepare::request), field("writes", &Prepare::writes));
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
// The decision: by the coordinator, or by a participant that knows it.
struct Decide {
  static constexpr std::string_view type = "decide";
  TxId tx;
  bool commit = false;
  static constexpr auto fields =
      std::tuple(field("tx", &Decide::tx), field("commit", &Decide::commit));
};
// Acknowledges a commit. An abort is not acknowledged: who has forgotten it presumes it.
struct Acknowledge {
  static constexpr std::string_view type = "acknowledge";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &Acknowledge::tx));
};
// From a participant in doubt, to the coordinator or to another participant.
struct Ask {
  static constexpr std::string_view type = "ask";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &Ask::tx));
};

// First round of a read: lock all accounts of the receiver, and tell what is on them.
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
  std::int64_t grant = 0;  // a number of this grant of locks and of no other
  std::vector<Balance> balances;
  static constexpr auto fields =
      std::tuple(field("tx", &ReadValues::tx), field("answer", &ReadValues::answer),
                 field("grant", &ReadValues::grant, 0, largest_number),
                 field("balances", &ReadValues::balances));
  bool is_sound() const { return is_ascending(balances, &Balance::account); }
};
// Second round, once all values are there: did you hold these locks all the time? Ends them.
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
// The read is given up.
struct ReadRelease {
  static constexpr std::string_view type = "read_release";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &ReadRelease::tx));
};

using PeerMessage = std::variant<Prepare, Vote, Decide, Acknowledge, Ask, ReadLock, ReadValues,
                                 ReadConfirm, ReadConfirmed, ReadRelease>;

using PeerBody = StructBody<PeerMessage>;

}  // namespace faultrig::bank_2pc

// With a digest of its own: stored runs have it.
template <>
faultrig::StructBody<faultrig::bank_2pc::PeerMessage>::StructBody(bank_2pc::PeerMessage message);

// By its name.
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
