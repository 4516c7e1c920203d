// Completes histories in which invocations or completions are missing.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/history/foreign/event.hpp"

namespace faultrig {

// Repairs an excerpt cut from a log, whose first completions have no invocations. It inserts those
// at the start, adds a warning, and returns whether it did. It does nothing if the first event is
// an invocation, or if none is. Cost: linear.
bool complete_excerpt(std::vector<ForeignEvent>& events, const std::string& source,
                      std::vector<std::string>& warnings);

// Infers the initial value of each register in an excerpt, and prepends a write of it by `process`,
// which must be unused. Returns whether the initial state is now known. The keys must have been
// split from the values.
//
// The initial value is the first one that a read or a cas observed before any write of it began, or
// else the only one observed before the first write completed. The initial state of other objects
// stays unknown. Cost: linear.
bool add_what_was_there(std::vector<ForeignEvent>& events, ProcessId process);

// If no event is an invocation, and none lacks its `f` or a write's value, puts one before each
// completion. That keeps the order within each process, but invents an order in real time, so the
// check must not use one.
void add_all_invocations(std::vector<ForeignEvent>& events);

// Rewrites each drain that has its dequeues between its own two events, as in Jepsen's RabbitMQ
// test. The drain moves to a new process, follows them, and returns only what they did not.
void flatten_drains(std::vector<ForeignEvent>& events,
                    const std::function<ProcessId(ProcessId)>& another_process);

// Returns whether there are client operations, and all of them are transactions.
bool has_only_transactions(const std::vector<ForeignEvent>& events);

// Repairs a history of transactions with missing or repeated events, as Elle accepts them; many
// tools log a transaction only when it has ended. It adds one warning for each kind of repair:
//
//   a completion alone     it is invoked as soon as its process was idle
//   an invocation alone    its outcome is unknown, and its process continues as a new one
//   a repeated event       it counts once
//
// Invocations are placed as early as possible, so no real-time order is invented. Cost: linear.
void complete_transactions(std::vector<ForeignEvent>& events, const std::string& source,
                           std::vector<std::string>& warnings);

}  // namespace faultrig
