// Notices a bank that has the workload's total, but fewer accounts.
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Warns if transfers name accounts that no read has listed. If the bank does not reject most of
// the transfers to them, that money is out of sight, so wrong balances make the run unknown.
void note_missing_accounts(JudgedRun& run);

}  // namespace faultrig
