// What bank_3pc nodes say to each other and write to their disks.
//
//   ask -> voted           a transfer; whether a node can do its part
//   lean -> leaned         pre-commit or pre-abort: the outcome that a coordinator is after
//   decided                the outcome
//   elect -> elected       another node ends the transaction; how far each has come
//   look -> looked         balances for a read
#pragma once

#include <tuple>
#include <variant>

#include "targets/kit/accounts.hpp"
#include "targets/kit/small_structs.hpp"

namespace faultrig::bank_3pc {

using TxId = std::int64_t;
// 0 is that of the first coordinator; a higher one, modulo the number of nodes, names another.
using Attempt = std::int64_t;

struct Ask {  // also the record of a yes
  static constexpr std::string_view type = "ask";
  TxId tx = 0;
  MoneyOrder order;
  static constexpr auto fields = std::tuple(field("order", &Ask::order), field("tx", &Ask::tx));
};
using Voted = NumberMessage<"voted">;  // yes; a no is `decided`

template <TypeName name>
struct Step {
  static constexpr std::string_view type = name.text;
  TxId tx = 0;
  Attempt attempt = 0;
  bool commits = false;
  static constexpr auto fields = std::tuple(
      field("attempt", &Step::attempt), field("commits", &Step::commits), field("tx", &Step::tx));
};
using Lean = Step<"lean">;
using Leaned = Step<"leaned">;
using Decided = Step<"decided">;
using Elect = Step<"elect">;

struct Elected {
  static constexpr std::string_view type = "elected";
  Elect by;
  std::optional<Lean> last;
  static constexpr auto fields =
      std::tuple(field("by", &Elected::by), field("last", &Elected::last));
};

using Look = NumberMessage<"look">;
struct Looked {
  static constexpr std::string_view type = "looked";
  std::int64_t number = 0;
  AccountBalances balances;
  std::int64_t commits = 0;  // a hash of the set of transactions that they have
  static constexpr auto fields =
      std::tuple(field("balances", &Looked::balances, -largest_field),
                 field("commits", &Looked::commits), field("number", &Looked::number));
};

using PeerMessage = std::variant<Ask, Voted, Lean, Leaned, Decided, Elect, Elected, Look, Looked>;
using Record = std::variant<Ask, Lean, Decided, Elect>;

}  // namespace faultrig::bank_3pc
