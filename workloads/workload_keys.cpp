#include "workloads/workload_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "checkers/invariants/durability.hpp"
#include "harness/plan/plan_values.hpp"
#include "harness/run/final_reads.hpp"
#include "workloads/settings.hpp"

namespace faultrig::declared {
namespace {

constexpr std::int64_t ten_minutes_in_ms = 600'000;

Key weight(std::string_view operation, std::int64_t fallback) {
  return integer(fmt::format("{}_weight", operation), fallback, 0, 1'000,
                 fmt::format("The relative frequency of `{}`.", operation));
}

Key keys_in_use(std::int64_t fallback, std::int64_t max = 1'000) {
  return integer("keys", fallback, 1, max, "How many keys are in use at a time.");
}

Key final_reads_key() {
  return boolean("final_reads", true, "Whether clients read the final state after healing.");
}

Key quiet_key() {
  return integer("quiet_ms", default_quiet_ms, 0, ten_minutes_in_ms,
                 "A fixed wait before the final reads.")
      .default_is("`2000`, or until the nodes converge");
}

Key deadline_key() {
  return integer("within_ms", no_default, 0, ten_minutes_in_ms,
                 "How soon background work must take effect once the healed system serves again.");
}

Key idle_time_key() {
  return integer("within_ms", no_default, 0, ten_minutes_in_ms,
                 "How long the final reads may stay unchanged before missing updates are lost.");
}

Key whole_reads_key(bool fallback) {
  return boolean("whole_reads", fallback, "Whether a read is known to return more than a page.")
      .default_is("depends on the request");
}

Key durable_writes_key() {
  return boolean(durable_writes_option, false, "Whether to check that no write is lost.")
      .default_is("`true` if the manifest lists `durable-writes`");
}

Keys eventual_keys() {
  const Key model = choice("consistency", "eventual", {"eventual", "linearizable", ""},
                           "With `linearizable`, every read must show all acknowledged changes.");
  return {model, model.old_name("promise"), quiet_key()};
}

Keys effect_keys(std::int64_t retries) {
  return {integer("retries", retries, 0, 100, "How often a request without success is sent again."),
          boolean("copies", false, "Whether `exactly_once` sends copies of accepted requests.")
              .default_is("`true`"),
          deadline_key(),
          whole_reads_key(false),
          boolean("merged_reads", false, "Whether the read merges equal rows, hiding duplicates.")
              .default_is("depends on the request"),
          weight("add", 99),
          weight("read", 1)};
}

Keys transaction_keys() {
  return {
      keys_in_use(10, 10'000),
      integer("min_length", 1, 1, 1'000, "The fewest reads and writes in a transaction."),
      integer("max_length", 4, 1, 1'000, "The most reads and writes in a transaction."),
      integer("writes_per_key", 32, 1, 100'000, "The writes after which a key is replaced."),
      choice("distribution", "exponential", {"exponential", "uniform"}, "How keys are chosen.")};
}

Key lock_count(std::int64_t fallback) {
  return integer("locks", fallback, 1, 1'000, "How many locks there are.");
}

Keys store_workloads() {
  constexpr std::int64_t max_money = 1'000'000'000'000;
  const Key max_delta = integer("max", 5, 1, 1'000'000'000, "The largest amount to add.");
  return {
      table("register", "",
            {keys_in_use(5),
             integer("operations_per_key", 250, 1, 1'000'000,
                     "The operations after which a key is replaced."),
             boolean("distinct", true, "Whether every write to a key has a new value."),
             integer("values", 5, 1, 1'000'000, "Without `distinct`, the largest value to write."),
             weight("read", 1), weight("write", 2), weight("cas", 1),
             integer("readers", no_default, 0, 1'000, "How many clients only read.")
                 .default_is("half")}),
      table("causal_register", "",
            {keys_in_use(6), weight("read", 1), weight("write", 1),
             integer("stray_percent", 30, 0, 100, "The share of writes to another client's key."),
             durable_writes_key()}),
      table("session", "",
            {integer("pairs", 3, 1, 1'000, "How many pairs of keys there are."),
             integer("reads_again", 3, 1, 100, "How often a read is repeated.")}),
      table("bank", "",
            {integer("accounts", 8, 2, 10'000, "How many accounts there are."),
             integer("total", 100, 0, max_money, "The sum of all balances."),
             integer("max_transfer", 5, 1, max_money, "The largest amount to transfer."),
             boolean("may_overdraw", false, "Whether a balance may be negative."),
             boolean("one_way", false, "Whether all transfers go to the last account."),
             boolean("funded", false, "Whether to send only transfers that certainly have funds."),
             boolean("check_transfers", false,
                     "Whether to check that no transfer is lost or applied twice.")
                 .default_is("`true` for your own system"),
             idle_time_key(), weight("read", 1), weight("transfer", 2)}),
      table("cart", "",
            {integer("carts", 4, 1, 1'000, "How many carts are in use at a time."),
             integer("operations_per_cart", 120, 1, 10'000,
                     "The operations after which a cart is replaced."),
             weight("add", 10), weight("read", 8), weight("delete", 0)}),
      table("delete", "",
            joined({{integer("keys", 3, 1, 1'000, "How many keys each client uses at a time."),
                     weight("write", 3), weight("read", 4), weight("delete", 1)},
                    eventual_keys(),
                    {durable_writes_key()}})),
      table("set", "",
            joined({{choice("bodies", "g-set", {"g-set", "broadcast"},
                            "Which of Maelstrom's message formats to send."),
                     weight("add", 19), weight("read", 1), whole_reads_key(true), idle_time_key()},
                    eventual_keys()})),
      table("counter", "",
            joined({{max_delta, max_delta.old_name("most"),
                     boolean("negative", false, "Whether amounts may be negative."),
                     weight("add", 2), weight("read", 1), idle_time_key()},
                    eventual_keys()})),
      table("long_fork", "", {integer("group", 2, 2, 64, "How many keys are read together.")}),
      table("append", "", transaction_keys()),
      table("txn", "", transaction_keys()),
      table("predicate", "", {})};
}

Keys service_workloads() {
  return {
      table("queue", "",
            {boolean("at_least_once", false, "Whether an element may be delivered more than once."),
             weight("enqueue", 1), weight("dequeue", 1), quiet_key(), idle_time_key(),
             boolean("drain", true, "Whether clients empty the queue at the end.")}),
      table("unique_ids", "",
            {integer("final_ids", 10, 0, 10'000,
                     "How many IDs each client requests after healing.")}),
      table("echo", "", {}),
      table("kafka", "",
            {integer("logs", 4, 1, 1'000, "How many logs are in use at a time."),
             integer("writes_per_log", 0, 0, 1'000'000,
                     "The writes after which a log is replaced; 0 means never."),
             weight("send", 1), weight("poll", 1), weight("commit", 0), quiet_key(),
             boolean("several_logs", false, "Whether a request may name several logs.")}),
      table("lock", "",
            {lock_count(3),
             boolean("idempotent", false,
                     "Whether a repeated acquire, and a release by another client, may succeed.")
                 .default_is("`true` over HTTP")}),
      table("fencing", "",
            {lock_count(2), weight("acquire", 3), weight("write", 6), weight("release", 2),
             weight("read", 1),
             choice("consistency", "", {"eventual", "linearizable", ""},
                    "With `linearizable`, a read must show the last accepted write.")}),
      table("word_count", "",
            {integer("words", 60, 1, 100'000, "How many words each text has."),
             integer("vocabulary", 12, 1, 100'000, "How many different words there are.")}),
      table("watch", "",
            {keys_in_use(5),
             integer("watch_ms", 200, 1, 60'000,
                     "How long a watch lasts, which must be less than the client timeout."),
             weight("put", 12), weight("delete", 4), weight("txn", 8), weight("range", 12),
             weight("watch", 3), weight("compact", 1)}),
      table("exactly_once", "", effect_keys(3)),
      table("delivery", "", effect_keys(0)),
      table("cache", "",
            {keys_in_use(20, 10'000),
             integer("max_stale_ms", 1'000, 0, ten_minutes_in_ms,
                     "How long a replaced value may still be read."),
             boolean("misses", false, "Whether a read may find no value although one was written.")
                 .default_is("`false`, or [undecided](../workloads.md#cache)")})};
}

}  // namespace

const Key& workload(std::string_view name) {
  static const Key all = [] {
    Keys workloads = joined({store_workloads(), service_workloads()});
    for (Key& one : workloads) one.parts = joined({one.parts, any_workload().parts});
    return table("workload", "", std::move(workloads));
  }();
  return all.at(name);
}

const Key& any_workload() {
  static const Key key = table(
      "workload", "Options of the workload.",
      {final_reads_key(),
       choice("load", "steady", {"steady", "bursts"},
              "Whether clients keep to `--rate`, or alternate between bursts and pauses."),
       integer("burst_size", Bursts().max_size, 1, 1'000'000, "The most operations in a burst."),
       integer("silence_ms", Bursts().max_silence.count(), 1, 3'600'000,
               "The longest pause between bursts."),
       boolean("hot_key", false, "Whether to use only one key, lock, cart or log at a time."),
       integer("value_bytes", 0, 0, 1 << 20,
               "Pads each value to a string of this length; needs `max_value_bytes`.")});
  return key;
}

const Key& lua_workload() {
  static const Key key = table("workload", "", {final_reads_key()});
  return key;
}

const Key& operation_script() {
  static const Key key = tables(
      "script", "Fixed operations in place of random ones.",
      {integer("at_ns", 0, 0, day_in_ms * 1'000'000, "When to send it, from the load's start."),
       integer("worker", 0, 0, 999, "The client that sends it, counted from 0."),
       text("f", "", "The operation, such as `write`.").required(),
       any("key", "The operation's key."), any("value", "The operation's argument.")});
  return key;
}

}  // namespace faultrig::declared
