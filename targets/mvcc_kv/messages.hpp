// The messages, log records and client requests of mvcc_kv.
//
// - begin -> begun | refused: locks the write set and returns a snapshot
// - commit -> committed | refused: validates the read set and applies the writes
// - ask -> feed: fetches the log from an index on; the primary also pushes feeds
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/fields.hpp"

namespace faultrig::mvcc_kv {

using Timestamp = std::int64_t;  // numbers commits from 1; 0 is before the first

struct Write {
  Timestamp at = 0;  // the commit timestamp
  bool is_append = false;
  bool is_last = false;  // whether it is the last write of its commit
  Value key = {};
  Value value = {};
};

enum class Kind { begin, begun, refused, commit, committed, ask, feed };
inline constexpr std::array<std::string_view, 7> kind_names = {
    "begin", "begun", "refused", "commit", "committed", "ask", "feed"};

// The layout that all messages share. Fields that a message does not need stay empty.
template <Kind kind>
struct MessageOf {
  static constexpr std::string_view type = kind_names[static_cast<std::size_t>(kind)];
  std::string tx = {};             // the transaction's id; not in ask and feed
  std::int64_t incarnation = 0;    // the primary's incarnation; a restart forgets open transactions
  Timestamp at = 0;                // begun: the snapshot; feed: the last durable commit
  std::size_t log_index = 0;       // ask, feed: an index into the log
  std::vector<Value> keys = {};    // begin: the write set; commit: keys that were only read
  std::vector<Write> writes = {};  // commit, feed
  static constexpr auto fields =
      std::tuple(field("at", &MessageOf::at), field("keys", &MessageOf::keys),
                 field("life", &MessageOf::incarnation), field("place", &MessageOf::log_index),
                 field("tx", &MessageOf::tx), field("writes", &MessageOf::writes));
};
using Begin = MessageOf<Kind::begin>;
using Begun = MessageOf<Kind::begun>;
using Refused = MessageOf<Kind::refused>;
using Commit = MessageOf<Kind::commit>;
using Committed = MessageOf<Kind::committed>;
using FetchLog = MessageOf<Kind::ask>;
using LogBatch = MessageOf<Kind::feed>;
using PeerMessage = std::variant<Begin, Begun, Refused, Commit, Committed, FetchLog, LogBatch>;

// One access of a client's transaction: ["r", key, null], ["w", key, value] or ["append", key,
// element].
struct Access {
  std::string op;
  Value key;
  Value value;
  bool is_read() const { return op == "r"; }
  // Converts this write or append into a log entry, which has no commit timestamp yet.
  Write write() const { return {.is_append = op == "append", .key = key, .value = value}; }
};

struct TransactionBody {  // the body of a request, or of its reply with the reads filled in
  std::vector<Access> txn;
  static constexpr auto fields = std::tuple(field("txn", &TransactionBody::txn));
};

}  // namespace faultrig::mvcc_kv

namespace faultrig {

// On the disk and in messages: [at, is_append, is_last, key, value].
template <>
struct FieldForm<mvcc_kv::Write> {
  static Value to(const mvcc_kv::Write& write) {
    return Value::list({write.at, write.is_append, write.is_last, write.key, write.value});
  }
  static std::optional<mvcc_kv::Write> from(const Value& value, std::int64_t, std::int64_t) {
    if (!value.is_list() || value.as_list().size() != 5) return std::nullopt;
    const Value::List& parts = value.as_list();
    const auto at = field_from<mvcc_kv::Timestamp>(parts[0]);
    const auto is_append = field_from<bool>(parts[1]);
    const auto is_last = field_from<bool>(parts[2]);
    if (!at || !is_append || !is_last) return std::nullopt;
    return mvcc_kv::Write{*at, *is_append, *is_last, parts[3], parts[4]};
  }
};

template <>
struct FieldForm<mvcc_kv::Access> {
  static Value to(const mvcc_kv::Access& access) {
    return Value::list({access.op, access.key, access.value});
  }
  static std::optional<mvcc_kv::Access> from(const Value& value, std::int64_t, std::int64_t) {
    if (!value.is_list() || value.as_list().size() != 3) return std::nullopt;
    const Value::List& parts = value.as_list();
    const auto word = field_from<std::string>(parts[0]);
    if (word != "r" && word != "w" && word != "append") return std::nullopt;
    return mvcc_kv::Access{*word, parts[1], parts[2]};
  }
};

}  // namespace faultrig
