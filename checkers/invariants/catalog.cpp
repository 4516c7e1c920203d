#include "checkers/invariants/catalog.hpp"

#include <algorithm>

#include "checkers/invariants/convergence.hpp"
#include "checkers/invariants/counter_bounds.hpp"
#include "checkers/invariants/durability.hpp"
#include "checkers/invariants/expected_answers.hpp"
#include "checkers/invariants/fencing.hpp"
#include "checkers/invariants/long_fork.hpp"
#include "checkers/invariants/monotonic.hpp"
#include "checkers/invariants/set_full.hpp"
#include "checkers/invariants/total_queue.hpp"
#include "checkers/invariants/unique_ids.hpp"
#include "checkers/kafka/kafka.hpp"
#include "checkers/revisions/revisioned_kv.hpp"

namespace faultrig {
namespace {

using Maker = std::unique_ptr<Checker> (*)(Promise);

struct Entry {
  InvariantDescription description;
  Maker make;
};

const std::vector<Entry>& table() {
  static const std::vector<Entry> entries = {
      {{"set-full", "no element is lost, stale or duplicated: add, read"},
       [](Promise promise) {
         return make_set_full_checker({.linearizable = promise == Promise::linearizable});
       }},
      {{"total-queue", "every enqueued value is dequeued once: enqueue, dequeue, drain"},
       [](Promise) { return make_total_queue_checker(); }},
      {{"total-queue-at-least-once", "the same, but a value may be dequeued more than once"},
       [](Promise) { return make_total_queue_checker({.at_least_once = true}); }},
      {{"counter", "reads show a sum that is possible: add, increment, decrement, read"},
       [](Promise promise) {
         return make_counter_bounds_checker({.eventual = promise == Promise::eventual});
       }},
      {{"unique-ids", "no ID is issued twice: generate"},
       [](Promise) { return make_unique_ids_checker(); }},
      {{"echo", "every response echoes its request: echo"},
       [](Promise) { return make_echo_checker(); }},
      {{"monotonic", "values that are read never decrease: read, get"},
       [](Promise promise) {
         return make_monotonic_checker({.real_time = promise == Promise::linearizable});
       }},
      {{"long-fork", "no two reads see two writes in opposite orders: txn, read, write"},
       [](Promise) { return make_long_fork_checker(); }},
      {{"convergence", "final reads agree, key by key: read \"final\""},
       [](Promise) { return make_convergence_checker(); }},
      {{"deleted", "deleted values do not reappear: write, delete, read"},
       [](Promise promise) {
         return make_deleted_checker({.linearizable = promise == Promise::linearizable});
       }},
      {{durability_check, "a client's acknowledged writes are kept: write, read \"final\""},
       [](Promise) { return make_durability_checker(); }},
      {{"fencing", "fencing tokens increase, and stale ones are rejected: acquire, write"},
       [](Promise promise) {
         return make_fencing_checker(promise == Promise::linearizable ? StaleReads::forbidden
                                                                      : StaleReads::allowed);
       }},
      {{"word-count", "word counts match those of a single process: count"},
       [](Promise) { return make_word_count_checker(); }},
      {{"kafka", "no message of a log is lost, skipped, duplicated or moved: send, poll"},
       [](Promise) { return make_kafka_checker(); }},
      {{"revisioned-kv", "etcd's revisions, conditions and watches: put, range, txn, watch ..."},
       [](Promise) { return make_revisioned_kv_checker(); }},
  };
  return entries;
}

}  // namespace

const std::vector<InvariantDescription>& invariant_catalog() {
  static const std::vector<InvariantDescription> catalog = [] {
    std::vector<InvariantDescription> all;
    for (const Entry& entry : table()) all.push_back(entry.description);
    return all;
  }();
  return catalog;
}

std::unique_ptr<Checker> make_invariant_checker(std::string_view name, Promise promise) {
  std::string spelled(name);
  std::replace(spelled.begin(), spelled.end(), '_', '-');
  for (const Entry& entry : table()) {
    if (entry.description.name == spelled) return entry.make(promise);
  }
  return nullptr;
}

}  // namespace faultrig
