// The invariants of mvcc_kv, each named after the anomaly that it rules out. They look at the first
// node's log and at client traffic, never at which bugs are switched on.
//
// - read-skew: no read returns a version older than the snapshot that the reply names.
// - stale-snapshot: the snapshot includes every commit acknowledged before the request.
// - lost-update: no other transaction wrote to the write set between snapshot and commit.
// - write-skew: under serializability, the same holds for the read set.
// - aborted-read: an aborted write is not in the log and was never read.
// - G1c: no two transactions read from each other.
// - durable-promise, half-commit: a restart recovers all acknowledged commits, and no partial one.
//
// Cost: a reply scans the writes to its keys, and a restart scans all writes.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/observers.hpp"
#include "targets/mvcc_kv/mvcc_node.hpp"

namespace faultrig::mvcc_kv {

class Invariants final : public ClusterObserver {
 public:
  // Copies the primary's new writes, and checks durability if a restart has shortened its log.
  // Steps of other nodes are ignored.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    if (stepped != 0 || nodes[0] == nullptr) return;
    const auto& first = static_cast<const MvccNode&>(*nodes[0]);
    is_serializable_ = first.is_serializable();
    if (first.log().size() < log_.size()) check_restart(first.log());
    for (std::size_t place = log_.size(); place < first.log().size(); ++place) {
      log_.add(first.log().writes()[place]);
    }
  }

  // Remembers a client's transaction, with the last commit that was acknowledged before it.
  void on_request(const Message& request) override {
    const auto body = field_from<TransactionBody>(request.body);
    if (!body) return;
    asked_.try_emplace({request.src, request.body.integer_or("msg_id", -1)},
                       Transaction{body->txn, acknowledged_});
  }

  // Checks the answered transaction's snapshot, reads and writes against the primary's log.
  void on_reply(const Message& reply) override {
    const auto at = asked_.find({reply.dest, reply.body.integer_or("in_reply_to", -1)});
    if (at == asked_.end()) return;
    Transaction one = std::move(at->second);
    asked_.erase(at);
    const auto body = field_from<TransactionBody>(reply.body);
    if (!body) return check_refused(one, reply);
    one.accesses = body->txn;
    one.description = "a transaction of " + reply.dest;
    one.snapshot = reply.body.integer_or("snapshot", 0);
    if (one.snapshot < one.acknowledged) {
      findings_.report("stale-snapshot",
                       fmt::format("{} reads the snapshot of commit {}, and commit {} was "
                                   "acknowledged before",
                                   one.description, one.snapshot, one.acknowledged));
    }
    check_reads(one);
    if (!one.writes.empty()) check_commit(one);
    if (!one.dirty_reads.empty()) check_cycles(one);
  }

  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  using Items = std::set<std::pair<Value, Value>>;  // keys, each with a value written to it
  struct Transaction {
    std::vector<Access> accesses;
    Timestamp acknowledged;  // the last commit acknowledged before the request
    std::string description = {};
    Timestamp snapshot = 0;
    std::set<Value> reads = {};    // keys that it read before writing them
    std::set<Value> written = {};  // keys
    Items writes = {};
    Items dirty_reads = {};  // values read that were not committed at the snapshot
  };

  // Checks that the recovered log has every acknowledged commit and no partial one, and then adopts
  // it as the observer's copy.
  void check_restart(const CommitLog& found) {
    if (found.last() < acknowledged_) {
      findings_.report("durable-promise", fmt::format("commit {} was acknowledged, and a restart "
                                                      "finds only those up to {}",
                                                      acknowledged_, found.last()));
    }
    const auto before = std::ranges::count(log_.writes(), found.last(), &Write::at);
    const auto now = std::ranges::count(found.writes(), found.last(), &Write::at);
    if (now < before) {
      findings_.report("half-commit",
                       fmt::format("a restart finds {} of the {} writes of commit {}", now, before,
                                   found.last()));
    }
    log_ = found;
    acknowledged_ = std::min(acknowledged_, found.last());
  }

