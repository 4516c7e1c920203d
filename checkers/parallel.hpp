// A parallel loop. Any thread may run any task, so each task should write to its own result, which
// the caller then combines in order. Cost: each call starts new threads (tens of microseconds).
#pragma once

#include <cstddef>
#include <functional>

namespace faultrig {

// Runs `task(0)` to `task(count - 1)` on up to `threads` threads, including the caller's, and waits
// for them. All tasks run even if some throw. The exception of the task with the lowest index is
// then rethrown, so that the result does not depend on timing.
void parallel_for(std::size_t count, unsigned threads,
                  const std::function<void(std::size_t)>& task);

}  // namespace faultrig
