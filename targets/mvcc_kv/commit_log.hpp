// The log of all committed writes, in one order for all keys. A key's value at any timestamp
// follows from its writes up to then, so old snapshots stay readable. The same writes are stored on
// disk, one per record, and shipped to the replicas.
//
// Cost: a read scans the writes to its key. Memory and disk grow with all writes ever made.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "targets/kit/durable_log.hpp"
#include "targets/mvcc_kv/messages.hpp"

namespace faultrig::mvcc_kv {

// Returns `held` with `elements` appended. A value that is neither a list nor nil becomes the first
// element.
inline Value with_appended(const Value& held, const Value::List& elements) {
  Value::List list;
  if (held.is_list()) list = held.as_list();
  if (!held.is_list() && !held.is_nil()) list.push_back(held);
  list.insert(list.end(), elements.begin(), elements.end());
  return Value(std::move(list));
}
// Returns the value of a key that held `held` before the write.
inline Value value_after_write(const Value& held, const Write& write) {
  return write.is_append ? with_appended(held, {write.value}) : write.value;
}

class CommitLog {
 public:
  void add(Write write) {
    indexes_[write.key].push_back(writes_.size());
    if (write.is_last) last_complete_ = write.at;
    writes_.push_back(std::move(write));
  }
  const std::vector<Write>& writes() const { return writes_; }
  std::size_t size() const { return writes_.size(); }
  // Returns the last commit with at least one write in the log.
  Timestamp last() const { return writes_.empty() ? 0 : writes_.back().at; }
  // Returns the last commit with all its writes in the log.
  Timestamp last_complete() const { return last_complete_; }

  // Returns the key's value as of commit `at`, or nil if it had not been written.
  Value read(const Value& key, Timestamp at) const {
    const auto places = indexes_.find(key);
    if (places == indexes_.end()) return {};
    Value held;
    Value::List appended;
    for (const std::size_t place : places->second) {
      const Write& write = writes_[place];
      if (write.at > at) break;
      if (write.is_append) {
        appended.push_back(write.value);
      } else {
        held = write.value;
        appended.clear();
      }
    }
    return appended.empty() ? held : with_appended(held, appended);
  }
  // Returns the last commit before `end` that wrote the key, or 0.
  Timestamp last_write_before(const Value& key, Timestamp end) const {
    return last_that(key, [&](const Write& write) { return write.at < end; });
  }
  // Returns the last commit that wrote this value to the key, or 0.
  Timestamp writer_of(const Value& key, const Value& value) const {
    return last_that(key, [&](const Write& write) { return write.value == value; });
  }

 private:
  // Returns the commit timestamp of the key's latest write that satisfies `holds`, or 0.
  template <typename Condition>
  Timestamp last_that(const Value& key, Condition holds) const {
    const auto places = indexes_.find(key);
    if (places == indexes_.end()) return 0;
    for (auto place = places->second.rbegin(); place != places->second.rend(); ++place) {
      if (holds(writes_[*place])) return writes_[*place].at;
    }
    return 0;
  }

  std::vector<Write> writes_;
  std::map<Value, std::vector<std::size_t>> indexes_;  // indexes into `writes_`, by key
  Timestamp last_complete_ = 0;
};

inline constexpr const char* log_file = "commits.log";
inline void append_record_of(std::string& out, const Write& write) {
  append_record(out, [&] { RecordForm<Write>::write(out, write); });
}

struct Recovered {
  CommitLog log;
  std::optional<TornTail> torn;
  std::vector<Write> partial_commit;  // the writes of a final commit that is only partly on disk
};
// Rebuilds the log from the longest valid prefix of any bytes.
inline Recovered recover(std::string_view bytes) {
  Recovered result;
  result.torn = read_records(bytes, [&](std::string_view payload) -> std::string {
    ByteReader in(payload);
    std::optional<Write> write = RecordForm<Write>::read(in);
    if (!in.is_done() || !write) return "a record that is no write";
    if (write->at != result.log.last_complete() + 1) return "a commit that is not the next one";
    result.partial_commit.push_back(*std::move(write));
    if (!result.partial_commit.back().is_last) return "";
    for (Write& each : std::exchange(result.partial_commit, {})) result.log.add(std::move(each));
    return "";
  });
  return result;
}

}  // namespace faultrig::mvcc_kv
