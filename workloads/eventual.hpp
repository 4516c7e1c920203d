// Workloads `cart` and `delete`, which test eventually consistent stores. Each is implemented in
// NAME.cpp and NAME_load.cpp.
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

// The messages of the workload `cart`:
// - add {key, element} -> add_ok
// - read {key} -> read_ok {value: [elements]}; a missing cart is empty
// - delete {key} -> delete_ok, which empties the cart
class CartCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override;
};

inline constexpr const char* cart_summary =
    "grow-only sets: no acknowledged element is missing at the end (eventual consistency)";

// Parses the workload `cart`, Dynamo's shopping cart: sets in a store that merges what was added on
// both sides of a partition. The final reads must contain what was acknowledged
// (checkers/invariants/cart), and must agree if the target guarantees convergence. Throws
// UsageError for an option that is unknown or out of range.
WorkloadMaker read_cart_workload(const RunPlan& plan);

struct CartLoadOptions {
  int carts = 0;  // how many are in use at a time
  int operations_per_cart = 0;
  std::uint64_t add_weight = 0, read_weight = 0, delete_weight = 0;
};

// Returns an endless, unpaced generator that adds unique elements to a few carts, reads them, and
// sometimes empties them. A cart is replaced after `operations_per_cart`, so that none grows large.
// Cost: O(carts in use) for each offer.
GeneratorPtr cart_load(const CartLoadOptions& options, std::shared_ptr<UsedKeys> used);

inline constexpr const char* delete_summary =
    "keys are written, deleted and never reused: no deleted key reappears (resurrection)";

// Parses the workload `delete`, which checks that deleted keys do not reappear. Throws UsageError
// for an option that is unknown or out of range.
//
// Bodies are those of Maelstrom's lin-kv without cas, plus delete {key} -> delete_ok. A missing key
// reads as nil. Each key is written and deleted by one worker, and so through one node. The target
// must guarantee that a delete permanently covers that client's earlier writes through that node.
//
// After healing, the replicas get `quiet_ms` or the target's convergence time, whichever is longer,
// and then every key is read on every node. The `deleted` checker examines these reads, or all
// reads with `consistency = "linearizable"`. They must also agree if the target guarantees
// convergence.
WorkloadMaker read_delete_workload(const RunPlan& plan);

struct DeleteLoadOptions {
  int keys = 0;  // how many each worker has in use at a time
  std::uint64_t write_weight = 0, read_weight = 0, delete_weight = 0;
};

// Returns an endless, unpaced generator. Each worker writes unique values to its own keys, later
// deletes each key until that is acknowledged, and never writes it again. All workers read all
// keys, including deleted ones. Cost: O(workers * keys) for each offer.
GeneratorPtr delete_load(const DeleteLoadOptions& options, std::shared_ptr<UsedKeys> used);

// Reads every used key on every node, once the nodes have had time to agree.
GeneratorPtr final_reads_on_every_node(const std::shared_ptr<const UsedKeys>& used,
                                       const WorkloadSettings& settings, Duration quiet);

}  // namespace faultrig
