// The replicated log in memory. It holds the entries after the base, which is the last entry
// included in the snapshot.
//
// Source: Raft paper, sections 5.3 and 7. Cost: append and lookup are O(1); truncation and
// compaction are linear in the entries moved.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "harness/node/message.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/value_bytes.hpp"
#include "targets/raft_kv/operations.hpp"

namespace faultrig::raft_kv {

using Term = std::int64_t;   // from 1; 0 is before the first election
using Index = std::int64_t;  // from 1; 0 is before the first entry
// The upper bound for terms and indexes, low enough to add two. Decoding rejects larger values.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;

// A client's operation, with the client's name and msg_id for detecting duplicates.
struct Command {
  std::string client;
  std::int64_t id = 0;
  Value operation;
  static constexpr auto fields =
      std::tuple(field("client", &Command::client),
                 field("id", &Command::id, std::numeric_limits<std::int64_t>::min(),
                       std::numeric_limits<std::int64_t>::max()),
                 field("operation", &Command::operation));
};

// The digest of a register.
inline std::uint64_t digest_of(const Value& key, const Value& value) {
  return combine(stable_hash(key), stable_hash(value));
}

// The command of a log entry, with everything needed to store and apply it. That is computed once,
// and in a simulation all nodes' logs share it.
struct LogCommand {
  explicit LogCommand(const Value& what) : LogCommand(what, field_from<Command>(what)) {}
  explicit LogCommand(Command asked) : LogCommand{field_value(asked), std::move(asked)} {}

  Value value;             // nil for the no-op entry that starts a leader's term
  std::uint64_t hash = 0;  // stable_hash(value)
  std::string bytes;       // `value` as encoded by append_value

  std::optional<Command> command;  // set if `value` is a client's command
  std::uint64_t fingerprint = 0;   // the hash of its operation
  // The kind of the operation; nullopt if it is read-only or malformed.
  std::optional<OperationKind> change;
  std::uint64_t register_digest = 0;  // for a write or cas: digest_of(key, new value)
  // The cluster's new members, if this is a configuration entry (membership.cpp).
  std::optional<std::vector<std::string>> members;

 private:
  LogCommand(Value what, std::optional<Command> asked)
      : value(std::move(what)), hash(stable_hash(value)), command(std::move(asked)) {
    bytes.reserve(100);  // enough for most
    append_value(bytes, value);
    if (!command) {
      const Value* const named = value.find("members");
      if (named != nullptr) members = field_from<std::vector<std::string>>(*named);
      return;
    }
    const Value& operation = command->operation;
    fingerprint = stable_hash(operation);
    change = kind_of(operation);
    if (change && reads_only(*change)) change.reset();
    if (change == OperationKind::write || change == OperationKind::cas) {
      const char* const given = change == OperationKind::write ? "value" : "to";
      register_digest = digest_of(*operation.find("key"), *operation.find(given));
    }
  }
};
using SharedCommand = std::shared_ptr<const LogCommand>;
// Returns the no-op command.
inline const SharedCommand& no_command() {
  static const SharedCommand nothing = std::make_shared<const LogCommand>(Value());
  return nothing;
}

struct Entry {
  Term term = 0;
  std::uint64_t digest = 0;  // the hash of term and command, for fast comparisons
  SharedCommand command = no_command();

  Entry() = default;
  Entry(Term of, SharedCommand what)
      : term(of),
        digest(combine(static_cast<std::uint64_t>(term), what->hash)),
        command(std::move(what)) {}
  // NOLINTNEXTLINE(performance-unnecessary-value-param): callers hand over their value.
  Entry(Term of, Value what) : Entry(of, std::make_shared<const LogCommand>(std::move(what))) {}
  friend bool operator==(const Entry& a, const Entry& b) {
    return a.term == b.term && a.digest == b.digest;
  }
};

class Log {
 public:
  Log() = default;
  Log(Index base_index, Term base_term) : base_index_(base_index), base_term_(base_term) {}

  // Returns the index of the last entry that the snapshot covers, or 0 without a snapshot.
  Index base_index() const { return base_index_; }
  // Returns the term of the last entry that the snapshot covers, or 0 without a snapshot.
  Term base_term() const { return base_term_; }
  Index last_index() const { return base_index_ + std::ssize(entries_); }
  Term last_term() const { return entries_.empty() ? base_term_ : entries_.back().term; }
  // Returns a counter that grows with every change to this log.
  std::uint64_t version() const { return version_; }

