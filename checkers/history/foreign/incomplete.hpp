// Completes histories in which invocations or completions are missing.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/history/foreign/event.hpp"

namespace faultrig {

// Histories that begin in the middle, as people cut them out of logs: the first events are answers
// to questions that stand further up.
//
// A request from before the first line counts as sent when the excerpt began. What a register held
// then is the first value that a read or a cas found before anybody had begun to write it, or else
// the only value found before the first write completed. It is put in as a write that was done
// before. The start of other objects stays unknown. Cost: linear.

// Puts the missing invocations in front, says so in a warning, and returns whether there were any.
// Does nothing where no event is an invocation.
bool complete_excerpt(std::vector<ForeignEvent>& events, const std::string& source,
                      std::vector<std::string>& warnings);

// Puts in what registers held. Needs keys apart from values. `process`: nobody else's. Returns
// whether it is known what the objects held.
bool add_what_was_there(std::vector<ForeignEvent>& events, ProcessId process);

// If no event is an invocation, puts one before each completion. That keeps the order within each
// process, but invents an order in real time, so the check must not use one.
void add_all_invocations(std::vector<ForeignEvent>& events);

// Jepsen's RabbitMQ test records the dequeues of a drain between the drain's own two events. Such a
// drain becomes an operation of another process that follows them and takes only what they did not.
void flatten_drains(std::vector<ForeignEvent>& events,
                    const std::function<ProcessId(ProcessId)>& another_process);

// Histories of transactions in which invocations or completions are missing, or stand there twice,
// as Elle takes them: many are written down when a transaction has ended, and only then.
//
//   a completion alone         it began when its process was free
//   an invocation alone        unknown, and its process goes on as another one
//   the same event once more   counts once
//
// What is certain of the order stays: nobody is said to have begun later than that. Cost: linear.

// Whether all that clients did are transactions, and there are some.
bool has_only_transactions(const std::vector<ForeignEvent>& events);

// Completes the events in place, and says in one warning each what was missing.
void complete_transactions(std::vector<ForeignEvent>& events, const std::string& source,
                           std::vector<std::string>& warnings);

}  // namespace faultrig
