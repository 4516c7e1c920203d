#include <algorithm>
#include <array>
#include <utility>

#include "reports/story/chapters.hpp"

namespace faultrig {
namespace {

using Meaning = std::pair<std::string_view, std::string_view>;

constexpr std::array<Meaning, 44> meanings = {{
    {"crashes",
     "No process dies of a fatal signal, a panic, an uncaught exception or a failed assertion."},
    {"assertions", "The assertions in the system's own code hold."},
    {"recovery", "Once the faults are healed, every node starts and the cluster serves requests."},
    {"catch-up", "Once the faults are healed, every replica catches up with the others."},
    {"linearizable",
     "Linearizable: every operation appears to take effect atomically between its invocation and "
     "its completion."},
    {"sequential",
     "Sequential: all operations appear to run in one total order that preserves the order of each "
     "process."},
    {"causal",
     "Causal: a process that sees a write also sees every write that causally precedes it."},
    {"causal-memory",
     "Causal: a process that sees a write also sees every write that causally precedes it."},
    {"causal-convergence",
     "Causal convergence: a process that sees a write also sees every write that causally precedes "
     "it, and all processes order concurrent writes the same way."},
    {"read-your-writes", "Read your writes: a process sees its own writes or later ones."},
    {"monotonic-reads", "Monotonic reads: a process never reads an older value after a newer one."},
    {"monotonic-writes",
     "Monotonic writes: the writes of a process are seen in the order it made them."},
    {"writes-follow-reads",
     "Writes follow reads: a process that sees a write also sees what the writer had read before "
     "it."},
    {"regular", "Regular: a read returns the last completed write, or a concurrent one."},
    {"safe", "Safe: a read with no concurrent write returns the last completed write."},
    {"bank", "Transfers only move money: the total never changes, however they interleave."},
    {"transfers", "Every acknowledged transfer takes effect once, and no declined one does."},
    {"set-full", "An element that was acknowledged is in every later read, until it is removed."},
    {"total-queue",
     "Every acknowledged enqueue is dequeued once, and only enqueued values are dequeued."},
    {"exactly-once", "An accepted request takes effect exactly once, however often it is retried."},
    {"delivery", "Every accepted request arrives, at least once."},
    {"freshness", "A value that was replaced is read only for a limited time."},
    {"unique-ids", "No ID is issued twice."},
    {"counter",
     "A read of the counter lies between the sum that was definitely added and the sum that may "
     "have been added."},
    {"monotonic", "No reader ever sees a value decrease."},
    {"fencing",
     "Each new holder of a lock gets a larger token, so that stale holders are rejected."},
    {"kafka",
     "An acknowledged message is in the log once, at one offset, and every consumer reads it."},
    {"word-count", "Every word of the input is counted once, whichever worker fails."},
    {"echo", "Every response echoes its request."},
    {"read-uncommitted", "Read uncommitted: transactions write their keys in one order."},
    {"read-committed", "Read committed: no transaction reads uncommitted data."},
    {"repeatable-read", "Repeatable read: what a transaction has read does not change under it."},
    {"snapshot-isolation",
     "Snapshot isolation: a transaction reads one snapshot, and concurrent transactions never "
     "write the same key."},
    {"serializable", "Serializable: the transactions could have run one after the other."},
    {"strict-serializable",
     "Strict serializable: transactions take effect one by one, in real-time order."},
    {"read-atomic", "Read atomic: a transaction is seen either completely or not at all."},
    {"long-fork", "All readers see independent writes in one order."},
    {"cart", "An item that was added to a cart and never removed is still there at the end."},
    {"durability", "An acknowledged write is kept until a later one replaces it."},
    {"deleted", "What was deleted stays deleted, and nothing else disappears."},
    {"convergence", "Once the faults are healed, the nodes converge within the time limit."},
    {"progress", "A healthy majority serves its clients within the time limit."},
    {"invariants",
     "The system's invariants hold whatever fails; eventual ones hold again after healing."},
    {"activity", "A verdict needs successful operations, including some while faults are active."},
}};

}  // namespace

std::string describe_guarantee(std::string_view promise) {
  const auto* found = std::find_if(meanings.begin(), meanings.end(),
                                   [&](const Meaning& each) { return each.first == promise; });
  if (found != meanings.end()) return std::string(found->second);
  // Levels of isolation that also keep an order.
  for (const auto& [prefix, order] :
       {Meaning{"strong-session-", "in an order that preserves the order of each process."},
        Meaning{"strong-", "in real time."}}) {
    if (!promise.starts_with(prefix)) continue;
    std::string words = describe_guarantee(promise.substr(prefix.size()));
    if (words.ends_with('.')) words.back() = ',';
    return words.empty() ? "" : words + " " + std::string(order);
  }
  return "";
}

}  // namespace faultrig
