// The replicated log, and the client operations that its entries hold.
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

namespace faultrig::raft_kv {

// What clients can ask for: request bodies without what belongs to the message.
//
// The bodies are Maelstrom's where it has the workload: read {key}, write {key, value}, cas {key,
// from, to, create_if_not_exists?} (lin-kv); txn {txn: [["r", key, null], ["w", key, value] or
// ["append", key, element] ...]} (txn-rw-register, txn-list-append); add {element} and read {of:
// "set"} (g-set); add {delta} and read {of: "counter"} (g-counter); generate (unique-ids); enqueue
// {value} and dequeue. The `of` is put in by the node that a client asks, when the request names no
// key (targets/kit/read_subject.hpp).
// Implemented in operations.cpp.

enum class OperationKind {
  read,
  read_set,
  read_counter,
  write,
  cas,
  transaction,
  add_element,
  add_delta,
  enqueue,
  dequeue,
  generate,
};
inline bool reads_only(OperationKind kind) { return kind <= OperationKind::read_counter; }

// Empty when the body has none.
const std::string& type_of(const Value& body);
// Nothing when the operation is not well-formed. How deep its values are does not count here.
std::optional<OperationKind> kind_of(const Value& operation);
struct Problem {
  ErrorCode code{};
  std::string text = {};  // empty: there is none
};
// Why the request, which is an operation with its `msg_id`, cannot be served.
Problem problem_of(const Value& request);
// The body without the fields that belong to the message.
Value operation_of(const Value& body);

// An access of a transaction: ["r", key, null], ["w", key, value] or ["append", key, element].
// Whether it writes.
bool is_write_access(const Value& access);
// Whether it changes nothing, and needs no place in the log. Requires a well-formed operation.
bool is_read(const Value& operation);

}  // namespace faultrig::raft_kv

// The replicated log in memory: the entries after a snapshot's last one (the base), and what they
// hold.
//
// Source: Raft paper, section 5.3 and section 7. Cost: append and lookup O(1); truncation and
// compaction linear in what moves.

namespace faultrig::raft_kv {

using Term = std::int64_t;   // from 1; 0 is before the first election
using Index = std::int64_t;  // from 1; 0 is before the first entry
// Far beyond any real term or index, and sums of two of them still fit. Readers refuse what is
// larger.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;

// What a client asked for.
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

// The same with what storing and applying it needs to know. That is found out once: in a simulation
// the logs of all nodes share it.
struct LogCommand {
  explicit LogCommand(const Value& what) : LogCommand(what, field_from<Command>(what)) {}
  explicit LogCommand(Command asked) : LogCommand{field_value(asked), std::move(asked)} {}

  Value value;             // nil: the empty entry with which a leader opens its term
  std::uint64_t hash = 0;  // stable_hash of it
  std::string bytes;       // as append_value writes it

  std::optional<Command> command;  // when the value is one
  std::uint64_t fingerprint = 0;   // of the operation
  // What it changes; empty for one that only reads, or is not well-formed.
  std::optional<OperationKind> change;
  std::uint64_t register_digest = 0;  // of a write or a cas: of the key and what it gets
  // Who belongs to the cluster from this entry on, where that is what it says: membership.cpp.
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
// The command that is nil.
inline const SharedCommand& no_command() {
  static const SharedCommand nothing = std::make_shared<const LogCommand>(Value());
  return nothing;
}

struct Entry {
  Term term = 0;
  std::uint64_t digest = 0;  // of both: entries are compared all the time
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

  Index base_index() const { return base_index_; }
  Term base_term() const { return base_term_; }
  Index last_index() const { return base_index_ + std::ssize(entries_); }
  Term last_term() const { return entries_.empty() ? base_term_ : entries_.back().term; }
  // Grows with every change; equal numbers of one node's log mean an unchanged log.
  std::uint64_t version() const { return version_; }

  // nullptr at the base, below it and beyond the end.
  const Entry* find(Index index) const {
    const bool is_here = index > base_index_ && index <= last_index();
    return is_here ? &entries_[static_cast<std::size_t>(index - base_index_ - 1)] : nullptr;
  }
  // Requires that it is there.
  const Entry& at(Index index) const {
    const Entry* entry = find(index);
    require(entry != nullptr, "it has the entry");
    return *entry;
  }
  // The base counts; nothing below it or beyond the end.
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
  // Empty, after a snapshot of somebody else's log.
  void reset(Index base_index, Term base_term) {
    entries_.clear();
    base_index_ = base_index;
    base_term_ = base_term;
    ++version_;
  }

  // Entries from `first` on within both limits, always at least one when there is one.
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
  // The first index, above the base, of the run of entries with the term that `index` has.
  Index first_of_run(Index index) const {
    while (index > base_index_ + 1 && at(index - 1).term == at(index).term) --index;
    return index;
  }
  // The last entry of that term, when the log still has one (the base included).
  std::optional<Index> last_with_term(Term term) const {
    Index index = last_index();
    while (index > base_index_ && at(index).term > term) --index;
    return term_at(index) == term ? std::optional(index) : std::nullopt;
  }

 private:
  // On in every build: it guards our own logic. One that fails ends the node, with a message that
  // the host logs, instead of letting it go on with a state that must not be.
  static void require(bool holds, const char* what) {
    if (!holds) throw std::logic_error(std::string("the log of raft_kv: does not hold: ") + what);
  }

  Index base_index_ = 0;
  Term base_term_ = 0;
  std::vector<Entry> entries_;
  std::uint64_t version_ = 0;
};

}  // namespace faultrig::raft_kv

// [term, command]; its digest was made with it.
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
