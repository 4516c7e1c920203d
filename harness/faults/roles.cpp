#include "harness/faults/roles.hpp"

namespace faultrig {

void Roles::observe(const TraceEvent& event) {
  if (leader_event_.empty() || event.event != leader_event_) return;
  const std::int64_t term = event.fields.integer_or("term", 0);
  // The later node counts when two lead in one term, which is a bug that we hunt.
  if (term < term_) return;
  term_ = term;
  leader_ = event.node;
}

}  // namespace faultrig
