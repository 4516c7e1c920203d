// Histories that begin in the middle, as people cut them out of logs: the first events are answers
// to questions that stand further up.
//
// A request from before the first line counts as sent when the excerpt began. What a register held
// then is the first value that a read or a cas found before anybody had begun to write it, or else
// the only value found before the first write completed. It is put in as a write that was done
// before. The start of other objects stays unknown. Cost: linear.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/foreign_event.hpp"

namespace faultrig {

// Puts the missing invocations in front, says so in a warning, and returns whether there were any.
// Does nothing where no event is an invocation.
bool complete_excerpt(std::vector<ForeignEvent>& events, const std::string& source,
                      std::vector<std::string>& warnings);

// Puts in what registers held. Needs keys apart from values. `process`: nobody else's. Returns
// whether it is known what the objects held.
bool add_what_was_there(std::vector<ForeignEvent>& events, ProcessId process);

}  // namespace faultrig
