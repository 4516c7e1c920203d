// Generators that wrap others, to limit, pace, order, change or distribute their operations. They
// are implemented in limits.cpp, pace.cpp, phases.cpp, transform.cpp and workers.cpp, respectively.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/generators/generator.hpp"

namespace faultrig {

// Ends `inner` once `limit` has passed since its first operation, or since it was first polled if
// it offered nothing then. Operations in flight are left to complete.
GeneratorPtr time_limit(Duration limit, GeneratorPtr inner);
// Ends `inner` after `limit`, but extends that by up to `more` while `is_missing` returns true.
// That function is polled once `limit` has passed.
GeneratorPtr time_limit(Duration limit, GeneratorPtr inner, Duration more,
                        std::function<bool()> is_missing);

// Spaces operations by random gaps, uniform in [0, 2 * mean], across all workers together. A late
// operation delays all that follow.
GeneratorPtr stagger(Duration mean, GeneratorPtr inner);
// Spaces operations `gap` apart, across all workers together. After a late one, the others catch
// up.
GeneratorPtr delay(Duration gap, GeneratorPtr inner);
// Emits no operation, and ends `length` after it was first polled.
GeneratorPtr sleep(Duration length);

// Waits until all workers of its context are free, and then runs `inner`.
GeneratorPtr synchronize(GeneratorPtr inner);
// Runs the parts in order. Each begins once all operations of the previous one have completed.
GeneratorPtr phases(std::vector<GeneratorPtr> parts);
// Emits operations of `inner`, which must supply enough of them, until one completes with `ok`.
GeneratorPtr until_ok(GeneratorPtr inner);

// Renames operations: f is replaced by names[f]; one that is not in `names` stays as it is. Events
// carry the new names.
GeneratorPtr f_map(std::map<std::string, std::string> names, GeneratorPtr inner);

// Returns a generator whose copies all share `inner`, so that a later phase can continue where an
// earlier one stopped. Only for runs that never go back to an earlier state.
GeneratorPtr resumable(GeneratorPtr inner);

// Restricts `inner` to client workers and their events. It is exhausted if there are no clients.
GeneratorPtr clients(GeneratorPtr inner);
// Runs both generators concurrently, each on its own workers, until both are exhausted.
GeneratorPtr clients_and_nemesis(GeneratorPtr for_clients, GeneratorPtr for_nemesis);

// Runs an independent copy of `inner` on every worker.
GeneratorPtr each_thread(GeneratorPtr inner);

}  // namespace faultrig
