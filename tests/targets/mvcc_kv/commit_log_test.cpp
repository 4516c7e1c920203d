// The log, its file, and messages: what is read back is what was written, from any bytes.
#include "targets/mvcc_kv/mvcc_node.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/history/json.hpp"
#include "harness/random.hpp"
#include "targets/kit/value_bytes.hpp"

namespace faultrig::mvcc_kv {
namespace {

// Commits of one to three writes to a few keys.
CommitLog random_log(Random& random, Timestamp commits) {
  CommitLog log;
  std::int64_t value = 0;
  for (Timestamp at = 1; at <= commits; ++at) {
    for (std::uint64_t left = 1 + random.below(3); left > 0; --left) {
      log.add({at, random.chance({2, 3}), left == 1, Value(random.below(3)), Value(++value)});
    }
  }
  return log;
}

std::string file_of(const CommitLog& log) {
  std::string bytes;
  for (const Write& write : log.writes()) append_record_of(bytes, write);
  return bytes;
}

Value all_of(const CommitLog& log) {
  Value::List writes;
  for (const Write& write : log.writes()) writes.push_back(field_value(write));
  return Value(std::move(writes));
}

// The stupid way: from the first write on, one after the other.
Value read_slowly(const CommitLog& log, const Value& key, Timestamp at) {
  Value held;
  for (const Write& write : log.writes()) {
    if (write.key == key && write.at <= at) held = value_after_write(held, write);
  }
  return held;
}

TEST(CommitLog, ReadsWhatAKeyHeldAtAnyMoment) {
  Random random(1);
  for (int i = 0; i < 50; ++i) {
    const CommitLog log = random_log(random, 12);
    for (Timestamp at = 0; at <= 13; ++at) {
      for (int key = 0; key < 4; ++key) {
        ASSERT_EQ(log.read(key, at), read_slowly(log, key, at));
        Timestamp last = 0;
        for (const Write& write : log.writes()) {
          if (write.key == Value(key) && write.at < at) last = write.at;
        }
        ASSERT_EQ(log.last_write_before(key, at), last);
      }
    }
    for (const Write& write : log.writes()) {
      ASSERT_EQ(log.writer_of(write.key, write.value), write.at);
    }
    EXPECT_EQ(log.writer_of(0, "never"), 0);
  }
}

TEST(CommitLog, AppendingToWhatIsNoListMakesThatTheFirstElement) {
  CommitLog log;
  log.add({1, false, true, "x", 5});
  log.add({2, true, true, "x", 6});
  EXPECT_EQ(log.read("x", 2), Value::list({5, 6}));
  EXPECT_EQ(log.read("x", 1), Value(5));
}

// Cut anywhere, the file gives the commits whose end is there, and nothing of the next one.
TEST(CommitLog, AnyTornFileGivesWholeCommits) {
  Random random(2);
  const CommitLog log = random_log(random, 6);
  const std::string whole = file_of(log);
  Timestamp before = 0;
  for (std::size_t length = 0; length <= whole.size(); ++length) {
    const Recovered found = recover(std::string_view(whole).substr(0, length));
    EXPECT_EQ(found.log.last(), found.log.last_complete());
    EXPECT_GE(found.log.last_complete(), before);
    before = found.log.last_complete();
    for (std::size_t place = 0; place < found.log.size(); ++place) {
      ASSERT_EQ(field_value(found.log.writes()[place]), field_value(log.writes()[place]));
    }
    for (const Write& write : found.partial_commit) EXPECT_EQ(write.at, before + 1);
  }
  EXPECT_EQ(before, 6);
  EXPECT_EQ(all_of(recover(whole).log), all_of(log));
}

TEST(CommitLog, AFlippedBitIsFoundAndRandomBytesNeverHurt) {
  Random random(3);
  const std::string whole = file_of(random_log(random, 4));
  for (std::size_t byte = 0; byte < whole.size(); ++byte) {
    std::string flipped = whole;
    flipped[byte] = static_cast<char>(flipped[byte] ^ 0x10);
    ASSERT_TRUE(recover(flipped).torn.has_value()) << "byte " << byte;
  }
  for (int i = 0; i < 500; ++i) {
    std::string bytes;
    for (std::uint64_t length = random.below(200); length > 0; --length) {
      bytes += static_cast<char>(random.below(random.chance({1, 2}) ? 4 : 256));
    }
    EXPECT_EQ(recover(bytes).log.size(), 0u);
  }
}

// Data folders and stored runs of earlier builds go on being read.
TEST(CommitLog, TheFormOfARecordStays) {
  std::string bytes;
  std::string expected;
  append_record_of(bytes, {3, true, false, "x", 5});
  append_record(expected, [&] { append_value(expected, Value::list({3, true, false, "x", 5})); });
  EXPECT_EQ(bytes, expected);
}

TEST(MvccMessages, TheFormOfBodiesStays) {
  const Value body = parse_json(R"({
      "type": "begin", "tx": "n2.5.1", "life": 77, "at": 3, "place": 4, "keys": ["x", 7],
      "writes": [[3, true, false, "x", 1], [3, false, true, 7, null]]})");
  for (const std::string_view type : kind_names) {
    Value::Map fields = body.as_map();
    for (auto& [name, value] : fields) {
      if (name == "type") value = type;
    }
    const Value typed(std::move(fields));
    const auto message = BodyReader<PeerMessage>::read(typed);
    ASSERT_TRUE(message) << type;
    EXPECT_EQ(body_of(*message), typed);
  }
}

// Without a field, or with another value in it, a message is none.
TEST(MvccMessages, WhatIsNotRightInEveryFieldIsNone) {
  const Value body =
      body_of(PeerMessage(LogBatch{.at = 3, .log_index = 4, .writes = {{3, true, true, "x", 1}}}));
  ASSERT_TRUE(BodyReader<PeerMessage>::read(body));
  for (const char* field : {"type", "tx", "life", "keys", "writes", "at", "place"}) {
    for (const Value& wrong : {Value(), Value(-1), Value(true), Value::map({}),
                               Value::list({Value::list({-1, true, true, 1, 1})})}) {
      Value::Map fields = body.as_map();
      for (auto& [name, value] : fields) {
        if (name == field) value = wrong;
      }
      const bool is_list_of_keys = std::string(field) == "keys" && wrong.is_list();
      EXPECT_EQ(BodyReader<PeerMessage>::read(Value(std::move(fields))).has_value(),
                is_list_of_keys)
          << field << " " << wrong.to_string();
    }
  }
}

}  // namespace
}  // namespace faultrig::mvcc_kv
