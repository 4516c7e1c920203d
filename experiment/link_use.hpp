// Records what the switch has seen of the nodes' connections, for runner/wrong_ports.hpp.
#pragma once

#include "harness/cluster.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Sets the record's `closed_ports` and `has_silent_nodes`, if the backend sees packets.
void note_link_use(Cluster& cluster, RunRecord& record);

}  // namespace faultrig