  // Returns the entry at `index`, or null if it was compacted or lies beyond the end.
  const Entry* find(Index index) const {
    const bool is_here = index > base_index_ && index <= last_index();
    return is_here ? &entries_[static_cast<std::size_t>(index - base_index_ - 1)] : nullptr;
  }
  // Returns the entry at `index`. Throws std::logic_error if the log does not have it.
  const Entry& at(Index index) const {
    const Entry* entry = find(index);
    require(entry != nullptr, "it has the entry");
    return *entry;
  }
  // Returns the term of the entry at `index`, or nullopt unless base_index <= index <= last_index.
  std::optional<Term> term_at(Index index) const {
    if (index == base_index_) return base_term_;
    const Entry* entry = find(index);
    return entry == nullptr ? std::nullopt : std::optional(entry->term);
  }

  void append(Entry entry) {
    entries_.push_back(std::move(entry));
    ++version_;
  }
  // Removes `first` and all after it. Requires first > base_index.
  void truncate_from(Index first) {
    require(first > base_index_, "no cut into the snapshot");
    if (first > last_index()) return;
    entries_.resize(static_cast<std::size_t>(first - base_index_ - 1));
    ++version_;
  }
  // Forgets what a snapshot up to `index` covers. Requires base_index <= index <= last_index.
  void compact_to(Index index) {
    require(index >= base_index_ && index <= last_index(), "a snapshot ends within it");
    base_term_ = *term_at(index);
    entries_.erase(entries_.begin(), entries_.begin() + (index - base_index_));
    base_index_ = index;
    ++version_;
  }
  // Discards all entries and sets a new base, as when a leader's snapshot is installed.
  void reset(Index base_index, Term base_term) {
    entries_.clear();
    base_index_ = base_index;
    base_term_ = base_term;
    ++version_;
  }

  // Returns the entries from `first` on that fit both limits, but at least one if there is any.
  std::vector<Entry> slice(Index first, std::int64_t max_entries, std::int64_t max_bytes) const {
    std::vector<Entry> result;
    std::int64_t bytes = 0;
    for (Index index = first; index <= last_index(); ++index) {
      bytes += std::ssize(at(index).command->bytes) + 8;
      if (!result.empty() && bytes > max_bytes) break;
      result.push_back(at(index));
      if (std::ssize(result) >= max_entries) break;
    }
    return result;
  }
  // Returns the first index after the base whose entry has the same term as the one at `index`.
  Index first_of_run(Index index) const {
    while (index > base_index_ + 1 && at(index - 1).term == at(index).term) --index;
    return index;
  }
  // Returns the last index with that term, which may be the base, or nullopt.
  std::optional<Index> last_with_term(Term term) const {
    Index index = last_index();
    while (index > base_index_ && at(index).term > term) --index;
    return term_at(index) == term ? std::optional(index) : std::nullopt;
  }

 private:
  // An assertion that is active in every build. A failure ends the node with a message that the
  // host logs, so that it cannot continue with a corrupt state.
  static void require(bool holds, const char* what) {
    if (!holds) throw std::logic_error(std::string("the log of raft_kv: does not hold: ") + what);
  }

  Index base_index_ = 0;
  Term base_term_ = 0;
  std::vector<Entry> entries_;
  std::uint64_t version_ = 0;
};

}  // namespace faultrig::raft_kv

// Encodes an entry as [term, command], and uses its cached digest.
template <>
struct faultrig::FieldForm<faultrig::raft_kv::Entry> {
  using Entry = raft_kv::Entry;
  static Value to(const Entry& entry) { return Value::list({entry.term, entry.command->value}); }
  static std::optional<Entry> from(const Value& value, std::int64_t, std::int64_t) {
    auto parts = field_from<std::pair<std::int64_t, Value>>(value, 1);
    if (!parts || !(parts->second.is_nil() || parts->second.is_map())) return std::nullopt;
    return Entry(parts->first, std::move(parts->second));
  }
  static std::uint64_t digest(const Entry& entry) { return entry.digest; }
};
