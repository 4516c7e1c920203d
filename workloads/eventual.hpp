// Workloads `cart` and `delete`, which test eventually consistent stores.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "harness/client.hpp"
#include "harness/generators/generator.hpp"
#include "workloads/parts.hpp"
#include "workloads/register.hpp"
#include "workloads/settings.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Workload `cart`: sets that grow, on a store that merges what was added on both sides of a cut
// (Dynamo, the shopping cart).
//
// Bodies: add {key, element} -> add_ok; read {key} -> read_ok {value: [elements]}; delete {key} ->
// delete_ok empties the cart. Every element is new in a run. A missing cart reads as empty. Checked
// at the end: what was acknowledged is in the final reads (checkers/invariants/cart), and all nodes
// show the same where the target promises that.
// Implemented in cart.cpp.

class CartCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override;
};

inline constexpr const char* cart_summary =
    "grow-only sets: no acknowledged element is missing at the end (eventual consistency)";

// Throws UsageError for an option that is unknown or out of range.
WorkloadMaker read_cart_workload(const RunPlan& plan);

// The operations of workload `cart`: elements are put into a few carts at a time, carts are looked
// into and now and then emptied; a cart that has had its share of operations gives way to a new
// one, so that none gets large.
//
// Cost: an offer copies the live carts; O(live carts).
// Implemented in cart_load.cpp.

struct CartLoadOptions {
  int carts = 0;  // live at a time
  int operations_per_cart = 0;
  std::uint64_t add_weight = 0, read_weight = 0, delete_weight = 0;
};

// Endless; by any client worker, as fast as asked. Every element is new.
GeneratorPtr cart_load(const CartLoadOptions& options, std::shared_ptr<UsedKeys> used);

// Workload `delete`: keys that are written, deleted, and never written again. What was deleted must
// not come back (resurrection).
//
// Bodies are those of Maelstrom's lin-kv workload without cas, and delete {key} -> delete_ok; a
// missing key reads as nil. Every key is written and deleted by one worker, so by one node; every
// value is new in a run. After healing replicas are left alone for `quiet_ms`, or as long as the
// target promises to need to agree, if that is longer; then every node is asked for every key.
// Checked by deleted (final reads; with `promise = "linearizable"` all reads), and, where the
// target promises it, by whether the nodes agree. A target must promise that a deletion covers what
// its client has written before through the same node, and that it is not undone. Implemented in
// delete.cpp.

inline constexpr const char* delete_summary =
    "keys are written, deleted and never reused: no deleted key reappears (resurrection)";

// Throws UsageError for an option that is unknown or out of range.
WorkloadMaker read_delete_workload(const RunPlan& plan);

// The operations of workload `delete`: every worker writes keys of its own, deletes each after a
// while until that is acknowledged, and never writes it again; everybody reads the keys of all,
// deleted ones included.
//
// Cost: an offer copies the live keys; O(workers * keys).
// Implemented in delete_load.cpp.

struct DeleteLoadOptions {
  int keys = 0;  // of each worker, live at a time
  std::uint64_t write_weight = 0, read_weight = 0, delete_weight = 0;
};

// Endless; by any client worker, as fast as asked. Every value is new.
GeneratorPtr delete_load(const DeleteLoadOptions& options, std::shared_ptr<UsedKeys> used);

// Reads every used key on every node, once the nodes have had time to agree.
GeneratorPtr final_reads_on_every_node(const std::shared_ptr<const UsedKeys>& used,
                                       const WorkloadSettings& settings, Duration quiet);

}  // namespace faultrig