  // Reports aborted-read if a write of a definitely failed transaction was logged or read.
  void check_refused(const Transaction& refused, const Message& reply) {
    if (!is_definite(reply.body.integer_or("code", 0))) return;
    for (const Access& access : refused.accesses) {
      if (access.is_read()) continue;
      const bool was_seen = std::ranges::any_of(dirty_readers_, [&](const Transaction& reader) {
        return reader.dirty_reads.contains({access.key, access.value});
      });
      if (!was_seen && log_.writer_of(access.key, access.value) == 0) continue;
      findings_.report("aborted-read",
                       fmt::format("{} was told that its transaction failed, and what it wrote to "
                                   "key {} can be read",
                                   reply.dest, access.key.to_string()));
    }
  }

  // Fills in the transaction's reads, writes and dirty reads, and reports read-skew.
  void check_reads(Transaction& answered) {
    for (const auto& [word, key, value] : answered.accesses) {
      if (word != "r") {
        answered.written.insert(key);
        answered.writes.emplace(key, value);
      }
      if (answered.written.contains(key)) continue;
      answered.reads.insert(key);
      if (value == log_.read(key, answered.snapshot)) continue;
      const bool is_filled_list = value.is_list() && !value.as_list().empty();
      const Value& newest = is_filled_list ? value.as_list().back() : value;
      const Timestamp writer = log_.writer_of(key, newest);
      if (!newest.is_nil() && (writer == 0 || writer > answered.snapshot)) {
        answered.dirty_reads.emplace(key, newest);
      } else {
        findings_.report("read-skew",
                         fmt::format("{} reads an older version of key {} than its snapshot has",
                                     answered.description, key.to_string()));
      }
    }
  }

  // Checks that an acknowledged transaction is in the log with no lost update and, if serializable,
  // no write skew. Records its commit as acknowledged.
  void check_commit(const Transaction& answered) {
    const auto& [first_key, first_value] = *answered.writes.begin();
    const Timestamp at = log_.writer_of(first_key, first_value);
    if (at == 0) {
      return findings_.report("durable-promise",
                              answered.description + " is done, and not in the log");
    }
    const auto check = [&](const Value& key, const char* property, const char* what) {
      const Timestamp other = log_.last_write_before(key, at);
      if (other <= answered.snapshot) return;
      findings_.report(property, fmt::format("{} read the snapshot of commit {}, became commit {} "
                                             "and {} key {}, which commit {} had changed",
                                             answered.description, answered.snapshot, at, what,
                                             key.to_string(), other));
    };
    for (const Value& key : answered.written) check(key, "lost-update", "wrote");
    for (const Value& key : answered.reads) {
      if (is_serializable_ && !answered.written.contains(key)) check(key, "write-skew", "had read");
    }
    acknowledged_ = std::max(acknowledged_, at);
  }

  // Reports G1c if this transaction and an earlier one read each other's uncommitted writes, and
  // remembers it for later checks.
  void check_cycles(const Transaction& answered) {
    const auto has_read_from = [](const Transaction& reader, const Transaction& writer) {
      return std::ranges::any_of(reader.dirty_reads,
                                 [&](const auto& item) { return writer.writes.contains(item); });
    };
    for (const Transaction& other : dirty_readers_) {
      if (!has_read_from(other, answered) || !has_read_from(answered, other)) continue;
      findings_.report("G1c", fmt::format("{} and {} read what the other one wrote",
                                          answered.description, other.description));
    }
    dirty_readers_.push_back(answered);
  }

  bool is_serializable_ = true;  // else snapshot isolation
  Findings findings_;
  CommitLog log_;  // a copy of the first node's log
  Timestamp acknowledged_ = 0;
  std::map<std::pair<std::string, std::int64_t>, Transaction> asked_;  // by client and msg_id
  std::vector<Transaction> dirty_readers_;
};

}  // namespace faultrig::mvcc_kv
