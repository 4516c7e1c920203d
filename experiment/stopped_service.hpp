// Finds a system that has stopped doing its work although its history is consistent. A quota or a
// grace period could explain each case, so the verdict is unknown. Cost: linear in the history.
#pragma once

#include <span>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Makes the verdict unknown if a run without faults ended with a long period in which every update,
// or every request of one kind, hung or got an error, on all nodes or on one. After faults, the
// recovery check waits for updates instead.
void doubt_stopped_updates(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict);

// Makes the verdict unknown if one replica of an application only ever gives updates status 500.
void doubt_broken_replicas(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict);

// Makes the verdict unknown if, without any disk fault, a read reports damaged data, or the last
// updates get status 507 for another reason than a full store. Later writes may hide the former.
void doubt_failed_storage(std::span<const Operation> operations, const RunRecord& record,
                          Verdict& verdict);

// Makes the verdict unknown if a node serves some updates after healing, but keeps returning server
// errors that it did not return before the faults.
void doubt_lasting_errors(std::span<const Operation> operations, const RunRecord& record,
                          Verdict& verdict);

// Does the same for reads.
void doubt_flapping_reads(std::span<const Operation> operations, const RunRecord& record,
                          Verdict& verdict);

// Makes the verdict unknown if the updates of one key, lock or account keep hanging or getting
// status 423 or 500, while those of others succeed.
void doubt_stuck_keys(std::span<const Operation> operations, const RunRecord& record,
                      Verdict& verdict);

// Makes the verdict unknown if a bank ends by declining every transfer, although the money is
// there.
void doubt_declined_transfers(std::span<const Operation> operations, const RunRecord& record,
                              Verdict& verdict);

// Makes the verdict unknown if the run ended with several failed compare-and-sets, although each
// expected the last value written and no other update of its key was in flight.
void doubt_declined_cas(std::span<const Operation> operations, const RunRecord& record,
                        Verdict& verdict);

// Makes the verdict unknown if nearly all writes were rejected, as by a request that only creates
// keys. A register that is never overwritten cannot show a stale read.
void doubt_rejected_writes(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict);

}  // namespace faultrig
