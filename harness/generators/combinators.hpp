// Generators that wrap others, to limit, pace, order, change or distribute their operations.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/generators/generator.hpp"

namespace faultrig {

// Generators that end when their time is up.
// Implemented in limits.cpp.

// No operation at or after `limit` from the first one (from the first asking, where nothing was
// offered then). Operations in flight end in their own time.
GeneratorPtr time_limit(Duration limit, GeneratorPtr inner);
// The same, but that it goes on for up to `more` while `is_missing` says so, which is asked now and
// then once the time is up.
GeneratorPtr time_limit(Duration limit, GeneratorPtr inner, Duration more,
                        std::function<bool()> is_missing);

// When things happen: gaps and pauses. All gaps are those of the whole generator, not of each
// worker.
// Implemented in pace.cpp.

// Gaps between operations uniform in [0, 2 * mean]; a late operation shifts all that follow.
GeneratorPtr stagger(Duration mean, GeneratorPtr inner);
// Operations `gap` apart; one that is late does not shift the others, they catch up.
GeneratorPtr delay(Duration gap, GeneratorPtr inner);
// A pause: pending until `length` after it was first asked, then ended; no operation.
GeneratorPtr sleep(Duration length);

// One thing after another, with a wait for everybody in between.
// Implemented in phases.cpp.

// Pending until all workers of its context are free, then `inner`.
GeneratorPtr synchronize(GeneratorPtr inner);
// The parts in order, each synchronized: it begins when the operations of the one before have
// ended.
GeneratorPtr phases(std::vector<GeneratorPtr> parts);
// Repeats the operations of `inner` (which must go on long enough) until one of them ends in ok.
GeneratorPtr until_ok(GeneratorPtr inner);

// Generators that change the operations of another.
// Implemented in transform.cpp.

// Renames operations: f is replaced by names[f]; one that is not in `names` stays as it is. Events
// carry the new names.
GeneratorPtr f_map(std::map<std::string, std::string> names, GeneratorPtr inner);

// Its copies all continue the one `inner`, so a later phase can go on where an earlier one stopped.
// Only for runs that never go back to an earlier state. Implemented in limits.cpp.
GeneratorPtr resumable(GeneratorPtr inner);

// Who does what: generators confined to some workers, or copied for each of them.
// Implemented in workers.cpp.

// Client workers only; only their events get through. Exhausted where there are none.
GeneratorPtr clients(GeneratorPtr inner);
// Both at once, each on its own workers; ends when both have ended.
GeneratorPtr clients_and_nemesis(GeneratorPtr for_clients, GeneratorPtr for_nemesis);

// An independent copy of `inner` on every worker.
GeneratorPtr each_thread(GeneratorPtr inner);

}  // namespace faultrig
