// An observer follows a run while it goes on: a display, a checker that checks on the way, somebody
// who may want it to stop. Asked once before the run begins and once after it has ended.
#pragma once

#include "harness/run/run.hpp"

namespace faultrig {

class RunObserver {
 public:
  virtual ~RunObserver() = default;
  // Joins what `parts` and `callbacks` do already. Both may be called until the run has ended.
  virtual void follow(RunParts& parts, RunCallbacks& callbacks) = 0;
  // What it has seen, for the record of the run.
  virtual void note_in(RunRecord& record) { (void)record; }
};

}  // namespace faultrig
