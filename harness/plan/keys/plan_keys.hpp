// The keys of a plan. Those with a plain value come from harness/plan/plan_values.hpp, and the
// tables of clients, workloads, faults and backends are declared by the layers that read them.
#pragma once

#include "harness/plan/keys/key.hpp"
#include "harness/plan/plan_values.hpp"

namespace faultrig::declared {

// Returns the schema of a plan file.
const Key& plan();
// Returns the declaration for a row of `plan_fields`.
Key key_of_field(const PlanField& field);
// Returns the declaration of one of a plan's tables, for another format that includes it.
Key plan_table(std::string_view name);

}  // namespace faultrig::declared
