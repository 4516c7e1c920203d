// Students' programs as nodes of a simulation that ends: virtual time stands still while a program
// asks for one step after the other, so it would wait for ever for one that does so without end.
#pragma once

#include <cstdint>
#include <functional>

#include "harness/node/simulated_target.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// The same target, but a node that takes 20,000 steps within a millisecond ends, and says why. Both
// live as long as the process.
const SimulatedTarget* guarded_target(const SimulatedTarget* target);

// What such nodes have sent each other in all runs of the calling thread.
std::uint64_t messages_in_this_thread();
// The most bytes that the files of one of them had there, since the last call.
std::uint64_t take_fullest_disk();

// For a run that begins now in the calling thread, to be asked during it: why it has to end, or
// nothing. It ends when its nodes have sent each other more than about so many megabytes of JSON,
// where each message counts as 500 bytes at least. Unlike time, that is the same on every machine.
std::function<Stop()> patience_with_messages(int most_mb);

}  // namespace faultrig
