// A small run in every order, each judged as a whole run is: first without a crash, then with one
// more at a time. So a find has the fewest crashes, and a search that is ended early has finished
// something.
//
// Cost: one simulated run an order, on one thread. Their number grows exponentially with
// operations, nodes and bounds.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "campaign/exhaustive/order_tree.hpp"
#include "campaign/unknown_runs.hpp"
#include "checkers/verdict.hpp"
#include "experiment/simulated_run.hpp"

namespace faultrig {

struct AllOrdersOptions {
  OrderBounds bounds;
  std::uint64_t most_runs = 0;
  std::function<void(int crashes, std::uint64_t runs)> progress;  // may be empty
  std::function<bool()> should_stop;                              // may be empty
};

// The orders with up to so many crashes.
struct OrdersCovered {
  int crashes = 0;
  std::uint64_t orders = 0;    // that were run to their end and judged
  std::uint64_t too_long = 0;  // that were given up
  bool is_finished = false;    // none is left, and none was given up
};

struct OrdersReport {
  std::vector<OrdersCovered> covered;
  std::uint64_t runs = 0;   // those included that turned out to be no new order
  std::uint64_t valid = 0;  // orders
  UnknownRuns unknowns;
  std::optional<RunPlan> find;  // the plan of the first that failed
  std::string difference;  // between two runs that should have been the same; it ends the search
  bool was_stopped = false;
};

// `small` is that of small_run.hpp.
OrdersReport run_all_orders(const ReadySimulation& small, const AllOrdersOptions& options);

// Valid only when all is finished and every order was judged.
Validity validity_of(const OrdersReport& report);

}  // namespace faultrig
