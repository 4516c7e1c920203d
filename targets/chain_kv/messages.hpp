// What chain_kv nodes say to each other and write to their disks.
//
//   ping -> viewed       a server is alive; who belongs to the chain
//   ask -> answered      a client's request, handed on to the head or the tail
//   updates -> got       entries for the next server; how many are on its disk
//   check -> checked     whether a tail still is one
//   complete             the server that joins has everything
//   committed            from the tail to all, where all serve reads: so many entries are done
#pragma once

#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"

namespace faultrig::chain_kv {

inline constexpr Place nobody = -1;

struct View {
  static constexpr std::string_view type = "view";
  std::int64_t number = 0;  // 0: there is none yet
  std::vector<Place> chain;
  Place joining = nobody;  // is fed by the tail
  std::int64_t since = 0;  // the view in which it began to join
  static constexpr auto fields =
      std::tuple(field("chain", &View::chain), field("joining", &View::joining, nobody),
                 field("number", &View::number), field("since", &View::since));
  friend bool operator==(const View&, const View&) = default;
};

struct Ping {
  static constexpr std::string_view type = "ping";
  std::int64_t view = 0;  // that the server knows
  static constexpr auto fields = std::tuple(field("view", &Ping::view));
};
struct Viewed {
  static constexpr std::string_view type = "viewed";
  View view;
  static constexpr auto fields = std::tuple(field("view", &Viewed::view));
};
struct Ask {
  static constexpr std::string_view type = "ask";
  std::string id;
  Value body;
  std::int64_t view = 0;  // in which the other is head or tail
  static constexpr auto fields =
      std::tuple(field("body", &Ask::body), field("id", &Ask::id), field("view", &Ask::view));
};
struct Answered {
  static constexpr std::string_view type = "answered";
  std::string id;
  Value body;
  static constexpr auto fields =
      std::tuple(field("body", &Answered::body), field("id", &Answered::id));
};

struct Entry {
  static constexpr std::string_view type = "entry";
  std::string id;
  Value body;
  Place asked_by = 0;
  static constexpr auto fields = std::tuple(field("asked_by", &Entry::asked_by),
                                            field("body", &Entry::body), field("id", &Entry::id));
};
struct Updates {
  static constexpr std::string_view type = "updates";
  std::int64_t view = 0;
  std::int64_t first = 1;  // the number of the first entry
  std::vector<Entry> entries;
  static constexpr auto fields =
      std::tuple(field("entries", &Updates::entries), field("first", &Updates::first),
                 field("view", &Updates::view));
};
struct Got {
  static constexpr std::string_view type = "got";
  std::int64_t view = 0;
  std::int64_t entries = 0;
  static constexpr auto fields =
      std::tuple(field("entries", &Got::entries), field("view", &Got::view));
};
struct Check {
  static constexpr std::string_view type = "check";
  std::int64_t number = 0;
  std::int64_t view = 0;
  static constexpr auto fields =
      std::tuple(field("number", &Check::number), field("view", &Check::view));
};
struct Checked {
  static constexpr std::string_view type = "checked";
  std::int64_t number = 0;
  static constexpr auto fields = std::tuple(field("number", &Checked::number));
};
struct Complete {
  static constexpr std::string_view type = "complete";
  std::int64_t view = 0;
  static constexpr auto fields = std::tuple(field("view", &Complete::view));
};
struct Committed {
  static constexpr std::string_view type = "committed";
  std::int64_t view = 0;
  std::int64_t entries = 0;
  static constexpr auto fields =
      std::tuple(field("entries", &Committed::entries), field("view", &Committed::view));
};
using PeerMessage =
    std::variant<Ping, Viewed, Ask, Answered, Updates, Got, Check, Checked, Complete, Committed>;

// A server forgets what it had, to be fed anew.
struct Emptied {
  static constexpr std::string_view type = "emptied";
  std::int64_t since = 0;
  static constexpr auto fields = std::tuple(field("since", &Emptied::since));
};
using Record = std::variant<Entry, Emptied, View>;

}  // namespace faultrig::chain_kv
