// Makes a process die with its parent, whatever kills the parent.
//
// PR_SET_PDEATHSIG alone has a race: no signal comes if the parent died before the call. getppid
// cannot detect that, since it returns 0 across a PID namespace. So the parent holds the only write
// end of a pipe, and the child checks for a hang-up after arming the signal. The signal is tied to
// the parent's *thread*, so the parent must clone from a thread that stays alive.
#pragma once

#include <vector>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

struct Lifeline {
  Descriptor child_end;   // the read end
  Descriptor parent_end;  // the write end, which no other process may hold
};

// Creates the pipe by which a child detects that its parent has already died. Throws
// EnvironmentError.
Lifeline make_lifeline();
// Arms the signal, and exits if the parent is already gone. Call it in the child, after closing
// `parent_end` there.
void die_with_parent(int child_end);
// Closes every descriptor except 0, 1, 2 and those in `kept`.
void close_all_but(std::vector<int> kept);

}  // namespace faultrig::live
